/** A file stands in for the kernel's trigger, and shows what would have happened to the machine. */
import { afterAll, expect, test } from "bun:test";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { panic, panicAction } from "../../../../lib/daemon/pacemakerd/panic.ts";

const folder = mkdtempSync(join(tmpdir(), "quorate-panic-"));
afterAll(() => rmSync(folder, { recursive: true }));
const trigger = join(folder, "trigger");

test.each([
  ["", "b", false, 0],
  ["crash", "c", false, 0],
  ["off", "o", false, 0],
  ["sync-crash", "c", true, 0],
  ["sync-halt", "b", false, 1],
])("PCMK_panic_action=%s", (PCMK_panic_action, letter, isFlushed, warnings) => {
  const said = [];
  const action = panicAction({ PCMK_panic_action }, (text) => said.push(text));
  writeFileSync(trigger, "");
  panic({ ...action, isFlushed: false }, trigger);
  const outcome = [readFileSync(trigger, "utf8"), action.isFlushed, said.length];
  expect(outcome).toEqual([letter, isFlushed, warnings]);
});

const isGuardRunning = () =>
  Bun.spawnSync(["sh", "-c", "cat /proc/[0-9]*/cmdline"]).stdout.includes(trigger);

test.each([
  ["yes", "is killed", 'process.kill(process.pid, "SIGKILL")', "c"],
  ["yes", "ends on purpose", "guard.release()", ""],
  ["no", "is killed", 'process.kill(process.pid, "SIGKILL")', ""],
])("PCMK_fail_fast=%s, and the manager %s", async (PCMK_fail_fast, _, end, letter) => {
  writeFileSync(trigger, "");
  const env = JSON.stringify({ PCMK_fail_fast, PCMK_panic_action: "crash" });
  const module = join(import.meta.dir, "../../../../lib/daemon/pacemakerd/panic.ts");
  const script = `const guard = require("${module}").guardAgainstCrash(${env}, console.error, "${trigger}"); ${end}`;
  await Bun.spawn([process.execPath, "-e", script]).exited;
  while (isGuardRunning()) await Bun.sleep(10);
  expect(readFileSync(trigger, "utf8")).toBe(letter);
});
