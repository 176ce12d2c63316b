/**
 * ocf:pacemaker:controld: runs dlm_controld, which GFS2 and lvmlockd need. The daemon is never killed: lockspaces that stay in the kernel
 * without it block every other node until this one is reset.
 */
import { Exit } from "../../../lib/base/exit.ts";
import { exitText } from "../../../lib/base/program-output.ts";
import { isTrue } from "../../../lib/base/truth.ts";
import { wordsIn } from "../../../lib/base/words.ts";
import { nodeFs, nodePath } from "../../../lib/runtime/engine/builtin.ts";
import { sendSignal } from "../../../lib/runtime/pidfile.ts";
import { type Agent, type AgentCall, type AgentParameter, defineAgent } from "../../agent.ts";
import { EXIT_NOT_FOUND } from "../../call.ts";
import { clusterOption, runTool } from "../cluster.ts";
import { processesNamed, waitFor } from "../process.ts";
import { namesIn } from "../state-file.ts";

const START_S = 90;
const STOP_S = 100;

const daemons = (call: AgentCall): readonly number[] =>
  processesNamed(nodePath().basename(call.parameter("daemon")));

/** Returns the result for a host without the daemon. If it has left lockspaces behind, asks the cluster to reset the host. */
async function withoutDaemon(call: AgentCall, kernel: string, clean: number): Promise<number> {
  const lockspaces = namesIn(`${kernel}/dlm`);
  if (lockspaces.length === 0) return clean;
  // The reason comes first, because a successful request does not return.
  const exit = call.fail(
    Exit.error,
    `Uncontrolled lockspace exists (${lockspaces.join(", ")}): this node must be reset, and asks to be fenced`,
  );
  const node =
    call.env["OCF_RESKEY_CRM_meta_on_node"] ||
    (await runTool(call, "crm_node", "-n")).stdout.trim();
  const done = await runTool(call, "stonith_admin", `--reboot=${node}`, "--tag", "controld");
  if (done.exit !== 0)
    call.log(`this node was not fenced; reset it by hand: ${done.stderr.trim()}`);
  return exit;
}

/** Returns what the running daemon waits for in vain; undefined if nothing. */
async function deadlock(call: AgentCall): Promise<string | undefined> {
  const status = await call.run(["dlm_tool", "status", "-v"]);
  const merging = /stateful_merge_wait=(\d+)/.exec(status.stdout)?.[1];
  if (merging !== undefined) return merging === "0" ? undefined : "stateful_merge_wait";
  // A daemon that does not report this shows it only by waiting for a fencing that nobody carries out.
  if (!(await call.run(["dlm_tool", "ls"])).stdout.includes("wait fencing")) return undefined;
  const history = await runTool(call, "stonith_admin", "-H", "*", "--output-as", "xml");
  return history.stdout.includes('status="pending"') ? undefined : "wait fencing";
}

async function monitor(call: AgentCall, kernel: string): Promise<number> {
  if (daemons(call).length === 0) return await withoutDaemon(call, kernel, Exit.notRunning);
  const state = await deadlock(call);
  return state === undefined ? Exit.ok : call.fail(Exit.error, `DLM status is: ${state}`);
}

function validate(call: AgentCall): number {
  if (!isTrue(call.env["OCF_RESKEY_CRM_meta_globally_unique"])) return Exit.ok;
  return call.fail(Exit.notConfigured, "a host has only one DLM: remove globally-unique=true");
}

/** Loads and mounts what the daemon needs. Returns what is still missing; undefined if nothing. */
async function prepareKernel(call: AgentCall, kernel: string): Promise<string | undefined> {
  const config = `${kernel}/config`;
  const exists = nodeFs().existsSync;
  if (exists(`${config}/dlm`)) return undefined;
  if (!exists(config)) await call.run(["modprobe", "configfs"]);
  if (!nodeFs().readFileSync("/proc/self/mounts", "utf8").includes(` ${config} configfs `)) {
    await call.run(["mount", "-t", "configfs", "none", config]);
  }
  const { stderr } = await call.run(["modprobe", "dlm"]);
  if (exists(`${config}/dlm`)) return undefined;
  return `${config}/dlm does not exist: the kernel needs the modules configfs and dlm. ${stderr}`.trim();
}

