<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" admin_epoch="0" epoch="8" num_updates="7" have-quorum="1" dc-uuid="6" cib-last-written="Fri May 26 12:06:40 2017" update-origin="server7" update-client="pid-1" update-user="root">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-have-watchdog" name="have-watchdog" value="false"/>
        <nvpair id="cib-bootstrap-options-dc-version" name="dc-version" value="2.1.5-quorate-0.8.0"/>
        <nvpair id="cib-bootstrap-options-cluster-infrastructure" name="cluster-infrastructure" value="corosync"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="6" uname="server6">
        <instance_attributes id="nodes-6">
          <nvpair id="standby-6" name="standby" value="on"/>
        </instance_attributes>
      </node>
      <node id="7" uname="server7">
        <instance_attributes id="nodes-7">
          <nvpair id="standby-7" name="standby" value="on"/>
        </instance_attributes>
      </node>
      <node id="8" uname="server8"/>
    </nodes>
    <resources>
      <primitive id="F" class="stonith" type="fence_sim"/>
      <primitive id="nightly" class="systemd" type="nightly.timer">
        <operations>
          <op name="monitor" interval="10s" id="nightly-monitor-10s"/>
          <op name="stop" timeout="100s" interval="0" id="nightly-stop-0"/>
        </operations>
      </primitive>
    </resources>
    <constraints>
      <rsc_location id="home" rsc="nightly" score="100" node="server6"/>
      <rsc_location id="next" rsc="nightly" score="50" node="server7"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="6" uname="server6" in_ccm="true" crmd="online" crm-debug-origin="do_state_transition" join="member" expected="member">
      <transient_attributes id="6">
        <instance_attributes id="status-6">
          <nvpair id="status-6-.quorate" name="#quorate" value="program=0.8.0/unknown/9-9 level=9"/>
          <nvpair id="status-6-.feature-set" name="#feature-set" value="3.16.1"/>
          <nvpair id="status-6-.quorate-timers" name="#quorate-timers" value="{&quot;records&quot;:[{&quot;unit&quot;:&quot;nightly.timer&quot;,&quot;node&quot;:&quot;server6&quot;,&quot;isCloned&quot;:false,&quot;turn&quot;:1495800021106,&quot;serial&quot;:6,&quot;servedMs&quot;:1495800200011,&quot;endedMs&quot;:1495800275150,&quot;hasRun&quot;:true,&quot;nextMs&quot;:0,&quot;stoppedMs&quot;:1495800275150,&quot;isPaused&quot;:false,&quot;unfinished&quot;:{&quot;job&quot;:&quot;nightly.service&quot;,&quot;node&quot;:&quot;server6&quot;,&quot;atMs&quot;:1495800275148,&quot;why&quot;:&quot;it outlasted the stop timeout of nightly&quot;}}],&quot;waits&quot;:[]}"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="6">
        <lrm_resources>
          <lrm_resource id="F" class="stonith" type="fence_sim">
            <lrm_rsc_op id="F_last_0" operation_key="F_stop_0" operation="stop" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="2:11:0:b2ba0f42-7f92-4095-a61a-9c9235b6b2b1" transition-magic="0:0;2:11:0:b2ba0f42-7f92-4095-a61a-9c9235b6b2b1" exit-reason="" on_node="server6" call-id="6" rc-code="0" op-status="0" interval="0" last-rc-change="1495800200" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="nightly" class="systemd" type="nightly.timer">
            <lrm_rsc_op id="nightly_last_0" operation_key="nightly_stop_0" operation="stop" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="4:11:0:b2ba0f42-7f92-4095-a61a-9c9235b6b2b1" transition-magic="0:0;4:11:0:b2ba0f42-7f92-4095-a61a-9c9235b6b2b1" exit-reason="" on_node="server6" call-id="7" rc-code="0" op-status="0" interval="0" last-rc-change="1495800200" exec-time="75170" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="nightly_monitor_10000" operation_key="nightly_monitor_10000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="4:9:0:b2ba0f42-7f92-4095-a61a-9c9235b6b2b1" transition-magic="0:0;4:9:0:b2ba0f42-7f92-4095-a61a-9c9235b6b2b1" exit-reason="" on_node="server6" call-id="5" rc-code="0" op-status="0" interval="10000" last-rc-change="1495800021" exec-time="1" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="7" uname="server7" in_ccm="true" crmd="online" crm-debug-origin="do_state_transition" join="member" expected="member">
      <transient_attributes id="7">
        <instance_attributes id="status-7">
          <nvpair id="status-7-.quorate" name="#quorate" value="program=0.8.0/unknown/9-9 level=9"/>
          <nvpair id="status-7-.feature-set" name="#feature-set" value="3.16.1"/>
          <nvpair id="status-7-.quorate-timers" name="#quorate-timers" value="{&quot;records&quot;:[{&quot;unit&quot;:&quot;nightly.timer&quot;,&quot;node&quot;:&quot;server7&quot;,&quot;isCloned&quot;:false,&quot;turn&quot;:1495800275255,&quot;serial&quot;:10,&quot;servedMs&quot;:1495800400011,&quot;endedMs&quot;:1495800275150,&quot;hasRun&quot;:true,&quot;nextMs&quot;:0,&quot;stoppedMs&quot;:1495800400054,&quot;isPaused&quot;:false,&quot;running&quot;:&quot;nightly.service&quot;,&quot;unfinished&quot;:{&quot;job&quot;:&quot;nightly.service&quot;,&quot;node&quot;:&quot;server6&quot;,&quot;atMs&quot;:1495800275148,&quot;why&quot;:&quot;it outlasted the stop timeout of nightly&quot;,&quot;isPast&quot;:true}}],&quot;waits&quot;:[{&quot;resource&quot;:&quot;nightly&quot;,&quot;job&quot;:&quot;nightly.service&quot;,&quot;until&quot;:1495800476}]}"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="7">
        <lrm_resources>
          <lrm_resource id="F" class="stonith" type="fence_sim">
            <lrm_rsc_op id="F_last_0" operation_key="F_stop_0" operation="stop" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="2:13:0:b2ba0f42-7f92-4095-a61a-9c9235b6b2b1" transition-magic="0:0;2:13:0:b2ba0f42-7f92-4095-a61a-9c9235b6b2b1" exit-reason="" on_node="server7" call-id="6" rc-code="0" op-status="0" interval="0" last-rc-change="1495800400" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="nightly" class="systemd" type="nightly.timer">
            <lrm_rsc_op id="nightly_last_0" operation_key="nightly_stop_0" operation="stop" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="4:13:0:b2ba0f42-7f92-4095-a61a-9c9235b6b2b1" transition-magic="-1:193;4:13:0:b2ba0f42-7f92-4095-a61a-9c9235b6b2b1" exit-reason="" on_node="server7" call-id="-1" rc-code="193" op-status="-1" interval="0" last-rc-change="1495800400" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="nightly_monitor_10000" operation_key="nightly_monitor_10000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="6:11:0:b2ba0f42-7f92-4095-a61a-9c9235b6b2b1" transition-magic="0:0;6:11:0:b2ba0f42-7f92-4095-a61a-9c9235b6b2b1" exit-reason="" on_node="server7" call-id="5" rc-code="0" op-status="0" interval="10000" last-rc-change="1495800275" exec-time="1" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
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
            <lrm_rsc_op id="F_last_0" operation_key="F_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="3:13:0:b2ba0f42-7f92-4095-a61a-9c9235b6b2b1" transition-magic="0:0;3:13:0:b2ba0f42-7f92-4095-a61a-9c9235b6b2b1" exit-reason="" on_node="server8" call-id="3" rc-code="0" op-status="0" interval="0" last-rc-change="1495800400" exec-time="10" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="nightly" class="systemd" type="nightly.timer">
            <lrm_rsc_op id="nightly_last_0" operation_key="nightly_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="3:8:7:b2ba0f42-7f92-4095-a61a-9c9235b6b2b1" transition-magic="0:7;3:8:7:b2ba0f42-7f92-4095-a61a-9c9235b6b2b1" exit-reason="" on_node="server8" call-id="2" rc-code="7" op-status="0" interval="0" last-rc-change="1495800021" exec-time="1" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
