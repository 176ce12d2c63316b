<cib have-quorum="true">
  <configuration>
    <nodes>
      <node id="f6d93040-a9ad-4745-a647-57ed32444ca8" uname="node1">
        <instance_attributes id="instance_attributes.id21892">
          <nvpair id="fz-pair-3" name="maintenance" value="on"/>
        </instance_attributes>
      </node>
      <node id="2529f279-adaf-4ff5-9198-4646e845c5a5" uname="node2"/>
    </nodes>
    <resources>
      <clone id="stonithcloneset">
        <primitive id="stonithclone" class="stonith"/>
      </clone>
      <clone id="evmscloneset">
        <meta_attributes id="meta_attributes.id22021">
          <nvpair id="nvpair.id22063" name="notify" value="true"/>
        </meta_attributes>
        <primitive id="evmsclone" class="ocf" type="EvmsSCC" provider="heartbeat"/>
      </clone>
    </resources>
  </configuration>
  <status>
    <node_state id="2529f279-adaf-4ff5-9198-4646e845c5a5" uname="node2" crmd="online" in_ccm="true" join="member" expected="member"/>
    <node_state id="f6d93040-a9ad-4745-a647-57ed32444ca8" uname="node1" crmd="online" in_ccm="true" join="member" expected="member">
      <lrm id="f6d93040-a9ad-4745-a647-57ed32444ca8">
        <lrm_resources id="lrm_resources.id23085">
          <lrm_resource id="evmsclone:0" type="EvmsSCC" class="ocf" provider="heartbeat">
            <lrm_rsc_op id="evmsclone-0_monitor_0" operation="monitor" rc-code="1" op-status="0"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
