/** Fetches parts of the other hosts' histories over the ring, the newest entries first, and in as many answers as it takes. */

import type { Session } from "../../cli/tool.ts";
import { type HistoryEntry, parseEntry } from "../../pacemaker/history/record.ts";
import type { TimeSpan } from "../../wire/host-exchange.ts";
import { hasFirstEntries } from "./gaps.ts";
import { historyInText, type NodeHistory } from "./search.ts";

/** All managers record the same, so one answer is nearly always enough. */
const REST_MS = 1500;
/** How many entries each host sends at first, when their number is not known, and how many all together send for a later question. */
const FIRST_ENTRIES = 1000;
const LATER_ENTRIES = 10_000;
/** One host's answer must fit into a message. */
const MOST_ENTRIES = 5000;

export interface OthersQuestion {
  /** Oldest first. */
  readonly spans: readonly TimeSpan[];
  readonly kinds: readonly HistoryEntry["kind"][] | undefined;
  /** Returns whether older entries are needless. @param cutAt from when on `nodes` have everything */
  readonly isEnough: (nodes: readonly NodeHistory[], cutAt: number) => Promise<boolean>;
}

export interface OthersAnswer {
  /** One for each answer of a host, the newest first. */
  readonly nodes: readonly NodeHistory[];
  /** Why there is none. */
  readonly failure?: string;
  /** Set if entries before this time were needed, but were not fetched. */
  readonly cutAt?: number;
  /** A host has sent the first entries of the cluster. */
  readonly hasFirst: boolean;
}

/** Returns from when on an answer is complete, if it has reached its limit. Its first line can be an older configuration. */
function cutOf(text: string, limit: number): number | undefined {
  const lines = text.split("\n");
  return lines.length > limit ? parseEntry(lines[1] ?? "")?.at : undefined;
}

/** @param patienceMs how long one answer can take, and after how long no further one is asked for */
export async function askOthers(
  session: Session,
  { spans, kinds, isEnough }: OthersQuestion,
  patienceMs: number,
): Promise<OthersAnswer> {
  const { askHostsIfPossible } = await import("../../client/host-exchange.ts");
  const deadline = session.now() + patienceMs;
  const nodes: NodeHistory[] = [];
  let [limit, end, hasFirst] = [FIRST_ENTRIES, Number.POSITIVE_INFINITY, false];
  for (;;) {
    const rest = spans.flatMap(({ from, to }) =>
      from > end ? [] : { from, to: Math.min(to, end) },
    );
    const question = { ask: "history", spans: rest, limit, ...(kinds && { kinds }) } as const;
    const asked = await askHostsIfPossible(session, question, undefined, patienceMs, REST_MS);
    const texts = asked.answers.flatMap(({ ok, text }) => (ok ? text : []));
    if (texts.length === 0) {
      const failure = asked.reason ?? asked.answers[0]?.text ?? "no other host has answered";
      return { nodes, hasFirst, ...(nodes.length === 0 ? { failure } : { cutAt: end }) };
    }
    nodes.push(...texts.map(historyInText));
    hasFirst ||= texts.some((text) => hasFirstEntries(Buffer.from(text)));
    const cuts = texts.flatMap((text) => cutOf(text, limit) ?? []);
    if (cuts.length === 0) return { nodes, hasFirst };
    const cutAt = Math.max(...cuts);
    if (await isEnough(nodes, cutAt)) return { nodes, hasFirst };
    if (cutAt >= end || session.now() >= deadline) return { nodes, hasFirst, cutAt };
    end = cutAt;
    limit = Math.min(MOST_ENTRIES, Math.ceil(LATER_ENTRIES / texts.length));
  }
}
