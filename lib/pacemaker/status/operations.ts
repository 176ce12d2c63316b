/**
 * Finds configured operations, their meta-attributes and the reaction to their failure (RULES.md "Operations as configured",
 * "Reactions to failures").
 */

import { isRejection } from "../../base/error.ts";
import type { LocalInstant } from "../../base/time/instant.ts";
import { parseIntervalMs, parseTimeoutMs } from "../../base/time/interval.ts";
import { parseDateTime } from "../../base/time/iso8601.ts";
import { parseBoolean } from "../../base/truth.ts";
import { attr, child, childrenOf, type XmlElement } from "../../base/xml/node.ts";
import { type ResolveContext, type RuleInput, resolveSets } from "./nvsets.ts";
import type { ClusterOptions } from "./options.ts";
import { parametersOf } from "./parameters.ts";
import { parseRole, Role } from "./roles.ts";
import type { NodeState, ResourceState } from "./state.ts";

const DEFAULT_TIMEOUT_MS = 20_000;

/** Parsed intervals. Elements never change, so each interval is parsed only once. */
const intervals = new WeakMap<XmlElement, number>();

/** Returns the interval of an `op` element in milliseconds, 0 if it is missing or invalid. */
export function intervalOf(op: XmlElement): number {
  let known = intervals.get(op);
  if (known === undefined) {
    const text = attr(op, "interval");
    known = text === undefined ? 0 : (parseIntervalMs(text) ?? 0);
    intervals.set(op, known);
  }
  return known;
}

export function isEnabled(op: XmlElement): boolean {
  return parseBoolean(attr(op, "enabled")) !== false;
}

/** Returns the `op` elements of a primitive, none for other resources. */
export function operationsOf(resource: ResourceState): readonly XmlElement[] {
  return resource.config.kind === "primitive" ? resource.config.operations : [];
}

function findExact(
  resource: ResourceState,
  name: string,
  intervalMs: number,
  disabledToo: boolean,
): XmlElement | undefined {
  for (const op of operationsOf(resource)) {
    if (attr(op, "name") !== name || intervalOf(op) !== intervalMs) continue;
    if (disabledToo || isEnabled(op)) return op;
  }
  return undefined;
}

/** Finds the configured operation with this name and interval. Migrations fall back to one called "migrate". */
export function findOperation(
  resource: ResourceState,
  name: string,
  intervalMs: number,
  disabledToo: boolean,
): XmlElement | undefined {
  const found = findExact(resource, name, intervalMs, disabledToo);
  if (found !== undefined || (name !== "migrate_to" && name !== "migrate_from")) return found;
  return findExact(resource, "migrate", 0, disabledToo);
}

/** Returns the enabled recurring monitor with the shortest interval. */
function shortestMonitor(resource: ResourceState): XmlElement | undefined {
  let shortest: XmlElement | undefined;
  for (const op of operationsOf(resource)) {
    if (attr(op, "name") !== "monitor" || !isEnabled(op)) continue;
    const interval = intervalOf(op);
    if (interval === 0) continue;
    if (shortest === undefined || interval < intervalOf(shortest)) shortest = op;
  }
  return shortest;
}

/** Returns the start-delay in milliseconds that `interval-origin` implies; undefined if it is not a date. */
function delayFromOrigin(
  origin: string,
  intervalMs: number,
  local: LocalInstant,
): number | undefined {
  const time = parseDateTime(origin, local);
  if (isRejection(time)) return undefined;
  const interval = Math.floor(intervalMs / 1000);
  if (interval <= 0) return undefined;
  const remainder = (local.now - time.epoch) % interval;
  return (remainder <= 0 ? -remainder : interval - remainder) * 1000;
}

/** Returns a timeout in milliseconds: the default if it is missing, invalid or not positive. */
function timeoutMs(text: string | undefined): number {
  const value = text === undefined ? undefined : parseTimeoutMs(text);
  return value === undefined || value <= 0 ? DEFAULT_TIMEOUT_MS : value;
}

/** The configuration of one operation of a resource. */
export interface OperationDefinition {
  /** Undefined if it is not configured. */
  readonly op: XmlElement | undefined;
  /** Its meta-attributes, normalised and valid. They are shared, so copy them before you change them. */
  readonly meta: ReadonlyMap<string, string>;
}

