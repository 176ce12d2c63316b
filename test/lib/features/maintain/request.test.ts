/** What the words of `quorate maintain` ask for, and how its command ends. */
import { afterAll, expect, test } from "bun:test";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { requestOf } from "../../../../lib/features/maintain/command/maintain.ts";
import { startWork, whyNotStartable } from "../../../../lib/features/maintain/system/work.ts";
import { endOf } from "../join/scripted-host.ts";

const folder = mkdtempSync(`${tmpdir()}/maintain-`);
afterAll(() => rmSync(folder, { recursive: true }));
const ask = (args: object) => requestOf({ _: [], reboot: false, force: false, ...args });

test.each([
  [{}, {}],
  [{ _: ["/bin/sh", "no-program"] }, { hasCommand: true }],
  [{ force: true }, { isForced: true }],
  [{ done: true, _: ["server7"] }, { mode: "done" }],
  [
    { resume: true, reboot: true },
    { mode: "resume", reboots: true },
  ],
  [{ killed: true }, { mode: "killed" }],
  [{ timeout: "1s" }, { timeoutSeconds: 1 }],
  [{ timeout: "1200ms" }, { timeoutSeconds: 2 }],
  [{ timeout: "720h" }, { timeoutSeconds: 2_592_000 }],
])("%j asks for %j", async (args, request) => {
  expect(await ask(args)).toEqual({
    mode: "begin",
    hasCommand: false,
    reboots: false,
    isForced: false,
    timeoutSeconds: 3600,
    ...request,
  });
});

test.each([
  [{ timeout: "999ms" }, "64: --timeout takes"],
  [{ timeout: "721h" }, "64: --timeout takes"],
  [{ timeout: "soon" }, "64: --timeout takes"],
  [{ done: true, reboot: true }, "64: --done takes"],
  [{ done: true, _: ["a", "b"] }, "64: --done takes"],
  [{ _: ["/nonexistent"] }, "5: /nonexistent: no such program"],
])("%j is refused", async (args, end) => {
  expect(await endOf(ask(args))).toStartWith(end);
});

test.each([
  ["#!/bin/sh -e\n", undefined],
  ["#!/bin/sh\r\n", "its lines end in CR LF, as on Windows"],
  ["#! /nonexistent\n", "its interpreter /nonexistent does not exist"],
])("a script that begins with %j: %p", async (text, why) => {
  writeFileSync(`${folder}/patch`, text, { mode: 0o755 });
  expect(await whyNotStartable(`${folder}/patch`)).toBe(why);
});

test.each([
  ["exit 0", undefined],
  ["exit 1", "has failed with exit code 1"],
])("a command that does %p: %p", async (script, end) => {
  expect(await startWork(["/bin/sh", "-c", script]).done).toBe(end);
});

test("a command that is interrupted, or cannot start, is no success", async () => {
  const work = startWork(["sleep", "60"]);
  work.signal("SIGTERM");
  expect(await work.done).toBe("got SIGTERM");
  expect(await startWork(["/nonexistent"]).done).toStartWith("could not be started");
});

test("a script without #! runs with sh", async () => {
  writeFileSync(`${folder}/plain`, 'exit "$1"\n', { mode: 0o755 });
  expect(await startWork([`${folder}/plain`, "3"]).done).toBe("has failed with exit code 3");
});
