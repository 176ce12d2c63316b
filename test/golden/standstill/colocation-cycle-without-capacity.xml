<cib have-quorum="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="options">
        <nvpair id="options-stonith-enabled" name="stonith-enabled" value="false"/>
        <nvpair id="fz-pair-7" name="placement-strategy" value="utilization"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="a" uname="a"/>
    </nodes>
    <resources>
      <primitive id="A">
        <utilization id="fz-set-5">
          <nvpair id="fz-pair-6" name="cpu" value="2"/>
        </utilization>
      </primitive>
      <primitive id="B"/>
    </resources>
    <constraints>
      <rsc_colocation id="c1" score="INFINITY" rsc="A" with-rsc="B"/>
      <rsc_colocation id="c2" score="INFINITY" rsc="B" with-rsc="A"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="a" uname="a" in_ccm="true" crmd="online" join="member"/>
  </status>
</cib>
