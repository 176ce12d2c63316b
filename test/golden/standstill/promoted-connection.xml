<!-- the connection of an unmanaged bundle claims to have failed while promoted -->
<cib have-quorum="1">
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
      <bundle id="box">
        <docker image="db"/>
        <network control-port="3121"/>
        <primitive id="db"/>
        <meta_attributes id="box-meta">
          <nvpair id="box-is-managed" name="is-managed" value="false"/>
        </meta_attributes>
      </bundle>
    </resources>
  </configuration>
  <status>
    <node_state id="a" uname="a" in_ccm="true" crmd="online" join="member">
      <lrm id="a">
        <lrm_resources>
          <lrm_resource id="box-docker-0">
            <lrm_rsc_op id="box-docker-0_last_0" operation="start" rc-code="0" op-status="0"/>
          </lrm_resource>
          <lrm_resource id="box-0">
            <lrm_rsc_op id="box-0_last_failure_0" operation="monitor" rc-code="9" op-status="4"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
