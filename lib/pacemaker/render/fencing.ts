/** The fencing history as text and XML, the same for crm_mon, `crm status` and stonith_admin (TEXTS.md "Fencing"). */
import { Exit } from "../../base/exit.ts";
import { exitCode } from "../../base/result-code.ts";
import { table } from "../../base/table.ts";
import type { XmlElement } from "../../base/xml/node.ts";
import type { Display } from "../view/display.ts";
import type { FencingEventView, FencingState, FencingView } from "../view/fencing.ts";
import type { LineState } from "./list-writer.ts";
import { statusElement } from "./status-attributes.ts";

const actionNames = table<string>({
  on: "unfencing",
  off: "turning off",
  "": "fencing",
});
const outcomes = {
  pending: "pending",
  success: "successful",
  failed: "failed",
} as const satisfies Record<FencingState, string>;

/** Returns what was done, such as `reboot of NODE`, and how it ended. */
function parts(event: FencingEventView): { readonly what: string; readonly outcome: string } {
  const why =
    event.state === "failed" && event.exitReason !== undefined ? ` (${event.exitReason})` : "";
  return {
    what: `${actionNames[event.action] ?? event.action} of ${event.target}`,
    outcome: `${outcomes[event.state]}${why}`,
  };
}

/** Returns the note that a later attempt succeeded, if so. */
function repairNote({ repairedBy }: FencingEventView): string {
  return repairedBy === undefined ? "" : ` (a later attempt from ${repairedBy} succeeded)`;
}

/** Formats an event for users. `isWhole` means that all events are shown, not just the last of each kind. */
export function fencingLine(event: FencingEventView, isWhole: boolean): string {
  const { what, outcome } = parts(event);
  const by = event.delegate === undefined ? "" : ` by ${event.delegate}`;
  const last = isWhole ? "" : " last";
  const at = event.completed === undefined ? "" : ` at ${event.completed}`;
  return `${what}${by} for ${event.client}@${event.origin}${last} ${outcome}${at}${repairNote(event)}`;
}

/** Formats an event with technical details. */
export function technicalFencingLine(event: FencingEventView, isWhole: boolean): string {
  const { what, outcome } = parts(event);
  const facts = [`client=${event.client}`, `origin=${event.origin}`];
  if (event.delegate !== undefined) facts.unshift(`delegate=${event.delegate}`);
  if (event.completed !== undefined) {
    const name = isWhole ? "completed" : `last-${outcomes[event.state]}`;
    facts.push(`${name}='${event.completed}'`);
  }
  return `${what} ${outcome}: ${facts.join(", ")}${repairNote(event)}`;
}

/** A list of events with its title. */
export interface FencingSection {
  readonly title: string;
  readonly lines: readonly string[];
  /** Of each line. */
  readonly states?: readonly LineState[];
}

/** The lists of a text display. Failures are shown together with other failures, everything else at the end. */
export interface FencingSections {
  readonly failed: readonly FencingSection[];
  readonly others: readonly FencingSection[];
}

export function fencingSections(view: FencingView | undefined, show: Display): FencingSections {
  if (view === undefined) return { failed: [], others: [] };
  const { failed, succeeded, pending } = show.fencing;
  const failures = "Failed Fencing Actions";
  if (view.problem !== Exit.ok && (failed || succeeded || pending)) {
    const lines = [`Failed to get fencing history: ${exitCode(view.problem).text}`];
    return { failed: [{ title: failures, lines }], others: [] };
  }
  const isWhole = failed && succeeded && pending;
  const line = show.detail ? technicalFencingLine : fencingLine;
  const section = (title: string, ...states: readonly FencingState[]) => {
    const events = view.events.filter((event) => states.includes(event.state));
    if (events.length === 0) return [];
    const lines = events.map((event) => line(event, isWhole));
    return [
      {
        title,
        lines,
        states: events.map(({ state }) => `${outcomes[state]}-stonith-event` as const),
      },
    ];
  };
  const waiting: readonly FencingState[] = pending ? ["pending"] : [];
  const others = succeeded
    ? section("Fencing History", "success", ...waiting)
    : section("Pending Fencing Actions", ...waiting);
  return { failed: failed ? section(failures, "failed") : [], others };
}

/** Returns the element for an event, as in the current schema. */
export function fencingXml(event: FencingEventView): XmlElement {
  return statusElement("fence_event", {
    action: event.action,
    target: event.target,
    client: event.client,
    origin: event.origin,
    status: event.state,
    "exit-reason": event.exitReason,
    "extended-status": event.state === "pending" ? "1" : undefined,
    delegate: event.delegate,
    completed: event.completed,
  });
}

/** Returns the element with all events of a display, undefined if there are none. */
export function fencingHistoryXml(
  view: FencingView | undefined,
  show: Display,
): XmlElement | undefined {
  if (view === undefined) return undefined;
  const isShown: Readonly<Record<FencingState, boolean>> = {
    failed: show.fencing.failed,
    pending: show.fencing.pending,
    success: show.fencing.succeeded,
  };
  const events = view.events.filter((event) => isShown[event.state]);
  const isAsked = Object.values(isShown).includes(true);
  if (!isAsked || (events.length === 0 && view.problem === Exit.ok)) return undefined;
  return statusElement("fence_history", { status: String(view.problem) }, events.map(fencingXml));
}
