/**
 * Evaluates one history entry: the role of the resource, whether the operation failed, and the reaction (RULES.md "Results").
 * resource-state.ts evaluates the whole history.
 */

import { exitCode } from "../../base/result-code.ts";
import { INFINITY } from "../../base/score.ts";
import { isTrue } from "../../base/truth.ts";
import { isDemotedBetween } from "./activity.ts";
import { isExpired } from "./expiry.ts";
import { requestFencing } from "./fence-request.ts";
import { canFence } from "./fencing.ts";
import { AgentRc, OpStatus } from "./history.ts";
import { hasLauncherCycled } from "./launcher-history.ts";
import {
  readFailedMigrateFrom,
  readFailedMigrateTo,
  readFailedProbeOfSource,
  readMigrateTo,
} from "./migration-history.ts";
import {
  AWAITED_DELAY_MS,
  defineOperation,
  OnFail,
  onFailOf,
  roleAfterFailure,
} from "./operations.ts";
import type { StatusReader } from "./reader.ts";
import { addNodeScore, banAfterFailure } from "./resources.ts";
import { Role } from "./roles.ts";
import type {
  MutableNode,
  MutableResource,
  Operation,
  ResourceHistory,
  ResourceState,
} from "./state.ts";
import { isBundled, topOf, uniqueOrTop } from "./tree.ts";

/** The working state while the entries of one history are read, oldest first. */
export interface Progress {
  readonly resource: MutableResource;
  readonly node: MutableNode;
  readonly history: ResourceHistory;
  /** The worst reaction so far. */
  onFail: OnFail;
  lastFailure: Operation | undefined;
}

/** An entry and its result as the manager interprets it. */
interface Result {
  readonly op: Operation;
  rc: number;
  status: number;
  readonly expired: boolean;
  readonly maskedProbe: boolean;
}

const knownTasks = new Set([
  "monitor",
  "start",
  "stop",
  "promote",
  "demote",
  "migrate_to",
  "migrate_from",
  "asyncmon",
]);

/** What a probe has found out never expires. */
const PROBE_ANSWERS: ReadonlySet<number> = new Set([
  AgentRc.ok,
  AgentRc.notRunning,
  AgentRc.promoted,
  AgentRc.degraded,
  AgentRc.degradedPromoted,
]);

/** Returns whether an operation only finds out whether a resource is active. */
export function isProbe(op: Operation): boolean {
  return op.task === "monitor" && op.intervalMs === 0;
}

/** Returns whether a probe found that the agent cannot run here: the resource is shown as stopped and banned from the node. */
export function isMaskedProbe(resource: ResourceState, op: Operation): boolean {
  if (!isProbe(op) || isBundled(resource)) return false;
  return (
    op.rc === AgentRc.notInstalled ||
    op.rc === AgentRc.invalidParameter ||
    op.status === OpStatus.notInstalled
  );
}

function isReadable(op: Operation): boolean {
  if (op.id === "" || !knownTasks.has(op.task)) return false;
  if (!Number.isInteger(op.status) || op.status < -1 || op.status > 11) return false;
  if (op.status === OpStatus.cancelled) return false;
  return Number.isInteger(op.rc) && op.rc >= 0 && op.rc <= 255;
}

function setActive(resource: MutableResource): void {
  resource.role = topOf(resource).promotable ? Role.unpromoted : Role.started;
}

function recordFailure(reader: StatusReader, p: Progress, op: Operation): void {
  const { node, resource } = p;
  if (!node.online && node.shutdown) return;
  const known = reader.failuresByResource.get(resource) ?? [];
  // The history has a failed operation twice: as the last operation and as the last failure.
  if (known.some((f) => f.node === node && f.operation.key === op.key)) return;
  const failure = { operation: op, node, resource, xml: op.xml };
  reader.failures.push(failure);
  reader.failuresByResource.set(resource, [...known, failure]);
}

function blockIfUnstoppable(reader: StatusReader, p: Progress, op: Operation): void {
  if (op.task !== "stop" || canFence(reader, p.node)) return;
  p.resource.managed = false;
  p.resource.blocked = true;
}

