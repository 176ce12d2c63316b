/** Entries of corosync.conf on a simulated ring. Each scene is played with its entry, and without it. */
import { expect, test } from "bun:test";
import { encodeCpgRequest } from "../../lib/wire/ipc/services-cpg.ts";
import {
  decodeVotequorumInfo,
  encodeVotequorumRequest,
} from "../../lib/wire/ipc/services-votequorum.ts";
import { decodeTotem } from "../../lib/wire/totem.ts";
import { SimulatedCluster } from "../lib/corosync/simulated-cluster.ts";

/** A ring that notes what its nodes send. */
class Ring extends SimulatedCluster {
  sent = [];
  /** Returns whether a message gets lost. */
  loses = () => false;

  send(node, to, data) {
    const message = { ...decodeTotem(data), at: this.now, from: node.id, bytes: data.length };
    this.sent.push(message);
    if (!this.loses(message)) super.send(node, to, data);
  }

  /** Lets time pass, and returns the messages of this kind that a node has sent since `sent` was emptied. */
  collect(ms, kind, from = 1) {
    this.run(ms);
    return this.sent.filter((message) => message.kind === kind && message.from === from);
  }

  /** The same from now on. */
  watch(ms, kind) {
    this.sent = [];
    return this.collect(ms, kind);
  }

  without(...ids) {
    for (const id of ids) this.crash(id);
    return this;
  }

  after(ms) {
    this.run(ms);
    return this;
  }

  /** Returns the seconds until a node logs this, at most 20. */
  untilLogged(text, id = 1) {
    const { log } = this.nodes.get(id);
    const since = this.now;
    log.length = 0;
    while (this.now < since + 20_000 && !log.join().includes(text)) this.run(20);
    return Math.round((this.now - since) / 1000);
  }

  /** Node 1 sends messages of a packet each. */
  load(count, areLost = false) {
    const client = this.connect(1, "cpg");
    this.request(1, client, encodeCpgRequest({ op: "join", group: "a", pid: 1, flags: 0 }));
    this.run(500);
    this.sent = [];
    this.loses = ({ kind }) => areLost && kind === "mcast";
    const message = encodeCpgRequest({ op: "multicast", data: new Uint8Array(1200) });
    for (let n = 0; n < count; n++) this.request(1, client, message);
    return this;
  }

  get votes() {
    const request = encodeVotequorumRequest({ op: "get-info", nodeId: 1 });
    return decodeVotequorumInfo(this.request(1, this.connect(1, "votequorum"), request));
  }

  get isQuorate() {
    return this.nodes.get(1).core.votes.isQuorate;
  }
}

/** @param absent nodes of the nodelist that are not started */
function shows(entry, look, [withIt, withoutIt], { nodes = 3, absent = [], more = {} } = {}) {
  test(entry, () => {
    const [, section, line] = /^([\w.]*)\.(.*)$/.exec(entry);
    const ids = Array.from({ length: nodes }, (_, n) => n + 1);
    const seen = [line, ""].map((given) => {
      const of = (name) => `${more[name] ?? ""}\n${name === section ? given : ""}\n}\n`;
      const own = (id) => (id === 1 ? of("nodelist.node") : "}\n");
      const listed = ids.map((id) => `node {\nnodeid: ${id}\nring0_addr: 10.0.0.${id}\n${own(id)}`);
      const ring = new Ring(
        1,
        ids,
        `totem {\nversion: 2\ntransport: udp\ninterface {\nbindnetaddr: 10.0.0.0\n}\n${of("totem")}
        ${more.nodelist ?? `nodelist {\n${listed.join("")}}`}
        quorum {\nprovider: corosync_votequorum\n${of("quorum")}system {\n${of("system")}
        service {\nname: pacemaker\n${of("service")}`,
      );
      for (const id of ids) if (!absent.includes(id)) ring.start(id);
      return look(ring.after(3000));
    });
    expect(seen).toEqual([withIt, withoutIt]);
  });
}

const FAILED = "A processor failed";
const untilFailed = (ring) => ring.without(3).untilLogged(FAILED);
const count = (ms, kind) => (ring) => ring.watch(ms, kind).length;
/** Returns how many tenths of a second pass until a lost token is first repeated. Later repetitions come sooner. */
function untilRepeated(ring) {
  const sent = ring.after(5000).without(2).collect(2400, "orf-token");
  const first = sent.findIndex(
    ({ at }, index) => sent[index + 1]?.at - at <= 30 && at > ring.now - 2400,
  );
  return Math.round((sent[first].at - sent[first - 1].at) / 100);
}
/** Returns the most messages that node 1 has sent at one visit of the token. */
function burst(ring) {
  const sent = ring.load(100).collect(500, "mcast");
  return Math.max(...[...Map.groupBy(sent, ({ at }) => at).values()].map(({ length }) => length));
}
/** Nobody receives the next message of node 1. */
const deaf = (ring) => ring.load(1, true);

