/** Builds the cluster view of crm_mon and `crm status` from a status. */

import { parseScore } from "../../base/score.ts";
import { attr } from "../../base/xml/node.ts";
import { clientWord } from "../cib/client-name.ts";
import { optionMs } from "../cib/option-defaults.ts";
import { EXPECTED_VOTES, shownStack } from "../cib/plugin-stack.ts";
import { configuredLocations } from "../scheduler/constraints/configured-locations.ts";
import { type FailureSource, leafFailCount } from "../status/failcounts.ts";
import { holdsOf } from "../status/holds.ts";
import { type ProtocolState, protocolState } from "../status/programs.ts";
import { isProbe } from "../status/results.ts";
import { Role } from "../status/roles.ts";
import type {
  ClusterStatus,
  NodeState,
  Operation,
  ResourceHistory,
  ResourceState,
} from "../status/state.ts";
import { currentNode, leavesOf } from "../status/tree.ts";
import { turnHolds } from "../status/turns.ts";
import { unguardedHolds } from "../status/unguarded.ts";
import type {
  BanView,
  ClusterView,
  FailureView,
  NodeAttributesView,
  NodeHistoryView,
  NodeMode,
  NodeView,
  OperationView,
  ResourceHistoryView,
  SummaryView,
  TextForm,
} from "./cluster.ts";
import {
  primitiveView,
  resourceView,
  roleLimit,
  type ViewContext,
  viewContextOf,
} from "./resource-builder.ts";

const NOT_RUNNING = 7;

function num(text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  const value = Number.parseInt(text, 10);
  return Number.isNaN(value) ? undefined : value;
}

function operationView(operation: Operation): OperationView {
  return {
    // Entries in old histories have no key, but their ids have the same form.
    key: operation.key === "" ? operation.id : operation.key,
    id: operation.id,
    task: operation.task,
    taskText: isProbe(operation) ? "probe" : operation.task,
    intervalMs: operation.intervalMs,
    callId: operation.callId,
    rc: operation.rc,
    status: operation.status,
    exitReason: attr(operation.xml, "exit-reason") ?? "",
    lastRcChange: operation.lastRcChange,
    lastRun: num(attr(operation.xml, "last-run")),
    execMs: num(attr(operation.xml, "exec-time")),
    queueMs: num(attr(operation.xml, "queue-time")),
  };
}

function failures(status: ClusterStatus): FailureView[] {
  return status.failures.map((f) => ({
    ...operationView(f.operation),
    resource: f.resource.unique ? f.resource.id : f.resource.name,
    node: f.node.name,
  }));
}

function healthOf(status: ClusterStatus, node: NodeState): NodeView["health"] {
  if (status.options.healthStrategy === "none") return "green";
  let worst: NodeView["health"] = "green";
  for (const [name, value] of node.attributes) {
    if (!name.startsWith("#health")) continue;
    const score = parseScore(value);
    if (value === "red" || (score !== undefined && score <= status.options.healthRed)) return "red";
    if (value === "yellow" || (score !== undefined && score < 0)) worst = "yellow";
  }
  return worst;
}

function nodeView(status: ClusterStatus, node: NodeState, context: ViewContext): NodeView {
  const running = node.running
    .map((r) => primitiveView(r, context))
    .filter((r) => r.nodes.length > 0);
  const container = node.kind === "guest" ? node.connection?.launcher : undefined;
  return {
    name: node.name,
    id: node.id,
    kind: node.kind,
    mode: nodeMode(node),
    online: node.online,
    standby: node.standby,
    standbyOnFail: node.standbyOnFail,
    maintenance: node.maintenance,
    pending: node.pending,
    unclean: node.unclean,
    shutdown: node.shutdown,
    expectedUp: node.expectedUp,
    isDc: node.isDc,
    health: healthOf(status, node),
    // Members before 3.15.1 do not report their feature set.
    featureSet: node.featureSet ?? (node.kind === "member" && node.online ? "<3.15.1" : undefined),
    host: container === undefined ? undefined : currentNode(container)?.name,
    container: container?.id,
    running,
    runningCount: running.length,
  };
}

