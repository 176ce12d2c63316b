/**
 * Which nodes of a cluster get the vote of the quorum device. Each algorithm is a function of what the connected nodes
 * have reported; cluster.ts carries out the result.
 */
import type { HeuristicsResult, QnetdAlgorithm, QnetdTieBreaker } from "../../wire/qnetd.ts";
import { type RingId, sameRing } from "../../wire/totem.ts";

/** A connected node, as it has described itself. */
export interface ConnectedNode {
  readonly nodeId: number;
  /** The nodes in its corosync.conf. */
  readonly configured: readonly number[];
  /** Its ring. */
  readonly ringId: RingId;
  /** The members of its ring; empty until it has reported them. */
  readonly members: readonly number[];
  readonly heuristics: HeuristicsResult | undefined;
  readonly tieBreaker: QnetdTieBreaker;
  readonly keepActivePartition: boolean;
  /** The last decision about it; undefined if there was none since it connected. */
  readonly decision: "ack" | "nack" | undefined;
}

export interface Choice {
  /** The connected nodes that get the vote; all others must not have it. */
  readonly nodes: readonly number[];
  /** Why, as the end of a sentence about these nodes; for nobody, why not. */
  readonly reason: string;
}

/** Nodes on the same ring. */
interface Part {
  readonly members: readonly number[];
  readonly connected: readonly ConnectedNode[];
}

/**
 * Returns who gets the vote; undefined while nodes contradict each other, because some have not reported their new ring.
 * @param active the nodes that were chosen last.
 */
export function choose(
  algorithm: QnetdAlgorithm,
  nodes: readonly ConnectedNode[],
  active: readonly number[],
): Choice | undefined {
  if (algorithm === "test") {
    return { nodes: nodes.map(({ nodeId }) => nodeId), reason: "the algorithm is test" };
  }
  if (!isSettled(nodes)) return undefined;
  const parts = partsOf(nodes);
  if (algorithm === "ffsplit") return chooseHalf(parts, nodes, active);
  return algorithm === "lms" ? chooseLast(parts) : chooseOfTwo(parts);
}

/** Returns whether all nodes that are on a ring together also say so themselves. */
function isSettled(nodes: readonly ConnectedNode[]): boolean {
  return nodes.every((one) =>
    nodes.every((other) => !one.members.includes(other.nodeId) || isSameMembership(one, other)),
  );
}

/** A node that has just connected has named its ring, and will report the members after its heuristics have run. */
function isSameMembership(one: ConnectedNode, other: ConnectedNode): boolean {
  const hasReported = other.members.length > 0;
  const isSame = !hasReported || isSameList(one.members, other.members);
  return isSame && sameRing(one.ringId, other.ringId);
}

/** Returns whether two lists have the same ids; their order does not matter. */
export function isSameList(a: readonly number[], b: readonly number[]): boolean {
  return a.length === b.length && a.every((id) => b.includes(id));
}

function partsOf(nodes: readonly ConnectedNode[]): readonly Part[] {
  const rings = Map.groupBy(nodes, ({ ringId }) => `${ringId.rep}.${ringId.seq}`);
  return [...rings.values()].flatMap((connected) => {
    const reported = connected.find(({ members }) => members.length > 0);
    return reported === undefined ? [] : [{ members: reported.members, connected }];
  });
}

const choice = ({ connected }: Part, reason: string): Choice => ({
  nodes: connected.map(({ nodeId }) => nodeId),
  reason,
});

/** Connected nodes, plus those whose heuristics pass, minus those whose heuristics fail. */
function scoreOf({ connected }: Part): number {
  const score = { pass: 2, fail: 0 };
  return connected.reduce((sum, { heuristics }) => sum + (heuristics ? score[heuristics] : 1), 0);
}

/** Returns the parts with the highest value. */
function best(parts: readonly Part[], rate: (part: Part) => number): readonly Part[] {
  const highest = Math.max(...parts.map(rate));
  return parts.filter((part) => rate(part) === highest);
}

