/** Decides what a command does to sbd, from what the nodes report. It refuses whatever would leave a node unguarded, or destroy data. */
import { CrmError } from "../../../base/error.ts";
import { Exit } from "../../../base/exit.ts";
import { listText } from "../../../base/list-text.ts";
import type { SbdSetupRequest, SbdTimeouts } from "../../../crm/setup-port.ts";
import { type DiskTimeouts, isSameName } from "../../../sbd/disk.ts";
import { newTimeouts, timeoutProblem } from "../../../sbd/timing.ts";

/** As in crmsh. */
export const WATCHDOG_SECONDS = 15;
const MOST_DISKS = 3;

export interface DiskFacts {
  readonly path: string;
  /** Why it cannot be read. */
  readonly problem?: string;
  readonly header?: {
    readonly uuid: string;
    readonly timeouts: DiskTimeouts;
    /** The nodes that have a slot. */
    readonly owners: readonly string[];
  };
  /** A file system or the like. */
  readonly content?: string;
}

export interface SbdFacts {
  /** The disks in the host's settings. */
  readonly devices: readonly string[];
  /** Those, and the ones that were asked about. */
  readonly disks: readonly DiskFacts[];
  readonly watchdog: {
    readonly path: string;
    readonly exists: boolean;
    /** Another program that has it open. */
    readonly user?: string | undefined;
  };
  /** The timeout of the watchdog, without disks. */
  readonly seconds?: number | undefined;
  /** Of the daemon. */
  readonly pid?: number | undefined;
  readonly hasFenceSbd: boolean;
}

/** By the name of the node; the first is this host. */
export type SbdHosts = ReadonlyMap<string, SbdFacts>;
export type SbdUse = "disks" | "watchdogs" | "none";

export interface SbdPlan {
  /** None: watchdogs alone. */
  readonly devices: readonly string[];
  /** A mere change leaves fencing off if the administrator has turned it off. */
  readonly enablesFencing: boolean;
  /** Each host keeps its own paths. */
  readonly keepsDevices: boolean;
  readonly timeouts: DiskTimeouts;
  /** Disks that are overwritten. */
  readonly created: readonly string[];
  /** Disks that get other timeouts. */
  readonly retimed: readonly string[];
}

const diskOf = (facts: SbdFacts, path: string): DiskFacts | undefined =>
  facts.disks.find((disk) => disk.path === path);

function devicesAfter(
  { kind, devices }: SbdSetupRequest,
  use: SbdUse,
  own: readonly string[],
): readonly string[] {
  if (kind === "init") return devices;
  if (use === "none") throw new CrmError('sbd is not set up; "crm cluster init sbd" does that');
  if (kind === "configure") return own;
  if (use === "watchdogs") {
    throw new CrmError(
      'the cluster uses no disks; "crm -F cluster init sbd -s DEVICE" changes that',
    );
  }
  const wrong = devices.find((path) => own.includes(path) === (kind === "add"));
  if (wrong !== undefined) {
    throw new CrmError(
      `${wrong} is ${kind === "add" ? "already" : "not"} among the disks: ${own.join(", ")}`,
    );
  }
  const after =
    kind === "add" ? [...own, ...devices] : own.filter((path) => !devices.includes(path));
  if (after.length > 0) return after;
  throw new CrmError('the last disk cannot be removed; "crm sbd purge" ends the use of sbd');
}

/** Returns the timeouts after some have been given. The watchdog's and msgwait follow each other. @throws CrmError */
function timeoutsAfter(before: DiskTimeouts, given: SbdTimeouts, hasDisks: boolean): DiskTimeouts {
  const other = Object.keys(given).find((name) => name !== "watchdog");
  if (!hasDisks && other !== undefined) throw new CrmError(`${other}-timeout needs shared disks`);
  const { msgwait, ...rest } = before;
  const half = given.msgwait === undefined ? {} : { watchdog: Math.floor(given.msgwait / 2) };
  const keeps =
    given.watchdog === undefined && timeoutProblem({ ...before, ...given }) === undefined;
  const after = newTimeouts({ ...rest, ...(keeps && { msgwait }), ...half, ...given });
  const problem = timeoutProblem(after);
  if (problem !== undefined) throw new CrmError(`${problem}. Raise msgwait-timeout`, Exit.unsafe);
  return after;
}