/** Known definitions. Instances of a clone share their configuration, and most operations are needed for many nodes. */
const definitions = new WeakMap<
  ResolveContext,
  Map<ResourceState["config"], Map<string, OperationDefinition>>
>();

/**
 * Returns the definition of an operation. With `asNotify`, it is that of "notify", whatever the task. Definitions are
 * created once for each configuration, except for fence devices, where the timeout of start and probe depends on the node.
 */
export function defineOperation(
  surroundings: ResolveContext,
  resource: ResourceState,
  node: NodeState | undefined,
  task: string,
  intervalMs: number,
  asNotify = false,
): OperationDefinition {
  let ofAll = definitions.get(surroundings);
  if (ofAll === undefined) {
    ofAll = new Map();
    definitions.set(surroundings, ofAll);
  }
  let known = ofAll.get(resource.config);
  if (known === undefined) {
    known = new Map();
    ofAll.set(resource.config, known);
  }
  const plainName = intervalMs === 0 && !asNotify;
  const name = plainName ? task : `${task} ${intervalMs}${asNotify ? " notify" : ""}`;
  let definition = resource.fenceDevice ? undefined : known.get(name);
  if (definition === undefined) {
    const op = asNotify
      ? findOperation(resource, "notify", 0, true)
      : findOperation(resource, task, intervalMs, true);
    const meta = operationMeta(surroundings, resource, node, task, intervalMs, op);
    validateOnFail(resource, task, intervalMs, meta);
    definition = { op, meta };
    known.set(name, definition);
  }
  return definition;
}

/** Returns all meta-attributes of an operation, normalised; `op` is undefined if it is not configured. */
function operationMeta(
  surroundings: ResolveContext,
  resource: ResourceState,
  node: NodeState | undefined,
  task: string,
  intervalMs: number,
  op: XmlElement | undefined,
): Map<string, string> {
  const meta = new Map<string, string>();
  const config = resource.config.kind === "primitive" ? resource.config : undefined;
  const operation = { name: task, intervalMs };
  const input: RuleInput =
    config === undefined
      ? { operation }
      : {
          operation,
          resource: { class: config.standard, provider: config.provider, type: config.agent },
        };
  const isProbe = task === "monitor" && intervalMs === 0;
  if (op !== undefined) {
    for (const [name, value] of op.attrs) meta.set(name, value);
    resolveSets(surroundings, childrenOf(op, "meta_attributes"), input, meta);
  }
  if (isProbe && !meta.has("timeout")) {
    const shortest = shortestMonitor(resource);
    const timeout = shortest === undefined ? undefined : attr(shortest, "timeout");
    if (timeout !== undefined) meta.set("timeout", timeout);
  }
  resolveSets(surroundings, surroundings.cib.operationDefaults, input, meta);
  meta.delete("id");
  if (intervalMs > 0) meta.set("interval", String(intervalMs));
  else meta.delete("interval");
  if (resource.fenceDevice && (task === "start" || isProbe)) {
    const override = parametersOf(surroundings, resource, node).get("pcmk_monitor_timeout");
    if (override !== undefined) meta.set("timeout", override);
  }
  meta.set("timeout", String(timeoutMs(meta.get("timeout"))));
  normaliseDelay(meta, intervalMs, surroundings.time);
  return meta;
}

/** Quorate's plans do not wait for the first result of a monitor with a longer `start-delay`. */
export const AWAITED_DELAY_MS = 60_000;

function normaliseDelay(meta: Map<string, string>, intervalMs: number, local: LocalInstant): void {
  const delay = meta.get("start-delay");
  if (delay !== undefined) {
    meta.set("start-delay", String(Math.max(0, parseIntervalMs(delay) ?? 0)));
    return;
  }
  const origin = meta.get("interval-origin");
  if (origin === undefined || intervalMs === 0) return;
  const computed = delayFromOrigin(origin, intervalMs, local);
  if (computed !== undefined) meta.set("start-delay", String(computed));
}

const noParameters: ReadonlyMap<string, string> = new Map();

