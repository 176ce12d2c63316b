/** Lets a scenario happen to copies of the CIB, one for each part of the cluster that stays together. */

import type { Millis } from "../../base/core.ts";
import { CrmError } from "../../base/error.ts";
import { Exit } from "../../base/exit.ts";
import type { Instant } from "../../base/time/instant.ts";
import type { LossTimers } from "../../corosync/failover.ts";
import { totalMs } from "../../corosync/failover.ts";
import type { CibDoc } from "../../pacemaker/cib/document.ts";
import { optionsOf } from "../../pacemaker/manager/values/settings.ts";
import { otherSideStops } from "../../pacemaker/manager/values/votes.ts";
import type { Consequence } from "../../pacemaker/simulate/consequences.ts";
import type { DurationOf } from "../../pacemaker/simulate/timetable.ts";
import type { ClusterStatus } from "../../pacemaker/status/state.ts";
import { readStatus } from "../../pacemaker/status/status.ts";
import { leavesOf } from "../../pacemaker/status/tree.ts";
import { type Layout, layoutOf } from "../../pacemaker/view/layout.ts";
import { seenChange } from "./changes.ts";
import { injectedFailure } from "./operations.ts";
import type { Scenario } from "./scenario.ts";
import { outcomeOf, type SideOutcome, type SideQuestion } from "./side.ts";
import { takeoverSteps } from "./timing.ts";
import { type SideVotes, type VoteFacts, votesLater, votesOf } from "./votes.ts";

export interface WhatIfFacts {
  /** With the current schema. */
  readonly doc: CibDoc;
  readonly now: Instant;
  readonly votes: VoteFacts;
  /** The nodes on the ring, also those that only vote. */
  readonly members?: readonly string[];
  readonly timers: LossTimers;
  readonly durationOf: DurationOf;
}

/** Nodes that stay together, and what they do. */
export interface Side {
  readonly nodes: readonly string[];
  readonly votes: SideVotes;
  readonly isQuorate: boolean;
  readonly outcome: SideOutcome;
  readonly after: Layout;
  readonly changes: readonly Consequence[];
}

export class Forecast {
  readonly status: ClusterStatus;
  /** Nodes that are members of the ring now. */
  readonly members: readonly string[];
  readonly before: Layout;
  readonly facts: WhatIfFacts;
  readonly scenario: Scenario;
  /** Failures, as crm_simulate injects them. */
  readonly operations: string[] = [];
  /** How long the monitors can take to notice the failures. */
  failureNoticeMs = 0;

  constructor(facts: WhatIfFacts, scenario: Scenario, status = readStatus(facts.doc, facts.now)) {
    this.facts = facts;
    this.scenario = scenario;
    this.status = status;
    const nodes = this.status.nodes.filter(({ kind }) => kind === "member");
    this.members = nodes.filter(({ online }) => online).map(({ name }) => name);
    this.before = layoutOf(
      this.status,
      this.status.nodes.map(({ name }) => name),
    );
    for (const name of [...scenario.dead, ...scenario.standby, ...scenario.apart]) {
      if (this.members.includes(name)) continue;
      throw new CrmError(`${name} is not a node that is online`, Exit.noSuch);
    }
    for (const failure of scenario.failures) {
      const found = injectedFailure(this.status, failure);
      if (found === undefined) {
        const text = `nobody would notice if ${failure.resource} failed: it is not running, or has no monitor operation`;
        throw new CrmError(text, Exit.noSuch);
      }
      this.operations.push(...found.operations);
      this.failureNoticeMs = Math.max(this.failureNoticeMs, found.noticeMs);
    }
  }

  /** All nodes are cut off, as by a dead switch, so that none reaches another one or the quorum device. */
  get isEachAlone(): boolean {
    const { dead, apart } = this.scenario;
    return (
      apart.length > 0 && this.members.every((name) => apart.includes(name) || dead.includes(name))
    );
  }

  /** Returns the parts of the cluster, the one that goes on first. */
  sides(): readonly Side[] {
    const { dead, apart } = this.scenario;
    const alive = this.members.filter((name) => !dead.includes(name));
    const halves = [
      alive.filter((name) => !apart.includes(name)),
      alive.filter((name) => apart.includes(name)),
    ].filter((nodes) => nodes.length > 0);
    const parts = this.isEachAlone ? alive.map((name) => [name]) : halves;
    const sides = parts.map((nodes) => {
      const others = alive.filter((name) => !nodes.includes(name));
      return this.side(nodes, others);
    });
    return sides.toSorted((a, b) => Number(b.isQuorate) - Number(a.isQuorate));
  }

