/** The log of several hosts as one list. */
import { afterAll, expect, test } from "bun:test";
import {
  appendFileSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { formatTime } from "../../../../../lib/base/time/pattern.ts";
import { WebBackend } from "../../../../../lib/features/web/backend/backend.ts";
import {
  isEntryAt,
  readEntry,
  timeOfEntry,
} from "../../../../../lib/features/web/backend/log-lines.ts";
import { logMasker, searchLogs } from "../../../../../lib/features/web/backend/log-search.ts";
import { FileSegment } from "../../../../../lib/features/web/backend/log-segments.ts";
import { selector } from "../../../../../lib/features/web/log/filter.ts";
import { pageOf } from "../../../../../lib/features/web/log/pages.ts";
import { filesOfLog } from "../../../../../lib/runtime/log-blocks.ts";
import { readLogTail } from "../../../../../lib/runtime/log-tail.ts";
import { zoneOffset } from "../../../../../lib/runtime/zone.ts";
import { MemoryHost } from "../../../support/memory-session.ts";
import { expectDescribed } from "../backend/described.ts";

const scratch = mkdtempSync(join(tmpdir(), "log-search-"));
afterAll(() => rmSync(scratch, { recursive: true }));

/** 23 December 2026, 19:14. */
const NOW = 1_798_053_240_000;
function read(text: string) {
  const starts = [...text.matchAll(/^/gm)].flatMap(({ index }) =>
    isEntryAt(text, index) ? index : [],
  );
  return starts.map((start, next) => {
    const entry = text.slice(start, starts[next + 1]);
    return readEntry(
      entry,
      timeOfEntry(entry, NOW, () => 0),
    );
  });
}
const at = (seconds: number) => NOW + seconds * 1000;

test("all formats of the daemons and of the journal are understood", () => {
  const text = `Dec 23 19:13:48 [195] server7 corosync notice  [TOTEM ] Members left: 6
Dec 23 19:13:49 corosync [pcmk  ] WARN: fencing is off
Dec 23 19:13:51.813 server7 pacemakerd [200] error: web failed
  and this is why
2026-12-23T19:13:52+0000 server7 pacemakerd[200]: notice: web started
`;
  expect(read(text)).toEqual([
    { at: at(-12), severity: "notice", source: "TOTEM", text: "Members left: 6" },
    { at: at(-11), severity: "warning", source: "pcmk", text: "fencing is off" },
    {
      at: at(-8.187),
      severity: "error",
      source: "pacemakerd",
      text: "web failed\n  and this is why",
    },
    { at: at(-8), severity: "notice", source: "pacemakerd", text: "web started" },
  ]);
});

test("an agent's errors are errors, and belong to its resource", () => {
  const text = `Dec 23 19:13:48  nginx(web)[354]:    ERROR: unknown directive
2026-12-23T19:13:49+0000 server7 nginx(web)[355]: ERROR: from the journal
cloud(web)[356]:\tDec 23 19:13:50 ERROR: from Python
Dec 23 19:13:51  nginx(web)[354]:    INFO: stopped
Dec 23 19:13:52  pgsql(db)[357]:    ERROR: another resource
`;
  const found = read(text).filter(selector({ severity: "error", resource: "web" }).isMatch);
  expect(found.map((one) => one.text)).toEqual([
    "unknown directive",
    "from the journal",
    "from Python",
  ]);
});

test("a resource is found by its whole name, also in the names of its operations", () => {
  const texts = ["web started", "web_start_0 is due", "webip started", "my-web started"];
  const { isMatch } = selector({ resource: "web" });
  expect(texts.filter((text) => isMatch({ severity: "info", source: "", text }))).toEqual(
    texts.slice(0, 2),
  );
});

test("a line has the offset from UTC of its own season", () => {
  const offsetAt = (epoch: number) => (epoch < Date.UTC(2026, 9, 25, 1) / 1000 ? 7200 : 3600);
  expect(timeOfEntry("Oct 24 12:00:00 x", NOW, offsetAt)).toBe(Date.UTC(2026, 9, 24, 10));
  expect(timeOfEntry("Oct 26 12:00:00 x", NOW, offsetAt)).toBe(Date.UTC(2026, 9, 26, 11));
});

const BEGIN = Math.floor(Date.now() / 1000) * 1000 - 86_400_000;
/** Three lines share each second, and every seventh has a second line. */
const timeOf = (number: number) => BEGIN + Math.floor(number / 3) * 1000;
const entry = (
  number: number,
  text = `line ${number} ${"ü".repeat(100)}${number % 7 ? "" : "\n  more"}`,
) =>
  `${formatTime("%b %d %T", timeOf(number), zoneOffset(timeOf(number) / 1000))} a pacemakerd [1] notice: ${text}\n`;
const range = (from: number, to: number) => Array.from({ length: to - from }, (_, at) => from + at);
const entries = (from: number, to: number) =>
  range(from, to)
    .map((number) => entry(number))
    .join("");
const numbersOf = (lines) => lines.map(({ text }) => Number(text.split(" ")[1]));

/** Returns the API of a host with a log, whose searches each get through `steps` steps. @param ahead its clock's error */
function hostWithLog({ steps = Infinity, ahead = 0, secrets = [] } = {}) {
  const path = join(mkdtempSync(join(scratch, "host-")), "x.log");
  const host = new MemoryHost();
  host.nowMs = Date.now();
  let ticks = 0;
  const tools = {
    masking: async () => (secrets.length > 0 ? logMasker(secrets) : String),
    elapsed: () => (++ticks * 600) / steps,
  };
  const run = async (task: string, search) => {
    if (task === "stashed") return [];
    if (host.env["BUSY"]) return { ok: false, text: "busy" };
    const logs = new Map([["x", filesOfLog(path).map((file) => new FileSegment(file))]]);
    const found = await searchLogs(logs, search, tools);
    return { ok: true, text: JSON.stringify({ ...found, now: host.nowMs + ahead }) };
  };
  host.env["CIB_file"] = "/none.xml";
  const answers = [];
  const backend = new WebBackend(host.session("web"), (one) => answers.push(one), { run });
  const ask = async (given: Readonly<Record<string, string | number>>) => {
    const query = Object.fromEntries(
      Object.entries(given).map(([name, value]) => [name, String(value)]),
    );
    const user = { name: "root", groups: [], canChange: true };
    await backend.receive({ id: 1, route: "log", names: {}, query, accept: "", user });
    const body = JSON.parse(answers.pop().body);
    expectDescribed("log", body);
    return body;
  };
  /** Returns the lines of all pages in one direction. */
  const follow = async (first, way: "before" | "after", filter = {}) => {
    let [answer, lines] = [first, first.lines];
    while (way === "before" ? answer.hasEarlier : answer.hasLater) {
      answer = await ask({ ...filter, [way]: answer.last });
      lines = way === "before" ? [...answer.lines, ...lines] : [...lines, ...answer.lines];
    }
    return lines;
  };
  return { path, ask, follow, host };
}

function rotatedHost(options?: Parameters<typeof hostWithLog>[0]) {
  const host = hostWithLog(options);
  writeFileSync(`${host.path}.10.gz`, Bun.gzipSync(entries(0, 1500)));
  writeFileSync(`${host.path}.2.gz`, Bun.gzipSync(entries(1500, 1600)));
  writeFileSync(`${host.path}.1`, entries(1600, 4600));
  writeFileSync(host.path, entries(4600, 4700));
  return host;
}

test("page by page, each line of all files comes once, backwards and forwards", async () => {
  const { ask, follow } = rotatedHost();
  expect(numbersOf(await follow(await ask({}), "before"))).toEqual(range(0, 4700));
  expect(numbersOf(await follow(await ask({ at: 0 }), "after"))).toEqual(range(0, 4700));
});

test.each([300, 1500, 1599, 4200, 4650])(
  "the time of line %i divides the log there",
  async (number) => {
    const { ask } = rotatedHost();
    const later = await ask({ at: timeOf(number) });
    const earlier = await ask({ before: later.last });
    expect(numbersOf([earlier.lines.at(-1), later.lines[0]])).toEqual([number - 1, number]);
  },
);

test("a search that is interrupted goes on, and finds a word at the far end or nowhere", async () => {
  const { ask, follow } = rotatedHost({ steps: 2 });
  const found = async (text: string) =>
    numbersOf(await follow(await ask({ text }), "before", { text }));
  expect(await ask({ text: "nowhere" })).toMatchObject({
    lines: [],
    hasEarlier: true,
    reached: expect.any(Number),
  });
  expect(await found("nowhere")).toEqual([]);
  expect(await found("1234 Üü")).toEqual([1234]);
});

test("new lines come once, also across a rotation, and a line in progress only when it is whole", async () => {
  const { path, ask } = hostWithLog();
  writeFileSync(path, entries(0, 3) + entry(3).slice(0, 30));
  let answer = await ask({});
  const news = async () => {
    answer = await ask({ after: answer.last });
    return numbersOf(answer.lines);
  };
  expect([numbersOf(answer.lines), await news()]).toEqual([[0, 1, 2], []]);
  appendFileSync(path, entry(3).slice(30));
  renameSync(path, `${path}.1`);
  writeFileSync(path, entries(4, 6));
  expect([await news(), await news()]).toEqual([[3, 4, 5], []]);
  appendFileSync(path, entry(6));
  writeFileSync(`${path}-20270101.gz`, Bun.gzipSync(readFileSync(path)));
  rmSync(`${path}.1`);
  writeFileSync(path, entries(7, 20));
  expect(await news()).toEqual(range(6, 20));
  expect(await ask({ after: 7 })).toMatchObject({ isContinued: false });
});

test("a search matches nothing inside a masked value", async () => {
  const { path, ask } = hostWithLog({ secrets: ["hunter-two"] });
  writeFileSync(path, entry(0, "login with hunter-two") + entry(1, "run password=Sesame"));
  for (const text of ["hunter", "with h", "Ses"]) expect((await ask({ text })).lines).toEqual([]);
  expect((await ask({ resource: "hunter-two" })).lines).toEqual([]);
  expect((await ask({ text: "with ***" })).lines).toMatchObject([{ text: "login with ******" }]);
});

test("a password is masked in any attribute of XML, and where a line has its source", async () => {
  const { path, ask } = hostWithLog({ secrets: ["opensesame"] });
  const denied = entry(1, "").replace(/a pacemakerd.*/, "login opensesame: denied");
  writeFileSync(path, entry(0, 'sent <login user="app" cred="opensesame"/>') + denied);
  expect((await ask({ text: "opens" })).lines).toEqual([]);
  expect((await ask({})).lines).toMatchObject([
    { text: 'sent <login user="app" cred="******"/>' },
    { source: "******", text: "denied" },
  ]);
});

test("a file that a program has to unpack is searched too", async () => {
  const { path, ask } = hostWithLog();
  writeFileSync(`${path}-20260101`, entries(0, 3));
  expect(Bun.spawnSync(["xz", `${path}-20260101`]).exitCode).toBe(0);
  writeFileSync(`${path}-20260108`, entries(3, 6));
  expect(numbersOf((await ask({})).lines)).toEqual(range(0, 6));
});

test("a host that was missing during a search has earlier lines once it answers", async () => {
  const { path, ask, host } = hostWithLog();
  writeFileSync(path, entries(0, 3));
  host.env["BUSY"] = "yes";
  const first = await ask({});
  expect(first).toMatchObject({ lines: [], hasEarlier: false, missing: [{ reason: "busy" }] });
  delete host.env["BUSY"];
  const second = await ask({ after: first.last });
  expect(second).toMatchObject({ lines: [], hasEarlier: true, missing: [] });
  expect(numbersOf((await ask({ before: second.last })).lines)).toEqual([0, 1, 2]);
});

test("a damaged file is named, and the others are searched", async () => {
  const { path, ask } = rotatedHost();
  writeFileSync(`${path}.2.gz`, "no gzip");
  const { lines, limited } = await ask({ text: "line 12 " });
  expect(numbersOf(lines)).toEqual([12]);
  expect(limited).toMatchObject([{ reason: expect.stringContaining("x.log.2.gz cannot be read") }]);
});

test("lines of a host with a wrong clock get the time of the cluster", async () => {
  const { ask } = rotatedHost({ ahead: 3_600_000 });
  const [first] = (await ask({ at: timeOf(300) - 3_600_000 + 1 })).lines;
  expect(Math.abs(numbersOf([first])[0] - 300)).toBeLessThanOrEqual(3);
  expect(Math.abs(first.at + 3_600_000 - timeOf(300))).toBeLessThanOrEqual(2000);
});

test("a page ends where the slowest search has stopped, and the other log goes on at its first line that is left", () => {
  const place = (time: number) => ({ segment: "s", offset: time, at: time });
  const part = (node: string, times: readonly number[], ended: number, isComplete: boolean) => {
    const lines = times.map((time) => ({ at: time, text: node, place: place(time) }));
    return { node, ahead: 0, lines, ended: place(ended), isComplete };
  };
  const page = pageOf(
    [part("a", [9, 7, 2], 0, true), part("b", [8], 5, false), part("c", [], 0, true)],
    true,
  );
  expect(page.lines.map((line) => line.at)).toEqual([7, 8, 9]);
  expect([page.places, page.reached]).toEqual([[place(2), place(5), null], 5]);
});

test("only whole lines at the end of a file are read", () => {
  const path = join(scratch, "tail.log");
  writeFileSync(path, "first\nsecond\nthi");
  expect([readLogTail(path, 11), readLogTail(path, 100)]).toEqual(["second\n", "first\nsecond\n"]);
});
