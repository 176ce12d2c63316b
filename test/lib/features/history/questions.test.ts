/** What the history answers at the edges: absences, limits, other users, and questions of other tools. */
import { describe, expect, test } from "bun:test";
import history from "../../../../cmd/quorate/history.ts";
import { writeXml } from "../../../../lib/base/xml/write.ts";
import { parseOptions } from "../../../../lib/cli/options.ts";
import { readStatus } from "../../../../lib/pacemaker/status/status.ts";
import { excerpt } from "../../../../lib/tools/history/excerpt.ts";
import { History } from "../../../../lib/tools/history/history.ts";
import {
  fullDisks,
  hasFailedLately,
  lastPlan,
  recordedDurations,
  resourceHistory,
} from "../../../../lib/tools/history/latest.ts";
import { absences, historyInText, nodeNames } from "../../../../lib/tools/history/search.ts";
import { Stage } from "../../../sim/scenes/stage.ts";
import { managerService, memoryIpc } from "../../client/memory-ipc.ts";
import { MemoryRing } from "../../client/memory-ring.ts";
import {
  change,
  entriesFrom,
  operation,
  primitive,
  version,
} from "../../pacemaker/history/entries.ts";
import { MemoryHost } from "../../support/memory-session.ts";

const FOLDER = "/var/lib/pacemaker/history";
const linesOf = (entries) => entries.map((entry) => `${JSON.stringify(entry)}\n`).join("");
const node = (event: string, name = "a", reason?: string) => ({
  kind: "node",
  node: name,
  event,
  reason,
});
const plan = (number: number, id: string) => ({
  kind: "plan",
  node: "a",
  number,
  cause: "x",
  steps: [`Start  ${id} ( a )`],
});
const EVENTS = {
  op: operation({}),
  start: node("started"),
  quorum: { kind: "quorum", isQuorate: true },
  lost: { kind: "quorum", isQuorate: false },
};

/** Returns the lines of a history such as "lost@1 quorum@5", with times in seconds. */
const timeline = (text: string) =>
  linesOf(
    text.split(" ").map((id) => {
      const [event, seconds] = id.split("@");
      return { ...EVENTS[event], id, at: 1000 * Number(seconds) };
    }),
  );

function hostOf(text: string): MemoryHost {
  const host = new MemoryHost();
  host.files.set(`${FOLDER}/000001.jsonl`, text);
  return host;
}
const hostWith = (...facts) => hostOf(linesOf(entriesFrom(1000, ...facts)));
const sessionWith = (...facts) => hostWith(...facts).session("history");
const idsOf = ({ entries }) => entries.map(({ id }) => id).join(" ");

test.each([
  ["start@1 quorum@9", 0, ""],
  ["op@1 op@2 start@8 quorum@9", 0, "2-9"],
  ["lost@1 op@3 start@8 quorum@9", 0, "1-9"],
  ["lost@1 quorum@3 quorum@5 lost@7", 0, "1-3 7-99"],
  ["lost@1 quorum@2.5", 0, ""],
  ["lost@1 quorum@5", 5, "1-5"],
  ["lost@1 quorum@5", 6, ""],
  ["op@1 lost@2|op@3 quorum@5", 0, "2-5"],
])("with %s, the absences since %i are %p", async (text, from, expected) => {
  const files = text
    .split("|")
    .reverse()
    .flatMap((one) => historyInText(timeline(one)).files);
  const spans = await absences({ files }, 1000 * from, 99_000);
  expect(spans.map((span) => `${span.from / 1000}-${span.to / 1000}`).join(" ")).toBe(expected);
});

const AWAY = timeline("op@1 lost@3 quorum@6 op@8 op@9");

async function askWith(answer: object, question: object, limit: number) {
  const ring = new MemoryRing();
  ring.addHost(2, "b", () => answer);
  const session = { ...hostOf(AWAY).session("history"), ipc: ring.from(1) };
  return await (await History.open(session, undefined)).find(question, limit);
}

