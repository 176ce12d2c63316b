import { describe, expect, test } from "bun:test";
import { Cpg, type CpgCoreEffect, type CpgCoreEvent } from "../../../../lib/corosync/cpg/cpg.ts";
import { CpgReason } from "../../../../lib/wire/cpg.ts";
import { readHeader } from "../../../../lib/wire/fields.ts";
import { CsError } from "../../../../lib/wire/ipc/cs-error.ts";
import {
  type CpgEvent,
  type CpgRequest,
  decodeCpgEvent,
  decodeCpgMembership,
  encodeCpgRequest,
} from "../../../../lib/wire/ipc/services-cpg.ts";

interface Received {
  readonly events: CpgEvent[];
  readonly answers: number[];
}

/** The cores of several nodes. All members of a partition receive its messages in the same sequence. */
class Cluster {
  readonly cores = new Map<number, Cpg>();
  readonly received = new Map<string, Received>();
  private parts = new Map<number, readonly number[]>();
  private seq = 0;

  constructor(...nodes: readonly number[]) {
    for (const id of nodes) this.cores.set(id, new Cpg(id));
  }

  form(...members: readonly number[]): void {
    this.seq += 4;
    const ringId = { rep: Math.min(...members), seq: this.seq };
    for (const id of members) {
      const before = this.parts.get(id) ?? [];
      const along = (m: number) => members.includes(m) && this.parts.get(m) === before;
      const transitional = before.filter(along);
      this.send(id, { kind: "service-init", ringId, transitional, members });
    }
    for (const id of members) this.parts.set(id, members);
    for (const id of members) this.send(id, { kind: "service-process" });
    for (const id of members) this.send(id, { kind: "service-activate" });
  }

  restart(id: number): void {
    this.cores.set(id, new Cpg(id));
    this.parts.delete(id);
    for (const key of [...this.received.keys()])
      if (key.startsWith(`${id}/`)) this.received.delete(key);
  }

  connect(node: number, client: number): Received {
    const received = { events: [], answers: [] };
    this.received.set(`${node}/${client}`, received);
    this.send(node, { kind: "client-connected", client, uid: 0 });
    return received;
  }

  request(node: number, client: number, request: CpgRequest): void {
    this.send(node, { kind: "client-request", client, message: encodeCpgRequest(request) });
  }

  send(node: number, event: CpgCoreEvent): void {
    this.carry(node, this.cores.get(node)!.step(0, event));
  }

  private carry(node: number, effects: readonly CpgCoreEffect[]): void {
    for (const effect of effects) {
      if (effect.kind === "respond") {
        this.received
          .get(`${node}/${effect.client}`)
          ?.answers.push(readHeader(effect.message).error);
      } else if (effect.kind === "send-event") {
        const event = decodeCpgEvent(effect.message);
        if (event !== undefined) this.received.get(`${node}/${effect.client}`)?.events.push(event);
      } else if (effect.kind === "multicast") {
        for (const member of this.parts.get(node) ?? [node]) {
          this.send(member, { kind: "deliver", from: node, body: effect.body });
        }
      }
    }
  }
}

const group = "crmd\0";
const join = (pid: number, flags = 0): CpgRequest => ({ op: "join", group, pid, flags });
const data = new TextEncoder().encode("hello");

/** Formats a configuration event: the members, then those who joined or left, with reasons. */
function changeText(event: CpgEvent | undefined): string {
  if (event?.event !== "configuration") return event?.event ?? "nothing";
  const list = (items: readonly { nodeId: number; pid: number; reason: number }[]) =>
    items.map((m) => `${m.nodeId}/${m.pid}${m.reason === 0 ? "" : `:${m.reason}`}`).join(",");
  return `[${list(event.members)}] +[${list(event.joined)}] -[${list(event.left)}]`;
}

function two(): { cluster: Cluster; a: Received; b: Received } {
  const cluster = new Cluster(1, 2);
  cluster.form(1, 2);
  const a = cluster.connect(1, 1);
  const b = cluster.connect(2, 1);
  cluster.request(1, 1, join(200));
  cluster.request(2, 1, join(100));
  return { cluster, a, b };
}