function nodeMode(node: NodeState): NodeMode {
  if (node.unclean) return "unclean";
  if (node.pending) return "pending";
  if (node.standbyOnFail && node.online) return "standby-on-fail";
  if (node.standby) return "standby";
  return node.maintenance ? "maintenance" : "normal";
}

function summary(status: ClusterStatus, protocol: ProtocolState | undefined): SummaryView {
  const { root } = status.cib.doc;
  const text = (name: string) => status.options.texts.get(name);
  const leaves = status.resources.flatMap((r) => leavesOf(r));
  // Resources that are no longer configured count while they are running.
  const counted = leaves.filter((r) => !r.removed || r.role > Role.stopped);
  const disabled = counted.filter((r) => roleLimit(r) !== undefined);
  const sets = new Set(
    status.nodes.filter((n) => n.online && n.featureSet !== undefined).map((n) => n.featureSet),
  );
  const versions = new Set([...(protocol?.programs.values() ?? [])].map((one) => one.version));
  // During an upgrade, the option has the version that all nodes can go back to.
  const [stored, running] = [
    text("dc-version"),
    protocol?.programs.get(status.dc?.name ?? "")?.version,
  ];
  return {
    stack: shownStack(text("cluster-infrastructure")),
    dc: status.dc === undefined ? undefined : { name: status.dc.name, id: status.dc.id },
    quorate: status.quorate,
    mixedVersion: sets.size > 1 || versions.size > 1,
    dcVersion: running === undefined ? stored : stored?.replace(/(?<=-quorate-).*/, running),
    updated: status.now,
    changed: {
      at: attr(root, "cib-last-written") ?? "",
      user: attr(root, "update-user") ?? "",
      client: clientWord(attr(root, "update-client") ?? ""),
      origin: attr(root, "update-origin") ?? "",
    },
    nodes: status.nodes.length,
    expectedVotes: text(EXPECTED_VOTES) ?? text("expected-quorum-votes"),
    resources: counted.length,
    disabled: disabled.length,
    blocked: counted.filter((r) => r.blocked).length,
    options: {
      fencing: status.options.fencingEnabled || status.options.isFencingIdle === true,
      startsOnly: startsOnly(status),
      fencingTimeoutMs: optionMs(status.options.texts, "fencing-timeout"),
      symmetric: status.options.symmetric,
      noQuorumPolicy: status.options.noQuorumPolicy,
      maintenance: status.options.maintenanceMode,
      stopAll: status.options.stopAllResources,
      priorityFencingDelayMs: status.options.priorityFencingDelayMs,
    },
  };
}

type LeafIndex = ReadonlyMap<string, readonly ResourceState[]>;

/** Indexes primitives by each id that their history can have. */
function indexLeaves(status: ClusterStatus): LeafIndex {
  const index = new Map<string, ResourceState[]>();
  for (const resource of status.resources) {
    for (const leaf of leavesOf(resource)) {
      for (const name of new Set([leaf.id, leaf.name, leaf.historyId])) {
        if (name === undefined) continue;
        const known = index.get(name);
        if (known === undefined) index.set(name, [leaf]);
        else known.push(leaf);
      }
    }
  }
  return index;
}

/** Returns the primitive that a history belongs to. */
function leafFor(leaves: LeafIndex, history: ResourceHistory): ResourceState | undefined {
  const same = leaves.get(history.id) ?? [];
  return same.find((l) => l.active.includes(history.node)) ?? same[0];
}

function shownOperations(history: ResourceHistory): OperationView[] {
  return history.operations
    .filter((op) => op.task !== "notify" && !(isProbe(op) && op.rc === NOT_RUNNING))
    .map(operationView);
}

function failureSource(status: ClusterStatus): FailureSource {
  return {
    cib: status.cib,
    now: status.now,
    historiesNamed: (id) => status.histories.filter((h) => h.id === id).map((h) => h.xml),
  };
}

function histories(status: ClusterStatus): NodeHistoryView[] {
  const source = failureSource(status);
  const leaves = indexLeaves(status);
  const byNode = new Map<NodeState, ResourceHistoryView[]>();
  for (const history of status.histories) {
    if (!history.node.online) continue;
    const leaf = leafFor(leaves, history);
    const count =
      leaf === undefined ? { count: 0, last: 0 } : leafFailCount(source, history.node, leaf, false);
    const rows = byNode.get(history.node) ?? [];
    rows.push({
      resource: history.id,
      known: leaf !== undefined && !leaf.removed,
      migrationThreshold: leaf?.migrationThreshold ?? 0,
      failCount: count.count,
      lastFailure: count.last,
      operations: shownOperations(history),
    });
    byNode.set(history.node, rows);
  }
  return [...byNode].map(([node, resources]) => ({ node: node.name, resources }));
}

