/** What each node was able to do, and when, from what the managers have recorded. */

import type { NodeNaming } from "../../../pacemaker/history/changes.ts";
import type { HistoryEntry, MembersEntry } from "../../../pacemaker/history/record.ts";
import { smallerSides } from "../../../pacemaker/history/timeline.ts";
import { isAway } from "../node-text.ts";
import type { NodeCondition } from "../now/snapshot-schema.ts";
import { isByHand, nodeSettings } from "./by-hand.ts";
import { type Clue, combined, type Stretch, stretchesFrom } from "./stretches.ts";

/** Among how many later changes of the members a return is searched. */
const NEIGHBOURS = 8;

/**
 * Tells the smaller side of a split without the other side's entry, which a host can lack: those that remained join the greater number that they have lost.
 * @param later the changes of the members after it
 */
function rejoins(one: MembersEntry, later: readonly MembersEntry[]): boolean {
  const at = later.findIndex(({ joined }) => joined.some((name) => one.members.includes(name)));
  const joined = later.slice(0, at + 1).flatMap((entry) => entry.joined);
  const stayed = later[at]?.members.filter((name) => !joined.includes(name)) ?? [];
  return one.lost.filter((name) => stayed.includes(name)).length > one.members.length;
}

/** Returns the entries without those of the smaller side of a split: what it lost was not lost. */
export function withoutMinorities(entries: readonly HistoryEntry[]): readonly HistoryEntry[] {
  const changes = entries.filter((entry) => entry.kind === "members");
  const losses = changes.filter(({ lost }) => lost.length > 0);
  const smaller = new Set(smallerSides(losses));
  const minorities = new Set<HistoryEntry>(
    losses.filter((one) => {
      if (smaller.has(one)) return true;
      if (one.lost.length <= one.members.length) return false;
      const next = changes.indexOf(one) + 1;
      return rejoins(one, changes.slice(next, next + NEIGHBOURS));
    }),
  );
  return minorities.size === 0 ? entries : entries.filter((entry) => !minorities.has(entry));
}

type NodeClue = Clue<NodeCondition>;

function presenceClues(entry: HistoryEntry): readonly (readonly [string, NodeClue])[] {
  const { at } = entry;
  switch (entry.kind) {
    case "members": {
      const lostAt = at - (entry.lateMs ?? 0);
      return [
        ...entry.joined.map((n) => [n, { at, after: "online", before: "stopped" }] as const),
        ...entry.left.map((n) => [n, { at, after: "stopped", before: "online" }] as const),
        ...entry.lost.map((n) => [n, { at: lostAt, after: "silent", before: "online" }] as const),
      ];
    }
    case "fencing":
      return entry.isDone && entry.action !== "on"
        ? [[entry.target, { at, after: "off", before: "silent" }]]
        : [];
    case "node":
      if (entry.event === "started") return [[entry.node, { at, after: "online" }]];
      return entry.event === "stopped"
        ? [[entry.node, { at, after: "stopped", before: "online" }]]
        : [];
    default:
      return [];
  }
}

/** A node that is away does nothing; otherwise its settings decide. */
function strongest(states: readonly NodeCondition[]): NodeCondition {
  return (
    states.find(isAway) ??
    states.find((state) => state === "standby") ??
    states.find((state) => state === "maintenance") ??
    "online"
  );
}

/**
 * Returns the condition of each node from the time of the first entry until now.
 * @param present the nodes as they are now, in the sequence in which they are shown
 */
export function nodeTimes(
  entries: readonly HistoryEntry[],
  present: ReadonlyMap<string, NodeCondition>,
  now: number,
  nodeName: NodeNaming,
): ReadonlyMap<string, readonly Stretch<NodeCondition>[]> {
  const clues = new Map<string, NodeClue[]>();
  const add = (key: string, clue: NodeClue) => {
    const known = clues.get(key);
    if (known === undefined) clues.set(key, [clue]);
    else known.push(clue);
  };
  for (const entry of entries) {
    for (const [name, clue] of presenceClues(entry)) add(name, clue);
    if (!isByHand(entry)) continue;
    for (const { node, setting, isOn } of nodeSettings(entry, nodeName)) {
      const [after, before] = isOn
        ? ([setting, "online"] as const)
        : (["online", setting] as const);
      add(`${node} ${setting}`, { at: entry.at, after, before });
    }
  }
  const span = { from: Math.min(entries[0]?.at ?? now, now), now };
  return new Map(
    [...present].map(([name, condition]) => {
      const presence = stretchesFrom(
        clues.get(name) ?? [],
        isAway(condition) ? condition : "online",
        span,
      );
      const settings = (["standby", "maintenance"] as const).map((setting) =>
        stretchesFrom(
          clues.get(`${name} ${setting}`) ?? [],
          condition === setting ? setting : "online",
          span,
        ),
      );
      return [name, combined([presence, ...settings], strongest)];
    }),
  );
}
