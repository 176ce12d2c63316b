/** lib/tools/TOOLS.md "crm_ticket". */
import { expect, test } from "bun:test";
import { cluster } from "../../pacemaker/scheduler/notation.ts";
import { FileHost, printed, type Row } from "../effects.ts";

const doc = cluster("nodes a\nticket here granted\nticket away revoked");

test.each<[string, string, number, string, string]>([
  ["away", "--grant", 4, "granted", "false"],
  ["away", "-S granted -v yes", 4, "granted", "false"],
  ["away", "--grant --force", 0, "last-granted", "1600000000"],
  ["away", "--revoke", 0, "last-granted", "1700000000"],
  ["away", "--cleanup", 0, "granted", "unset"],
  ["here", "--grant", 0, "last-granted", "1700000000"],
  ["here", "--revoke", 4, "granted", "true"],
  ["here", "--revoke --force", 0, "granted", "false"],
  ["here", "--cleanup", 4, "granted", "true"],
  ["here", "--cleanup --force", 0, "granted", "unset"],
  ["here", "--standby", 0, "standby", "true"],
  ["here", "--standby", 0, "granted", "true"],
  ["here", "--standby --activate", 0, "standby", "false"],
  ["here", "--delete-attr last-granted", 0, "last-granted", "unset"],
  ["new", "-S x -v 1 -S y -v 2", 0, "x", "1"],
  ["new", "-S x -v 1 -v 2", 64, "x", "unset"],
  ["new", "-S x -v 1 -S y", 64, "x", "unset"],
])("-t %s %s exits with %i, and %s is %s", async (ticket, words, code, name, out) => {
  const host = new FileHost(doc);
  const { exit = 0 } = await host.type(`crm_ticket -t ${ticket} ${words}`);
  expect([exit, await host.type(`crm_ticket -t ${ticket} -G ${name} -d unset`)]).toEqual([
    code,
    { out },
  ]);
});

test.each<Row>([
  ["--raw", printed("here", "away")],
  ["-t new --info", { exit: 105, err: "No such ticket 'new'" }],
  ["-t new --standby; crm_ticket -t new --info", printed("new\trevoked [standby]")],
  [
    "-t here -D last-granted -S x -v 1; crm_ticket -t here --details",
    printed("here\tgranted\t(x=1)"),
  ],
  ["--grant --force", { exit: 64, err: "Must supply ticket ID with -t" }],
])("%s", async (words, effects) => {
  expect(await new FileHost(doc).type(`crm_ticket ${words}`)).toEqual(effects);
});
