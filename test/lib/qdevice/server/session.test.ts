/** Each request to the server of quorum devices, its limits, and when it decides again (lib/qdevice/PROTOCOL.md). */
import { expect, test } from "bun:test";
import { encodeQnetd, QnetdError, supported } from "../../../../lib/wire/qnetd.ts";
import { nodesOf, Scene } from "./scene.ts";

const ringId = { rep: 6, seq: 9 };
const PREINIT = { type: "preinit", clusterName: "lab" };
const TLS = { type: "start-tls" };
const INIT = {
  type: "init",
  nodeId: 6,
  algorithm: "ffsplit",
  heartbeatMs: 8000,
  tieBreaker: "lowest",
  ringId,
};
const ASK = { type: "ask-for-vote" };
const ready = (more = {}) => [PREINIT, { ...INIT, ...more }];
const list = (listType, ids, more = {}) => ({
  type: "node-list",
  listType,
  nodes: nodesOf(ids),
  ...more,
});
const ring = (ids, more = {}) => list("membership", ids, { ringId, ...more });
const upTo = (length) => Array.from({ length }, (_, at) => at + 1);
const encrypted = (commonName) => ({ kind: "client-encrypted", client: 6, commonName });

/** Node 6 connects and takes these steps. Only what the last one causes is kept. */
function after(steps, options = {}): Scene {
  const scene = new Scene(options);
  scene.connect(6);
  for (const step of steps) {
    scene.receive(6);
    scene.effects.length = 0;
    if ("kind" in step) scene.step(step);
    else scene.ask(6, { ...step, seq: 40 });
  }
  return scene;
}

test.each([
  ["a second preinit", "unexpectedMessage", [PREINIT, PREINIT], {}],
  ["a second init", "unexpectedMessage", [...ready(), INIT], {}],
  ["TLS before preinit", "preinitRequired", [TLS], { tls: "yes" }],
  ["TLS that is not offered", "unexpectedMessage", [PREINIT, TLS], {}],
  ["TLS after init", "unexpectedMessage", [...ready(), TLS], { tls: "yes" }],
  ["TLS within TLS", "unexpectedMessage", [PREINIT, TLS, encrypted("lab"), TLS], { tls: "yes" }],
  ["init without offered TLS", "none", ready(), { tls: "yes" }],
  ["init without required TLS", "tlsRequired", ready(), { tls: "required" }],
  [
    "init without a certificate that is not needed",
    "none",
    [PREINIT, TLS, encrypted(undefined), INIT],
    { tls: "required", needsClientCertificate: false },
  ],
  ["a request after a refused init", "initRequired", [...ready({ heartbeatMs: 1 }), ASK], {}],
  ...["nodeId", "algorithm", "heartbeatMs", "tieBreaker", "ringId"].map((name) => [
    `init without ${name}`,
    "optionMissing",
    ready({ [name]: undefined }),
    {},
  ]),
  ...[
    [999, "invalidHeartbeat"],
    [1000, "none"],
    [120_000, "none"],
    [120_001, "invalidHeartbeat"],
  ].flatMap(([heartbeatMs, error]) => [
    [`a heartbeat of ${heartbeatMs}`, error, ready({ heartbeatMs }), {}],
    [
      `a new heartbeat of ${heartbeatMs}`,
      error,
      [...ready(), { type: "set-option", heartbeatMs }],
      {},
    ],
  ]),
  ...[
    [[6], "unsupportedAlgorithm"],
    [[6, 7], "none"],
    [[6, 7, 8], "unsupportedAlgorithm"],
  ].map(([ids, error]) => [
    `2nodelms with ${ids}`,
    error,
    [...ready({ algorithm: "2nodelms" }), list("initial", ids)],
    {},
  ]),
])("%s gets the error %s", (_, name, steps, options) => {
  expect(
    after(steps, options)
      .receive(6)
      .map(({ seq, error = 0 }) => [seq, error]),
  ).toEqual([[40, QnetdError[name]]]);
});

