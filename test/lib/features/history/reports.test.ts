/** The history in a report: readable by itself, and without secrets. */
import { expect, test } from "bun:test";
import { attr } from "../../../../lib/base/xml/node.ts";
import {
  recordedHistory,
  reportedHistory,
} from "../../../../lib/features/report/command/history.ts";
import { reportedInputs } from "../../../../lib/features/report/command/inputs.ts";
import { masker } from "../../../../lib/features/report/command/mask.ts";
import { parseEntry } from "../../../../lib/pacemaker/history/record.ts";
import { versionsIn } from "../../../../lib/pacemaker/history/versions.ts";
import { excerpt } from "../../../../lib/tools/history/excerpt.ts";
import { historyInText } from "../../../../lib/tools/history/search.ts";
import { openReportedHistory } from "../../../../lib/tools/history/sources.ts";
import { managerService, memoryIpc } from "../../client/memory-ipc.ts";
import {
  change,
  entriesFrom,
  operation,
  primitive,
  version,
} from "../../pacemaker/history/entries.ts";
import { MemoryHost } from "../../support/memory-session.ts";

const versions = [1, 2, 3].map((epoch) => version(epoch, primitive("web", epoch)));
const past = entriesFrom(
  0,
  ...versions.map((doc, i) => change(doc, versions[i - 1])),
  operation({ rc: 1, reason: "login with password=geheim failed" }),
);
const text = past.map((entry) => `${JSON.stringify(entry)}\n`).join("");
const entriesIn = (lines: string) => lines.split("\n").flatMap((line) => parseEntry(line) ?? []);

test("an excerpt begins with the configuration from before, so its versions can be restored", async () => {
  const lines = await excerpt(historyInText(text), [{ from: 2000, to: 9000 }], 100);
  const entries = entriesIn(lines);
  expect(entries.map(({ id }) => id)).toEqual(["1.8/1#1", "1.8/1#2", "1.8/1#3"]);
  expect([...versionsIn(entries)].map(({ doc }) => doc.version.epoch)).toEqual([2, 3]);
});

test("a report has no secrets, and its versions can still be restored", async () => {
  const host = new MemoryHost();
  host.files.set("/var/lib/pacemaker/history/000001.jsonl", text);
  const session = host.session("crm_report");
  const lines = reportedHistory(await recordedHistory(session, { from: 0, to: 9000 }), masker());
  expect(text).toContain("geheim");
  expect(lines).not.toContain("geheim");
  const restored = [...versionsIn(entriesIn(lines))].map(({ doc }) => doc.root);
  expect(restored).toHaveLength(3);
  expect(JSON.stringify([...entriesIn(lines)].at(-1))).toContain("password=******");
});

test("the inputs of this host's own plans are in a report, newest first", async () => {
  const host = new MemoryHost();
  const folder = "/var/lib/pacemaker/pengine";
  for (const number of [1, 2, 3])
    host.files.set(`${folder}/pe-input-${number}.xml`, `<${number}/>`);
  const session = host.session("crm_report");
  const made = (number: number, node: string) =>
    JSON.stringify({
      kind: "plan",
      id: `p${number}`,
      at: number,
      node,
      number,
      cause: "",
      steps: [],
      input: `pe-input-${number}.xml`,
    });
  const own = session.hostName;
  const lines = [made(1, own), made(2, "other"), made(3, own), made(4, own)].join("\n");
  expect([...(await reportedInputs(session, lines))]).toEqual([
    ["pengine/pe-input-3.xml", "<3/>"],
    ["pengine/pe-input-1.xml", "<1/>"],
  ]);
});

test("a node whose name is not that of its host finds its own plans", async () => {
  const host = new MemoryHost();
  host.files.set("/var/lib/pacemaker/pengine/pe-input-1.xml", "<a/>");
  const controller = managerService((request) => {
    const node = `<crm_xml><node id="1" uname="db-east" crmd="member"/></crm_xml>`;
    const event = `<a reference="${attr(request, "reference")}" src="db-east">${node}</a>`;
    const isHello = attr(request, "crm_task") === "hello";
    return { response: '<ack status="112"/>', events: isHello ? [] : [event] };
  });
  const ipc = memoryIpc({ crmd: controller });
  const session = { ...host.session("crm_report"), ipc, sleep: (ms: number) => Bun.sleep(ms) };
  const plan = { kind: "plan", id: "p", at: 1, node: "db-east", number: 1, cause: "", steps: [] };
  const line = JSON.stringify({ ...plan, input: "pe-input-1.xml" });
  expect([...(await reportedInputs(session, line))]).toEqual([["pengine/pe-input-1.xml", "<a/>"]]);
});

test("the histories in an archive are read, those of each node by itself", async () => {
  const files: Record<string, string> = { "r/a/history.jsonl": text, "r/b/history.jsonl": "b" };
  const session = {
    ...new MemoryHost().session("history"),
    runProgram: async (argv: readonly string[]) => {
      const [, action, , name = ""] = argv;
      const stdout = action === "-tf" ? Object.keys(files).join("\n") : (files[name] ?? "");
      return { exit: 0, stdout, stderr: "" };
    },
  };
  const nodes = await openReportedHistory(session, "/tmp/r.tar.bz2");
  const texts = await Promise.all(nodes.map(async ({ files: [read] }) => String(await read?.())));
  expect(texts).toEqual([text, "b"]);
});
