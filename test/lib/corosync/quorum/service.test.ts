/** What clients get from the services quorum and votequorum (lib/corosync/SERVICES.md). */
import { expect, test } from "bun:test";
import { request } from "../../../../lib/wire/fields.ts";
import { messageId } from "../../../../lib/wire/ipc/header.ts";
import {
  decodeQuorumEvent,
  decodeQuorumNumber,
  encodeQuorumRequest,
} from "../../../../lib/wire/ipc/services-quorum.ts";
import {
  decodeVotequorumEvent,
  VotequorumFlag,
} from "../../../../lib/wire/ipc/services-votequorum.ts";
import { NodeInfoFlag } from "../../../../lib/wire/votequorum.ts";
import { DEVICE, resultOf, VotingNode } from "./voting-node.ts";

const REFUSED = "invalidParameter";
const GONE = { kind: "client-gone", client: 5 };
const flagsOf = ({ flags }) =>
  Object.keys(VotequorumFlag).filter((name) => flags & VotequorumFlag[name]);
const askQuorum = (node, op, more = {}) =>
  node.services.quorumStep({
    kind: "client-request",
    client: 5,
    message: encodeQuorumRequest({ op, ...more }),
  });
const read = (effects) =>
  effects.map(({ kind, message }) =>
    kind === "respond" ? resultOf(message) : decodeQuorumEvent(message),
  );

test.each([
  [0, 0, REFUSED, 5],
  [1, 1, "ok", 1],
  [2, 1, REFUSED, 5],
  [2, 2, "ok", 2],
  [2, 9, "ok", 9],
  [3, 2, REFUSED, 5],
  [3, 3, "ok", 3],
  [3, 5, "ok", 5],
  [3, 6, REFUSED, 5],
])("with %d of 5 votes, expecting %d is %s", (present, votes, result, expected) => {
  const node = new VotingNode({ votes: present, expectedVotes: 5 })
    .form()
    .ask("set-expected", { votes });
  expect([node.results, node.info().expectedVotes]).toEqual([[result], expected]);
});

test.each([
  [2, 0, REFUSED, 1, 2],
  [2, 1, "ok", 1, 2],
  [2, 6, "ok", 6, 7],
  [3, 0, "ok", 0, 2],
  [3, 6, "ok", 6, 2],
  [4, 1, "nameNotFound", undefined, 2],
])(
  "after the loss of node 3, giving node %d %d votes is %s",
  (nodeId, votes, result, own, total) => {
    const node = new VotingNode().form(2, 3).form(2).ask("set-votes", { nodeId, votes });
    expect([node.results, node.info(nodeId)?.votes, node.info().totalVotes]).toEqual([
      [result],
      own,
      total,
    ]);
  },
);

test.each(["twoNode", "waitForAll", "lastManStanding", "autoTieBreaker", "allowDownscale"])(
  "the option %s has a flag of its own",
  (name) => {
    expect(flagsOf(new VotingNode({ [name]: true }).info())).toEqual([name]);
    expect(flagsOf(new VotingNode({ [name]: true }).form(2, 3).info()).sort()).toEqual(
      [name, "quorate"].sort(),
    );
  },
);

test("a reload without wait_for_all clears its flag on a node that still lacks quorum", () => {
  const node = new VotingNode({ waitForAll: true }).form().fromNow().reload({ waitForAll: false });
  expect([flagsOf(node.info()), node.sent[0].flags]).toEqual([[], NodeInfoFlag.first]);
});

test.each([
  ["deviceRegistered", 2],
  ["deviceAlive", 2],
  ["deviceCastsVote", 4],
  ["deviceMasterWins", 2],
])("another node with %s is shown with that flag and %d votes in total", (name, total) => {
  const node = new VotingNode({ expectedVotes: 9, device: { ...DEVICE, votes: 2 } }).form(2);
  const info = node
    .ask("register-device")
    .poll(true)
    .hear(2, { flags: NodeInfoFlag[name] })
    .info(2);
  expect([flagsOf(info), info.totalVotes]).toEqual([[name], total]);
});

