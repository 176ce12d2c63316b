/** Log lines of the ring in both wordings: corosync 1.4's for the legacy form of corosync.conf, otherwise 3.x's. */
import type { LogLevel } from "../../base/core.ts";
import { without } from "./membership.ts";
import type { RingState } from "./ring-state.ts";
import { ringText } from "./sequence.ts";

interface Line {
  readonly level: LogLevel;
  readonly text: string;
}

function legacy(ring: RingState): boolean {
  return ring.config.logForm === "legacy";
}

/** Returns the line about a lost token. */
export function processorFailedLine(ring: RingState): string {
  const { tokenMs, consensusMs } = ring.timers;
  if (legacy(ring)) return "A processor failed, forming new configuration.";
  return (
    `A processor failed, forming new configuration: token timed out (${tokenMs}ms), ` +
    `waiting ${consensusMs}ms for consensus.`
  );
}

/** Returns the lines about a new membership. */
export function membershipLine(
  ring: RingState,
  joined: readonly number[],
  left: readonly number[],
): readonly Line[] {
  if (legacy(ring)) {
    const text = "A processor joined or left the membership and a new membership was formed.";
    return [{ level: "notice", text }];
  }
  const list = (word: string, ids: readonly number[]): string =>
    ids.length === 0 ? "" : ` ${word}: ${ids.join(" ")}`;
  const changes = `${list("joined", joined)}${list("left", left)}`;
  const lines: Line[] = [
    {
      level: "notice",
      text: `A new membership (${ringText(ring.ringId)}) was formed. Members${changes}`,
    },
  ];
  const failed = without(left, ring.leftCleanly);
  if (failed.length > 0) {
    const text = `Failed to receive the leave message. failed: ${failed.join(" ")}`;
    lines.push({ level: "notice", text });
  }
  return lines;
}

function nodeText(ring: RingState, id: number): string {
  const address = ring.config.addressOf?.(id);
  return address === undefined ? `Node ${id}` : `Node ${id} (${address})`;
}

/** Returns the warning about a member that asks again for a message that we have retransmitted. */
export function resentInVainLine(ring: RingState, id: number): string {
  return (
    `${nodeText(ring, id)} still misses messages that this node has retransmitted; other members now send them too. ` +
    "Check the network and firewall between the two nodes."
  );
}

/** Returns the warning about a node that sends messages but never agrees, and so is ignored. */
export function unresponsiveLine(ring: RingState, id: number): string {
  return (
    `${nodeText(ring, id)} sends messages but does not respond to ours; continuing without it until it does. ` +
    "It may not hear this node, or one of the two may not reach a third node: corosync-cfgtool -s on each node shows which link is down."
  );
}

/** Returns the warning about a node that was left out, because it held up the ring. */
export function badLinkLine(ring: RingState, id: number, waitMs: number): string {
  return (
    `${nodeText(ring, id)} answers, but messages do not get through its link; continuing without it for ${Math.round(waitMs / 1000)} s. ` +
    "The link may be too slow, or lose large packets."
  );
}

/** Returns the warning that the token is late. */
export function tokenWarningLine(ring: RingState): string {
  const waited = Math.trunc((ring.timers.tokenMs * ring.timers.tokenWarningPercent) / 100);
  return `Token has not been received in ${waited} ms `;
}

/** Returns the line about a pause of this process. */
export function pauseLine(pausedMs: number): string {
  return `Process pause detected for ${Math.trunc(pausedMs)} ms, flushing membership messages.`;
}

export function interfaceLine(up: boolean, address: string): string {
  return up ? `The network interface [${address}] is now up.` : "The network interface is down.";
}
