# Run it with: promtool test rules docs/monitoring/alerts.test.yml
rule_files: [alerts.yml]
evaluation_interval: 30s

tests:
  - name: services that no node could take over raise one alert
    interval: 1m
    input_series:
      - series: 'quorate_service_at_risk{job="quorate", instance="a", resource="db"}'
        values: 0 0 1x5
      - series: 'quorate_service_at_risk{job="quorate", instance="b", resource="db"}'
        values: 0 0 1x5
      - series: 'quorate_service_at_risk{job="quorate", instance="a", resource="www"}'
        values: 0 0 1x5
    alert_rule_test:
      - { eval_time: 1m, alertname: ClusterServiceAtRisk, exp_alerts: [] }
      - eval_time: 4m
        alertname: ClusterServiceAtRisk
        exp_alerts:
          - exp_labels: { job: quorate, severity: warning }
            exp_annotations:
              summary: "Services that would stay down if their node were lost: 2"
              description: "They still run. For the obstacles and the way out, see: quorate check state"

  - name: a healthy cluster raises no alert
    interval: 30s
    input_series:
      - { series: 'up{job="quorate", instance="a"}', values: "1x20" }
      - { series: 'quorate_manager_up{job="quorate", instance="a"}', values: "1x20" }
      - { series: 'quorate_ring_up{job="quorate", instance="a"}', values: "1x20" }
      - { series: 'ha_cluster_corosync_quorate{job="quorate", instance="a"}', values: "1x20" }
      - {
          series: 'ha_cluster_pacemaker_nodes{job="quorate", instance="a", node="b", status="unclean"}',
          values: "0x20",
        }
      - {
          series: 'ha_cluster_pacemaker_resources{job="quorate", instance="a", resource="web", node="a", status="failed"}',
          values: "0x20",
        }
      - {
          series: 'quorate_last_failover_age_seconds{job="quorate", instance="a"}',
          values: "86400+30x20",
        }
      - {
          series: 'quorate_link_up{job="quorate", instance="a", node="b", link="0"}',
          values: "1x20",
        }
      - {
          series: 'quorate_fence_device_check_age_seconds{job="quorate", instance="a", device="f"}',
          values: "20x20",
        }
      - { series: 'quorate_disk_trouble{job="quorate", instance="a", node="a"}', values: "0x20" }
      - {
          series: 'ha_cluster_scrape_success{job="quorate", instance="a", collector="drbd"}',
          values: "0x20",
        }
    promql_expr_test:
      - {
          expr: "count(ALERTS) or vector(0)",
          eval_time: 5m,
          exp_samples: [{ labels: "{}", value: 0 }],
        }

  - name: a part without quorum is no alarm while another part has it
    interval: 30s
    input_series:
      - { series: 'ha_cluster_corosync_quorate{job="quorate", instance="a"}', values: "0x20" }
      - { series: 'ha_cluster_corosync_quorate{job="quorate", instance="b"}', values: "1x10 0x10" }
      - { series: 'ha_cluster_corosync_quorate{job="quorate", instance="c"}', values: "1x20" }
      - { series: 'quorate_ring_up{job="quorate", instance="a"}', values: "1x20" }
      - { series: 'quorate_ring_up{job="quorate", instance="b"}', values: "1x20" }
      - { series: 'quorate_ring_up{job="quorate", instance="c"}', values: "0x20" }
    alert_rule_test:
      - { eval_time: 4m, alertname: ClusterWithoutQuorum }
      - eval_time: 8m
        alertname: ClusterWithoutQuorum
        exp_alerts:
          - exp_labels: { severity: critical, job: quorate }
            exp_annotations:
              summary: "No part of the cluster has quorum"
              description: "Services are stopped. Start the missing nodes, or see: quorate check"

  - name: a link is down while another one works; a node that is off has no broken links
    interval: 30s
    input_series:
      - {
          series: 'quorate_link_up{job="quorate", instance="a", node="b", link="0"}',
          values: "1x20",
        }
      - {
          series: 'quorate_link_up{job="quorate", instance="a", node="b", link="1"}',
          values: "0x20",
        }
      - {
          series: 'quorate_link_up{job="quorate", instance="a", node="c", link="0"}',
          values: "0x20",
        }
      - {
          series: 'quorate_link_up{job="quorate", instance="a", node="c", link="1"}',
          values: "0x20",
        }
    alert_rule_test:
      - eval_time: 3m
        alertname: ClusterLinkDown
        exp_alerts:
          - exp_labels: { severity: warning, job: quorate, node: b, link: "1" }
            exp_annotations:
              summary: "Link 1 does not reach b"
              description: "Another link carries on. If that breaks too, the node is lost."

  - name: the manager is down on one node
    interval: 30s
    input_series:
      - { series: 'quorate_manager_up{job="quorate", instance="a"}', values: "1x4 0x16" }
      - { series: 'quorate_ring_up{job="quorate", instance="a"}', values: "1x20" }
    alert_rule_test:
      - { eval_time: 2m, alertname: ClusterManagerDown }
      - eval_time: 5m
        alertname: ClusterManagerDown
        exp_alerts:
          - exp_labels: { severity: critical, job: quorate, instance: a }
            exp_annotations:
              summary: "The cluster does not run on a"
              description: "Start it there: crm cluster start"

  - name: a failover, a failed resource, a lost node, a full disk and a fence device without checks are each told once, whoever reports them
    interval: 30s
    input_series:
      - {
          series: 'quorate_last_failover_age_seconds{job="quorate", instance="a"}',
          values: "5+30x20",
        }
      - {
          series: 'quorate_last_failover_age_seconds{job="quorate", instance="b"}',
          values: "5+30x20",
        }
      - {
          series: 'ha_cluster_pacemaker_resources{job="quorate", instance="a", resource="web", node="a", status="failed"}',
          values: "1x20",
        }
      - {
          series: 'ha_cluster_pacemaker_resources{job="quorate", instance="b", resource="web", node="a", status="failed"}',
          values: "1x20",
        }
      - {
          series: 'ha_cluster_pacemaker_nodes{job="quorate", instance="a", node="c", status="unclean"}',
          values: "1x20",
        }
      - { series: 'quorate_disk_trouble{job="quorate", instance="a", node="b"}', values: "1x20" }
      - {
          series: 'quorate_fence_device_check_age_seconds{job="quorate", instance="a", device="f"}',
          values: "7200x20",
        }
      - {
          series: 'ha_cluster_sbd_devices{job="quorate", instance="a", device="/dev/d", status="unhealthy"}',
          values: "1x20",
        }
      - {
          series: 'ha_cluster_scrape_success{job="quorate", instance="a", collector="drbd"}',
          values: "0x20",
        }
      - {
          series: 'ha_cluster_pacemaker_resources{job="quorate", instance="a", resource="disk", agent="ocf:linbit:drbd", node="a", status="active"}',
          values: "0x20",
        }
      - {
          series: 'ha_cluster_drbd_split_brain{job="quorate", instance="a", resource="r0", volume="0"}',
          values: "1x3 _x17",
        }
      - {
          series: 'ha_cluster_drbd_resources{job="quorate", instance="a", resource="r0", volume="0", role="Secondary", disk_state="inconsistent"}',
          values: "1x20",
        }
      - {
          series: 'quorate_held_back{job="quorate", instance="a", reason="blocked", nodes="b"}',
          values: "1x20",
        }
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 4m
        exp_samples:
          - { labels: '{alertname="ClusterFailover"}', value: 1 }
          - { labels: '{alertname="ClusterResourceFailed"}', value: 1 }
          - { labels: '{alertname="ClusterNodeUnclean"}', value: 1 }
          - { labels: '{alertname="ClusterDiskTrouble"}', value: 1 }
          - { labels: '{alertname="ClusterSbdDeviceUnhealthy"}', value: 1 }
          - { labels: '{alertname="ClusterSplitBrain"}', value: 1 }
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 8m
        exp_samples:
          - { labels: '{alertname="ClusterResourceFailed"}', value: 1 }
          - { labels: '{alertname="ClusterNodeUnclean"}', value: 1 }
          - { labels: '{alertname="ClusterDiskTrouble"}', value: 1 }
          - { labels: '{alertname="ClusterFenceDeviceUnchecked"}', value: 1 }
          - { labels: '{alertname="ClusterSbdDeviceUnhealthy"}', value: 1 }
          - { labels: '{alertname="ClusterDrbdSilent"}', value: 1 }
          - { labels: '{alertname="ClusterHeldBack"}', value: 1 }

  - name: findings of quorate check raise alerts, once for all nodes that report them
    interval: 1m
    input_series:
      - {
          series: 'quorate_finding{job="quorate", instance="a", finding="no-primary", level="error", topic="state", subject="dbs"}',
          values: "1x300",
        }
      - {
          series: 'quorate_finding{job="quorate", instance="b", finding="no-primary", level="error", topic="state", subject="dbs"}',
          values: "1x300",
        }
      - {
          series: 'quorate_finding{job="quorate", instance="a", finding="not-running", level="error", topic="state", subject="web"}',
          values: "1x300",
        }
      - {
          series: 'quorate_finding{job="quorate", instance="a", finding="resource-unmanaged", level="warning", topic="state", subject="shop"}',
          values: "1x300",
        }
      - {
          series: 'quorate_finding{job="quorate", instance="a", finding="no-monitor", level="warning", topic="resources", subject="mail"}',
          values: "1x300",
        }
    alert_rule_test:
      - { eval_time: 1m, alertname: ClusterWithoutPrimary, exp_alerts: [] }
      - { eval_time: 3h, alertname: ClusterResourceLeftAlone, exp_alerts: [] }
      - eval_time: 3m
        alertname: ClusterWithoutPrimary
        exp_alerts:
          - exp_labels: { job: quorate, subject: dbs, severity: critical }
            exp_annotations:
              summary: "dbs has no primary"
              description: "Find out why: quorate explain dbs"
      - eval_time: 3m
        alertname: ClusterResourceDown
        exp_alerts:
          - exp_labels: { job: quorate, subject: web, severity: critical }
            exp_annotations:
              summary: "web is not running anywhere"
              description: "Find out why: quorate explain web"
      - eval_time: 5h
        alertname: ClusterResourceLeftAlone
        exp_alerts:
          - exp_labels: { job: quorate, subject: shop, severity: warning }
            exp_annotations:
              summary: "Nobody looks after shop"
              description: "It has been unmanaged or in maintenance for hours. See: quorate check state"
      - eval_time: 2h
        alertname: ClusterConfigurationRisk
        exp_alerts:
          - exp_labels: { job: quorate, finding: no-monitor, subject: mail, severity: warning }
            exp_annotations:
              summary: "The configuration has a risk: no-monitor mail"
              description: "See quorate check. If it is meant that way, acknowledge it there."
