/**
 * The cluster's history for tools: of this node, with what only others have recorded, or from a report. Whatever cannot be
 * read is named in notes, and the rest is still told.
 */

import { CrmError } from "../../base/error.ts";
import { Exit } from "../../base/exit.ts";
import type { Session } from "../../cli/tool.ts";
import { type CibDoc, cibDoc } from "../../pacemaker/cib/document.ts";
import type { NodeNaming } from "../../pacemaker/history/changes.ts";
import { maskStashed, type Stashed, withoutStashed } from "../../pacemaker/history/masking.ts";
import { ENTRY_KINDS, type HistoryEntry } from "../../pacemaker/history/record.ts";
import {
  clockSteps,
  type HistoryQuestion,
  mergeEntries,
  withoutRepeats,
} from "../../pacemaker/history/timeline.ts";
import type { Version } from "../../pacemaker/history/versions.ts";
import { Filling, textOf } from "./filling.ts";
import { isGivenUp } from "./given-up.ts";
import {
  findVersion,
  type NodeHistory,
  nodeNames,
  search,
  stashedPairs,
  withMembers,
} from "./search.ts";
import { HISTORY_FOLDER, openOwnHistory, openReportedHistory } from "./sources.ts";

/** How long other hosts can take by default. */
const PEERS_TIMEOUT_MS = 6000;

/** One cleanup has an entry for each resource and node, which would push the events out of sight. */
const EVENTS = ENTRY_KINDS.filter((kind) => kind !== "cleanup");

/** The entries that show on which side of a split a node was. */
const ABOUT_SPLITS = ["members", "node"] as const;
const MOST_ABOUT_SPLITS = 5000;

export interface HistoryAnswer {
  /** By time, the newest last. */
  readonly entries: readonly HistoryEntry[];
  /** What may be missing or wrong, one sentence each. */
  readonly notes: readonly string[];
}

export class History {
  private readonly session: Session;
  private readonly nodes: readonly NodeHistory[];
  /** Only this host's own history is filled from the other hosts. */
  private readonly filling: Filling | undefined;

  private constructor(session: Session, nodes: readonly NodeHistory[], filling?: Filling) {
    this.session = session;
    this.nodes = nodes;
    this.filling = filling;
  }

  /**
   * @param source a report or a folder; undefined: this host's own history
   * @param patienceMs how long other hosts can take
   * @param isThorough false: they are asked only for the times at which this host was away
   * @throws CrmError
   */
  static async open(
    session: Session,
    source: string | undefined,
    patienceMs = PEERS_TIMEOUT_MS,
    isThorough = true,
  ): Promise<History> {
    if (source !== undefined)
      return new History(session, await openReportedHistory(session, source));
    const own = await openOwnHistory(session);
    return new History(session, [own], new Filling(session, own, patienceMs, isThorough));
  }

  /** Finds the newest entries that answer a question, at most `limit`. */
  async find(asked: HistoryQuestion, limit: number): Promise<HistoryAnswer> {
    const nodeIds = await this.nodeIds(asked.nodes);
    const question = {
      ...asked,
      kinds: asked.kinds ?? EVENTS,
      ...(await this.members(asked.resources)),
      nodeIds,
    };
    const found = await Promise.all(this.nodes.map((node) => search(node, question, limit)));
    const isCut = found.some(({ cutAt }) => cutAt !== undefined);
    const oldest = found.flatMap(({ entries, cutAt }) => cutAt ?? entries[0]?.at ?? []);
    const first = isCut ? Math.min(...oldest) : 0;
    const span = {
      from: Math.max(question.from ?? 0, first),
      to: question.to ?? this.session.now(),
    };
    const known = mergeEntries(found.map(({ entries }) => entries));
    const others = await this.filling?.entries(question, limit, known, span);
    // When this host returns, it sees the others join. They record the same event as its own return.
    const meetings = others?.entries.filter(({ kind }) => kind === "members") ?? [];
    const all = mergeEntries([meetings, known, others?.entries ?? []]);
    const damaged = found.reduce((sum, one) => sum + one.damaged, 0);
    const steps = found.flatMap(({ entries }) => clockSteps(entries));
    const notes = [
      ...(others?.notes ?? []),
      ...this.nodes.flatMap(({ cutAt = 0 }) =>
        cutAt > span.from ? `only root can read the entries before ${textOf(cutAt)}` : [],
      ),
      ...(damaged === 0 ? [] : [`entries that cannot be read were skipped: ${damaged}`]),
      ...steps.map(
        ({ from, to }) =>
          `the clock was set back from ${textOf(from)} to ${textOf(to)}, so events around that time can be in the wrong order`,
      ),
    ];
    const stashed = await this.stashed();
    const entries = (await this.newsIn(all, question)).slice(-limit);
    return { entries: entries.map((entry) => withoutStashed(entry, stashed)), notes };
  }

