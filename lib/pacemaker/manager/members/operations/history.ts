/**
 * History entries: what an operation records in the status section, before it runs and afterwards. The rules are in BEHAVIOUR.md
 * "Keys and codes", "History entries", "Digests" and "Fail counts".
 */

import { Exit } from "../../../../base/exit.ts";
import { parametersDigest } from "../../../../base/xml/digest.ts";
import {
  attr,
  element,
  withAttr,
  withChildren,
  type XmlElement,
} from "../../../../base/xml/node.ts";
import { CAUSE } from "../../../cib/causes.ts";
import { OUR_FEATURE_SET } from "../../../cib/schema.ts";
import type { AgentTraits } from "../../../ocf/traits.ts";
import type { GraphAction } from "../../../scheduler/graph/model.ts";
import { IGNORED, lastEntry } from "../../../status/activity.ts";
import { isDigested } from "../../../status/digests.ts";
import { OpStatus } from "../../../status/history.ts";
import { STILL_STOPPING } from "../../../status/overdue-stops.ts";
import type { AgentResult } from "../../values/agent-result.ts";
import type { Result } from "../../values/messages.ts";
import type { Agent } from "../activity.ts";
import { integerIn } from "../parse.ts";

/** Return code of an operation that has no result yet. */
export const RC_PENDING = 193;

/** An operation, as recorded in the history. */
export interface AgentOperation extends Agent {
  readonly resource: string;
  readonly operation: string;
  readonly intervalMs: number;
  /** Transition key `ACTION:TRANSITION:TARGETRC:UUID`. */
  readonly key: string;
  readonly targetRc: number;
  readonly nodeName: string;
  /** The action's `<attributes>`: its parameters and `CRM_meta_*`. */
  readonly attributes: ReadonlyMap<string, string>;
  /** Epoch seconds since which the resource is locked to this node. */
  readonly shutdownLock?: number;
  /** It goes before the resource's other operations, although its node has quorum. */
  readonly overtakes?: boolean;
}

export interface Outcome extends AgentResult {
  readonly callId: number;
  /** Epoch seconds when the operation began. */
  readonly changed: number;
  readonly execMs: number;
  readonly queueMs: number;
  /** Of an early monitor that has failed: in how many milliseconds the regular one would have run. */
  readonly aheadMs?: number;
  /** Of a stop that goes on after its `stop-wait`: how long it can take in all. Its true result follows, with 0. */
  readonly endsWithinMs?: number;
  /** Of a probe that has brought no news: the history with the entry that it has replaced, which is recorded again. */
  readonly confirms?: XmlElement;
  /** That probe has failed, which counts only if the resource is not found elsewhere. */
  readonly isExcused?: true;
}

export function isProbe(action: GraphAction): boolean {
  return (
    action.kind === "rsc_op" &&
    action.operation === "monitor" &&
    !action.attributes.has("CRM_meta_interval")
  );
}

/** Returns the target return code in a transition key; 0 if the key is invalid. */
export function targetRcOf(key: string): number {
  return integerIn(key.split(":")[2]);
}

/** Returns a key of the same controller that no operation has. A deletion with it confirms nothing, and aborts no plan. */
export function keyOutsidePlans({ key }: AgentOperation): string {
  return `1:-1:0:${key.split(":").at(-1)}`;
}

/** Returns whether this result is recorded as a failure. */
export function isFailure(status: number, rc: number, targetRc: number): boolean {
  if (status === OpStatus.pending || status === OpStatus.cancelled) return false;
  const bad: readonly number[] = [2, 3, 4, 8, 9, 10, 11];
  return bad.includes(status) || effectiveRc(rc) !== targetRc;
}

/** Returns the return code, with degraded results mapped to their healthy counterparts. */
export function effectiveRc(rc: number): number {
  return rc === 190 ? 0 : rc === 191 ? 8 : rc;
}

/** A degraded result is no failure, but the status shows it like one until it is cleaned up. */
function isDegraded(rc: number): boolean {
  return effectiveRc(rc) !== rc;
}

export function probes({
  operation,
  intervalMs,
}: Pick<Result, "operation" | "intervalMs">): boolean {
  return operation === "monitor" && intervalMs === 0;
}

