/** What the scheduler gets to know of remote nodes (lib/pacemaker/manager/BEHAVIOUR.md "What the scheduler gets"). */
import { expect, test } from "bun:test";
import { idOf } from "../../../../../../lib/base/xml/node.ts";
import { type CibDoc, sectionOf } from "../../../../../../lib/pacemaker/cib/document.ts";
import { withoutFailedMoves } from "../../../../../../lib/pacemaker/manager/replication/remote/failed-moves.ts";
import {
  connectionNames,
  hostsShutDown,
  restingConnections,
  unreachedGuests,
  unreachedStates,
  waitingConnections,
  withoutConnectionsOf,
  withoutFormerConnections,
  withoutSilentHosts,
  withoutUnreachedHistories,
  withoutUnreachedNodes,
} from "../../../../../../lib/pacemaker/manager/replication/remote/scheduling.ts";
import {
  applyDisconnected,
  applyRemoteOff,
} from "../../../../../../lib/pacemaker/manager/replication/remote/state.ts";
import { transientAttributes } from "../../../../../../lib/pacemaker/manager/values/status-section.ts";
import { Member } from "../../member.ts";
import { entriesOf, REMOTE, stateOf } from "./states.ts";

const TWO = `${REMOTE}; primitive s ocf:pacemaker:remote`;
/** Returns the members that have a history of a resource. */
const knowing = (doc: CibDoc, resource: string) =>
  [..."abc"].filter((name) => resource in entriesOf(doc, name)).join("");

test("connections are also found in groups and through templates", () => {
  const { doc } = new Member(
    `${REMOTE}; group g db r; rsc_template t ocf:pacemaker:remote; primitive s @t`,
  ).context;
  expect(connectionNames(doc).toSorted()).toEqual(["r", "s"]);
});

test("only a configured node without a connection is out of reach, and it need not have shut down", () => {
  const { doc } = new Member(TWO).remote("r").remote("s", "a").remote("deleted").context;
  expect([
    unreachedStates(doc).map(idOf),
    hostsShutDown(doc),
    hostsShutDown(applyRemoteOff(doc, "r", 5)),
  ]).toEqual([["r"], [], ["r"]]);
});

test.each([
  ["a", undefined, true, ["s"]],
  ["a", undefined, false, []],
  ["a", "vm", true, []],
  [undefined, undefined, true, []],
])(
  "a deleted node of %p in %p, with stop-removed-resources=%p, holds back %j",
  (host, container, stopRemovedResources, expected) => {
    const { doc } = new Member(TWO).remote("r", "a").remote("deleted", host, container).context;
    expect(waitingConnections(doc, { stopRemovedResources })).toEqual(expected);
  },
);

test.each([
  ["start=timeout", undefined, false, true],
  ["start=timeout", undefined, true, false],
  ["start=timeout", "b", false, false],
  ["start=pending", undefined, false, false],
  ["start=0", undefined, false, false],
  ["monitor=timeout", undefined, false, false],
])(
  "after %s, connected to %p, with fatal starts %p, a host is avoided: %p",
  (words, host, startFailureIsFatal, isAvoided) => {
    const { doc } = new Member(TWO).remote("r", host).history("a", words, "r").context;
    const bans = sectionOf(
      withoutSilentHosts(doc, { startFailureIsFatal }).root,
      "constraints",
    ).children;
    expect(bans.map(({ attrs }) => Object.fromEntries(attrs))).toMatchObject(
      isAvoided
        ? [{ node: "r", "rsc-pattern": ".", score: "-INFINITY", "resource-discovery": "never" }]
        : [],
    );
  },
);

