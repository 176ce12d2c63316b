<cib have-quorum="1">
  <configuration>
    <nodes>
      <node id="1" uname="node1"/>
    </nodes>
    <resources>
      <primitive class="stonith" id="Fencing"/>
      <bundle id="bundle-b">
        <podman/>
        <network control-port="3122"/>
        <primitive id="bundle-b-rsc"/>
      </bundle>
    </resources>
    <constraints>
      <rsc_ticket id="fz-c-1" rsc="bundle-b-rsc" ticket="fz" loss-policy="fence"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="1" uname="node1" in_ccm="true" crmd="online" join="member" expected="member"/>
  </status>
</cib>
