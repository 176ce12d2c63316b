/** Whose history a clean-up deletes (lib/tools/TOOLS.md "Clean-up and restart"). */
import { expect, test } from "bun:test";
import { cluster } from "../../pacemaker/scheduler/notation.ts";
import { DaemonHost } from "../daemon-host.ts";
import { printed } from "../effects.ts";

const doc = cluster(`nodes a b c
  set shutdown-lock=true
  state c offline
  primitive db ocf:x:D
  primitive web ocf:x:D
  group site db web
  primitive other ocf:x:D
  run db a
  op db_monitor_5000@a=1
  op other_start_0@b=1
  op db_stop_0@c=0`);
const deleted = (id: string, node: string): string => `lrm_delete ${id} ocf x D on ${node}`;

test.each<[string, string[]]>([
  ["crm_resource -C", ["clear-failure", deleted("db", "a"), deleted("other", "b")]],
  ["crm_resource -C -N b", ["clear-failure host=b", deleted("other", "b")]],
  [
    "crm_resource -C -r web",
    ["clear-failure resource=db", "clear-failure resource=web", deleted("db", "a")],
  ],
  [
    "crm_resource -C -r web -f -n monitor -I 5s",
    ["clear-failure resource=web clear_operation=monitor clear_interval=5s"],
  ],
  [
    "crm_resource -R -r db -f",
    ["clear-failure resource=db", deleted("db", "a"), deleted("db", "b")],
  ],
  ["crm_resource -R -N c", ["clear-failure host=c", deleted("db", "c cib")]],
  ["crm_resource -F -r db -N a", ["lrm_fail db ocf x D on a"]],
  [
    "crm_failcount -D -r other -N b",
    ["clear-failure host=b resource=other", deleted("other", "b")],
  ],
  [
    "crm_failcount -v 0 -r other -n monitor -I 5s",
    ["clear-failure host=a resource=other clear_operation=monitor clear_interval=5s"],
  ],
])("%s", async (line, expected) => {
  const { exit, calls } = await new DaemonHost(doc).type(line);
  expect([exit, calls]).toEqual([undefined, expected]);
});

test.each([
  ["-F -r db -N c", 102, "Node c is not online"],
  ["-F -r db", 64, "Must supply a node"],
  ["-F -r site -N a", 2, "site is not a primitive"],
  ["--restart -r db -N b", 105, "site is not running on b"],
  ["--restart -r web -f", 105, "web is not running anywhere"],
  ["--force-promote -r db", 107, "'db' is running on a."],
  ["--force-start -r site", 64, "is a group"],
])("%s is refused with %i", async (words, exit, why) => {
  expect(await new DaemonHost(doc).type(`crm_resource ${words}`)).toEqual({
    exit,
    err: expect.stringContaining(why),
  });
});

test("a refresh of more than one batch asks once for each history", async () => {
  const nodes = Array.from({ length: 101 }, (_, at) => `n${at}`);
  const host = new DaemonHost(cluster(`nodes ${nodes.join(" ")}\nprimitive db ocf:x:D`));
  expect(await host.type("crm_resource -R -r db")).toEqual({
    ...printed(...nodes.map((node) => `Cleaned up db on ${node}`)),
    calls: ["clear-failure resource=db", ...nodes.map((node) => deleted("db", node))],
  });
});
