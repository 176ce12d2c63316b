/** Hosts that were removed from their cluster get no vote (lib/qdevice/PROTOCOL.md "Removed nodes"). */
import { describe, expect, test } from "bun:test";
import { nodeListsText, readNodeLists } from "../../../../lib/qdevice/server/node-lists-file.ts";
import { answerTool } from "../../../../lib/qdevice/server/status.ts";
import { type QnetdAlgorithm, QnetdError } from "../../../../lib/wire/qnetd.ts";
import { nodesOf, Scene } from "./scene.ts";

/** A corosync.conf: its version, if the client sends one, and its nodes. */
type Conf = readonly [version: number | undefined, ...nodes: number[]];

/** Clients that confirm every vote. A client's last digit is its node id. */
class Device {
  readonly scene: Scene;

  constructor(
    private readonly algorithm: QnetdAlgorithm,
    file = nodeListsText(new Map()),
  ) {
    this.scene = new Scene({}, readNodeLists(file));
  }

  restarted(): Device {
    const stored = this.scene.effects.findLast((effect) => effect.kind === "store");
    return new Device(this.algorithm, nodeListsText(stored!.lists));
  }

  join(client: number, conf: Conf, members: readonly number[] = [client % 10]): this {
    const id = { rep: members[0]!, seq: members.length };
    this.scene.connect(client);
    this.scene.init(client, { nodeId: client % 10, algorithm: this.algorithm, ringId: id });
    this.send(client, conf, "initial");
    this.scene.report(client, { id, members });
    return this.confirm();
  }

  /** Connects all nodes of a file, on one ring. */
  joinAll(conf: Conf): this {
    const [, ...nodes] = conf;
    for (const node of nodes) this.join(node, conf, nodes);
    return this;
  }

  send(client: number, [version, ...ids]: Conf, listType: "initial" | "changed" = "changed"): this {
    const versioned = version !== undefined && { configVersion: BigInt(version) };
    this.scene.ask(client, { type: "node-list", listType, nodes: nodesOf(ids), ...versioned });
    return this;
  }

  leave(...clients: readonly number[]): this {
    for (const client of clients) this.scene.close(client);
    return this.confirm();
  }

  private notice(client: number) {
    return this.scene.inbox.get(client)!.findLast(({ type }) => type === "vote-info");
  }

  confirm(): this {
    for (const client of this.scene.inbox.keys()) {
      const seq = this.notice(client)?.seq;
      if (seq !== undefined) this.scene.ask(client, { type: "vote-info-reply", seq });
    }
    return this;
  }

  votes(...clients: readonly number[]): string {
    const notices = clients.map((client) => this.notice(client));
    return notices
      .map((one) => (one?.error === QnetdError.invalidConfigList ? `${one.vote}!` : one?.vote))
      .join(" ");
  }
}

