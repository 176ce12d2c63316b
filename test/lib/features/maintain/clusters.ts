/** Clusters of the nodes a, b and c, of which a is to be maintained. */
import type { CibDoc } from "../../../../lib/pacemaker/cib/document.ts";
import { atRest } from "../../../../lib/pacemaker/simulate/settle.ts";
import { leavesOf } from "../../../../lib/pacemaker/status/tree.ts";
import { cluster } from "../../pacemaker/scheduler/notation.ts";

/** When the operations of the notation have run. */
export const THEN = 1_700_000_000;
export const PINNED = "location x db -inf: b; location y db -inf: c";

export function docOf(lines: string): CibDoc {
  const base = "nodes a b c; defaults resource-stickiness=100; primitive db ocf:pacemaker:Dummy";
  return cluster(`${base}; ${lines}`.replaceAll(";", "\n"));
}

/** A promotable clone with these promotion scores on a, b and c. */
export function replicas(
  primary: string,
  scores: readonly (number | string)[],
  agent = "pacemaker:Stateful",
): string {
  const instances = scores.map((score, at) => {
    const name = "abc"[at];
    return `run pg ${name} ${name === primary ? "promoted" : ""}; transient ${name} master-pg=${score}`;
  });
  const clone = `primitive pg ocf:${agent} op monitor interval=10s role=Unpromoted; clone pgs pg meta promotable=true`;
  return [clone, "run db b", ...instances].join(";");
}

/** Returns the state that a controller would have with this status. */
export function controllerOf(status) {
  const isPending = status.resources.flatMap(leavesOf).some(({ pendingAction }) => pendingAction);
  return isPending || atRest(status) !== status ? "S_TRANSITION_ENGINE" : "S_IDLE";
}