describe("joining and leaving", () => {
  test("members are sorted, and all of them are notified of a new one, including itself", () => {
    const { a, b } = two();
    expect(a.events.map(changeText)).toEqual([
      "[1/200] +[1/200:1] -[]",
      "[1/200,2/100] +[2/100:1] -[]",
    ]);
    expect(b.events.map(changeText)).toEqual(["[1/200,2/100] +[2/100:1] -[]"]);
  });

  test("a process that leaves is notified of it too", () => {
    const { cluster, a, b } = two();
    cluster.request(2, 1, { op: "leave", group, pid: 100 });
    expect(changeText(b.events.at(-1))).toBe("[1/200] +[] -[2/100:2]");
    expect(changeText(a.events.at(-1))).toBe("[1/200] +[] -[2/100:2]");
    cluster.request(1, 1, { op: "multicast", data });
    expect(b.events.at(-1)?.event).toBe("configuration");
    cluster.request(2, 1, join(100));
    expect(b.answers).toEqual([CsError.ok, CsError.ok, CsError.ok]);
  });

  test("a client that dies leaves with the reason process down", () => {
    const { cluster, a } = two();
    cluster.send(2, { kind: "client-gone", client: 1 });
    expect(changeText(a.events.at(-1))).toBe(`[1/200] +[] -[2/100:${CpgReason.processDown}]`);
  });

  test("joining twice is refused", () => {
    const { cluster, a } = two();
    cluster.request(1, 1, join(200));
    expect(a.answers.at(-1)).toBe(CsError.exist);
  });

  test("the membership can be queried, and a flag asks for the current ring", () => {
    const { cluster } = two();
    const c = cluster.connect(1, 2);
    cluster.request(1, 2, join(300, 1));
    expect(c.events.map((e) => e.event)).toEqual(["configuration", "ring"]);
    const [answer] = cluster.cores.get(1)!.step(0, {
      kind: "client-request",
      client: 2,
      message: encodeCpgRequest({ op: "membership", group }),
    });
    if (answer?.kind !== "respond") throw new Error("no answer");
    expect(decodeCpgMembership(answer.message).map((m) => `${m.nodeId}/${m.pid}`)).toEqual([
      "1/200",
      "1/300",
      "2/100",
    ]);
  });
});

describe("messages", () => {
  test("reach all members, including the sender", () => {
    const { cluster, a, b } = two();
    cluster.request(1, 1, { op: "multicast", data });
    const expected = { event: "deliver", group, nodeId: 1, pid: 200, data } as const;
    expect(a.events.at(-1)).toEqual(expected);
    expect(b.events.at(-1)).toEqual(expected);
  });

  test("of a client that is not in a group are not delivered", () => {
    const { cluster, a } = two();
    cluster.connect(1, 2);
    const before = a.events.length;
    cluster.request(1, 2, { op: "multicast", data });
    expect(a.events.length).toBe(before);
  });

  test("from a node without a process in the group are dropped", () => {
    const { cluster, a } = two();
    const stray = new Cpg(3).step(0, { kind: "client-connected", client: 1, uid: 0 });
    expect(stray).toEqual([]);
    const before = a.events.length;
    const sender = new Cluster(2);
    sender.form(2);
    sender.connect(2, 1);
    let body: Uint8Array | undefined;
    sender.request(2, 1, join(9));
    for (const effect of sender.cores.get(2)!.step(0, {
      kind: "client-request",
      client: 1,
      message: encodeCpgRequest({ op: "multicast", data }),
    })) {
      if (effect.kind === "multicast") body = effect.body;
    }
    cluster.send(1, { kind: "deliver", from: 3, body: body! });
    expect(a.events.length).toBe(before);
  });
});

