<cib>
  <configuration>
    <crm_config>
      <cluster_property_set id="no-stonith">
        <nvpair id="opt-no-stonith" name="stonith-enabled" value="false"/>
      </cluster_property_set>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="nvpair.id21832" name="no-quorum-policy" value="ignore"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="uuid1" uname="node1"/>
      <node id="uuid2" uname="node2"/>
    </nodes>
    <resources>
      <clone id="rsc2">
        <primitive id="child_rsc2" class="ocf" provider="heartbeat" type="apache">
          <meta_attributes id="fz-set-2">
            <nvpair id="fz-pair-3" name="allow-migrate" value="true"/>
          </meta_attributes>
        </primitive>
        <meta_attributes id="clone-rsc2.meta">
          <nvpair id="ordered.meta.auto-38" name="ordered" value="true"/>
          <nvpair id="nvpair.meta.auto-44" name="clone-max" value="5"/>
          <nvpair id="nvpair.meta.auto-46" name="clone-node-max" value="3"/>
        </meta_attributes>
      </clone>
    </resources>
  </configuration>
  <status>
    <node_state id="uuid1" uname="node1" crmd="online" join="member" in_ccm="true"/>
    <node_state id="uuid2" uname="node2" crmd="online" join="member" in_ccm="true">
      <lrm id="any">
        <lrm_resources id="lrm_resources.id22227">
          <lrm_resource id="child_rsc2:0">
            <lrm_rsc_op id="rsc2-child_rsc2-0_start_0" operation="start" op-status="0" rc-code="0" transition-key="0:0:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx"/>
          </lrm_resource>
          <lrm_resource id="child_rsc2:2">
            <lrm_rsc_op id="rsc2-child_rsc2-2_start_0" operation="start" op-status="0" rc-code="0" transition-key="0:0:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx"/>
          </lrm_resource>
          <lrm_resource id="child_rsc2:3">
            <lrm_rsc_op id="rsc2-child_rsc2-3_start_0" operation="start" op-status="0" rc-code="0" transition-key="0:0:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx"/>
          </lrm_resource>
          <lrm_resource id="child_rsc2:4" class="ocf" provider="heartbeat" type="apache">
            <lrm_rsc_op id="rsc2-child_rsc2-4_start_0" operation="start" op-status="0" rc-code="0" transition-key="0:0:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
