/** `quorate explain` as a whole: what it suggests was tried, names its danger, and is about instances that exist. */
import { expect, test } from "bun:test";
import explain from "../../../../cmd/quorate/explain.ts";
import { writeXml } from "../../../../lib/base/xml/write.ts";
import { cluster } from "../../pacemaker/scheduler/notation.ts";
import { MemoryHost } from "../../support/memory-session.ts";

async function explained(text: string, ...words: readonly string[]): Promise<string> {
  const host = new MemoryHost();
  host.files.set("cib.xml", writeXml(cluster(text).root));
  return (await host.run(explain, "-x", "cib.xml", ...words)).out;
}

test("a command that lifts the obstacle on a copy is shown, and one that stops another service is left out", async () => {
  const banned = "nodes a\nprimitive A ocf:pacemaker:Dummy\nlocation l A -inf: a";
  expect(await explained(banned, "A")).toContain("to change this: crm configure delete l\n");
  // The move would leave B without a node.
  const crowded = `nodes a b\nstate b standby\nprimitive A ocf:pacemaker:Dummy\nprimitive B ocf:pacemaker:Dummy
location pin B inf: a\nlocation l A -inf: b\ncolocation c -inf: A B\ncolocation d inf: A B\nrun B a`;
  const text = await explained(crowded, "A", "a");
  expect(text).toContain("the usual one was tried on a copy, and it stops B");
  expect(text).not.toContain("crm resource move");
});

test.each([
  [
    "nodes a b\nset stonith-enabled=true\nprimitive F stonith:fence_x\nprimitive A Dummy\nrun A b\nstate b unclean",
    "stonith_admin --confirm b",
  ],
  ["nodes a\nprimitive A Dummy\nrsc_ticket t T: A", "crm site ticket grant T"],
  [
    "nodes a\nset stonith-enabled=true\nprimitive A Dummy",
    "crm configure property stonith-enabled=false",
  ],
  ["nodes a\nprimitive A Dummy meta is-managed=false", "crm resource manage A"],
  ["nodes a\nset maintenance-mode=true\nprimitive A Dummy", "crm maintenance off"],
])("what overrides a safeguard comes with its danger: %#", async (text, command) => {
  const [{ obstacles }] = JSON.parse(await explained(text, "A", "--output-as=json"));
  expect(obstacles[0].remedies).toEqual([
    { command, danger: expect.stringMatching(/^only .*: /), note: obstacles[0].remedies[0].danger },
  ]);
  expect(await explained(text, "A")).toContain(`${command}  # only `);
});

test("a probe on a node beyond clone-max makes no further instance", async () => {
  const text = "nodes a b c\nprimitive A Dummy\nclone C A meta clone-max=2\nrun A a\nrun A b";
  for (const name of ["A", "C"]) {
    expect((await explained(text, name)).match(/\bA:\d/gm)).toEqual(["A:0", "A:1"]);
  }
});