test("each node is shown with its own votes and state, and node 0 is this one", () => {
  const node = new VotingNode({ expectedVotes: 9, expectedVotesTracking: true })
    .form(2, 3, 4)
    .form(2, 3);
  node.hear(2, { votes: 3, expectedVotes: 11 }).hear(3, { flags: NodeInfoFlag.leaving });
  const own = {
    nodeId: 1,
    state: 1,
    votes: 1,
    expectedVotes: 9,
    highestExpected: 11,
    totalVotes: 4,
    quorum: 6,
    flags: 0,
    deviceVotes: 0,
    deviceName: "",
  };
  expect([0, 2, 3, 4].map((id) => node.info(id))).toEqual([
    own,
    { ...own, nodeId: 2, votes: 3, expectedVotes: 11 },
    { ...own, nodeId: 3, state: 3 },
    { ...own, nodeId: 4, state: 2 },
  ]);
  expect(node.ask("get-info", { nodeId: 5 }).results).toEqual(["notExist"]);
});

test.each([
  ["get-quorate", [], 0],
  ["get-quorate", [2], 1],
  ["get-type", [], 1],
  ["get-type-of-model", [], 1],
])("%s in a ring with %j gives %d", (op, others, value) => {
  const [{ message }] = askQuorum(new VotingNode().form(...others), op, { model: 1 });
  expect(decodeQuorumNumber(message)).toEqual({ error: 1, value });
});

const TRACKS = [
  [0, false, false],
  [1, true, false],
  [2, true, true],
  [4, false, true],
];

test.each(TRACKS)(
  "a track of quorum with flags %d gets the state: %p, changes: %p",
  (flags, hasState, hasChanges) => {
    const node = new VotingNode().form(2);
    const state = {
      event: "quorum",
      model: 0,
      quorate: true,
      ringId: { rep: 0, seq: 4 },
      members: [1, 2],
    };
    const first = hasState ? [state] : [];
    expect(read(askQuorum(node, "track", { flags }))).toEqual([...first, "ok"]);
    expect(read(askQuorum(node, "track", { flags }))).toEqual([
      ...first,
      hasChanges ? "exist" : "ok",
    ]);
    expect(read(node.step({ kind: "no-ring" }).did("send-event"))).toEqual(
      hasChanges ? [{ ...state, quorate: false, members: [1] }] : [],
    );
    expect(read(askQuorum(node, "untrack"))).toEqual(["ok"]);
    expect(node.fromNow().form(2).did("send-event")).toEqual([]);
  },
);

test.each([
  [0, "ok", 0],
  [1, "ok", 1],
  [2, REFUSED, 0],
])("choosing model %d is %s, and events have model %d", (asked, result, model) => {
  const node = new VotingNode().form(2);
  const ring = { ringId: node.ringId, members: [1, 2], joined: [], left: [] };
  const lists = (change) => (model === 1 ? [{ event: "nodes", ...change }] : []);
  expect(read(askQuorum(node, "get-type-of-model", { model: asked }))).toEqual([result]);
  expect(read(askQuorum(node, "track", { flags: 2 }))).toMatchObject([
    ...lists(ring),
    { model },
    "ok",
  ]);
  const change = { ...ring, joined: [2], left: [3] };
  expect(read(node.services.membersChanged(change))).toEqual(lists(change));
  expect(read(askQuorum(node.step(GONE), "track", { flags: 2 }))).toMatchObject([
    { model: 0 },
    "ok",
  ]);
});

