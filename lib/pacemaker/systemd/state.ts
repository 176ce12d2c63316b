/** What the properties of a unit mean for a resource (org.freedesktop.systemd1(5)). */

/** A unit that is neither up nor down is changing, also in a state that we do not know (lib/SAFETY.md "Safety rules" 19). */
export type UnitPhase = "up" | "down" | "changing";

/** Times are epoch milliseconds, and 0 if there is none. */
export interface TimerState {
  /** The unit that it starts. */
  readonly job: string;
  /** The values of OnCalendar=. */
  readonly calendars: readonly string[];
  /** OnUnitActiveSec= and OnUnitInactiveSec=. */
  readonly intervals: readonly { readonly setting: string; readonly ms: number }[];
  /** It has OnBootSec=, OnStartupSec= or OnActiveSec=. */
  readonly hasSingleRuns: boolean;
  readonly isPersistent: boolean;
  /** Its last run, or the time stamp that it was started with. */
  readonly lastRunMs: number;
  /** It has started its job since its own start. */
  readonly hasFired: boolean;
  /** The next run by OnCalendar=, with its random delay. */
  readonly nextDateMs: number;
}

export interface UnitState {
  /** Its main name, also if it was asked for by an alias. */
  readonly id: string;
  readonly load: string;
  readonly active: string;
  readonly phase: UnitPhase;
  /** A job for it is running or waiting. */
  readonly hasJob: boolean;
  /** Why it has failed, or "success". */
  readonly result: string;
  /** It is active as soon as it has a process, whether or not that works. */
  readonly isActiveEarly: boolean;
  /** systemd has stopped waiting for processes that it was meant to end. */
  readonly isGivenUp: boolean;
  readonly after: readonly string[];
  /** The services that it starts and stops with itself, as Debian's postgresql.service does with each server. */
  readonly parts: readonly string[];
  /** The units without which it must not run, including the mounts of RequiresMountsFor=. */
  readonly required: readonly string[];
  /** Paths of the drop-ins that systemd has loaded. */
  readonly dropIns: readonly string[];
  /** It is active only because of RemainAfterExit=. */
  readonly hasExited: boolean;
  /** When it last began and ended, in epoch milliseconds; 0 if systemd does not know. */
  readonly begunMs: number;
  readonly endedMs: number;
  readonly timer?: TimerState;
}

/** The properties that `unitState` reads. */
export const UNIT_PROPERTIES: ReadonlySet<string> = new Set([
  "Id",
  "LoadState",
  "ActiveState",
  "Job",
  "Result",
  "Type",
  "KillMode",
  "SendSIGKILL",
  "After",
  "ConsistsOf",
  "Wants",
  "Requires",
  "BindsTo",
  "DropInPaths",
  "SubState",
  "InactiveExitTimestamp",
  "InactiveEnterTimestamp",
  "Unit",
  "TimersCalendar",
  "TimersMonotonic",
  "Persistent",
  "LastTriggerUSec",
  "LastTriggerUSecMonotonic",
  "NextElapseUSecRealtime",
]);

const UP = ["active", "reloading", "refreshing"];
const DOWN = ["inactive", "failed"];
/** Types of services that never say that they are ready. */
const SILENT_TYPES = ["simple", "exec", "idle", "forking"];

/** Returns the units that one property of a unit lists, such as `Wants`. */
type ListedUnits = (property: string) => readonly string[];

/** Returns the units that systemd starts together with a unit. */
export function unitsPulledIn(listed: ListedUnits): readonly string[] {
  return [...listed("Wants"), ...listed("Requires")];
}

/** Returns the services that systemd both starts and stops together with a unit. */
export function unitParts(listed: ListedUnits): readonly string[] {
  const pulled = unitsPulledIn(listed);
  return listed("ConsistsOf").filter((unit) => unit.endsWith(".service") && pulled.includes(unit));
}

/** Converts systemd's microseconds. It writes "never" as 0 or as the highest number. */
function millisOf(value: unknown): number {
  const micros = Number(value ?? 0);
  return Number.isSafeInteger(micros) ? Math.ceil(micros / 1000) : 0;
}

function timerState(properties: ReadonlyMap<string, unknown>): TimerState {
  const rows = (name: string) => (properties.get(name) ?? []) as readonly [string, unknown][];
  const monotonic = rows("TimersMonotonic");
  const isInterval = ([name]: [string, unknown]): boolean => name.startsWith("OnUnit");
  return {
    job: String(properties.get("Unit")),
    calendars: rows("TimersCalendar").map(([, value]) => String(value)),
    intervals: monotonic
      .filter(isInterval)
      .map(([name, value]) => ({ setting: name.replace("USec", "Sec"), ms: millisOf(value) })),
    hasSingleRuns: !monotonic.every(isInterval),
    isPersistent: properties.get("Persistent") === true,
    lastRunMs: millisOf(properties.get("LastTriggerUSec")),
    hasFired: millisOf(properties.get("LastTriggerUSecMonotonic")) > 0,
    nextDateMs: millisOf(properties.get("NextElapseUSecRealtime")),
  };
}

/** Interprets the properties of a unit, in which structures are arrays. */
export function unitState(properties: ReadonlyMap<string, unknown>): UnitState {
  const text = (name: string): string => String(properties.get(name) ?? "");
  const list = (name: string): readonly unknown[] => [properties.get(name) ?? []].flat();
  const active = text("ActiveState");
  // With KillMode=process, children are meant to stay, and SIGKILL has ended the main process.
  const keepsChildren = text("KillMode") === "process" && properties.get("SendSIGKILL") === true;
  const names = (name: string): readonly string[] => list(name).map(String);
  return {
    id: text("Id"),
    load: text("LoadState"),
    active,
    phase: UP.includes(active) ? "up" : DOWN.includes(active) ? "down" : "changing",
    hasJob: list("Job")[0] !== 0,
    result: text("Result"),
    isActiveEarly: text("Id").endsWith(".service") && SILENT_TYPES.includes(text("Type")),
    isGivenUp: active === "failed" && text("Result") === "timeout" && !keepsChildren,
    after: names("After"),
    parts: unitParts(names),
    required: [...names("Requires"), ...names("BindsTo")],
    dropIns: names("DropInPaths"),
    hasExited: text("SubState") === "exited",
    begunMs: millisOf(properties.get("InactiveExitTimestamp")),
    endedMs: millisOf(properties.get("InactiveEnterTimestamp")),
    ...(text("Id").endsWith(".timer") && text("Unit") !== "" && { timer: timerState(properties) }),
  };
}
