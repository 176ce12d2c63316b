/**
 * The metrics of ha_cluster_exporter under their own names, labels and values, so that its dashboards and alerts work. What it reads
 * from the output of four programs comes from the same views here.
 */
import { INFINITY, parseScore, type Score } from "../../../base/score.ts";
import { maskParameter } from "../../../base/secrets.ts";
import { attr, child, childrenOf } from "../../../base/xml/node.ts";
import type { CibDoc } from "../../../pacemaker/cib/document.ts";
import type {
  ClusterView,
  NodeView,
  PrimitiveView,
  ResourceHistoryView,
  ResourceView,
} from "../../../pacemaker/view/cluster.ts";
import { type RingFacts, ringNetworks } from "../ring.ts";
import type { Metric, MetricSample } from "./exposition.ts";

const PREFIX = "ha_cluster_";

/** Returns a metric of ha_cluster_exporter. @param name without the prefix that all of them have */
export function exporterGauge(
  name: string,
  help: string,
  samples: readonly MetricSample[],
): Metric {
  return { name: `${PREFIX}${name}`, type: "gauge", help, samples };
}

const flag = (value: boolean) => (value ? 1 : 0);
/** Scores and failure counts from a million on are infinite. */
const scoreValue = (score: Score) =>
  Math.abs(score) >= INFINITY ? Math.sign(score) * Number.POSITIVE_INFINITY : score;

function nodeSamples(node: NodeView): readonly MetricSample[] {
  const type = node.kind === "guest" ? "remote" : node.kind;
  const statuses = {
    online: node.online,
    standby: node.standby,
    standby_onfail: node.standbyOnFail,
    maintenance: node.maintenance,
    pending: node.pending,
    unclean: node.unclean,
    shutdown: node.shutdown,
    expected_up: node.expectedUp,
    dc: node.isDc,
  };
  return Object.entries(statuses).map(([status, value]) => ({
    labels: { node: node.name, status, type },
    value: flag(value),
  }));
}

function primitiveSamples(
  part: PrimitiveView,
  { group = "", clone = "" }: { readonly group?: string; readonly clone?: string },
): readonly MetricSample[] {
  if (part.hidden) return [];
  const agent = [part.standard, part.provider, part.agent].filter((word) => word !== undefined);
  const statuses = {
    active: part.active,
    orphaned: part.removed,
    blocked: part.blocked,
    failed: part.failed,
    failure_ignored: part.failureIgnored,
  };
  const nodes = part.nodes.length === 0 ? [""] : part.nodes.map(({ name }) => name);
  return nodes.flatMap((node) =>
    Object.entries(statuses).map(([status, value]) => ({
      labels: {
        agent: agent.join(":"),
        clone,
        group,
        managed: String(part.managed),
        node,
        resource: part.name,
        role: part.role.toLowerCase(),
        status,
      },
      value: flag(value),
    })),
  );
}

function resourceSamples(resource: ResourceView, clone = ""): readonly MetricSample[] {
  switch (resource.kind) {
    case "primitive":
      return primitiveSamples(resource, { clone });
    case "group":
      return resource.members.flatMap((part) =>
        primitiveSamples(part, { group: resource.name, clone }),
      );
    case "clone":
      return resource.instances.flatMap((instance) => resourceSamples(instance, resource.id));
    case "bundle":
      return resource.replicas.flatMap(({ parts }) =>
        parts.flatMap((part) => primitiveSamples(part, {})),
      );
  }
}

/** Returns one sample for each resource with a past on a node. */
function historySamples(
  view: ClusterView,
  measure: (row: ResourceHistoryView) => number,
): readonly MetricSample[] {
  return view.history.flatMap(({ node, resources }) =>
    resources
      .filter(({ operations, failCount }) => operations.length > 0 || failCount > 0)
      .map((row) => ({ labels: { node, resource: row.resource }, value: measure(row) })),
  );
}

function locationSamples({ root }: CibDoc): readonly MetricSample[] {
  const configuration = child(root, "configuration");
  const constraints = configuration && child(configuration, "constraints");
  return childrenOf(constraints ?? root, "rsc_location").map((location) => ({
    labels: {
      constraint: attr(location, "id") ?? "",
      node: attr(location, "node") ?? "",
      resource: attr(location, "rsc") ?? "",
      role: (attr(location, "role") ?? "").toLowerCase(),
    },
    value: scoreValue(parseScore(attr(location, "score") ?? "0") ?? 0),
  }));
}

