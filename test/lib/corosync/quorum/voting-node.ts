/** Node 1 of three with its services votequorum and quorum. The tests play the other nodes. */
import { Votequorum, type VotequorumOptions } from "../../../../lib/corosync/quorum/votequorum.ts";
import { VoteServices } from "../../../../lib/corosync/vote-services.ts";
import { CsError } from "../../../../lib/wire/ipc/cs-error.ts";
import { messageError } from "../../../../lib/wire/ipc/header.ts";
import {
  decodeVotequorumEvent,
  decodeVotequorumInfo,
  encodeVotequorumRequest,
} from "../../../../lib/wire/ipc/services-votequorum.ts";
import { decodeVotequorum, encodeVotequorum } from "../../../../lib/wire/votequorum.ts";

export const OPTIONS: VotequorumOptions = {
  nodeId: 1,
  rule: "votequorum",
  votes: 1,
  expectedVotes: 3,
  configuredVotes: 3,
  twoNode: false,
  waitForAll: false,
  lastManStanding: false,
  lastManStandingWindowMs: 10_000,
  autoTieBreaker: false,
  autoTieBreakerNode: "lowest",
  allowDownscale: false,
  expectedVotesTracking: false,
  configuredNodes: [],
  expectedVotesPath: undefined,
};

export const DEVICE = { votes: 1, timeoutMs: 10_000, syncTimeoutMs: 30_000 };

export const resultOf = (message: Uint8Array) =>
  Object.keys(CsError).find((name) => CsError[name] === messageError(message));

export class VotingNode {
  readonly counter: Votequorum;
  readonly services: VoteServices;
  now = 0;
  ringId = { rep: 1, seq: 0 };
  /** If false, what the node multicasts does not come back to it. */
  delivers = true;
  effects = [];

  constructor(options: Partial<VotequorumOptions> = {}) {
    this.counter = new Votequorum({ ...OPTIONS, ...options });
    this.services = new VoteServices(this.counter, () => false);
  }

  step(event): this {
    const effects = this.services.step(this.now, event);
    this.effects.push(...effects);
    for (const { kind, body } of effects) {
      if (kind === "multicast" && this.delivers) this.step({ kind: "deliver", from: 1, body });
    }
    return this;
  }

  /** Forgets the effects so far. */
  fromNow(): this {
    this.effects = [];
    return this;
  }

  did(kind: string) {
    return this.effects.filter((effect) => effect.kind === kind);
  }

  get sent() {
    return this.did("multicast").map(({ body }) => decodeVotequorum(body));
  }

  get events() {
    return this.did("send-event").map(({ message }) => decodeVotequorumEvent(message));
  }

  get results() {
    return this.did("respond").map(({ message }) => resultOf(message));
  }

  /** Delivers a message of another node, by default its votes. */
  hear(from: number, more = {}): this {
    const { expectedVotes } = this.counter.settings;
    const info = { kind: "node-info", nodeId: from, votes: 1, expectedVotes, flags: 0, ...more };
    return this.step({ kind: "deliver", from, body: encodeVotequorum(info) });
  }

  /** Forms a ring with these nodes, whose synchronisation begins. */
  begin(...others: number[]): this {
    this.ringId = { rep: 1, seq: this.ringId.seq + 4 };
    const members = [1, ...others];
    return this.step({ kind: "service-init", ringId: this.ringId, members, transitional: members });
  }

  form(...others: number[]): this {
    this.begin(...others).step({ kind: "service-process" });
    for (const id of others) this.hear(id);
    return this.step({ kind: "service-activate" });
  }

  reload(changes: Partial<VotequorumOptions>): this {
    return this.step({ kind: "configure", settings: { ...this.counter.settings, ...changes } });
  }

  ask(op: string, more = {}, client = 5): this {
    const message = encodeVotequorumRequest({ op, name: "Qdevice", ...more });
    return this.step({ kind: "client-request", client, message });
  }

  poll(castsVote: boolean, ringId = this.ringId): this {
    return this.ask("poll-device", { castsVote, ringId });
  }

  info(nodeId = 1) {
    return decodeVotequorumInfo(this.ask("get-info", { nodeId }).effects.pop().message);
  }
}
