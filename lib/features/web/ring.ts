/** The ring as one node sees it: who is in it, how well each link works, and whether the votes suffice. */
import type { QuorumDeviceState } from "../../pacemaker/status/quorum-device.ts";
import type { RingCounters, RingNode, RingQuorum } from "./nodes/schemas.ts";

export interface RingFacts {
  /** When this was found out, in epoch milliseconds. */
  readonly at: number;
  /** Why corosync does not answer; undefined if it does. The rest is then what was known last. */
  readonly trouble?: string;
  /** Undefined if corosync counts no votes, as with the legacy plugin. */
  readonly quorum?: RingQuorum;
  readonly device?: QuorumDeviceState;
  readonly counters: RingCounters;
  /** By node id. */
  readonly nodes: readonly RingNode[];
}

/** One of the cluster's networks, with all members that it reaches. */
interface RingNetwork {
  readonly number: number;
  readonly address: string;
  /** True if it reaches every member. */
  readonly isGood: boolean;
  /** To the member that is farthest away. */
  readonly latencyMs?: number;
}

/** Returns the networks. Nodes outside the ring do not count: their links are down because they are. */
export function ringNetworks({ nodes }: Pick<RingFacts, "nodes">): readonly RingNetwork[] {
  const numbers = [...new Set(nodes.flatMap(({ links }) => links.map(({ number }) => number)))];
  return numbers
    .sort((a, b) => a - b)
    .map((number) => {
      const all = nodes.flatMap((node) =>
        node.links.filter((link) => link.number === number).map((link) => ({ node, link })),
      );
      const used = all.filter(({ node }) => node.isMember).map(({ link }) => link);
      const latencies = used.flatMap(({ latencyMs }) => latencyMs ?? []);
      return {
        number,
        address: all[0]?.link.address ?? "",
        isGood: used.every(({ isConnected }) => isConnected),
        ...(latencies.length === 0 ? {} : { latencyMs: Math.max(...latencies) }),
      };
    });
}

/** Returns how many networks are well, and how fast they are. */
export function linkSummary(nodes: readonly RingNode[]) {
  const networks = ringNetworks({ nodes });
  return {
    good: networks.filter(({ isGood }) => isGood).length,
    total: networks.length,
    latencyMs: networks.flatMap(({ latencyMs }) => latencyMs ?? []),
  };
}