shows("totem.token: 7000", untilFailed, [7, 3]);
shows("totem.token_coefficient: 4000", untilFailed, [6, 3]);
shows("totem.token_warning: 30", (r) => r.without(3).untilLogged("Token has not been"), [1, 2]);
shows("totem.token_retransmit: 200", untilRepeated, [2, 9]);
shows("totem.token_retransmits_before_loss_const: 18", untilRepeated, [2, 9]);
shows("totem.consensus: 9000", (r) => r.without(3).untilLogged("A new membership"), [12, 8]);
shows("totem.join: 500", (r) => r.without(3).after(4000).watch(2000, "join").length, [4, 40]);
shows("totem.merge: 2000", count(8000, "merge-detect"), [4, 11]);
shows("totem.hold: 100", count(4000, "orf-token"), [39, 6]);
shows("totem.seqno_unchanged_const: 1000000", (r) => count(2000, "orf-token")(r) > 50, [
  true,
  false,
]);
shows("totem.max_messages: 5", burst, [5, 17]);
shows("totem.window_size: 9", burst, [8, 17]);
shows("totem.netmtu: 600", (r) => r.load(2).collect(500, "mcast")[0].bytes <= 600, [true, false]);
shows("totem.fail_recv_const: 10", (r) => deaf(r).untilLogged("FAILED TO RECEIVE", 2) < 20, [
  true,
  false,
]);
shows(
  "totem.miss_count_const: 12",
  (r) =>
    deaf(r)
      .collect(1000, "orf-token", 2)
      .findIndex(({ entries }) => entries.length > 0),
  [11, 4],
);
shows(
  "totem.cancel_token_hold_on_retransmit: yes",
  (ring) => deaf(ring).after(200).watch(200, "orf-token").length > 50,
  [true, false],
);
shows(
  "totem.send_join: 400",
  (ring) => {
    ring.without(3).untilLogged(FAILED);
    const isLate = ring.watch(100, "join").length === 0;
    return [isLate, ring.after(6000).votes.totalVotes];
  },
  [
    [true, 2],
    [false, 2],
  ],
);

const quorate = (ring) => ring.isQuorate;
const loses =
  (...ids) =>
  (ring) =>
    ring.without(...ids).after(9000).isQuorate;
const expected = (ring) => ring.votes.expectedVotes;
const total = (ring) => ring.votes.totalVotes;
shows("quorum.expected_votes: 7", quorate, [false, true]);
shows("quorum.votes: 2", total, [6, 3], { more: { nodelist: "", quorum: "expected_votes: 6" } });
shows("nodelist.node.quorum_votes: 3", loses(2, 3), [true, false]);
shows("quorum.two_node: 1", loses(2), [true, false], { nodes: 2 });
shows("quorum.wait_for_all: 1", quorate, [false, true], { absent: [3] });
shows("quorum.auto_tie_breaker: 1", loses(2), [true, false], { nodes: 2 });
shows("quorum.auto_tie_breaker_node: highest", loses(2), [false, true], {
  nodes: 2,
  more: { quorum: "auto_tie_breaker: 1" },
});
shows("quorum.last_man_standing: 1", (r) => expected(r.without(3).after(20_000)), [2, 3]);
shows(
  "quorum.last_man_standing_window: 1000",
  (r) => expected(r.without(3).after(11_000)),
  [2, 3],
  {
    more: { quorum: "last_man_standing: 1" },
  },
);
const FEWER = { more: { quorum: "expected_votes: 2" } };
shows(
  "quorum.allow_downscale: 1",
  (ring) => {
    ring.post(3, { kind: "terminate", reason: "signal" });
    return expected(ring.after(2000));
  },
  [2, 3],
  // With `ver: 0`, corosync would wait for the end of a manager that does not exist here.
  { more: { ...FEWER.more, service: "ver: 1" } },
);
shows(
  "quorum.expected_votes_tracking: 1",
  (ring) => {
    ring.without(1, 2, 3).start(1);
    return expected(ring.after(2000));
  },
  [3, 2],
  FEWER,
);
shows("system.state_dir: /srv/ring", (r) => [...r.nodes.get(1).disk.keys()], [
  ["/srv/ring/ringid_1"],
  ["/var/lib/corosync/ringid_1"],
]);
shows("service.ver: 1", (r) => r.nodes.get(1).started, [[], ["start-process pacemakerd"]]);

test("quorum.device.votes are expected as well", () => {
  const listed = [1, 2]
    .map((id) => `node {\nnodeid: ${id}\nring0_addr: 10.0.0.${id}\n}\n`)
    .join("");
  const ring = new Ring(
    1,
    [1],
    `totem {\nversion: 2\n}\nnodelist {\n${listed}}
    quorum {\nprovider: corosync_votequorum\ndevice {\nmodel: net\nvotes: 5\n}\n}\n`,
  );
  ring.start(1);
  expect(expected(ring.after(1000))).toBe(7);
});
