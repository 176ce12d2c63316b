<cib have-quorum="true">
  <configuration>
    <nodes>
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
        <primitive id="evmsclone"/>
      </clone>
      <clone id="imagestorecloneset">
        <meta_attributes id="meta_attributes.id22090">
          <nvpair id="nvpair.id22142" name="interleave" value="true"/>
          <nvpair id="fz-pair-1" name="maintenance" value="true"/>
        </meta_attributes>
        <primitive id="imagestoreclone"/>
      </clone>
    </resources>
    <constraints>
      <rsc_order id="evmsorderconstraints-01" first="evmscloneset" then="imagestorecloneset"/>
      <rsc_ticket id="fz-c-2" rsc="evmsclone" ticket="fz"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="2529f279-adaf-4ff5-9198-4646e845c5a5" uname="node2" crmd="online" in_ccm="true" join="member" expected="member">
      <lrm id="lrm.auto-1">
        <lrm_resources id="lrm_resources.id22459">
          <lrm_resource id="imagestoreclone:1">
            <lrm_rsc_op id="imagestoreclone-1_start_0" operation="start" rc-code="0" op-status="0"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
