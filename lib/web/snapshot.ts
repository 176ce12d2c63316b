/**
 * What the page shows at a glance, as data: the whole state, and what changed in it since. Everything is in the sequence in which the
 * page shows it. Times are in epoch milliseconds of the cluster's clock. Texts can contain times too: lib/web/ages.ts.
 */

/** What a node can do at the moment; lib/web/page has a shape and a word for each. */
export type NodeCondition =
  | "online"
  | "standby"
  | "maintenance"
  | "joining"
  | "leaving"
  /** It said goodbye, or was never seen. */
  | "stopped"
  /** Fenced, so it is certain to be off. */
  | "off"
  /** It disappeared and is not fenced yet. */
  | "silent";

export interface NodeRow {
  /** Its name. */
  readonly id: string;
  readonly condition: NodeCondition;
  readonly isController: boolean;
  /** Whether its vote counts: remote and guest nodes have none. */
  readonly isVoter: boolean;
  /** Number of resources that it runs. */
  readonly running: number;
  /** Since when it has been like this; undefined if that is not known. */
  readonly since?: number;
}

/** What a resource does on one node. */
export type CellCondition =
  | "started"
  | "promoted"
  | "unpromoted"
  | "starting"
  | "stopping"
  | "failed"
  | "blocked"
  /** The cluster leaves it alone: it is not managed, or in maintenance. */
  | "unmanaged"
  | "stopped-by-hand"
  | "can-run"
  | "cannot-run"
  /** The node runs nothing: it is off, stopped or in standby. */
  | "closed";

export interface ResourceRow {
  /** Unique among the rows, and the name that commands understand. */
  readonly id: string;
  readonly kind: "primitive" | "group" | "clone" | "bundle";
  /** Id of the group that it is a part of. */
  readonly parent?: string;
  readonly section: "services" | "everywhere" | "fencing";
  /** What it is about: its address, its directory, or its agent. */
  readonly about: string;
  /** One for each node, in the order of the nodes; none for the head of a group. */
  readonly cells: readonly CellCondition[];
  readonly since?: number;
  /** The node that it moved away from a short time ago. */
  readonly cameFrom?: string;
}

/** A command that helps, and what to know before. */
export interface Advice {
  readonly command?: string;
  readonly note?: string;
  /** The command needs data of the site, and cannot be run as it is. */
  readonly isTemplate?: boolean;
  /** Set if the command overrides a safeguard. The note says it too. */
  readonly danger?: string;
}

/** Something that needs a person. */
export interface Concern {
  readonly id: string;
  /** The id of this kind of finding in `quorate check`, and the objects or nodes that it is about. */
  readonly finding?: string;
  readonly subjects?: readonly string[];
  readonly mark: "failed" | "blocked" | "off" | "silent" | "by-hand" | "attention";
  readonly title: string;
  readonly text: string;
  /** The agent's own words. */
  readonly quote?: string;
  /** Which operation said that, where and when. */
  readonly source?: string;
  readonly advice: readonly Advice[];
}

/** Something that happened in the last hour. */
export interface Moment {
  readonly id: string;
  readonly at: number;
  readonly mark: "failed" | "off" | "silent" | "changed" | "mended" | "moved" | "by-hand";
  readonly text: string;
}

/** What happens if a node dies, as the scheduler predicts it. */
export interface Outlook {
  /** The node. */
  readonly id: string;
  readonly text: string;
  /** Whether something would not run any more. */
  readonly isSafe: boolean;
}

export interface ClusterRow {
  readonly name: string;
  /** One sentence that a tired person can read aloud, and what to add to it. */
  readonly headline: string;
  readonly detail: string;
  /** The same in a few words, for the title of the window. */
  readonly brief: string;
  /** The node that tells all this. */
  readonly source: string;
  /** Why the manager does not answer; undefined if it does. The rest is then what was known last. */
  readonly trouble?: string;
  /** admin_epoch.epoch */
  readonly version: string;
  readonly changedBy: string;
  readonly changedAt?: number;
  readonly isQuorate: boolean;
  /** For each node with a vote whether it is present. */
  readonly votes: readonly boolean[];
  /** For the quorum. Undefined if that is not known, as two nodes can have a rule of their own. */
  readonly votesNeeded?: number;
  readonly controller?: string;
  /** Undefined if nothing is known about them. */
  readonly links?: {
    readonly good: number;
    readonly total: number;
    readonly latencyMs: readonly number[];
  };
  readonly fencing: { readonly isEnabled: boolean; readonly good: number; readonly total: number };
}

export interface Snapshot {
  readonly cluster: ClusterRow;
  readonly nodes: readonly NodeRow[];
  readonly resources: readonly ResourceRow[];
  readonly concerns: readonly Concern[];
  readonly moments: readonly Moment[];
  readonly outlooks: readonly Outlook[];
}

type ListName = Exclude<keyof Snapshot, "cluster">;

/** What is new in a list. `ids` are all of its rows, in sequence, if rows were added, removed or moved. */
export interface ListChange<Row> {
  readonly ids?: readonly string[];
  readonly rows: readonly Row[];
}

/** Parts that did not change are missing. */
export type SnapshotChange = { readonly cluster?: ClusterRow } & {
  readonly [Name in ListName]?: ListChange<Snapshot[Name][number]>;
};

const LISTS = [
  ...(["nodes", "resources", "concerns", "moments", "outlooks"] as const),
] satisfies readonly ListName[];

const same = (a: unknown, b: unknown) => JSON.stringify(a) === JSON.stringify(b);

function listChange<Row extends { readonly id: string }>(
  before: readonly Row[],
  after: readonly Row[],
): ListChange<Row> | undefined {
  const known = new Map(before.map((row) => [row.id, row]));
  const rows = after.filter((row) => !same(known.get(row.id), row));
  const ids = after.map(({ id }) => id);
  const isMoved = !same(
    before.map(({ id }) => id),
    ids,
  );
  if (rows.length === 0 && !isMoved) return undefined;
  return isMoved ? { ids, rows } : { rows };
}

/** Returns what changed, or undefined if nothing did. */
export function snapshotChange(before: Snapshot, after: Snapshot): SnapshotChange | undefined {
  const change = {
    ...(same(before.cluster, after.cluster) ? {} : { cluster: after.cluster }),
    ...Object.fromEntries(
      LISTS.flatMap((name) => {
        const found = listChange<{ readonly id: string }>(before[name], after[name]);
        return found === undefined ? [] : [[name, found]];
      }),
    ),
  };
  return Object.keys(change).length === 0 ? undefined : change;
}

function changedList<Row extends { readonly id: string }>(
  before: readonly Row[],
  change: ListChange<Row> | undefined,
): readonly Row[] {
  if (change === undefined) return before;
  const rows = new Map([...before, ...change.rows].map((row) => [row.id, row]));
  return (change.ids ?? before.map(({ id }) => id)).flatMap((id) => rows.get(id) ?? []);
}

/** Returns the state after a change. Rows that did not change are the same objects as before. */
export function withChange(before: Snapshot, change: SnapshotChange): Snapshot {
  return {
    cluster: change.cluster ?? before.cluster,
    nodes: changedList(before.nodes, change.nodes),
    resources: changedList(before.resources, change.resources),
    concerns: changedList(before.concerns, change.concerns),
    moments: changedList(before.moments, change.moments),
    outlooks: changedList(before.outlooks, change.outlooks),
  };
}
