/** What `quorate adopt` says while it works. */

import { listText } from "../../base/list-text.ts";
import { ADOPT_LOG_FILE } from "../../pacemaker/cib/adoption-mark.ts";
import { type NodeJob, otherStack, type Stack } from "./model.ts";

/** Returns the command that leads to this stack. */
export function commandFor(goal: Stack): string {
  return goal === "quorate" ? "quorate adopt" : "quorate adopt --back";
}

/** Returns what a stack is called in sentences. */
export function stackName(stack: Stack): string {
  return stack === "quorate" ? "Quorate" : "the original";
}

export function jobText(job: NodeJob, goal: Stack): string {
  switch (job) {
    case "start-ring":
      return "Starting corosync";
    case "await-pause":
      return "Waiting until every node has this on its disk";
    case "stop-manager":
      return "Stopping Pacemaker on all nodes; the services keep running";
    case "swap-ring":
      return `Replacing corosync with ${stackName(goal)}'s on all nodes`;
    case "start-manager":
      return `Starting ${stackName(goal)}'s Pacemaker on all nodes`;
  }
}

const PAUSED =
  "The cluster is still in maintenance mode: what runs keeps running, nothing is watched, and fencing is off.";
export const HELD =
  "Each service is still in maintenance: what runs keeps running, and is not watched. Fencing is as before.";

/** Returns the state of a cluster that is still paused or held, and the commands for both ways out. */
export function pausedAdvice(goal: Stack, state = PAUSED): string {
  return (
    `${state}\n` +
    `The change is tried again in the background, also after a reboot; ${ADOPT_LOG_FILE} shows how far it is.\n` +
    `To watch it, run on every node: ${commandFor(goal)}\n` +
    `To go back, run on every node:  ${commandFor(otherStack(goal))}`
  );
}

/** Returns what is about to happen, for the people who must agree. */
export function descriptionOf(
  goal: Stack,
  nodes: readonly string[],
  services: readonly string[],
): string {
  const [from, to] = [stackName(otherStack(goal)), stackName(goal)];
  const kept = services.length === 0 ? "no service runs now" : listText(services, 10);
  return `On ${listText(nodes)}, ${from}'s corosync and Pacemaker are replaced with ${to}'s:
  1. Maintenance mode comes on, and fencing goes off.
  2. Pacemaker stops on all nodes. The services keep running: ${kept}.
  3. corosync and then Pacemaker start again, with the same configuration.
  4. If the same services run as before, fencing and normal operation come back.
This takes about a minute. Nothing is watched meanwhile: a service that fails stays down, and a lost node is not fenced.`;
}

/** @param changes what is different from before, although normal operation is back */
export function finishedText(goal: Stack, changes: readonly string[]): string {
  const name = goal === "quorate" ? "Quorate" : "The original";
  const back = `\`${commandFor(otherStack(goal))}\` on every node returns to ${stackName(otherStack(goal))}.`;
  const result = `${name} manages the cluster. Fencing and maintenance mode are as before.`;
  return [result, ...changes.map((text) => `Different from before: ${text}`), back].join("\n");
}

/** Returns what to do if services have changed during the maintenance. */
export function recoveryHint(goal: Stack): string {
  return `to accept this, and have the cluster start what is stopped, run \`${commandFor(goal)} --recover\` on every node`;
}

/** Returns what to do if the cluster would stop or move services. */
export function acceptanceHint(goal: Stack): string {
  return `to accept this, run \`${commandFor(goal)} --force\` on every node`;
}

export function unconnectedText(node: string): string {
  return `${node} is not connected, so nobody knows what runs there; repair that, and run \`crm_resource --cleanup --resource ${node}\``;
}
