/** Asks the hosts to search their logs: this one through the supervisor, which works without a cluster, and the others over the ring. */
import { askHostsIfPossible } from "../../../client/host-exchange.ts";
import { LOG_SEARCH_MS } from "../../../host/log-search.ts";
import type { HostAnswer } from "../../../wire/host-exchange.ts";
import {
  type FoundOnHost,
  type LogSearchQuestion,
  readFound,
  searchOn,
} from "../../../wire/log-search.ts";
import type { RouteContext } from "./route-handler.ts";

/** How long the other hosts can take after the first of them. The lines of a late one follow with the next question. */
const REST_MS = 4000;
/** The same in a hurry. All hosts together get twice as long after this one, because a ring that has just lost a node carries nothing. */
const HURRIED_MS = 250;
/** The reason for a host that was not waited for. */
export const AWAITED = "it has not answered yet";
const UNREADABLE = "its answer cannot be read";

/** By node, what it has found, or why nothing is known. */
export type HostResults = ReadonlyMap<string, FoundOnHost | string>;

const resultOf = ({ ok, text }: Pick<HostAnswer, "ok" | "text">): FoundOnHost | string =>
  ok ? (readFound(text) ?? UNREADABLE) : text;

async function searchOthers(
  { own }: RouteContext,
  question: LogSearchQuestion,
  nodes: readonly string[],
  isHurried: boolean,
): Promise<HostResults> {
  if (nodes.length === 0) return new Map();
  const asked = { ask: "log-search", ...question } as const;
  const [restMs, silence] = isHurried ? [HURRIED_MS, AWAITED] : [REST_MS, "it does not answer"];
  const { answers, reason } = await askHostsIfPossible(own, asked, nodes, LOG_SEARCH_MS, restMs);
  const results = new Map<string, FoundOnHost | string>(
    nodes.map((node) => [node, reason ?? silence]),
  );
  for (const answer of answers) results.set(answer.node, resultOf(answer));
  return results;
}

/**
 * Returns the results of all nodes for which the question has a start.
 * @param isHurried whether hosts that are much slower than this one are left out
 */
export async function searchHosts(
  context: RouteContext,
  question: LogSearchQuestion,
  isHurried: boolean,
): Promise<HostResults> {
  const { own, root } = context;
  const { hostName } = own;
  const nodes = Object.keys(question.starts).filter((node) => node !== hostName);
  const local =
    hostName in question.starts ? root.run("searchLog", searchOn(hostName, question)) : undefined;
  const giveUp = async (): Promise<HostResults> => {
    await local;
    await own.sleep(2 * HURRIED_MS);
    return new Map(nodes.map((node) => [node, AWAITED]));
  };
  // Without lines of this host, there is nothing to show sooner.
  const hurries = isHurried && local !== undefined;
  const asked = searchOthers(context, question, nodes, hurries);
  const [here, others] = await Promise.all([
    local,
    hurries ? Promise.race([asked, giveUp()]) : asked,
  ]);
  return here === undefined ? others : new Map([[hostName, resultOf(here)], ...others]);
}