/** Interprets result code and status: sets the status to done, pending, error, hard error, fatal error, … */
function interpret(reader: StatusReader, p: Progress, r: Result): void {
  const { op } = r;
  if (r.rc === AgentRc.degraded || r.rc === AgentRc.degradedPromoted) {
    r.rc = r.rc === AgentRc.degraded ? AgentRc.ok : AgentRc.promoted;
    if (!r.expired) recordFailure(reader, p, op);
  }
  if (r.maskedProbe && (r.status !== OpStatus.done || r.rc !== AgentRc.notRunning)) {
    r.status = OpStatus.done;
    r.rc = AgentRc.notRunning;
  }
  if (r.status === OpStatus.noFenceDevice || r.status === OpStatus.noSecrets) {
    r.status = OpStatus.errorHard;
    return;
  }
  if (r.status !== OpStatus.done && r.status !== OpStatus.error) return;
  if (op.expectedRc < 0) r.status = OpStatus.error;
  else r.status = r.rc === op.expectedRc ? OpStatus.done : OpStatus.error;
  interpretCode(reader, p, r);
}

function interpretCode(reader: StatusReader, p: Progress, r: Result): void {
  const { op } = r;
  const { resource } = p;
  switch (r.rc) {
    case AgentRc.ok:
      if (isProbe(op) && op.expectedRc === AgentRc.notRunning) r.status = OpStatus.done;
      return;
    case AgentRc.notRunning:
      if (isProbe(op) || op.expectedRc === r.rc || !resource.managed) {
        r.status = OpStatus.done;
        resource.role = Role.stopped;
        // A probe that confirms a stop ends no more than that stop did.
        if (!isProbe(op) || p.onFail !== OnFail.standby) p.onFail = OnFail.ignore;
        resource.nextRole = Role.unknown;
      }
      return;
    case AgentRc.promoted:
      if (isProbe(op) && r.rc !== op.expectedRc) r.status = OpStatus.done;
      if (!r.expired || r.rc === op.expectedRc) resource.role = Role.promoted;
      return;
    case AgentRc.failedPromoted:
      if (!r.expired) resource.role = Role.promoted;
      r.status = OpStatus.error;
      return;
    case AgentRc.notConfigured:
      r.status = OpStatus.errorFatal;
      return;
    case AgentRc.unimplemented:
      if (op.intervalMs > 0) {
        r.status = OpStatus.notSupported;
        return;
      }
      if (!r.expired) blockIfUnstoppable(reader, p, op);
      r.status = OpStatus.errorHard;
      return;
    case AgentRc.notInstalled:
    case AgentRc.invalidParameter:
    case AgentRc.insufficientPrivileges:
      if (!r.expired) blockIfUnstoppable(reader, p, op);
      r.status = OpStatus.errorHard;
      return;
    default:
      if (r.status === OpStatus.done) r.status = OpStatus.error;
  }
}

/** Drops the reaction to earlier failures after a success, except for reactions that must stay. */
function clearPastFailures(p: Progress): void {
  switch (p.onFail) {
    case OnFail.stop:
    case OnFail.ban:
    case OnFail.standby:
    case OnFail.fence:
      return;
    case OnFail.resetRemote:
      if (p.resource.reconnectMs > 0) return;
      break;
  }
  p.onFail = OnFail.ignore;
  p.resource.nextRole = Role.unknown;
}

/** Updates the resource as if the operation had returned `rc`. */
function updateForSuccess(reader: StatusReader, p: Progress, r: Result, rc: number): void {
  const { op } = r;
  const { resource } = p;
  if (rc === AgentRc.notInstalled || r.maskedProbe) {
    resource.role = Role.stopped;
    return;
  }
  if (rc === AgentRc.notRunning) {
    clearPastFailures(p);
    return;
  }
  switch (op.task) {
    case "monitor":
      if (p.lastFailure?.key === op.key) clearPastFailures(p);
      else if (reader.options.isOurCluster && isDemotedBetween(p.history.xml, p.lastFailure, op)) {
        clearPastFailures(p);
      }
      if (resource.role < Role.started) setActive(resource);
      return;
    case "start":
    case "migrate_from":
      resource.role = Role.started;
      clearPastFailures(p);
      return;
    case "stop":
      resource.role = Role.stopped;
      clearPastFailures(p);
      return;
    case "promote":
      resource.role = Role.promoted;
      clearPastFailures(p);
      return;
    case "demote":
      resource.role = Role.unpromoted;
      if (p.onFail === OnFail.demote) clearPastFailures(p);
      return;
    case "migrate_to":
      readMigrateTo(reader, { resource, node: p.node, op, historyId: p.history.id });
      return;
    default:
      if (resource.role < Role.started) setActive(resource);
  }
}

