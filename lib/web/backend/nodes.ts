/** Answers the screen Nodes: links and votes at once, and the checks of the whole cluster, which take longer. */

import { listText } from "../../base/list-text.ts";
import { VERSION } from "../../base/version.ts";
import { byAcknowledgement } from "../../check/acknowledged.ts";
import { collectFacts, withTriedAdvice } from "../../check/command/check.ts";
import { versionsOf } from "../../check/facts.ts";
import { findings } from "../../check/findings.ts";
import { nodesReport } from "../nodes/report.ts";
import type { CheckAnswer } from "../nodes/schemas.ts";
import { findingConcern } from "../now/finding-concerns.ts";
import { capital, numberWord } from "../now/words.ts";
import { readingSession, seesOnlyPart } from "./rights.ts";
import type { RouteHandler } from "./route-handler.ts";

export const answerNodes: RouteHandler = async (context) => {
  const { live, monitor, request } = context;
  const { snapshot } = await live.current(request.user);
  const isClosed = await seesOnlyPart(context);
  const ring = isClosed ? undefined : await monitor.ring.facts();
  const report = nodesReport(snapshot.nodes, ring, isClosed);
  return { status: 200, body: JSON.stringify(report) };
};

function checkHeadline(count: number): string {
  if (count === 0) return "The checks found nothing";
  return `${capital(numberWord(count))} ${count === 1 ? "thing" : "things"} to improve`;
}

export const answerCheck: RouteHandler = async (context) => {
  const session = await readingSession(context);
  const collected = await collectFacts(session, { file: undefined, version: VERSION });
  const { facts, unchecked } = collected;
  const { open } = byAcknowledgement(facts.cluster?.root, findings(facts));
  const concerns = (await withTriedAdvice(session, collected, open)).map(findingConcern);
  const answer: CheckAnswer = {
    headline: checkHeadline(concerns.length),
    concerns,
    versions: Object.fromEntries(versionsOf(facts)),
    ...(unchecked === undefined
      ? {}
      : { unchecked: `${listText(unchecked.hosts)} could not be asked: ${unchecked.reason}.` }),
  };
  return { status: 200, body: JSON.stringify(answer) };
};
