/** Which operations give way when a resource has to go down at once (lib/SAFETY.md "Safety rules" 20). */
import { Exit } from "../../../../base/exit.ts";
import { attr, type XmlElement } from "../../../../base/xml/node.ts";
import { lastEntry } from "../../../status/activity.ts";
import { OpStatus, parseOperation } from "../../../status/history.ts";
import type { AgentOperation } from "../../members/operations/history.ts";
import type { ExecutorCommand, LocalResource } from "./resource.ts";

/** Operations that take a resource down. */
export const STOPPING_OPERATIONS: ReadonlySet<string> = new Set(["stop", "demote"]);

/** Returns whether an operation tells an instance that it is about to be stopped or demoted itself. */
export function announcesOwnEnd({ operation, attributes }: AgentOperation): boolean {
  const meta = (name: string): string => attributes.get(`CRM_meta_${name}`) ?? "";
  const announced = meta("notify_operation");
  if (
    operation !== "notify" ||
    meta("notify_type") !== "pre" ||
    !STOPPING_OPERATIONS.has(announced)
  )
    return false;
  return meta(`notify_${announced}_uname`).split(" ").includes(meta("on_node"));
}

/** Returns whether an earlier operation of a resource only delays a new one that takes it down, or announces that. */
function isObsolete(earlier: AgentOperation, next: AgentOperation): boolean {
  if (STOPPING_OPERATIONS.has(earlier.operation)) return false;
  if (next.operation !== "notify") return STOPPING_OPERATIONS.has(next.operation);
  // All instances hear of a demotion, also those that stay up.
  const announced = next.attributes.get("CRM_meta_notify_operation");
  if (announced === "demote") return earlier.operation === "promote";
  return announced === "stop" && earlier.operation !== "notify";
}

/**
 * Returns whether a stop has succeeded here whose result is still on its way to the CIB. A plan takes that result for the end, so a second
 * run of the agent would overlap the stop of what the resource needs.
 * @param own its history on this node
 * @param shared its history in the CIB
 */
export function hasJustStopped(
  own: XmlElement | undefined,
  shared: XmlElement | undefined,
): boolean {
  const [done, awaited] = [own, shared].map((history) => history && lastEntry(history));
  if (done === undefined || awaited === undefined) return false;
  const { task, status, rc } = parseOperation(done);
  return (
    task === "stop" &&
    status === OpStatus.done &&
    rc === Exit.ok &&
    parseOperation(awaited).status === OpStatus.pending &&
    attr(awaited, "transition-key") === attr(done, "transition-key")
  );
}

/**
 * Other nodes will soon take the resource over, so an operation that takes it down ends those that are in its way. Returns true if the
 * same one is under way already: that goes on, and reports to the new plan.
 * @param giveWay gets the transition keys that will have no result
 * @param abort kills the agent of a command
 */
export function overtake(
  resource: LocalResource,
  operation: AgentOperation,
  giveWay: (key: string) => void,
  abort: (command: ExecutorCommand) => void,
): boolean {
  for (const command of resource.commands) {
    const { operation: task, key } = command.operation;
    if (task === operation.operation && STOPPING_OPERATIONS.has(task)) {
      command.operation = resource.prepared(operation);
      giveWay(key);
      return true;
    }
    if (!isObsolete(command.operation, operation)) continue;
    if (command === resource.active) abort(command);
    else resource.queue = resource.queue.filter((other) => other !== command);
    giveWay(key);
  }
  return false;
}
