/** ocf:heartbeat:apache: runs the Apache web server with its own configuration file. */

import { Exit } from "../../../lib/base/exit.ts";
import { exitText } from "../../../lib/base/program-output.ts";
import { nodeFs, nodePath } from "../../../lib/runtime/engine/builtin.ts";
import { type AgentCall, defineAgent } from "../../agent.ts";
import { runningPid, stopService } from "../process.ts";
import { readState, removeState, statePath, writeState } from "../state-file.ts";
import { pageProblem } from "./apache-page.ts";
import {
  findServer,
  pidFileOf,
  type Server,
  serverCommand,
  serverProcesses,
  withVariables,
  writtenPidFile,
} from "./apache-server.ts";

const DEFAULT_TIMEOUT_MS = 40_000;
const POLL_MS = 100;
/** Share of a timeout that we wait ourselves, so that there is time left to report what went wrong. */
const TIMEOUT_SHARE = 0.8;

const serverState = (call: AgentCall) => statePath(call, "apache");

/**
 * Returns the pid file of the server that `start` started here: it may still be running after its program or configuration was
 * removed, or its parameters were changed.
 */
function startedPidFile(call: AgentCall): string | undefined {
  const path = readState(serverState(call));
  return path !== undefined && runningPid(path) !== undefined ? path : undefined;
}

/** Returns the pid file of the server that runs, or else the one that it would have. */
async function presentPidFile(
  call: AgentCall,
  server: Server | number,
): Promise<string | undefined> {
  return (
    startedPidFile(call) ?? (typeof server === "number" ? undefined : await pidFileOf(call, server))
  );
}

/**
 * Creates the folders that the server needs in /run. They are missing after a boot, because only the distribution's own service
 * creates them. The lock folder is Debian's, and the server writes to it as its user.
 */
const CREATE_FOLDERS = `mkdir -p "\${0%/*}"
[ -z "$APACHE_LOCK_DIR" ] || [ -d "$APACHE_LOCK_DIR" ] || install -d -o "\${APACHE_RUN_USER:-root}" "$APACHE_LOCK_DIR"`;

/** Apache's warning that the host has no full name. It comes first, whatever the real problem is. */
const NAME_WARNING = "AH00558";

/** Returns why the server did not start, from what it printed. For a syntax error, Apache prints the position and the reason on two lines. */
export function startProblem(printed: string): string {
  const lines = printed.trim().replaceAll(":\n", ": ").split("\n");
  return lines.find((line) => !line.includes(NAME_WARNING)) ?? lines[0] ?? "";
}

async function start(call: AgentCall): Promise<number> {
  const server = findServer(call);
  if (typeof server === "number") return server;
  // The server names its pid file only if the folders exist.
  await call.run(withVariables(call, CREATE_FOLDERS, await writtenPidFile(call, server)));
  const pidFile = await pidFileOf(call, server);
  nodeFs().mkdirSync(nodePath().dirname(pidFile), { recursive: true });
  writeState(serverState(call), pidFile);
  if (runningPid(pidFile) !== undefined) return Exit.ok;
  const done = await call.run(serverCommand(call, server, "-k start"));
  if (done.exit !== 0)
    return call.fail(Exit.error, exitText("Apache", done.exit, startProblem(done.stderr)));
  const waitMs = (call.timeoutMs ?? DEFAULT_TIMEOUT_MS) * TIMEOUT_SHARE;
  for (let waited = 0; waited < waitMs; waited += POLL_MS) {
    if (runningPid(pidFile) !== undefined) return Exit.ok;
    await call.sleep(POLL_MS);
  }
  return call.fail(Exit.error, `${server.program} did not write ${pidFile}`);
}

async function stop(call: AgentCall): Promise<number> {
  const pidFile = await presentPidFile(call, findServer(call));
  const main = pidFile === undefined ? undefined : runningPid(pidFile);
  const waitMs = (call.timeoutMs ?? DEFAULT_TIMEOUT_MS) * TIMEOUT_SHARE;
  if (!(await stopService(call, { pidFile, main, others: () => serverProcesses(call) }, waitMs))) {
    return call.fail(Exit.error, "the web server could not be stopped");
  }
  removeState(serverState(call));
  return Exit.ok;
}

