/** crm_mon's XML. Elements and the order of their attributes are those of Pacemaker's current schema. */
import { exitCode } from "../../base/result-code.ts";
import type { XmlElement } from "../../base/xml/node.ts";
import { activity, listedFailures } from "../view/activity.ts";
import type {
  BanView,
  ClusterView,
  FailureView,
  NodeHistoryView,
  NodeView,
  OperationView,
  PrimitiveView,
  ResourceHistoryView,
  ResourceView,
} from "../view/cluster.ts";
import type { Display } from "../view/display.ts";
import type { FormatTime } from "./classic.ts";
import { executionStatus } from "./current.ts";
import { fencingHistoryXml } from "./fencing.ts";
import { holdsXml } from "./holds.ts";
import { statusElement } from "./status-attributes.ts";
import { pendingOrRole } from "./status-lists.ts";

const optional = (text: string) => (text === "" ? undefined : text);

function optionsXml(view: ClusterView): XmlElement {
  const o = view.summary.options;
  return statusElement("cluster_options", {
    "fencing-enabled": String(o.fencing),
    "fencing-timeout-ms": String(o.fencingTimeoutMs),
    "symmetric-cluster": String(o.symmetric),
    "no-quorum-policy": o.noQuorumPolicy,
    "maintenance-mode": String(o.maintenance),
    "stop-all-resources": String(o.stopAll),
    "priority-fencing-delay-ms": String(o.priorityFencingDelayMs),
    "stonith-enabled": String(o.fencing),
    "stonith-timeout-ms": String(o.fencingTimeoutMs),
  });
}

function summaryXml(
  view: ClusterView,
  show: Display,
  formatTime: FormatTime,
): XmlElement | undefined {
  const s = view.summary;
  const dc =
    s.dc === undefined
      ? statusElement("current_dc", { present: "false" })
      : statusElement("current_dc", {
          present: "true",
          version: s.dcVersion ?? "",
          name: s.dc.name,
          id: s.dc.id,
          with_quorum: String(s.quorate),
          mixed_version: String(s.mixedVersion),
        });
  const parts: readonly (readonly [boolean, readonly XmlElement[]])[] = [
    [
      show.stack,
      [
        statusElement("stack", {
          type: s.stack ?? "unknown",
          "pacemakerd-state": optional(show.daemonState),
        }),
      ],
    ],
    [show.dc, [dc]],
    [
      show.times,
      [
        statusElement("last_update", { time: formatTime(s.updated), origin: optional(show.host) }),
        statusElement("last_change", {
          time: s.changed.at,
          user: s.changed.user,
          client: s.changed.client,
          origin: s.changed.origin,
        }),
      ],
    ],
    [
      show.counts,
      [
        statusElement("nodes_configured", { number: String(s.nodes) }),
        statusElement("resources_configured", {
          number: String(s.resources),
          disabled: String(s.disabled),
          blocked: String(s.blocked),
        }),
      ],
    ],
    [show.options, [optionsXml(view)]],
  ];
  const shown = parts.flatMap(([wanted, elements]) => (wanted ? elements : []));
  return shown.length === 0 ? undefined : statusElement("summary", {}, shown);
}

function nodeXml(node: NodeView, show: Display): XmlElement {
  return statusElement(
    "node",
    {
      name: node.name,
      id: node.id,
      online: String(node.online),
      standby: String(node.standby),
      standby_onfail: String(node.standbyOnFail),
      maintenance: String(node.maintenance),
      pending: String(node.pending),
      unclean: String(node.unclean),
      health: node.health,
      feature_set: node.featureSet,
      shutdown: String(node.shutdown),
      expected_up: String(node.expectedUp),
      is_dc: String(node.isDc),
      resources_running: String(node.runningCount),
      type: node.kind === "guest" ? "remote" : node.kind,
      id_as_resource: node.container,
    },
    show.groupByNode ? node.running.map((p) => primitiveXml(p, { descriptions: true })) : [],
  );
}

