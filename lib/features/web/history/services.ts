/** Where each service ran, and when, from what the managers have recorded. */
import type { HistoryEntry, OperationEntry } from "../../../pacemaker/history/record.ts";
import { isExpected } from "../../../pacemaker/history/sentences.ts";
import { withoutInstance } from "../../../pacemaker/status/tree.ts";
import type { ServiceState } from "./schemas.ts";
import { type Clue, joined, type Stretch, stretchesFrom } from "./stretches.ts";

/** What runs now: for each primitive, the nodes on which it does something. */
export interface PresentServices {
  readonly now: number;
  readonly running: ReadonlyMap<string, ReadonlyMap<string, ServiceState>>;
  /** Primitives that can be promoted. */
  readonly promotable: ReadonlySet<string>;
}

/** For each primitive and each node on which it ever did something. */
export type ServiceTimes = ReadonlyMap<
  string,
  ReadonlyMap<string, readonly Stretch<ServiceState>[]>
>;

type ServiceClue = Clue<ServiceState>;

const PROMOTED = 8;
const NOT_RUNNING = 7;
const NOT_INSTALLED = 5;

/** Returns whether a probe cannot tell if the service runs, so that the cluster stops it. Without its program, it does not run. */
const isFailedProbe = (rc: number) => rc !== NOT_RUNNING && rc !== NOT_INSTALLED;

/** A probe: the manager has started, and looks what runs already. */
function probeClues(at: number, rc: number, plain: ServiceState): readonly ServiceClue[] {
  const found = rc === 0 ? plain : rc === PROMOTED ? "promoted" : undefined;
  if (found !== undefined) return [{ at, after: found, before: found }];
  return isFailedProbe(rc) ? [{ at, after: "failed", before: "off" }] : [];
}

/** Returns what the result of an operation tells. @param plain what it does when it runs without being promoted */
function cluesOf(entry: OperationEntry, plain: ServiceState): readonly ServiceClue[] {
  const { at, operation, intervalMs, rc, expectedRc } = entry;
  const isProbe = operation === "monitor" && intervalMs === 0;
  if (isProbe) return probeClues(at, rc, plain);
  const begin = at - (entry.execMs ?? 0);
  const isGood = isExpected(entry);
  const after = (state: ServiceState) => (isGood ? state : "failed");
  switch (operation) {
    case "start":
      // While it starts, it does not run yet, whatever it did while the node was out of sight.
      return [
        { at: Math.min(begin, at - 1), after: "off", before: "off" },
        { at, after: after(plain) },
      ];
    case "migrate_from":
      return [{ at, after: after(plain), before: "off" }];
    case "stop":
      return [{ at: isGood ? begin : at, after: after("off"), before: plain }];
    case "promote":
      return [{ at, after: after("promoted"), before: "replica" }];
    case "demote":
      return [{ at: isGood ? begin : at, after: after("replica"), before: "promoted" }];
    case "monitor":
      return [{ at, after: "failed", before: expectedRc === PROMOTED ? "promoted" : plain }];
    default:
      return [];
  }
}

/** Events that concern everything on a node. */
function nodeClues(entry: HistoryEntry): readonly (readonly [string, ServiceClue])[] {
  const { at } = entry;
  if (entry.kind === "members") {
    const lostAt = at - (entry.lateMs ?? 0);
    // What runs on a node that comes back is known when its manager has looked.
    return [
      ...entry.lost.map((node) => [node, { at: lostAt, after: "lost" }] as const),
      ...[...entry.left, ...entry.joined].map((node) => [node, { at }] as const),
    ];
  }
  if (entry.kind === "fencing" && entry.isDone && entry.action !== "on") {
    return [[entry.target, { at, after: "off" }]];
  }
  return entry.kind === "node" && entry.event === "started" ? [[entry.node, { at }]] : [];
}

/** Nothing gets lost where nothing ran, nor where it still runs when the node is back. */
function withoutNeedlessLosses(
  stretches: readonly Stretch<ServiceState>[],
): readonly Stretch<ServiceState>[] {
  const known = stretches.map((stretch, i) => {
    if (stretch.state !== "lost") return stretch;
    const before = stretches[i - 1]?.state ?? "off";
    const isSame = before === "off" || before === stretches[i + 1]?.state;
    return isSame ? { ...stretch, state: before } : stretch;
  });
  return joined(known);
}

/** The clues about one service on one node, with the position of each in the history. */
type Places = Map<string, Map<string, (readonly [number, ServiceClue])[]>>;

function cluesFor(places: Places, resource: string, node: string) {
  const nodes = places.get(resource) ?? new Map<string, (readonly [number, ServiceClue])[]>();
  places.set(resource, nodes);
  const clues = nodes.get(node) ?? [];
  nodes.set(node, clues);
  return clues;
}

/**
 * Returns where everything ran from the time of the first entry until now.
 * @param entries all that is recorded since then, by time
 */
export function serviceTimes(
  entries: readonly HistoryEntry[],
  { now, running, promotable }: PresentServices,
): ServiceTimes {
  const places: Places = new Map();
  const ofNodes = new Map<string, (readonly [number, ServiceClue])[]>();
  for (const [resource, nodes] of running) {
    for (const node of nodes.keys()) cluesFor(places, resource, node);
  }
  for (const [i, entry] of entries.entries()) {
    if (entry.kind === "operation") {
      const id = withoutInstance(entry.resource);
      const own = cluesFor(places, id, entry.node);
      for (const clue of cluesOf(entry, promotable.has(id) ? "replica" : "started")) {
        own.push([i, clue]);
      }
    } else {
      for (const [node, clue] of nodeClues(entry)) {
        ofNodes.set(node, [...(ofNodes.get(node) ?? []), [i, clue]]);
      }
    }
  }
  const from = Math.min(entries[0]?.at ?? now, now);
  const timesOf = (
    resource: string,
    node: string,
    own: readonly (readonly [number, ServiceClue])[],
  ) => {
    const all = [...own, ...(ofNodes.get(node) ?? [])].sort(([a], [b]) => a - b);
    const present = running.get(resource)?.get(node) ?? "off";
    const clues = all.map(([, clue]) => clue);
    return withoutNeedlessLosses(stretchesFrom(clues, present, { from, now }));
  };
  return new Map(
    [...places].map(([resource, nodes]) => [
      resource,
      new Map([...nodes].map(([node, own]) => [node, timesOf(resource, node, own)])),
    ]),
  );
}
