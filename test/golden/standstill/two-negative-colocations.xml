<!-- two resources avoid each other twice, and take turns on the only node -->
<cib have-quorum="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="options">
        <nvpair id="options-stonith-enabled" name="stonith-enabled" value="false"/>
        <nvpair id="options-placement-strategy" name="placement-strategy" value="utilization"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="a" uname="a"/>
    </nodes>
    <resources>
      <primitive id="A"/>
      <primitive id="B"/>
    </resources>
    <constraints>
      <rsc_colocation id="better-apart" score="-100" rsc="B" with-rsc="A"/>
      <rsc_colocation id="apart" score="-INFINITY" rsc="A" with-rsc="B"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="a" uname="a" in_ccm="true" crmd="online" join="member"/>
  </status>
</cib>
