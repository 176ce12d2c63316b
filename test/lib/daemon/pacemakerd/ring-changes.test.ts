/** One node's part in a change of corosync.conf: the table of lib/features/join/CHANGES.md. */
import { afterAll, expect, test } from "bun:test";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { RingChanges } from "../../../../lib/daemon/pacemakerd/ring-changes.ts";
import { pendingChange } from "../../../../lib/host/ring-files.ts";
import { configurationText, nodesOf } from "../../../../lib/simulator/configuration.ts";
import { MemoryRing } from "../../client/memory-ring.ts";

const folder = mkdtempSync(`${tmpdir()}/ring-changes-`);
afterAll(() => rmSync(folder, { recursive: true }));

const [OLD, NEW] = [3, 2].map((nodes) =>
  configurationText({ form: "nodelist" }, nodesOf({ nodes })),
);
const stage = (id: string, files = {}, replaces?: string) => ({
  ask: "stage",
  change: { id, what: id, nodes: ["server6"], before: OLD, after: NEW, ...files },
  replaces,
});
const [APPLY, FORGET] = ["apply", "forget"].map((ask) => ({ ask, change: "first" }));

test.each([
  ["staging only writes the note", [stage("first")], OLD, "first", 0],
  ["each step can be repeated", [stage("first"), APPLY, stage("first"), APPLY], NEW, "first", 0],
  ["the note is removed in the end", [stage("first"), APPLY, FORGET], NEW, undefined, 0],
  ["the steps of another change do nothing", [stage("second"), APPLY, FORGET], OLD, "second", 0],
  ["a second change is refused", [stage("first"), stage("second")], OLD, "first", 1],
  [
    "a second change can replace the first",
    [stage("first"), stage("second", {}, "first")],
    OLD,
    "second",
    0,
  ],
  [
    "a change of another file is refused",
    [stage("first", { before: NEW }), APPLY],
    OLD,
    undefined,
    1,
  ],
  ["an invalid file is refused", [stage("first", { after: "totem {" }), APPLY], OLD, undefined, 1],
])("%s", async (_, questions, text, note, refusals) => {
  const confFile = `${mkdtempSync(`${folder}/`)}/corosync.conf`;
  writeFileSync(confFile, OLD);
  const changes = new RingChanges(new MemoryRing().from(6), {
    nodeName: "server6",
    confFile,
    say: () => {},
  });
  const errors: Error[] = [];
  for (const question of questions)
    await changes.answer(question).catch((error) => errors.push(error));
  expect(errors).toHaveLength(refusals);
  expect([readFileSync(confFile, "utf8"), pendingChange(confFile)?.id]).toEqual([text, note]);
});
