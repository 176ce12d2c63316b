/** Words after an operation that are no NAME=VALUE, as in files that mix crm with pcs. */
import { expect, test } from "bun:test";
import { writeXml } from "../../../lib/base/xml/write.ts";
import { loadText } from "../../../lib/crm/load.ts";
import { withLines } from "../../../lib/features/check/command/configuration-file.ts";
import { cibDoc } from "../../../lib/pacemaker/cib/document.ts";
import { emptyCib } from "../../../lib/pacemaker/cib/empty.ts";
import { configurationText } from "../../../lib/tools/history/configurations.ts";
import { MemoryHost } from "../support/memory-session.ts";

const fileWith = (words: string): string =>
  `primitive app ocf:pacemaker:Dummy \\\n  op monitor ${words} \\\n  meta stateless=true\n`;
const load = (words: string) => loadText(emptyCib().root, fileWith(words), () => [], true);

test("they are stored as crmsh 4.4 stores them, with a warning that has their line", () => {
  const { root, messages } = load("interval=30s --group HA");
  expect(writeXml(root, { indent: false })).toContain(
    '<nvpair name="--group" id="app-monitor-30s-instance_attributes---group"/><nvpair name="HA" id="app-monitor-30s-instance_attributes-HA"/>',
  );
  expect(messages).toEqual([
    { level: "warning", line: 2, text: expect.stringContaining("app: op monitor has words") },
  ]);
});

test.each([
  "--password sesame",
  "passwd sesame",
  "--group HA --token sesame=",
  "x password=sesame",
])("the secret in %s is neither in the warning nor in the text of the configuration", (words) => {
  const { root, messages } = load(`interval=30s ${words}`);
  expect(messages.map(({ level }) => level)).toEqual(["warning"]);
  const shown = [false, true].map((asXml) => configurationText(cibDoc(root), asXml));
  expect(JSON.stringify([messages, shown])).not.toContain("sesame");
});

test.each([
  ["30s", "30s needs a name, as in interval=30s"],
  ["interval 30s", "interval needs a value"],
  ["interval=30s timeout 20s", "timeout needs a value"],
  ["interval=30s 20s", "a time needs a name"],
  ["interval=30s target-role Stopped", "target-role is a meta attribute"],
  ["interval=30s parms a=1", "params"],
  ["interval=30s timeout=2 min", "write the unit min directly after its number"],
  ["interval=30s stop timeout=300s", "stop needs an op of its own"],
  ["interval=30s password = sesame", "write NAME=VALUE without spaces"],
  ["interval=30s \\\ncolocation with-disk inf: app disk", "colocation begins a new statement"],
  ["interval=30s \\\nprimitive disk ocf:pacemaker:Dummy", "primitive begins a new statement"],
  ["interval=30s # often", "a comment needs a line of its own"],
])("%s would lose a setting, and is refused", (words, text) => {
  expect(load(words).messages).toMatchObject([
    { level: "error", text: expect.stringContaining(text) },
  ]);
});

test("the check of a file has the warning too", async () => {
  const host = new MemoryHost();
  host.files.set("/f.crm", fileWith("interval=30s --group HA"));
  const said: string[] = [];
  const session = { ...host.session("check"), warn: (text: string) => void said.push(text) };
  await withLines(session, emptyCib(), "/f.crm");
  expect(said).toEqual([expect.stringMatching(/^\/f\.crm:2: warning: app: op monitor has words/)]);
});