test.each([
  [9, "op@1 op@3 op@6 op@8 op@9"],
  [3, "op@6 op@8 op@9"],
])("others fill in only the absence, within a limit of %i", async (limit, ids) => {
  const answer = { ok: true, text: timeline("op@2 op@3 op@6 op@7") };
  expect(idsOf(await askWith(answer, { kinds: ["operation"] }, limit))).toBe(ids);
});

test.each([
  [{}, 3, true],
  [{}, 2, false],
  [{ to: 3000 }, 9, true],
  [{ to: 2999 }, 9, false],
])("an answer to %j with %i entries may have a gap: %p", async (question, limit, hasGap) => {
  const { notes } = await askWith({ ok: false, text: "too busy" }, question, limit);
  expect(notes).toEqual(hasGap ? [expect.stringMatching(/may be missing.*: too busy$/)] : []);
});

test.each([
  [
    { "a/history.jsonl": "lost@1", "b/history.jsonl": "op@2 op@3", "c/cib.xml": "op@4" },
    9,
    "lost@1 op@2 op@3",
  ],
  [{ "999999.jsonl": "op@1", "1000000.jsonl": "op@2", "1000001.jsonl.tmp": "op@3" }, 1, "op@2"],
])("a folder with %j is read without asking any host", async (files, limit, ids) => {
  const host = new MemoryHost();
  for (const [name, text] of Object.entries(files)) host.files.set(`/r/${name}`, timeline(text));
  const listFolder = async () => Object.keys(files).map((name) => name.split("/")[0]);
  const found = await (await History.open({ ...host.session("history"), listFolder }, "/r")).find(
    {},
    limit,
  );
  expect([idsOf(found), found.notes]).toEqual([ids, []]);
});

test("the limit of an excerpt counts for all spans together, and keeps the newest entries", async () => {
  const spans = [
    { from: 0, to: 3000 },
    { from: 8000, to: 9000 },
  ];
  expect(await excerpt(historyInText(AWAY), spans, 3)).toBe(timeline("lost@3 op@8 op@9"));
});

function asUser(name: string, rc: number, text?: string) {
  const data =
    text === undefined ? "" : `<cib_calldata><history text="${btoa(text)}"/></cib_calldata>`;
  const cib = managerService(() => ({ response: `<cib-reply cib_rc="${rc}">${data}</cib-reply>` }));
  return {
    ...hostOf(timeline("op@1")).session("history"),
    user: { uid: 100, name },
    ipc: memoryIpc({ cib_ro: cib }),
  };
}

test.each([
  ["hacluster", 0, timeline("op@2"), /^op@1$/],
  ["anna", 0, timeline("op@2"), /^op@2$/],
  ["anna", -13, undefined, /access rules limit/],
  ["anna", -22, undefined, /only to root and hacluster$/],
  ["anna", -5, "a bad disk", /^a bad disk$/],
])("%s reads the history, and the manager would answer %i", async (name, rc, text, expected) => {
  const found = History.open(asUser(name, rc, text), undefined).then((one) => one.find({}, 9));
  expect(await found.then(idsOf, ({ message }) => message)).toMatch(expected);
});

test.each([
  [9999, 0, 0],
  [10_000, 4999, 1],
  [10_000, 5000, 0],
])(
  "a user who gets %i lines and asks from %i has %i notes about older ones",
  async (count, from, notes) => {
    const opened = await History.open(
      asUser("anna", 0, timeline("op@1 op@5") + "\n".repeat(count - 2)),
      undefined,
    );
    expect((await opened.find({ from }, 9)).notes).toEqual(
      Array(notes).fill(expect.stringMatching(/^only root can read the entries before/)),
    );
  },
);

const docs = [80, 81, 82].map((port, at) => version(at + 1, primitive("web", port)));
const changes = docs.map((doc, at) => change(doc, docs[at - 1]));

test.each([
  [1999, "0.1"],
  [2000, "0.2"],
])("at %i ms, the version was %s", async (at, name) => {
  const opened = await History.open(sessionWith(...changes), undefined);
  expect((await opened.versionAt(at)).entry.version).toBe(name);
});

