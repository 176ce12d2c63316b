/** Plans of the controller in a history: finds one by its name, and tells what became of it. */

import { visibleText } from "../../base/visible-text.ts";
import type { NodeNaming } from "./changes.ts";
import type { HistoryEntry, PlanEntry } from "./record.ts";
import { copiesTexts, historyLines, timeText } from "./sentences.ts";
import { triggerText } from "./triggers.ts";

const INPUT_FOLDER = "/var/lib/pacemaker/pengine";

/** Returns the path of the scheduler's input, on the node that made the plan. */
export function inputPath({ input }: PlanEntry): string | undefined {
  return input === undefined ? undefined : `${INPUT_FOLDER}/${input}`;
}

/** Returns the number of the scheduler's input, which the commands of crm use. */
export function inputNumber({ input }: PlanEntry): number | undefined {
  const number = /-(\d+)\./.exec(input ?? "")?.[1];
  return number === undefined ? undefined : Number(number);
}

/** Returns the entries that are plans. */
export function plansIn(entries: readonly HistoryEntry[]): readonly PlanEntry[] {
  return entries.filter((entry) => entry.kind === "plan");
}

/** Returns the newest plan whose input has this name or path. */
export function planWithInput(plans: readonly PlanEntry[], name: string): PlanEntry | undefined {
  const file = name.slice(name.lastIndexOf("/") + 1);
  return plans.findLast(({ input }) => input === file || input?.replace(/\.\w+$/, "") === file);
}

/** Returns whether an entry is the end of a plan. */
export function isEndOf(plan: PlanEntry, entry: HistoryEntry): boolean {
  return entry.kind === "plan-end" && entry.number === plan.number && entry.node === plan.node;
}

/** Returns what happened while a plan was carried out: up to its end or, if it has none, until the next one was made. */
export function eventsOf(
  plan: PlanEntry,
  entries: readonly HistoryEntry[],
): readonly HistoryEntry[] {
  const after = entries.slice(entries.findIndex(({ id }) => id === plan.id) + 1);
  // A controller that starts again counts from the beginning.
  const end = after.findIndex(
    (entry) => isEndOf(plan, entry) || (entry.kind === "plan" && entry.number <= plan.number),
  );
  if (after[end]?.kind === "plan-end") return after.slice(0, end + 1);
  const next = after.findIndex(({ kind }) => kind === "plan");
  return next < 0 ? after : after.slice(0, next);
}

/**
 * Returns a plan with its cause, its steps, what happened, and how to replay it.
 * @param events what `eventsOf` returns @param offsetAt seconds east of UTC at a time
 */
export function planLines(
  plan: PlanEntry,
  events: readonly HistoryEntry[],
  nodeName: NodeNaming,
  offsetAt: (epoch: number) => number,
): readonly string[] {
  const { number, node, at, cause, steps } = plan;
  const time = timeText(at, offsetAt(Math.floor(at / 1000)));
  const path = inputPath(plan);
  return [
    `Plan ${number}, made by ${node} at ${time}, caused by ${triggerText(cause)}:`,
    ...steps.map((step) => `  ${step.trim()}`),
    ...copiesTexts(plan).map((text) => `${text}.`),
    "What happened:",
    ...historyLines(events, nodeName, at, offsetAt).map((line) => `  ${line}`),
    ...(path === undefined
      ? ["The input of the scheduler was not kept."]
      : [`To replay it on ${node}: crm_simulate -S -x ${path}`]),
  ].map(visibleText);
}
