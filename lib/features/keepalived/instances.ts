/** What the instances in one host's file mean to keepalived. */
import { type FloatingPart, floatingParts } from "./addresses.ts";
import type { KeepalivedEntry } from "./blocks.ts";
import {
  checkOf,
  commandOf,
  entriesOf,
  linkCheck,
  numberIn,
  type TrackedCheck,
  valuesOf,
} from "./commands.ts";
import type { ImportRemarks } from "./remarks.ts";

/** The priority of the host that owns the addresses. No weight changes it, or reaches it. */
export const OWNER_PRIORITY = 255;

const STATES = ["master", "backup", "fault", "stop"] as const;

/** A command for a host that enters a state. */
export interface StateHook {
  readonly state: (typeof STATES)[number];
  readonly command: string;
}

export interface VrrpInstance {
  readonly host: string;
  readonly entry: KeepalivedEntry;
  /** That of its sync group, if it is in one. */
  readonly name: string;
  readonly isSynced: boolean;
  readonly routerId: number | undefined;
  readonly priority: number;
  readonly preempts: boolean;
  readonly parts: readonly FloatingPart[];
  readonly checks: readonly TrackedCheck[];
  /** The interfaces without whose link keepalived gives the addresses up. */
  readonly links: readonly string[];
  readonly hooks: readonly StateHook[];
}

interface HostFile {
  readonly host: string;
  readonly entries: readonly KeepalivedEntry[];
  readonly user: readonly string[];
  readonly nic: string;
  /** The checks that something tracks, and the sync groups that have a member. */
  readonly used: Set<KeepalivedEntry>;
  readonly remarks: ImportRemarks;
}

const DEFINITIONS = /^(vrrp_script|vrrp_track_process|(vrrp_)?track_file)$/;

function trackedBy(block: KeepalivedEntry, file: HostFile): readonly TrackedCheck[] {
  const { remarks } = file;
  const before = { entries: file.entries.slice(0, file.entries.indexOf(block)) };
  const tracked = (keyword: string, line: KeepalivedEntry): TrackedCheck[] => {
    const [name = ""] = line.words;
    const definition = entriesOf(before, DEFINITIONS).find(
      ({ words }) => words[1] === name && words[0]?.endsWith(keyword.slice("track".length)),
    );
    if (definition !== undefined) file.used.add(definition);
    const check =
      keyword === "track_interface"
        ? linkCheck(line, name)
        : definition && checkOf(definition, file.user, remarks);
    if (check === undefined) {
      remarks.add(
        line,
        `${keyword} ${name} has no usable definition above, so keepalived ignores it too`,
        "same",
      );
      return [];
    }
    const weight = numberIn(line, "weight", [-254, 254], remarks) ?? check.weight;
    const isReversed = line.words[3] === undefined ? check.isReversed : line.words[3] === "reverse";
    if (keyword !== "track_file" || weight === 0) return [{ ...check, weight, isReversed }];
    remarks.add(line, `track_file ${name} is not carried over: only weight 0 can be`, "act");
    return [];
  };
  return entriesOf(block, /^track_/)
    .flatMap(({ words: [keyword = ""], entries }) =>
      entries.flatMap((one) => tracked(keyword, one)),
    )
    .filter((check, at, all) => all.findIndex(({ name }) => name === check.name) === at);
}

function hooksOf(
  block: KeepalivedEntry,
  priority: number,
  { user, remarks }: HostFile,
): readonly StateHook[] {
  const hook = (keyword: string): KeepalivedEntry | undefined => entriesOf(block, keyword)[0];
  for (const entry of entriesOf(block, /^notify/)) {
    const what = `${entry.words.slice(0, 2).join(" ")}${entry.words[2] ? ` (as the user ${entry.words[2]})` : ""}`;
    if (entry === hook(entry.words[0] ?? ""))
      remarks.add(entry, `${what} must be on each node; what it starts is not monitored`, "same");
    else remarks.add(entry, `${what} is skipped, as in keepalived: only the first counts`, "same");
  }
  const run = (entry: KeepalivedEntry | undefined, ...more: readonly string[]): string[] => {
    const own = entry?.words.slice(2) ?? [];
    return entry?.words[1] ? [commandOf(entry, own.length > 0 ? own : user, remarks, ...more)] : [];
  };
  const who = [block.words[0] === "vrrp_instance" ? "INSTANCE" : "GROUP", block.words[1] ?? ""];
  return STATES.flatMap((state) =>
    [
      ...run(hook(`notify_${state}`)),
      ...run(hook("notify"), ...who, state.toUpperCase(), String(priority)),
    ].map((command) => ({ state, command })),
  );
}