test.each(TRACKS)(
  "a track of votequorum with flags %d gets the state: %p, changes: %p",
  (flags, hasState, hasChanges) => {
    const context = 77n;
    const node = new VotingNode().form(3, 2).form(2).fromNow().ask("track", { context, flags });
    const ring = { event: "nodes", context, ringId: node.ringId, members: [1, 2] };
    const nodes = [
      { nodeId: 2, state: 1 },
      { nodeId: 3, state: 2 },
      { nodeId: 1, state: 1 },
    ];
    const state = { event: "quorum", context, quorate: true, nodes };
    expect(node.effects[0].kind).toBe("respond");
    node.ask("track", { context, flags });
    expect([node.results, node.events]).toEqual([
      ["ok", hasChanges ? "exist" : "ok"],
      hasState ? [ring, state, ring, state] : [],
    ]);
    const rings = node.services
      .membersChanged(ring)
      .map(({ message }) => decodeVotequorumEvent(message));
    const changes = [
      ring,
      { event: "expected", context, expectedVotes: 4 },
      { ...state, quorate: false },
    ];
    expect([...rings, ...node.fromNow().reload({ expectedVotes: 4 }).events]).toEqual(
      hasChanges ? changes : [],
    );
    node.fromNow().ask("untrack").form();
    expect([node.results, node.events]).toEqual([[hasChanges ? "ok" : "notExist"], []]);
  },
);

test("a registered device is listed last, until the tracker has gone", () => {
  const node = new VotingNode({ device: DEVICE })
    .ask("register-device")
    .ask("track", { context: 0n, flags: 4 });
  expect(node.form().events.map(({ nodes }) => nodes)).toEqual([
    [
      { nodeId: 1, state: 1 },
      { nodeId: 0, state: 0 },
    ],
  ]);
  expect(node.step(GONE).fromNow().form().events).toEqual([]);
});

test.each([
  ["quorum", 4, 5, REFUSED],
  ["quorum", 40, 40, REFUSED],
  ["votequorum", 0, 1, REFUSED],
  ["votequorum", 40, 0, "notSupported"],
])(
  "%s answers the short or unknown request %d with response %d, %s",
  (service, id, ...expected) => {
    const { services } = new VotingNode();
    const event = { kind: "client-request", client: 5, message: request(id, 16).bytes };
    const [{ message }] =
      service === "quorum" ? services.quorumStep(event) : services.step(0, event);
    expect([messageId(message), resultOf(message)]).toEqual(expected);
  },
);

const REGISTRATION = { kind: "device-registration", isRegistered: true, name: "Qdevice" };

test.each([
  [
    "its delivery answers it once",
    (node) => node.hear(1, REGISTRATION).hear(1, REGISTRATION),
    ["ok"],
  ],
  ["that of another node does not", (node) => node.hear(2, REGISTRATION), []],
  [
    "nor does an earlier withdrawal",
    (node) => node.hear(1, { ...REGISTRATION, isRegistered: false }),
    [],
  ],
  ["a second program must try again", (node) => node.ask("register-device", {}, 6), ["tryAgain"]],
  [
    "but not after the first has gone",
    (node) => node.step(GONE).ask("register-device", {}, 6).hear(1, REGISTRATION),
    ["ok"],
  ],
  ["a program that has gone gets no answer", (node) => node.step(GONE).hear(1, REGISTRATION), []],
  [
    "other clients can go",
    (node) => node.step({ ...GONE, client: 6 }).hear(1, REGISTRATION),
    ["ok"],
  ],
  ["a poll comes too early", (node) => node.poll(true), ["notExist"]],
])("while a registration is on its way, %s", (_, happen, results) => {
  const node = new VotingNode({ device: DEVICE }).form(2);
  node.delivers = false;
  expect(happen(node.ask("register-device")).results).toEqual(results);
});

test("a restarted program takes over the registration at once, and its end withdraws the vote at once", () => {
  const node = new VotingNode({ device: DEVICE })
    .form()
    .ask("register-device")
    .step(GONE)
    .fromNow();
  node.delivers = false;
  node.ask("register-device", {}, 6).poll(true).ask("unregister-device", { name: "other" });
  expect(node.results).toEqual(["ok", "ok", REFUSED]);
  expect(flagsOf(node.info())).toEqual([
    "quorate",
    "deviceRegistered",
    "deviceAlive",
    "deviceCastsVote",
  ]);
  expect(flagsOf(node.step({ ...GONE, client: 6 }).info())).toEqual(["deviceRegistered"]);
});
