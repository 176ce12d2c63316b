/** What one node announces, and what it makes of the announcements of others and of its device (lib/corosync/quorum/VOTES.md). */
import { expect, test } from "bun:test";
import { NodeInfoFlag } from "../../../../lib/wire/votequorum.ts";
import { DEVICE, VotingNode } from "./voting-node.ts";

const {
  quorate,
  leaving,
  waitForAll,
  first,
  deviceRegistered,
  deviceAlive,
  deviceCastsVote,
  deviceMasterWins,
} = NodeInfoFlag;
const own = (flags, more = {}) => ({
  kind: "node-info",
  nodeId: 1,
  votes: 1,
  expectedVotes: 3,
  flags,
  ...more,
});
const device = (votes) => own(0, { nodeId: 0, votes, expectedVotes: 0 });
const registration = (isRegistered, name = "Qdevice") => ({
  kind: "device-registration",
  isRegistered,
  name,
});
const expecting = (value) => ({ kind: "reconfigure", nodeId: 0, value, param: 1 });
const timer = (name) => ({ kind: "timer", name });
const OLD_RING = { rep: 1, seq: 0 };

test.each([
  [
    "at the start",
    { votes: 2 },
    (node) => node.step({ kind: "start" }),
    [own(first, { votes: 2 })],
  ],
  ["alone", { waitForAll: true }, (node) => node.form(), [own(first | waitForAll), device(0)]],
  ["with another", { device: DEVICE }, (node) => node.form(2), [own(0), device(1)]],
  [
    "with quorum",
    { waitForAll: true },
    (node) => node.form(2, 3).fromNow().form(2),
    [own(quorate), device(0)],
  ],
  ["after losing it", {}, (node) => node.form(2).form().fromNow().form(), [own(0), device(0)]],
  ["when it leaves", {}, (node) => node.step({ kind: "announce-leave" }), [own(first | leaving)]],
  [
    "after a reload of votes",
    {},
    (node) => node.reload({ votes: 2 }),
    [own(first, { votes: 2 }), device(0)],
  ],
  [
    "that expects more",
    {},
    (node) => node.reload({ expectedVotes: 4 }),
    [own(first), device(0), expecting(4)],
  ],
  [
    "that expects fewer",
    {},
    (node) => node.reload({ expectedVotes: 2 }),
    [own(first, { expectedVotes: 2 }), device(0), expecting(2)],
  ],
  [
    "when a device registers",
    { device: DEVICE },
    (node) => node.ask("register-device"),
    [registration(true), device(1), own(first | deviceRegistered)],
  ],
])("what a node announces %s", (_, options, happen, messages) => {
  expect(happen(new VotingNode(options)).sent).toEqual(messages);
});

test.each([
  ["a higher number without quorum is ignored", {}, { expectedVotes: 9 }, [5, 3, false]],
  [
    "unless expected votes are tracked",
    { expectedVotesTracking: true },
    { expectedVotes: 9 },
    [5, 5, false],
  ],
  ["or the legacy rule applies", { rule: "legacy" }, { expectedVotes: 9 }, [9, 5, false]],
  ["a lower number with quorum is adopted", {}, { expectedVotes: 3, flags: quorate }, [3, 2, true]],
  [
    "but not under the legacy rule",
    { rule: "legacy" },
    { expectedVotes: 3, flags: quorate },
    [5, 3, false],
  ],
  ["more votes than expected raise the number", {}, { votes: 5 }, [6, 4, true]],
  [
    "votes in the name of another node are ignored",
    {},
    { nodeId: 3, votes: 5, expectedVotes: 9, flags: quorate },
    [5, 3, false],
  ],
  [
    "quorum ends the wait for all",
    { waitForAll: true },
    { votes: 2, flags: quorate },
    [5, 3, true],
  ],
  [
    "unless the sender waits",
    { waitForAll: true },
    { votes: 2, flags: quorate | waitForAll },
    [5, 3, false],
  ],
  [
    "all means the highest number",
    { waitForAll: true, expectedVotesTracking: true },
    { votes: 4, expectedVotes: 6 },
    [5, 4, false],
  ],
  ["master wins needs the vote", {}, { flags: deviceMasterWins }, [5, 3, false]],
  ["the vote needs master wins", {}, { flags: deviceCastsVote }, [5, 3, false]],
  ["both give quorum", {}, { flags: deviceCastsVote | deviceMasterWins }, [5, 3, true]],
  [
    "a downscale counts votes, not nodes",
    { allowDownscale: true, votes: 2 },
    { flags: leaving },
    [2, 2, true],
  ],
])("from the second of five nodes, %s", (_, options, info, expected) => {
  const node = new VotingNode({ expectedVotes: 5, ...options }).form(2).hear(2, info);
  expect([node.info().expectedVotes, node.info().quorum, node.counter.quorate]).toEqual(expected);
});

