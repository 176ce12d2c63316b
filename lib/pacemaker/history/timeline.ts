/** One line of time from the histories of several nodes, and the questions that it answers. */
import { namesBundlePart } from "./members.ts";
import type { ConfigurationEntry, HistoryEntry, MembersEntry } from "./record.ts";

/** How many entries `quorate history` shows if no time is given. */
export const DEFAULT_ENTRIES = 50;

/** Selects entries. What is undefined selects all. */
export interface HistoryQuestion {
  /** Operations that have succeeded with exit code 0 count for the limit of a search, but are not parsed or returned. */
  readonly skipsSuccesses?: boolean;
  /** Epoch milliseconds, both included. */
  readonly from?: number | undefined;
  readonly to?: number | undefined;
  /** Ids of resources. Entries about any of them are selected. */
  readonly resources?: readonly string[] | undefined;
  /** Those of them that are bundles. */
  readonly bundles?: readonly string[] | undefined;
  readonly nodes?: readonly string[] | undefined;
  /** The ids of these nodes in the configuration. */
  readonly nodeIds?: readonly string[] | undefined;
  readonly kinds?: readonly HistoryEntry["kind"][] | undefined;
  /** Of the entries of operations, only those of these are selected. */
  readonly operations?: readonly string[] | undefined;
  /** Number of a plan. Its beginning and its end are selected. */
  readonly plan?: number | undefined;
}

/** Sorts by time; entries of the same millisecond by id, so that every node shows the same sequence. */
function compareEntries(a: HistoryEntry, b: HistoryEntry): number {
  return a.at - b.at || (a.id < b.id ? -1 : a.id > b.id ? 1 : 0);
}

/** Merges the entries of several nodes. What several have recorded is kept once. */
export function mergeEntries(
  histories: readonly (readonly HistoryEntry[])[],
): readonly HistoryEntry[] {
  const known = new Map<string, HistoryEntry>();
  for (const entry of histories.flat()) if (!known.has(entry.id)) known.set(entry.id, entry);
  return [...known.values()].sort(compareEntries);
}

/** Each side of a split records that it has lost the other, within this time. */
export const SPLIT_MS = 60_000;
/** Among how many losses before and after it the one of the other side is searched. */
const NEIGHBOURS = 8;

/** Returns whether two entries are the two sides of a split, and the first one is the smaller. */
function isSmallerSide(one: MembersEntry, other: MembersEntry): boolean {
  return (
    other.members.length > one.members.length &&
    Math.abs(other.at - one.at) < SPLIT_MS &&
    other.lost.some((name) => one.members.includes(name)) &&
    one.lost.some((name) => other.members.includes(name))
  );
}

/** Returns the losses that the smaller side of a split has recorded, if that of the larger side is there too. */
export function smallerSides(entries: readonly HistoryEntry[]): readonly MembersEntry[] {
  const losses = entries.filter(isLoss);
  return losses.filter((one, i) =>
    losses
      .slice(Math.max(0, i - NEIGHBOURS), i + NEIGHBOURS)
      .some((other) => isSmallerSide(one, other)),
  );
}

export const isLoss = (entry: HistoryEntry): entry is MembersEntry =>
  entry.kind === "members" && entry.lost.length > 0;

