<cib have-quorum="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-fencing-enabled" name="stonith-enabled" value="false"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="pcw2059.see.ed.ac.uk" uname="pcw2059.see.ed.ac.uk"/>
    </nodes>
    <resources>
      <clone id="cups_clone">
        <primitive class="lsb" id="cups_lsb" type="cups"/>
      </clone>
      <primitive id="smb_lsb">
        <meta_attributes id="fz-set-3">
          <nvpair id="fz-pair-4" name="remote-node" value="fz-guest-2"/>
        </meta_attributes>
      </primitive>
    </resources>
    <constraints>
      <rsc_ticket id="fz-c-1" rsc="cups_lsb" ticket="fz"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="pcw2059.see.ed.ac.uk" uname="pcw2059.see.ed.ac.uk" in_ccm="true" crmd="online" join="member">
      <lrm id="pcw2059.see.ed.ac.uk">
        <lrm_resources>
          <lrm_resource id="cups_lsb:0" class="lsb" type="cups"/>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
