<cib>
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="nvpair.id21832" name="no-quorum-policy" value="ignore"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="uuid2" uname="node2"/>
    </nodes>
    <resources>
      <primitive id="rsc1">
        <operations>
          <op name="monitor" interval="5s" id="op.auto-1"/>
        </operations>
      </primitive>
    </resources>
  </configuration>
  <status>
    <node_state id="uuid2" uname="node2" crmd="online" join="member" expected="member" in_ccm="true">
      <lrm id="any">
        <lrm_resources id="lrm_resources.id21934">
          <lrm_resource id="rsc1">
            <lrm_rsc_op id="rsc1_start_0" operation="start" op-status="-1" rc-code="1"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
