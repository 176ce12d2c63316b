/**
 * Restarts the program with other settings of the engine and its allocator, which read them from the environment before
 * any of our code runs. The new program replaces the old one: it has the same pid and the same arguments.
 */
import { basename } from "node:path";
import { assert } from "../../base/assert.ts";
import { releaseCollectorSignal, replaceProgram } from "../ffi/exec.ts";
import { readFileBytes, writeFileBytes } from "../ffi/file.ts";
import { RESERVATIONS } from "./reservations.ts";

const PROGRAM = "/proc/self/exe";
/**
 * The garbage collector's usual signal is blocked across the restart, and may be pending
 * (ffi/exec.ts); 16 is unused on Linux.
 */
const collectorSettings = { JSC_SIGNAL_FOR_GC: "16" };

/** Returns the NUL-terminated texts in a file of /proc, with one character for each byte. */
function texts(path: string): readonly string[] {
  const bytes = readFileBytes(path) ?? new Uint8Array();
  return Buffer.from(bytes).toString("latin1").split("\0").slice(0, -1);
}

/**
 * Applies `settings` (environment variables) to this process. Call it before anything is opened, printed or given to a Worker: the first
 * call does not return, but restarts the program with the same pid and arguments; the call in the new program
 * returns. Child processes do not inherit the settings. Returns false if the system does not allow a restart; the
 * process then continues without them.
 */
export function restartWith(settings: Readonly<Record<string, string>>): boolean {
  const all = Object.entries({ ...settings, ...collectorSettings });
  const names = all.map(([name]) => name);
  // cmd/main.ts hides the start's variables, so the program would restart for ever.
  assert(!names.some((name) => name in RESERVATIONS), "a setting of the start cannot change");
  const words = texts("/proc/self/cmdline");
  if (names.some((name) => process.env[name] === undefined)) {
    const wanted = all.map(([name, value]) => `${name}=${value}`);
    const others = texts("/proc/self/environ").filter(
      (text) => !names.includes(text.slice(0, text.indexOf("="))),
    );
    // The kernel refuses new threads during execve, and the engine aborts then. So no collection may be about to start its helpers.
    Bun.gc(true);
    replaceProgram(PROGRAM, words, [...others, ...wanted]);
    return false;
  }
  if (process.env["JSC_SIGNAL_FOR_GC"] === collectorSettings.JSC_SIGNAL_FOR_GC)
    releaseCollectorSignal();
  for (const name of names) delete process.env[name];
  // The kernel names a process after the file that it runs, but users look for the name that they called.
  writeFileBytes("/proc/self/comm", new TextEncoder().encode(basename(words[0] ?? "")));
  return true;
}
