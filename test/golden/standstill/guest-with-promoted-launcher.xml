<cib have-quorum="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="options">
        <nvpair id="options-stonith-enabled" name="stonith-enabled" value="false"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="a" uname="a"/>
      <node id="b" uname="b">
        <instance_attributes id="nodes-b">
          <nvpair id="nodes-b-maintenance" name="maintenance" value="true"/>
        </instance_attributes>
      </node>
    </nodes>
    <resources>
      <primitive id="A"/>
      <primitive id="B">
        <meta_attributes id="fz-set-2">
          <nvpair id="fz-pair-3" name="remote-node" value="fz-guest-1"/>
        </meta_attributes>
      </primitive>
    </resources>
  </configuration>
  <status>
    <node_state id="a" uname="a" in_ccm="true" crmd="online">
      <lrm id="a">
        <lrm_resources>
          <lrm_resource id="B">
            <lrm_rsc_op id="B_last_0" operation="start" transition-key="2:1:0:00000000-0000-0000-0000-000000000000" rc-code="0" op-status="0"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="b" uname="b" in_ccm="true" crmd="online" join="member">
      <lrm id="b">
        <lrm_resources>
          <lrm_resource id="B">
            <lrm_rsc_op id="B_last_0" operation="monitor" rc-code="8" op-status="4"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
