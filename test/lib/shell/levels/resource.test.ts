/** What the commands of the levels `resource`, `maintenance` and `site` change and ask for. */
import { expect, test } from "bun:test";
import { CrmError } from "../../../../lib/base/error.ts";
import { Exit } from "../../../../lib/base/exit.ts";
import { cluster } from "../../pacemaker/scheduler/notation.ts";
import { called, changed, type Effects, printed, type Row } from "../../tools/effects.ts";
import { refused, type Setting, typed, USAGE } from "./typed.ts";

const doc = cluster(`nodes a b c
  primitive db Dummy
  primitive db2 Dummy params x=1 y=2
  primitive web Dummy op monitor interval=5s op monitor interval=9s op stop interval=0 timeout=9s
  group site web
  primitive data Dummy
  clone pair data meta promotable=true
  transient a fail-count-db#start_0=2 fail-count-db=3 fail-count-db2#start_0=50
  transient c fail-count-web#monitor_5000=1 fail-count-web#monitor_9000=1
  transient b fail-count-db#start_0=INFINITY fail-count-db#stop_0=1`);
const running = { db: "a", web: "b", pair: "a b" };
const PAIR = "clone pair data meta promotable=true";
const ban = (id: string, node: string): string =>
  `location cli-ban-${id}-on-${node} ${id} role=Started -inf: ${node}`;
const prefer = (node: string): string => `location cli-prefer-db db role=Started inf: ${node}`;
const CHANGES: [string, string[]][] = [
  ["start db", ["primitive db meta target-role=Started"]],
  ["stop data db", ["primitive db meta target-role=Stopped", `${PAIR} target-role=Stopped`]],
  ["unmanage site", ["group site web meta is-managed=false"]],
  ["manage db", ["primitive db meta is-managed=true"]],
  ["promote pair", [`${PAIR} target-role=Master`]],
  ["demote pair", [`${PAIR} target-role=Slave`]],
  ["param db2 set x a=b", ["primitive db2 params x=a=b y=2"]],
  ["param set db2 x=3", ["primitive db2 params x=3 y=2"]],
  ["meta data set x 1", ["primitive data meta x=1"]],
  ["utilization db set cpu 1", ["primitive db utilization cpu=1"]],
  ["move db", [ban("db", "a")]],
  ["move db B", [prefer("b")]],
  ["move db force b", [prefer("b"), ban("db", "a")]],
  ["move db a force", [prefer("a")]],
  ["ban db c", [ban("db", "c")]],
];

test.each(CHANGES)("%s changes the cluster, and waits with -w", async (line, expected) => {
  const { exit, changes, calls } = await typed(doc, `resource ${line}`, { running, wait: true });
  expect([exit, changes, calls]).toEqual([undefined, expected, ["settle"]]);
});

const denied: Setting = {
  running,
  wait: true,
  ports: { cib: { commit: async () => ({ kind: "refused", text: "Permission denied" }) } },
};

test.each([
  "resource stop db",
  "resource promote pair",
  "resource move db b",
  "resource param db set x 1",
  "resource trace db",
  "maintenance on db",
  "node standby",
])("%s fails if the cluster refuses the change", async (line) => {
  expect(await typed(doc, line, denied)).toEqual(refused("Permission denied"));
});

// deleteAttribute returns the same for a refusal as for an attribute that is not set.
test.each(["resource param db2 delete x", "node attribute a delete x", "resource clear db2"])(
  "%s fails if the cluster refuses the change",
  async (line) => {
    const known = cluster(
      "nodes a\nattr a x=1\nprimitive db2 Dummy params x=1\nlocation cli-prefer-db2 db2 inf: a",
    );
    expect((await typed(known, line, denied)).exit).toBe(1);
  },
);

test.each<Row>([
  [
    "status db2 pair",
    printed(
      "resource db2 is NOT running",
      "resource pair is running on: a",
      "resource pair is running on: b",
    ),
  ],
  ["status db typo", refused("typo")],
  ["stop a", refused("a")],
  ["promote db", refused("not a master-slave")],
  ["restart db db2", refused("db2 is not running")],
  ["move pair", refused("running on 2 nodes")],
  ["ban db2", refused("db2 is not running")],
  ["move db b c", USAGE],
  ["ban db b; ban db c; move db a; move db b", changed(ban("db", "c"), prefer("b"))],
  [
    "ban db2 a; move db b force; clear db",
    {
      ...printed("Removing constraint: cli-prefer-db", "Removing constraint: cli-ban-db-on-a"),
      changes: [ban("db2", "a")],
    },
  ],
  ["param db2 show y", printed("2")],
  [
    "param db2 delete x",
    {
      out: "Deleted 'db2' option: id=db2-instance_attributes-x name=x",
      changes: ["primitive db2 params y=2"],
    },
  ],
  ["meta db2 delete x", {}],
  ["param db2 set x", USAGE],
  ["param db2 set =1", USAGE],
  ["param db2 set x=1 y=2", USAGE],
  ["param db2 delete x 1", USAGE],
  ["failcount db show A", printed("scope=status  name=fail-count-db value=5")],
  ["failcount db show b", printed("scope=status  name=fail-count-db value=INFINITY")],
  [
    "failcount db delete a",
    called("a fail-count-db#start_0=undefined", "a fail-count-db=undefined"),
  ],
  ["failcount db delete c", called("c fail-count-db=undefined")],
  ["failcount db2 set a 0", called("a fail-count-db2#start_0=0")],
  ["failcount db set c INFINITY", called("c fail-count-db=INFINITY")],
  [
    "failcount web set c 0 monitor",
    called("c fail-count-web#monitor_5000=0", "c fail-count-web#monitor_9000=0"),
  ],
  ["failcount web set c 0 monitor 9", called("c fail-count-web#monitor_9000=0")],
  ["failcount web set c 0 monitor soon", refused("not an interval")],
  ["failcount db set a 1x", refused("not a number")],
  ["failcount db delete a 1", USAGE],
  ["cleanup B", called("cleanup node=b")],
  ["refresh web b force", called("refresh resource=web node=b force=true")],
  ["reprobe", called("refresh")],
  ["refresh db a b", refused("one resource and one node")],
  ["refresh typo", refused("typo")],
  ["operations db a", called("operations resource=db node=a")],
  ["constraints", USAGE],
  ["scores", called("simulate scores=true utilization=true")],
  ["secret db set key 1", called("secret set db key 1")],
  ["secret db show key", called("secret get db key")],
  ["secret db unstash key", called("secret unstash db key")],
  ["secret db set key", USAGE],
  ["secret db delete key 1", USAGE],
  ["secret typo show key", refused("typo")],
  ["trace db start /t", changed("primitive db op start interval=0 trace_ra=1 trace_dir=/t")],
  ["trace db probe", changed("primitive db op monitor interval=0 trace_ra=1")],
  ["trace db start 0 /t", changed("primitive db op start interval=0 trace_ra=1 trace_dir=/t")],
  [
    "trace data",
    changed(
      `primitive data ${["start", "stop", "promote", "demote"].map((op) => `op ${op} interval=0 trace_ra=1`).join(" ")}`,
    ),
  ],
  [
    "trace web monitor; untrace web monitor 5",
    changed(
      "primitive web op monitor interval=5s op monitor interval=9s trace_ra=1 op stop interval=0 timeout=9s",
    ),
  ],
  ["trace web stop 0 /t; untrace web", {}],
  ["trace web monitor 7", refused("no such monitor")],
  ["trace site", refused("not a primitive")],
])("resource %s", async (lines, effects) => {
  expect(await typed(doc, `resource; ${lines}`, { running })).toEqual(effects);
});