/** Returns the part of an id that all entries of one membership have in common. */
export const roundOf = ({ id }: HistoryEntry): string => id.replace(/#.*/, "");

/** A manager records within this time after its start whether it has quorum. */
const START_MS = 10_000;

/** Returns the rounds of the smaller sides of splits, also that of a node which starts again while it is cut off. */
function roundsApart(entries: readonly HistoryEntry[]): ReadonlySet<string> {
  const smaller = new Set<HistoryEntry>(smallerSides(entries));
  const cutOff = new Set<string>();
  const starts: number[] = [];
  // A node that starts alone records no members.
  const withMembers = new Set<string>();
  for (const entry of entries) {
    if (entry.kind === "node" && entry.event === "started" && cutOff.has(entry.node))
      starts.push(entry.at);
    if (entry.kind !== "members") continue;
    withMembers.add(roundOf(entry));
    for (const name of entry.members) {
      if (smaller.has(entry)) cutOff.add(name);
      else if (entry.joined.length > 0) cutOff.delete(name);
    }
  }
  const alone = entries.filter(
    (entry) =>
      entry.kind === "quorum" &&
      !withMembers.has(roundOf(entry)) &&
      starts.some((at) => entry.at >= at && entry.at < at + START_MS),
  );
  return new Set([...smaller, ...alone].map(roundOf));
}

/**
 * Removes entries that tell nothing new: a node that starts or returns records the configuration that it gets from the others and whether
 * there is quorum, even if others have recorded the same before. In a split, the larger side tells whether the cluster has lost quorum.
 */
export function withoutRepeats(entries: readonly HistoryEntry[]): readonly HistoryEntry[] {
  let version: string | undefined;
  let isQuorate: boolean | undefined;
  const apart = roundsApart(entries);
  return entries.filter((entry) => {
    if (entry.kind === "quorum") {
      if (!entry.isQuorate && apart.has(roundOf(entry))) return false;
      const isNews = entry.isQuorate !== isQuorate;
      isQuorate = entry.isQuorate;
      return isNews;
    }
    if (entry.kind !== "configuration") return true;
    const isRepeat = entry.takenFrom !== undefined && entry.version === version;
    version = entry.version;
    return !isRepeat;
  });
}

/** Returns whether this node meets others after a time apart, of which they can have other entries. */
export function isReturn(entry: HistoryEntry): boolean {
  if (entry.kind === "members") return entry.joined.length > 0;
  return entry.kind === "quorum"
    ? entry.isQuorate
    : entry.kind === "node" && entry.event === "started";
}

/** Smaller differences between the clocks of two controllers are normal. */
const CLOCK_STEP_MS = 60_000;

/** Returns the times at which the cluster's clock was set back. @param recorded entries of one node, as they were recorded */
export function clockSteps(
  recorded: readonly HistoryEntry[],
): readonly { readonly from: number; readonly to: number }[] {
  return recorded.flatMap((entry, i) => {
    const from = recorded[i - 1]?.at ?? 0;
    return entry.at < from - CLOCK_STEP_MS ? [{ from, to: entry.at }] : [];
  });
}

const isNameCharacter = (character: string | undefined) =>
  character !== undefined && /[\w.-]/.test(character);

/** Returns whether a text contains a name as a whole word. An instance such as "web:0" counts as "web". */
function mentions(text: string, name: string): boolean {
  for (let at = text.indexOf(name); at >= 0; at = text.indexOf(name, at + 1)) {
    if (!isNameCharacter(text[at - 1]) && !isNameCharacter(text[at + name.length])) return true;
  }
  return false;
}

/** Returns whether a change affects an object, or something that refers to it. */
function changes({ patch = "" }: ConfigurationEntry, id: string): boolean {
  return patch.includes(`'${id}'`) || patch.includes(`"${id}"`);
}

/** Returns whether a change affects the entry of a node, such as its attribute "standby". */
function changesNode({ patch = "" }: ConfigurationEntry, id: string): boolean {
  return patch.includes(`/node[@id='${id}']`);
}

function isAboutResource(entry: HistoryEntry, id: string, isBundle: boolean): boolean {
  const isNamed = (text: string) => mentions(text, id) || (isBundle && namesBundlePart(text, id));
  switch (entry.kind) {
    case "operation":
    case "miss":
    case "cleanup":
      return isNamed(entry.resource);
    case "plan":
      return entry.steps.some(isNamed);
    case "configuration":
      return changes(entry, id);
    default:
      return false;
  }
}

function isAboutNode(entry: HistoryEntry, name: string): boolean {
  switch (entry.kind) {
    case "plan":
      return entry.steps.some((step) => mentions(step, name));
    case "members":
      return [entry.joined, entry.left, entry.lost].some((names) => names.includes(name));
    case "fencing":
      return entry.target === name;
    case "configuration":
      return changes(entry, name);
    case "operation":
    case "miss":
    case "cleanup":
    case "quorum-device":
    case "node":
      return entry.node === name;
    default:
      return false;
  }
}

/** Returns whether an entry answers a question. */
export function isAnswer(entry: HistoryEntry, question: HistoryQuestion): boolean {
  const { from, to, kinds, resources, bundles = [], nodes, nodeIds = [] } = question;
  if (from !== undefined && entry.at < from) return false;
  if (to !== undefined && entry.at > to) return false;
  if (kinds !== undefined && !kinds.includes(entry.kind)) return false;
  if (entry.kind === "operation" && question.operations?.includes(entry.operation) === false)
    return false;
  if (question.plan !== undefined && !("number" in entry && entry.number === question.plan)) {
    return false;
  }
  const isAbout = (id: string) => isAboutResource(entry, id, bundles.includes(id));
  if (resources !== undefined && !resources.some(isAbout)) return false;
  return (
    nodes === undefined ||
    nodes.some((name) => isAboutNode(entry, name)) ||
    (entry.kind === "configuration" && nodeIds.some((id) => changesNode(entry, id)))
  );
}