test.each([0, 1])(
  "without entry %i, a later version is lost, and no other is shown for it",
  async (at) => {
    const { exit, err } = await hostWith(...changes.toSpliced(at, 1)).run(history, "show", "0.3");
    expect([exit, err]).toEqual([105, expect.stringContaining("a damaged entry before it")]);
  },
);

test("a change of a node is found and told by its name, although it is recorded by its id", async () => {
  const standby =
    '<instance_attributes id="n"><nvpair id="n-s" name="standby" value="on"/></instance_attributes>';
  const host = hostWith(changes[0], change(version(2, primitive("web", 80), standby), docs[0]));
  expect((await host.run(history, "--node=server7")).out).toMatch(/\(0\.2\): .*server7/);
  expect((await host.run(history, "--node=server8")).out).toBe("Nothing is recorded about this.\n");
});

test("an id stands for the node that had it last", async () => {
  const text = linesOf(entriesFrom(0, changes[0]));
  expect((await nodeNames(historyInText(text + text.replace("server7", "new")))).get("2")).toBe(
    "new",
  );
});

test.each([
  ["--output-as=raw", "--show-secrets"],
  ["--output-as=raw", "--spans=0-9000"],
  ["show 0.1", "--show-secrets"],
  ["diff 0.1", "--show-secrets"],
  ["diff 0.1 0.2 --words", "--show-secrets"],
])("%s has passwords only with %s", async (line, option) => {
  const host = hostWith(...changes);
  host.env.CIB_file = "/cib.xml";
  host.files.set("/cib.xml", writeXml(docs[2].root));
  expect((await host.run(history, ...line.split(" "))).out).not.toContain("geheim");
  expect((await host.run(history, ...line.split(" "), option)).out).toContain("geheim80");
});

test.each(["log", "--output-as=raw", "show 0.2", "diff 0.1 0.2", "diff 0.2 0.1"])(
  "%s hides a value that was stashed later",
  async (line) => {
    const all = ["1", "sesame", "lrm://"].map((value, at) =>
      version(at + 1, primitive("web", 80).replace('"80"', `"${value}"`)),
    );
    const { exit, out } = await hostWith(...all.map((doc, at) => change(doc, all[at - 1]))).run(
      history,
      ...line.split(" "),
    );
    expect([exit, out]).toEqual([0, expect.not.stringContaining("sesame")]);
  },
);

test("only root sees secrets", async () => {
  const options = parseOptions(history.options, ["show", "0.1", "--show-secrets"]);
  await expect(history.run(options, asUser("hacluster", 0))).rejects.toThrow(
    "only root can use --show-secrets",
  );
});

test.each([
  "log x",
  "log --show-secrets",
  "show",
  "show 0.1 0.2",
  "diff",
  "diff 0.1 0.2 0.3",
  "restore 0.1 0.2",
  "restore 0.1 --show-secrets",
  "revert 0.2 0.3",
  "revert 0.2 --exact",
  "plan x",
  "plan 1 2",
])("%p is wrong usage", async (line) => {
  expect((await hostWith(...changes).run(history, ...line.split(" "))).exit).toBe(64);
});

test.each([
  ["log", 50],
  ["--since=@1", 60],
  ["--since=@1 -n 55", 55],
  ["--until=@3", 3],
])("of 60 entries, %s prints %i", async (line, count) => {
  const host = hostOf(linesOf(entriesFrom(1999, ...Array(60).fill(operation({})))));
  for (const format of ["text", "raw"]) {
    const { out } = await host.run(history, ...line.split(" "), `--output-as=${format}`);
    expect(out.trimEnd().split("\n")).toHaveLength(count);
  }
});

test("of two plans with one number, the later one is shown with its own events", async () => {
  const end = { kind: "plan-end", node: "a", number: 1, isComplete: true, durationMs: 1 };
  const host = hostWith(
    ...["old", "new"].flatMap((resource) => [plan(1, resource), operation({ resource }), end]),
  );
  expect((await host.run(history, "plan", "1")).out.match(/\b(old|new)\b/g)).toEqual([
    "new",
    "new",
  ]);
});

