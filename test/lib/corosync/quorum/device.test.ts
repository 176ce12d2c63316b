/** What a quorum device changes for whole corosync cores: when its vote counts, who waits for it, and for how long. */
import { expect, test } from "bun:test";
import { CsError } from "../../../../lib/wire/ipc/cs-error.ts";
import { messageError } from "../../../../lib/wire/ipc/header.ts";
import {
  type DeviceRequest,
  decodeVotequorumInfo,
  encodeVotequorumRequest,
  VotequorumFlag,
} from "../../../../lib/wire/ipc/services-votequorum.ts";
import type { RingId } from "../../../../lib/wire/totem.ts";
import { configOf, SimulatedCluster } from "../simulated-cluster.ts";

const NAME = "Qdevice";
const DEVICE = "device {\n model: net\n votes: 1\n}";

const conf = (device: string) => `totem {
 version: 2
 transport: udpu
 token: 1000
}
nodelist {
${[6, 7].map((id) => ` node {\n ring0_addr: 10.0.0.${id}\n nodeid: ${id}\n }`).join("\n")}
}
quorum {
 provider: corosync_votequorum
 ${device}
}`;

/** Two nodes, each with the program of a device connected. */
class Pair {
  readonly cluster: SimulatedCluster;
  private readonly clients = new Map<number, number>();

  constructor(device = DEVICE) {
    this.cluster = new SimulatedCluster(1, [6, 7], conf(device));
    for (const id of [6, 7]) this.cluster.start(id);
    this.cluster.run(5000);
    for (const id of [6, 7]) this.clients.set(id, this.cluster.connect(id, "votequorum"));
  }

  /** Returns the result code; undefined if there is no answer yet. */
  ask(id: number, request: DeviceRequest): number | undefined {
    const message = encodeVotequorumRequest(request);
    const answer = this.cluster.request(id, this.clients.get(id)!, message);
    return answer === undefined ? undefined : messageError(answer);
  }

  register(): void {
    for (const id of [6, 7]) this.ask(id, { op: "register-device", name: NAME });
    this.cluster.run(200);
  }

  poll(id: number, castsVote: boolean, ringId = this.ringOf(id)): number | undefined {
    return this.ask(id, { op: "poll-device", name: NAME, castsVote, ringId });
  }

  /** Returns the newest ring, from the log that people read. */
  ringOf(id: number): RingId {
    const formed = this.cluster.nodes.get(id)!.log.findLast((l) => l.includes("membership ("))!;
    const [, rep, seq] = /\(([0-9a-f]+)\.([0-9a-f]+)\)/.exec(formed)!;
    return { rep: Number.parseInt(rep!, 16), seq: Number.parseInt(seq!, 16) };
  }

  info(id: number, of = id) {
    const message = encodeVotequorumRequest({ op: "get-info", nodeId: of });
    return decodeVotequorumInfo(this.cluster.request(id, this.clients.get(id)!, message)!)!;
  }

  isQuorate(id: number): boolean {
    return (this.info(id).flags & VotequorumFlag.quorate) !== 0;
  }

  /** Both nodes have the device's vote, then lose each other, and have just formed rings of their own. */
  split(): void {
    this.register();
    for (const id of [6, 7]) expect(this.poll(id, true)).toBe(CsError.ok);
    this.cluster.partition([6], [7]);
    const before = this.ringOf(6);
    while (this.ringOf(6).seq === before.seq || this.ringOf(7).seq === before.seq) {
      this.cluster.run(10);
    }
  }

  disconnect(id: number): void {
    this.cluster.post(id, { kind: "client-gone", client: this.clients.get(id)! });
    this.clients.set(id, this.cluster.connect(id, "votequorum"));
  }
}

test("a device that is not configured cannot register", () => {
  expect(new Pair("").ask(6, { op: "register-device", name: NAME })).toBe(CsError.access);
});

test("the votes of the device are expected from the start, and count while it polls", () => {
  const pair = new Pair();
  expect(pair.info(6)).toMatchObject({ expectedVotes: 3, totalVotes: 2, quorum: 2 });
  expect(pair.poll(6, true)).toBe(CsError.notExist);
  pair.register();
  expect(pair.ask(6, { op: "register-device", name: "another" })).toBe(CsError.exist);
  pair.poll(6, true);
  expect(pair.info(6)).toMatchObject({ totalVotes: 3, deviceVotes: 1, deviceName: NAME });
  pair.cluster.run(200);
  expect(pair.info(7, 6).flags & VotequorumFlag.deviceCastsVote).not.toBe(0);
  pair.cluster.run(10_000);
  expect(pair.info(6).totalVotes).toBe(2);
  expect(pair.cluster.nodes.get(6)!.log.at(-1)).toContain(
    "lost contact with quorum device Qdevice",
  );
});

