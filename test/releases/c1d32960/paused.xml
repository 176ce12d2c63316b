<crm_config>
  <cluster_property_set id="cib-bootstrap-options">
    <nvpair name="cluster-infrastructure" value="corosync" id="cib-bootstrap-options-cluster-infrastructure"/>
    <nvpair name="cluster-name" value="sample" id="cib-bootstrap-options-cluster-name"/>
    <nvpair name="dc-version" value="2.1.5" id="cib-bootstrap-options-dc-version"/>
    <nvpair name="placement-strategy" value="utilization" id="cib-bootstrap-options-placement-strategy"/>
    <nvpair name="node-health-strategy" value="migrate-on-red" id="cib-bootstrap-options-node-health-strategy"/>
    <nvpair id="cib-bootstrap-options-maintenance-mode" name="maintenance-mode" value="true"/>
    <nvpair id="cib-bootstrap-options-stonith-enabled" name="stonith-enabled" value="false"/>
  </cluster_property_set>
  <cluster_property_set id="quorate-adopt">
    <nvpair id="quorate-adopt-record" name="quorate-adopt-record" value="{&quot;services&quot;:[{&quot;resource&quot;:&quot;apart&quot;,&quot;node&quot;:&quot;far&quot;,&quot;isPromoted&quot;:false},{&quot;resource&quot;:&quot;stuck&quot;,&quot;node&quot;:&quot;n2&quot;,&quot;isPromoted&quot;:false},{&quot;resource&quot;:&quot;plain&quot;,&quot;node&quot;:&quot;box-0&quot;,&quot;isPromoted&quot;:false},{&quot;resource&quot;:&quot;ip&quot;,&quot;node&quot;:&quot;n1&quot;,&quot;isPromoted&quot;:false},{&quot;resource&quot;:&quot;web&quot;,&quot;node&quot;:&quot;n1&quot;,&quot;isPromoted&quot;:false},{&quot;resource&quot;:&quot;db&quot;,&quot;node&quot;:&quot;n1&quot;,&quot;isPromoted&quot;:true},{&quot;resource&quot;:&quot;db&quot;,&quot;node&quot;:&quot;n2&quot;,&quot;isPromoted&quot;:false},{&quot;resource&quot;:&quot;agent:0&quot;,&quot;node&quot;:&quot;n3&quot;,&quot;isPromoted&quot;:false},{&quot;resource&quot;:&quot;box-podman-0&quot;,&quot;node&quot;:&quot;n3&quot;,&quot;isPromoted&quot;:false},{&quot;resource&quot;:&quot;boxed&quot;,&quot;node&quot;:&quot;box-0&quot;,&quot;isPromoted&quot;:false}],&quot;attributes&quot;:[{&quot;node&quot;:&quot;n1&quot;,&quot;name&quot;:&quot;master-db&quot;,&quot;value&quot;:&quot;10&quot;},{&quot;node&quot;:&quot;n1&quot;,&quot;name&quot;:&quot;fail-count-web#monitor_10000&quot;,&quot;value&quot;:&quot;1&quot;},{&quot;node&quot;:&quot;n1&quot;,&quot;name&quot;:&quot;last-failure-web#monitor_10000&quot;,&quot;value&quot;:&quot;1798223578&quot;},{&quot;node&quot;:&quot;n2&quot;,&quot;name&quot;:&quot;master-db&quot;,&quot;value&quot;:&quot;5&quot;},{&quot;node&quot;:&quot;n2&quot;,&quot;name&quot;:&quot;fail-count-stuck#monitor_10000&quot;,&quot;value&quot;:&quot;1&quot;},{&quot;node&quot;:&quot;n2&quot;,&quot;name&quot;:&quot;last-failure-stuck#monitor_10000&quot;,&quot;value&quot;:&quot;1798223578&quot;}]}"/>
  </cluster_property_set>
</crm_config>
