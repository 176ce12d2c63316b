<cib have-quorum="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="options">
        <nvpair id="options-fencing" name="stonith-enabled" value="false"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="a" uname="a"/>
    </nodes>
    <resources>
      <primitive id="vm">
        <meta_attributes id="vm-meta">
          <nvpair id="vm-guest" name="remote-node" value="guest"/>
        </meta_attributes>
      </primitive>
      <clone id="disks">
        <primitive id="disk"/>
      </clone>
    </resources>
    <constraints>
      <rsc_colocation id="apart" rsc="vm" with-rsc="disk" score="-INFINITY"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="a" uname="a" in_ccm="true" crmd="online" join="member">
      <lrm id="a">
        <lrm_resources>
          <lrm_resource id="disk:0">
            <lrm_rsc_op id="disk_last_0" operation="start" call-id="1" rc-code="0" op-status="0" interval="0"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
