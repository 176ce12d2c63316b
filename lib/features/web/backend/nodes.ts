/** Answers the screen Nodes: links and votes at once, and the checks of the whole cluster, which take longer. */

import { listText } from "../../../base/list-text.ts";
import { table } from "../../../base/table.ts";
import { VERSION } from "../../../base/version.ts";
import { lastStandbyResult } from "../../../diagnosis/command/standby-result.ts";
import { versionsOf } from "../../../diagnosis/findings/facts.ts";
import type { RuleId } from "../../../diagnosis/findings/ids.ts";
import type { StandbyResult } from "../../../wire/standby-facts.ts";
import { collectFacts } from "../../check/command/check.ts";
import { ago } from "../ages.ts";
import { checkHeadline } from "../needs.ts";
import { nodesReport } from "../nodes/report.ts";
import type { CheckAnswer } from "../nodes/schemas.ts";
import { concernsOf } from "../now/concerns.ts";
import { findingConcern } from "../now/finding-concerns.ts";
import type { Concern } from "../now/snapshot-schema.ts";
import { readingSession, seesOnlyPart } from "./rights.ts";
import type { RouteHandler } from "./route-handler.ts";
import { unaskedText } from "./whole-check.ts";

export const answerNodes: RouteHandler = async (context) => {
  const { live, monitor, request } = context;
  const { snapshot } = await live.current(request.user);
  const isClosed = await seesOnlyPart(context);
  const ring = isClosed ? undefined : await monitor.ring.facts();
  const report = nodesReport(snapshot.nodes, ring, isClosed, snapshot.concerns);
  return { status: 200, body: JSON.stringify(report) };
};

const STANDBY_VERDICTS = table<string>({
  "standby-cannot-start": "cannot start on",
  "standby-differs": "differs on",
  "standby-unknown": "is unknown on",
  "replica-not-ready": "is behind on",
  "no-replica-ready": "cannot be promoted on",
} satisfies Partial<Record<RuleId, string>>);

function standbyText(result: StandbyResult | string | undefined): string {
  if (typeof result === "string") return `The state of the standbys is unknown: ${result}.`;
  if (result === undefined) return "The standbys have not been checked: run quorate check standby.";
  const parts = result.findings.map(({ id, resource, node }) => {
    if (resource !== "") return `${resource} ${STANDBY_VERDICTS[id] ?? id} ${node}`;
    return id === "standby-unknown" ? `fencing of ${node} is unknown` : `${node} cannot be fenced`;
  });
  const verdict = parts.length === 0 ? "all were ready" : listText(parts, 12);
  return `The standbys, by quorate check standby ${ago(result.at)} ago: ${verdict}.`;
}

export const answerCheck: RouteHandler = async (context) => {
  const session = await readingSession(context);
  const collected = await collectFacts(session, {
    file: undefined,
    version: VERSION,
    reader: context.session,
  });
  const { facts, unchecked } = collected;
  const { snapshot } = await context.live.current(context.request.user);
  const found = await context.live.findings(context.request.user, session, collected);
  const { nodes } = snapshot;
  const shown =
    facts.cluster &&
    concernsOf(
      facts.cluster.status,
      found,
      nodes.map((row) => ({ row, past: {} })),
    );
  const concerns = shown ? [...shown.concerns, ...shown.notices] : found.map(findingConcern);
  // Open pages must not go on showing something else than this answer.
  const idsOf = (some: readonly Concern[]): string => String(some.map(({ id }) => id).sort());
  if (idsOf(concerns) !== idsOf([...snapshot.concerns, ...snapshot.notices]))
    context.live.checkAgain();
  const answer: CheckAnswer = {
    headline: checkHeadline(concerns.length),
    concerns,
    ...(session === context.own && { standby: standbyText(await lastStandbyResult(session)) }),
    versions: Object.fromEntries(versionsOf(facts)),
    ...(unchecked && { unchecked: unaskedText(unchecked) }),
  };
  return { status: 200, body: JSON.stringify(answer) };
};
