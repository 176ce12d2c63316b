<cib have-quorum="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair name="placement-strategy" value="utilization" id="cib-bootstrap-options-placement-strategy"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node uname="sd01-1" id="2"/>
    </nodes>
    <resources>
      <primitive id="stonith-xvm-sd01-0" class="stonith"/>
      <group id="cdev-pool-0-iscsi-export">
        <primitive id="cdev-pool-0-iscsi-target"/>
      </group>
      <clone id="cl-ietd">
        <primitive id="ietd"/>
      </clone>
      <group id="cdev-pool-0-iscsi-vips">
        <primitive id="vip-164"/>
      </group>
      <clone id="ms-cdev-pool-0-iscsi-vips-fw">
        <group id="cdev-pool-0-iscsi-vips-fw">
          <primitive id="vip-165-fw"/>
        </group>
      </clone>
    </resources>
    <constraints>
      <rsc_colocation id="cdev-pool-0-iscsi-target-with-ietd" score="INFINITY" rsc="cdev-pool-0-iscsi-export" with-rsc="cl-ietd"/>
      <rsc_colocation id="cdev-pool-0-iscsi-vips-fw-with-vips" score="INFINITY" rsc="ms-cdev-pool-0-iscsi-vips-fw" rsc-role="Promoted" with-rsc="cdev-pool-0-iscsi-vips"/>
      <rsc_colocation id="cdev-pool-0-iscsi-vips-with-target" score="INFINITY" rsc="cdev-pool-0-iscsi-vips" with-rsc="cdev-pool-0-iscsi-export"/>
      <rsc_colocation id="fz-c-1" rsc="cl-ietd" with-rsc="vip-165-fw" score="-INFINITY"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="2" uname="sd01-1" in_ccm="true" crmd="online" join="member" expected="member"/>
  </status>
</cib>
