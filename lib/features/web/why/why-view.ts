/** Makes what the screen "Why" shows from the explanations of everything that a name stands for. */

import { commandText } from "../../../base/suggested-command.ts";
import type { Instant } from "../../../base/time/instant.ts";
import { constraintScore } from "../../../diagnosis/explain/explain.ts";
import type { Explanation } from "../../../diagnosis/explain/explanation.ts";
import { saidLines } from "../../../diagnosis/explain/failures.ts";
import { Takeovers } from "../../../diagnosis/explain/takeovers.ts";
import { failureText, type Wording } from "../../../diagnosis/explain/text/causes.ts";
import type { PastFailure } from "../../../diagnosis/forecast/past-failure.ts";
import type { HistoryEntry } from "../../../pacemaker/history/record.ts";
import type { Schedule } from "../../../pacemaker/scheduler/schedule.ts";
import {
  healthText,
  serviceHealth,
  serviceOf,
  serviceParts,
} from "../../../pacemaker/status/services.ts";
import type { ClusterStatus, ResourceState } from "../../../pacemaker/status/state.ts";
import { leavesOf, topOf, withoutInstance } from "../../../pacemaker/status/tree.ts";
import { stepAdvice } from "../now/advice.ts";
import { companionsOf } from "./companions.ts";
import { factorsOf } from "./factors.ts";
import {
  type Foresight,
  obstacleSentence,
  promotionSentence,
  whyDetail,
  whyHeadline,
} from "./headline.ts";
import { movesIn } from "./moves.ts";
import { optionsOf } from "./options.ts";
import { columnsOf, isWell } from "./results.ts";
import { afterReturn } from "./returned.ts";
import type { WhyPart, WhyView } from "./schema.ts";

export interface WhyFacts {
  readonly status: ClusterStatus;
  /** Of everything that the name stands for; there is at least one. */
  readonly explanations: readonly Explanation[];
  /** Of the one that is explained, the newest last. */
  readonly history: readonly HistoryEntry[];
  /** The doubts about the nodes that concern it. */
  readonly past?: readonly PastFailure[];
  readonly formatTime: Wording["formatTime"];
}

/** Returns the explanation that matters most: of something that is held back, or else of the first part. */
export function mainExplanation(explanations: readonly Explanation[]): Explanation | undefined {
  const wanted = explanations.filter(
    ({ obstacles, current }) => current.length > 0 || obstacles[0]?.kind !== "removed",
  );
  return wanted.find(({ obstacles }) => obstacles.length > 0) ?? wanted[0] ?? explanations[0];
}

function partOf(e: Explanation): WhyPart {
  const isLost = e.nodes.some((node) => e.current.includes(node.node) && !isWell(e, node));
  return { id: e.resource, isRunning: e.condition === "running" && !isLost };
}

/** Returns the groups and clones around a resource, the outermost first. */
function around({ parent }: ResourceState): readonly string[] {
  return parent === undefined ? [] : [...around(parent as ResourceState), parent.name];
}

function leafNamed({ resources }: ClusterStatus, id: string): ResourceState {
  const found = resources.flatMap((resource) => leavesOf(resource)).find((leaf) => leaf.id === id);
  if (found === undefined) throw new Error(`${id} is explained, but not in the status`);
  return found;
}

/** An explanation, and what the scheduler does with its resource in other circumstances. */
export interface Foreseen {
  readonly explanation: Explanation;
  readonly foresight: Foresight;
}

/** Asks the scheduler, which takes several simulations of the cluster. */
export function foresee(e: Explanation, plan: Schedule, now: Instant): Foreseen {
  const takeovers = new Takeovers(plan, now);
  const takeover = takeovers.of(e);
  const judged = takeovers.withProspects(e, takeover);
  const { explanation, home } = afterReturn(plan.status.cib.doc, now, judged);
  return { explanation, foresight: { ...takeover, home } };
}

/** The scheduler has no word for a service that runs and does not work. */
function ailmentOf(status: ClusterStatus, leaf: ResourceState): readonly string[] {
  const service = serviceOf(leaf);
  if (service === undefined) return [];
  const health = serviceHealth(status, serviceParts(status, service));
  const isAiling = health.condition === "unhealthy" || health.condition === "degraded";
  return isAiling ? [`${healthText(service, health)}.`] : [];
}

/** Returns the view for one of the explanations. */
export function whyView({ explanation: e, foresight }: Foreseen, facts: WhyFacts): WhyView {
  const { status, explanations, history, past = [], formatTime } = facts;
  const leaf = leafNamed(status, e.resource);
  const wording = {
    scoreOf: (id: string) => constraintScore(status, id),
    formatTime,
    avoidsOffline: true,
  };
  const moves = movesIn(history, topOf(leaf).variant === "clone");
  return {
    resource: e.resource,
    within: [...new Set(around(leaf))],
    parts: explanations.length < 2 ? [] : explanations.map(partOf),
    headline: whyHeadline(e, foresight, wording, moves[0]?.at),
    detail: [...ailmentOf(status, leaf), whyDetail(e, foresight, past)].join(" ").trim(),
    obstacles: e.obstacles.map((obstacle) => ({
      text: obstacleSentence(obstacle, wording),
      advice: obstacle.remedies.map(stepAdvice),
    })),
    nodes: columnsOf(e, foresight),
    factors: factorsOf(e, wording),
    promotion: promotionSentence(e, wording),
    failures: e.nodes.flatMap(({ node, lastFailure }) =>
      lastFailure === undefined ? [] : [`${node}: ${failureText(lastFailure, wording)}`],
    ),
    causes: e.nodes.flatMap(({ node, lastFailure }) =>
      lastFailure === undefined ? [] : [{ node, lines: saidLines(lastFailure) }],
    ),
    options: optionsOf(e, leaf),
    ...companionsOf(status, leaf),
    moves,
    command: commandText({
      words: [
        "quorate",
        "explain",
        withoutInstance(e.resource) === leaf.name ? leaf.name : e.resource,
      ],
    }),
  };
}
