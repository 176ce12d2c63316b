/**
 * Nodes on this ring whose manager is missing (ARCHITECTURE.md "Safety rules" 9). Each manager gets a limited time to return;
 * after that, its node counts as unclean, and nothing that may run there is moved.
 */

import type { Millis } from "../../../base/core.ts";
import { attr, idOf } from "../../../base/xml/node.ts";
import { type CibDoc, sectionOf } from "../../cib/document.ts";
import { historiesOf } from "../../status/unreached.ts";
import { runsNothing } from "../activity.ts";
import type { VotesKnown } from "../api.ts";
import { type NodeName, nodeState } from "../cib/status.ts";
import type { Context, Timer } from "../context.ts";
import type { Membership } from "../membership.ts";
import { votesOf } from "../votes.ts";
import { FormerManagers } from "./former-managers.ts";

/** How long the cluster waits for a manager that died while its node stayed on the ring. */
export const MANAGER_RETURN_MS = 20_000;
/**
 * Some power switches report success a few seconds before the power is off. A node that was on the ring again in the meantime, without
 * a manager that could prove a new boot, may still be running its resources.
 */
const EARLY_REPORT_MS = 5000;

export class AbsentManagers {
  private readonly context: Context;
  private readonly membership: Membership;
  /** Nodes whose manager may still return, and until when. */
  private readonly awaited = new Map<number, number>();
  /** When nodes were reported off; undefined stands for those that nobody has seen since the cluster started. */
  private readonly offAt = new Map<number | undefined, Millis>();
  /** Nodes that are on the ring again, too soon after that, and until when they are doubtful. */
  private doubtful = new Map<number, Millis>();
  /** Nodes whose manager did not return in time. */
  private givenUp: readonly number[] = [];
  private readonly former: FormerManagers;
  /** Nodes whose resources were taken over while they were not on the ring. */
  private readonly writtenOff = new Set<number>();
  /** What `recordVoters` has sent last. */
  private recorded = "";
  /** Nodes that ran nothing when their manager was lost. */
  private idle: readonly number[] = [];
  /** Those of them that the last plan did not fence. */
  spared: readonly number[] = [];
  private isFencing = false;
  /** Nodes that had no manager before, either; for the log. */
  private voters: readonly number[] = [];
  private readonly deadline: Timer;

  constructor(context: Context, membership: Membership, trigger: (reason: string) => void) {
    this.context = context;
    this.membership = membership;
    this.former = new FormerManagers(context, membership);
    this.deadline = context.timer("managers", () => {
      if (this.giveUp()) trigger("Manager lost");
    });
  }

  /** Managers that may still return, and until when; meanwhile, only urgent stops and probes are carried out. */
  get deadlines(): ReadonlyMap<number, Millis> {
    const awaited = [...this.awaited].filter(([id]) => !this.spared.includes(id));
    return new Map([...this.doubtful, ...awaited]);
  }

  private get missing(): readonly number[] {
    return [...this.givenUp, ...this.awaited.keys()];
  }

  /** Returns the CIB ids of the nodes where resources may run without a manager; these must not be moved. */
  abandoned(doc: CibDoc): readonly string[] {
    return [...new Set(this.missing.flatMap((id) => this.suspects(doc, id)))];
  }

  private cibName(nodeId: number): NodeName {
    return this.context.cibName(nodeId, this.membership.nameOf(nodeId));
  }

  /** Returns the CIB ids of the nodes that this ring member may be, if they may run resources. */
  private suspects(doc: CibDoc, nodeId: number): readonly string[] {
    if (this.writtenOff.has(nodeId) && !this.context.options.fencingEnabled) return [];
    const former = this.former.all(doc);
    // With the plugin stack, the CIB has no ring ids.
    const isAnyone =
      this.context.config.form === "legacy" && this.membership.uname(nodeId) === undefined;
    const candidates = isAnyone
      ? former.filter((name) => this.membership.nodeIdOf(name) === undefined)
      : [this.cibName(nodeId).id];
    return candidates.filter((id) => {
      const state = nodeState(doc, id);
      return state === undefined ? former.includes(id) : attr(state, "expected") !== "down";
    });
  }

  /** A plan with quorum takes over what ran on the nodes that have left the ring. If only their corosync returns, that stays so. */
  tookOver(): void {
    const { names, ringMembers } = this.membership;
    for (const [id] of names) if (!ringMembers.includes(id)) this.writtenOff.add(id);
  }

