<!-- a small clone keeps one that it waits for below its clone-min -->
<cib have-quorum="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="options">
        <nvpair id="options-stonith-enabled" name="stonith-enabled" value="false"/>
        <nvpair id="options-placement-strategy" name="placement-strategy" value="utilization"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="a" uname="a">
        <utilization id="nodes-a-u">
          <nvpair id="nodes-a-u-cpu" name="cpu" value="4"/>
        </utilization>
      </node>
      <node id="b" uname="b">
        <utilization id="nodes-b-u">
          <nvpair id="nodes-b-u-cpu" name="cpu" value="2"/>
        </utilization>
      </node>
      <node id="c" uname="c"/>
    </nodes>
    <resources>
      <clone id="stores">
        <meta_attributes id="stores-meta_attributes">
          <nvpair name="clone-min" value="2" id="stores-meta_attributes-clone-min"/>
        </meta_attributes>
        <primitive id="store">
          <utilization id="store-utilization">
            <nvpair name="cpu" value="2" id="store-utilization-cpu"/>
          </utilization>
        </primitive>
      </clone>
      <clone id="webs">
        <primitive id="web">
          <utilization id="web-utilization">
            <nvpair name="cpu" value="1" id="web-utilization-cpu"/>
          </utilization>
        </primitive>
      </clone>
    </resources>
    <constraints>
      <rsc_order id="store-first" first="stores" then="webs"/>
      <rsc_location id="not-on-c" rsc="stores" score="-INFINITY" node="c"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="a" uname="a" in_ccm="true" crmd="online"/>
    <node_state id="b" uname="b" in_ccm="true" crmd="online" join="member"/>
  </status>
</cib>