test("other tools get the plans and operations of one resource", async () => {
  const session = sessionWith(
    plan(1, "web"),
    plan(2, "web"),
    operation({}),
    plan(3, "db"),
    changes[1],
  );
  expect(await lastPlan(session, "web")).toContain("plan 2");
  expect((await resourceHistory(session, "web")).map(({ at }) => at)).toEqual([1000, 2000, 3000]);
  expect(await lastPlan(new MemoryHost().session("crm"), "web")).toBeUndefined();
});

test("an operation takes as long as its longest success on any instance", async () => {
  const results = [
    { resource: "web:0", execMs: 30 },
    { execMs: 20 },
    { execMs: 90, rc: 1 },
    {},
    { operation: "stop", execMs: 50 },
  ];
  const durationOf = await recordedDurations(sessionWith(...results.map(operation)));
  expect(["start", "stop", "promote"].map((name) => durationOf({ id: "web:1" }, name))).toEqual([
    30,
    50,
    undefined,
  ]);
});

test("a disk counts as full until the next news of its node", async () => {
  const session = sessionWith(
    node("disk-trouble", "a", "full"),
    node("disk-trouble", "b", "broken"),
    node("started", "a"),
  );
  expect([...(await fullDisks(session))]).toEqual([["b", "broken"]]);
});

test("the old trouble of a disk is looked for only if the controller cannot rule it out", async () => {
  const stage = Stage.open("");
  const foundAfter = async (seconds: number, entryAgeS: number) => {
    stage.pass(seconds);
    const { doc, context } = stage.view("server6");
    const status = readStatus(doc, context.epoch());
    const entry = { ...node("disk-trouble", "server8", "full"), id: "1" };
    const host = hostOf(linesOf([{ ...entry, at: (status.now - entryAgeS) * 1000 }]));
    return [...(await fullDisks(host.session("history"), status)).keys()];
  };
  expect([await foundAfter(0, 1), await foundAfter(0, 3600)]).toEqual([["server8"], []]);
  stage.world.crash(stage.node("server8"));
  expect(await foundAfter(30, 3600)).toEqual(["server8"]);
});

test.each([
  [{ rc: 1 }, 3, true],
  [{ status: 2 }, 3, true],
  [{ rc: 1, reason: '"rc":0' }, 3, true],
  [{ rc: 1 }, 2, false],
  [{ rc: 1, operation: "stop" }, 3, false],
  [{}, 3, false],
])(
  "a start with %j and two good ones: the last %d have a failure: %p",
  async (first, limit, has) => {
    const session = sessionWith(operation(first), operation({}), operation({}));
    expect(await hasFailedLately(session, ["start"], limit)).toBe(has);
  },
);

describe("a long absence", () => {
  const seconds = Array.from({ length: 7000 }, (_, i) => `op@${i + 2}`);
  const theirs = historyInText(timeline(`lost@1.5 ${seconds.join(" ")}`));

  /** The other host sends entries of all kinds, so that each answer reaches its limit. */
  async function findAfter(question: object, limit: number, answers: number) {
    const ring = new MemoryRing();
    let asked = 0;
    ring.addHost(2, "b", async ({ spans, limit: most }) =>
      ++asked > answers
        ? { ok: false, text: "too busy" }
        : { ok: true, text: await excerpt(theirs, spans, most) },
    );
    const host = hostOf(timeline("op@1 start@8000 quorum@8001"));
    const session = { ...host.session("history"), ipc: ring.from(1), sleep: Bun.sleep };
    return { ...(await (await History.open(session, undefined)).find(question, limit)), asked };
  }

  test.each([
    [50, 50, 1],
    [9000, 7001, 3],
  ])("is fetched as far as a limit of %i needs", async (limit, count, questions) => {
    const { entries, notes, asked } = await findAfter({ kinds: ["operation"] }, limit, 9);
    expect([entries.length, notes, asked]).toEqual([count, [], questions]);
  });

  test("has a note about what was not fetched", async () => {
    const { notes } = await findAfter({ kinds: ["quorum"] }, 9, 1);
    expect(notes).toEqual([expect.stringMatching(/^events before 1970.* may be missing/)]);
  });
});