async function monitor(call: AgentCall): Promise<number> {
  const server = findServer(call);
  const pidFile = await presentPidFile(call, server);
  const pid = pidFile === undefined ? undefined : runningPid(pidFile);
  if (pid === undefined) {
    const left = serverProcesses(call);
    if (left.length > 0)
      return call.fail(
        Exit.error,
        `no pid file names the web server, but its process ${left[0]} runs`,
      );
    return typeof server === "number" && !call.isProbe ? server : Exit.notRunning;
  }
  call.watch(pid, pidFile);
  if (typeof server === "number" || call.isProbe) return Exit.ok;
  const wrong = await pageProblem(call, server);
  return wrong === undefined ? Exit.ok : call.fail(Exit.error, wrong);
}

export default defineAgent({
  provider: "heartbeat",
  name: "apache",
  version: "1.0",
  short: "The Apache web server",
  long: "Starts and stops an Apache web server. Monitors with OCF_CHECK_LEVEL 10 also fetch its status page.",
  parameters: [
    {
      name: "configfile",
      type: "string",
      unique: true,
      default: "",
      short: "Configuration file",
      long: "Full path of the server's configuration file. Default: the distribution's.",
    },
    {
      name: "httpd",
      type: "string",
      default: "",
      short: "Server program",
      long: "Full path of the server program. Default: apache2 or httpd.",
    },
    {
      name: "port",
      type: "integer",
      default: "",
      short: "Port",
      long: "The port to which monitors connect, unless a URL names one. Default: that of the first Listen. If it is set, every monitor connects.",
    },
    {
      name: "statusurl",
      type: "string",
      default: "",
      short: "Status page",
      long: "The page that monitors fetch. If it is set, every monitor fetches it, whatever its OCF_CHECK_LEVEL.",
    },
    {
      name: "testregex",
      type: "string",
      default: "</ *html *>",
      short: "Expected page content",
      long: "A regular expression that the status page must match, regardless of case. If it is set, every monitor fetches that page.",
    },
    {
      name: "client",
      type: "string",
      default: "",
      short: "Client program",
      long: "The program that fetches pages, such as curl or wget. Default: the agent itself.",
    },
    {
      name: "testurl",
      type: "string",
      default: "",
      short: "Test page",
      long: "The page that monitors with OCF_CHECK_LEVEL 10 fetch instead of the status page: a URL, or a path on this server.",
    },
    {
      name: "testregex10",
      type: "string",
      default: "",
      short: "Expected content of the test page",
      long: "A regular expression that the test page must match, regardless of case. Default: testregex.",
    },
    {
      name: "testconffile",
      type: "string",
      default: "",
      short: "File of tests",
      long: "Tests for monitors with OCF_CHECK_LEVEL 10. Each begins with a line 'test NAME' and ends with 'end'; the lines between begin with url, match, user, password, client or client_opts.",
    },
    {
      name: "testname",
      type: "string",
      default: "",
      short: "Name of the test",
      long: "The test in testconffile to run. Default: the first one.",
    },
    {
      name: "use_ipv6",
      type: "boolean",
      default: "false",
      short: "Monitor over IPv6",
      long: "If true, monitors connect to ::1 when the server listens on all addresses.",
    },
    {
      name: "options",
      type: "string",
      default: "",
      short: "Additional options",
      long: "Additional options for the server's command line.",
    },
    {
      name: "envfiles",
      type: "string",
      default: "",
      short: "Environment files",
      long: "Shell files that set the variables used in the configuration, separated by spaces; empty for none. Default: the distribution's.",
    },
  ],
  actions: [
    { name: "start", timeoutS: 40, run: start },
    { name: "stop", timeoutS: 60, run: stop },
    { name: "status", timeoutS: 30, run: monitor },
    { name: "monitor", timeoutS: 20, intervalS: 10, depth: 0, run: monitor },
    {
      name: "validate-all",
      timeoutS: 20,
      run: (call) => {
        const server = findServer(call);
        return typeof server === "number" ? server : Exit.ok;
      },
    },
  ],
});