/** Returns what the exporter knows of Pacemaker. */
export function pacemakerMetrics(view: ClusterView, doc: CibDoc): readonly Metric[] {
  const { changed, options } = view.summary;
  // "Wed Dec 23 19:00:13 2026", in local time.
  const changedAt = Date.parse(changed.at) / 1000;
  return [
    exporterGauge(
      "pacemaker_nodes",
      "Whether a status applies to a node",
      view.nodes.flatMap((node) => nodeSamples(node)),
    ),
    exporterGauge(
      "pacemaker_node_attributes",
      "The attributes of nodes; always 1",
      view.attributes.flatMap(({ node, attributes }) =>
        attributes.map(({ name, value }) => ({
          labels: { name, node, value: maskParameter(name, value) },
          value: 1,
        })),
      ),
    ),
    exporterGauge(
      "pacemaker_resources",
      "Whether a status applies to a resource on a node, or on none if it is stopped",
      view.resources.flatMap((resource) => resourceSamples(resource)),
    ),
    exporterGauge(
      "pacemaker_fail_count",
      "How often a resource has failed on a node since the last clean-up",
      historySamples(view, ({ failCount }) => scoreValue(failCount)),
    ),
    exporterGauge(
      "pacemaker_migration_threshold",
      "How many failures make a resource leave a node",
      historySamples(view, ({ migrationThreshold }) => migrationThreshold),
    ),
    exporterGauge(
      "pacemaker_location_constraints",
      "The score that a location constraint gives a resource on a node",
      locationSamples(doc),
    ),
    exporterGauge(
      "pacemaker_config_last_change",
      "When the configuration was changed last, in seconds since 1970",
      Number.isNaN(changedAt) ? [] : [{ value: changedAt }],
    ),
    exporterGauge("pacemaker_stonith_enabled", "Whether fencing is enabled", [
      { value: flag(options.fencing) },
    ]),
    exporterGauge(
      "pacemaker_maintenance_mode_enabled",
      "Whether the cluster leaves all resources alone",
      [{ value: flag(options.maintenance) }],
    ),
  ];
}

/** Returns what the exporter knows of corosync. */
export function corosyncMetrics({ nodes, quorum }: RingFacts): readonly Metric[] {
  const networks = ringNetworks({ nodes });
  const local = nodes.find(({ isLocal }) => isLocal);
  const rings = exporterGauge(
    "corosync_rings",
    "Whether one of the networks of the ring reaches all members",
    networks.map(({ number, address, isGood }) => ({
      labels: {
        address,
        node_id: String(local?.id ?? ""),
        number: String(number),
        ring_id: quorum?.ringId ?? "",
      },
      value: flag(isGood),
    })),
  );
  const errors = networks.filter(({ isGood }) => !isGood).length;
  const all = [
    rings,
    exporterGauge(
      "corosync_ring_errors",
      "How many networks of the ring do not reach all members",
      [{ value: errors }],
    ),
  ];
  if (quorum === undefined) return all;
  const votes = {
    expected_votes: quorum.expected,
    highest_expected: quorum.highestExpected,
    quorum: quorum.needed,
    total_votes: quorum.votes,
  };
  return [
    ...all,
    exporterGauge(
      "corosync_quorate",
      "Whether this node is in a part of the cluster that can act",
      [{ value: flag(quorum.isQuorate) }],
    ),
    exporterGauge(
      "corosync_quorum_votes",
      "How many votes there are, and how many are necessary",
      Object.entries(votes).map(([type, value]) => ({ labels: { type }, value })),
    ),
    exporterGauge(
      "corosync_member_votes",
      "The votes of each member",
      nodes
        .filter(({ isMember }) => isMember)
        .map(({ id, name, isLocal, votes: value }) => ({
          labels: { local: String(isLocal), node: name, node_id: String(id) },
          value,
        })),
    ),
  ];
}

/** How a part of the state was gathered. */
export interface Gathering {
  readonly isDone: boolean;
  readonly seconds: number;
}

/** Returns whether the state could be gathered, and how long that took. */
export function scrapeMetrics(parts: Readonly<Record<string, Gathering>>): readonly Metric[] {
  const samples = (measure: (part: Gathering) => number) =>
    Object.entries(parts).map(([collector, part]) => ({
      labels: { collector },
      value: measure(part),
    }));
  return [
    exporterGauge(
      "scrape_success",
      "Whether a part of the state could be gathered; otherwise its metrics are the last known ones",
      samples(({ isDone }) => flag(isDone)),
    ),
    exporterGauge(
      "scrape_duration_seconds",
      "How long it took to gather a part of the state",
      samples(({ seconds }) => seconds),
    ),
  ];
}
