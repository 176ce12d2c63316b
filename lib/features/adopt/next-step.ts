/**
 * Decides the next step of the change from what runs on the nodes, and from nothing else. So it does not matter where an earlier
 * attempt ended, or in which direction it went: the same function goes on from there, or goes back.
 *
 * A step only begins when the previous one is finished on all nodes, so no manager is started while one of the other kind runs. A node
 * that boots in between can start one by itself, but finds the pause on its disk, and is stopped first.
 */
import { listText } from "../../base/list-text.ts";
import { type NodeJob, type NodeReport, otherStack, type Stack } from "./model.ts";
import { stackName } from "./texts.ts";

export type Step =
  /** The new stack runs everywhere, and the cluster is not paused. */
  | { readonly kind: "nothing" }
  /** Nothing has been changed yet: check the cluster, ask, and pause it. */
  | { readonly kind: "begin" }
  | { readonly kind: "refuse"; readonly text: string }
  /** Somebody has ended the pause by hand, but managers must still be stopped: pause the cluster again. */
  | { readonly kind: "pause" }
  | { readonly kind: "instruct"; readonly job: NodeJob; readonly to: readonly number[] }
  /** The new stack runs everywhere: compare what it manages with what ran before, and end the pause. */
  | { readonly kind: "finish" };

/**
 * @param nodes the reports of all nodes of the configuration, by node id
 * @param wasPaused whether the cluster has just been paused, even if no node has that on disk yet
 */
export function nextStep(
  goal: Stack,
  nodes: ReadonlyMap<number, NodeReport>,
  wasPaused: boolean,
): Step {
  const find = (test: (node: NodeReport) => boolean) =>
    [...nodes].flatMap(([id, node]) => (test(node) ? [id] : []));
  const namesOf = (ids: readonly number[]) =>
    listText(ids.map((id) => nodes.get(id)?.name ?? String(id)));
  const changing = find(({ ring, manager }) => ring !== goal || manager !== goal);
  if (!wasPaused && find(({ hasBegun }) => hasBegun).length === 0) {
    if (changing.length === 0) return { kind: "nothing" };
    const others = find(({ manager }) => manager !== otherStack(goal));
    if (others.length === 0) return { kind: "begin" };
    const name = stackName(otherStack(goal));
    const text = `${name}'s Pacemaker must run on all nodes, but does not on ${namesOf(others)}`;
    return { kind: "refuse", text };
  }
  if (changing.length === 0) return { kind: "finish" };
  // If only managers of the new stack are missing, as after a reboot, nothing has to stop.
  const mustStop = find(({ ring, manager }) => ring !== goal || manager === otherStack(goal));
  const acting = find(
    (node) => mustStop.length > 0 && !node.isPaused && node.manager !== undefined,
  );
  if (!wasPaused && acting.length > 0) return { kind: "pause" };
  const steps: readonly (readonly [NodeJob, readonly number[]])[] = [
    // A node that loses its power from here on finds out at its next start that it must leave the resources alone.
    ["await-pause", acting],
    // Not even the new manager may run while corosync is replaced below it.
    [
      "stop-manager",
      find(({ manager, ring }) => manager !== undefined && (manager !== goal || ring !== goal)),
    ],
    ["swap-ring", find(({ ring }) => ring !== goal)],
    ["start-manager", find(({ manager }) => manager === undefined)],
  ];
  for (const [job, to] of steps) if (to.length > 0) return { kind: "instruct", job, to };
  return { kind: "finish" };
}