/** Optional details of a resource. */
export interface XmlDetail {
  readonly descriptions?: boolean;
}

/** Returns the element for a primitive. */
export function primitiveXml(p: PrimitiveView, show: XmlDetail = {}): XmlElement {
  const provider = p.provider === undefined ? "" : `:${p.provider}`;
  return statusElement(
    "resource",
    {
      id: p.name,
      resource_agent: `${p.standard}${provider}:${p.agent}`,
      role: pendingOrRole(p),
      target_role: p.targetRoleText,
      active: String(p.active),
      orphaned: String(p.removed),
      removed: String(p.removed),
      blocked: String(p.blocked),
      maintenance: String(p.maintenance),
      managed: String(p.managed),
      failed: String(p.failed),
      failure_ignored: String(p.failureIgnored),
      nodes_running_on: String(p.nodes.length),
      pending: p.pendingAction,
      locked_to: p.lockedTo?.name,
      description: show.descriptions === true ? p.description : undefined,
    },
    p.nodes.map((n) => statusElement("node", { name: n.name, id: n.id, cached: String(n.online) })),
  );
}

/** Returns the element for any resource, with everything below it. */
export function resourceXml(r: ResourceView, show: XmlDetail = {}): XmlElement {
  const primitive = (p: PrimitiveView) => primitiveXml(p, show);
  switch (r.kind) {
    case "primitive":
      return primitive(r);
    case "group":
      return statusElement(
        "group",
        {
          id: r.id,
          number_resources: String(r.members.length),
          maintenance: String(r.maintenance),
          managed: String(r.managed),
          disabled: String(r.roleLimit === "stopped"),
          description: show.descriptions === true ? r.description : undefined,
        },
        r.members.map(primitive),
      );
    case "clone":
      return statusElement(
        "clone",
        {
          id: r.id,
          multi_state: String(r.promotable),
          unique: String(r.unique),
          maintenance: String(r.maintenance),
          managed: String(r.managed),
          disabled: String(r.roleLimit === "stopped"),
          failed: String(r.failed),
          failure_ignored: String(r.failureIgnored),
          target_role: r.targetRoleText,
          description: show.descriptions === true ? r.description : undefined,
        },
        r.instances.map((i) => resourceXml(i, show)),
      );
    case "bundle":
      return statusElement(
        "bundle",
        {
          id: r.id,
          type: r.technology,
          image: r.image,
          unique: String(r.unique),
          maintenance: String(r.maintenance),
          managed: String(r.managed),
          failed: String(r.failed),
        },
        r.replicas.map((replica) =>
          statusElement("replica", { id: String(replica.number) }, replica.parts.map(primitive)),
        ),
      );
  }
}

function operationXml(op: OperationView, formatTime: FormatTime): XmlElement {
  const ms = (value: number | undefined) => (value === undefined ? undefined : `${value}ms`);
  return statusElement("operation_history", {
    call: String(op.callId),
    task: op.taskText,
    rc: String(op.rc),
    rc_text: exitCode(op.rc).text,
    interval: op.intervalMs === 0 ? undefined : `${op.intervalMs}ms`,
    "last-rc-change": op.lastRcChange === undefined ? undefined : formatTime(op.lastRcChange),
    "exec-time": ms(op.execMs),
    "queue-time": ms(op.queueMs),
  });
}

/** Returns whether a history has anything to show. */
function hasContent(r: ResourceHistoryView): boolean {
  return r.operations.length > 0 || r.failCount > 0;
}

function historyXml(rows: readonly NodeHistoryView[], formatTime: FormatTime): XmlElement {
  return statusElement(
    "node_history",
    {},
    rows
      .filter((row) => row.resources.some(hasContent))
      .map(({ node, resources }) =>
        statusElement(
          "node",
          { name: node },
          resources.filter(hasContent).map((r) =>
            statusElement(
              "resource_history",
              {
                id: r.resource,
                orphan: String(!r.known),
                removed: String(!r.known),
                // The schema allows failures only together with it.
                "migration-threshold":
                  r.known || r.failCount > 0 || r.lastFailure > 0
                    ? String(r.migrationThreshold)
                    : undefined,
                "fail-count": r.failCount > 0 ? String(r.failCount) : undefined,
                "last-failure": r.lastFailure > 0 ? formatTime(r.lastFailure) : undefined,
              },
              r.operations.map((op) => operationXml(op, formatTime)),
            ),
          ),
        ),
      ),
  );
}

