/** What the server of the quorum device knows about one connection, and about the node behind it. */
import type { Millis } from "../../base/core.ts";
import type {
  HeuristicsResult,
  QnetdAlgorithm,
  QnetdTieBreaker,
  QnetdVote,
} from "../../wire/qnetd.ts";
import { QnetdStream } from "../../wire/qnetd.ts";
import type { RingId } from "../../wire/totem.ts";
import type { ConnectedNode } from "./choose.ts";

export class QnetdClient implements ConnectedNode {
  readonly stream: QnetdStream;
  /** "" until the client has named its cluster. */
  clusterName = "";
  isEncrypted = false;
  /** The next byte belongs to a TLS handshake. */
  startsTls = false;
  /** The name in the client's certificate. */
  commonName: string | undefined;
  /** True once the server has accepted the node; everything below is valid from then on. */
  isReady = false;

  nodeId = 0;
  algorithm: QnetdAlgorithm = "ffsplit";
  tieBreaker: QnetdTieBreaker = "lowest";
  heartbeatMs: Millis = 0;
  keepActivePartition: boolean;
  ringId: RingId = { rep: 0, seq: 0 };
  configured: readonly number[] = [];
  configVersion: bigint | undefined;
  members: readonly number[] = [];
  /** The result of the heuristics that ran when the ring formed, and of the last regular run since. */
  membershipHeuristics: HeuristicsResult | undefined;
  regularHeuristics: HeuristicsResult | undefined;
  decision: "ack" | "nack" | undefined;
  /** It has got the vote, and has not confirmed since that it has given it up. */
  mayHaveVote = false;
  /** It was told that the newest configuration of its cluster does not list it. */
  isUnlisted = false;
  /** The last vote that was sent, in whatever message. */
  lastVote: QnetdVote | undefined;
  /** Number of the last vote that was sent without a request. */
  voteSeq = 0;

  constructor(
    readonly id: number,
    readonly address: string,
    options: { readonly maxRequestBytes: number; readonly keepActivePartition: boolean },
  ) {
    this.stream = new QnetdStream(options.maxRequestBytes);
    this.keepActivePartition = options.keepActivePartition;
  }

  get heuristics(): HeuristicsResult | undefined {
    return this.regularHeuristics ?? this.membershipHeuristics;
  }
}