/** Returns the result of a start that the cluster's options forbid; undefined if they allow it. */
async function refusal(call: AgentCall): Promise<number | undefined> {
  if (!call.flag("allow_stonith_disabled")) {
    const fencing = await clusterOption(call, ["fencing-enabled", "stonith-enabled"], "true");
    if (!isTrue(fencing.value, true)) {
      const why = `DLM hangs after a failure unless the node is fenced: set ${fencing.name}=true`;
      return call.fail(Exit.notConfigured, why);
    }
  }
  const policy = await clusterOption(call, ["no-quorum-policy"], "stop").catch(() => undefined);
  if (policy !== undefined && policy.value !== "freeze") {
    call.log("DLM's users cannot stop without quorum; no-quorum-policy=freeze is recommended");
  }
  return undefined;
}

/** True once the daemon has told the kernel the address of a node. No lockspace can be joined before that. */
function hasAddresses(kernel: string): boolean {
  const nodes = `${kernel}/config/dlm/cluster/comms`;
  return namesIn(nodes).some((node) => {
    try {
      return nodeFs().readFileSync(`${nodes}/${node}/addr_list`, "utf8").trim() !== "";
    } catch {
      // The node has just left.
      return false;
    }
  });
}

async function start(call: AgentCall, kernel: string): Promise<number> {
  const invalid = validate(call);
  if (invalid !== Exit.ok) return invalid;
  const state = await monitor(call, kernel);
  if (state !== Exit.notRunning) return state;
  const missing = await prepareKernel(call, kernel);
  if (missing !== undefined) return call.fail(Exit.notInstalled, missing);
  const refused = await refusal(call);
  if (refused !== undefined) return refused;
  const daemon = call.parameter("daemon");
  const { exit, stderr } = await call.run([daemon, ...wordsIn(call.parameter("args"))]);
  if (exit === EXIT_NOT_FOUND) return call.fail(Exit.notInstalled, `${daemon} is not installed`);
  if (exit !== 0) return call.fail(Exit.error, exitText(daemon, exit, stderr.trim()));
  // One look at the processes can miss a daemon that is just forking.
  let misses = 0;
  const hasEnded = () => {
    misses = daemons(call).length === 0 ? misses + 1 : 0;
    return misses > 1;
  };
  if (!(await waitFor(call, START_S, () => hasEnded() || hasAddresses(kernel)))) {
    return call.fail(Exit.error, `${daemon} has not joined the cluster; see the system's log`);
  }
  const result = hasAddresses(kernel)
    ? await monitor(call, kernel)
    : await withoutDaemon(call, kernel, Exit.notRunning);
  if (result !== Exit.notRunning) return result;
  return call.fail(Exit.error, `${daemon} has ended after its start; see the system's log`);
}

async function stop(call: AgentCall, kernel: string): Promise<number> {
  const hasEnded = () => {
    const running = daemons(call);
    // The daemon ignores the signal while it has a lockspace, and the last one may just be closing.
    for (const pid of running) sendSignal(pid, "SIGTERM");
    return running.length === 0;
  };
  if (await waitFor(call, STOP_S, hasEnded)) return await withoutDaemon(call, kernel, Exit.ok);
  const used = namesIn(`${kernel}/dlm`).join(", ");
  const why = used === "" ? "" : `: stop what uses its lockspaces first (${used})`;
  return call.fail(Exit.error, `${call.parameter("daemon")} does not end${why}`);
}

const PARAMETERS: readonly AgentParameter[] = [
  {
    name: "args",
    type: "string",
    default: "-s 0",
    short: "Options of the daemon",
    long: "Options for dlm_controld, separated by spaces.",
  },
  {
    name: "daemon",
    type: "string",
    default: "dlm_controld",
    uniqueGroup: "daemon",
    short: "Program",
    long: "The name or path of the daemon.",
  },
  {
    name: "allow_stonith_disabled",
    type: "string",
    default: "false",
    short: "Start without fencing",
    long: "If true, DLM starts in a cluster without fencing. Everything that uses it then hangs when a node fails.",
  },
];

/** @param kernel the folder in which the kernel shows DLM's state. */
export function controldAgent(kernel: string): Agent {
  return defineAgent({
    provider: "pacemaker",
    name: "controld",
    version: "1.3",
    short: "The distributed lock manager (DLM)",
    long: "Runs dlm_controld, which GFS2 and shared volume groups need. Clone it, and start it before them.",
    parameters: PARAMETERS,
    actions: [
      { name: "start", timeoutS: START_S, run: (call) => start(call, kernel) },
      { name: "stop", timeoutS: STOP_S, run: (call) => stop(call, kernel) },
      {
        name: "monitor",
        timeoutS: 20,
        intervalS: 10,
        depth: 0,
        startDelayS: 0,
        run: (call) => monitor(call, kernel),
      },
      { name: "validate-all", timeoutS: 30, run: validate },
    ],
  });
}

export default controldAgent("/sys/kernel");
