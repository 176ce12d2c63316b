/** Shared by the agents for tests, whose resources consist only of a state file. */

import { Exit } from "../../lib/base/exit.ts";
import { nodeFs } from "../../lib/runtime/engine/builtin.ts";
import type { AgentAction, AgentCall, AgentParameter } from "../agent.ts";
import { readState, removeState, statePath, writeState } from "./state-file.ts";

export const DUMMY_PARAMETERS: readonly AgentParameter[] = [
  {
    name: "state",
    type: "string",
    unique: true,
    default: "",
    short: "State file",
    long: "File that exists while the resource is running. Default: a file in /run/resource-agents.",
  },
  {
    name: "fake",
    type: "string",
    default: "dummy",
    reloadable: true,
    short: "Dummy value",
    long: "Not used. Change it to see the resource reload.",
  },
];

/** Appends the environment to `envfile`, if the agent has that parameter. */
function dumpEnvironment(call: AgentCall): void {
  if (!call.isSet("envfile")) return;
  const variables = Object.entries(call.env).map(([name, value]) => `${name}=${value}\n`);
  const text = `### ${call.action} @ ${new Date().toISOString()} ###\n${variables.sort().join("")}###\n`;
  try {
    nodeFs().appendFileSync(call.parameter("envfile"), text);
  } catch (error) {
    call.log(`could not write envfile: ${String(error)}`);
  }
}

export const ENVFILE: AgentParameter = {
  name: "envfile",
  type: "string",
  default: "",
  reloadable: true,
  short: "Environment dump",
  long: "Each action appends its environment to this file.",
};

/** Returns actions that honour `envfile`. */
export function withEnvfile(actions: readonly AgentAction[]): readonly AgentAction[] {
  return actions.map((action) => ({
    ...action,
    run: (call) => {
      dumpEnvironment(call);
      return action.run!(call);
    },
  }));
}

/** Waits for the seconds in a parameter, if the agent has it. */
export async function delay(call: AgentCall, name: string): Promise<void> {
  const seconds = Number(call.parameter(name));
  if (seconds > 0) await call.sleep(seconds * 1000);
}

/** Returns the result that `fail_start_on` asks for. The action itself has already taken effect. */
function requestedResult(call: AgentCall): number {
  const node = call.env["OCF_RESKEY_CRM_meta_on_node"] ?? "";
  if (node === "" || call.parameter("fail_start_on") !== node) return Exit.ok;
  return call.fail(Exit.error, `${call.action} fails on ${node}, as fail_start_on requests`);
}

async function start(call: AgentCall): Promise<number> {
  await delay(call, "op_sleep");
  writeState(statePath(call, "Dummy"), "running");
  return requestedResult(call);
}

async function stop(call: AgentCall): Promise<number> {
  await delay(call, "op_sleep");
  removeState(statePath(call, "Dummy"));
  return Exit.ok;
}

const isRunning = (call: AgentCall) => readState(statePath(call, "Dummy")) !== undefined;

async function monitor(call: AgentCall): Promise<number> {
  await delay(call, "op_sleep");
  return isRunning(call) ? Exit.ok : Exit.notRunning;
}

function reload(call: AgentCall): number {
  call.log(`reloaded with fake="${call.parameter("fake")}"`);
  return requestedResult(call);
}

export const DUMMY_ACTIONS: readonly AgentAction[] = [
  { name: "start", timeoutS: 20, run: start },
  { name: "stop", timeoutS: 20, run: stop },
  { name: "monitor", timeoutS: 20, intervalS: 10, depth: 0, run: monitor },
  { name: "reload", timeoutS: 20, run: reload },
  { name: "reload-agent", timeoutS: 20, run: reload },
  {
    name: "migrate_to",
    timeoutS: 20,
    run: (call) => (isRunning(call) ? stop(call) : Exit.error),
  },
  { name: "migrate_from", timeoutS: 20, run: start },
  { name: "validate-all", timeoutS: 20, run: () => Exit.ok },
];
