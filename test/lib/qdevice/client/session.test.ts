/** The rarer turns of a node's session with its quorum device, and their time limits (lib/qdevice/PROTOCOL.md). */
import { expect, test } from "bun:test";
import { encodeQnetd, QnetdError, supported } from "../../../../lib/wire/qnetd.ts";
import { FIRST, NET, Scene, SECOND, settingsOf } from "./scene.ts";

const ANSWERED = { kind: "poll-answered" };
const GONE = { kind: "server-gone", reason: "reset" };
const SPLIT = { kind: "ring", ringId: SECOND, members: [6] };
const QUORUM = { kind: "ring-quorum", quorate: true, nodes: [{ nodeId: 6, state: "member" }] };
const timer = (name) => ({ kind: "timer", name });
const TICK = timer("tick");
const CONNECTED = { kind: "server-connected" };
const START = [{ kind: "start" }, CONNECTED];
const PREINIT = { type: "preinit-reply", seq: 1, tls: "no" };
const INIT = { type: "init-reply", seq: 2, error: 0 };
const vote = (vote, seq, ringId = FIRST, type = "vote-info") => ({ type, seq, vote, ringId });
const echo = (seq) => ({ type: "echo-reply", seq });
const done = (run, result) => ({ kind: "heuristics-done", run, result });
const net = (entry) => `net {\n host: qnetd\n ${entry}\n }`;
const reload = (device, more = {}) => ({
  kind: "configure",
  settings: { ...settingsOf(device), ...more },
});
/** Opens a second session, whose first request has this number. */
const again = (seq) => [timer("retry"), CONNECTED, { ...PREINIT, seq }, { ...INIT, seq: seq + 1 }];

/** A step is a time, a message of the server or an event. Earlier effects are forgotten. */
function play(scene: Scene, steps): Scene {
  scene.did();
  for (const step of steps) {
    if (typeof step === "number") scene.now = step;
    else if ("type" in step) scene.serve(step);
    else scene.post(step);
  }
  return scene;
}

const voting = () => play(new Scene().connect(), [vote("ack", 1), ANSWERED]);
const told = (scene) =>
  scene
    .sent()
    .map(({ type, listType, heuristics }) => [listType ?? type, heuristics].join(" ").trim());
const logged = ({ effects }) =>
  effects.flatMap(({ kind, level, text }) =>
    kind === "log" && level !== "debug" ? `${level}: ${text}` : [],
  );

test.each([
  ["an echo within a fifth of the timeout renews it", [100, TICK, 2100, echo(2)], ["vote 9"]],
  ["a later one does not", [100, TICK, 2101, echo(2)], []],
  ["nor does an old one", [TICK, echo(1)], []],
  ["nor one that nobody has asked for", [echo(1)], []],
  ["the server can be silent for less than a heartbeat", [100, TICK, 8099, TICK], []],
  ["but not for a whole one", [100, TICK, 8100, TICK], ["none 9"]],
  [
    "corosync can be silent for half the timeout",
    [100, TICK, echo(2), 5100, TICK, ANSWERED],
    ["vote 9"],
  ],
  ["but not longer", [100, TICK, echo(2), 5101, TICK, ANSWERED, ANSWERED], ["vote 9", "none 9"]],
  [
    "without a server, a new ring gets its answer at once",
    [GONE, ANSWERED, SPLIT],
    ["none 9", "none 13"],
  ],
  [
    "a vote before the next session has begun is ignored",
    [GONE, ANSWERED, timer("retry"), vote("ack", 2)],
    ["none 9"],
  ],
  [
    "its loss reaches corosync even if a new ring is undecided",
    [TICK, echo(2), vote("nack", 2), SPLIT, ANSWERED],
    ["vote 9", "none 13"],
  ],
  [
    "after its loss, a new ring waits for the decision",
    [vote("nack", 2), ANSWERED, SPLIT, TICK, echo(2)],
    ["none 9"],
  ],
  ["and so does a new session", [GONE, ANSWERED, ...again(6), echo(1)], ["none 9"]],
  [
    "whose echoes begin at 1",
    [GONE, ANSWERED, ...again(6), vote("ack", 1), ANSWERED, echo(1)],
    ["none 9", "vote 9", "vote 9"],
  ],
  ["a refusal for another ring is ignored", [vote("nack", 2, SECOND)], []],
  ...["wait", "no-change", "ask-later"].map((word) => [
    `${word} is no decision`,
    [vote(word, 2)],
    [],
  ]),
  ...["node-list-reply", "ask-for-vote-reply", "heuristics-change-reply"].map((type) => [
    `${type} can take it`,
    [vote("nack", 2, FIRST, type)],
    ["none 9"],
  ]),
])("a node has the vote: %s", (_, steps, polls) => {
  expect(play(voting(), steps).polls()).toEqual(polls);
});

