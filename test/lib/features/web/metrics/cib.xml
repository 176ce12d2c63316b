<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" admin_epoch="0" epoch="16" num_updates="34" have-quorum="1" dc-uuid="6" cib-last-written="Wed Dec 23 19:17:29 2026" update-origin="server6" update-client="cibadmin" update-user="root">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-have-watchdog" name="have-watchdog" value="false"/>
        <nvpair id="cib-bootstrap-options-dc-version" name="dc-version" value="2.1.5-quorate-0.1.0"/>
        <nvpair id="cib-bootstrap-options-cluster-infrastructure" name="cluster-infrastructure" value="corosync"/>
        <nvpair id="cib-bootstrap-options-cluster-name" name="cluster-name" value="lab"/>
        <nvpair name="stonith-enabled" value="true" id="cib-bootstrap-options-stonith-enabled"/>
        <nvpair name="maintenance-mode" value="false" id="cib-bootstrap-options-maintenance-mode"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="7" uname="server7">
        <instance_attributes id="nodes-7">
          <nvpair id="nodes-7-odd..name." name="odd &quot;name&quot;" value="a\b"/>
        </instance_attributes>
      </node>
      <node id="6" uname="server6">
        <instance_attributes id="nodes-6">
          <nvpair id="nodes-6-site" name="site" value="harbour"/>
        </instance_attributes>
      </node>
      <node id="8" uname="server8">
        <instance_attributes id="nodes-8">
          <nvpair id="nodes-8-standby" name="standby" value="on"/>
        </instance_attributes>
      </node>
    </nodes>
    <resources>
      <primitive id="broken" class="ocf" provider="pacemaker" type="Dummy">
        <operations>
          <op name="monitor" interval="10" id="broken-monitor-10"/>
        </operations>
        <meta_attributes id="broken-meta_attributes">
          <nvpair name="migration-threshold" value="2" id="broken-meta_attributes-migration-threshold"/>
          <nvpair id="broken-meta_attributes-target-role" name="target-role" value="Started"/>
        </meta_attributes>
      </primitive>
      <primitive id="parked" class="ocf" provider="pacemaker" type="Dummy">
        <meta_attributes id="parked-meta_attributes">
          <nvpair name="target-role" value="Stopped" id="parked-meta_attributes-target-role"/>
        </meta_attributes>
      </primitive>
      <primitive id="loose" class="ocf" provider="pacemaker" type="Dummy">
        <meta_attributes id="loose-meta_attributes">
          <nvpair name="is-managed" value="false" id="loose-meta_attributes-is-managed"/>
        </meta_attributes>
      </primitive>
      <primitive id="fence" class="stonith" type="fence_lab">
        <operations>
          <op name="monitor" interval="20" id="fence-monitor-20"/>
        </operations>
      </primitive>
      <group id="web">
        <primitive id="webip" class="ocf" provider="pacemaker" type="Dummy">
          <operations>
            <op name="monitor" interval="10" id="webip-monitor-10"/>
          </operations>
          <meta_attributes id="webip-meta_attributes">
            <nvpair name="migration-threshold" value="3" id="webip-meta_attributes-migration-threshold"/>
          </meta_attributes>
        </primitive>
        <primitive id="webfs" class="ocf" provider="pacemaker" type="Dummy">
          <operations>
            <op name="monitor" interval="10" id="webfs-monitor-10"/>
          </operations>
        </primitive>
        <primitive id="webserver" class="ocf" provider="pacemaker" type="Dummy">
          <operations>
            <op name="monitor" interval="10" id="webserver-monitor-10"/>
          </operations>
        </primitive>
      </group>
      <clone id="dns-clone">
        <primitive id="dns" class="ocf" provider="pacemaker" type="Dummy">
          <operations>
            <op name="monitor" interval="10" id="dns-monitor-10"/>
          </operations>
        </primitive>
      </clone>
      <clone id="db-clone">
        <meta_attributes id="db-clone-meta_attributes">
          <nvpair name="promotable" value="true" id="db-clone-meta_attributes-promotable"/>
        </meta_attributes>
        <primitive id="db" class="ocf" provider="pacemaker" type="Stateful">
          <operations>
            <op name="monitor" interval="10" role="Promoted" id="db-monitor-10"/>
            <op name="monitor" interval="11" role="Unpromoted" id="db-monitor-11"/>
          </operations>
        </primitive>
      </clone>
      <clone id="cg-clone">
        <group id="cg">
          <primitive id="c1" class="ocf" provider="pacemaker" type="Dummy"/>
          <primitive id="c2" class="ocf" provider="pacemaker" type="Dummy"/>
        </group>
      </clone>
    </resources>
    <constraints>
      <rsc_location id="web-home" rsc="web" score="100" node="server6"/>
      <rsc_location id="no-db" rsc="db-clone" score="-INFINITY" node="server8"/>
      <rsc_location id="db-master" rsc="db-clone" role="Promoted" score="50" node="server7"/>
      <rsc_location id="cli-ban-broken-on-server7" rsc="broken" role="Started" node="server7" score="-INFINITY"/>
      <rsc_location id="ruled" rsc="c1">
        <rule score="30" id="ruled-rule">
          <expression attribute="#uname" operation="eq" value="server6" id="ruled-rule-expression"/>
        </rule>
      </rsc_location>
      <rsc_location id="many" score="7" node="server8">
        <resource_set id="many-0">
          <resource_ref id="broken"/>
          <resource_ref id="parked"/>
        </resource_set>
      </rsc_location>
      <rsc_location id="pat" rsc-pattern="^no.*" score="5" node="server6"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="7" uname="server7" in_ccm="true" crmd="online" crm-debug-origin="do_state_transition" join="member" expected="member">
      <transient_attributes id="7">
        <instance_attributes id="status-7">
          <nvpair id="status-7-.feature-set" name="#feature-set" value="3.16.1"/>
          <nvpair id="status-7-master-db" name="master-db" value="10"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="7">
        <lrm_resources>
          <lrm_resource id="broken" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="broken_last_0" operation_key="broken_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="1:0:7:71e2ac8d-deac-4bde-a732-db3b17447733" transition-magic="0:7;1:0:7:71e2ac8d-deac-4bde-a732-db3b17447733" exit-reason="" on_node="server7" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1798052454" exec-time="12" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="parked" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="parked_last_0" operation_key="parked_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="2:0:7:71e2ac8d-deac-4bde-a732-db3b17447733" transition-magic="0:7;2:0:7:71e2ac8d-deac-4bde-a732-db3b17447733" exit-reason="" on_node="server7" call-id="2" rc-code="7" op-status="0" interval="0" last-rc-change="1798052454" exec-time="30" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="loose" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="loose_last_0" operation_key="loose_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="3:0:7:71e2ac8d-deac-4bde-a732-db3b17447733" transition-magic="0:7;3:0:7:71e2ac8d-deac-4bde-a732-db3b17447733" exit-reason="" on_node="server7" call-id="3" rc-code="7" op-status="0" interval="0" last-rc-change="1798052454" exec-time="13" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="fence" class="stonith" type="fence_lab">
            <lrm_rsc_op id="fence_last_0" operation_key="fence_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="13:11:0:9b6e8616-8e84-42d6-ae03-73a5ced3ed8b" transition-magic="0:0;13:11:0:9b6e8616-8e84-42d6-ae03-73a5ced3ed8b" exit-reason="" on_node="server7" call-id="19" rc-code="0" op-status="0" interval="0" last-rc-change="1798052467" exec-time="267" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="fence_monitor_20000" operation_key="fence_monitor_20000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="14:11:0:9b6e8616-8e84-42d6-ae03-73a5ced3ed8b" transition-magic="0:0;14:11:0:9b6e8616-8e84-42d6-ae03-73a5ced3ed8b" exit-reason="" on_node="server7" call-id="20" rc-code="0" op-status="0" interval="20000" last-rc-change="1798052468" exec-time="278" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="webip" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="webip_last_0" operation_key="webip_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="5:0:7:71e2ac8d-deac-4bde-a732-db3b17447733" transition-magic="0:7;5:0:7:71e2ac8d-deac-4bde-a732-db3b17447733" exit-reason="" on_node="server7" call-id="5" rc-code="7" op-status="0" interval="0" last-rc-change="1798052454" exec-time="35" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="webfs" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="webfs_last_0" operation_key="webfs_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="6:0:7:71e2ac8d-deac-4bde-a732-db3b17447733" transition-magic="0:7;6:0:7:71e2ac8d-deac-4bde-a732-db3b17447733" exit-reason="" on_node="server7" call-id="6" rc-code="7" op-status="0" interval="0" last-rc-change="1798052454" exec-time="40" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="webserver" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="webserver_last_0" operation_key="webserver_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="7:0:7:71e2ac8d-deac-4bde-a732-db3b17447733" transition-magic="0:7;7:0:7:71e2ac8d-deac-4bde-a732-db3b17447733" exit-reason="" on_node="server7" call-id="7" rc-code="7" op-status="0" interval="0" last-rc-change="1798052454" exec-time="22" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="dns" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="dns_last_0" operation_key="dns_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="27:4:0:9b6e8616-8e84-42d6-ae03-73a5ced3ed8b" transition-magic="0:0;27:4:0:9b6e8616-8e84-42d6-ae03-73a5ced3ed8b" exit-reason="" on_node="server7" call-id="10" rc-code="0" op-status="0" interval="0" last-rc-change="1798052456" exec-time="37" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="dns_monitor_10000" operation_key="dns_monitor_10000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="28:4:0:9b6e8616-8e84-42d6-ae03-73a5ced3ed8b" transition-magic="0:0;28:4:0:9b6e8616-8e84-42d6-ae03-73a5ced3ed8b" exit-reason="" on_node="server7" call-id="11" rc-code="0" op-status="0" interval="10000" last-rc-change="1798052456" exec-time="94" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd" op-secure-params="  passwd  " op-secure-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="db" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="db_last_0" operation_key="db_promote_0" operation="promote" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="36:6:0:9b6e8616-8e84-42d6-ae03-73a5ced3ed8b" transition-magic="0:0;36:6:0:9b6e8616-8e84-42d6-ae03-73a5ced3ed8b" exit-reason="" on_node="server7" call-id="13" rc-code="0" op-status="0" interval="0" last-rc-change="1798052456" exec-time="69" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="db_monitor_10000" operation_key="db_monitor_10000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="38:7:8:9b6e8616-8e84-42d6-ae03-73a5ced3ed8b" transition-magic="0:8;38:7:8:9b6e8616-8e84-42d6-ae03-73a5ced3ed8b" exit-reason="" on_node="server7" call-id="14" rc-code="8" op-status="0" interval="10000" last-rc-change="1798052456" exec-time="21" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="c1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="c1_last_0" operation_key="c1_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="57:9:0:9b6e8616-8e84-42d6-ae03-73a5ced3ed8b" transition-magic="0:0;57:9:0:9b6e8616-8e84-42d6-ae03-73a5ced3ed8b" exit-reason="" on_node="server7" call-id="17" rc-code="0" op-status="0" interval="0" last-rc-change="1798052464" exec-time="58" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="c2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="c2_last_0" operation_key="c2_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="58:9:0:9b6e8616-8e84-42d6-ae03-73a5ced3ed8b" transition-magic="0:0;58:9:0:9b6e8616-8e84-42d6-ae03-73a5ced3ed8b" exit-reason="" on_node="server7" call-id="18" rc-code="0" op-status="0" interval="0" last-rc-change="1798052464" exec-time="73" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="6" uname="server6" in_ccm="true" crmd="online" crm-debug-origin="do_state_transition" join="member" expected="member">
      <transient_attributes id="6">
        <instance_attributes id="status-6">
          <nvpair id="status-6-.feature-set" name="#feature-set" value="3.16.1"/>
          <nvpair id="status-6-master-db" name="master-db" value="5"/>
          <nvpair id="status-6-last-failure-webfs.asyncmon_0" name="last-failure-webfs#asyncmon_0" value="1798053450"/>
          <nvpair id="status-6-fail-count-webfs.asyncmon_0" name="fail-count-webfs#asyncmon_0" value="2"/>
          <nvpair id="status-6-last-failure-broken.asyncmon_0" name="last-failure-broken#asyncmon_0" value="1798053457"/>
          <nvpair id="status-6-fail-count-broken.asyncmon_0" name="fail-count-broken#asyncmon_0" value="3"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="6">
        <lrm_resources>
          <lrm_resource id="broken" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="broken_last_0" operation_key="broken_stop_0" operation="stop" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="5:22:0:9b6e8616-8e84-42d6-ae03-73a5ced3ed8b" transition-magic="0:0;5:22:0:9b6e8616-8e84-42d6-ae03-73a5ced3ed8b" exit-reason="" on_node="server6" call-id="63" rc-code="0" op-status="0" interval="0" last-rc-change="1798053457" exec-time="107" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="broken_monitor_10000" operation_key="broken_monitor_10000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="4:20:0:9b6e8616-8e84-42d6-ae03-73a5ced3ed8b" transition-magic="0:0;4:20:0:9b6e8616-8e84-42d6-ae03-73a5ced3ed8b" exit-reason="" on_node="server6" call-id="59" rc-code="0" op-status="0" interval="10000" last-rc-change="1798053454" exec-time="103" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd" op-secure-params="  passwd  " op-secure-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
            <lrm_rsc_op id="broken_last_failure_0" operation_key="broken_asyncmon_0" operation="asyncmon" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="0:-1:0:b9aec0b8-2813-42c6-aa37-12b0d1d0ebce" transition-magic="0:1;0:-1:0:b9aec0b8-2813-42c6-aa37-12b0d1d0ebce" exit-reason="Simulated failure" on_node="server6" call-id="62" rc-code="1" op-status="0" interval="0" last-rc-change="1798053457" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="parked" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="parked_last_0" operation_key="parked_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="2:5:7:d9b748b3-6357-4127-a7db-448e522565fd" transition-magic="0:7;2:5:7:d9b748b3-6357-4127-a7db-448e522565fd" exit-reason="" on_node="server6" call-id="2" rc-code="7" op-status="0" interval="0" last-rc-change="1798052406" exec-time="97" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="loose" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="loose_last_0" operation_key="loose_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="3:5:7:d9b748b3-6357-4127-a7db-448e522565fd" transition-magic="0:7;3:5:7:d9b748b3-6357-4127-a7db-448e522565fd" exit-reason="" on_node="server6" call-id="3" rc-code="7" op-status="0" interval="0" last-rc-change="1798052406" exec-time="264" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="fence" class="stonith" type="fence_lab">
            <lrm_rsc_op id="fence_last_0" operation_key="fence_stop_0" operation="stop" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="12:11:0:9b6e8616-8e84-42d6-ae03-73a5ced3ed8b" transition-magic="0:0;12:11:0:9b6e8616-8e84-42d6-ae03-73a5ced3ed8b" exit-reason="" on_node="server6" call-id="40" rc-code="0" op-status="0" interval="0" last-rc-change="1798052467" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="fence_monitor_20000" operation_key="fence_monitor_20000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="16:9:0:9b6e8616-8e84-42d6-ae03-73a5ced3ed8b" transition-magic="0:0;16:9:0:9b6e8616-8e84-42d6-ae03-73a5ced3ed8b" exit-reason="" on_node="server6" call-id="33" rc-code="0" op-status="0" interval="20000" last-rc-change="1798052465" exec-time="137" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="webip" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="webip_last_0" operation_key="webip_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="5:6:0:d9b748b3-6357-4127-a7db-448e522565fd" transition-magic="0:0;5:6:0:d9b748b3-6357-4127-a7db-448e522565fd" exit-reason="" on_node="server6" call-id="12" rc-code="0" op-status="0" interval="0" last-rc-change="1798052407" exec-time="53" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="webip_monitor_10000" operation_key="webip_monitor_10000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="6:6:0:d9b748b3-6357-4127-a7db-448e522565fd" transition-magic="0:0;6:6:0:d9b748b3-6357-4127-a7db-448e522565fd" exit-reason="" on_node="server6" call-id="13" rc-code="0" op-status="0" interval="10000" last-rc-change="1798052407" exec-time="66" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd" op-secure-params="  passwd  " op-secure-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="webfs" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="webfs_last_0" operation_key="webfs_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="17:19:0:9b6e8616-8e84-42d6-ae03-73a5ced3ed8b" transition-magic="0:0;17:19:0:9b6e8616-8e84-42d6-ae03-73a5ced3ed8b" exit-reason="" on_node="server6" call-id="52" rc-code="0" op-status="0" interval="0" last-rc-change="1798053451" exec-time="147" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="webfs_monitor_10000" operation_key="webfs_monitor_10000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="6:19:0:9b6e8616-8e84-42d6-ae03-73a5ced3ed8b" transition-magic="0:0;6:19:0:9b6e8616-8e84-42d6-ae03-73a5ced3ed8b" exit-reason="" on_node="server6" call-id="53" rc-code="0" op-status="0" interval="10000" last-rc-change="1798053451" exec-time="131" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd" op-secure-params="  passwd  " op-secure-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
            <lrm_rsc_op id="webfs_last_failure_0" operation_key="webfs_asyncmon_0" operation="asyncmon" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="0:-1:0:17eddd27-4f4d-4531-a040-7c761943efa3" transition-magic="0:1;0:-1:0:17eddd27-4f4d-4531-a040-7c761943efa3" exit-reason="Simulated failure" on_node="server6" call-id="49" rc-code="1" op-status="0" interval="0" last-rc-change="1798053450" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="webserver" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="webserver_last_0" operation_key="webserver_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="19:19:0:9b6e8616-8e84-42d6-ae03-73a5ced3ed8b" transition-magic="0:0;19:19:0:9b6e8616-8e84-42d6-ae03-73a5ced3ed8b" exit-reason="" on_node="server6" call-id="54" rc-code="0" op-status="0" interval="0" last-rc-change="1798053451" exec-time="112" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="webserver_monitor_10000" operation_key="webserver_monitor_10000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="8:19:0:9b6e8616-8e84-42d6-ae03-73a5ced3ed8b" transition-magic="0:0;8:19:0:9b6e8616-8e84-42d6-ae03-73a5ced3ed8b" exit-reason="" on_node="server6" call-id="55" rc-code="0" op-status="0" interval="10000" last-rc-change="1798053451" exec-time="131" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd" op-secure-params="  passwd  " op-secure-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="dns" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="dns_last_0" operation_key="dns_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="25:7:0:d9b748b3-6357-4127-a7db-448e522565fd" transition-magic="0:0;25:7:0:d9b748b3-6357-4127-a7db-448e522565fd" exit-reason="" on_node="server6" call-id="18" rc-code="0" op-status="0" interval="0" last-rc-change="1798052408" exec-time="56" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="dns_monitor_10000" operation_key="dns_monitor_10000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="26:7:0:d9b748b3-6357-4127-a7db-448e522565fd" transition-magic="0:0;26:7:0:d9b748b3-6357-4127-a7db-448e522565fd" exit-reason="" on_node="server6" call-id="19" rc-code="0" op-status="0" interval="10000" last-rc-change="1798052408" exec-time="69" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd" op-secure-params="  passwd  " op-secure-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="db" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="db_last_0" operation_key="db_demote_0" operation="demote" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="34:4:0:9b6e8616-8e84-42d6-ae03-73a5ced3ed8b" transition-magic="0:0;34:4:0:9b6e8616-8e84-42d6-ae03-73a5ced3ed8b" exit-reason="" on_node="server6" call-id="27" rc-code="0" op-status="0" interval="0" last-rc-change="1798052456" exec-time="178" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="db_monitor_11000" operation_key="db_monitor_11000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="35:5:0:9b6e8616-8e84-42d6-ae03-73a5ced3ed8b" transition-magic="0:0;35:5:0:9b6e8616-8e84-42d6-ae03-73a5ced3ed8b" exit-reason="" on_node="server6" call-id="28" rc-code="0" op-status="0" interval="11000" last-rc-change="1798052456" exec-time="35" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="c1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="c1_last_0" operation_key="c1_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="51:9:0:9b6e8616-8e84-42d6-ae03-73a5ced3ed8b" transition-magic="0:0;51:9:0:9b6e8616-8e84-42d6-ae03-73a5ced3ed8b" exit-reason="" on_node="server6" call-id="34" rc-code="0" op-status="0" interval="0" last-rc-change="1798052465" exec-time="50" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="c2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="c2_last_0" operation_key="c2_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="52:9:0:9b6e8616-8e84-42d6-ae03-73a5ced3ed8b" transition-magic="0:0;52:9:0:9b6e8616-8e84-42d6-ae03-73a5ced3ed8b" exit-reason="" on_node="server6" call-id="35" rc-code="0" op-status="0" interval="0" last-rc-change="1798052465" exec-time="55" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="8" uname="server8" in_ccm="true" crmd="online" crm-debug-origin="do_state_transition" join="member" expected="member">
      <transient_attributes id="8">
        <instance_attributes id="status-8">
          <nvpair id="status-8-.feature-set" name="#feature-set" value="3.16.1"/>
          <nvpair id="status-8-last-failure-broken.asyncmon_0" name="last-failure-broken#asyncmon_0" value="1798052410"/>
          <nvpair id="status-8-fail-count-broken.asyncmon_0" name="fail-count-broken#asyncmon_0" value="1"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="8">
        <lrm_resources>
          <lrm_resource id="broken" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="broken_last_0" operation_key="broken_stop_0" operation="stop" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="11:17:0:9b6e8616-8e84-42d6-ae03-73a5ced3ed8b" transition-magic="0:0;11:17:0:9b6e8616-8e84-42d6-ae03-73a5ced3ed8b" exit-reason="" on_node="server8" call-id="39" rc-code="0" op-status="0" interval="0" last-rc-change="1798053448" exec-time="126" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="broken_last_failure_0" operation_key="broken_asyncmon_0" operation="asyncmon" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="0:-1:0:ac4a386f-1269-480c-aaf6-b626d7dacd3c" transition-magic="0:1;0:-1:0:ac4a386f-1269-480c-aaf6-b626d7dacd3c" exit-reason="Simulated failure" on_node="server8" call-id="12" rc-code="1" op-status="0" interval="0" last-rc-change="1798052410" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="broken_monitor_10000" operation_key="broken_monitor_10000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="11:16:0:9b6e8616-8e84-42d6-ae03-73a5ced3ed8b" transition-magic="0:0;11:16:0:9b6e8616-8e84-42d6-ae03-73a5ced3ed8b" exit-reason="" on_node="server8" call-id="38" rc-code="0" op-status="0" interval="10000" last-rc-change="1798052644" exec-time="86" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd" op-secure-params="  passwd  " op-secure-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="parked" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="parked_last_0" operation_key="parked_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="20:5:7:d9b748b3-6357-4127-a7db-448e522565fd" transition-magic="0:7;20:5:7:d9b748b3-6357-4127-a7db-448e522565fd" exit-reason="" on_node="server8" call-id="2" rc-code="7" op-status="0" interval="0" last-rc-change="1798052406" exec-time="61" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="loose" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="loose_last_0" operation_key="loose_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="21:5:7:d9b748b3-6357-4127-a7db-448e522565fd" transition-magic="0:7;21:5:7:d9b748b3-6357-4127-a7db-448e522565fd" exit-reason="" on_node="server8" call-id="3" rc-code="7" op-status="0" interval="0" last-rc-change="1798052406" exec-time="76" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="fence" class="stonith" type="fence_lab">
            <lrm_rsc_op id="fence_last_0" operation_key="fence_stop_0" operation="stop" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="14:9:0:9b6e8616-8e84-42d6-ae03-73a5ced3ed8b" transition-magic="0:0;14:9:0:9b6e8616-8e84-42d6-ae03-73a5ced3ed8b" exit-reason="" on_node="server8" call-id="18" rc-code="0" op-status="0" interval="0" last-rc-change="1798052464" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="fence_monitor_20000" operation_key="fence_monitor_20000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="13:2:0:9b6e8616-8e84-42d6-ae03-73a5ced3ed8b" transition-magic="0:0;13:2:0:9b6e8616-8e84-42d6-ae03-73a5ced3ed8b" exit-reason="" on_node="server8" call-id="15" rc-code="0" op-status="0" interval="20000" last-rc-change="1798052448" exec-time="82" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="webip" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="webip_last_0" operation_key="webip_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="23:5:7:d9b748b3-6357-4127-a7db-448e522565fd" transition-magic="0:7;23:5:7:d9b748b3-6357-4127-a7db-448e522565fd" exit-reason="" on_node="server8" call-id="5" rc-code="7" op-status="0" interval="0" last-rc-change="1798052406" exec-time="116" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="webfs" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="webfs_last_0" operation_key="webfs_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="24:5:7:d9b748b3-6357-4127-a7db-448e522565fd" transition-magic="0:7;24:5:7:d9b748b3-6357-4127-a7db-448e522565fd" exit-reason="" on_node="server8" call-id="6" rc-code="7" op-status="0" interval="0" last-rc-change="1798052406" exec-time="110" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="webserver" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="webserver_last_0" operation_key="webserver_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="25:5:7:d9b748b3-6357-4127-a7db-448e522565fd" transition-magic="0:7;25:5:7:d9b748b3-6357-4127-a7db-448e522565fd" exit-reason="" on_node="server8" call-id="7" rc-code="7" op-status="0" interval="0" last-rc-change="1798052406" exec-time="55" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="dns" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="dns_last_0" operation_key="dns_stop_0" operation="stop" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="30:17:0:9b6e8616-8e84-42d6-ae03-73a5ced3ed8b" transition-magic="0:0;30:17:0:9b6e8616-8e84-42d6-ae03-73a5ced3ed8b" exit-reason="" on_node="server8" call-id="40" rc-code="0" op-status="0" interval="0" last-rc-change="1798053449" exec-time="127" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="dns_monitor_10000" operation_key="dns_monitor_10000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="30:12:0:9b6e8616-8e84-42d6-ae03-73a5ced3ed8b" transition-magic="0:0;30:12:0:9b6e8616-8e84-42d6-ae03-73a5ced3ed8b" exit-reason="" on_node="server8" call-id="28" rc-code="0" op-status="0" interval="10000" last-rc-change="1798052622" exec-time="51" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd" op-secure-params="  passwd  " op-secure-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="db" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="db_last_0" operation_key="db_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="27:5:7:d9b748b3-6357-4127-a7db-448e522565fd" transition-magic="0:7;27:5:7:d9b748b3-6357-4127-a7db-448e522565fd" exit-reason="" on_node="server8" call-id="9" rc-code="7" op-status="0" interval="0" last-rc-change="1798052407" exec-time="66" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="c1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="c1_last_0" operation_key="c1_stop_0" operation="stop" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="65:17:0:9b6e8616-8e84-42d6-ae03-73a5ced3ed8b" transition-magic="0:0;65:17:0:9b6e8616-8e84-42d6-ae03-73a5ced3ed8b" exit-reason="" on_node="server8" call-id="42" rc-code="0" op-status="0" interval="0" last-rc-change="1798053449" exec-time="175" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="c2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="c2_last_0" operation_key="c2_stop_0" operation="stop" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="66:17:0:9b6e8616-8e84-42d6-ae03-73a5ced3ed8b" transition-magic="0:0;66:17:0:9b6e8616-8e84-42d6-ae03-73a5ced3ed8b" exit-reason="" on_node="server8" call-id="41" rc-code="0" op-status="0" interval="0" last-rc-change="1798053449" exec-time="118" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
