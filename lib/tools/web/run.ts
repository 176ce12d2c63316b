/** Runs commands of crm for the page, and says beforehand what they would do. */

import { CrmError, isRejection } from "../../base/error.ts";
import { Exit } from "../../base/exit.ts";
import type { Consequence } from "../../pacemaker/simulate/consequences.ts";
import { planEdit } from "../../pacemaker/view/edit-plan.ts";
import { type ClusterAction, findAction } from "../../web/change/actions.ts";
import type { CommandPreview, CommandResult } from "../../web/change/answers.ts";
import { priceOf } from "../../web/change/price.ts";
import { commandRequest } from "../../web/change/requests.ts";
import { recordedDurations } from "../history/latest.ts";
import { clusterInstant } from "../local-time.ts";
import { runTool } from "../run-tool.ts";
import { openPorts } from "../shell/ports.ts";
import { bodyAs } from "./body.ts";
import { plainMessages } from "./crm-messages.ts";
import { tryCommands } from "./draft.ts";
import { readingSession } from "./rights.ts";
import type { RouteContext, RouteHandler } from "./route-handler.ts";

const commandText = ({ words }: ClusterAction) => ["crm", ...words].join(" ");

/** @throws CrmError if the page cannot run this command */
function actionIn(body: unknown): ClusterAction {
  const { command } = bodyAs(commandRequest, body);
  const action = findAction(command);
  if (action !== undefined) return action;
  const text = `the page cannot run "${command}"; run it on a node, or use Change if it changes the configuration`;
  throw new CrmError(text, Exit.usage);
}

const isRestart = ({ words }: ClusterAction) => words[1] === "restart";

/** A restart is planned as a stop: this returns its changes with the start that follows, which takes an unknown time. */
function asRestart(change: Consequence): Consequence {
  if (change.kind !== "stop") return change;
  const ms = Math.max(0, ...change.steps.map(({ endMs }) => endMs));
  return { ...change, kind: "restart", outage: { ms, isComplete: false } };
}

async function preview(context: RouteContext, action: ClusterAction): Promise<CommandPreview> {
  const { session } = context;
  const about = { command: commandText(action), label: action.label };
  if (!action.isPlanned) return { ...about, ...priceOf([]) };
  const ports = openPorts(session);
  const live = await ports.cib.query();
  const words = isRestart(action) ? action.words.with(1, "stop") : action.words;
  const after = await tryCommands(session, ports, live, [words]);
  const recorded = await recordedDurations(await readingSession(context));
  const plan = planEdit(live, after, clusterInstant(session), recorded);
  if (isRejection(plan)) throw new CrmError(plan.text);
  const changes = isRestart(action) ? plan.changes.map(asRestart) : plan.changes;
  return { ...about, ...priceOf(changes) };
}

export const answerPreview: RouteHandler = async (context) => {
  const action = actionIn(context.request.body);
  return { status: 200, body: JSON.stringify(await preview(context, action)) };
};

export const answerRun: RouteHandler = async ({ session, request }) => {
  const action = actionIn(request.body);
  // The page has asked the person already.
  const isAsking = action.words[1] === "fence";
  const words = isAsking ? ["--force", ...action.words] : action.words;
  const { exit, out, err } = await runTool(session, "crm", words);
  const output = plainMessages(`${out}${err}`, request.user);
  const result: CommandResult = { command: commandText(action), exit, output };
  return { status: 200, body: JSON.stringify(result) };
};
