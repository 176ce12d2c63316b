/** Fills the gaps of this host's history from the other hosts, and words what stays open. */

import { listText } from "../../base/list-text.ts";
import type { Session } from "../../cli/tool.ts";
import type { FencingEntry, HistoryEntry } from "../../pacemaker/history/record.ts";
import { timeText } from "../../pacemaker/history/sentences.ts";
import {
  type HistoryQuestion,
  isLoss,
  mergeEntries,
  roundOf,
  SPLIT_MS,
} from "../../pacemaker/history/timeline.ts";
import { zoneOffset } from "../../runtime/zone.ts";
import type { TimeSpan } from "../../wire/host-exchange.ts";
import { type EarlyGap, earlyGap, timeApart } from "./gaps.ts";
import { askOthers, type OthersAnswer, type OthersQuestion } from "./others.ts";
import { absences, firstTimeOf, type NodeHistory, search } from "./search.ts";

/** Other hosts search each span by itself, so the older absences are asked for as one. */
const MOST_ABSENCES = 10;

export const textOf = (at: number): string => timeText(at, zoneOffset(Math.floor(at / 1000)));

interface Gaps {
  readonly early: EarlyGap | undefined;
  readonly away: readonly TimeSpan[];
}

/** What the other hosts add to an answer. */
export interface Filled {
  readonly entries: readonly HistoryEntry[];
  /** What may still be missing, one sentence each. */
  readonly notes: readonly string[];
}

/** Each side of a split records a fencing under an id of its own, which ends with that of the operation. */
const resultOf = ({ id, isDone }: FencingEntry): string => `${id.split("/").at(-1)} ${isDone}`;

/** The others can notice a split before this host does. */
const withLead = ({ from, to }: TimeSpan): TimeSpan => ({ from: Math.max(0, from - SPLIT_MS), to });

/** Returns the notes about gaps. @param firstAt the time of the oldest entry that any host has */
function gapNotes({ early, away }: Gaps, answer: OthersAnswer, firstAt: number): readonly string[] {
  const { failure, cutAt, hasFirst } = answer;
  const isEarlyOpen = early?.isOfNewCluster === false && !hasFirst;
  if (cutAt !== undefined)
    return [
      `events before ${textOf(cutAt)} may be missing, because the other hosts have more than they could send in time: ask for an earlier period`,
    ];
  if (failure === undefined)
    return isEarlyOpen
      ? [
          `the cluster is older than its history: no host that has answered has records from before ${textOf(firstAt)}`,
        ]
      : [];
  const times = away.map(({ from, to }) => `from ${textOf(from)} to ${textOf(to)}`).join(", ");
  const notes = [
    isEarlyOpen &&
      `events before ${textOf(early.firstAt)} are missing, because this host's history begins then`,
    away.length > 0 &&
      `events on other hosts may be missing, because this host was stopped or without quorum ${times}`,
  ];
  return notes.flatMap((note) => (note ? `${note}: ${failure}` : []));
}

export class Filling {
  /**
   * @param patienceMs how long other hosts can take
   * @param isThorough false: they are asked only about this host's absences, so a healthy cluster answers without them
   */
  constructor(
    private readonly session: Session,
    private readonly own: NodeHistory,
    private readonly patienceMs: number,
    private readonly isThorough: boolean,
  ) {}

  /**
   * Returns what others add to the answer to a question.
   * @param known this host's answer @param wanted the span of that answer
   */
  async entries(
    question: HistoryQuestion,
    limit: number,
    known: readonly HistoryEntry[],
    wanted: TimeSpan,
  ): Promise<Filled> {
    const found = async (nodes: readonly NodeHistory[], asked = question) =>
      mergeEntries(
        (await Promise.all(nodes.map((node) => search(node, asked, limit)))).map(
          (one) => one.entries,
        ),
      );
    let isFull = false;
    const isEnough = async (nodes: readonly NodeHistory[], cutAt: number) => {
      const all = mergeEntries([known, await found(nodes)]);
      isFull = all.filter(({ at }) => at > cutAt).length >= limit;
      return isFull;
    };
    const { spans, answer, notes } = await this.ask(wanted, question.kinds, isEnough);
    const losses = (await found(answer.nodes, { kinds: ["members"], to: wanted.to })).filter(
      isLoss,
    );
    const splits = new Set(losses.filter((one) => one.joined.length === 0).map(roundOf));
    // What others send begins before the gaps. Of that time, only their side of a split is new.
    const missed = (await found(answer.nodes)).filter(
      (entry) =>
        splits.has(roundOf(entry)) ||
        spans.some(({ from, to }) => entry.at >= from && entry.at <= to),
    );
    const told = isFull ? [] : notes;
    const isSilent = answer.failure !== undefined && told.length > 0;
    if (!this.isThorough || isSilent || question.kinds?.includes("fencing") === false)
      return { entries: missed, notes: told };
    const apart = await this.fencingsApart(wanted, answer.failure);
    const fencings = await found(apart.nodes, { ...question, kinds: ["fencing"] });
    const all = [...known, ...missed];
    const results = new Set(all.filter((entry) => entry.kind === "fencing").map(resultOf));
    const news = fencings.filter(
      (entry) =>
        entry.kind === "fencing" && !results.has(resultOf(entry)) && results.add(resultOf(entry)),
    );
    return { entries: [...missed, ...news], notes: [...told, ...apart.notes] };
  }

