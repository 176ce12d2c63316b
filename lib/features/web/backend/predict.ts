/** Predicts what a cluster does if something breaks. Nothing reaches the cluster. */

import { CrmError } from "../../../base/error.ts";
import { Exit } from "../../../base/exit.ts";
import { listText } from "../../../base/list-text.ts";
import { gapText } from "../../../crm/checks/fencing-gaps.ts";
import { constraintScore, explain } from "../../../diagnosis/explain/explain.ts";
import { Forecast, type Side, type WhatIfFacts } from "../../../diagnosis/forecast/forecast.ts";
import type { Scenario } from "../../../diagnosis/forecast/scenario.ts";
import type { NodeGap } from "../../../pacemaker/fencing/fencers.ts";
import { schedule } from "../../../pacemaker/scheduler/schedule.ts";
import type { Consequence } from "../../../pacemaker/simulate/consequences.ts";
import type { ClusterStatus } from "../../../pacemaker/status/state.ts";
import {
  fenceDevicesOf,
  type Layout,
  lostServices,
  mergedLayout,
  spokenNames,
} from "../../../pacemaker/view/layout.ts";
import { timetableOf } from "../timetable-rows.ts";
import { type CallOf, impactOf } from "../what-if/impact.ts";
import type {
  PredictedCell,
  PredictedLoss,
  PredictedNext,
  PredictedSide,
  Prediction,
} from "../what-if/schemas.ts";
import { commandFor, sideText, whatIfDetail, whatIfHeadline } from "../what-if/sentences.ts";
import { obstacleSentence } from "../why/headline.ts";
import { mainExplanation } from "../why/why-view.ts";

/** In a large cluster, only some nodes can be tried. */
const MOST_NEXT = 8;

type WordedFacts = WhatIfFacts & { readonly formatTime: (epoch: number) => string };

/** Returns services that two sides would run at the same time. Clones are meant to run on several nodes. */
function doubled([a, b]: readonly Side[]): readonly string[] {
  if (a === undefined || b === undefined) return [];
  return [...a.after].flatMap(([name, row]) => {
    const [here, there] = [[...row.values()], [...(b.after.get(name)?.values() ?? [])]];
    const isTwice = (cell: PredictedCell) => here.includes(cell) && there.includes(cell);
    const isSingle = here.length === 1 && there.length === 1 && isTwice("started");
    return isSingle || isTwice("promoted") ? [name] : [];
  });
}

/** Returns what people must know about a split in which both sides have quorum. */
function warningsOf(sides: readonly Side[], running: readonly Side[]): readonly string[] {
  const [first] = sides;
  const isRace = sides.filter(({ isQuorate }) => isQuorate).length > running.length;
  const race = `Both sides have quorum and try to fence each other. This is what happens if ${first?.nodes.join(" and ")} is faster.`;
  const twice = doubled(running).map(
    (name) =>
      `${name} would run on both sides of the split at the same time, which can destroy its data. Fencing prevents that.`,
  );
  return isRace ? [race, ...twice] : twice;
}

/** Returns each reason once for all members of a group. */
function spokenLosses(losses: readonly PredictedLoss[], callOf: CallOf): readonly PredictedLoss[] {
  const named = losses.map((loss) => ({ ...loss, id: callOf(loss.id) }));
  return [...new Map(named.map((loss) => [`${loss.id} ${loss.reason}`, loss])).values()];
}

/** Returns what the votes of each part mean, if there is anything to say. */
function sidesOf(
  sides: readonly Side[],
  fenced: readonly string[],
  { status, members, facts, scenario }: Forecast,
): readonly PredictedSide[] {
  const isWhole = sides.length === 1 && sides[0]?.nodes.length === members.length;
  if (isWhole && !scenario.isQuorumLost) return [];
  return sides.map(({ nodes, votes, isQuorate }) => {
    const isFenced = nodes.some((name) => fenced.includes(name));
    const counted = { votes: votes.votes, expected: facts.votes.expected, isQuorate };
    return { nodes, isQuorate, text: sideText(counted, isFenced, status.noQuorumPolicy) };
  });
}