test("after a split, the half with the vote keeps quorum without interruption, and the other one loses it", () => {
  const pair = new Pair();
  pair.split();
  expect([pair.isQuorate(6), pair.isQuorate(7)]).toEqual([true, true]);
  pair.poll(7, false);
  expect(pair.isQuorate(7)).toBeFalse();
  pair.poll(6, true);
  pair.cluster.run(1000);
  expect([pair.isQuorate(6), pair.isQuorate(7)]).toEqual([true, false]);
  const lost = pair.cluster.nodes.get(6)!.log.filter((line) => line.includes("non-primary"));
  expect(lost).toEqual([]);
});

test("a vote for the previous ring does not count in the next one, but keeps the quorum while this node waits", () => {
  const pair = new Pair();
  const before = pair.ringOf(6);
  pair.split();
  for (let seconds = 0; seconds < 28; seconds += 4) {
    expect(pair.poll(6, true, before)).toBe(CsError.messageError);
    expect(pair.isQuorate(6)).toBeTrue();
    pair.cluster.run(4000);
  }
  pair.cluster.run(3000);
  expect(pair.isQuorate(6)).toBeFalse();
});

test("a frozen device holds up the others only until its last vote expires", () => {
  const pair = new Pair();
  pair.split();
  pair.cluster.run(10_000);
  expect([pair.isQuorate(6), pair.isQuorate(7)]).toEqual([false, false]);
  expect(pair.cluster.nodes.get(6)!.log.at(-1)).toContain("Completed service synchronization");
});

test("sync_timeout limits the wait for a device that has not decided", () => {
  const hasEnded = (device) => {
    const pair = new Pair(device);
    pair.split();
    pair.cluster.run(1200);
    return pair.cluster.nodes.get(6)!.log.at(-1).includes("Completed service synchronization");
  };
  const short = DEVICE.replace("model: net", "model: net\nsync_timeout: 1000");
  expect([hasEnded(short), hasEnded(DEVICE)]).toEqual([true, false]);
});

test("if the device's program dies, its vote ends at once, also while members synchronise", () => {
  const pair = new Pair();
  pair.split();
  pair.disconnect(6);
  expect(pair.isQuorate(6)).toBeFalse();
});

test("nobody waits for the device if the nodes have enough votes themselves", () => {
  const pair = new Pair();
  pair.split();
  pair.poll(6, true);
  pair.poll(7, false);
  pair.cluster.run(1000);
  pair.cluster.partition();
  pair.cluster.run(3000);
  expect(pair.info(6)).toMatchObject({ totalVotes: 2 });
  expect([pair.isQuorate(6), pair.isQuorate(7)]).toEqual([true, true]);
});

test("with master wins, a node with the vote is quorate whatever else is missing", () => {
  const pair = new Pair("expected_votes: 9\n device {\n model: net\n votes: 1\n}");
  pair.register();
  pair.ask(6, { op: "master-wins", name: NAME, allowed: true });
  expect(pair.isQuorate(6)).toBeFalse();
  pair.poll(6, true);
  pair.cluster.run(200);
  expect([pair.isQuorate(6), pair.isQuorate(7)]).toEqual([true, true]);
  pair.ask(6, { op: "unregister-device", name: NAME });
  pair.cluster.run(200);
  expect([pair.isQuorate(6), pair.isQuorate(7)]).toEqual([false, false]);
});

test.each([DEVICE, "two_node: 1"])(
  "a reload that removes the other node and %j keeps the quorum",
  (rule) => {
    const pair = new Pair(rule);
    if (rule === DEVICE) {
      pair.split();
      pair.poll(6, true);
    } else pair.cluster.crash(7);
    pair.cluster.run(4000);
    const config = configOf(conf("").replace(/ node \{[^}]*nodeid: 7\n \}/, ""));
    pair.cluster.post(6, { kind: "configuration-read", cause: "reload", config, problems: [] });
    pair.cluster.run(200);
    expect(pair.info(6)).toMatchObject({ expectedVotes: 1, totalVotes: 1, quorum: 1 });
    expect(pair.cluster.nodes.get(6)!.log.join()).not.toContain("non-primary");
  },
);

test("a reload that keeps the device keeps its vote", () => {
  const pair = new Pair();
  pair.register();
  pair.poll(6, true);
  const config = configOf(conf(DEVICE));
  pair.cluster.post(6, { kind: "configuration-read", cause: "reload", config, problems: [] });
  pair.cluster.run(200);
  expect(pair.info(6).totalVotes).toBe(3);
});

test.each([
  [{ op: "set-expected", votes: 1 }, "invalidParameter"],
  [{ op: "set-expected", votes: 2 }, "ok"],
  [{ op: "set-expected", votes: 4 }, "invalidParameter"],
  [{ op: "set-votes", nodeId: 7, votes: 0 }, "invalidParameter"],
  [{ op: "set-votes", nodeId: 7, votes: 5 }, "ok"],
  [{ op: "set-votes", nodeId: 0, votes: 2 }, "nameNotFound"],
])(
  "with two of three votes, an administrator's %j gets %s, and quorum stays",
  (request, result) => {
    const pair = new Pair();
    expect(pair.ask(6, request)).toBe(CsError[result]);
    pair.cluster.run(200);
    expect(pair.isQuorate(6)).toBe(true);
  },
);
