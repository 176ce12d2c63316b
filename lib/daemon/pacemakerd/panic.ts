/** How this machine is brought down when the manager cannot go on safely (PCMK_panic_action), or crashes (PCMK_fail_fast). */
import { table } from "../../base/table.ts";
import { isTrue } from "../../base/truth.ts";
import type { Variables } from "../../runtime/service-settings.ts";
import { runProgram } from "../../runtime/spawn.ts";
import { type ResetAction, resetMachine, resetScript } from "../../runtime/watchdog.ts";

export interface PanicAction {
  readonly action: ResetAction;
  /** Unsaved data is written first. */
  readonly isFlushed: boolean;
}

/** A lost disk would block `sync` forever, so it only gets this time. */
const FLUSH_SECONDS = 1;

const actions = table<ResetAction>({ reboot: "reboot", off: "off", crash: "crashdump" });

/** Reads PCMK_panic_action. An unknown value is reported to `warn`, and falls back to a reboot. */
export function panicAction(env: Variables, warn = (_text: string): void => {}): PanicAction {
  const text = env["PCMK_panic_action"] || "reboot";
  const word = text.replace(/^sync-/, "");
  const action = actions[word];
  if (action === undefined) {
    const known = "reboot, off or crash, with or without sync- before it";
    warn(`PCMK_panic_action must be ${known}, not ${JSON.stringify(text)}; using reboot`);
  }
  return { action: action ?? "reboot", isFlushed: action !== undefined && word !== text };
}

/** Brings this machine down. It blocks, so that the manager does nothing more. Returns false if the kernel cannot do it. */
export function panic({ action, isFlushed }: PanicAction, trigger?: string): boolean {
  if (isFlushed) {
    // This does not throw if the host has no process left, which must not prevent the reset.
    runProgram({ argv: ["/bin/sh", "-c", "sync"] });
    Bun.sleepSync(1000 * FLUSH_SECONDS);
  }
  return resetMachine(action, trigger);
}

export interface CrashGuard {
  /** This process ends on purpose. */
  release(): void;
}

/**
 * With PCMK_fail_fast, brings this machine down if this process ends without `release`. A shell waits for the end of a pipe, so it
 * works after any signal, whoever has started the manager.
 */
export function guardAgainstCrash(
  env: Variables,
  warn: (text: string) => void,
  trigger?: string,
): CrashGuard | undefined {
  if (!isTrue(env["PCMK_fail_fast"] ?? "no")) return undefined;
  const { action, isFlushed } = panicAction(env);
  const reset = resetScript(action, trigger);
  if (reset === undefined) {
    warn("PCMK_fail_fast has no effect: the kernel cannot reset the machine (/proc/sysrq-trigger)");
    return undefined;
  }
  const flush = isFlushed ? `sync & sleep ${FLUSH_SECONDS};` : "";
  const shell = Bun.spawn(["/bin/sh", "-c", `read -r _; ${flush} ${reset}`], {
    stdio: ["pipe", "ignore", "ignore"],
  });
  shell.unref();
  return { release: () => shell.kill("SIGKILL") };
}
