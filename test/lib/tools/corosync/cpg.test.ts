/** corosync-cpgtool against real process groups. */
import { expect, test } from "bun:test";
import tool from "../../../../cmd/corosync/corosync-cpgtool.ts";
import { encodeCpgRequest } from "../../../../lib/wire/ipc/services-cpg.ts";
import { failed, fine, loneCorosync, runTool } from "./ring-services.ts";

const connect = loneCorosync();
for (const [at, group] of ["a", "a", "b\x01\x1f ~\x7f\\\xc3\xa4"].entries()) {
  connect("cpg")(encodeCpgRequest({ op: "join", group, pid: at + 1, flags: 0 }));
}
const row = (pid) => `\t\t         ${pid}\t         6 (10.0.0.6)\n`;

test.each([
  ["", `Group Name\t       PID\t   Node ID\na\n${row(1)}${row(2)}*\n${row(3)}`],
  ["-n", "a\n*\n"],
  ["-n -d ,", "a,*,\n"],
  ["-d ;", "GRP_NAME;PID;NODEID\na;1;6\na;2;6\n*;3;6\n"],
])("%p escapes names, unless with -e", async (line, text) => {
  const services = { cpg: connect("cpg"), cfg: connect("cfg") };
  expect(await runTool(tool, line, services)).toEqual(
    fine(text.replace("*", "b\\x01\\x1f ~\\x7f\\\\\\xc3\\xa4")),
  );
  expect(await runTool(tool, `${line} -e`, services)).toEqual(
    fine(text.replace("*", "b\x01\x1f ~\x7f\\ä")),
  );
});

test("without corosync, it fails", async () => {
  expect(await runTool(tool, "", {})).toEqual(
    failed("Could not initialize corosync cpg API error 12"),
  );
});