/** Returns whether a probe found its resource active although it was expected to be stopped. */
export function foundActive(
  result: Pick<Result, "operation" | "intervalMs" | "rc" | "targetRc">,
): boolean {
  const rc = effectiveRc(result.rc);
  const isActive = rc === Exit.ok || rc === Exit.promoted;
  return probes(result) && result.targetRc === Exit.notRunning && isActive;
}

/** Returns the parameters that the digests of an operation cover. */
function digested(
  attributes: ReadonlyMap<string, string>,
  intervalMs: number,
): ReadonlyMap<string, string> {
  return new Map([...attributes].filter(([name]) => isDigested(name, intervalMs)));
}

/** Returns the MD5 digest of an operation's parameters. */
export function operationDigest(
  attributes: ReadonlyMap<string, string>,
  intervalMs: number,
): string {
  return parametersDigest(digested(attributes, intervalMs));
}

/** Returns whether the last operation in a history had this agent and these parameters. */
export function ranWith(
  history: XmlElement,
  { standard, agent, attributes }: Pick<AgentOperation, "standard" | "agent" | "attributes">,
): boolean {
  const last = lastEntry(history);
  const isSameAgent = attr(history, "class") === standard && attr(history, "type") === agent;
  return (
    isSameAgent && last !== undefined && attr(last, "op-digest") === operationDigest(attributes, 0)
  );
}

/** Operations that have the parameters of a start; their digests show whether a change needs a reload or a restart. */
const WITH_PARAMETERS: ReadonlySet<string> = new Set([
  "start",
  "monitor",
  "promote",
  "demote",
  "reload",
  "reload-agent",
  "migrate_to",
  "migrate_from",
]);

/** Formats names with two spaces at each end, as Pacemaker's tools expect. */
function nameList(names: readonly string[]): string {
  return names.length === 0 ? "" : `  ${names.join(" ")}  `;
}

/**
 * Returns the attributes that an agent's meta-data adds to an entry: parameters that need a restart, secret ones, and digests.
 */
export function traitAttributes(
  operation: AgentOperation,
  traits: AgentTraits,
): Readonly<Record<string, string>> {
  const { attributes, intervalMs } = operation;
  if (!WITH_PARAMETERS.has(operation.operation)) return {};
  const all = digested(attributes, intervalMs);
  const digestOf = (keep: (name: string) => boolean) =>
    parametersDigest(new Map([...all].filter(([name]) => keep(name))));
  const restart =
    intervalMs === 0 && traits.reload !== undefined
      ? {
          "op-force-restart": nameList(traits.restart),
          "op-restart-digest": digestOf((name) => traits.restart.includes(name)),
        }
      : {};
  if (traits.secret.length === 0) return restart;
  return {
    ...restart,
    "op-secure-params": nameList(traits.secret),
    "op-secure-digest": digestOf((name) => !traits.secret.includes(name)),
  };
}

/** Returns the operation to record: a successful reload counts as a start. */
function recordedTask(operation: AgentOperation, status: number): string {
  if (operation.operation !== "reload" && operation.operation !== "reload-agent") {
    return operation.operation;
  }
  return status === OpStatus.done ? "start" : "monitor";
}

function entry(
  operation: AgentOperation,
  outcome: Outcome,
  id: string,
  more: Readonly<Record<string, string>>,
): XmlElement {
  const task = recordedTask(operation, outcome.status);
  const timed = outcome.changed !== 0 || outcome.execMs !== 0 || outcome.queueMs !== 0;
  const isShown =
    isFailure(outcome.status, outcome.rc, operation.targetRc) || isDegraded(outcome.rc);
  const migration = task === "migrate_to" || task === "migrate_from";
  return element("lrm_rsc_op", {
    id,
    operation_key: `${operation.resource}_${task}_${operation.intervalMs}`,
    operation: task,
    "crm-debug-origin": "do_update_resource",
    crm_feature_set: operation.attributes.get("crm_feature_set") ?? OUR_FEATURE_SET,
    "transition-key": operation.key,
    "transition-magic": `${outcome.status}:${outcome.rc};${operation.key}`,
    "exit-reason": isShown ? outcome.exitReason : "",
    [CAUSE]: id.endsWith("_last_0") || !isShown ? undefined : (outcome.cause ?? ""),
    on_node: operation.nodeName,
    "call-id": String(outcome.callId),
    "rc-code": String(outcome.rc),
    "op-status": String(outcome.status),
    interval: String(operation.intervalMs),
    "last-rc-change": timed ? String(outcome.changed) : undefined,
    "exec-time": timed ? String(outcome.execMs) : undefined,
    "queue-time": timed ? String(outcome.queueMs) : undefined,
    migrate_source: migration ? operation.attributes.get("CRM_meta_migrate_source") : undefined,
    migrate_target: migration ? operation.attributes.get("CRM_meta_migrate_target") : undefined,
    "op-digest": operationDigest(operation.attributes, operation.intervalMs),
    ...more,
  });
}

