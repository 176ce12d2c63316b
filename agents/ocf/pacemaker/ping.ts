/** ocf:pacemaker:ping: records in a node attribute how many of the given hosts this node can reach. Needs `ping`. */
import { Exit } from "../../../lib/base/exit.ts";
import { selfCommand } from "../../../lib/runtime/command-line.ts";
import { type AgentCall, defineAgent } from "../../agent.ts";
import { readState, removeState, statePath, writeState } from "../state-file.ts";

async function reachable(call: AgentCall, host: string): Promise<boolean> {
  const seconds = String(Math.max(1, call.number("timeout")));
  const attempts = String(Math.max(1, call.number("attempts")));
  const family = host.includes(":") ? ["-6"] : [];
  const done = await call.run(["ping", "-n", "-q", "-W", seconds, "-c", attempts, ...family, host]);
  return done.exit === 0;
}

/** Pings all hosts in parallel and publishes the score. */
async function measure(call: AgentCall): Promise<number> {
  const hosts = call
    .parameter("host_list")
    .split(/\s+/)
    .filter((h) => h !== "");
  const answers = await Promise.all(hosts.map((host) => reachable(call, host)));
  const score = answers.filter(Boolean).length * call.number("multiplier");
  const name = ["-n", call.parameter("name"), "-B", String(score), "-d", call.parameter("dampen")];
  const done = await call.run([...selfCommand(), "attrd_updater", ...name]);
  if (done.exit !== 0) call.log(`attrd_updater: ${done.stderr.trim()}`);
  return score < call.number("failure_score")
    ? call.fail(Exit.error, `the score is ${score}, which is below failure_score`)
    : Exit.ok;
}

export default defineAgent({
  provider: "pacemaker",
  name: "ping",
  version: "1.0",
  short: "Network connectivity of a node",
  long: "Pings the hosts in host_list. The number of those that answer, times multiplier, becomes a node attribute for use in rules.",
  parameters: [
    {
      name: "host_list",
      type: "string",
      required: true,
      default: "",
      short: "Hosts to ping",
      long: "Names or addresses of the hosts, separated by spaces.",
    },
    {
      name: "name",
      type: "string",
      default: "pingd",
      short: "Attribute name",
      long: "The node attribute that holds the score.",
    },
    {
      name: "multiplier",
      type: "integer",
      default: "1",
      short: "Score per host",
      long: "How much each host that answers adds to the score.",
    },
    {
      name: "dampen",
      type: "time",
      default: "5s",
      short: "Dampening",
      long: "How long to wait for further changes before the attribute is written.",
    },
    {
      name: "attempts",
      type: "integer",
      default: "3",
      short: "Attempts per host",
      long: "How many pings to send to each host. One answer is enough.",
    },
    {
      name: "timeout",
      type: "integer",
      default: "2",
      short: "Timeout (seconds)",
      long: "How many seconds to wait for an answer.",
    },
    {
      name: "failure_score",
      type: "integer",
      default: "0",
      short: "Minimum score",
      long: "Start and monitor fail if the score is lower than this. 0 disables the check.",
    },
    {
      name: "state",
      type: "string",
      unique: true,
      default: "",
      short: "State file",
      long: "File that exists while the resource is running. Default: a file in /run/resource-agents.",
    },
  ],
  actions: [
    {
      name: "start",
      timeoutS: 60,
      run: async (call) => {
        writeState(statePath(call, "ping"), "running");
        return await measure(call);
      },
    },
    {
      name: "stop",
      timeoutS: 20,
      run: async (call) => {
        removeState(statePath(call, "ping"));
        await call.run([...selfCommand(), "attrd_updater", "-D", "-n", call.parameter("name")]);
        return Exit.ok;
      },
    },
    {
      name: "monitor",
      timeoutS: 60,
      intervalS: 10,
      depth: 0,
      run: (call) =>
        readState(statePath(call, "ping")) === undefined ? Exit.notRunning : measure(call),
    },
    { name: "validate-all", timeoutS: 20, run: () => Exit.ok },
  ],
});