/** @param isSamePath all hosts must have each disk under this host's path @throws CrmError unless all read the same disks */
export function requireSameDisks(
  hosts: SbdHosts,
  devices: readonly string[],
  isSamePath: boolean,
): void {
  let first: { readonly name: string; readonly ids: string } | undefined;
  for (const [name, facts] of hosts) {
    const paths = isSamePath ? devices : facts.devices;
    const ids = paths.map((path) => {
      const { problem, header } = diskOf(facts, path) ?? { problem: "no answer" };
      if (problem === undefined) return header?.uuid;
      throw new CrmError(
        `${name} cannot read ${path} (${problem}). Attach the disk there`,
        Exit.unsafe,
      );
    });
    const known = ids.filter((id) => id);
    if (new Set(known).size < known.length || new Set(paths).size < paths.length) {
      throw new CrmError(`${name}: ${listText(paths)} name one disk twice`, Exit.unsafe);
    }
    const own = (isSamePath ? ids : ids.toSorted()).join(" ");
    first ??= { name, ids: own };
    if (own === first.ids) continue;
    const text = `${name} has other disks at ${listText(paths) || "SBD_DEVICE"} than ${first.name}. Use the paths in /dev/disk/by-id, which are the same on all hosts`;
    throw new CrmError(text, Exit.unsafe);
  }
}

function requireWatchdogs(hosts: SbdHosts): void {
  for (const [name, { watchdog }] of hosts) {
    if (watchdog.user !== undefined) {
      const advice = watchdog.user.startsWith("systemd ")
        ? 'Set RuntimeWatchdogSec=0 in /etc/systemd/system.conf there, and run "systemctl daemon-reexec"'
        : "Stop that program, or name another watchdog";
      throw new CrmError(
        `on ${name}, ${watchdog.user} has the watchdog ${watchdog.path} open, and only one program can. ${advice}`,
      );
    }
    if (watchdog.exists) continue;
    const text = `${name} has no watchdog ${watchdog.path}. Load its driver there with modprobe (softdog if the hardware has none), and list it in /etc/modules-load.d`;
    throw new CrmError(text, Exit.unsafe);
  }
}

/** @throws CrmError if a new disk seems to belong to somebody else */
function requireUnused(
  { path, header, content }: DiskFacts,
  nodes: readonly string[],
  force: boolean,
): void {
  if (content !== undefined) {
    throw new CrmError(
      `${path} contains data (${content}). If nobody needs it, erase it with wipefs`,
      Exit.unsafe,
    );
  }
  const strangers =
    header?.owners.filter((one) => !nodes.some((node) => isSameName(node, one))) ?? [];
  if (strangers.length === 0 || force) return;
  const text = `${path} has slots of ${listText(strangers)}, so another cluster may use it. If none does, "crm -F" changes it anyway`;
  throw new CrmError(text, Exit.unsafe);
}

/** @throws CrmError */
export function planSbd(
  request: SbdSetupRequest,
  use: SbdUse,
  hosts: SbdHosts,
  force: boolean,
): SbdPlan {
  const [here] = hosts.values();
  if (here === undefined) throw new CrmError("no node has answered");
  if (request.kind === "init" && use !== "none" && !force) {
    throw new CrmError(
      'sbd is set up already. "crm sbd" changes it, and "crm -F cluster init sbd" replaces it',
      Exit.exists,
    );
  }
  const own = use === "disks" ? here.devices : [];
  const devices = devicesAfter(request, use, own);
  if (devices.length > MOST_DISKS) throw new CrmError(`there can be only ${MOST_DISKS} disks`);
  const keepsDevices = request.kind === "configure" && use === "disks";
  requireWatchdogs(hosts);
  requireSameDisks(hosts, devices, !keepsDevices);
  const disks = devices.flatMap((path) => diskOf(here, path) ?? []);
  // A disk that stays decides, or else one that the administrator has prepared.
  const model = [...disks.filter(({ path }) => own.includes(path)), ...disks].find(
    ({ header }) => header,
  );
  const watchdog = (use === "watchdogs" ? here.seconds : undefined) ?? WATCHDOG_SECONDS;
  const before = model?.header?.timeouts ?? newTimeouts({ watchdog });
  const timeouts = timeoutsAfter(before, request.timeouts ?? {}, devices.length > 0);
  const differs = ({ header }: DiskFacts): boolean =>
    Object.entries(header?.timeouts ?? {}).some(
      ([name, value]) => timeouts[name as keyof DiskTimeouts] !== value,
    );
  for (const disk of disks) {
    const isWritten = disk.header === undefined || differs(disk);
    const isOurs = own.includes(disk.path) && disk.header !== undefined;
    if (isWritten && !isOurs) requireUnused(disk, [...hosts.keys()], force);
  }
  return {
    devices,
    keepsDevices,
    timeouts,
    enablesFencing: request.kind === "init",
    created: disks.flatMap(({ path, header }) => (header === undefined ? path : [])),
    retimed: disks.filter(differs).map(({ path }) => path),
  };
}