  /** Like `withoutRepeats`. Only other kinds of entries tell whether a loss of quorum was the cluster's, so they are fetched if need be. */
  private async newsIn(
    entries: readonly HistoryEntry[],
    { kinds, from, to }: HistoryQuestion,
  ): Promise<readonly HistoryEntry[]> {
    const isWhole = ABOUT_SPLITS.every((kind) => kinds?.includes(kind));
    const hasLoss = entries.some((entry) => entry.kind === "quorum" && !entry.isQuorate);
    if (!hasLoss || isWhole) return withoutRepeats(entries);
    const more = await this.find({ kinds: ABOUT_SPLITS, from, to }, MOST_ABOUT_SPLITS);
    const asked = new Set(entries);
    return withoutRepeats(mergeEntries([entries, more.entries])).filter((one) => asked.has(one));
  }

  /** Returns a version for display: without the values that were stashed later. */
  async shown({ root }: CibDoc): Promise<CibDoc> {
    return cibDoc(maskStashed(root, await this.stashed()));
  }

  private async stashed(): Promise<Stashed> {
    return new Set((await Promise.all(this.nodes.map(stashedPairs))).flatMap((ids) => [...ids]));
  }

  /**
   * Returns a version of the configuration by its name, such as "0.47". One that a node has given up counts only if the cluster has no other.
   * @throws CrmError if it cannot be restored
   */
  async version(name: string): Promise<Version> {
    return await this.versionWith(
      `"version":"${name}"`,
      (entry) => entry.version === name,
      `version ${name}`,
      isGivenUp,
    );
  }

  /** Returns the configuration that was valid at a time. @throws CrmError if it cannot be restored */
  async versionAt(at: number): Promise<Version> {
    const isWanted = (entry: HistoryEntry) => entry.at <= at;
    return await this.versionWith('"kind":"configuration"', isWanted, `the one of ${textOf(at)}`);
  }

  private async versionWith(
    hint: string,
    isWanted: (entry: HistoryEntry & { readonly kind: "configuration" }) => boolean,
    label: string,
    isLastChoice?: typeof isGivenUp,
  ): Promise<Version> {
    let isLost = false;
    let givenUp: Version | undefined;
    const find = async (nodes: readonly NodeHistory[]) => {
      for (const node of nodes) {
        const passed = new Set<string>();
        const next = () => findVersion(node, hint, (one) => isWanted(one) && !passed.has(one.id));
        let found = await next();
        for (; typeof found === "object"; found = await next()) {
          if (!(await isLastChoice?.(node, found.entry))) return found;
          givenUp ??= { ...found, isGivenUp: true };
          passed.add(found.entry.id);
        }
        isLost ||= found === "lost";
      }
      return undefined;
    };
    const own = await find(this.nodes);
    if (own !== undefined) return own;
    const others = await this.filling?.versions(async (nodes) => (await find(nodes)) !== undefined);
    const found = await find(others?.nodes ?? []);
    if (found !== undefined) return found;
    if (givenUp !== undefined && !isLost && (others?.notes.length ?? 0) === 0) return givenUp;
    const missing = givenUp
      ? `the cluster's is not recorded here, only one that a host had without quorum and gave up (to get that, add --source ${HISTORY_FOLDER} on that host)`
      : "it is not recorded";
    const cause = isLost ? "a damaged entry before it makes it unreadable" : missing;
    const why = [cause, ...(others?.notes ?? [])].join("; ");
    const hintText = '"quorate history --kind configuration" lists the versions';
    throw new CrmError(`no such configuration: ${label}: ${why}; ${hintText}`, Exit.noSuch);
  }

  /** Returns what sentences about these entries need to know: the names of nodes. */
  async namesFor(entries: readonly HistoryEntry[]): Promise<NodeNaming> {
    const isNeeded = entries.some(
      (entry) => entry.kind === "configuration" && entry.patch?.includes("/nodes"),
    );
    const names = isNeeded ? await this.nodeNames() : new Map<string, string>();
    return (id) => names.get(id) ?? id;
  }

  /** Returns the names of the nodes by id. */
  private async nodeNames(): Promise<ReadonlyMap<string, string>> {
    const names = await Promise.all(this.nodes.map(nodeNames));
    return new Map(names.flatMap((some) => [...some]));
  }

  private async members(
    ids: readonly string[] | undefined,
  ): Promise<Pick<HistoryQuestion, "resources" | "bundles">> {
    if (ids === undefined) return {};
    const asked = this.nodes.flatMap((node) => ids.map((id) => withMembers(node, id)));
    const all = (await Promise.all(asked)).flat();
    return {
      resources: [...new Set([...ids, ...all.map(({ id }) => id)])],
      bundles: all.flatMap(({ kind, id }) => (kind === "bundle" ? id : [])),
    };
  }

  private async nodeIds(names: readonly string[] | undefined): Promise<readonly string[]> {
    if (names === undefined) return [];
    return [...(await this.nodeNames())].flatMap(([id, name]) => (names.includes(name) ? id : []));
  }
}