function failureXml(f: FailureView, formatTime: FormatTime): XmlElement {
  return statusElement("failure", {
    op_key: f.key,
    node: f.node,
    exitstatus: exitCode(f.rc).text,
    exitreason: f.exitReason,
    exitcode: String(f.rc),
    call: String(f.callId),
    status: executionStatus(f.status),
    // The schema allows the following only all together.
    "last-rc-change": f.lastRcChange === undefined ? "" : formatTime(f.lastRcChange),
    queued: String(f.queueMs ?? 0),
    exec: String(f.execMs ?? 0),
    interval: String(f.intervalMs),
    task: f.task,
  });
}

function attributesXml(view: ClusterView): XmlElement {
  return statusElement(
    "node_attributes",
    {},
    view.attributes.map((row) =>
      statusElement(
        "node",
        { name: row.node },
        row.attributes.map((a) =>
          statusElement("attribute", {
            name: a.name,
            value: a.value,
            expected: a.expected === undefined ? undefined : String(a.expected),
          }),
        ),
      ),
    ),
  );
}

function ticketsXml(view: ClusterView, formatTime: FormatTime): XmlElement {
  return statusElement(
    "tickets",
    {},
    view.tickets.map((t) =>
      statusElement("ticket", {
        id: t.id,
        status: t.granted ? "granted" : "revoked",
        standby: String(t.standby),
        "last-granted": t.lastGranted === undefined ? undefined : formatTime(t.lastGranted),
      }),
    ),
  );
}

function bansXml(bans: readonly BanView[]): XmlElement {
  return statusElement(
    "bans",
    {},
    bans.map((b) =>
      statusElement("ban", {
        id: b.id,
        resource: b.resource,
        node: b.node,
        weight: String(b.score),
        "promoted-only": String(b.promotedOnly),
        master_only: String(b.promotedOnly),
      }),
    ),
  );
}

/** Returns the elements of a display, to go into `<pacemaker-result>`. */
export function clusterXml(view: ClusterView, show: Display, formatTime: FormatTime): XmlElement[] {
  const parts: XmlElement[] = [];
  const summary = show.summary ? summaryXml(view, show, formatTime) : undefined;
  if (summary !== undefined) parts.push(summary);
  if (show.nodes) {
    parts.push(
      statusElement(
        "nodes",
        {},
        view.nodes.map((n) => nodeXml(n, show)),
      ),
    );
  }
  if (show.resources && !(show.groupByNode && !show.inactive)) {
    const listed = view.resources.filter((r) => !show.groupByNode || !activity(r).all);
    const inner = listed.map((r) => resourceXml(r, show));
    parts.push(statusElement("resources", {}, inner));
  }
  if (show.attributes && view.attributes.length > 0) parts.push(attributesXml(view));
  if ((show.operations || show.failCounts) && view.nodes.length > 0) {
    parts.push(historyXml(view.history, formatTime));
  }
  const failures = listedFailures(view);
  if (show.failures && failures.length > 0) {
    parts.push(
      statusElement(
        "failures",
        {},
        failures.map((f) => failureXml(f, formatTime)),
      ),
    );
  }
  const fencing = fencingHistoryXml(view.fencing, show);
  if (fencing !== undefined) parts.push(fencing);
  if (show.tickets && view.tickets.length > 0) parts.push(ticketsXml(view, formatTime));
  const prefix = show.bans;
  const bans = view.bans.filter((b) => prefix !== undefined && b.id.startsWith(prefix));
  if (bans.length > 0) parts.push(bansXml(bans));
  return [...parts, ...holdsXml(view.holds, formatTime)];
}
