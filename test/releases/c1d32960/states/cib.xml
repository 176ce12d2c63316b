<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" admin_epoch="0" epoch="5" num_updates="0" have-quorum="1" dc-uuid="6" cib-last-written="Fri May 26 12:00:09 2017" update-origin="server6" update-client="pid-1" update-user="root">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-have-watchdog" name="have-watchdog" value="false"/>
        <nvpair id="cib-bootstrap-options-dc-version" name="dc-version" value="2.1.5-quorate-0.8.0"/>
        <nvpair id="cib-bootstrap-options-cluster-infrastructure" name="cluster-infrastructure" value="corosync"/>
        <nvpair name="stonith-enabled" value="false" id="cib-bootstrap-options-stonith-enabled"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="6" uname="server6"/>
      <node id="7" uname="server7"/>
      <node id="8" uname="server8"/>
    </nodes>
    <resources>
      <primitive id="far" class="ocf" provider="pacemaker" type="remote"/>
      <primitive id="up" class="ocf" provider="pacemaker" type="Dummy"/>
    </resources>
    <constraints>
      <rsc_location id="home" rsc="up" score="100" node="far"/>
    </constraints>
  </configuration>
  <status/>
</cib>
