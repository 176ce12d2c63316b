/** The real `AgentCall`: reads parameters from OCF_RESKEY_*, runs programs on this machine, logs to stderr. */

import { durationText } from "../lib/base/duration-text.ts";
import { processLine } from "../lib/base/watched-process.ts";
import { sleepMs } from "../lib/runtime/clock.ts";
import { nodeFs } from "../lib/runtime/engine/builtin.ts";
import { startProcess } from "../lib/runtime/start-process.ts";
import type { AgentCall, AgentDefinition } from "./agent.ts";

/** The words of OCF's own shell functions, so that a parameter means the same for all agents; `y` is not among them. */
const YES = new Set(["1", "yes", "true", "on"]);

/** Agents need programs from the sbin folders, which the PATH of a service may lack. */
export const SYSTEM_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

export const EXIT_NOT_FOUND = 127;
/** The program was ended by a signal. */
const EXIT_SIGNALLED = 128;

function milliseconds(text: string | undefined): number | undefined {
  const value = Number(text ?? "");
  return Number.isFinite(value) && value > 0 ? value : undefined;
}

function printLine(stream: "out" | "err", line: string): void {
  if (stream === "out") console.log(line);
  else console.error(line);
}

/** Creates the call for one action from an environment. */
export function agentCall(
  definition: AgentDefinition,
  action: string,
  env: Readonly<Record<string, string | undefined>>,
  print: typeof printLine = printLine,
): Omit<AgentCall, "setAttribute"> {
  const value = (name: string) => {
    const given = env[`OCF_RESKEY_${name}`];
    if (given !== undefined && given !== "") return given;
    return definition.parameters.find((p) => p.name === name)?.default ?? "";
  };
  const instance = env["OCF_RESOURCE_INSTANCE"] ?? "default";
  const prefix = env["OCF_EXIT_REASON_PREFIX"] ?? "ocf-exit-reason:";
  const isRecurring = milliseconds(env["OCF_RESKEY_CRM_meta_interval"]) !== undefined;
  return {
    action,
    instance,
    env,
    parameter: value,
    isSet: (name) => (env[`OCF_RESKEY_${name}`] ?? "") !== "",
    flag: (name) => YES.has(value(name).toLowerCase()),
    number: (name) => {
      const number = /^[+-]?\d+$/.test(value(name)) ? Number(value(name)) : Number.NaN;
      if (Number.isSafeInteger(number)) return number;
      return Number(definition.parameters.find((p) => p.name === name)?.default ?? 0);
    },
    isProbe: action === "monitor" && !isRecurring,
    timeoutMs: milliseconds(env["OCF_RESKEY_CRM_meta_timeout"]),
    log: (text) => print("err", `${definition.name}(${instance}): ${text}`),
    watch: (pid, pidFile) => {
      if (isRecurring) print("out", processLine(pid, pidFile));
    },
    fail: (exit, reason) => {
      print("err", `${prefix}${reason}`);
      return exit;
    },
    ...programsFor(env),
    sleep: sleepMs,
  };
}

/**
 * Returns how an agent with this environment runs programs. They are also looked for in the folders of the system, and their messages are
 * in English.
 */
export function programsFor(
  env: AgentCall["env"],
): Pick<AgentCall, "runSync" | "run" | "spawnDetached"> {
  const childEnv: Record<string, string> = {};
  for (const [key, text] of Object.entries(env)) if (text !== undefined) childEnv[key] = text;
  childEnv["PATH"] = `${env["PATH"] ?? ""}:${SYSTEM_PATH}`;
  childEnv["LC_ALL"] = "C";
  return {
    runSync: (argv, input) => {
      const stdin = input === undefined ? "ignore" : Buffer.from(input);
      try {
        const done = Bun.spawnSync([...argv], { env: childEnv, stdin, stderr: "pipe" });
        return {
          exit: done.exitCode ?? EXIT_SIGNALLED,
          stdout: done.stdout.toString(),
          stderr: done.stderr.toString(),
        };
      } catch (error) {
        return { exit: EXIT_NOT_FOUND, stdout: "", stderr: `${argv[0]}: ${String(error)}` };
      }
    },
    run: async (argv, options = {}) => {
      const { runProgram } = await import("../lib/runtime/spawn.ts");
      const done = await runProgram({
        ...options,
        argv,
        sparesBackground: true,
        env: { ...childEnv, ...options.env },
      }).done;
      const late = done.timedOut
        ? `killed after ${durationText(options.timeoutMs ?? 0, "exact")}. `
        : "";
      return {
        exit: done.exit ?? (done.error === undefined ? EXIT_SIGNALLED : EXIT_NOT_FOUND),
        stdout: done.stdout,
        stderr: done.error === undefined ? late + done.stderr : `${argv[0]}: ${done.error}`,
      };
    },
    spawnDetached: (argv, options = {}) => {
      const open = (file: string | undefined) =>
        file === undefined || file === "" ? "ignore" : nodeFs().openSync(file, "a", 0o640);
      const out = open(options.stdout);
      const err = open(options.stderr);
      try {
        const child = startProcess({ argv, env: childEnv, cwd: options.cwd || undefined }, [
          "ignore",
          out,
          err,
        ]);
        child.unref();
        return child.pid;
      } catch {
        return 0;
      } finally {
        for (const fd of [out, err]) if (typeof fd === "number") nodeFs().closeSync(fd);
      }
    },
  };
}