test.each([
  ["the manager of a has ended", "a", (doc) => withoutConnectionsOf(doc, ["a"]), "bc"],
  ["a has connected last", "a", withoutFormerConnections, "ac"],
  ["nobody is connected", undefined, withoutFormerConnections, "abc"],
  ["a partition that stops cannot reach it", undefined, withoutUnreachedNodes, ""],
  ["a partition that stops can reach it", "a", withoutUnreachedNodes, "abc"],
])(
  "who keeps the history of a connection that a and b have started, if %s",
  (_, host, edit, expected) => {
    const doc = edit(
      new Member(`${TWO}; run r a; run r b; run db a`).remote("r", host).context.doc,
    );
    expect([knowing(doc, "r"), knowing(doc, "db")]).toEqual([expected, "abc"]);
  },
);

test("a partition that stops has neither the state nor the connection of a node out of reach", () => {
  const doc = withoutUnreachedNodes(new Member(TWO).remote("r").remote("s", "a").context.doc);
  expect([connectionNames(doc), stateOf(doc).id, stateOf(doc, "s").id]).toEqual([
    ["s"],
    undefined,
    "s",
  ]);
});

test.each([
  ["its machine runs", {}, true],
  ["it is connected", { host: "a" }, false],
  ["its machine is stopped", { machine: "stop=0" }, false],
  ["its connection may be open", { connection: "start=0" }, false],
  ["its member is lost", { lines: "state a unclean" }, false],
  ["it belongs to a bundle", { lines: "bundle x podman image=i", container: "x-podman-0" }, false],
])(
  "whether a guest is connected anew, without its history, if %s",
  (_, { lines, host, container = "vm", machine = "start=0", connection }, isAnew) => {
    const { doc, settings } = new Member(lines)
      .remote("r", host, container)
      .history("a", machine, container)
      .history("a", connection, "r")
      .history("r", "start=0").context;
    expect([
      unreachedGuests(doc).map(idOf),
      "db" in entriesOf(withoutUnreachedHistories(doc, settings)),
    ]).toEqual([isAnew ? ["r"] : [], !isAnew]);
  },
);

test.each([
  [true, ["r"]],
  [false, []],
])("with maintenance-mode=%p, the connections %j rest after their end", (mode, expected) => {
  const { doc, settings } = new Member(`${TWO}; set maintenance-mode=${mode}`)
    .remote("r", "a")
    .remote("s").context;
  const ended = applyDisconnected(doc, "r", "a");
  expect(restingConnections(ended, settings)).toEqual(expected);
  expect(
    [ended, withoutUnreachedHistories(ended, settings)].map(
      (one) => stateOf(one).connection_serial,
    ),
  ).toEqual(["1", undefined]);
});

test.each([
  ["timeout", "a", ["r_last_0"], [], "INFINITY"],
  ["timeout", undefined, ["r_last_0"], [], undefined],
  ["pending", "a", ["r_last_0"], ["r_migrate_from_0"], undefined],
  ["0", "b", ["r_last_0", "r_migrate_to_0"], ["r_migrate_from_0"], undefined],
])("a move from a to b with the result %s, while %p is connected", (result, host, ...expected) => {
  const member = new Member(REMOTE)
    .remote("r", host)
    .history("a", "start=0 migrate_to=0", "r")
    .history("b", `migrate_from=${result}`, "r")
    .history("a", "migrate_to=0");
  const doc = withoutFormerConnections(member.context.doc);
  expect([
    entriesOf(doc, "a").r,
    entriesOf(doc, "b").r ?? [],
    transientAttributes(doc, "b").get("fail-count-r#start_0"),
  ]).toEqual(expected);
  expect(entriesOf(doc, "a").db).toEqual(["db_migrate_to_0"]);
});

test("the monitors that a move has ended are begun again, later ones go on", () => {
  const { doc } = new Member(
    `${REMOTE}; op r_monitor_1000@a=0; op r_migrate_to_0@a=0; op r_monitor_2000@a=0`,
  ).remote("r", "a").context;
  expect(
    entriesOf(withoutFailedMoves(doc, ["r"]), "a").r.flatMap((id) => id.match(/\d000$/) ?? []),
  ).toEqual(["2000"]);
});