// Each change ends with the event about the ring.
describe("changes of the ring", () => {
  test("processes of a lost node leave with the reason node down, and return with node up", () => {
    const { cluster, a, b } = two();
    cluster.form(1);
    expect(changeText(a.events.at(-2))).toBe("[1/200] +[] -[2/100:3]");
    cluster.form(2);
    expect(changeText(b.events.at(-2))).toBe("[2/100] +[] -[1/200:3]");
    cluster.form(1, 2);
    expect(changeText(a.events.at(-2))).toBe("[1/200,2/100] +[2/100:4] -[]");
    expect(changeText(b.events.at(-2))).toBe("[1/200,2/100] +[1/200:4] -[]");
  });

  test("a node that restarts within one change first leaves, then joins", () => {
    const { cluster, a } = two();
    cluster.restart(2);
    const again = cluster.connect(2, 5);
    cluster.form(2);
    cluster.request(2, 5, join(101));
    cluster.form(1, 2);
    expect(a.events.slice(-3, -1).map(changeText)).toEqual([
      "[1/200] +[] -[2/100:3]",
      "[1/200,2/101] +[2/101:4] -[]",
    ]);
    expect(changeText(again.events.at(-2))).toBe("[1/200,2/101] +[1/200:4] -[]");
  });

  test("a process that its node no longer lists is dropped", () => {
    const { cluster, a } = two();
    const forgetful = new Cpg(2);
    cluster.cores.set(2, forgetful);
    cluster.form(1, 2);
    expect(changeText(a.events.at(-2))).toBe("[1/200] +[] -[2/100:5]");
  });

  test("processes that have left are reported even after an aborted round", () => {
    const { cluster, a } = two();
    const ringId = { rep: 1, seq: 99 };
    cluster.send(1, { kind: "service-init", ringId, transitional: [1], members: [1] });
    cluster.send(1, { kind: "service-abort" });
    const next = { rep: 1, seq: 103 };
    cluster.send(1, { kind: "service-init", ringId: next, transitional: [1], members: [1] });
    cluster.send(1, { kind: "service-process" });
    cluster.send(1, { kind: "service-activate" });
    expect(changeText(a.events.at(-2))).toBe("[1/200] +[] -[2/100:3]");
  });

  test("a join must be tried again while members synchronise", () => {
    const { cluster } = two();
    const c = cluster.connect(1, 9);
    const ringId = { rep: 1, seq: 99 };
    cluster.send(1, { kind: "service-init", ringId, transitional: [1, 2], members: [1, 2] });
    cluster.request(1, 9, join(77));
    expect(c.answers).toEqual([CsError.tryAgain]);
  });
});

test("a client that leaves before its own join is delivered gets no events until then", () => {
  const core = new Cpg(1);
  const asks = (client: number, message: CpgRequest) =>
    core.step(0, { kind: "client-request", client, message: encodeCpgRequest(message) });
  const multicasts = (effects: readonly CpgCoreEffect[]) =>
    effects.flatMap((effect) => (effect.kind === "multicast" ? [effect.body] : []));
  const notifiedBy = (body: Uint8Array) =>
    core
      .step(0, { kind: "deliver", from: 1, body })
      .flatMap((effect) => (effect.kind === "send-event" ? [effect.client] : []));
  for (const client of [1, 2]) core.step(0, { kind: "client-connected", client, uid: 0 });
  const [hasty] = multicasts(asks(1, { op: "join", group: "g", pid: 11, flags: 0 }));
  const [leave] = multicasts(asks(1, { op: "leave", group: "g", pid: 11 }));
  const [other] = multicasts(asks(2, { op: "join", group: "g", pid: 12, flags: 0 }));
  expect(notifiedBy(other!)).toEqual([2]);
  expect(notifiedBy(hasty!)).toEqual([1, 2]);
  expect(notifiedBy(leave!)).toEqual([1, 2]);
  expect(core.known).toEqual([{ group: "g", nodeId: 1, pid: 12 }]);
});

test("only root can join the managers' group", () => {
  const core = new Cpg(1);
  core.step(0, { kind: "client-connected", client: 1, uid: 1000 });
  const join = (group: string) => {
    const message = encodeCpgRequest({ op: "join", group, pid: 5, flags: 0 });
    const [answer] = core.step(0, { kind: "client-request", client: 1, message });
    return answer?.kind === "respond" ? readHeader(answer.message).error : "no answer";
  };
  expect(join("quorate")).toBe(CsError.access);
  expect(join("mine")).not.toBe(CsError.access);
});