test.each([
  ["a list without a type", "optionMissing", list(undefined, [6])],
  ["members without a ring", "optionMissing", list("membership", [6])],
  ["members without the sender", "invalidMembershipList", ring([7])],
  ["a member twice", "invalidMembershipList", ring([6, 6])],
  ["a nodelist without the sender", "invalidConfigList", list("changed", [7])],
  ["385 nodes", "invalidConfigList", list("initial", upTo(385))],
  ["asking for the vote with ffsplit", "notForAlgorithm", ASK],
  ["heuristics without a result", "optionMissing", { type: "heuristics-change" }],
])("in a session, %s gets %s", (_, name, message) => {
  expect(after([...ready(), message]).receive(6)).toEqual([
    { type: "server-error", seq: 40, error: QnetdError[name] },
  ]);
});

const FAIL = { type: "heuristics-change", heuristics: "fail" };
const PAIR = list("initial", [6, 7]);

test.each([
  ["ffsplit", "384 nodes", [list("initial", upTo(384))], ["ask-later"]],
  ["ffsplit", "half of the nodes", [PAIR, ring([6])], ["wait", "ack"]],
  ["ffsplit", "a third node", [PAIR, ring([6]), list("changed", [6, 7, 8])], ["no-change", "nack"]],
  ["ffsplit", "quorum", [PAIR, ring([6]), list("quorum", [7])], ["no-change"]],
  ["ffsplit", "heuristics", [PAIR, ring([6]), FAIL], ["no-change", "ack"]],
  ["lms", "heuristics", [PAIR, ring([6]), FAIL], ["no-change"]],
  ["lms", "an early question", [ASK], ["wait"]],
  ["lms", "a later question", [ring([6]), ASK], ["ack"]],
  ["test", "an early question", [ASK], ["ack"]],
  ["test", "a ring", [ring([6])], ["ack", "ack"]],
])("%s answers %s", (algorithm, _, steps, votes) => {
  const answers = after([...ready({ algorithm }), ...steps]).receive(6);
  expect(answers).toMatchObject(votes.map((vote) => ({ vote, ringId })));
  const { type, listType, heuristics } = steps.at(-1);
  expect(answers[0]).toEqual({
    type: `${type}-reply`,
    seq: 40,
    listType,
    heuristics,
    vote: votes[0],
    ringId,
  });
});

const ACCEPTED = {
  error: 0,
  maxRequestBytes: 500,
  maxReplyBytes: 32_768,
  algorithms: supported.algorithms,
};

test.each([
  ["preinit-reply", [PREINIT], { tls: "yes", needsClientCertificate: true }],
  ["init-reply", ready({ messages: [0] }), { ...ACCEPTED, messages: supported.messages }],
  ["init-reply", ready({ options: [0] }), { ...ACCEPTED, options: supported.options }],
  ["echo-reply", [...ready(), { type: "echo-request" }], {}],
  [
    "set-option-reply",
    [...ready(), { type: "set-option", heartbeatMs: 2000 }],
    { heartbeatMs: 2000 },
  ],
  [
    "server-error",
    [{ ...PREINIT, clusterName: "x".repeat(500) }],
    { seq: undefined, error: QnetdError.tooLong },
  ],
  [
    "server-error",
    [{ kind: "client-data", client: 6, data: encodeQnetd(PREINIT) }],
    { seq: undefined, error: QnetdError.optionMissing },
  ],
])("the content of %s (%#)", (type, steps, content) => {
  expect(after(steps, { tls: "yes", maxRequestBytes: 500 }).receive(6)).toEqual([
    { type, seq: 40, ...content },
  ]);
});

test.each([
  ["connecting", [], {}, [30_000]],
  ["preinit", [PREINIT], {}, []],
  ["an echo", [...ready(), { type: "echo-request" }], {}, [12_000]],
  ["a new heartbeat", [...ready(), { type: "set-option", heartbeatMs: 2000 }], {}, [3000]],
  ["init with dpd_enabled=off", ready(), { silentHeartbeats: 0 }, ["cancel-timer"]],
  ["leaving", [{ kind: "client-gone", client: 6 }], {}, ["cancel-timer"]],
])("the time that a client gets by %s", (_, steps, options, times) => {
  const timers = after(steps, options).effects.filter(({ name }) => name === "silence.6");
  expect(timers.map(({ kind, delayMs }) => delayMs ?? kind)).toEqual(times);
});

