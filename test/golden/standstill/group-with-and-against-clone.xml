<!-- a group must run with a clone, and avoids a member of it -->
<cib have-quorum="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="options">
        <nvpair id="options-stonith-enabled" name="stonith-enabled" value="false"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="a" uname="a"/>
      <node id="b" uname="b"/>
    </nodes>
    <resources>
      <clone id="bases">
        <group id="base">
          <primitive id="disk"/>
        </group>
      </clone>
      <group id="site">
        <primitive id="web">
          <meta_attributes id="web-meta_attributes">
            <nvpair name="resource-stickiness" value="1" id="web-meta_attributes-resource-stickiness"/>
          </meta_attributes>
        </primitive>
      </group>
    </resources>
    <constraints>
      <rsc_colocation id="together" score="INFINITY" rsc="site" with-rsc="bases"/>
      <rsc_colocation id="apart" score="-100" rsc="site" with-rsc="disk"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="a" uname="a" in_ccm="true" crmd="online"/>
    <node_state id="b" uname="b" in_ccm="true" crmd="online" join="member"/>
  </status>
</cib>
