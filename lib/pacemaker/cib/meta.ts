/** Meta-attributes of resources and operations: name, type, default and help text. */
import { attr, type XmlElement } from "../../base/xml/node.ts";
import { ON_FAIL } from "./on-fail.ts";
import type { OptionType } from "./options.ts";

/** One meta-attribute. */
export interface MetaAttribute {
  readonly name: string;
  readonly type: OptionType;
  readonly values?: readonly string[];
  readonly default: string | undefined;
  readonly help: string;
  /** The kind of resource that has it; absent if all kinds do. */
  readonly only?: "clone" | "promotable" | "group" | "bundle";
}

const BOOLEAN = "boolean";

export const MISS_THRESHOLD = "miss-threshold";
/** A meta-attribute of alerts, because the schema has no such element in `select`. */
export const SELECT_SERVICES = "select-services";
export const ALERT_META: readonly string[] = [
  "enabled",
  SELECT_SERVICES,
  "timeout",
  "timestamp-format",
];
export const STATELESS = "stateless";
export const ACCEPT_SPLIT = "accept-split";
export const WITHOUT_QUORUM = "without-quorum";
export const STOP_WAIT = "stop-wait";
export const SERVICE_MARK = "quorate-service";

/** Returns whether a setting of this name occurs anywhere in an element. */
export function mentions(node: XmlElement, name: string): boolean {
  return attr(node, "name") === name || node.children.some((inner) => mentions(inner, name));
}

/** Of resources and of operations. */
const missThreshold: MetaAttribute = {
  name: MISS_THRESHOLD,
  type: "count",
  default: "1",
  help: "How many misses in a row make a recurring monitor fail (Quorate only)",
};