  /** Returns the others' versions of the configuration, until one is the wanted one. */
  async versions(
    hasWanted: (nodes: readonly NodeHistory[]) => Promise<boolean>,
  ): Promise<{ readonly nodes: readonly NodeHistory[]; readonly notes: readonly string[] }> {
    const always = { from: 0, to: this.session.now() };
    const { answer, notes } = await this.ask(always, ["configuration", "quorum"], hasWanted);
    return { nodes: answer.nodes, notes };
  }

  private async gapsIn({ from, to }: TimeSpan): Promise<Gaps> {
    const now = this.session.now();
    const early = this.isThorough ? await earlyGap(this.own, from, now) : undefined;
    const all = (await absences(this.own, from, now)).filter((span) => span.from <= to);
    const [first, last] = [all[0], all.at(-MOST_ABSENCES)];
    const away =
      first && last ? [{ from: first.from, to: last.to }, ...all.slice(1 - MOST_ABSENCES)] : all;
    return { early: early && early.to >= from ? early : undefined, away };
  }

  /** Asks for the entries in the gaps of a span. */
  private async ask(
    wanted: TimeSpan,
    asked: HistoryQuestion["kinds"],
    isEnough: OthersQuestion["isEnough"],
  ): Promise<{ spans: readonly TimeSpan[]; answer: OthersAnswer; notes: readonly string[] }> {
    const gaps = await this.gapsIn(wanted);
    const { early, away } = gaps;
    // The early gap is asked for from the beginning, and with these kinds, to learn whether anybody has that.
    const before = early ? [{ from: 0, to: Math.min(early.to, wanted.to) }] : [];
    const kinds =
      early && asked ? [...new Set([...asked, "configuration", "quorum"] as const)] : asked;
    const spans = [...before, ...away.filter(({ to }) => to > (before[0]?.to ?? 0))];
    if (spans.length === 0) return { spans, answer: { nodes: [], hasFirst: false }, notes: [] };
    let isPast = false;
    const isDone = async (nodes: readonly NodeHistory[], cutAt: number) => {
      isPast = cutAt < wanted.from;
      return isPast || (await isEnough(nodes, cutAt));
    };
    const answer = await askOthers(
      this.session,
      { spans: spans.map(withLead), kinds, isEnough: isDone },
      this.patienceMs,
    );
    const firsts = await Promise.all(answer.nodes.map(firstTimeOf));
    const firstAt = Math.min(early?.firstAt ?? 0, ...firsts.flatMap((at) => at ?? []));
    const open = firstAt < wanted.from ? { ...gaps, early: undefined } : gaps;
    return { spans, answer, notes: isPast ? [] : gapNotes(open, answer, firstAt) };
  }

  /**
   * Fetches the fencings of the other hosts. One that was apart has fenced by itself, while this host had quorum and missed nothing else.
   * @param failure why the hosts could not be asked a moment ago
   */
  private async fencingsApart(
    wanted: TimeSpan,
    failure: string | undefined,
  ): Promise<{ readonly nodes: readonly NodeHistory[]; readonly notes: readonly string[] }> {
    const apart = await timeApart(this.own, wanted);
    if (apart === undefined) return { nodes: [], notes: [] };
    const { from, to, returned } = apart;
    const question = {
      spans: [{ from, to }],
      kinds: ["fencing"],
      isEnough: async () => false,
    } as const;
    const answer: OthersAnswer =
      failure === undefined
        ? await askOthers(this.session, question, this.patienceMs)
        : { nodes: [], hasFirst: false, failure };
    const why =
      answer.failure ?? (answer.cutAt && "the hosts have more than they could send in time");
    const note = `a fencing by ${listText(returned)} during a split may be missing: ${why}`;
    return { nodes: answer.nodes, notes: why && returned.length > 0 ? [note] : [] };
  }
}
