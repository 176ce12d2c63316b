/**
 * All reference inputs are explained without a gap, by the command and on the page: scores add up, and nothing is forbidden or held
 * back without a reason.
 */
import { expect, test } from "bun:test";
import { readFileSync } from "node:fs";
import { isRejection } from "../../../../lib/base/error.ts";
import { addScores, type Score } from "../../../../lib/base/score.ts";
import { parseXml } from "../../../../lib/base/xml/parse.ts";
import { explainResources } from "../../../../lib/diagnosis/explain/explain.ts";
import type { Explanation, Reason } from "../../../../lib/diagnosis/explain/explanation.ts";
import { foresee, whyView } from "../../../../lib/features/web/why/why-view.ts";
import { cibDoc } from "../../../../lib/pacemaker/cib/document.ts";
import { upgradeRoot } from "../../../../lib/pacemaker/cib/upgrade.ts";
import { type Schedule, schedule } from "../../../../lib/pacemaker/scheduler/schedule.ts";
import { areCasesMissing, CASES, caseFile } from "../../../reference/data.ts";
import { COMPUTING_LIMIT_MS } from "../../../suite/limits.ts";
import { gapsInPage } from "../../features/web/why-gaps.ts";

/** Returns whether a rule applies after the scheduler has noted the scores of a resource. */
function isLate({ cause }: Reason): boolean {
  return cause.kind === "utilization" || (cause.kind === "instances" && cause.limit === "cluster");
}

function sumOf(reasons: readonly Reason[]): Score {
  return reasons.reduce((sum, { change }) => addScores(sum, change), 0);
}

/** Returns the scores with which the scheduler made its choice, by resource and node: the last ones that it noted. */
function notedScores(made: Schedule): ReadonlyMap<string, Score> {
  const found = new Map<string, Score>();
  for (const { step, resource, node, score } of made.notes) {
    if (step === "promotion" && score !== undefined) found.set(`${resource} promoted`, score);
    if (step === "primitive" && score !== undefined) found.set(`${resource} ${node}`, score);
  }
  return found;
}

/** Returns what is missing in an explanation. */
function gapsIn(e: Explanation, noted: ReadonlyMap<string, Score>, symmetric: boolean): string[] {
  const gaps: string[] = [];
  const isHeld = e.chosen === undefined || e.next?.blocked === true;
  if (isHeld && e.obstacles.length === 0) gaps.push("nothing holds it back");
  const promotion = noted.get(`${e.resource} promoted`);
  if (e.promotion !== undefined && promotion !== undefined) {
    const sum = sumOf(e.promotion.reasons);
    if (sum !== promotion) gaps.push(`promotion: ${sum} instead of ${promotion}`);
  }
  for (const { node, score, decision, reasons } of e.nodes) {
    const used = noted.get(`${e.resource} ${node}`);
    const sum = sumOf(reasons);
    if (score !== undefined && sum !== score) gaps.push(`${node}: ${sum} instead of ${score}`);
    const isNoted = used !== undefined && !reasons.some(isLate);
    if (isNoted && used !== score) gaps.push(`${node}: ${score}, not ${used}`);
    if ("by" in decision && Array.isArray(decision.by) && decision.kind !== "node") {
      if (decision.by.length === 0) gaps.push(`${node}: ${decision.kind} without a reason`);
    }
    if (decision.kind === "not-allowed" && symmetric) gaps.push(`${node}: not allowed`);
    if (decision.kind === "held" && e.obstacles.length === 0) gaps.push(`${node}: held`);
  }
  return gaps.map((gap) => `${e.resource}: ${gap}`);
}

function gapsOf(name: string): string[] {
  const { root } = parseCib(name);
  const now = Number(root.attrs.get("execution-date") ?? 1_700_000_000);
  const made = schedule(cibDoc(root), now, { traceScores: true, traceCauses: true });
  const noted = notedScores(made);
  const all = explainResources(made, made.status.resources);
  const { status } = made;
  const facts = { status, explanations: all, history: [], formatTime: String };
  // Simulations for every resource would take many minutes.
  const foresight = { afterFailure: undefined, afterStandby: undefined, home: undefined };
  const foreseen = (e: Explanation) =>
    all.length < 10 && e === all.at(-1)
      ? foresee(e, made, status.now)
      : { explanation: e, foresight };
  return all
    .flatMap((e) => [
      ...gapsIn(e, noted, status.options.symmetric),
      ...gapsInPage(whyView(foreseen(e), facts)),
    ])
    .map((gap) => `${name}: ${gap}`);
}

function parseCib(name: string) {
  const upgraded = upgradeRoot(parseXml(readFileSync(caseFile(name), "utf8"), name));
  if (isRejection(upgraded)) throw new Error(`${name}: ${upgraded.text}`);
  return upgraded;
}

test.skipIf(areCasesMissing("the search for gaps in explanations"))(
  "every score is the sum of its reasons, and every decision has one, in all reference cases",
  () => {
    expect(CASES.flatMap(gapsOf)).toEqual([]);
  },
  COMPUTING_LIMIT_MS,
);
