/**
 * The log for the page: the lines of all nodes in one sequence, page by page. The hosts search their own logs. The backend keeps no lines,
 * only the places at which each answer has ended, under its number `last`.
 */

import { CrmError } from "../../../base/error.ts";
import { Exit } from "../../../base/exit.ts";
import { commandText } from "../../../base/suggested-command.ts";
import { nodeNames } from "../../../crm/objects.ts";
import { isAdministrator } from "../../../pacemaker/cib/acl.ts";
import { zoneOffset } from "../../../runtime/zone.ts";
import { type LogSearchQuestion, type LogStart, SEVERITIES } from "../../../wire/log-search.ts";
import { type NodePart, type Page, pageOf } from "../log/pages.ts";
import type { LogAnswer, MissingLog } from "../log/schema.ts";
import { historyFor } from "./history-access.ts";
import type { LiveState } from "./live-state.ts";
import { AWAITED, type HostResults, searchHosts } from "./log-hosts.ts";
import { numberIn, textIn } from "./query.ts";
import type { RouteContext, RouteHandler } from "./route-handler.ts";

const LOG = "/var/log/pacemaker/pacemaker.log";
/** An open page needs one every few seconds, and only its latest. */
const MOST_RANGES = 2000;
/** The cluster's time comes in whole seconds. Smaller differences between clocks are not corrected. */
const CLOCK_MS = 1500;
/** In the year 2255, microseconds no longer fit into a number. */
const LATEST_MS = 9e12;

/** By node and log. */
type Places = Readonly<Record<string, LogStart["places"]>>;

/** The part of the log that a client has got. */
interface Range {
  /** Where it has begun, which counts for the nodes that have not answered yet. */
  readonly at: number;
  readonly earlier: Places;
  readonly later: Places;
  readonly hasLater: boolean;
}

class LogPages {
  private readonly ranges = new Map<number, Range>();
  /** By node, how far its clock is ahead. */
  private readonly ahead = new Map<string, number>();
  private lastId: number;

  /** @param now makes the numbers differ from those of a backend that has ended */
  constructor(now: number) {
    this.lastId = now * 1000;
  }

  range(last: number | undefined): Range | undefined {
    return last === undefined ? undefined : this.ranges.get(last);
  }

  /** Keeps a range under the last of some new ids, and returns that. */
  keep(range: Range, ids: number): number {
    this.lastId += Math.max(1, ids);
    this.ranges.set(this.lastId, range);
    const [oldest] = this.ranges.keys();
    if (this.ranges.size > MOST_RANGES) this.ranges.delete(oldest!);
    return this.lastId;
  }

  aheadOf(node: string): number {
    return this.ahead.get(node) ?? 0;
  }

  /** Compares the clocks in some results with the time in which they were made. Returns whether one is not as assumed. */
  noteClocks(results: HostResults, from: number, to: number): boolean {
    const isRight = (now: number): boolean => now > from - CLOCK_MS && now < to + 2 * CLOCK_MS;
    let isChanged = false;
    for (const [node, found] of results) {
      if (typeof found === "string" || isRight(found.now - this.aheadOf(node))) continue;
      this.ahead.set(node, isRight(found.now) ? 0 : Math.round(found.now - to));
      isChanged = true;
    }
    return isChanged;
  }
}

const stores = new WeakMap<LiveState, LogPages>();

function withPlaces(
  known: Places,
  parts: readonly NodePart[],
  places: readonly LogStart["places"][string][],
): Places {
  const all = new Map(Object.entries(known));
  for (const [at, { node, log }] of parts.entries())
    all.set(node, { ...all.get(node), [log]: places[at] ?? null });
  return Object.fromEntries(all);
}

function notShown(hostName: string, node: string, reason: string): MissingLog {
  const words = [...(node === hostName ? [] : ["ssh", node]), "tail", "-n", "200", LOG];
  return {
    node,
    reason,
    command: commandText({ words }),
    ...(reason === AWAITED && { isAwaited: true }),
  };
}

/** Returns where a request begins, and in which direction it goes. @throws CrmError */
function startOf({ request }: RouteContext, pages: LogPages) {
  const [after, before, at] = ["after", "before", "at"].map((name) => numberIn(request, name));
  if ([after, before, at].filter((one) => one !== undefined).length > 1)
    throw new CrmError("give only one of after, before and at", Exit.usage);
  const range = pages.range(after ?? before);
  return {
    range,
    at: range?.at ?? (at === undefined ? undefined : Math.floor(Math.min(at, LATEST_MS))),
    isBackward: range === undefined ? at === undefined : before !== undefined,
  };
}

