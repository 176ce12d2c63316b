<cib have-quorum="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-fencing-enabled" name="stonith-enabled" value="false"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node uname="sambuca.linbit" id="sambuca.linbit"/>
    </nodes>
    <resources>
      <primitive id="ip_float_right">
        <meta_attributes id="fz-set-4">
          <nvpair id="fz-pair-5" name="remote-node" value="fz-guest-3"/>
        </meta_attributes>
      </primitive>
      <clone id="ms_drbd_float">
        <meta_attributes id="ms_drbd_float-meta_attributes">
          <nvpair id="ms_drbd_float-meta_attributes-clone-max" name="clone-max" value="1"/>
        </meta_attributes>
        <primitive id="drbd_float"/>
      </clone>
      <group id="nfsexport">
        <primitive id="fs_float"/>
      </group>
    </resources>
    <constraints>
      <rsc_colocation score="INFINITY" with-rsc="ms_drbd_float" id="fs_on_drbd" rsc="nfsexport"/>
      <rsc_colocation id="fz-c-2" rsc="ip_float_right" with-rsc="drbd_float" score="INFINITY"/>
    </constraints>
  </configuration>
  <status>
    <node_state uname="sambuca.linbit" in_ccm="true" crmd="online" join="member" id="sambuca.linbit">
      <transient_attributes id="sambuca.linbit">
        <instance_attributes id="status-sambuca.linbit">
          <nvpair id="status-sambuca.linbit-fail-count-fs_float.start_0" name="fail-count-fs_float#start_0" value="INFINITY"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
  </status>
</cib>
