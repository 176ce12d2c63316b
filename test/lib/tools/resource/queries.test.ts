/** What crm_resource says about resources. */
import { expect, test } from "bun:test";
import { cluster } from "../../pacemaker/scheduler/notation.ts";
import { FileHost, printed, type Row } from "../effects.ts";

const host = new FileHost(
  cluster(`nodes a b
  primitive db Dummy params x=param meta x=meta utilization x=3
  primitive idle Dummy meta target-role=Stopped is-managed=false
  primitive data Dummy
  clone pair data meta promotable=true target-role=Unpromoted
  location l db 5: b
  colocation c1 inf: db pair:Promoted
  colocation c2 7: idle db
  run db b
  run data b promoted
  run data a
  op db_stop_0@b=0
  op db_start_0@b=0
  op db_monitor_5000@b=0
  op idle_stop_0@a=0`),
);

test.each<Row>([
  ["-l", printed("db", "idle", "data:0", "data:1")],
  ["-l -W -r db", printed("resource db is running on: b")],
  [
    "-W -r data",
    printed("resource data is running on: a", "resource data is running on: b Promoted"),
  ],
  ["-W -Q -r pair", printed("a", "b")],
  ["-W -Q -r data:1", printed("b")],
  ["-W -r idle", { err: "resource idle is NOT running" }],
  ["-r db -g x", printed("param")],
  ["-r db -g x -m", printed("meta")],
  ["-r db -g x -z", printed("3")],
  ["-r db -g type --element", printed("Dummy")],
  ["-r db -g y", { exit: 105, err: "Attribute 'y' not found for 'db'" }],
  ["-r db -g y --element", { err: "Attribute 'y' not found for 'db'" }],
  ["-a -r data -f", {}],
  ["-C -r db -N b", printed("Dry run: skipping clean-up of db on b due to CIB_file")],
  ["-R", printed("Dry run: skipping clean-up of all nodes due to CIB_file")],
])("%s", async (words, effects) => {
  expect(await host.type(`crm_resource ${words}`)).toEqual(effects);
});

const LOCATION = ["Locations:", "Node b (score=5, id=l, rsc=db)"];
const WITH_PAIR = [
  "Resources colocated with pair:",
  "db (score=INFINITY, needs role=Promoted, id=c1)",
  ...LOCATION,
];
const WITH_DB = ["Resources colocated with db:", "idle (score=7, id=c2)"];

test.each<[string, string[]]>([
  ["-a -r data", WITH_PAIR],
  ["-A -r pair", [...WITH_PAIR, ...WITH_DB]],
  [
    "-a -r db",
    [
      ...LOCATION,
      ...WITH_DB,
      "Resources db is colocated with:",
      "pair (score=INFINITY, with role=Promoted, id=c1)",
    ],
  ],
  ["-Y -r db -N b", ["Resource Reasons:", "Resource db is running on host b"]],
  [
    "-Y -r pair",
    [
      "Resource Reasons:",
      "Resource pair is running",
      "Configuration specifies 'pair' should not be promoted",
    ],
  ],
  [
    "-Y -r idle -N a",
    [
      "Resource Reasons:",
      "Resource idle is not running on host a",
      "Configuration specifies 'idle' should remain stopped",
      "Configuration prevents cluster from stopping or starting unmanaged 'idle'",
    ],
  ],
])("%s", async (words, items) => {
  const { out } = await host.type(`crm_resource ${words}`);
  expect(out.replace(/^[ *]+/gm, "").split("\n")).toEqual(items);
});

test.each([
  ["-o -r db -N b", "db_start_0 db_stop_0 db_start_0 db_monitor_5000"],
  ["-O -r db -N b", "db_start_0 db_monitor_5000"],
  ["-o -r idle -N a", "idle_monitor_0 idle_stop_0"],
  ["-O -r idle -N a", undefined],
])("%s lists %s", async (words, keys) => {
  const { out } = await host.type(`crm_resource ${words}`);
  expect(out?.match(/\w+(?= \(node=)/g).join(" ")).toBe(keys);
});

test.each([
  ["", "x=param", true],
  ["", "x=other", false],
  ["", "CRM_meta_timeout=5", true],
  ["-n monitor -I 5s", "CRM_meta_timeout=5", false],
  ["-n monitor -I 5s", "CRM_meta_name=x", true],
  ["-n monitor CRM_meta_interval=5000", "CRM_meta_timeout=5", false],
])("--digests %s stays the same with %s: %p", async (words, override, isSame) => {
  const line = `crm_resource --digests -r db -N b ${words}`;
  expect((await host.type(line)).out === (await host.type(`${line} ${override}`)).out).toBe(isSame);
});
