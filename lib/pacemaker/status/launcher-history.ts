/** Finds out whether a container has been stopped since a failure inside it (RULES.md "Reactions to failures"). */
import { childrenOf } from "../../base/xml/node.ts";
import { AgentRc, OpStatus, parseOperation } from "./history.ts";
import type { StatusReader } from "./reader.ts";
import type { NodeState, Operation, ResourceState } from "./state.ts";

/** Returns whether the launcher of a resource has stopped or started on this node after an operation of the resource. */
export function hasLauncherCycled(
  reader: StatusReader,
  { launcher }: ResourceState,
  node: NodeState,
  { lastRcChange: since }: Operation,
): boolean {
  if (launcher === undefined || since === undefined) return false;
  const history = reader.historyOn(launcher.id, node.name);
  const entries = history === undefined ? [] : childrenOf(history, "lrm_rsc_op");
  // Times are in seconds, and a launcher often stops right after what is in it.
  const isLater = ({ task, lastRcChange = 0 }: Operation): boolean =>
    task === "stop" ? lastRcChange >= since : task === "start" && lastRcChange > since;
  return entries
    .map(parseOperation)
    .some((op) => op.status === OpStatus.done && op.rc === AgentRc.ok && isLater(op));
}