test.each([
  [30_000, []],
  [30_001, ["none 9"]],
])("after %d ms without a decision, corosync hears %j", (ms, polls) => {
  expect(play(new Scene().connect(), [ms, TICK, echo(2), ANSWERED, TICK, echo(3)]).polls()).toEqual(
    polls,
  );
});

test.each([
  ["an old ring at once", [vote("nack", 2, SECOND)], [2]],
  [
    "no reply",
    [
      vote("nack", 2, FIRST, "node-list-reply"),
      ANSWERED,
      vote("wait", 3, FIRST, "node-list-reply"),
    ],
    [],
  ],
  ["only what the answered poll contained", [vote("ack", 2), vote("nack", 3), ANSWERED], [2]],
  [
    "all that has piled up, once",
    [vote("ack", 2), vote("nack", 3), vote("nack", 4), ANSWERED, ANSWERED, ANSWERED],
    [2, 3, 4],
  ],
  [
    "nothing of a session that has ended",
    [vote("ack", 2), vote("nack", 3), GONE, ANSWERED, ANSWERED],
    [],
  ],
])("a node confirms %s", (_, steps, numbers) => {
  expect(play(voting(), steps).sent()).toEqual(
    numbers.map((seq) => ({ type: "vote-info-reply", seq })),
  );
});

const refusal = (name, why, retryMs = 10_000) => [
  `the server has refused this node: ${why}`,
  { type: "server-error", error: QnetdError[name] },
  retryMs,
];
/** Nodes take turns; this is the delay of node 6. */
const TURN_MS = 382;

test.each([
  ["reset", GONE, 1000],
  [
    "the server sent a message that cannot be read",
    { kind: "server-data", data: Uint8Array.of(0, 99, 0, 0, 0, 0) },
    10_000,
  ],
  refusal("duplicateNodeId", "a node with this id is still connected", 1000),
  refusal("tlsRequired", "it requires TLS"),
  refusal("algorithmDiffers", "the algorithm differs from that of other nodes"),
  refusal("tieBreakerDiffers", "the tie breaker differs from that of other nodes"),
  refusal("cannotDecode", "error 9"),
  ...[
    "host: other",
    "port: 1",
    "tls: off",
    "force_ip_version: 4",
    "algorithm: lms",
    "keep_active_partition_tie_breaker: off",
  ].map((entry) => ["corosync.conf has changed", reload(net(entry)), 0]),
])("the vote ends with the session (%#): %s", (reason, step, retryMs) => {
  const scene = play(voting(), [step, step, GONE]);
  expect(logged(scene)).toEqual([
    `warning: This node has lost the vote of the quorum device: no contact with qnetd (${reason})`,
  ]);
  expect(scene.effects.filter(({ kind }) => kind === "disconnect")).toHaveLength(
    step === GONE ? 0 : 1,
  );
  expect([scene.polls(), scene.timers.get("retry")]).toEqual([["none 9"], retryMs + TURN_MS]);
});

const HALF = { kind: "server-data", data: encodeQnetd(PREINIT).subarray(0, 8) };
const JOINED = ["init", "initial", "echo-request"];

test.each([
  ["a reply to another preinit", [{ ...PREINIT, seq: 7 }], [], "connect"],
  ["a second reply to preinit", [PREINIT, { ...PREINIT, seq: 2 }], ["init"], "connect"],
  ["a reply to another init", [PREINIT, { ...INIT, seq: 7 }], ["init"], "connect"],
  ["a reply before init", [{ ...INIT, seq: 1 }], [], "connect"],
  ["a refusal", [PREINIT, { ...INIT, error: QnetdError.algorithmDiffers }], ["init"], "retry"],
  ["a server without options", [PREINIT, INIT], JOINED, ""],
  [
    "TLS",
    [{ ...PREINIT, tls: "yes" }, { kind: "server-encrypted" }],
    ["start-tls", "init"],
    "connect",
  ],
  [
    "half a message of the last connection",
    [HALF, GONE, ...again(2)],
    ["preinit", ...JOINED],
    "retry",
  ],
  [
    "early news",
    [SPLIT, QUORUM, reload(NET, { configured: [6] }), PREINIT, INIT],
    [...JOINED, "membership", "quorum"],
    "",
  ],
])("what a node sends after preinit and %s", (_, steps, messages, timers) => {
  const scene = play(play(new Scene(NET, true), START), steps);
  expect([told(scene), [...scene.timers.keys()].filter((name) => name !== "tick").join()]).toEqual([
    messages,
    timers,
  ]);
});