const raised = (node) => node.form(2, 3).hear(3, { expectedVotes: 5, flags: quorate });

test.each([
  [
    "before the first ring, even all votes give no quorum",
    { votes: 3 },
    (node) => node.step({ kind: "start" }),
    [3, 2, false],
  ],
  ["a quorate member raises the quorum", {}, raised, [5, 3, true]],
  ["its loss does not lower it", {}, (node) => raised(node).form(2), [3, 3, false]],
  [
    "nor does the end of a wait",
    {},
    (node) => raised(node).form(2).step({ kind: "cancel-wait-for-all" }),
    [3, 3, false],
  ],
  [
    "nor a device",
    { device: DEVICE },
    (node) => raised(node).form().ask("register-device").poll(true),
    [3, 3, false],
  ],
  ["a reload does", {}, (node) => raised(node).form(2).reload({}), [3, 2, true]],
  [
    "and so do new votes",
    {},
    (node) => raised(node).form(2).step({ kind: "set-votes", nodeId: 2, votes: 1 }),
    [3, 2, true],
  ],
  [
    "an unchanged file keeps an administrator's number",
    {},
    (node) => node.form().ask("set-expected", { votes: 1 }).reload({}),
    [1, 1, true],
  ],
  ["a new member may bring enough votes", {}, (node) => node.form(2).begin(3), [3, 2, true]],
  [
    "a node that was no member causes no downscale",
    { allowDownscale: true, configuredVotes: 1 },
    (node) => node.form().hear(2, { flags: leaving }),
    [3, 2, false],
  ],
  [
    "the tie breaker can be a node that was only seen",
    { autoTieBreaker: true, autoTieBreakerNode: "highest", expectedVotes: 4 },
    (node) => node.form(2, 4).form(2).form(2),
    [4, 3, false],
  ],
  [
    "the sudden loss of a quorum of nodes is no tie",
    { autoTieBreaker: true, expectedVotes: 4, votes: 2 },
    (node) =>
      node
        .begin(2, 3, 4)
        .hear(2)
        .hear(3)
        .hear(4, { votes: 0 })
        .step({ kind: "service-activate" })
        .form(),
    [4, 3, false],
  ],
  [
    "an administrator can lower the legacy number",
    { rule: "legacy" },
    (node) => node.form().ask("set-expected", { votes: 1 }),
    [1, 1, true],
  ],
])("%s", (_, options, happen, expected) => {
  const { counts, quorate } = happen(new VotingNode(options)).counter;
  expect([counts.highestExpected, counts.quorum, quorate]).toEqual(expected);
});

test("trackers hear of each setting of expected votes, but only a change is stored", () => {
  const node = new VotingNode({ expectedVotesPath: "/state/ev" })
    .form()
    .ask("track", { context: 0n, flags: 4 });
  node.hear(2, expecting(3)).hear(2, expecting(258));
  expect(node.events.map(({ expectedVotes }) => expectedVotes)).toEqual([3, 258]);
  expect(node.did("persist")).toEqual([
    { kind: "persist", path: "/state/ev", data: Uint8Array.of(2, 1, 0, 0), mode: 0o600 },
  ]);
});

test("each gain and loss of quorum is logged once", () => {
  const node = new VotingNode()
    .form()
    .form(2)
    .form(2, 3)
    .step({ kind: "no-ring" })
    .form()
    .form(2)
    .reload({ expectedVotes: 4 });
  expect(node.did("log").flatMap(({ text }) => /(\S+) component/.exec(text)?.[1] ?? [])).toEqual([
    "primary",
    "non-primary",
    "primary",
    "non-primary",
  ]);
});

const withVote = (options = {}) =>
  new VotingNode({ device: DEVICE, ...options }).form(2).ask("register-device").poll(true);
const master = (node) => node.ask("master-wins", { allowed: true });
const KNOWN = quorate | deviceRegistered;
const VOTING = KNOWN | deviceAlive | deviceCastsVote;

