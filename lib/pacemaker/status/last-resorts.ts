/** How a cluster goes on without nodes that are off for good (docs/recovery.md). */
import { dangers } from "../../base/suggested-command.ts";
import type { ClusterStatus, NodeState } from "./state.ts";

/** A command that overrides a safeguard. */
export interface RiskyCommand {
  readonly words: readonly string[];
  readonly danger: string;
}

export const confirmation = (node: string): RiskyCommand => ({
  words: ["stonith_admin", "--confirm", node],
  danger: dangers.confirm(node),
});

/** Returns the nodes whose votes a part without quorum lacks. */
export const absentVoters = ({ nodes }: ClusterStatus): readonly NodeState[] =>
  nodes.filter(({ online, kind }) => !online && kind === "member");

/** Returns what gives quorum to the last surviving nodes. It assumes one vote each; corosync refuses a number below the votes present. */
export function goOnAlone(status: ClusterStatus): readonly RiskyCommand[] {
  const votes = status.nodes.filter(({ online, kind }) => online && kind === "member").length;
  return [
    ...absentVoters(status).flatMap(({ name, unclean }) => (unclean ? confirmation(name) : [])),
    { words: ["corosync-quorumtool", "-e", String(Math.max(1, votes))], danger: dangers.noQuorum },
  ];
}
