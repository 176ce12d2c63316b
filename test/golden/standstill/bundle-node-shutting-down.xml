<cib have-quorum="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="options">
        <nvpair id="options-stonith-enabled" name="stonith-enabled" value="false"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="a" uname="a"/>
    </nodes>
    <resources>
      <bundle id="w">
        <podman/>
        <network ip-range-start="192.0.2.131"/>
        <primitive id="web"/>
      </bundle>
    </resources>
  </configuration>
  <status>
    <node_state id="a" uname="a" in_ccm="true" crmd="online" join="member"/>
    <node_state id="w-0" uname="w-0">
      <transient_attributes id="w-0">
        <instance_attributes id="status-w-0">
          <nvpair id="fz-pair-4" name="shutdown" value="1400000000"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
  </status>
</cib>
