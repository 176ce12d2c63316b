<cib>
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-fencing-enabled" name="stonith-enabled" value="false"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="fc16-builder" uname="fc16-builder"/>
    </nodes>
    <resources>
      <clone id="clone2">
        <primitive id="ClusterIP2"/>
      </clone>
    </resources>
  </configuration>
  <status>
    <node_state id="fc16-builder" uname="fc16-builder" in_ccm="true" crmd="online" join="member">
      <lrm id="fc16-builder">
        <lrm_resources>
          <lrm_resource id="ClusterIP2">
            <lrm_rsc_op id="ClusterIP2_last_0"/>
          </lrm_resource>
          <lrm_resource id="ClusterIP2:0">
            <lrm_rsc_op id="ClusterIP2:0_last_0" operation="start" rc-code="5" op-status="4"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