/** Returns the parameters that only this operation has. */
export function operationParameters(
  surroundings: ResolveContext,
  node: NodeState | undefined,
  op: XmlElement | undefined,
): ReadonlyMap<string, string> {
  if (op === undefined || child(op, "instance_attributes") === undefined) return noParameters;
  const extra = new Map<string, string>();
  const attributes = node?.attributes;
  const input =
    attributes === undefined ? {} : { nodeAttribute: (name: string) => attributes.get(name) };
  resolveSets(surroundings, childrenOf(op, "instance_attributes"), input, extra);
  return extra;
}

/** Reactions to a failure. The numbers are their severity: the highest one wins. */
export const OnFail = {
  ignore: 0,
  demote: 1,
  restart: 2,
  resetRemote: 3,
  restartContainer: 4,
  ban: 5,
  block: 6,
  stop: 7,
  standby: 8,
  fence: 9,
} as const;

export type OnFail = (typeof OnFail)[keyof typeof OnFail];

/** Returns the reaction for a demote that has none: that of the last enabled recurring monitor of the Promoted role. */
function demoteReaction(resource: ResourceState): string | undefined {
  let found: string | undefined;
  for (const op of operationsOf(resource)) {
    if (attr(op, "name") !== "monitor" || !isEnabled(op) || intervalOf(op) === 0) continue;
    if (parseRole(attr(op, "role") ?? "") !== Role.promoted) continue;
    const value = attr(op, "on-fail");
    if (value !== undefined && value.toLowerCase() !== "demote") found = value;
  }
  return found;
}

/** Corrects `on-fail` in `meta` if it is not valid for the operation. */
function validateOnFail(
  resource: ResourceState,
  task: string,
  intervalMs: number,
  meta: Map<string, string>,
): void {
  const value = meta.get("on-fail")?.toLowerCase();
  if (task === "stop" && (value === "standby" || value === "demote" || value === "stop")) {
    meta.delete("on-fail");
    return;
  }
  if (task === "demote" && value === undefined) {
    const inherited = demoteReaction(resource);
    if (inherited !== undefined) meta.set("on-fail", inherited);
    return;
  }
  if (task === "lrm_delete") {
    meta.set("on-fail", "ignore");
    return;
  }
  if (value === "demote") {
    const promotedMonitor =
      task === "monitor" && intervalMs > 0 && parseRole(meta.get("role") ?? "") === Role.promoted;
    if (task !== "promote" && !promotedMonitor) meta.delete("on-fail");
  }
}

function explicitReaction(
  resource: ResourceState,
  options: ClusterOptions,
  text: string | undefined,
): OnFail | undefined {
  switch (text?.toLowerCase()) {
    case "block":
      return OnFail.block;
    case "fence":
      return options.fencingEnabled ? OnFail.fence : OnFail.stop;
    case "standby":
      return OnFail.standby;
    case "ignore":
    case "nothing":
      return OnFail.ignore;
    case "migrate":
      return OnFail.ban;
    case "stop":
      return OnFail.stop;
    case "restart":
      return OnFail.restart;
    case "restart-container":
      return resource.launcher === undefined ? undefined : OnFail.restartContainer;
    case "demote":
      return OnFail.demote;
    default:
      return undefined;
  }
}

/** Returns the reaction to a failure of this operation. `validateOnFail` must have checked `meta`. */
export function onFailOf(
  resource: ResourceState,
  options: ClusterOptions,
  task: string,
  intervalMs: number,
  meta: ReadonlyMap<string, string>,
): OnFail {
  const isProbe = task === "monitor" && intervalMs === 0;
  const special =
    resource.remoteConnection && !resource.meta.has("container") && !isProbe && task !== "start";
  const explicit = explicitReaction(resource, options, meta.get("on-fail"));
  if (explicit !== undefined && !(special && !resource.managed)) return explicit;
  if (resource.launcher !== undefined) return OnFail.restartContainer;
  if (special) return resource.managed ? OnFail.resetRemote : OnFail.stop;
  if (task === "stop") return options.fencingEnabled ? OnFail.fence : OnFail.block;
  return OnFail.restart;
}

/** Returns the role that a resource should have after this failure. */
export function roleAfterFailure(resource: ResourceState, task: string, onFail: OnFail): Role {
  if (onFail === OnFail.stop) return Role.stopped;
  if (onFail === OnFail.resetRemote && resource.reconnectMs > 0) return Role.stopped;
  return task === "promote" ? Role.unpromoted : Role.started;
}
