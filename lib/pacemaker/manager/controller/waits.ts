/** All that a plan may have to wait for, each with its deadline (ARCHITECTURE.md "Safety rules" 9, 13 and 20). */

import type { Millis } from "../../../base/core.ts";
import { attr, idOf } from "../../../base/xml/node.ts";
import { type CibDoc, sectionOf } from "../../cib/document.ts";
import { isKnownDown } from "../../status/activity.ts";
import type { Hold, HoldReason } from "../../status/holds.ts";
import { historiesOf } from "../../status/unreached.ts";
import type { Context, Timer } from "../context.ts";
import type { Membership } from "../membership.ts";
import { hostOf, remoteStates } from "../remote/state.ts";
import { AbsentManagers } from "./absent-managers.ts";
import { FirstStarts } from "./first-starts.ts";
import { waitFor } from "./held-back.ts";
import { anyResultWithin, InFlight } from "./in-flight.ts";
import { heldResources } from "./input.ts";
import type { Rest } from "./overlap.ts";
import { PendingNodes } from "./pending-nodes.ts";
import { Takeover } from "./takeover.ts";
import { UnseenNodes } from "./unseen-nodes.ts";

/** What the controller knows about its next plan. */
export interface PlanFacts {
  /** Stops do not wait for anything. */
  readonly mustStop: boolean;
  /** A plan is needed, and would be made if no operation were in progress. */
  readonly isNeeded: boolean;
  /** What waits for operations in progress: all, unless plans overlap. */
  readonly rest: Rest | "all" | undefined;
  readonly isComputing: boolean;
  readonly hasFailed: boolean;
  readonly failedDisks: readonly number[];
  /** When `transition-delay` ends. */
  readonly delayedUntil: Millis;
  readonly hasOtherManager: boolean;
  /** The ring has quorum, but its managers have not. */
  readonly hasFewManagers: boolean;
}

export class Waits {
  readonly inFlight = new InFlight();
  readonly absent: AbsentManagers;
  readonly unseen: UnseenNodes;
  readonly starts: FirstStarts;
  readonly pending: PendingNodes;
  readonly takeover: Takeover;
  private readonly context: Context;
  private readonly membership: Membership;
  private readonly overdue: Timer;
  private overdueAt: Millis = 0;
  /** What the last plan has left alone. */
  private leftAlone: readonly Hold[] = [];

  constructor(
    context: Context,
    membership: Membership,
    trigger: (reason: string, cause?: string) => void,
    doc: () => CibDoc,
  ) {
    this.context = context;
    this.membership = membership;
    this.absent = new AbsentManagers(context, membership, trigger);
    this.unseen = new UnseenNodes(context, membership, trigger);
    this.starts = new FirstStarts(context, membership, trigger);
    this.pending = new PendingNodes(context, membership, trigger, doc);
    this.takeover = new Takeover(context, membership, trigger);
    // Every step ends with a look at what can be done.
    this.overdue = context.timer("overdue", () => {});
  }

  /** A membership is synchronised. */
  watch(doc: CibDoc): void {
    this.inFlight.keep(this.membership.members);
    this.absent.watch(doc);
    this.takeover.watch(doc);
    this.unseen.watch(doc);
    this.starts.reset();
    this.pending.watch();
    if (!this.membership.isController) this.leftAlone = [];
  }

  /** Gives up the results that are overdue, and returns whether there were any. There is another step when the next one is. */
  expireResults(doc: CibDoc): boolean {
    const { now } = this.context;
    const hasLost = this.inFlight.expire(now, () => anyResultWithin(doc, this.context.options));
    const next = this.inFlight.operations.reduce((at, one) => Math.min(at, one.dueAt), Infinity);
    if (next !== this.overdueAt && Number.isFinite(next)) this.overdue.set(next - now);
    this.overdueAt = next;
    return hasLost;
  }

  private forOperations({ rest, isNeeded }: PlanFacts): readonly Hold[] {
    if (rest === undefined || (rest === "all" && !isNeeded)) return [];
    const all = [...this.inFlight.awaited].map(
      ([id, at]) => [this.membership.nameOf(id), at] as const,
    );
    const causes = all.filter(([name]) => rest === "all" || rest.nodes.has(name));
    const holds = waitFor(this.context, "operations", new Map(causes.length > 0 ? causes : all));
    if (rest === "all" || rest.resources.length === 0) return holds;
    return holds.map((hold) => ({ ...hold, resources: rest.resources }));
  }

  /** A plan is made from this input. @param abandoned CIB ids of the nodes without a manager */
  planned(doc: CibDoc, input: CibDoc, abandoned: readonly string[]): void {
    const resources = heldResources(input);
    const entries = sectionOf(input.root, "nodes")?.children ?? [];
    const nameOf = (id: string): string => {
      const entry = entries.find((one) => idOf(one) === id);
      return (entry && attr(entry, "uname")) ?? id;
    };
    const unreached = remoteStates(doc).filter(
      (state) => hostOf(doc, idOf(state)) === undefined && !historiesOf(state).every(isKnownDown),
    );
    const nodes = [...abandoned.map(nameOf), ...unreached.map(idOf)];
    // Otherwise, it is a connection in maintenance, which the status shows anyway.
    const hasReason = nodes.length > 0 || attr(input.root, "have-quorum") === "0";
    const reason = nodes.length > 0 ? "blocked" : "doubtful";
    this.leftAlone = hasReason && resources.length > 0 ? [{ reason, nodes, resources }] : [];
  }

  /** Returns what is held back at this moment. */
  holds(facts: PlanFacts): readonly Hold[] {
    const { context, membership } = this;
    const nameOf = (id: number): string => membership.nameOf(id);
    const wait = (reason: HoldReason, deadlines: ReadonlyMap<number, Millis>): readonly Hold[] =>
      waitFor(context, reason, new Map([...deadlines].map(([id, at]) => [nameOf(id), at])));
    const state = (
      reason: HoldReason,
      applies: boolean,
      ids: readonly number[],
    ): readonly Hold[] => (applies ? [{ reason, nodes: ids.map(nameOf) }] : []);
    const lost = [...new Set(this.inFlight.lost.values())];
    const { spared } = this.absent;
    const isDelayed = facts.isNeeded && facts.delayedUntil > context.now;
    const waits = [
      ...(isDelayed ? wait("delay", new Map([[membership.self.nodeId, facts.delayedUntil]])) : []),
      ...wait("manager", this.absent.deadlines),
      ...wait("takeover", this.takeover.holding),
      ...this.forOperations(facts),
    ];
    const unseen = [...this.starts.awaited, ...(facts.mustStop ? [] : this.unseen.awaited)];
    return [
      ...state("other-manager", facts.hasOtherManager, []),
      ...state("few-managers", facts.hasFewManagers, membership.withoutManager),
      ...(facts.mustStop ? [] : waits),
      ...waitFor(context, "unseen", new Map(unseen)),
      ...state("planning", facts.isComputing, [membership.self.nodeId]),
      ...state("no-plan", facts.hasFailed, [membership.self.nodeId]),
      ...this.leftAlone,
      ...state("spared", spared.length > 0, spared),
      ...state("lost", lost.length > 0, lost),
      ...state("disk", facts.failedDisks.length > 0, facts.failedDisks),
    ];
  }
}
