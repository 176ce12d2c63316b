import { expect, test } from "bun:test";
import { Votequorum } from "../../../lib/corosync/quorum/votequorum.ts";
import { votesOf } from "../../../lib/corosync/settings.ts";
import { VoteServices, type VoteServicesEffect } from "../../../lib/corosync/vote-services.ts";
import { encodeQuorumRequest } from "../../../lib/wire/ipc/services-quorum.ts";
import { encodeVotequorumRequest } from "../../../lib/wire/ipc/services-votequorum.ts";
import { configOf } from "./simulated-cluster.ts";

const CONF = `totem {
  version: 2
  transport: udpu
}
nodelist {
  node {
    nodeid: 1
    ring0_addr: 10.0.0.1
  }
}
quorum {
  provider: corosync_votequorum
  device {
    model: net
    votes: 1
    net {
      host: 10.0.0.9
    }
  }
}
`;
const RING = { rep: 1, seq: 4 };

/** A node alone in its ring. What it multicasts is delivered immediately. */
class Alone {
  synchronising = false;
  readonly counter = new Votequorum(
    votesOf({
      config: configOf(CONF),
      nodeId: 1,
      address: "10.0.0.1",
      hostName: "server1",
      version: "0.0.0",
      storedRingSeq: 0,
      storedExpectedVotes: undefined,
      addressOf: () => undefined,
    }),
  );
  readonly services = new VoteServices(this.counter, () => this.synchronising);

  step(event: Parameters<VoteServices["step"]>[1]): readonly VoteServicesEffect[] {
    const effects = this.services.step(0, event);
    return effects.flatMap((effect) =>
      effect.kind === "multicast"
        ? [effect, ...this.step({ kind: "deliver", from: 1, body: effect.body })]
        : [effect],
    );
  }

  ask(client: number, request: Parameters<typeof encodeVotequorumRequest>[0]) {
    return this.step({ kind: "client-request", client, message: encodeVotequorumRequest(request) });
  }

  formRing(): readonly VoteServicesEffect[] {
    this.step({ kind: "service-init", ringId: RING, transitional: [1], members: [1] });
    this.step({ kind: "service-process" });
    return this.step({ kind: "service-activate" });
  }
}

const kinds = (effects: readonly VoteServicesEffect[]) => effects.map(({ kind }) => kind);

test("the result of a synchronisation reaches the map, the log and the clients that track it, in this order", () => {
  const node = new Alone();
  const track = encodeQuorumRequest({ op: "track", flags: 2 });
  node.services.quorumStep({ kind: "client-request", client: 7, message: track });
  expect(kinds(node.formRing())).toEqual(["set-keys", "log", "send-event"]);
  node.services.quorumStep({ kind: "client-gone", client: 7 });
  expect(kinds(node.formRing())).toEqual(["set-keys", "log"]);
});

test("if the program of the quorum device disconnects, its vote is lost; other clients change nothing", () => {
  const node = new Alone();
  node.formRing();
  node.ask(5, { op: "register-device", name: "d" });
  node.ask(5, { op: "poll-device", name: "d", castsVote: true, ringId: RING });
  expect(node.counter.quorate).toBe(true);
  expect(node.step({ kind: "client-gone", client: 6 })).toEqual([]);
  expect(node.counter.quorate).toBe(true);
  node.step({ kind: "client-gone", client: 5 });
  expect(node.counter.quorate).toBe(false);
});

test("what the device changes during a synchronisation is sent before that ends; requests of administrators wait", () => {
  const node = new Alone();
  node.formRing();
  node.ask(5, { op: "register-device", name: "d" });
  const urgent = (effects: readonly VoteServicesEffect[]) =>
    effects.flatMap((effect) => (effect.kind === "multicast" ? [effect.isUrgent] : []));
  const poll = (castsVote: boolean) =>
    node.ask(5, { op: "poll-device", name: "d", castsVote, ringId: RING });
  expect(urgent(poll(true))).toEqual([false]);
  node.synchronising = true;
  expect(urgent(poll(false))).toEqual([true]);
  expect(urgent(node.step({ kind: "cancel-wait-for-all" }))).toEqual([false]);
});
