<cib>
  <configuration>
    <crm_config>
      <cluster_property_set id="options">
        <nvpair id="options-stonith-enabled" name="stonith-enabled" value="false"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="a" uname="a"/>
    </nodes>
    <resources>
      <primitive id="C"/>
      <primitive id="R">
        <operations>
          <op name="monitor" interval="10s" id="R-monitor-10s"/>
        </operations>
        <meta_attributes id="R-meta_attributes">
          <nvpair name="container" value="C" id="R-meta_attributes-container"/>
        </meta_attributes>
      </primitive>
    </resources>
    <constraints>
      <rsc_ticket id="fz-c-1" rsc="R" ticket="fz" loss-policy="freeze"/>
      <rsc_location id="fz-c-2"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="a" uname="a" in_ccm="true" crmd="online" join="member">
      <lrm id="a">
        <lrm_resources>
          <lrm_resource id="R">
            <lrm_rsc_op id="R_last_4_10000" operation="monitor" rc-code="1" op-status="0"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
