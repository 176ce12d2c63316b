/** Plans an edit of the configuration for the page, and commits it as `crm configure commit --check` does. */

import { CrmError, isRejection } from "../../../base/error.ts";
import { SECRET_MASK } from "../../../base/secrets.ts";
import type { Instant } from "../../../base/time/instant.ts";
import type { XmlElement } from "../../../base/xml/node.ts";
import type { Session } from "../../../cli/tool.ts";
import { planMismatch } from "../../../control/change/checked-plan.ts";
import { commitChange, refusalText } from "../../../control/change/commit.ts";
import type { Reviewed } from "../../../control/change/review.ts";
import { review } from "../../../control/change/review.ts";
import { configurationDifference } from "../../../crm/difference.ts";
import { splitWords } from "../../../crm/language/lexer.ts";
import type { EditMessage } from "../../../crm/message.ts";
import type { Ports } from "../../../crm/ports.ts";
import { hideSecrets, NEW_SECRET, restoreSecrets } from "../../../crm/secrets.ts";
import { isChanged } from "../../../crm/working-copy.ts";
import { clusterInstant } from "../../../host/local-time.ts";
import { type CibDoc, cibDoc } from "../../../pacemaker/cib/document.ts";
import { versionName } from "../../../pacemaker/history/versions.ts";
import { loopTexts } from "../../../pacemaker/render/edit-plan.ts";
import { readStatus } from "../../../pacemaker/status/status.ts";
import { partsOf } from "../../../pacemaker/view/activity.ts";
import { clusterView } from "../../../pacemaker/view/cluster-builder.ts";
import { type EditPlan, planEdit } from "../../../pacemaker/view/edit-plan.ts";
import { plainMessages } from "../../../shell/crm-messages.ts";
import { tryCommands } from "../../../shell/draft.ts";
import { openPorts } from "../../../shell/ports.ts";
import { planReport } from "../../../tools/cib/plan-report.ts";
import { recordedDurations } from "../../../tools/history/latest.ts";
import { isEdit } from "../change/actions.ts";
import { priceOf } from "../change/price.ts";
import { commitRequest, planRequest } from "../change/requests.ts";
import type { ChangePlan, EditProblem, NodeChange, PlanAnswer } from "../change/schemas.ts";
import { differenceLines } from "../difference.ts";
import type { WebResult } from "../messages.ts";
import { timetableOf } from "../timetable-rows.ts";
import { bodyAs } from "./body.ts";
import { formChoices } from "./configuration.ts";
import { EarlierVersions } from "./earlier-versions.ts";
import { applyText, configurationText, presentText } from "./edited-configuration.ts";
import { PARTIAL_PLAN, readingSession, seesOnlyPart } from "./rights.ts";
import type { RouteContext, RouteHandler } from "./route-handler.ts";