  /** Returns the votes of nodes that stay together. Nodes that only vote are never set apart. */
  votesOfSide(nodes: readonly string[], others: readonly string[]): SideVotes {
    const { members = [] } = this.facts;
    const votes = this.isEachAlone ? { ...this.facts.votes, device: undefined } : this.facts.votes;
    const voters = members.filter((name) => !this.members.includes(name));
    const ring = [...this.members, ...voters];
    return nodes.some((name) => this.scenario.apart.includes(name))
      ? votesOf(votes, ring, nodes, [...others, ...voters])
      : votesOf(votes, ring, [...nodes, ...voters], others);
  }

  questionOf(nodes: readonly string[], votes: SideVotes): SideQuestion {
    const { doc, now, durationOf } = this.facts;
    const isQuorate = votes.isQuorate && !this.scenario.isQuorumLost;
    const lost = this.members.filter((name) => !nodes.includes(name));
    const dc = this.status.dc?.name ?? "";
    return {
      doc,
      now,
      lost,
      isQuorate,
      durationOf,
      lossMs: this.lossMs,
      operations: this.operations,
      isQuorumUnique: this.isUnique(votes),
      standby: this.scenario.standby.filter((name) => nodes.includes(name)),
      controller: nodes.includes(dc) ? dc : (nodes[0] ?? ""),
    };
  }

  private side(nodes: readonly string[], others: readonly string[]): Side {
    const votes = this.votesOfSide(nodes, others);
    const question = this.questionOf(nodes, votes);
    const { lost, isQuorate } = question;
    const outcome = outcomeOf(question);
    const awaitsStops = isQuorate && this.isUnique(votes);
    const noticeOf = (isFenced: boolean): Millis =>
      Math.max(this.failureNoticeMs, this.lossNoticeMs(lost, awaitsStops && !isFenced));
    const fences = this.status.options.fencingEnabled && this.status.fencingPossible;
    const [usualMs, statelessMs] = [noticeOf(fences), noticeOf(false)];
    const stateless = new Set(
      this.status.resources.flatMap(leavesOf).flatMap((one) => (one.stateless ? one.name : [])),
    );
    const failing = this.scenario.failures.map(({ resource }) => resource);
    const seen = (change: Consequence): Consequence | undefined => {
      const noticeMs = stateless.has(change.resource ?? "") ? statelessMs : usualMs;
      return seenChange(change, { before: this.before, lost, failing, noticeMs });
    };
    return {
      nodes,
      votes,
      isQuorate,
      outcome,
      after: layoutOf(outcome.status, this.reachable(nodes)),
      changes: outcome.changes.flatMap((change) => seen(change) ?? []),
    };
  }

  /** Returns these nodes, and all remote nodes: whoever runs their connections runs what is on them. */
  private reachable(nodes: readonly string[]): readonly string[] {
    const remote = this.status.nodes.filter(({ kind }) => kind !== "member");
    return [...nodes, ...remote.map(({ name }) => name)];
  }

  private get lossMs(): Millis {
    return this.facts.timers.tokenMs + this.facts.timers.consensusMs;
  }

  private isUnique({ needed }: SideVotes): boolean {
    return otherSideStops({ neededVotes: needed, expectedVotes: this.facts.votes.expected });
  }

  /** Returns how long it takes until the rest of the cluster begins to act for lost nodes. */
  private lossNoticeMs(lost: readonly string[], awaitsStops: boolean): Millis {
    if (lost.length === 0) return 0;
    const { timers, doc, now } = this.facts;
    // The quorum device waits only for a node that has fallen silent.
    const heartbeatMs = this.scenario.dead.length > 0 ? timers.heartbeatMs : undefined;
    return totalMs(takeoverSteps({ ...timers, heartbeatMs }, optionsOf(doc, now), awaitsStops, 0));
  }

  /** Returns what is left of a side with several nodes if one of them dies later. */
  afterAnother(side: Side, node: string): { readonly isQuorate: boolean; readonly after: Layout } {
    const { now, durationOf, votes } = this.facts;
    const rest = side.nodes.filter((name) => name !== node);
    const { isQuorate } = votesOf(votesLater(votes, side.votes), side.nodes, rest);
    const { status } = outcomeOf({
      doc: side.outcome.doc,
      now,
      lost: [node],
      standby: [],
      operations: [],
      controller: rest[0] ?? "",
      isQuorate,
      durationOf,
      lossMs: this.lossMs,
      isQuorumUnique: this.isUnique(side.votes),
    });
    return { isQuorate, after: layoutOf(status, this.reachable(rest)) };
  }
}
