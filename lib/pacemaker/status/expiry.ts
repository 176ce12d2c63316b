/** Decides when a failure no longer counts (RULES.md "Expired failures"). */

import { operationDigests } from "./digests.ts";
import { leafFailCount, neverExpire, secondsOf } from "./failcounts.ts";
import { OpStatus } from "./history.ts";
import type { StatusReader } from "./reader.ts";
import type {
  MutableNode,
  MutableResource,
  Operation,
  ResourceHistory,
  ResourceState,
} from "./state.ts";

interface Place {
  readonly resource: MutableResource;
  readonly node: MutableNode;
  readonly history: ResourceHistory;
}

function clearFailCount(reader: StatusReader, p: Place, reason: string): void {
  const { resource, node } = p;
  const afterFencing = reader.options.fencingEnabled && resource.reconnectMs > 0;
  reader.intents.push({ kind: "clear-failcount", resource, node, reason, afterFencing });
}

/**
 * Returns whether a failure of a connection's recurring monitor has to stay until the remote node has been fenced.
 */
function waitsForFencing(reader: StatusReader, p: Place, op: Operation): boolean {
  if (!p.resource.remoteConnection || p.resource.reconnectMs === 0) return false;
  if (op.intervalMs === 0 || !reader.options.fencingEnabled) return false;
  const remote = reader.nodeByName(p.resource.id);
  return remote !== undefined && !remote.remoteFenced;
}

/**
 * Returns whether a connection has not been stopped since this failure of its recurring monitor. Without the failure, its node would
 * count as online.
 */
function waitsForStop({ resource, history }: Place, op: Operation): boolean {
  if (resource.reconnectMs === 0 || op.intervalMs === 0 || op.rc === op.expectedRc) return false;
  return history.operations.indexOf(op) > Math.max(history.startIndex, history.stopIndex);
}

/** Returns whether a failure has expired. Also requests the clearing of fail counts whose cause is gone. */
export function isExpired(reader: StatusReader, p: Place, op: Operation): boolean {
  if (op.status === OpStatus.notInstalled) return false;
  const { resource, node } = p;
  const timeout = secondsOf(resource.failureTimeoutMs);
  let expired = false;
  let clearReason: string | undefined;
  if (timeout > 0 && op.lastRcChange !== undefined) {
    expired = reader.now >= op.lastRcChange + timeout && !waitsForFencing(reader, p, op);
    if (neverExpire(reader, node, resource, op.xml)) resource.failureTimeoutMs = 0;
    const effective = leafFailCount(reader, node, resource, true, op.xml);
    if (effective.count > 0) reader.recheckAt(effective.last + timeout + 1);
    // A failed connection stays stopped by its history alone, also if its fail count was deleted.
    else if (resource.reconnectMs > 0 && op.id.endsWith("_last_failure_0"))
      reader.recheckAt(op.lastRcChange + timeout + 1);
  }
  if (expired) {
    const raw = leafFailCount(reader, node, resource, false, op.xml);
    if (raw.count > 0) {
      if (leafFailCount(reader, node, resource, true, op.xml).count === 0) {
        clearReason = "it expired";
      } else expired = false;
    } else if (op.id.endsWith("_last_failure_0") && resource.reconnectMs > 0) {
      clearReason = "reconnect interval is set";
    }
  }
  if (clearReason === undefined && !expired && parametersChanged(reader, p, op)) {
    clearReason = "resource parameters have changed";
  }
  if (clearReason !== undefined) clearFailCount(reader, p, clearReason);
  return expired && !waitsForStop(p, op);
}

/** Returns whether the parameters have changed since the last failure of a start or monitor. */
function parametersChanged(reader: StatusReader, p: Place, op: Operation): boolean {
  if (!op.id.endsWith("_last_failure_0")) return false;
  if (op.task !== "start" && op.task !== "monitor") return false;
  if (isPlaceholderConnection(p.resource)) {
    reader.postponedFailures.push({ resource: p.resource, node: p.node, operation: op });
    return false;
  }
  const digests = operationDigests(
    reader.surroundings,
    p.resource,
    p.node,
    op.task,
    op.intervalMs,
    op.xml,
  );
  return digests.verdict !== "match" && digests.verdict !== "unknown";
}

/** Returns whether this is a bundle's connection whose address is only known once its container has a node. */
export function isPlaceholderConnection(resource: ResourceState): boolean {
  if (!resource.remoteConnection || !resource.nestingAllowed) return false;
  return resource.config.parameters.some((block) =>
    block.children.some(
      (pair) => pair.attrs.get("name") === "addr" && pair.attrs.get("value") === "#uname",
    ),
  );
}
