/** Makes the rows of a timetable from what the cluster is going to do. */

import { durationText } from "../../base/duration-text.ts";
import type { ChangeStep, Consequence } from "../../pacemaker/simulate/consequences.ts";
import type { TimetableBar, TimetableRow, TimetableView } from "./change/schemas.ts";

/** How each kind of change is shown. */
const kinds: Readonly<
  Record<Consequence["kind"], { readonly mark: TimetableRow["mark"]; readonly verb: string }>
> = {
  fence: { mark: "off", verb: "is fenced" },
  stop: { mark: "stopped", verb: "stops" },
  restart: { mark: "restarted", verb: "restarts" },
  move: { mark: "moved", verb: "moves" },
  migrate: { mark: "moved", verb: "moves live" },
  demote: { mark: "stopped", verb: "is demoted" },
  repromote: { mark: "restarted", verb: "changes role" },
  promote: { mark: "started", verb: "is promoted" },
  reload: { mark: "restarted", verb: "reloads" },
  start: { mark: "started", verb: "starts" },
};

const WAITING: ReadonlySet<string> = new Set(["notice", "fence"]);
const STOPPING: ReadonlySet<string> = new Set(["stop", "demote", "migrate_to"]);

function barOf({ task, beginMs, endMs }: ChangeStep): TimetableBar {
  const kind = WAITING.has(task) ? "wait" : STOPPING.has(task) ? "stop" : "start";
  return { kind, label: task === "notice" ? "waits" : task.replace("_", " "), beginMs, endMs };
}

function awayText({ kind, outage }: Consequence): string {
  if (outage !== undefined) {
    if (outage.isComplete) return durationText(outage.ms, "seconds");
    return outage.ms === 0 ? "unknown" : `≥ ${durationText(outage.ms, "seconds")}`;
  }
  if (kind === "stop") return "stays stopped";
  return kind === "start" ? "new" : "";
}

function rowOf(change: Consequence): TimetableRow {
  const { kind, resource, from, to, steps } = change;
  const nodes = [...new Set([from, to].flatMap((node) => node ?? []))];
  return {
    id: [kind, resource, from, to].join(" "),
    name: resource ?? from ?? "",
    where: resource === undefined ? "" : nodes.join(" → "),
    ...kinds[kind],
    bars: steps.map(barOf),
    away: awayText(change),
  };
}

/** Returns the timetable of changes, in their sequence. */
export function timetableOf(changes: readonly Consequence[]): TimetableView {
  return {
    rows: changes.map(rowOf),
    isComplete: changes.every(({ steps }) => steps.every(({ isKnown }) => isKnown)),
  };
}
