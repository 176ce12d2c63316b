<cib>
  <configuration>
    <nodes>
      <node id="1" uname="virt-1"/>
    </nodes>
    <resources>
      <primitive class="stonith" id="fencing">
        <meta_attributes id="stonith-meta">
          <nvpair id="stonith-unfence" name="provides" value="unfencing"/>
          <nvpair id="fz-pair-1" name="maintenance" value="true"/>
        </meta_attributes>
      </primitive>
    </resources>
  </configuration>
  <status>
    <node_state id="1" uname="virt-1" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="fencing">
            <lrm_rsc_op id="fencing_last_0"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
