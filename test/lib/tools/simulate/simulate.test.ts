/** Each option of crm_simulate has its effect (lib/tools/TOOLS.md "crm_simulate"). */
import { expect, test } from "bun:test";
import { cluster } from "../../pacemaker/scheduler/notation.ts";
import { FileHost } from "../effects.ts";

const doc = cluster(`nodes a b c
  state c offline
  attr a x=1
  failcount db b 1
  primitive db Dummy
  location best db 9: c
  location later db rule 5: #uname eq b and date gt 2030-01-01
  rsc_ticket needs T: db loss-policy=stop
  ticket T granted
  run db a`);

test.each([
  ["", "a"],
  ["--node-up c", "c"],
  ["--node-down a", "b"],
  ["--node-fail a", "b"],
  ["--quorum false", undefined],
  ["--ticket-revoke T", undefined],
  ["--ticket-standby T", undefined],
  ["--ticket-revoke T; crm_simulate -QLX --ticket-grant T", "a"],
  ["--ticket-standby T; crm_simulate -QLX --ticket-activate T", "a"],
  ["--set-datetime 2031-01-01", "b"],
  ["--op-inject db_start_0@a=5", "b"],
])("after %j, db runs on %p", async (words, node) => {
  const { out } = await new FileHost(doc).type(
    `crm_simulate -QX -x /cib ${words}; crm_resource -WQ -r db`,
  );
  expect(out).toBe(node);
});

test.each([
  ["", "Current"],
  ["--show-attrs", "Current Attributes"],
  ["--show-failcounts", "Current Migration"],
  ["-R", "Current Transition"],
  ["-s", "Current Scores Transition"],
  ["-U", "Current Utilization Transition"],
  ["-G /file", "Current Transition"],
  ["-D /file", "Current Transition"],
  ["-S", "Current Transition Executing Revised"],
  ["-F db_stop_0@a=1", "Current Transition Executing Revised"],
])("%j prints the sections %s, and changes nothing", async (words, sections) => {
  const host = new FileHost(doc);
  const before = host.files.get("/cib");
  const { out } = await host.type(`crm_simulate -x /cib -u c ${words}`);
  expect(
    out
      .match(/^(Current|Transition|Executing|Revised|Utilization)|Scores|Attributes|Migration/gm)
      .join(" "),
  ).toBe(sections);
  expect(host.files.get("/cib")).toBe(before);
});

test("the saved input has the injected changes, and only the output has their result", async () => {
  const host = new FileHost(doc);
  await host.type("crm_simulate -QS -x /cib -d a -I /in -O /out -G /graph -D /dot");
  expect(await host.type("crm_resource -WQ -r db -x /in")).toEqual({
    err: "resource db is NOT running",
  });
  expect(await host.type("crm_resource -WQ -r db -x /out")).toEqual({ out: "b" });
  expect(["/graph", "/dot"].map((path) => /\w+/.exec(host.files.get(path))[0])).toEqual([
    "transition_graph",
    "digraph",
  ]);
});