/** Returns the node that decides a tie, and how it is called in the log. */
function tieNode(tieBreaker: QnetdTieBreaker, ids: readonly number[]): readonly [number, string] {
  if (typeof tieBreaker === "number" && ids.includes(tieBreaker)) {
    return [tieBreaker, `node ${tieBreaker}`];
  }
  if (tieBreaker === "highest") return [Math.max(...ids), "the highest node id"];
  return [Math.min(...ids), "the lowest node id"];
}

/**
 * ffsplit: gives the vote to one of two equal halves, or to a part with more than half of the nodes. Nobody else can win, so
 * a part without the vote can never be quorate.
 */
function chooseHalf(
  parts: readonly Part[],
  nodes: readonly ConnectedNode[],
  active: readonly number[],
): Choice | undefined {
  const [first] = nodes;
  if (first === undefined || parts.length === 0) {
    return { nodes: [], reason: "no node has reported its ring" };
  }
  const { configured } = first;
  if (!nodes.every((node) => isSameList(node.configured, configured))) return undefined;
  const majority = parts.find(({ members }) => 2 * members.length > configured.length);
  if (majority !== undefined) return choice(majority, "they are more than half of the nodes");
  const halves = parts.filter(({ members }) => 2 * members.length === configured.length);
  if (halves.length === 0) return { nodes: [], reason: "no part has half of the nodes" };
  if (halves.length === 1) return choice(halves[0]!, "no other half is connected");
  const healthy = best(halves, scoreOf);
  if (healthy.length === 1) return choice(healthy[0]!, "more of them are connected and healthy");
  const larger = best(healthy, ({ connected }) => connected.length);
  if (larger.length === 1) return choice(larger[0]!, "more of them are connected");
  const former = larger.filter(({ members }) => members.some((id) => active.includes(id)));
  if (former.length === 1 && nodes.every((node) => node.keepActivePartition)) {
    return choice(former[0]!, "they already had it");
  }
  const [id, name] = tieNode(first.tieBreaker, configured);
  const winner = larger.find(({ members }) => members.includes(id));
  return winner === undefined
    ? { nodes: [], reason: `neither half has ${name}` }
    : choice(winner, `both halves are equal, and they have ${name}`);
}

/**
 * lms: gives the votes to the part with the most connected and healthy nodes, down to a single one. If several are equal, one
 * of those that already had them keeps them. Nodes that have just connected cannot take them from others.
 * Differs: if several parts have the best score, the original looks at all parts again, also at those with failed heuristics.
 */
function chooseLast(parts: readonly Part[]): Choice {
  const [only] = parts;
  if (only === undefined) return { nodes: [], reason: "no node has reported its ring" };
  if (parts.length === 1) return choice(only, "no other nodes are connected");
  const isHolder = ({ connected }: Part) => connected.some((node) => node.decision === "ack");
  const isNew = ({ connected }: Part) => connected.every((node) => node.decision === undefined);
  const entitled = parts.some(isHolder) ? parts.filter((part) => !isNew(part)) : parts;
  const healthy = best(entitled, scoreOf);
  if (healthy.length === 1) return choice(healthy[0]!, "more of them are connected and healthy");
  const larger = best(healthy, ({ connected }) => connected.length);
  const holders = larger.filter(isHolder);
  return breakTie(holders.length > 0 ? holders : larger);
}

function breakTie(parts: readonly Part[]): Choice {
  const connected = parts.flatMap((part) => part.connected);
  const ids = connected.map(({ nodeId }) => nodeId);
  const [id, name] = tieNode(connected[0]!.tieBreaker, ids);
  const winner = parts.find((part) => part.connected.some(({ nodeId }) => nodeId === id))!;
  return choice(winner, parts.length === 1 ? "more of them are connected" : `they have ${name}`);
}

/** 2nodelms: of two nodes, the healthier one, then the one that the tie breaker names. */
function chooseOfTwo(parts: readonly Part[]): Choice {
  if (parts.length === 0) return { nodes: [], reason: "no node has reported its ring" };
  if (parts.length === 1) return choice(parts[0]!, "no other node is connected");
  const healthy = best(parts, scoreOf);
  return healthy.length === 1 ? choice(healthy[0]!, "it is healthier") : breakTie(healthy);
}