test.each([
  ["in a file", false, Exit.error],
  ["without the right to change the status", true, Exit.insufficientPrivileges],
])("%s, only the deletion of a fail count that exists fails", async (_, live, exit) => {
  const setTransient = () => Promise.reject(new CrmError("not possible", exit));
  const setting = { ports: { cib: { live }, cluster: { setTransient } } };
  expect(await typed(doc, "resource failcount db delete c", setting)).toEqual({});
  expect(await typed(doc, "resource failcount db delete a", setting)).toEqual(
    refused("not possible"),
  );
});

test("stopping a member leaves its group running", async () => {
  expect(await typed(doc, "resource stop web")).toEqual(
    changed(expect.stringMatching(/^primitive web .*target-role=Stopped/)),
  );
});

test.each(["PT1H", "60min", "1h"])(
  "the ban of a forced move for %s expires with it",
  async (time) => {
    const { changes } = await typed(doc, `resource move db b ${time} force`, { running });
    expect(changes.map((line) => line.includes("1970-01-01 02:00:00 +01:00"))).toEqual([
      true,
      true,
    ]);
  },
);

test.each<[string, string[]]>([
  ["maintenance on", ["changeAttribute name=maintenance-mode value=true"]],
  [
    "options wait yes; maintenance off",
    ["changeAttribute name=maintenance-mode value=false", "settle"],
  ],
  ["maintenance on site; maintenance action web monitor", ["runAgent web monitor"]],
  ["maintenance on site; maintenance action web promote", undefined],
  ["maintenance on db; maintenance off db; maintenance action db stop", undefined],
  ["configure property maintenance-mode=true; maintenance action db stop", ["runAgent db stop"]],
])("%s", async (lines, calls) => {
  expect((await typed(doc, lines, { running })).calls).toEqual(calls);
});

test("a start by hand is probed, unless the status shows that copy already", async () => {
  const lines = "maintenance on db; maintenance action db start";
  const started = expect.stringContaining("runAgent db start");
  expect((await typed(doc, lines, { running })).calls).toEqual([started]);
  expect((await typed(doc, lines)).calls).toEqual([
    started,
    expect.stringContaining("refresh"),
    "settle",
  ]);
});

test.each<[string, Setting, Effects]>([
  ["grant", {}, called("ticket grant T false")],
  ["grant", { force: true }, called("ticket grant T true")],
  ["revoke", { answers: [true] }, called("ticket revoke T true")],
  ["revoke", { answers: [false] }, { exit: 1 }],
  ["delete", { answers: [true] }, called("ticket delete T false")],
])("site ticket %s with %j is forced only by consent", async (verb, setting, effects) => {
  expect(await typed(doc, `site ticket ${verb} T`, setting)).toEqual(effects);
});

test.each([
  ["node delete gone", {}, refused("node gone not found in the CIB")],
  ["node ls", {}, { out: expect.stringMatching(/fence.*standby/s) }],
  ["configure delete site", { running: { site: "b", web: "b" } }, { changes: ["-site"] }],
  ["configure delete site web", { running: { site: "b", web: "b" } }, refused("site is running")],
  ["ra info cluster", {}, { out: expect.stringContaining("stonith-enabled (boolean, [true])") }],
  [
    "configure primitive w lsb::nginx; configure show w",
    { force: true },
    { out: "primitive w lsb:nginx" },
  ],
  ["configure primitive bad IPaddr", { saysNo: true, answers: [true] }, { exit: 1 }],
  [
    "resource status pair",
    { ports: { cluster: { catchUp() {}, places: () => [{ node: "a", promoted: true }] } } },
    printed("resource pair is running on: a Promoted"),
  ],
])("as in crmsh: %s", async (lines, setting, effects) => {
  expect(await typed(doc, lines, setting)).toMatchObject(effects);
});
