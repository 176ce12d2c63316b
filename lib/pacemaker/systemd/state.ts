/** What the properties of a unit mean for a resource (org.freedesktop.systemd1(5)). */

/** A unit that is neither up nor down is changing, also in a state that we do not know (lib/SAFETY.md "Safety rules" 19). */
export type UnitPhase = "up" | "down" | "changing";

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
  /** Paths of the drop-ins that systemd has loaded. */
  readonly dropIns: readonly string[];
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
  "DropInPaths",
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
    dropIns: names("DropInPaths"),
  };
}
