/** What the page tells of nodes that need a person: those that are lost or off, and those that somebody has set aside. */

import { commandText } from "../../../base/suggested-command.ts";
import type { ClusterStatus, NodeState } from "../../../pacemaker/status/state.ts";
import type { Turn } from "../../../pacemaker/status/turns.ts";
import { turnOf } from "../../../pacemaker/status/turns.ts";
import { ageText, ago, clockAt, literally } from "../ages.ts";
import { nodeWord } from "../node-text.ts";
import { lossBeforeFencing, type NodePast } from "./node-rows.ts";
import type { ConcernKind, NodeRow } from "./snapshot-schema.ts";
import type { ToldConcern } from "./told-concerns.ts";

/** A node with its column and what happened to it. */
export interface NodeFacts {
  readonly node: NodeState;
  readonly row: NodeRow;
  readonly past: NodePast;
}

const about = (row: NodeRow, finding: ConcernKind) => ({
  id: `node ${row.id}`,
  finding,
  subjects: [row.id],
  title: `${row.id} is ${nodeWord(row)}`,
});

function silent(status: ClusterStatus, { node, row }: NodeFacts): ToldConcern {
  const { since, isReachable } = row;
  const common = {
    ...about(row, node.unclean ? "node-unclean" : "node-offline"),
    mark: "silent",
  } as const;
  const loss =
    since === undefined ? "It does not respond" : `It stopped responding at ${clockAt(since)}`;
  if (!isReachable && !(status.quorate && node.unclean)) {
    const text = status.quorate
      ? `${loss}, and did not shut down cleanly.`
      : `${loss}, and may still run services.`;
    return { ...common, text };
  }
  const state = isReachable
    ? "It responds, but must be fenced"
    : `${loss}, and may still run services`;
  return {
    ...common,
    text: `${state}. Its services start elsewhere once it is fenced.`,
  };
}

function off({ row, past }: NodeFacts): ToldConcern {
  const { id } = row;
  const { fenced, isSwitchedOff } = past;
  const lost = lossBeforeFencing(past);
  const isLost = lost !== undefined && fenced !== undefined;
  const fencing = fenced === undefined ? "It was fenced." : `It was fenced at ${clockAt(fenced)}.`;
  const story = isLost
    ? `It was lost at ${clockAt(lost)}, and fenced ${fenced - lost < 1000 ? "at once" : `${ageText(fenced - lost)} later`}.`
    : fencing;
  const unfence = commandText({ words: ["stonith_admin", "--unfence", id] });
  const power =
    isSwitchedOff === true
      ? ` It stays off until it is powered on, as with "${literally(unfence)}".`
      : "";
  return {
    ...about(row, "node-offline"),
    mark: "off",
    text: story + power,
  };
}

function stopped({ row, past }: NodeFacts): ToldConcern {
  const { left = 0, lost = 0, joined = 0 } = past;
  const hasLeft = left > Math.max(lost, joined);
  return {
    ...about(row, "node-offline"),
    mark: hasLeft ? "by-hand" : "attention",
    text: hasLeft
      ? `It left the cluster with a clean shutdown ${ago(left)} ago.`
      : "It has not joined the cluster.",
  };
}

/** Standby and maintenance. */
function setAside({ node, row, past }: NodeFacts, state: "standby" | "maintenance"): ToldConcern {
  const isEmpty = node.running.every(({ fenceDevice }) => fenceDevice);
  const standby = isEmpty ? "It runs no services." : "Some services are still active there.";
  const effect = state === "standby" ? standby : "Its services are not monitored or recovered.";
  const who =
    past.set === undefined || past.setBy === undefined || past.setBy === ""
      ? ""
      : ` Set by ${past.setBy} ${ago(past.set)} ago.`;
  return {
    ...about(row, `node-in-${state}`),
    mark: node.standbyOnFail ? "failed" : "by-hand",
    text: effect + who,
  };
}

/** `quorate maintain` needs a person only at the steps that have no deadline. */
function inTurn({ row }: NodeFacts, { step, cause, until }: Turn): ToldConcern | undefined {
  if (until !== undefined) return undefined;
  const isStopped = step === "stopped";
  return {
    ...about(row, isStopped ? "maintain-stopped" : "node-in-standby"),
    mark: isStopped ? "failed" : "by-hand",
    title: `quorate maintain has ${isStopped ? "stopped at" : "drained"} ${row.id}`,
    text: `${cause === undefined ? "" : `Cause: ${cause}. `}The other hosts wait until it is back.`,
  };
}

/** Returns what a node needs; undefined if it is well, or if it only needs a moment. */
export function nodeConcern(status: ClusterStatus, facts: NodeFacts): ToldConcern | undefined {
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
      return setAside(facts, condition);
    default:
      return undefined;
  }
}
