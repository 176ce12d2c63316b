/**
 * The drop-in that keeps the unit of a resource from being started where the cluster does not
 * run it. It is in /etc, so that it holds from the boot on, whether or not a manager runs.
 */

import { overridePaths } from "./override.ts";
import type { UnitState } from "./state.ts";

export const GUARD_FOLDER = "/etc/systemd/system";
/** It comes before the override, whose description applies while the cluster runs the unit. */
const FILE = "40-quorate-guard.conf";

/**
 * Each manager writes the override before it starts a unit, also that of an earlier release and
 * Pacemaker's. systemd logs the description when it skips a start, and reports no failure.
 * @param wholes the guarded units that this one is a part of: systemd starts it even if it skips them, and no probe would find it
 */
function guardText(wholes: readonly string[]): string {
  const either = wholes.length > 0 ? "|" : "";
  const conditions = ["%n", ...wholes].map(
    (unit) => `ConditionPathExists=${either}${overridePaths(unit)[0]}`,
  );
  return `# Written by Quorate. Maintenance mode, deleting the resource and "crm cluster stop" remove it.
[Unit]
Description=%N (only the cluster may start it; see quorate status)
${conditions.join("\n")}
`;
}

const HOST_SERVICES = [
  "systemd-(journald|udevd|logind|resolved|networkd(-wait-online)?)",
  "dbus(-broker|-daemon)?",
  "network(ing)?|NetworkManager(-wait-online)?|wickedd?",
  "sshd?",
  "corosync(-qdevice)?|pacemaker(_remote)?|(quorate-)?sbd",
];
/** The folders that hold the system and the cluster's own files. systemd writes their slashes as dashes. */
const HOST_MOUNTS = "-|boot(-efi)?|etc|run|tmp|usr(-local)?|var(-log|-lib(-pacemaker|-corosync)?)?";
const HOST_UNIT = new RegExp(
  `^((${HOST_SERVICES.join("|")})\\.(service|socket)|(${HOST_MOUNTS})\\.mount)$`,
);

/** Returns whether a host needs a unit to boot, to join the cluster or to let somebody log in. Nothing could lift its guard. */
export function isNeededByHost(unit: string): boolean {
  return HOST_UNIT.test(unit);
}

/** Returns the job of a timer, if the cluster treats it as a part of the timer. A target has no end that a stop could wait for. */
export function jobOf({ timer }: Pick<UnitState, "timer">): string | undefined {
  return timer?.job.endsWith(".service") && !isNeededByHost(timer.job) ? timer.job : undefined;
}

/** The texts of guards by unit. */
export type GuardTexts = ReadonlyMap<string, string>;

/** The real name of a guarded unit, and what systemd starts for it. */
export type WholeUnit = Pick<UnitState, "id" | "parts" | "timer">;

/** Returns the guards of the units of resources, of their parts, and of the jobs of timers. */
export function guardsFor(units: ReadonlyMap<string, WholeUnit>): GuardTexts {
  const opening = new Map(units.keys().map((unit): [string, readonly string[]] => [unit, []]));
  const resources = new Set([...units].flatMap(([unit, { id }]) => [unit, id]));
  for (const whole of units.values()) {
    const job = jobOf(whole);
    // A job that is a resource itself may be running on another node than its timer.
    const jobs = job === undefined || resources.has(job) ? [] : [job];
    for (const part of [...whole.parts, ...jobs])
      opening.set(part, [...(opening.get(part) ?? []), whole.id]);
  }
  return new Map([...opening].map(([unit, wholes]) => [unit, guardText(wholes)]));
}

/** Returns the state of a unit's guard. If it is closed, systemd skips the start. */
export function guardOf(
  { id, dropIns }: Pick<UnitState, "id" | "dropIns">,
  read: (path: string) => string | undefined,
): "none" | "open" | "closed" {
  const guard = dropIns.find((path) => path.endsWith(`/${FILE}`));
  const text = guard && read(guard);
  if (!text) return "none";
  const paths = text.matchAll(/^ConditionPathExists=\|?(.*)$/gm);
  const isOpen = paths.some(([, path]) => read(path!.replace("%n", () => id)) !== undefined);
  return isOpen ? "open" : "closed";
}

export function guardPath(unit: string): string {
  return `${GUARD_FOLDER}/${unit}.d/${FILE}`;
}

/** Returns the units that have a guard. @param names what is in GUARD_FOLDER */
export function guardedUnits(
  names: readonly string[],
  exists: (path: string) => boolean,
): readonly string[] {
  const units = names.flatMap((name) => /^(.+)\.d$/.exec(name)?.[1] ?? []);
  return units.filter((unit) => exists(guardPath(unit)));
}