/** Bans the resource from all nodes; for a member of an anonymous clone, the whole clone. */
function banEverywhere(reader: StatusReader, { resource, node }: Progress): void {
  const target = uniqueOrTop(resource);
  for (const each of reader.nodesByIndex) target.allowed.set(each.index, -INFINITY);
  reader.scores.push({ resource: target, node: undefined, reason: "failed", failedOn: node });
}

function updateForFailure(
  reader: StatusReader,
  p: Progress,
  r: Result,
  reaction: { readonly onFail: OnFail; readonly roleAfter: Role },
): void {
  const { op } = r;
  const { resource, node } = p;
  p.lastFailure = op;
  if (r.rc !== AgentRc.notInstalled || reader.options.symmetric) recordFailure(reader, p, op);
  const isAbsent = isProbe(op) && r.rc === AgentRc.notInstalled;
  // No stop of the connection would end this failure, so its container would restart in every plan.
  const isLasting = isAbsent && resource.remoteConnection;
  if (reaction.onFail > p.onFail && !isLasting) p.onFail = reaction.onFail;
  switch (op.task) {
    case "stop":
      banAfterFailure(reader, resource, node);
      break;
    case "migrate_to":
      readFailedMigrateTo(reader, { resource, node, op, historyId: p.history.id });
      break;
    case "migrate_from":
      readFailedMigrateFrom(reader, { resource, node, op, historyId: p.history.id });
      break;
    case "promote":
      resource.role = Role.promoted;
      break;
    case "demote":
      if (reaction.onFail === OnFail.block) {
        resource.role = Role.promoted;
        resource.nextRole = Role.stopped;
      } else resource.role = r.rc === AgentRc.notRunning ? Role.stopped : Role.unpromoted;
      break;
  }
  if (isAbsent) resource.role = Role.stopped;
  else if (resource.role < Role.started) setActive(resource);
  if (reaction.roleAfter !== Role.started && resource.nextRole < reaction.roleAfter) {
    resource.nextRole = reaction.roleAfter;
  }
  if (reaction.roleAfter === Role.stopped) banEverywhere(reader, p);
}

/** Returns the configured reaction to a failure of this operation. */
function reactionTo(
  reader: StatusReader,
  p: Progress,
  op: Operation,
): { readonly onFail: OnFail; readonly roleAfter: Role } {
  const { resource } = p;
  const { surroundings, options } = reader;
  const { meta } = defineOperation(surroundings, resource, p.node, op.task, op.intervalMs);
  const onFail = onFailOf(resource, options, op.task, op.intervalMs, meta);
  return { onFail, roleAfter: roleAfterFailure(resource, op.task, onFail) };
}

/**
 * Returns whether a pending entry is that of a monitor which its executor has taken, and begins much later. Differs: the original counts
 * it as in progress, and its scheduler would request it again.
 */
export function beginsLater(reader: StatusReader, p: Progress, op: Operation): boolean {
  if (op.intervalMs === 0) return false;
  const { meta } = defineOperation(reader.surroundings, p.resource, p.node, op.task, op.intervalMs);
  return Number(meta.get("start-delay")) > AWAITED_DELAY_MS;
}

/** A repeated probe replaces the entry of the last stop or start. Until it answers, the state is the one that it expects. */
function readExpected(p: Progress, { expectedRc }: Operation): void {
  if (expectedRc === AgentRc.ok) setActive(p.resource);
  else if (expectedRc === AgentRc.promoted) p.resource.role = Role.promoted;
  else if (p.resource.role > Role.stopped) p.resource.role = Role.stopped;
  else return;
  clearPastFailures(p);
}

function readPending(reader: StatusReader, p: Progress, op: Operation): void {
  if (beginsLater(reader, p, op)) return;
  const { resource, node } = p;
  if (isProbe(op) && reader.options.isOurCluster) readExpected(p, op);
  const last = p.lastFailure;
  if (last !== undefined && last.task === op.task && last.intervalMs === op.intervalMs) {
    if ((last.lastRcChange ?? -1) >= (op.lastRcChange ?? -1)) return;
  }
  if (op.task === "start") {
    resource.startPending = true;
    setActive(resource);
  } else if (op.task === "promote") resource.role = Role.promoted;
  else if (op.task === "migrate_to" && node.unclean) {
    const target = reader.nodeByName(op.xml.attrs.get("migrate_target"));
    if (target !== undefined) {
      reader.requestStop(resource, target, (reason) => requestFencing(reader, target, reason));
    }
  }
  if (resource.pendingAction === undefined) {
    if (isProbe(op)) {
      // A pending probe does not mean that the resource is here.
      return;
    }
    resource.pendingAction = op.task;
    resource.pendingNode = node;
    const { meta } = defineOperation(reader.surroundings, resource, node, op.task, op.intervalMs);
    resource.hidesPending = !isTrue(meta.get("record-pending"), true);
  }
}