test("a node with lms names its cluster, ring, nodes and quorum, and each change once", () => {
  const lms = net("algorithm: lms");
  const grown = reload(lms, { configured: [6, 7, 8] });
  const steps = [
    SPLIT,
    ...START,
    PREINIT,
    { ...INIT, options: supported.options },
    { ...QUORUM, quorate: false },
    grown,
    grown,
    SPLIT,
  ];
  const list = (seq, listType, ids) => ({
    seq,
    listType,
    nodes: ids.map((nodeId) => ({ nodeId })),
  });
  expect(play(new Scene(lms), steps).sent()).toMatchObject([
    { clusterName: "lab" },
    { ringId: SECOND, messages: supported.messages, options: supported.options },
    list(3, "initial", [6, 7]),
    { type: "echo-request" },
    list(4, "membership", [6]),
    { ...list(5, "quorum", [6]), quorate: false },
    list(6, "changed", [6, 7, 8]),
    list(7, "membership", [6]),
  ]);
});

const HEURISTICS = `${NET}\n heuristics {\n mode: on\n exec_a: /bin/true\n }`;
const DUE = timer("heuristics");
const FAILS = "error: Heuristics result changed from Pass to Fail";
const PASSES = "notice: Heuristics result changed from Fail to Pass";

test.each([
  ["the same result is no news", [DUE, done(2, "pass")], [], []],
  [
    "each change is",
    [DUE, done(2, "fail"), DUE, done(3, "pass")],
    ["heuristics-change fail", "heuristics-change pass"],
    [FAILS, PASSES],
  ],
  [
    "quorum follows the ring",
    [SPLIT, QUORUM, done(2, "fail")],
    ["membership fail", "quorum"],
    [FAILS],
  ],
  ["but waits for no regular run", [DUE, QUORUM], ["quorum"], []],
  [
    "a new ring outdates a run",
    [DUE, SPLIT, done(2, "fail"), done(3, "pass")],
    ["membership pass"],
    [],
  ],
  ["the interval does not", [SPLIT, DUE, done(2, "pass")], ["membership pass"], []],
  [
    "a ring's result replaces a regular one",
    [DUE, done(2, "pass"), SPLIT, done(3, "fail"), DUE, done(4, "fail")],
    ["membership fail"],
    [FAILS],
  ],
  [
    "without commands, a ring is reported at once",
    [reload(HEURISTICS.replace(/exec.*/, "")), SPLIT],
    ["membership"],
    [],
  ],
])("after heuristics have passed, %s", (_, steps, messages, lines) => {
  const scene = play(new Scene(HEURISTICS).connect(), [done(1, "pass")]);
  expect(logged(scene)).toEqual([]);
  expect([logged(play(scene, steps)), told(scene)]).toEqual([lines, messages]);
});

test("heuristics end with the session", () => {
  const scene = play(new Scene(HEURISTICS).connect(), [
    done(1, "pass"),
    SPLIT,
    GONE,
    done(2, "fail"),
  ]);
  expect([...scene.timers.keys()]).toEqual(["tick", "retry"]);
});

test("the log stresses each change of the vote, and repeats no reason until a session has begun", () => {
  const decisions = ["nack", "ack", "ack", "nack"].map((word, seq) => vote(word, seq));
  const what = "the vote of the quorum device in ring 6.9";
  const why = "qnetd has given it to other nodes, or to nobody";
  const gone = "warning: No vote: no contact with qnetd (reset)";
  expect(
    logged(
      play(new Scene().connect(), [...decisions, GONE, timer("retry"), GONE, ...again(6), GONE]),
    ),
  ).toEqual([
    `info: This node does not get ${what}: ${why}`,
    `notice: This node has ${what}`,
    `info: This node has ${what}`,
    `warning: This node has lost ${what}: ${why}`,
    gone,
    "info: Connected to qnetd",
    gone,
  ]);
});