/** Returns the ids of the entries that a result is recorded in. */
export function entryIds(operation: AgentOperation, status: number, rc: number): readonly string[] {
  const { resource, intervalMs } = operation;
  const task = recordedTask(operation, status);
  if (task === "migrate_to" || task === "migrate_from") return [`${resource}_${task}_0`];
  const failure = `${resource}_last_failure_0`;
  const usual = intervalMs === 0 ? `${resource}_last_0` : `${resource}_${task}_${intervalMs}`;
  if (isFailure(status, rc, operation.targetRc))
    return intervalMs === 0 ? [failure, usual] : [failure];
  return isDegraded(rc) ? [failure, usual] : [usual];
}

/** Returns the entries of a failed stop, marked as one that the plan ignores. */
export function withIgnored(update: XmlElement): XmlElement {
  const marked = update.children.map((one) => withAttr(one, IGNORED, "true"));
  return withChildren(update, marked);
}

/** The runs of a recurring operation share a call id, so only their seconds tell which result is the latest. */
export function afterEarlierRuns(outcome: Outcome, history: XmlElement | undefined): Outcome {
  const earliest = (history?.children ?? [])
    .filter((one) => attr(one, "call-id") === String(outcome.callId))
    .map((one) => Number(attr(one, "last-rc-change") ?? 0) + 1);
  return { ...outcome, changed: Math.max(outcome.changed, ...earliest) };
}

/** Returns whether an operation leaves a history entry. */
export function isRecorded(operation: string): boolean {
  return !["cancel", "delete", "notify", "meta-data"].includes(operation);
}

/** Returns the `lrm_resource` to merge into a node's history. `traits`: what is known about the agent. */
export function historyUpdate(
  operation: AgentOperation,
  outcome: Outcome,
  traits?: AgentTraits,
): XmlElement {
  const { endsWithinMs } = outcome;
  const more = {
    ...(traits && traitAttributes(operation, traits)),
    ...(endsWithinMs !== undefined && { [STILL_STOPPING]: String(Math.ceil(endsWithinMs / 1000)) }),
  };
  const ids = entryIds(operation, outcome.status, outcome.rc);
  // If a failed operation has two entries, only the second one gets these attributes, as with Pacemaker. After a probe, a
  // change then restarts what could be reloaded, so our own agents get them on both.
  const isFirstBare = ids.length === 2 && operation.provider !== "quorate";
  const entries = ids.map((id, at) =>
    entry(operation, outcome, id, isFirstBare && at === 0 ? {} : more),
  );
  return element(
    "lrm_resource",
    {
      id: operation.resource,
      class: operation.standard,
      provider: operation.provider,
      type: operation.agent,
      container: operation.attributes.get("CRM_meta_container"),
    },
    entries,
  );
}

/** Returns the entry that is written before an operation runs, so that a crash leaves "pending" and not nothing. */
export function pendingUpdate(operation: AgentOperation, now: number): XmlElement {
  return historyUpdate(operation, {
    callId: -1,
    rc: RC_PENDING,
    status: OpStatus.pending,
    exitReason: "",
    changed: now,
    execMs: 0,
    queueMs: 0,
  });
}

/** Returns how a failed operation changes its fail count; undefined = not at all. */
export function failCountChange(
  operation: string,
  intervalMs: number,
  startFailureIsFatal: boolean,
): "increment" | "infinity" | undefined {
  if (intervalMs > 0 || operation === "promote" || operation === "demote") return "increment";
  if (operation === "asyncmon") return "increment";
  if (operation === "stop") return "infinity";
  if (operation === "start") return startFailureIsFatal ? "infinity" : "increment";
  return undefined;
}