/** Asks the hosts. One whose clock turns out to be wrong has begun at another time than was meant, so all are asked again. */
async function search(
  context: RouteContext,
  pages: LogPages,
  question: () => LogSearchQuestion,
): Promise<HostResults> {
  const now = (): number => context.session.clusterTime() * 1000;
  const from = now();
  const isHurried = numberIn(context.request, "hurry") === 1;
  const ask = (): Promise<HostResults> => searchHosts(context, question(), isHurried);
  const results = await ask();
  return pages.noteClocks(results, from, now()) ? await ask() : results;
}

function gapsIn(results: HostResults, hostName: string): Pick<LogAnswer, "missing" | "limited"> {
  const all = [...results];
  return {
    missing: all.flatMap(([node, found]) =>
      typeof found === "string" ? notShown(hostName, node, found) : [],
    ),
    limited: all.flatMap(([node, found]) =>
      typeof found === "string" ? [] : found.gaps.map((reason) => ({ node, reason })),
    ),
  };
}

/** Returns a range with one more page. A log that is new in it gets its beginning for the other direction. */
function extended(
  range: Range,
  parts: readonly NodePart[],
  page: Page,
  isBackward: boolean,
): Range {
  const [onward, back] = isBackward ? [range.earlier, range.later] : [range.later, range.earlier];
  const fresh = parts.filter(({ node, log }) => back[node]?.[log] === undefined);
  const ends = withPlaces(onward, parts, page.places);
  const beginnings = withPlaces(
    back,
    fresh,
    fresh.map(({ began }) => began),
  );
  if (isBackward) return { ...range, earlier: ends, later: beginnings };
  return { ...range, earlier: beginnings, later: ends, hasLater: page.reached !== undefined };
}

export const answerLog: RouteHandler = async (context) => {
  const { request, session, live } = context;
  const { hostName } = session;
  const doc = await (await historyFor(context)).configuration();
  const nodes = doc === undefined ? [hostName] : nodeNames(doc.root);
  const pages = stores.get(live) ?? new LogPages(session.now());
  stores.set(live, pages);
  const { range, at, isBackward } = startOf(context, pages);
  const known = range ?? {
    at: at ?? session.clusterTime() * 1000,
    earlier: {},
    later: {},
    hasLater: false,
  };
  const startOn = (node: string): LogStart => ({
    places: (isBackward ? known.earlier : known.later)[node] ?? {},
    at: at === undefined ? undefined : at + pages.aheadOf(node),
  });
  const asked = [hostName, ...nodes].filter((node) => node === (textIn(request, "node") ?? node));
  const results = await search(context, pages, () => ({
    filter: {
      resource: textIn(request, "resource"),
      severity: SEVERITIES.find((known) => known === textIn(request, "severity")),
      text: textIn(request, "text"),
    },
    isBackward,
    // Without a configuration, only root and hacluster get here.
    isAdministrator:
      doc === undefined || (request.user !== undefined && isAdministrator(doc.root, request.user)),
    starts: Object.fromEntries(asked.map((node) => [node, startOn(node)])),
  }));
  const parts = [...results].flatMap(([node, found]) =>
    typeof found === "string"
      ? []
      : found.parts.map((part) => ({ ...part, node, ahead: pages.aheadOf(node) })),
  );
  const page = pageOf(parts, isBackward);
  const { lines, reached } = page;
  const next = extended(known, parts, page, isBackward);
  const last = pages.keep(next, lines.length);
  const answer: LogAnswer = {
    lines: lines.map((line, index) => ({ id: last - lines.length + 1 + index, ...line })),
    nodes,
    ...gapsIn(results, hostName),
    offset: zoneOffset(session.clusterTime()),
    last,
    isContinued: range !== undefined,
    // That includes a node which was missing while the earlier lines were read.
    hasEarlier: parts.some(({ node, log }) => next.earlier[node]?.[log] !== null),
    hasLater: next.hasLater,
    ...(reached !== undefined && { reached }),
  };
  return { status: 200, body: JSON.stringify(answer) };
};