describe.each(["ffsplit", "lms"] as const)("with %s", (algorithm) => {
  /** Node 2 of a pair has died and was removed, and node 1 runs on. */
  const afterRemoval = (old: number | undefined, next: number | undefined): Device =>
    new Device(algorithm)
      .joinAll([old, 1, 2])
      .leave(2)
      .leave(1)
      .join(1, [old, 1, 2])
      .send(1, [next, 1]);

  describe.each([
    ["with versions", 3, 4, 3],
    ["without versions", undefined, undefined, undefined],
    ["with a version that was not raised", 3, 3, 3],
    ["that alone sends a version", undefined, undefined, 3],
    ["that alone sends none", 3, 4, undefined],
  ])("a removed host %s", (_, old, next, own) => {
    test("gets no vote, and the cluster keeps getting it", () => {
      const device = afterRemoval(old, next).join(2, [own, 1, 2]);
      expect(device.leave(1).votes(2)).toBe("nack!");
      expect(device.join(1, [next, 1]).votes(1, 2)).toBe("ack nack!");
    });

    test("gets none if it asks alone, also after a restart of the server", () => {
      const device = afterRemoval(old, next).leave(1);
      for (const one of [device.restarted(), device]) {
        expect(one.join(2, [own, 1, 2]).votes(2)).toBe("nack!");
      }
    });

    test("gets it when it is added again", () => {
      const again: Conf = [next && next + 1, 1, 2];
      const device = afterRemoval(old, next).send(1, again).leave(1);
      expect(device.join(2, again).votes(2)).toBe("ack");
    });
  });

  test.each([
    [3, 4],
    [undefined, undefined],
  ])(
    "a removal that the server has missed counts when the cluster is back: %p, %p",
    (old, next) => {
      const device = new Device(algorithm).joinAll([old, 1, 2]).leave(1, 2);
      expect(device.join(1, [next, 1]).leave(1).join(2, [old, 1, 2]).votes(2)).toBe("nack!");
    },
  );

  test("a removed host gives up the vote before the cluster gets it", () => {
    const device = new Device(algorithm).join(2, [3, 1, 2]);
    expect(device.votes(2)).toBe("ack");
    device.scene.connect(1);
    device.scene.init(1, { algorithm });
    device.send(1, [4, 1], "initial").scene.report(1, { id: { rep: 1, seq: 1 }, members: [1] });
    expect(device.votes(1, 2)).toBe(" nack!");
    expect(device.confirm().votes(1, 2)).toBe("ack nack!");
  });

  test("a listed node that has missed a change gets the vote, and brings no removed one back", () => {
    const device = new Device(algorithm).joinAll([5, 1, 2, 3]).leave(1, 2, 3);
    device.join(2, [4, 1, 2, 3, 4], [2, 4]).join(4, [4, 1, 2, 3, 4], [2, 4]);
    expect(device.votes(2, 4)).toBe("ack nack!");
  });

  test("a new node gets the vote, even if it is the first to bring the new file", () => {
    const device = new Device(algorithm).joinAll([3, 1]).leave(1);
    expect(device.join(2, [4, 1, 2]).votes(2)).toBe("ack");
  });

  test("a removed host gets no vote when a new node has its id, and makes way for that", () => {
    const device = afterRemoval(3, 4).send(1, [5, 1, 2]).send(1, [6, 1, 2]).leave(1).restarted();
    expect(device.join(12, [3, 1, 2]).votes(12)).toBe("nack!");
    expect(device.join(2, [5, 1, 2]).votes(2)).toBe("ack");
    expect([...device.scene.gone]).toEqual([12]);
  });

  test.each([1, undefined])(
    "a rebuilt cluster with version %p and a listed node is accepted once it is complete",
    (version) => {
      const device = afterRemoval(8, 9).leave(1).joinAll([version, 1, 2]);
      expect(device.votes(1, 2)).toBe("ack ack");
      expect(device.restarted().join(2, [version, 1, 2]).votes(2)).toBe("ack");
    },
  );

  test("a rebuilt cluster with other ids gets the vote when the old one is forgotten", () => {
    const device = afterRemoval(8, 9).leave(1).joinAll([1, 6, 7]);
    expect(device.votes(6, 7)).toBe("nack! nack!");
    expect(answerTool(device.scene.server, "", "list").answer).toContain("does not list this node");
    device.scene.step({ kind: "forget", cluster: "lab" });
    expect(device.confirm().votes(6, 7)).toBe("ack ack");
  });

  test.each([
    [3, 4],
    [undefined, undefined],
  ])("forgetting a cluster that runs lets no removed host in: %p, %p", (old, next) => {
    const device = afterRemoval(old, next).leave(1).join(2, [old, 1, 2]).join(1, [next, 1]);
    device.scene.step({ kind: "forget", cluster: "lab" });
    expect(device.leave(1).votes(2)).toBe("nack!");
  });
});

test("only a known cluster can be forgotten, and then it leaves the disk too", () => {
  const device = new Device("ffsplit").joinAll([9, 1]).leave(1);
  const answer = (line: string) => answerTool(device.scene.server, "", line);
  expect(answer('forget cluster "lab"')).toMatchObject({ answer: "OK\n", forgets: "lab" });
  expect(answer('forget cluster "web"').answer).toStartWith('Error\nNo cluster "web"');
  expect(answer("forget").forgets).toBeUndefined();
  device.scene.step({ kind: "forget", cluster: "lab" });
  expect(device.restarted().scene.server.knows("lab")).toBeFalse();
});

test("the disk is written only when a list changes", () => {
  const { scene } = new Device("ffsplit").joinAll([3, 1, 2]).leave(1, 2).joinAll([3, 1, 2]);
  expect(scene.effects.filter(({ kind }) => kind === "store")).toHaveLength(1);
});

test("invented clusters do not fill the disk, nor displace one that is connected", () => {
  const { scene } = new Device("ffsplit").joinAll([3, 1]);
  for (let client = 100; client < 1200; client++) {
    scene.connect(client);
    scene.ask(client, { type: "preinit", clusterName: `c${client}` });
    scene.init(client);
    scene.ask(client, { type: "node-list", listType: "initial", nodes: nodesOf([client]) });
    scene.close(client);
  }
  expect(scene.effects.findLast((effect) => effect.kind === "store")!.lists.size).toBe(1000);
  expect(scene.server.knows("lab")).toBeTrue();
});
