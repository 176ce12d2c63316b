/** The controller names what interrupts or causes a plan as Pacemaker's log does. The history says it in plain words. */
import { table } from "../../base/table.ts";

const plainTriggers = table<string>({
  "A pending node has not joined": "a node that has not joined in time",
  "Action lost": "an action without an answer",
  "Change in recurring result": "a new result of a monitor",
  "Clock set": "a change of the clock",
  "Configuration change": "a change of the configuration",
  "Configured nodes missing": "the end of the wait for missing nodes",
  "Event failed": "an unexpected result of an action",
  "Fencing ended": "the end of a fencing operation",
  "Fencing is tried again": "another attempt to fence",
  "Foreign event": "a result from another controller's plan",
  "Internal error": "an internal error",
  "Manager lost": "a lost cluster manager",
  "Node fenced": "a node that was fenced",
  "Node state": "a change of a node's state",
  "Old event": "a result from an earlier plan",
  "Other managers": "another kind of cluster manager",
  "Quorum gained": "the gain of quorum",
  "Quorum lost": "the loss of quorum",
  Recheck: "a timed recheck",
  "Resource operation removal": "a cleanup or refresh",
  "Slow probe": "a slow probe",
  "Status change": "a change of the status",
  "Stonith failed": "failed fencing",
  "Takeover delay expired": "the end of the wait for a lost node",
  "the last plan": "the results of the plan before",
  "Transient attribute change": "a change of a node attribute",
  "Unexpected event": "a result that no plan has asked for",
  "Unknown node": "an unknown node",
});

const FAILURES = [
  "Action lost",
  "Event failed",
  "Internal error",
  "Stonith failed",
  "Unknown node",
];

/**
 * Returns whether a plan ended because its own work went wrong. Other events only make the controller
 * plan again, often when every step has succeeded: an agent that sets an attribute is enough.
 */
export const isFailureOfPlan = (trigger: string): boolean => FAILURES.includes(trigger);

/** Returns a cause, or the reason why a plan ended, as a noun. */
export const triggerText = (trigger: string): string => plainTriggers[trigger] ?? trigger;