function instanceOf(entry: KeepalivedEntry, file: HostFile): VrrpInstance[] {
  const { remarks } = file;
  const number = (keyword: string): number | undefined =>
    numberIn(entriesOf(entry, keyword).at(-1), keyword, [1, 255], remarks);
  const [name = "", routerId] = [entry.words[1], number("virtual_router_id")];
  if (entriesOf(file, "vrrp_instance").find(({ words }) => words[1] === entry.words[1]) !== entry) {
    remarks.add(
      entry,
      `vrrp_instance ${name} is defined above, so keepalived skips this one too`,
      "same",
    );
    return [];
  }
  if (routerId === undefined || valuesOf(entry, "interface") === undefined) {
    remarks.add(
      entry,
      `${name} lacks interface or virtual_router_id, which keepalived refuses`,
      "act",
    );
  }
  for (const line of entriesOf(entry, "state")) {
    if (/^(MASTER|BACKUP)$/.test(line.words[1] ?? "")) continue;
    remarks.add(line, `${line.words.join(" ")} counts as BACKUP, as in keepalived`, "same");
  }
  const isMaster = valuesOf(entry, "state")?.[0] === "MASTER";
  const isOwner = isMaster && valuesOf(entry, "priority") === undefined;
  const priority = number("priority") ?? (isOwner ? OWNER_PRIORITY : 100);
  const choice = entriesOf(entry, /^(no)?preempt$/).at(-1);
  const waits = choice?.words[0] === "nopreempt";
  const preempts = !waits || isMaster || priority === OWNER_PRIORITY;
  if (waits && preempts) {
    remarks.add(choice, "state MASTER or priority 255 cancels nopreempt, as in keepalived", "same");
  }
  const group = entriesOf(file, "vrrp_sync_group").find((one) =>
    entriesOf(one, "group").some(({ entries }) =>
      entries.some(({ words }) => words.includes(name)),
    ),
  );
  if (group !== undefined) file.used.add(group);
  const nic = valuesOf(entry, "interface")?.[0] ?? file.nic;
  const parts = floatingParts(entry, nic, remarks);
  const keepsWeights = group === undefined || valuesOf(group, "sync_group_tracking_weight");
  const own = trackedBy(entry, file).filter((check) => {
    if (check.weight === 0 || keepsWeights) return true;
    remarks.add(
      check.entry,
      `keepalived ignores ${check.name} too: it has a weight, in a sync group`,
      "same",
    );
    return false;
  });
  const devices = [nic, ...parts.flatMap(({ parameters }) => parameters["nic"] ?? [])];
  const hooks = [hooksOf(entry, priority, file), ...(group ? [hooksOf(group, 0, file)] : [])];
  const instance = {
    host: file.host,
    entry,
    name: group?.words[1] ?? name,
    isSynced: group !== undefined,
    routerId,
    priority,
    preempts,
    parts,
    checks: [...own, ...(group ? trackedBy(group, file) : [])],
    links: valuesOf(entry, "dont_track_primary") ? [] : devices,
    hooks: hooks.flat(),
  };
  if (parts.length + instance.hooks.length > 0) return [instance];
  remarks.add(entry, `${name} is not carried over: it has no address, route or hook`, "same");
  return [];
}

export function instancesOf(
  host: string,
  entries: readonly KeepalivedEntry[],
  remarks: ImportRemarks,
): readonly VrrpInstance[] {
  const global = (keyword: string): readonly string[] | undefined =>
    entriesOf({ entries }, "global_defs")
      .map((block) => valuesOf(block, keyword))
      .findLast(Boolean);
  const [user, nic] = [global("script_user") ?? [], global("default_interface")?.[0] ?? "eth0"];
  const file: HostFile = { host, entries, user, nic, used: new Set(), remarks };
  const instances = entriesOf(file, "vrrp_instance").flatMap((entry) => instanceOf(entry, file));
  const defined = [...entriesOf(file, DEFINITIONS), ...entriesOf(file, "vrrp_sync_group")];
  for (const block of defined.filter((one) => !file.used.has(one))) {
    remarks.add(
      block,
      `${block.words.slice(0, 2).join(" ")} is not carried over: nothing uses it`,
      "same",
    );
  }
  return instances;
}