/** Attributes that the manager uses itself, which are not shown. */
const hiddenAttributes: Readonly<Record<TextForm, RegExp>> = {
  classic: /^(fail-count|last-failure|probe_complete|shutdown|terminate|standby|#)/,
  current: /^(fail-count|last-failure|shutdown|terminate|standby|#)/,
};
const pingAgents = new Set(["ping", "pingd"]);

/** Returns the value that a ping resource on this node would set if all hosts were reachable. */
function expectedConnectivity(node: NodeState, name: string): number | undefined {
  for (const resource of node.running) {
    const config = resource.config;
    if (config.kind !== "primitive" || !pingAgents.has(config.agent)) continue;
    const parameters = new Map(
      config.parameters.flatMap((set) =>
        set.children.map((pair) => [attr(pair, "name") ?? "", attr(pair, "value") ?? ""] as const),
      ),
    );
    if ((parameters.get("name") ?? "pingd") !== name) continue;
    const hosts = (parameters.get("host_list") ?? "").split(/\s+/).filter((h) => h !== "").length;
    return hosts * (num(parameters.get("multiplier")) ?? 1);
  }
  return undefined;
}

function attributes(status: ClusterStatus, form: TextForm): NodeAttributesView[] {
  return status.nodes
    .filter((node) => node.online)
    .map((node) => ({
      node: node.name,
      attributes: [...node.attributes]
        .filter(([name]) => !hiddenAttributes[form].test(name) && name !== "site-name")
        .map(([name, value]) => ({ name, value, expected: expectedConnectivity(node, name) }))
        .sort((a, b) => (a.name < b.name ? -1 : 1)),
    }))
    .filter((row) => row.attributes.length > 0);
}

/** Returns the tickets of the status, and as revoked those that only a constraint names. */
function tickets(status: ClusterStatus): ClusterView["tickets"] {
  const named = status.cib.constraints.flatMap((c) => (c.kind === "ticket" && c.ticket) || []);
  return [...new Set([...status.tickets.keys(), ...named])].map((id) => {
    const { granted = false, standby = false, lastGranted } = status.tickets.get(id) ?? {};
    return { id, granted, standby, lastGranted };
  });
}

function bans(status: ClusterStatus): BanView[] {
  // Most clusters have only preferences for named nodes, and their status should not pay for opening a plan.
  const mayBan = status.cib.constraints.some(
    ({ kind, xml }) => kind === "location" && (parseScore(attr(xml, "score") ?? "") ?? -1) < 0,
  );
  return (mayBan ? configuredLocations(status) : []).flatMap(({ nodes, ...location }) =>
    nodes.filter(({ score }) => score < 0).map((place) => ({ ...location, ...place })),
  );
}

/**
 * Returns everything that a monitor can show of a status.
 * @param heedsTickets shows what a lost ticket freezes as blocked, as crm_mon does and crm_simulate does not
 */
export function clusterView(status: ClusterStatus, heedsTickets = true): ClusterView {
  const protocol = protocolState(status);
  const head = summary(status, protocol);
  const context = viewContextOf(status, heedsTickets);
  const { form } = context;
  return {
    kind: "cluster",
    form,
    summary: head,
    nodes: status.nodes.map((node) => nodeView(status, node, context)),
    resources: status.resources.map((r) => resourceView(r, status.nodes, context)),
    attributes: attributes(status, form),
    history: histories(status),
    failures: failures(status),
    tickets: tickets(status),
    bans: bans(status),
    protocol,
    holds: [...holdsOf(status), ...unguardedHolds(status), ...turnHolds(status)],
  };
}

function startsOnly(status: ClusterStatus): "nothing" | "stateless" | undefined {
  if (!status.options.fencingEnabled || status.fencingPossible) return undefined;
  return status.resources.flatMap(leavesOf).some((one) => one.stateless) ? "stateless" : "nothing";
}
