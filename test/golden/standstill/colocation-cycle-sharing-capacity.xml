<cib have-quorum="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="options">
        <nvpair id="options-stonith-enabled" name="stonith-enabled" value="false"/>
        <nvpair id="fz-pair-12" name="placement-strategy" value="balanced"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="b" uname="b">
        <utilization id="fz-set-6">
          <nvpair id="fz-pair-7" name="cpu" value="2"/>
        </utilization>
      </node>
    </nodes>
    <resources>
      <primitive id="A">
        <utilization id="fz-set-8">
          <nvpair id="fz-pair-9" name="cpu" value="2"/>
        </utilization>
      </primitive>
      <primitive id="B">
        <utilization id="fz-set-10">
          <nvpair id="fz-pair-11" name="cpu" value="2"/>
        </utilization>
      </primitive>
    </resources>
    <constraints>
      <rsc_colocation id="c1" score="INFINITY" rsc="A" with-rsc="B"/>
      <rsc_colocation id="c2" score="INFINITY" rsc="B" with-rsc="A"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="b" uname="b" in_ccm="true" crmd="online" join="member"/>
  </status>
</cib>
