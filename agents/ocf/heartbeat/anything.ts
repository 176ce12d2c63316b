/** ocf:heartbeat:anything: runs any program that stays in the foreground, and tracks it by its pid. */

import { Exit } from "../../../lib/base/exit.ts";
import { sessionOf, startTimeOf } from "../../../lib/runtime/resource-processes.ts";
import { type AgentCall, defineAgent } from "../../agent.ts";
import { processesWhere, runningPid, stopService } from "../process.ts";
import { isFile, readState, removeState, statePath, writeState } from "../state-file.ts";

/** Share of the stop timeout that the program gets to end by itself. */
const TIMEOUT_SHARE = 2 / 3;
const DEFAULT_STOP_MS = 20_000;
const LEFT_OVER = "the pid file names no running program, but processes of it are left";

function pidPath(call: AgentCall): string {
  if (call.isSet("pidfile")) return call.parameter("pidfile");
  const ofNamesake = `/run/anything_${call.instance}.pid`;
  return isFile(ofNamesake) ? ofNamesake : `/run/resource-agents/anything_${call.instance}.pid`;
}

/** Holds the pid and start time of the program that `start` has started, which leads a session. */
const sessionState = (call: AgentCall) => statePath(call, "anything");

/** Returns the program and what it has started, even if the program has ended or its pid file is gone. */
function sessionProcesses(call: AgentCall): readonly number[] {
  const [leader, started] = readState(sessionState(call))?.split(" ").map(Number) ?? [];
  if (leader === undefined || !(leader > 1)) return [];
  const isAnother = (startTimeOf(leader) ?? started) !== started;
  return isAnother ? [] : processesWhere((pid) => sessionOf(pid) === leader);
}

function validate(call: AgentCall): number {
  const [program, user] = [call.parameter("binfile"), call.parameter("user")];
  if (Bun.which(program) === null) {
    return call.fail(
      Exit.notInstalled,
      `binfile="${program}": there is no such program on this node`,
    );
  }
  if (user === "root" || call.runSync(["id", "--", user]).exit === 0) return Exit.ok;
  return call.fail(Exit.notInstalled, `user="${user}": there is no such user on this node`);
}

async function start(call: AgentCall): Promise<number> {
  const file = pidPath(call);
  if (runningPid(file) !== undefined) return Exit.ok;
  if (sessionProcesses(call).length > 0) return call.fail(Exit.error, LEFT_OVER);
  const invalid = validate(call);
  if (invalid !== Exit.ok) return invalid;
  const program = call.parameter("binfile");
  // The options are parsed by a shell, as an administrator would type them.
  const line = `exec "$0" ${call.parameter("cmdline_options")}`;
  const user = call.parameter("user");
  const shell = ["sh", "-c", line, program];
  const argv = user === "root" ? shell : ["runuser", "-u", user, "--", ...shell];
  // Fails before the program runs if its pid cannot be recorded: nothing could stop it.
  for (const path of [file, sessionState(call)]) writeState(path, "");
  const pid = call.spawnDetached(argv, {
    stdout: call.parameter("logfile"),
    stderr: call.parameter("errlogfile") || call.parameter("logfile"),
    cwd: call.parameter("workdir"),
  });
  writeState(sessionState(call), `${pid} ${startTimeOf(pid)}`);
  writeState(file, String(pid));
  await call.sleep(200);
  if (runningPid(file) !== undefined) return Exit.ok;
  return call.fail(Exit.error, `${program} exited immediately`);
}

async function monitor(call: AgentCall): Promise<number> {
  const pid = runningPid(pidPath(call));
  if (pid === undefined) {
    return sessionProcesses(call).length > 0 ? call.fail(Exit.error, LEFT_OVER) : Exit.notRunning;
  }
  call.watch(pid, pidPath(call));
  const hook = call.parameter("monitor_hook");
  if (hook === "" || call.isProbe) return Exit.ok;
  const done = await call.run(["sh", "-c", hook]);
  return done.exit === 0 ? Exit.ok : call.fail(Exit.error, `monitor_hook exited with ${done.exit}`);
}

async function stop(call: AgentCall): Promise<number> {
  const givenMs = call.number("stop_timeout") * 1000;
  const waitMs = givenMs > 0 ? givenMs : (call.timeoutMs ?? DEFAULT_STOP_MS) * TIMEOUT_SHARE;
  const pidFile = pidPath(call);
  const service = { pidFile, main: runningPid(pidFile), others: () => sessionProcesses(call) };
  if (!(await stopService(call, service, waitMs))) {
    return call.fail(Exit.error, `${call.parameter("binfile")} could not be stopped`);
  }
  removeState(sessionState(call));
  return Exit.ok;
}

export default defineAgent({
  provider: "heartbeat",
  name: "anything",
  version: "1.0",
  short: "Any program that stays in the foreground",
  long: "Starts a program in the background, monitors its process and stops it. For services that have no agent.",
  parameters: [
    {
      name: "binfile",
      type: "string",
      required: true,
      default: "",
      short: "The program",
      long: "Full path of the program. It must stay in the foreground.",
    },
    {
      name: "cmdline_options",
      type: "string",
      default: "",
      short: "Program options",
      long: "Options for the program, as typed in a shell.",
    },
    {
      name: "workdir",
      type: "string",
      default: "",
      short: "Working directory",
      long: "The directory in which the program runs.",
    },
    {
      name: "pidfile",
      type: "string",
      default: "",
      short: "Pid file",
      long: "File that holds the process ID. Default: a file in /run/resource-agents.",
    },
    {
      name: "logfile",
      type: "string",
      default: "",
      short: "Output file",
      long: "The program's standard output is appended to this file.",
    },
    {
      name: "errlogfile",
      type: "string",
      default: "",
      short: "Error output file",
      long: "The program's standard error is appended to this file. Default: logfile.",
    },
    {
      name: "user",
      type: "string",
      default: "root",
      short: "User",
      long: "The user to run the program as.",
    },
    {
      name: "monitor_hook",
      type: "string",
      default: "",
      short: "Check command",
      long: "A shell command that every monitor runs. The monitor fails if the command does not exit with 0.",
    },
    {
      name: "stop_timeout",
      type: "integer",
      default: "0",
      short: "Time to stop (seconds)",
      long: "Seconds to wait after SIGTERM before the program is killed. 0: two thirds of the stop timeout.",
    },
  ],
  actions: [
    { name: "start", timeoutS: 20, run: start },
    { name: "stop", timeoutS: 20, run: stop },
    { name: "monitor", timeoutS: 20, intervalS: 10, depth: 0, run: monitor },
    { name: "validate-all", timeoutS: 5, run: validate },
  ],
});
