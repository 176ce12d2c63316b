<configuration>
  <crm_config>
    <cluster_property_set id="cib-bootstrap-options">
      <nvpair id="cib-bootstrap-options-have-watchdog" name="have-watchdog" value="false"/>
      <nvpair id="cib-bootstrap-options-dc-version" name="dc-version" value="2.1.5-quorate-0.8.0"/>
      <nvpair id="cib-bootstrap-options-cluster-infrastructure" name="cluster-infrastructure" value="corosync"/>
      <nvpair name="stonith-enabled" value="true" id="cib-bootstrap-options-stonith-enabled"/>
    </cluster_property_set>
  </crm_config>
  <nodes>
    <node id="6" uname="server6"/>
    <node id="7" uname="server7"/>
    <node id="8" uname="server8"/>
  </nodes>
  <resources>
    <primitive id="power" class="stonith" type="fence_lab">
      <operations>
        <op name="monitor" interval="60s" id="power-monitor-60s"/>
      </operations>
    </primitive>
    <primitive id="www-hook" class="ocf" provider="quorate" type="Fitness">
      <instance_attributes id="www-hook-instance_attributes">
        <nvpair name="script" value="/bin/claim" id="www-hook-instance_attributes-script"/>
        <nvpair name="once" value="true" id="www-hook-instance_attributes-once"/>
        <nvpair name="check_timeout" value="60s" id="www-hook-instance_attributes-check_timeout"/>
        <nvpair name="attribute" value="www-hook" id="www-hook-instance_attributes-attribute"/>
      </instance_attributes>
      <meta_attributes id="www-hook-meta_attributes">
        <nvpair name="quorate-service" value="www" id="www-hook-meta_attributes-quorate-service"/>
        <nvpair name="stateless" value="true" id="www-hook-meta_attributes-stateless"/>
        <nvpair name="accept-split" value="true" id="www-hook-meta_attributes-accept-split"/>
        <nvpair name="requires" value="nothing" id="www-hook-meta_attributes-requires"/>
        <nvpair name="without-quorum" value="true" id="www-hook-meta_attributes-without-quorum"/>
        <nvpair name="resource-stickiness" value="100" id="www-hook-meta_attributes-resource-stickiness"/>
        <nvpair name="migration-threshold" value="3" id="www-hook-meta_attributes-migration-threshold"/>
        <nvpair name="failure-timeout" value="60s" id="www-hook-meta_attributes-failure-timeout"/>
      </meta_attributes>
      <operations>
        <op name="monitor" interval="10s" timeout="130s" id="www-hook-monitor-10s"/>
        <op name="start" timeout="130s" interval="0" id="www-hook-start-0"/>
        <op name="stop" timeout="130s" interval="0" id="www-hook-stop-0"/>
      </operations>
    </primitive>
    <group id="www">
      <!--# The shop.-->
      <meta_attributes id="www-meta_attributes">
        <nvpair name="resource-stickiness" value="100" id="www-meta_attributes-resource-stickiness"/>
        <nvpair name="migration-threshold" value="3" id="www-meta_attributes-migration-threshold"/>
        <nvpair name="failure-timeout" value="60s" id="www-meta_attributes-failure-timeout"/>
      </meta_attributes>
      <primitive id="www-address" class="ocf" provider="quorate" type="ServiceIPaddr2">
        <instance_attributes id="www-address-instance_attributes">
          <nvpair name="ip" value="192.0.2.10" id="www-address-instance_attributes-ip"/>
          <nvpair name="cidr_netmask" value="24" id="www-address-instance_attributes-cidr_netmask"/>
          <nvpair name="further_addresses" value="2001:db8::10" id="www-address-instance_attributes-further_addresses"/>
          <nvpair name="nic" value="eth0" id="www-address-instance_attributes-nic"/>
        </instance_attributes>
        <meta_attributes id="www-address-meta_attributes">
          <nvpair name="quorate-service" value="www" id="www-address-meta_attributes-quorate-service"/>
          <nvpair name="stateless" value="true" id="www-address-meta_attributes-stateless"/>
          <nvpair name="accept-split" value="true" id="www-address-meta_attributes-accept-split"/>
          <nvpair name="requires" value="nothing" id="www-address-meta_attributes-requires"/>
          <nvpair name="without-quorum" value="true" id="www-address-meta_attributes-without-quorum"/>
          <nvpair name="multiple-active" value="stop_unexpected" id="www-address-meta_attributes-multiple-active"/>
          <nvpair name="migration-threshold" value="INFINITY" id="www-address-meta_attributes-migration-threshold"/>
        </meta_attributes>
        <operations>
          <op name="monitor" interval="10s" timeout="20s" id="www-address-monitor-10s"/>
          <op name="start" timeout="20s" interval="0" id="www-address-start-0"/>
          <op name="stop" timeout="20s" interval="0" id="www-address-stop-0"/>
        </operations>
      </primitive>
    </group>
    <group id="worker">
      <meta_attributes id="worker-meta_attributes">
        <nvpair name="resource-stickiness" value="100" id="worker-meta_attributes-resource-stickiness"/>
        <nvpair name="migration-threshold" value="3" id="worker-meta_attributes-migration-threshold"/>
        <nvpair name="failure-timeout" value="60s" id="worker-meta_attributes-failure-timeout"/>
      </meta_attributes>
      <primitive id="worker-service" class="systemd" type="worker">
        <meta_attributes id="worker-service-meta_attributes">
          <nvpair name="quorate-service" value="worker" id="worker-service-meta_attributes-quorate-service"/>
        </meta_attributes>
        <operations>
          <op name="monitor" interval="10s" timeout="100s" id="worker-service-monitor-10s"/>
          <op name="start" timeout="100s" interval="0" id="worker-service-start-0"/>
          <op name="stop" timeout="100s" interval="0" id="worker-service-stop-0"/>
        </operations>
      </primitive>
      <primitive id="worker-check" class="ocf" provider="quorate" type="Fitness">
        <instance_attributes id="worker-check-instance_attributes">
          <nvpair name="url" value="https://127.0.0.1:8443/" id="worker-check-instance_attributes-url"/>
          <nvpair name="verify_certificate" value="false" id="worker-check-instance_attributes-verify_certificate"/>
          <nvpair name="attribute" value="worker-check" id="worker-check-instance_attributes-attribute"/>
        </instance_attributes>
        <meta_attributes id="worker-check-meta_attributes">
          <nvpair name="quorate-service" value="worker" id="worker-check-meta_attributes-quorate-service"/>
        </meta_attributes>
        <operations>
          <op name="monitor" interval="2s" timeout="30s" id="worker-check-monitor-2s"/>
          <op name="start" timeout="30s" interval="0" id="worker-check-start-0"/>
          <op name="stop" timeout="30s" interval="0" id="worker-check-stop-0"/>
        </operations>
      </primitive>
    </group>
    <group id="nightly">
      <meta_attributes id="nightly-meta_attributes">
        <nvpair name="resource-stickiness" value="100" id="nightly-meta_attributes-resource-stickiness"/>
        <nvpair name="migration-threshold" value="3" id="nightly-meta_attributes-migration-threshold"/>
        <nvpair name="failure-timeout" value="60s" id="nightly-meta_attributes-failure-timeout"/>
      </meta_attributes>
      <primitive id="nightly-service" class="systemd" type="nightly.timer">
        <meta_attributes id="nightly-service-meta_attributes">
          <nvpair name="quorate-service" value="nightly" id="nightly-service-meta_attributes-quorate-service"/>
        </meta_attributes>
        <operations>
          <op name="monitor" interval="10s" timeout="100s" id="nightly-service-monitor-10s"/>
          <op name="start" timeout="100s" interval="0" id="nightly-service-start-0"/>
          <op name="stop" timeout="12h" interval="0" id="nightly-service-stop-0"/>
        </operations>
      </primitive>
    </group>
    <clone id="www-everywhere">
      <meta_attributes id="www-everywhere-meta_attributes">
        <nvpair name="interleave" value="true" id="www-everywhere-meta_attributes-interleave"/>
      </meta_attributes>
      <group id="www-units">
        <meta_attributes id="www-units-meta_attributes">
          <nvpair name="resource-stickiness" value="100" id="www-units-meta_attributes-resource-stickiness"/>
          <nvpair name="migration-threshold" value="3" id="www-units-meta_attributes-migration-threshold"/>
          <nvpair name="failure-timeout" value="60s" id="www-units-meta_attributes-failure-timeout"/>
        </meta_attributes>
        <primitive id="www-service" class="systemd" type="php">
          <meta_attributes id="www-service-meta_attributes">
            <nvpair name="quorate-service" value="www" id="www-service-meta_attributes-quorate-service"/>
            <nvpair name="stateless" value="true" id="www-service-meta_attributes-stateless"/>
            <nvpair name="accept-split" value="true" id="www-service-meta_attributes-accept-split"/>
            <nvpair name="requires" value="nothing" id="www-service-meta_attributes-requires"/>
            <nvpair name="without-quorum" value="true" id="www-service-meta_attributes-without-quorum"/>
          </meta_attributes>
          <operations>
            <op name="monitor" interval="10s" timeout="100s" id="www-service-monitor-10s"/>
            <op name="start" timeout="100s" interval="0" id="www-service-start-0"/>
            <op name="stop" timeout="20s" on-fail="ignore" interval="0" id="www-service-stop-0"/>
          </operations>
        </primitive>
        <primitive id="www-service-2" class="systemd" type="nginx">
          <meta_attributes id="www-service-2-meta_attributes">
            <nvpair name="quorate-service" value="www" id="www-service-2-meta_attributes-quorate-service"/>
            <nvpair name="stateless" value="true" id="www-service-2-meta_attributes-stateless"/>
            <nvpair name="accept-split" value="true" id="www-service-2-meta_attributes-accept-split"/>
            <nvpair name="requires" value="nothing" id="www-service-2-meta_attributes-requires"/>
            <nvpair name="without-quorum" value="true" id="www-service-2-meta_attributes-without-quorum"/>
          </meta_attributes>
          <operations>
            <op name="monitor" interval="10s" timeout="100s" id="www-service-2-monitor-10s"/>
            <op name="start" timeout="100s" interval="0" id="www-service-2-start-0"/>
            <op name="stop" timeout="20s" on-fail="ignore" interval="0" id="www-service-2-stop-0"/>
          </operations>
        </primitive>
        <primitive id="www-check" class="ocf" provider="quorate" type="Fitness">
          <instance_attributes id="www-check-instance_attributes">
            <nvpair name="url" value="https://127.0.0.1/" id="www-check-instance_attributes-url"/>
            <nvpair name="ca_file" value="/etc/ca.pem" id="www-check-instance_attributes-ca_file"/>
            <nvpair name="host" value="shop.example" id="www-check-instance_attributes-host"/>
            <nvpair name="status" value="204" id="www-check-instance_attributes-status"/>
            <nvpair name="holder" value="www-address" id="www-check-instance_attributes-holder"/>
            <nvpair name="attribute" value="www-check" id="www-check-instance_attributes-attribute"/>
          </instance_attributes>
          <meta_attributes id="www-check-meta_attributes">
            <nvpair name="quorate-service" value="www" id="www-check-meta_attributes-quorate-service"/>
            <nvpair name="stateless" value="true" id="www-check-meta_attributes-stateless"/>
            <nvpair name="accept-split" value="true" id="www-check-meta_attributes-accept-split"/>
            <nvpair name="requires" value="nothing" id="www-check-meta_attributes-requires"/>
            <nvpair name="without-quorum" value="true" id="www-check-meta_attributes-without-quorum"/>
          </meta_attributes>
          <operations>
            <op name="monitor" interval="2s" timeout="30s" id="www-check-monitor-2s"/>
            <op name="start" timeout="30s" interval="0" id="www-check-start-0"/>
            <op name="stop" timeout="30s" interval="0" id="www-check-stop-0"/>
          </operations>
        </primitive>
      </group>
    </clone>
    <clone id="www-carrier-clone">
      <primitive id="www-carrier" class="ocf" provider="quorate" type="Fitness">
        <instance_attributes id="www-carrier-instance_attributes">
          <nvpair name="interfaces" value="eth0" id="www-carrier-instance_attributes-interfaces"/>
          <nvpair name="probation" value="true" id="www-carrier-instance_attributes-probation"/>
          <nvpair name="holder" value="www-address" id="www-carrier-instance_attributes-holder"/>
          <nvpair name="attribute" value="www-carrier" id="www-carrier-instance_attributes-attribute"/>
        </instance_attributes>
        <meta_attributes id="www-carrier-meta_attributes">
          <nvpair name="quorate-service" value="www" id="www-carrier-meta_attributes-quorate-service"/>
          <nvpair name="stateless" value="true" id="www-carrier-meta_attributes-stateless"/>
          <nvpair name="accept-split" value="true" id="www-carrier-meta_attributes-accept-split"/>
          <nvpair name="requires" value="nothing" id="www-carrier-meta_attributes-requires"/>
          <nvpair name="without-quorum" value="true" id="www-carrier-meta_attributes-without-quorum"/>
          <nvpair name="migration-threshold" value="3" id="www-carrier-meta_attributes-migration-threshold"/>
          <nvpair name="failure-timeout" value="60s" id="www-carrier-meta_attributes-failure-timeout"/>
        </meta_attributes>
        <operations>
          <op name="monitor" interval="10s" timeout="30s" id="www-carrier-monitor-10s"/>
          <op name="start" timeout="30s" interval="0" id="www-carrier-start-0"/>
          <op name="stop" timeout="30s" interval="0" id="www-carrier-stop-0"/>
        </operations>
      </primitive>
    </clone>
  </resources>
  <constraints>
    <rsc_colocation id="www-together" score="INFINITY" rsc="www" with-rsc="www-everywhere"/>
    <rsc_order id="www-order" kind="Optional" first="www-everywhere" then="www"/>
    <rsc_colocation id="www-hook-together" score="INFINITY" rsc="www-hook" with-rsc="www"/>
    <rsc_order id="www-hook-order" kind="Optional" first="www" then="www-hook" symmetrical="false"/>
    <rsc_location id="www-check-score" rsc="www">
      <rule score-attribute="www-check" id="www-check-score-rule">
        <expression operation="defined" attribute="www-check" id="www-check-score-rule-expression"/>
      </rule>
    </rsc_location>
    <rsc_location id="www-check-unknown" rsc="www">
      <rule score="10000" id="www-check-unknown-rule">
        <expression operation="not_defined" attribute="www-check" id="www-check-unknown-rule-expression"/>
      </rule>
    </rsc_location>
    <rsc_location id="www-hook-score" rsc="www">
      <rule score-attribute="www-hook" id="www-hook-score-rule">
        <expression operation="defined" attribute="www-hook" id="www-hook-score-rule-expression"/>
      </rule>
    </rsc_location>
    <rsc_location id="www-hook-unknown" rsc="www">
      <rule score="30000" id="www-hook-unknown-rule">
        <expression operation="not_defined" attribute="www-hook" id="www-hook-unknown-rule-expression"/>
      </rule>
    </rsc_location>
    <rsc_location id="www-carrier-score" rsc="www">
      <rule score-attribute="www-carrier" id="www-carrier-score-rule">
        <expression operation="defined" attribute="www-carrier" id="www-carrier-score-rule-expression"/>
      </rule>
    </rsc_location>
    <rsc_location id="www-carrier-unknown" rsc="www">
      <rule score="30000" id="www-carrier-unknown-rule">
        <expression operation="not_defined" attribute="www-carrier" id="www-carrier-unknown-rule-expression"/>
      </rule>
    </rsc_location>
    <rsc_location id="www-carrier-needed" rsc="www">
      <rule score="-INFINITY" id="www-carrier-needed-rule">
        <expression attribute="www-carrier" operation="eq" value="0" id="www-carrier-needed-rule-expression"/>
      </rule>
    </rsc_location>
    <rsc_location id="worker-check-score" rsc="worker">
      <rule score-attribute="worker-check" id="worker-check-score-rule">
        <expression operation="defined" attribute="worker-check" id="worker-check-score-rule-expression"/>
      </rule>
    </rsc_location>
    <rsc_location id="worker-check-unknown" rsc="worker">
      <rule score="30000" id="worker-check-unknown-rule">
        <expression operation="not_defined" attribute="worker-check" id="worker-check-unknown-rule-expression"/>
      </rule>
    </rsc_location>
    <rsc_location id="home" rsc="www" score="50" node="server8"/>
  </constraints>
</configuration>
