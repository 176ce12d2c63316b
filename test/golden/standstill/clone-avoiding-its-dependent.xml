<cib have-quorum="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-fencing-enabled" name="stonith-enabled" value="false"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="dom0-02" uname="dom0-02"/>
      <node id="dom0-01" uname="dom0-01"/>
    </nodes>
    <rsc_defaults>
      <meta_attributes id="rsc_defaults-meta_attributes">
        <nvpair id="rsc_defaults-resource-stickiness" name="resource-stickiness" value="5000"/>
      </meta_attributes>
    </rsc_defaults>
    <resources>
      <primitive id="domU-test01"/>
      <clone id="clone-dom0-iscsi1">
        <group id="dom0-iscsi1">
          <primitive id="dom0-iscsi1-cnx1"/>
        </group>
      </clone>
    </resources>
    <constraints>
      <rsc_colocation id="domU-test01-iscsi1-colocation1" rsc="domU-test01" score="+INFINITY" with-rsc="clone-dom0-iscsi1"/>
      <rsc_colocation id="fz-c-1" rsc="clone-dom0-iscsi1" with-rsc="domU-test01" score="-INFINITY"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="dom0-01" uname="dom0-01" in_ccm="true" crmd="online"/>
    <node_state id="dom0-02" uname="dom0-02" in_ccm="true" crmd="online" join="member"/>
  </status>
</cib>
