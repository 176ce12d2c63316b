/**
 * One entry of the cluster's history. Every manager records what the ring delivers, so all members that were present have the same
 * entries, with the same ids. Only entries about a single node, such as the start of its manager, differ.
 *
 * On disk, an entry is a line of JSON (HISTORY.md). Times are epoch milliseconds by the cluster's clock.
 */
import { whyNewer } from "../../base/formats.ts";
import { table } from "../../base/table.ts";

interface Entry {
  /** The same on all members that recorded the event. Sorts entries of the same millisecond. */
  readonly id: string;
  readonly at: number;
}

/** A change of the configuration. The first entry of each file has the whole text, the others a difference, and some of them both. */
export interface ConfigurationEntry extends Entry {
  readonly kind: "configuration";
  /** admin_epoch.epoch, for example "0.47". */
  readonly version: string;
  /** Who changed it, with which program, from which node. */
  readonly user: string;
  readonly client: string;
  readonly node: string;
  /** Set if this node did not see the change, but took the configuration over: from another node, or from its own disk. */
  readonly takenFrom?: string;
  /** The configuration without status, as XML. */
  readonly whole?: string;
  /** A patchset from the previous version that was recorded, as XML. */
  readonly patch?: string;
}

/** The controller has made a plan with something to do. */
export interface PlanEntry extends Entry {
  readonly kind: "plan";
  /** Name of the controller. Numbers of transitions are counted by each controller. */
  readonly node: string;
  readonly number: number;
  /** What made the plan necessary. */
  readonly cause: string;
  /** As crm_simulate words them: "Start      web    ( server7 )". */
  readonly steps: readonly string[];
  /** File on the controller with the input of the scheduler, for example "pe-input-12.bz2". */
  readonly input?: string;
}

/** A plan was carried out, or was given up because something happened. */
export interface PlanEndEntry extends Entry {
  readonly kind: "plan-end";
  readonly node: string;
  readonly number: number;
  readonly isComplete: boolean;
  /** Why it was given up. */
  readonly reason?: string;
  readonly durationMs: number;
}

/** The result of an operation. Recurring monitors are recorded only if their result is unexpected. */
export interface OperationEntry extends Entry {
  readonly kind: "operation";
  readonly node: string;
  readonly resource: string;
  readonly operation: string;
  readonly intervalMs: number;
  readonly rc: number;
  readonly expectedRc: number;
  /** OpStatus: 0 done, 2 timeout, … */
  readonly status: number;
  /** The agent's own words. */
  readonly reason?: string;
  readonly execMs?: number;
}

/** An error or a timeout of a recurring monitor that was forgiven. The miss that reaches the threshold is a failed operation instead. */
export interface Miss {
  readonly node: string;
  readonly resource: string;
  readonly intervalMs: number;
  readonly rc: number;
  readonly status: number;
  /** How many there were in a row, with this one. */
  readonly count: number;
  readonly threshold: number;
  /** The agent's own words; "" if it has none. */
  readonly reason: string;
}

export interface MissEntry extends Entry, Miss {
  readonly kind: "miss";
}

/** The members have changed. `lost` nodes disappeared, `left` nodes said goodbye. */
export interface MembersEntry extends Entry {
  readonly kind: "members";
  readonly members: readonly string[];
  readonly joined: readonly string[];
  readonly left: readonly string[];
  readonly lost: readonly string[];
  readonly controller: string;
}

export interface QuorumEntry extends Entry {
  readonly kind: "quorum";
  readonly isQuorate: boolean;
}

/** The end of a fencing operation. */
export interface FencingEntry extends Entry {
  readonly kind: "fencing";
  readonly target: string;
  readonly action: string;
  readonly isDone: boolean;
  /** Who carried it out, and who asked for it. */
  readonly delegate: string;
  readonly client: string;
  readonly reason?: string;
}

/** Something about a single node: its manager has started or ended, or it cannot write to its disk. */
export interface NodeEntry extends Entry {
  readonly kind: "node";
  readonly node: string;
  readonly event: "started" | "stopped" | "disk-trouble" | "disk-repaired";
  readonly reason?: string;
}

export type HistoryEntry =
  | ConfigurationEntry
  | PlanEntry
  | PlanEndEntry
  | OperationEntry
  | MissEntry
  | MembersEntry
  | QuorumEntry
  | FencingEntry
  | NodeEntry;

/** How many entries the manager gives to users who cannot read its files. */
export const MOST_SERVED_ENTRIES = 10_000;

/** All kinds of entries. */
export const ENTRY_KINDS = [
  ...(["configuration", "plan", "plan-end", "operation"] as const),
  ...(["members", "quorum", "fencing", "node", "miss"] as const),
] satisfies readonly HistoryEntry["kind"][];

type FieldKind = "text" | "number" | "boolean" | "texts" | "maybe-text" | "maybe-number";

const fieldsByKind = table<Readonly<Record<string, FieldKind>>>({
  configuration: {
    ...{ version: "text", user: "text", client: "text", node: "text" },
    ...{ takenFrom: "maybe-text", whole: "maybe-text", patch: "maybe-text" },
  },
  plan: { node: "text", number: "number", cause: "text", steps: "texts", input: "maybe-text" },
  "plan-end": {
    ...{ node: "text", number: "number", isComplete: "boolean" },
    ...{ reason: "maybe-text", durationMs: "number" },
  },
  operation: {
    ...{ node: "text", resource: "text", operation: "text", intervalMs: "number", rc: "number" },
    ...{ expectedRc: "number", status: "number", reason: "maybe-text", execMs: "maybe-number" },
  },
  miss: {
    ...{ node: "text", resource: "text", intervalMs: "number", rc: "number", status: "number" },
    ...{ count: "number", threshold: "number", reason: "text" },
  },
  members: { members: "texts", joined: "texts", left: "texts", lost: "texts", controller: "text" },
  quorum: { isQuorate: "boolean" },
  fencing: {
    ...{ target: "text", action: "text", isDone: "boolean" },
    ...{ delegate: "text", client: "text", reason: "maybe-text" },
  },
  node: { node: "text", event: "text", reason: "maybe-text" },
});

const isOfKind: Readonly<Record<FieldKind, (value: unknown) => boolean>> = {
  text: (v) => typeof v === "string",
  number: (v) => typeof v === "number",
  boolean: (v) => typeof v === "boolean",
  texts: (v) => Array.isArray(v) && v.every((text) => typeof text === "string"),
  "maybe-text": (v) => v === undefined || typeof v === "string",
  "maybe-number": (v) => v === undefined || typeof v === "number",
};

/** Reads one line. Returns undefined if it is damaged, or was written by a newer version in a format or with kinds that we do not know. */
export function parseEntry(line: string): HistoryEntry | undefined {
  let value: unknown;
  try {
    value = JSON.parse(line);
  } catch {
    return undefined;
  }
  if (typeof value !== "object" || value === null) return undefined;
  const entry = value as Readonly<Record<string, unknown>>;
  if (whyNewer("history", entry["format"], "an entry") !== undefined) return undefined;
  const fields = fieldsByKind[String(entry["kind"])];
  if (fields === undefined || typeof entry["id"] !== "string" || typeof entry["at"] !== "number") {
    return undefined;
  }
  const isWhole = Object.entries(fields).every(([name, kind]) => isOfKind[kind](entry[name]));
  return isWhole ? (entry as unknown as HistoryEntry) : undefined;
}

/** How often an action was tried, and how often it failed. */
export interface ActionTries {
  readonly tried: number;
  readonly failed: number;
}