/** Handles an expired entry; returns true if nothing more is to be done for it. */
function skipExpired(reader: StatusReader, p: Progress, r: Result): boolean {
  const { op } = r;
  if (r.maskedProbe && op.rc !== op.expectedRc) {
    if (p.resource.role <= Role.stopped) p.resource.role = Role.unknown;
    return true;
  }
  if (r.rc === op.expectedRc) return false;
  if (op.intervalMs === 0) return true;
  if (p.node.online && !p.node.unclean) {
    reader.expiredMonitors.add(op.xml);
    return true;
  }
  return false;
}

function readMaskedProbe(reader: StatusReader, p: Progress, r: Result): void {
  updateForSuccess(reader, p, r, r.op.expectedRc);
  recordFailure(reader, p, r.op);
  banAfterFailure(reader, uniqueOrTop(p.resource), p.node);
}

function readNotInstalled(reader: StatusReader, p: Progress, r: Result): void {
  const reaction = reactionTo(reader, p, r.op);
  if (reaction.onFail === OnFail.ignore) p.onFail = OnFail.ban;
  banAfterFailure(reader, uniqueOrTop(p.resource), p.node);
  updateForFailure(reader, p, r, reaction);
}

function readFailure(reader: StatusReader, p: Progress, r: Result): void {
  const { op } = r;
  const { resource, node } = p;
  const reaction = reactionTo(reader, p, op);
  const containerStop = reaction.onFail === OnFail.restartContainer && op.task === "stop";
  if (reaction.onFail === OnFail.ignore || containerStop) {
    updateForSuccess(reader, p, r, op.expectedRc);
    resource.failureIgnored = true;
    recordFailure(reader, p, op);
    const isOpen = containerStop && !hasLauncherCycled(reader, resource, node, op);
    if (isOpen && p.onFail <= OnFail.restart) p.onFail = OnFail.restartContainer;
    return;
  }
  updateForFailure(reader, p, r, reaction);
  if (r.status === OpStatus.errorHard) {
    const target = uniqueOrTop(resource);
    banAfterFailure(reader, target, node);
    const why = `because of hard failure (${exitCode(r.rc).text})`;
    const text = `Preventing ${target.id} from restarting on ${node.name} ${why} | ${op.id}`;
    reader.messages.push({ level: "error", source: "unpack_rsc_op", text });
  } else if (r.status === OpStatus.errorFatal) {
    const target = uniqueOrTop(resource);
    for (const each of reader.nodesByIndex) addNodeScore(target, each, -INFINITY);
    reader.scores.push({ resource: target, node: undefined, reason: "failed", failedOn: node });
  }
}

/** Evaluates one entry. */
export function readEntry(reader: StatusReader, p: Progress, op: Operation): void {
  if (!isReadable(op)) return;
  const expired = isExpired(reader, p, op) && !(isProbe(op) && PROBE_ANSWERS.has(op.rc));
  const r: Result = {
    op,
    rc: op.rc,
    status: op.status,
    expired,
    maskedProbe: isMaskedProbe(p.resource, op),
  };
  interpret(reader, p, r);
  if (expired && skipExpired(reader, p, r)) return;
  if (r.maskedProbe && !expired) {
    readMaskedProbe(reader, p, r);
    return;
  }
  switch (r.status) {
    case OpStatus.pending:
      readPending(reader, p, op);
      return;
    case OpStatus.done:
      updateForSuccess(reader, p, r, r.rc);
      return;
    case OpStatus.error: {
      const entry = { resource: p.resource, node: p.node, op, historyId: p.history.id };
      if (!isProbe(op) || !readFailedProbeOfSource(reader, entry)) break;
      recordFailure(reader, p, op);
      return;
    }
    case OpStatus.notInstalled:
      readNotInstalled(reader, p, r);
      return;
    case OpStatus.notConnected: {
      const connection = p.node.connection;
      if (p.node.isRemote && connection?.managed === true) {
        connection.failed = true;
        connection.stopIfFailed = true;
      }
      break;
    }
  }
  readFailure(reader, p, r);
}