/** Returns the changes of all parts. What the first one takes over is not told twice. */
function changesOf([main, ...others]: readonly Side[]): readonly Consequence[] {
  const known = new Set(main?.changes.map(({ resource }) => resource));
  const elsewhere = others.flatMap(({ changes }) => changes);
  return [...(main?.changes ?? []), ...elsewhere.filter(({ resource }) => !known.has(resource))];
}

const unfencedText = (gap: NodeGap): string => `${gapText(gap)}. Nothing takes over from it.`;

/** Returns why services do not come back, as the remaining nodes see it. */
function lossesOf(
  names: readonly string[],
  { outcome }: Side,
  before: Layout,
  { now, formatTime }: WordedFacts,
): readonly PredictedLoss[] {
  if (names.length === 0) return [];
  const plan = schedule(outcome.doc, now, { traceCauses: true });
  const wording = {
    scoreOf: (id: string) => constraintScore(plan.status, id),
    formatTime,
    avoidsOffline: true,
  };
  return names.map((id) => {
    const gap = outcome.unfenced.find(({ node }) => before.get(id)?.has(node));
    if (gap !== undefined) return { id, reason: unfencedText(gap) };
    const [obstacle] = mainExplanation(explain(plan, id))?.obstacles ?? [];
    return {
      id,
      reason: obstacle ? obstacleSentence(obstacle, wording) : "No other node can take it over.",
    };
  });
}

/** Returns what happens if yet another node dies. */
function nextOf(forecast: Forecast, side: Side): readonly PredictedNext[] {
  if (!side.isQuorate) return [];
  const devices = fenceDevicesOf(forecast.status);
  return side.nodes.slice(0, MOST_NEXT).map((node) => {
    if (side.nodes.length === 1) return { node, text: "nothing is left", isBad: true };
    const { isQuorate, after } = forecast.afterAnother(side, node);
    const lost = lostServices(side.after, after).filter((name) => !devices.has(name));
    const spoken = [...new Set(spokenNames(forecast.status, lost).values())];
    const what =
      spoken.length === 0 ? "everything keeps running" : `${listText(spoken, 3)} would be lost`;
    return { node, text: isQuorate ? what : `no quorum: ${what}`, isBad: lost.length > 0 };
  });
}

/**
 * Returns what would happen.
 * @param known the status of that CIB, if it has been read already
 * @throws CrmError for names that are unknown, and failures that nobody would notice
 */
export function predict(facts: WordedFacts, scenario: Scenario, known?: ClusterStatus): Prediction {
  const forecast = new Forecast(facts, scenario, known);
  const { status, before } = forecast;
  const sides = forecast.sides();
  const [main, ...others] = sides;
  if (main === undefined) throw new CrmError("no node would be left", Exit.noSuch);
  const fenced = main.changes.flatMap(({ kind, from = "" }) => (kind === "fence" ? [from] : []));
  const running = [main, ...others.filter(({ nodes }) => !nodes.some((n) => fenced.includes(n)))];
  const after = mergedLayout(running.map((side) => side.after));
  const changes = changesOf(running);
  const { lost, gone, absences, callOf } = impactOf(forecast, { after, changes });
  const devices = fenceDevicesOf(status);
  const isEnd = ![...after].some(([name, row]) => row.size > 0 && !devices.has(name));
  const command = commandFor(scenario, forecast.operations);
  const columns = status.nodes.filter(({ kind }) => kind === "member").map(({ name }) => name);
  const cellsOf = (layout: Layout, id: string) =>
    columns.map((node) => layout.get(id)?.get(node) ?? "none");
  return {
    headline: whatIfHeadline(scenario, absences, gone, isEnd, forecast.isEachAlone),
    detail: whatIfDetail(fenced, absences, forecast.failureNoticeMs),
    warnings: [...main.outcome.unfenced.map(unfencedText), ...warningsOf(sides, running)],
    sides: sidesOf(sides, fenced, forecast),
    timetable: timetableOf(changes),
    nodes: columns.map((name) => ({
      name,
      isUp: running.some(({ nodes }) => nodes.includes(name)),
    })),
    rows: [...before.keys()].map((id) => {
      return { id, cells: cellsOf(after, id), before: cellsOf(before, id) };
    }),
    losses: spokenLosses(lossesOf(lost, main, before, facts), callOf),
    next: nextOf(forecast, main),
    ...(command === undefined ? {} : { command }),
  };
}
