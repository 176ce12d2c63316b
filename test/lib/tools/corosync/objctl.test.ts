/** corosync-objctl against a real configuration map. */
import { expect, test } from "bun:test";
import tool from "../../../../cmd/corosync/corosync-objctl.ts";
import { loneCorosync, runTool } from "./ring-services.ts";

const connect = loneCorosync();

test("the members have the keys of corosync 1", async () => {
  const { exit, out } = await runTool(tool, "runtime.totem.pg.mrp.srp.members", {
    cmap: connect("cmap"),
  });
  expect(exit).toBe(0);
  expect(out).toMatch(/^(runtime\.totem\.pg\.mrp\.srp\.members\.\d+\.\w+=.*\n)+$/);
  expect(out).toMatch(/\.ip=r\(0\) ip\(.*\.join_count=1\n.*\.status=joined\n/s);
});