  /**
   * Records as down the configured nodes that only give their vote, so that they are neither fenced nor shown as unclean. Returns true
   * while that is under way.
   */
  recordVoters(doc: CibDoc): boolean {
    const entries = sectionOf(doc.root, "nodes")?.children ?? [];
    const names = this.givenUp.flatMap((nodeId) => {
      const { id } = this.cibName(nodeId);
      const entry = entries.find((one) => idOf(one) === id);
      const state = nodeState(doc, id);
      const isDown = state !== undefined && attr(state, "expected") === "down";
      const isVoter = entry !== undefined && !isDown && this.suspects(doc, nodeId).length === 0;
      return isVoter ? [this.membership.uname(nodeId) ?? attr(entry, "uname") ?? id] : [];
    });
    const { label } = this.membership;
    const now = this.context.epoch();
    const text = `${label} ${names.join(" ")}`;
    if (text !== this.recorded) {
      for (const node of names) this.context.multicast({ kind: "node-off", label, node, now });
    }
    this.recorded = text;
    return names.length > 0;
  }

  /**
   * Decides which nodes the next plan does not fence: those that run nothing, if quorum would be lost without them. Fencing them would
   * stop all services, and free none. They are fenced once their votes are not needed any more.
   */
  spare(doc: CibDoc, { votes, neededVotes = 0, hasDevice }: VotesKnown): readonly NodeName[] {
    const unclean = this.missing.filter((id) => this.suspects(doc, id).length > 0);
    const others = this.membership.ringMembers.filter((id) => !unclean.includes(id));
    const left = votesOf(others, votes);
    const isNeeded =
      left < neededVotes && hasDevice !== true && this.context.options.noQuorumPolicy !== "ignore";
    const isSpared = isNeeded && this.context.options.fencingEnabled;
    this.spared = isSpared ? unclean.filter((id) => this.idle.includes(id)) : [];
    return this.spared.map((id) => this.cibName(id));
  }

  /**
   * A membership is synchronised: checks which managers are missing, except those that left cleanly. Nodes that are not known
   * count as missing, too, since they may be running resources.
   */
  watch(doc: CibDoc): void {
    this.isFencing = this.context.options.fencingEnabled;
    const missing = this.membership.withoutManager.filter((id) => {
      const uname = this.membership.uname(id);
      if (uname === undefined) return true;
      const state = nodeState(doc, this.context.cibName(id, uname).id);
      return state === undefined || attr(state, "expected") !== "down";
    });
    this.former.update(doc);
    for (const id of this.membership.members) this.writtenOff.delete(id);
    const isIdle = (id: number): boolean =>
      this.idle.includes(id) ||
      runsNothing(historiesOf(nodeState(doc, this.cibName(id).id)), this.context.settings);
    this.idle = missing.filter(isIdle);
    this.voters = missing.filter((id) => this.suspects(doc, id).length === 0);
    this.givenUp = this.givenUp.filter((id) => missing.includes(id));
    for (const id of [...this.awaited.keys()]) if (!missing.includes(id)) this.awaited.delete(id);
    for (const id of missing) {
      if (this.givenUp.includes(id) || this.awaited.has(id)) continue;
      this.awaited.set(id, this.context.now + MANAGER_RETURN_MS);
    }
    this.doubtful = new Map(
      this.membership.withoutManager.flatMap((id) => {
        const known = this.membership.uname(id) === undefined ? undefined : id;
        const until = (this.offAt.get(known) ?? Number.NEGATIVE_INFINITY) + EARLY_REPORT_MS;
        return until > this.context.now ? [[id, until] as const] : [];
      }),
    );
    this.arm();
  }

  private arm(): void {
    if (this.awaited.size + this.doubtful.size === 0) this.deadline.cancel();
    else {
      const next = Math.min(...this.awaited.values(), ...this.doubtful.values());
      this.deadline.set(Math.max(0, next - this.context.now));
    }
  }

  /** A node without a manager is off: nothing runs there. */
  confirmedOff(nodeId: number | undefined): void {
    this.offAt.set(nodeId, this.context.now);
    if (nodeId === undefined) return;
    this.givenUp = this.givenUp.filter((id) => id !== nodeId);
    this.awaited.delete(nodeId);
    this.arm();
  }

  /** Gives up the managers that did not return in time; returns whether anything has changed. */
  private giveUp(): boolean {
    const isDue = ([, at]: readonly [number, Millis]) => at <= this.context.now;
    const due = [...this.awaited].filter(isDue).map(([id]) => id);
    for (const id of due) this.awaited.delete(id);
    const settled = [...this.doubtful].filter(isDue);
    for (const [id] of settled) this.doubtful.delete(id);
    this.arm();
    if (due.length === 0) return settled.length > 0;
    this.givenUp = [...this.givenUp, ...due].sort((a, b) => a - b);
    const names = due.map((id) => this.membership.nameOf(id)).join(" ");
    if (due.every((id) => this.voters.includes(id))) {
      this.context.log("notice", `pacemakerd does not run on ${names}: only its vote counts`);
      return true;
    }
    const fate = due.every((id) => this.spared.includes(id))
      ? "the node is fenced when quorum does not need its vote"
      : "the node must be fenced";
    this.context.log(
      "warning",
      `pacemakerd on ${names} did not come back: ` +
        (this.isFencing ? fate : "its resources are left where they are"),
    );
    return true;
  }
}