/** Meta-attributes of resources. */
export const resourceMeta: readonly MetaAttribute[] = [
  {
    name: "priority",
    type: "score",
    default: "0",
    help: "Resources with higher priority keep running when not all can",
  },
  {
    name: "critical",
    type: BOOLEAN,
    default: "true",
    help: "Whether its failures can also move the resources colocated with it",
  },
  {
    name: "target-role",
    type: "select",
    values: ["Started", "Stopped", "Promoted", "Unpromoted", "Master", "Slave"],
    default: "Started",
    help: "Role that the cluster tries to reach",
  },
  {
    name: "is-managed",
    type: BOOLEAN,
    default: "true",
    help: "Whether the cluster starts and stops it",
  },
  {
    name: "maintenance",
    type: BOOLEAN,
    default: "false",
    help: "Leave it alone: no start, stop or monitor",
  },
  {
    name: "resource-stickiness",
    type: "score",
    default: "0",
    help: "How much it prefers to stay where it is",
  },
  {
    name: "requires",
    type: "select",
    values: ["nothing", "quorum", "fencing", "unfencing"],
    default: undefined,
    help: "What it needs before it can start",
  },
  {
    name: STATELESS,
    type: BOOLEAN,
    default: "false",
    help: "Whether it fails over without fencing, after takeover-delay (Quorate only)",
  },
  {
    name: ACCEPT_SPLIT,
    type: BOOLEAN,
    default: "false",
    help: "Whether a stateless resource may run on both sides of a split (Quorate only)",
  },
  {
    name: WITHOUT_QUORUM,
    type: BOOLEAN,
    default: "false",
    help: "Whether a service keeps requires=nothing when a pair gets a third vote (Quorate only)",
  },
  {
    name: STOP_WAIT,
    type: "timeout",
    default: undefined,
    help: "How long a move waits for the stop of a stateless systemd unit (Quorate only)",
  },
  {
    name: SERVICE_MARK,
    type: "string",
    default: undefined,
    help: "The service of `quorate service` that it belongs to (Quorate only)",
  },
  {
    name: "migration-threshold",
    type: "score",
    default: "INFINITY",
    help: "How many failures make it leave the node",
  },
  missThreshold,
  {
    name: "failure-timeout",
    type: "duration",
    default: "0",
    help: "How long until a failure is forgotten; 0 for never",
  },
  {
    name: "multiple-active",
    type: "select",
    values: ["block", "stop_only", "stop_start", "stop_unexpected"],
    default: "stop_start",
    help: "What to do if it runs on more nodes than it should",
  },
  {
    name: "allow-migrate",
    type: BOOLEAN,
    default: "false",
    help: "Whether it can move without stopping (live migration)",
  },
  {
    name: "allow-unhealthy-nodes",
    type: BOOLEAN,
    default: "false",
    help: "Whether it can run on nodes with bad health",
  },
  {
    name: "container-attribute-target",
    type: "select",
    values: ["host", "guest"],
    default: undefined,
    help: "Whose node attributes apply inside a bundle",
  },
  {
    name: "remote-node",
    type: "string",
    default: undefined,
    help: "Name of the guest node that it provides",
  },
  { name: "remote-addr", type: "string", default: undefined, help: "Address of the guest node" },
  { name: "remote-port", type: "integer", default: "3121", help: "Port of the guest node" },
  {
    name: "remote-connect-timeout",
    type: "timeout",
    default: "60s",
    help: "How long connecting to the guest node can take",
  },
  {
    name: "remote-allow-migrate",
    type: BOOLEAN,
    default: "true",
    help: "Whether the connection to the guest node can move",
  },
  {
    name: "notify",
    type: BOOLEAN,
    default: "false",
    help: "Notify instances when others start or stop",
    only: "clone",
  },
  {
    name: "clone-max",
    type: "integer",
    default: undefined,
    help: "Total number of instances (default: one per node)",
    only: "clone",
  },
  {
    name: "clone-min",
    type: "integer",
    default: "0",
    help: "How many instances must run before dependent resources start",
    only: "clone",
  },
  {
    name: "clone-node-max",
    type: "integer",
    default: "1",
    help: "Maximum number of instances on one node",
    only: "clone",
  },
  {
    name: "globally-unique",
    type: BOOLEAN,
    default: "false",
    help: "Whether each instance is different",
    only: "clone",
  },
  {
    name: "ordered",
    type: BOOLEAN,
    default: "false",
    help: "Start instances one after another",
    only: "clone",
  },
  {
    name: "interleave",
    type: BOOLEAN,
    default: "false",
    help: "Wait only for instances on the same node",
    only: "clone",
  },
  {
    name: "promotable",
    type: BOOLEAN,
    default: "false",
    help: "Whether instances can be promoted",
    only: "clone",
  },
  {
    name: "promoted-max",
    type: "integer",
    default: "1",
    help: "Maximum number of promoted instances",
    only: "promotable",
  },
  {
    name: "promoted-node-max",
    type: "integer",
    default: "1",
    help: "Maximum number of promoted instances on one node",
    only: "promotable",
  },
];

/** Meta-attributes of operations. */
export const operationMeta: readonly MetaAttribute[] = [
  { name: "timeout", type: "timeout", default: "20s", help: "How long it can take" },
  {
    name: "interval",
    type: "duration",
    default: "0",
    help: "How often to run it; 0 for only when needed",
  },
  { name: "enabled", type: BOOLEAN, default: "true", help: "Whether to run it at all" },
  {
    name: "on-fail",
    type: "select",
    values: ON_FAIL,
    default: "restart",
    help: "What to do if it fails",
  },
  {
    name: "role",
    type: "select",
    values: ["Started", "Stopped", "Promoted", "Unpromoted", "Master", "Slave"],
    default: "Started",
    help: "Role in which it runs",
  },
  {
    name: "start-delay",
    type: "duration",
    default: "0",
    help: "How long to wait before the first run",
  },
  {
    name: "interval-origin",
    type: "string",
    default: undefined,
    help: "Time from which intervals are counted",
  },
  { name: "record-pending", type: BOOLEAN, default: "true", help: "Show it while it runs" },
  missThreshold,
];
