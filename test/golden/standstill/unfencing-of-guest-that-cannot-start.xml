<cib>
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="fz-pair-18"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="virt-1"/>
    </nodes>
    <resources>
      <primitive class="stonith" id="fencing">
        <meta_attributes id="stonith-meta">
          <nvpair id="stonith-unfence" name="provides" value="unfencing"/>
        </meta_attributes>
      </primitive>
      <bundle id="fz-b-3">
        <docker/>
        <network ip-range-start="192.0.2.191"/>
        <primitive id="fz-r-2">
          <utilization id="fz-set-16">
            <nvpair id="fz-pair-17"/>
          </utilization>
        </primitive>
      </bundle>
    </resources>
  </configuration>
  <status>
    <node_state id="1" uname="virt-1" in_ccm="true" crmd="online" join="member" expected="member"/>
  </status>
</cib>
