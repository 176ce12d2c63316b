<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" admin_epoch="0" epoch="6" num_updates="0" have-quorum="1" dc-uuid="6" cib-last-written="Fri May 26 12:00:21 2017" update-origin="server6" update-client="quorate-service" update-user="root">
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
    </nodes>
    <resources>
      <group id="www">
        <meta_attributes id="www-meta_attributes">
          <nvpair name="resource-stickiness" value="100" id="www-meta_attributes-resource-stickiness"/>
          <nvpair name="migration-threshold" value="3" id="www-meta_attributes-migration-threshold"/>
          <nvpair name="failure-timeout" value="60s" id="www-meta_attributes-failure-timeout"/>
        </meta_attributes>
        <primitive id="www-service" class="systemd" type="worker">
          <meta_attributes id="www-service-meta_attributes">
            <nvpair name="quorate-service" value="www" id="www-service-meta_attributes-quorate-service"/>
            <nvpair name="stateless" value="true" id="www-service-meta_attributes-stateless"/>
            <nvpair name="multiple-active" value="stop_unexpected" id="www-service-meta_attributes-multiple-active"/>
          </meta_attributes>
          <operations>
            <op name="monitor" interval="10s" timeout="100s" id="www-service-monitor-10s"/>
            <op name="start" timeout="100s" interval="0" id="www-service-start-0"/>
            <op name="stop" timeout="20s" on-fail="ignore" interval="0" id="www-service-stop-0"/>
          </operations>
        </primitive>
      </group>
    </resources>
    <constraints>
      <rsc_location id="cli-prefer-www-by-6.e847832a5ddd" rsc="www" role="Started">
        <rule id="cli-prefer-rule-www" score="INFINITY" boolean-op="and">
          <expression id="cli-prefer-expr-www" attribute="#uname" operation="eq" value="server7" type="string"/>
          <date_expression id="cli-prefer-lifetime-end-www" operation="lt" end="2017-05-26 12:04:21Z"/>
        </rule>
      </rsc_location>
    </constraints>
  </configuration>
  <status/>
</cib>