/** Returns the line of a text on which an object begins; undefined if it is not there. */
function lineOf(text: string, object: string): number | undefined {
  const isStart = (line: string) =>
    /^\w/.test(line) &&
    line
      .split(/[\s:="]+/)
      .slice(1)
      .includes(object);
  const at = text.split("\n").findIndex(isStart);
  return at < 0 ? undefined : at + 1;
}

/** Returns what the review found, as the page shows it. */
function problemsIn({ findings }: Reviewed, text: string): EditProblem[] {
  // What has a line in the text comes first.
  return findings
    .toSorted((a, b) => Number(!!a.verifyLine) - Number(!!b.verifyLine))
    .map(({ object, level, text: what, advice }) => {
      const message = advice === undefined ? what : `${what}. ${advice}`;
      const line = object === undefined ? undefined : lineOf(text, object);
      return { level, text: message, ...(line === undefined ? {} : { line }) };
    });
}

/** Returns the resources that a plan leaves alone, with the state of those that are stopped. */
function stayingResources(live: CibDoc, now: Instant, { changes }: EditPlan): readonly string[] {
  const withoutNumber = (id: string | undefined) => id?.replace(/:\d+$/, "");
  const changed = new Set(changes.map(({ resource }) => withoutNumber(resource)));
  const parts = clusterView(readStatus(live, now)).resources.flatMap(partsOf);
  const running = new Map<string, boolean>();
  for (const { id, nodes } of parts) {
    const name = withoutNumber(id) ?? id;
    running.set(name, running.get(name) === true || nodes.length > 0);
  }
  return [...running]
    .filter(([id]) => !changed.has(id))
    .map(([id, isRunning]) => (isRunning ? id : `${id} (stopped)`));
}

/** Returns where resources will be. Changes of their role are left out. */
function nodeChanges({ changes }: EditPlan): readonly NodeChange[] {
  const kinds = ["start", "stop", "move", "migrate", "restart"];
  return changes.flatMap(({ kind, resource, from, to }) => {
    if (resource === undefined || !kinds.includes(kind)) return [];
    return [
      { resource, ...(from === undefined ? {} : { from }), ...(to === undefined ? {} : { to }) },
    ];
  });
}

function changePlan(live: CibDoc, now: Instant, plan: EditPlan): ChangePlan {
  const staying = stayingResources(live, now, plan);
  const notes = [
    ...plan.prevented.map(
      ({ resource, from }) => `What was planned for ${resource ?? from} no longer happens.`,
    ),
    ...loopTexts(plan).map((text) => `Then ${text}.`),
    ...(plan.others === 0
      ? []
      : [`The cluster is busy. Other changes that happen in any case: ${plan.others}.`]),
  ];
  const price = priceOf(plan.changes, staying.length);
  const timetable = timetableOf(plan.changes);
  return { ...price, id: plan.id, timetable, nodeChanges: nodeChanges(plan), staying, notes };
}

/** Returns a message about a text. crm counts up to the last line of a command, but the page shows where it begins. */
function fromMessage(edited: string, { level, text, line }: EditMessage): EditProblem {
  if (line === undefined) return { level, text };
  const before = edited.split("\n").slice(0, line - 1);
  const begin = before.findLastIndex((physical) => !physical.trimEnd().endsWith("\\")) + 2;
  return { level, text, line: begin };
}

/** Returns the configuration after the commands of forms. @throws CrmError */
async function withCommands(
  session: Session,
  ports: Ports,
  root: XmlElement,
  commands: readonly string[],
): Promise<XmlElement> {
  const words = commands.map((command) => splitWords(command.replace(/^\s*crm\s+/, "")));
  const wrong = words.findIndex((some) => !isEdit(some));
  if (wrong >= 0) throw new CrmError(`this cannot be planned: ${commands[wrong]}`);
  return restoreSecrets(root, (await tryCommands(session, ports, cibDoc(root), words)).doc.root);
}

/** Checks and plans an edit that could be read. */
async function planRoot(
  context: RouteContext,
  ports: Ports,
  earlier: EarlierVersions,
  [live, wanted]: readonly [CibDoc, XmlElement],
): Promise<Omit<PlanAnswer, "base">> {
  const { session } = context;
  const change = await review(ports, "web", { base: live, root: wanted });
  const [{ root }, now] = [change, clusterInstant(session)];
  const text = configurationText(earlier.hide(hideSecrets(root, live.root)));
  const from = hideSecrets(live.root, live.root);
  const to = hideSecrets(root, live.root, SECRET_MASK, NEW_SECRET);
  const answer = {
    text,
    draft: configurationText(hideSecrets(root, live.root, SECRET_MASK, SECRET_MASK)),
    difference: differenceLines(configurationDifference(from, to)),
    problems: problemsIn(change, text),
    choices: formChoices(hideSecrets(root, root)),
  };
  if (change.refusedBy.length > 0 || !isChanged(change)) return answer;
  const recorded = ports.cib.live
    ? await recordedDurations(await readingSession(context))
    : undefined;
  const plan = planEdit(live, cibDoc(root), now, recorded);
  if (isRejection(plan)) throw new CrmError(plan.text);
  const found = changePlan(live, now, plan);
  if (!(await seesOnlyPart(context))) return { ...answer, plan: found };
  return { ...answer, plan: { ...found, notes: [...found.notes, PARTIAL_PLAN] } };
}

export const answerPlan: RouteHandler = async (context) => {
  const { session, request } = context;
  const asked = bodyAs(planRequest, request.body);
  const earlier = new EarlierVersions(context);
  const ports = openPorts(session);
  const live = await ports.cib.query();
  const present = presentText(live);
  const base = { version: versionName(live), text: present };
  const text = asked.text ?? present;
  const given = {
    version: asked.baseVersion ?? base.version,
    text: asked.baseText ?? present,
  };
  const edit = await applyText(ports, earlier, live, { text, base: given });
  const read = edit.messages.map((message) => fromMessage(text, message));
  // A text with errors was not applied, so it still belongs to what was edited.
  let answer: PlanAnswer = { base: given, text, draft: "", difference: [], problems: read };
  if (read.every(({ level }) => level !== "error")) {
    const root = await withCommands(session, ports, edit.root, asked.commands ?? []);
    const { problems, ...rest } = await planRoot(context, ports, earlier, [live, root]);
    answer = { base, ...rest, problems: [...read, ...problems] };
  }
  return { status: 200, body: JSON.stringify(answer) };
};

/** Returns the answer to a commit whose plan is for an older configuration. */
function staleAnswer(planned: string, present: string): WebResult {
  const error = `Nothing was written: this was planned for configuration ${planned}, and the cluster now has ${present}.`;
  return { status: 409, body: JSON.stringify({ error }) };
}

export const answerCommit: RouteHandler = async (context) => {
  const { session, request } = context;
  const { text, id } = bodyAs(commitRequest, request.body);
  const planned = id.replace(/-.*/, "");
  const ports = openPorts(session);
  const live = await ports.cib.query();
  if (versionName(live) !== planned) return staleAnswer(planned, versionName(live));
  const edit = await applyText(ports, new EarlierVersions(context), live, {
    text,
    base: { version: planned, text: presentText(live) },
  });
  const wrong = edit.messages.find(({ level }) => level === "error");
  if (wrong !== undefined) throw new CrmError(wrong.text);
  const change = await review(ports, "web", { base: live, root: edit.root });
  if (change.refusedBy.length > 0)
    throw new CrmError(`${refusalText(change)}; nothing was written`);
  const mismatch =
    isChanged(change) &&
    planMismatch(planReport(live, cibDoc(change.root), clusterInstant(session)), id);
  if (mismatch)
    throw new CrmError(`plan ${id} no longer applies: ${mismatch}; nothing was written`);
  const outcome = await commitChange(ports, change, true);
  if (outcome.kind === "refused")
    throw new CrmError(plainMessages(`could not commit: ${outcome.text}`, request.user));
  const version = versionName(await ports.cib.query());
  return outcome.kind === "done"
    ? { status: 200, body: JSON.stringify({ version }) }
    : staleAnswer(planned, version);
};
