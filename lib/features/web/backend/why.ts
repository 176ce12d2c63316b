/** Why a resource runs where it does: everything that the screen "Why" shows, for one resource. */

import { CrmError, isRejection } from "../../../base/error.ts";
import { ofKind } from "../../../base/remedy-kinds.ts";
import type { Session } from "../../../cli/tool.ts";
import { currentCib } from "../../../client/cib-source.ts";
import type { Ports } from "../../../crm/ports.ts";
import { pastFinding } from "../../../diagnosis/command/past-findings.ts";
import { explain } from "../../../diagnosis/explain/explain.ts";
import { clusterInstant, localTime } from "../../../host/local-time.ts";
import { type CibDoc, cibDoc } from "../../../pacemaker/cib/document.ts";
import { upgradeRoot } from "../../../pacemaker/cib/upgrade.ts";
import { withoutCause } from "../../../pacemaker/history/masking.ts";
import { schedule } from "../../../pacemaker/scheduler/schedule.ts";
import { withoutInstance } from "../../../pacemaker/status/tree.ts";
import { changePlanner } from "../../../pacemaker/view/edit-plan.ts";
import { tryCommands } from "../../../shell/draft.ts";
import { openPorts } from "../../../shell/ports.ts";
import { recordedDurations, resourceHistory } from "../../../tools/history/latest.ts";
import { askEvidence, evidenceFor } from "../../check/command/evidence.ts";
import { liveFacts } from "../../check/command/live-facts.ts";
import { pastActions, pastDetails, pastFailuresOf } from "../../check/command/past-evidence.ts";
import { triedExplanations } from "../../check/command/tried-explanations.ts";
import { priceOf } from "../change/price.ts";
import { remedyBehind } from "../now/advice.ts";
import type { WhyOption } from "../why/schema.ts";
import { foresee, mainExplanation, whyView } from "../why/why-view.ts";
import { readingSession, writeAccess } from "./rights.ts";
import type { RouteHandler } from "./route-handler.ts";

/** Commands whose effect can be planned, because they only change the configuration. */
const canBePlanned = ofKind(
  "add-constraint",
  "delete",
  "end-node-maintenance",
  "end-standby",
  "manage",
  "meta-attribute",
  "move",
  "move-by-location",
  "set-property",
  "start",
);

/** Finds out what commands cost, on copies of the configuration. */
interface Pricing {
  readonly session: Session;
  readonly ports: Ports;
  readonly doc: CibDoc;
  readonly planFor: ReturnType<typeof changePlanner>;
}

/** Returns an option with what it costs. If that cannot be planned, it says only what it said before. */
async function priced(option: WhyOption, pricing: Pricing): Promise<WhyOption> {
  const { session, ports, doc, planFor } = pricing;
  const remedies = option.advice.map((one) => remedyBehind(one) ?? {});
  if (!remedies.every(canBePlanned)) return option;
  const words = remedies.map((one) => one.words?.slice(1).map(String) ?? []);
  try {
    const tried = await tryCommands(session, ports, doc, words);
    const plan = planFor(tried.doc.root);
    if (isRejection(plan)) return option;
    const { headline, detail } = priceOf(plan.changes);
    return { ...option, text: [headline, detail, option.text].filter((part) => part).join(" ") };
  } catch (error) {
    if (error instanceof CrmError) return option;
    throw error;
  }
}

export const answerWhy: RouteHandler = async (context) => {
  const { request, session } = context;
  const name = request.names["resource"] ?? "";
  const doc = await currentCib(session);
  const upgraded = upgradeRoot(doc.root);
  if (isRejection(upgraded)) throw new CrmError(upgraded.text);
  const now = clusterInstant(session);
  const plan = schedule(cibDoc(upgraded.root), now, { traceCauses: true });
  const reading = await readingSession(context);
  const isAdministrator = (await writeAccess(context)) === "all";
  const evidence = isAdministrator ? await evidenceFor(reading, plan, name) : [];
  const found = explain(plan, name, { ...(await liveFacts(reading, plan.status)), evidence });
  const explanations = await triedExplanations(session, doc, plan, found);
  const main = mainExplanation(explanations);
  if (main === undefined) {
    return { status: 404, body: JSON.stringify({ error: `there is no resource ${name}` }) };
  }
  const recorded = await resourceHistory(reading, withoutInstance(main.resource));
  const history = isAdministrator ? recorded : recorded.map(withoutCause);
  const facts = { status: plan.status, explanations, history, formatTime: localTime };
  const past = await pastFailuresOf(reading, plan.status, name);
  const view = whyView(foresee(main, plan, now), { ...facts, past });
  const ports = openPorts(session);
  const planFor = changePlanner(doc, now, await recordedDurations(reading), plan);
  const pricing = { session, ports, doc, planFor };
  const options: WhyOption[] = [];
  for (const option of view.options) options.push(await priced(option, pricing));
  const kept = isAdministrator
    ? await askEvidence(reading, plan.status, pastActions(plan.status, past))
    : [];
  const written = [
    ...past.flatMap((one) => [
      `${pastFinding(one).what}.`,
      ...(isAdministrator ? pastDetails(one, kept) : []),
    ]),
    ...evidence.flatMap(({ kind, lines }) => (kind === "failure" ? [] : lines)),
  ];
  const more = written.length > 0 && { written };
  return { status: 200, body: JSON.stringify({ ...view, options, ...more }) };
};
