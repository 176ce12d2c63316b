/** The log of several hosts as one list. */
import { expect, test } from "bun:test";
import { appendFileSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { readHostLines } from "../../../../../lib/features/web/backend/log-lines.ts";
import { mergedLines, selectedLines } from "../../../../../lib/features/web/log/lines.ts";
import { readLogTail } from "../../../../../lib/runtime/log-tail.ts";

/** 23 December 2026, 19:14. */
const NOW = 1_798_053_240_000;
const log = (text: string, now = NOW) => ({
  now,
  offset: 0,
  parts: [{ path: "/var/log/x.log", text, end: 0 }],
});
const at = (seconds: number) => NOW + seconds * 1000;

test("all formats of the daemons and of the journal are understood", () => {
  const text = `Dec 23 19:13:48 [195] server7 corosync notice  [TOTEM ] Members left: 6
Dec 23 19:13:49 corosync [pcmk  ] WARN: fencing is off
Dec 23 19:13:51.813 server7 pacemakerd [200] error: web failed
  and this is why
2026-12-23T19:13:52+0000 server7 pacemakerd[200]: notice: web started
`;
  expect(readHostLines(log(text), NOW)).toEqual([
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
  const lines = readHostLines(log(text), NOW).map((one, i) => ({ ...one, id: i + 1, node: "a" }));
  const found = selectedLines(lines, { severity: "error", resource: "web" }, 10);
  expect(found.map((one) => one.text)).toEqual([
    "unknown directive",
    "from the journal",
    "from Python",
  ]);
});

test("lines of a host with a wrong clock get the time of the cluster", () => {
  const text = "Dec 23 20:13:50 server7 pacemakerd [200] notice: web started\n";
  expect(readHostLines(log(text, at(3600)), NOW)[0]?.at).toBe(at(-10));
});

const line = (id: number, seconds: number, text: string, node = "server6") => ({
  id,
  at: at(seconds),
  node,
  text,
  severity: "notice",
  source: "pacemakerd",
});

test("late lines get into their place, and none is there twice", () => {
  const before = [line(1, 1, "a"), line(2, 5, "b")];
  const news = [line(2, 5, "b"), line(3, 3, "late", "server7")];
  expect(mergedLines(before, news, 10).map(({ text }) => text)).toEqual(["a", "late", "b"]);
  expect(mergedLines(before, news, 2).map(({ text }) => text)).toEqual(["late", "b"]);
});

test("a resource is found by its whole name, also in the names of its operations", () => {
  const texts = ["web started", "web_start_0 is due", "webip started", "my-web started"];
  const lines = texts.map((text, i) => line(i + 1, i, text));
  expect(selectedLines(lines, { resource: "web" }, 10).map(({ id }) => id)).toEqual([1, 2]);
  expect(selectedLines(lines, { severity: "warning" }, 10)).toEqual([]);
  expect(selectedLines(lines, { text: "STARTED", after: 1 }, 1).map(({ id }) => id)).toEqual([4]);
});

test("only whole new lines of a file are read, and after a rotation the new file", () => {
  const folder = mkdtempSync(join(tmpdir(), "log-tail-"));
  const path = join(folder, "x.log");
  try {
    writeFileSync(path, "first\nsecond\nthi");
    expect(readLogTail(path, undefined, 11)).toEqual({ text: "second\n", end: 13 });
    appendFileSync(path, "rd\n");
    expect(readLogTail(path, 13, 100)).toEqual({ text: "third\n", end: 19 });
    expect(readLogTail(path, 19, 100)).toEqual({ text: "", end: 19 });
    writeFileSync(path, "new\n");
    expect(readLogTail(path, 19, 100)).toEqual({ text: "new\n", end: 4 });
  } finally {
    rmSync(folder, { recursive: true });
  }
});
