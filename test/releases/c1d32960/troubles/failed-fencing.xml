<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" admin_epoch="0" epoch="6" num_updates="11" have-quorum="1" dc-uuid="6" cib-last-written="Fri May 26 12:00:21 2017" update-origin="server6" update-client="pid-1" update-user="root">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-have-watchdog" name="have-watchdog" value="false"/>
        <nvpair id="cib-bootstrap-options-dc-version" name="dc-version" value="2.1.5-quorate-0.8.0"/>
        <nvpair id="cib-bootstrap-options-cluster-infrastructure" name="cluster-infrastructure" value="corosync"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="6" uname="server6"/>
      <node id="7" uname="server7"/>
      <node id="8" uname="server8"/>
    </nodes>
    <resources>
      <primitive id="F" class="stonith" type="fence_sim"/>
      <primitive id="web" class="ocf" provider="pacemaker" type="Dummy">
        <operations>
          <op name="monitor" interval="10s" id="web-monitor-10s"/>
        </operations>
      </primitive>
    </resources>
    <constraints>
      <rsc_location id="home" rsc="web" score="100" node="server7"/>
    </constraints>
    <rsc_defaults>
      <meta_attributes id="rsc-options">
        <nvpair name="target-role" value="Stopped" id="rsc-options-target-role"/>
      </meta_attributes>
    </rsc_defaults>
  </configuration>
  <status>
    <node_state id="6" uname="server6" in_ccm="true" crmd="online" crm-debug-origin="do_state_transition" join="member" expected="member">
      <transient_attributes id="6">
        <instance_attributes id="status-6">
          <nvpair id="status-6-.quorate" name="#quorate" value="program=0.8.0/unknown/9-9 level=9"/>
          <nvpair id="status-6-.feature-set" name="#feature-set" value="3.16.1"/>
          <nvpair id="status-6-.quorate-held" name="#quorate-held" value="[{&quot;reason&quot;:&quot;fencing&quot;,&quot;nodes&quot;:[&quot;server7&quot;],&quot;isMember&quot;:true,&quot;cause&quot;:&quot;no device can fence it&quot;,&quot;retryAt&quot;:1495800056}]"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="6">
        <lrm_resources>
          <lrm_resource id="F" class="stonith" type="fence_sim">
            <lrm_rsc_op id="F_last_0" operation_key="F_stop_0" operation="stop" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="2:8:0:b2ba0f42-7f92-4095-a61a-9c9235b6b2b1" transition-magic="0:0;2:8:0:b2ba0f42-7f92-4095-a61a-9c9235b6b2b1" exit-reason="" on_node="server6" call-id="4" rc-code="0" op-status="0" interval="0" last-rc-change="1495800021" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="web" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="web_last_0" operation_key="web_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="2:5:7:b2ba0f42-7f92-4095-a61a-9c9235b6b2b1" transition-magic="0:7;2:5:7:b2ba0f42-7f92-4095-a61a-9c9235b6b2b1" exit-reason="" on_node="server6" call-id="2" rc-code="7" op-status="0" interval="0" last-rc-change="1495800009" exec-time="10" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="7" uname="server7" in_ccm="true" crmd="online" crm-debug-origin="do_state_transition" join="member" expected="member">
      <transient_attributes id="7">
        <instance_attributes id="status-7">
          <nvpair id="status-7-.quorate" name="#quorate" value="program=0.8.0/unknown/9-9 level=9"/>
          <nvpair id="status-7-.feature-set" name="#feature-set" value="3.16.1"/>
          <nvpair id="status-7-last-failure-web.stop_0" name="last-failure-web#stop_0" value="1495800021"/>
          <nvpair id="status-7-fail-count-web.stop_0" name="fail-count-web#stop_0" value="INFINITY"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="7">
        <lrm_resources>
          <lrm_resource id="F" class="stonith" type="fence_sim">
            <lrm_rsc_op id="F_last_0" operation_key="F_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="3:5:7:b2ba0f42-7f92-4095-a61a-9c9235b6b2b1" transition-magic="0:7;3:5:7:b2ba0f42-7f92-4095-a61a-9c9235b6b2b1" exit-reason="" on_node="server7" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1495800009" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="web" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="web_last_0" operation_key="web_stop_0" operation="stop" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="3:8:0:b2ba0f42-7f92-4095-a61a-9c9235b6b2b1" transition-magic="0:1;3:8:0:b2ba0f42-7f92-4095-a61a-9c9235b6b2b1" exit-reason="" on_node="server7" call-id="5" rc-code="1" op-status="0" interval="0" last-rc-change="1495800021" exec-time="10" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="web_monitor_10000" operation_key="web_monitor_10000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="3:6:0:b2ba0f42-7f92-4095-a61a-9c9235b6b2b1" transition-magic="0:0;3:6:0:b2ba0f42-7f92-4095-a61a-9c9235b6b2b1" exit-reason="" on_node="server7" call-id="4" rc-code="0" op-status="0" interval="10000" last-rc-change="1495800009" exec-time="10" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
            <lrm_rsc_op id="web_last_failure_0" operation_key="web_stop_0" operation="stop" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="3:8:0:b2ba0f42-7f92-4095-a61a-9c9235b6b2b1" transition-magic="0:1;3:8:0:b2ba0f42-7f92-4095-a61a-9c9235b6b2b1" exit-reason="" quorate-cause="" on_node="server7" call-id="5" rc-code="1" op-status="0" interval="0" last-rc-change="1495800021" exec-time="10" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="8" uname="server8" in_ccm="true" crmd="online" crm-debug-origin="do_state_transition" join="member" expected="member">
      <transient_attributes id="8">
        <instance_attributes id="status-8">
          <nvpair id="status-8-.quorate" name="#quorate" value="program=0.8.0/unknown/9-9 level=9"/>
          <nvpair id="status-8-.feature-set" name="#feature-set" value="3.16.1"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="8">
        <lrm_resources>
          <lrm_resource id="F" class="stonith" type="fence_sim">
            <lrm_rsc_op id="F_last_0" operation_key="F_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="5:5:7:b2ba0f42-7f92-4095-a61a-9c9235b6b2b1" transition-magic="0:7;5:5:7:b2ba0f42-7f92-4095-a61a-9c9235b6b2b1" exit-reason="" on_node="server8" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1495800009" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="web" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="web_last_0" operation_key="web_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="6:5:7:b2ba0f42-7f92-4095-a61a-9c9235b6b2b1" transition-magic="0:7;6:5:7:b2ba0f42-7f92-4095-a61a-9c9235b6b2b1" exit-reason="" on_node="server8" call-id="2" rc-code="7" op-status="0" interval="0" last-rc-change="1495800009" exec-time="10" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
