/** Nodes that need a person: those that are lost or off, and those that somebody has set aside. */

import { commandText } from "../../../base/suggested-command.ts";
import { confirmOff, nodeRemedies } from "../../../pacemaker/explain/remedies.ts";
import type { ClusterStatus, NodeState } from "../../../pacemaker/status/state.ts";
import { twiceWarning } from "../../../pacemaker/status/stateless.ts";
import type { Turn } from "../../../pacemaker/status/turns.ts";
import { endOfTurn, turnOf } from "../../../pacemaker/status/turns.ts";
import { ageText, ago, clockAt } from "../ages.ts";
import { nodeWord } from "../node-text.ts";
import { adviceOf } from "../why/options.ts";
import { lossBeforeFencing, type NodePast } from "./node-rows.ts";
import type { Advice, Concern, ConcernKind, NodeRow } from "./snapshot-schema.ts";

/** A node with its column and what happened to it. */
export interface NodeFacts {
  readonly node: NodeState;
  readonly row: NodeRow;
  readonly past: NodePast;
}

const startOn = (name: string, when: string): Advice => ({
  command: "crm cluster start",
  note: `${when}, on ${name}:`,
});

const about = (row: NodeRow, finding: ConcernKind) => ({
  id: `node ${row.id}`,
  finding,
  subjects: [row.id],
  title: `${row.id} is ${nodeWord(row)}`,
});

const AFTER_BOOT = "If it is up and does not rejoin";

function silent(status: ClusterStatus, { node, row }: NodeFacts): Concern {
  const { id, since, isReachable } = row;
  const common = {
    ...about(row, node.unclean ? "node-unclean" : "node-offline"),
    mark: "silent",
  } as const;
  const loss =
    since === undefined ? "It does not respond" : `It stopped responding at ${clockAt(since)}`;
  if (!isReachable && !(status.quorate && node.unclean)) {
    const text = status.quorate
      ? `${loss}, and did not shut down cleanly. Check its power and its network.${twiceWarning(status)}`
      : `${loss}, and may still run services. Check the network between the nodes, and its power.`;
    return { ...common, text, advice: [startOn(id, AFTER_BOOT)] };
  }
  const fence = {
    command: commandText({ words: ["crm", "node", "fence", id] }),
    note: "To fence it now:",
  };
  const canFence = status.options.fencingEnabled && status.fencingPossible;
  const state = isReachable
    ? "It responds, but must be fenced"
    : `${loss}, and may still run services`;
  return {
    ...common,
    text: `${state}. Its services start elsewhere once it is fenced.`,
    // The cluster refuses a confirmation for a node that it can still see.
    advice: [...(canFence ? [fence] : []), ...(isReachable ? [] : [adviceOf(confirmOff(id))])],
  };
}

function off({ row, past }: NodeFacts): Concern {
  const { id } = row;
  const { fenced, isSwitchedOff } = past;
  const lost = lossBeforeFencing(past);
  const isLost = lost !== undefined && fenced !== undefined;
  const fencing = fenced === undefined ? "It was fenced." : `It was fenced at ${clockAt(fenced)}.`;
  const story = isLost
    ? `It was lost at ${clockAt(lost)}, and fenced ${fenced - lost < 1000 ? "at once" : `${ageText(fenced - lost)} later`}. Check its power, its network and its log.`
    : fencing;
  const power = {
    command: commandText({ words: ["stonith_admin", "--unfence", id] }),
    note: "After the repair, power it on:",
  };
  return {
    ...about(row, "node-offline"),
    mark: "off",
    text: story,
    advice: [...(isSwitchedOff === true ? [power] : []), startOn(id, AFTER_BOOT)],
  };
}

function stopped({ row, past }: NodeFacts): Concern {
  const { left = 0, lost = 0, joined = 0 } = past;
  const hasLeft = left > Math.max(lost, joined);
  return {
    ...about(row, "node-offline"),
    mark: hasLeft ? "by-hand" : "attention",
    text: hasLeft
      ? `It left the cluster with a clean shutdown ${ago(left)} ago.`
      : "It has not joined the cluster. Check its power and its network.",
    advice: [startOn(row.id, "To bring it online")],
  };
}

/** Standby and maintenance. */
function setAside(
  status: ClusterStatus,
  { node, row, past }: NodeFacts,
  state: "standby" | "maintenance",
): Concern {
  const isEmpty = node.running.every(({ fenceDevice }) => fenceDevice);
  const standby = isEmpty ? "It runs no services." : "Some services are still active there.";
  const effect = state === "standby" ? standby : "Its services are not monitored or recovered.";
  const who =
    past.set === undefined || past.setBy === undefined || past.setBy === ""
      ? ""
      : ` Set by ${past.setBy} ${ago(past.set)} ago.`;
  const [remedy] = nodeRemedies({ status }, state, node);
  const command = remedy?.command;
  return {
    ...about(row, `node-in-${state}`),
    mark: node.standbyOnFail ? "failed" : "by-hand",
    text: effect + who,
    advice: command === undefined ? [] : [{ command, note: `To end the ${state}:` }],
  };
}

/** `quorate maintain` needs a person only at the steps that have no deadline. */
function inTurn({ row }: NodeFacts, { step, cause, until }: Turn): Concern | undefined {
  if (until !== undefined) return undefined;
  const command = commandText({ words: endOfTurn(row.id).words });
  const isStopped = step === "stopped";
  return {
    ...about(row, isStopped ? "maintain-stopped" : "node-in-standby"),
    mark: isStopped ? "failed" : "by-hand",
    title: `quorate maintain has ${isStopped ? "stopped at" : "drained"} ${row.id}`,
    text: `${cause === undefined ? "" : `Cause: ${cause}. `}The other hosts wait until it is back.`,
    advice: [
      { command, note: isStopped ? "After the repair:" : "When the work on it is finished:" },
    ],
  };
}

/** Returns what a node needs; undefined if it is well, or if it only needs a moment. */
export function nodeConcern(status: ClusterStatus, facts: NodeFacts): Concern | undefined {
  const { condition } = facts.row;
  // The connections of remote and guest nodes are resources, and tell why they do not run.
  const isMember = facts.node.kind === "member";
  const turn = turnOf(facts.node, status.now);
  if (turn !== undefined && /^(online|standby|stopped)$/.test(condition))
    return inTurn(facts, turn);
  switch (condition) {
    case "silent":
      return silent(status, facts);
    case "off":
      return off(facts);
    case "stopped":
      return isMember ? stopped(facts) : undefined;
    case "standby":
    case "maintenance":
      return setAside(status, facts, condition);
    default:
      return undefined;
  }
}