test.each([
  ["repeats it", (node) => node.poll(true), [], "Qdevice"],
  ["repeats it for an old ring", (node) => node.poll(true, OLD_RING), [], "Qdevice"],
  [
    "withdraws it for an old ring",
    (node) => node.poll(false, OLD_RING),
    [own(KNOWN | deviceAlive)],
    "Qdevice",
  ],
  [
    "expires and returns with an old ring",
    (node) => node.step(timer("device")).poll(true, OLD_RING),
    [own(KNOWN)],
    "Qdevice",
  ],
  [
    "is master for a while",
    (node) => master(node).ask("master-wins", { allowed: false }),
    [own(VOTING | deviceMasterWins), own(VOTING)],
    "Qdevice",
  ],
  [
    "is renamed",
    (node) => node.ask("rename-device", { next: "new" }),
    [registration(true, "new")],
    "new",
  ],
  [
    "unregisters",
    (node) => master(node).fromNow().ask("unregister-device"),
    [registration(false), own(quorate)],
    "",
  ],
  ["unregisters on another node", (node) => node.hear(2, registration(false)), [], "Qdevice"],
  [
    "is removed by a reload",
    (node) => node.reload({ device: undefined }),
    [registration(false), own(quorate), own(quorate), device(0)],
    "",
  ],
])("a device that has given its vote %s", (_, happen, messages, name) => {
  const node = happen(withVote().fromNow());
  expect([node.sent, node.info().deviceName]).toEqual([messages, name]);
});

const FIVE = { expectedVotes: 5 };

test.each([
  ["needs just that vote", () => withVote().begin(), true, true],
  ["has just enough votes itself", () => withVote().begin(2), false, true],
  ["has enough in the next ring", () => withVote().begin().begin(2), false, true],
  ["did not have the vote", () => withVote().poll(false).begin(), false, false],
  ["had given up quorum", () => withVote().step({ kind: "no-ring" }).begin(), false, false],
  ["would lack quorum with it", () => withVote(FIVE).begin(), false, false],
  ["would win as master", () => master(withVote(FIVE)).begin(), true, true],
  ["gets the vote", () => withVote().begin().poll(true), false, true],
])("whether a node that %s waits for the device, and has quorum", (_, make, ...expected) => {
  const { device, quorate } = make().counter;
  expect([device.isAwaited, quorate]).toEqual(expected);
});

const winning = () => master(withVote(FIVE)).begin().poll(true);

test.each([
  ["gets the vote as master", winning, true],
  ["is refused the vote as master", () => master(withVote(FIVE)).begin().poll(false), false],
  ["is no master any more", () => winning().ask("master-wins", { allowed: false }), false],
  ["loses the vote again as master", () => winning().poll(false), false],
  ["loses the vote again", () => withVote().begin().poll(true).poll(false), false],
  ["lets the vote expire", () => withVote().begin().poll(true).step(timer("device")), false],
  ["loses a vote that it does not need", () => withVote().begin(2).poll(true).poll(false), true],
  [
    "has only another member's word from the last ring",
    () =>
      withVote(FIVE)
        .poll(false)
        .hear(2, { flags: VOTING | deviceMasterWins })
        .begin(2),
    false,
  ],
])("whether a node that %s has quorum until the synchronisation ends", (_, make, expected) => {
  expect(make().counter.quorate).toBe(expected);
});

test.each([
  [29_999, true],
  [30_000, false],
])("%d ms after a split, a node still waits and keeps the ring busy: %p", (ms, waits) => {
  const node = withVote();
  node.now = 500;
  node.begin().fromNow().now += ms;
  node.step(timer("device-wait"));
  expect([
    node.counter.quorate,
    node.sent.length,
    node.did("set-timer").map(({ delayMs }) => delayMs),
    node.did("device-decided").length,
  ]).toEqual(waits ? [true, 1, [1000], 0] : [false, 0, [], 1]);
});

test("a device that nobody waits for ends no synchronisation, and its loss is logged once", () => {
  const node = withVote()
    .fromNow()
    .poll(true)
    .step(timer("device"))
    .step({ kind: "client-gone", client: 5 });
  expect([node.did("device-decided"), node.did("log").map(({ text }) => text)]).toEqual([
    [],
    ["lost contact with quorum device Qdevice"],
  ]);
});