test("bytes after start-tls belong to the handshake, which begins once", () => {
  const scene = after([PREINIT], { tls: "yes" });
  const unread = encodeQnetd({ ...INIT, seq: 3 });
  scene.send(6, Uint8Array.of(...encodeQnetd({ ...TLS, seq: 2 }), ...unread));
  expect(scene.ask(6, INIT).error).toBe(0);
  expect(scene.effects.filter(({ kind }) => kind === "start-tls")).toEqual([
    { kind: "start-tls", client: 6, unread },
  ]);
});

test("a node with another cluster's certificate gets no answer", () => {
  const scene = after([PREINIT, TLS, encrypted("other"), INIT], { tls: "yes" });
  expect([scene.receive(6), scene.server.counts]).toEqual([[], { clients: 0, clusters: 0 }]);
});

test.each([
  [1, 1, [101]],
  [3, 2, []],
  [3, 3, [103]],
  [0, 256, []],
  [0, 257, [101]],
])("with a limit of %d, a node and %d new connections, %j must go", (maxClients, count, gone) => {
  const scene = after(ready(), { maxClients });
  for (const id of upTo(count)) scene.connect(100 + id);
  expect([[...scene.gone], scene.server.counts.clients]).toEqual([gone, 1 + count - gone.length]);
});

test("the first decision is put off for the rest of the quiet time", () => {
  const scene = after(ready(), { quietUntil: 15_000 });
  scene.now = 14_999;
  expect(scene.ask(6, ring([6])).vote).toBe("wait");
  expect(scene.effects.find(({ name }) => name === "quiet").delayMs).toBe(1);
});

/** Node 7 has the vote alone. Then node 6 connects from a ring of its own. */
function rivals(options = {}): Scene {
  const scene = new Scene(options);
  for (const rep of [7, 6])
    scene.join(rep, "ffsplit", [6, 7], { id: { rep, seq: 9 }, members: [rep] });
  return scene;
}

const confirm = (scene, node, seq) => scene.ask(node, { type: "vote-info-reply", seq });
const decisions = (scene, node) =>
  scene.receive(node).flatMap(({ type, vote }) => (type === "vote-info" ? vote : []));

test.each([
  ["the loser confirms twice", (scene) => [confirm(scene, 7, 2), confirm(scene, 7, 2)], ["ack"]],
  ["the loser confirms an earlier vote", (scene) => confirm(scene, 7, 1), []],
  ["the winner confirms", (scene) => confirm(scene, 6, 2), []],
  ["the loser disconnects", (scene) => scene.close(7), ["ack"]],
  ["the loser is silent", (scene) => scene.timer("silence.7"), ["ack"]],
  [
    "rings have come to contradict each other",
    (scene) => [scene.ask(6, ring([6, 7])), confirm(scene, 7, 2)],
    [],
  ],
  ["its heuristics fail", (scene) => scene.ask(6, FAIL), ["nack"]],
  [
    "they fail for a new ring",
    (scene) => [
      scene.ask(6, { ...FAIL, heuristics: "pass" }),
      scene.ask(6, ring([6], { heuristics: "fail" })),
    ],
    ["nack"],
  ],
])("what the winner of a tie hears if %s", (_, happen, votes) => {
  const scene = rivals();
  happen(scene);
  expect(decisions(scene, 6)).toEqual(votes);
});

test("the active half keeps the vote, also after a time in which nobody had it; each new decision is logged", () => {
  const scene = rivals({ keepActivePartition: true });
  const settle = (ids) => {
    for (const node of [6, 7]) scene.ask(node, list("changed", ids));
    for (const node of [6, 7])
      confirm(scene, node, scene.receive(node).findLast(({ type }) => type === "vote-info")?.seq);
  };
  for (const ids of [
    [6, 7],
    [6, 7],
    [6, 7, 8],
    [6, 7],
  ])
    settle(ids);
  for (const node of [6, 7]) scene.ask(node, ring([6, 7]));
  const kept = "node 7 with the vote, node 6 without: they already had it";
  expect(scene.effects.flatMap(({ level, text }) => (level === "notice" ? text : []))).toEqual(
    [
      "node 7 with the vote: no other half is connected",
      kept,
      "nobody has the vote: no part has half of the nodes",
      kept,
      "nodes 6 and 7 with the vote: they are more than half of the nodes",
    ].map((text) => `Cluster lab: ${text}`),
  );
});
