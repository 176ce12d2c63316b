/** The subcommands of `quorate lab`. */
import { resolve } from "node:path";
import { builtinAgents } from "../../../../agents/table.ts";
import { CrmError } from "../../../base/error.ts";
import { Exit } from "../../../base/exit.ts";
import { type CommandArgs, printLine } from "../../../cli/own-commands.ts";
import type { Session, ToolResult } from "../../../cli/tool.ts";
import { logStep } from "../../../runtime/progress.ts";
import { startHostSteps } from "../boot.ts";
import { cableSteps, healSteps, killSteps, parseGroups, partitionSteps } from "../faults.ts";
import { hostNamed, type LabSpec, labHosts, sharedFolders } from "../spec.ts";
import type { LabStep } from "../steps.ts";
import { callFenceLab } from "./fence-lab.ts";
import {
  addedFolder,
  binaryFolder,
  carryOutSteps,
  enterHost,
  type Lab,
  labFolder,
  readLab,
  readPowerLog,
  runningPid,
  type StepPrinter,
  shellArguments,
  startLab,
  stopLab,
  systemFolder,
} from "./lab.ts";
import { missingRequirements, noLabText } from "./requirements.ts";

export type LabArgs = CommandArgs<
  "stack" | "form" | "transport" | "root" | "usr",
  "quiet" | "secauth" | "originals" | "resourceAgents" | "bare" | "autostart",
  "bind"
> & { readonly name: string; readonly port: string };
type LabCommand = (args: LabArgs, session: Session) => Promise<ToolResult>;

const labOf = (args: LabArgs, session: Session): Lab => readLab(args.name, session.user.uid);

function specOf(args: LabArgs, session: Session): LabSpec {
  const stack = choice(args, "stack", ["quorate", "original"], "quorate");
  const form = choice(
    args,
    "form",
    ["legacy", "nodelist"],
    stack === "original" || args.transport !== undefined ? "nodelist" : "legacy",
  );
  const transport = choice(args, "transport", ["udp", "udpu", "knet"], "udpu");
  const folder = binaryFolder(stack === "quorate");
  const count = args._[0];
  return {
    name: args.name,
    hosts: labHosts(count === undefined ? 3 : Number(count)),
    stack,
    form,
    transport: form === "legacy" ? "udp" : transport,
    secauth: args.secauth,
    originals: args.originals,
    bare: args.bare,
    root: systemFolder(args.root, session.user.uid),
    usr: addedFolder(args.usr),
    autostart: args.autostart,
    binaryFolder: folder,
    tools: session.tools.linked,
    builtinAgents: Object.keys(builtinAgents).filter(
      (name) => !(args.resourceAgents && name.startsWith("heartbeat:")),
    ),
    binds: sharedFolders(args.bind.map((path) => resolve(path))),
    home: labFolder(args.name, session.user.uid),
    unprivileged: session.user.uid !== 0,
  };
}

function choice<T extends string>(
  args: LabArgs,
  key: "stack" | "form" | "transport",
  allowed: readonly T[],
  fallback: T,
): T {
  const given = args[key];
  if (given === undefined) return fallback;
  const found = allowed.find((a) => a === given);
  if (found !== undefined) return found;
  throw new CrmError(`--${key} must be ${allowed.join(" or ")}, not "${given}"`, Exit.usage);
}

/** Returns what shows each step, on a terminal or in a script's log. */
function stepPrinter({ quiet }: LabArgs, { progress }: Session): StepPrinter | undefined {
  if (quiet) return undefined;
  return ({ title }) => (progress === undefined ? logStep(title) : progress("start", title));
}

export async function up(args: LabArgs, session: Session): Promise<ToolResult> {
  const needs = missingRequirements(session.user.uid, addedFolder(args.usr));
  if (needs.length > 0) {
    return { exit: Exit.notInstalled, err: `quorate lab: ${noLabText(needs)}\n` };
  }
  const spec = specOf(args, session);
  await startLab(spec, session.user.uid, stepPrinter(args, session));
  if (args.quiet) return { exit: Exit.ok };
  const first = spec.hosts[0]?.name ?? "";
  const hosts = spec.hosts.map((h) => `${h.name} ${h.address}`).join(", ");
  printLine(session, "success", `The lab "${spec.name}" is up: ${hosts}.`);
  return {
    exit: Exit.ok,
    out:
      `  quorate lab shell ${first}      open a shell on a host\n` +
      `  quorate lab exec ${first} CMD   run one command on a host\n` +
      "  quorate lab down               shut the lab down and remove it\n",
  };
}

export function status(args: LabArgs, session: Session): ToolResult {
  const lab = labOf(args, session);
  if (runningPid(lab) === undefined) {
    return { exit: Exit.notRunning, out: `The lab "${lab.spec.name}" is not running.\n` };
  }
  const { spec } = lab;
  const lines = [`The lab "${spec.name}": ${spec.stack} stack, ${spec.form} corosync.conf`];
  for (const host of spec.hosts) {
    const pid = runningPid(lab, host.name);
    const state = pid === undefined ? "powered off" : `running, pid ${pid}`;
    lines.push(`  ${host.name.padEnd(10)} ${host.address.padEnd(14)} ${state}`);
  }
  return { exit: Exit.ok, out: `${lines.join("\n")}\n` };
}

/** Serves the page of the lab's cluster on this machine until Ctrl-C. */
export async function web(args: LabArgs, session: Session): Promise<ToolResult> {
  const { serveLabPage } = await import("./lab-page.ts");
  const exit = await serveLabPage(labOf(args, session), {
    port: Number(args.port),
    host: args._[0],
    say: (line) => session.print(`${line}\n`),
  });
  return { exit };
}

export const fence: LabCommand = (args, session) => callFenceLab(args._, session);

export async function serveSwitch({ _: [file, connection] }: LabArgs): Promise<ToolResult> {
  if (file === undefined) {
    throw new CrmError("the power switch needs the path of its lab's file", Exit.usage);
  }
  const { runSwitch } = await import("./power-switch.ts");
  return await runSwitch(file, connection === undefined ? undefined : Number(connection));
}

export const down: LabCommand = async (args, session) => {
  await stopLab(args.name, session.user.uid);
  if (!args.quiet) session.progress?.("success", `The lab "${args.name}" is removed.`);
  return { exit: Exit.ok };
};

export const log: LabCommand = async (args, session) => ({
  exit: Exit.ok,
  out: readPowerLog(labOf(args, session)),
});

function operand(verb: string, { _: [first] }: LabArgs, what = "a host"): string {
  if (first !== undefined) return first;
  throw new CrmError(`${verb} needs ${what}`, Exit.usage);
}

export const exec: LabCommand = async (args, session) => {
  const [lab, [host = "", ...argv]] = [labOf(args, session), args._];
  if (argv.length === 0) throw new CrmError("exec needs a host and a command", Exit.usage);
  return { exit: await enterHost(lab, host, argv) };
};

export const shell: LabCommand = async (args, session) => ({
  exit: await enterHost(labOf(args, session), operand("shell", args), shellArguments()),
});

/** Returns a command that causes or repairs a fault. */
function fault(stepsOf: (lab: Lab, args: LabArgs) => readonly LabStep[]): LabCommand {
  return async (args, session) => {
    const lab = labOf(args, session);
    await carryOutSteps(lab, stepsOf(lab, args), stepPrinter(args, session));
    if (!args.quiet) session.progress?.("success", "done");
    return { exit: Exit.ok };
  };
}

export const partition = fault(({ spec }, args) => {
  operand("partition", args, "groups of hosts, such as A,B/C");
  // `partition A,B C` means the same.
  return partitionSteps(spec, parseGroups(spec, args._.join("/")));
});
export const heal = fault(({ spec }) => healSteps(spec));
export const kill = fault(({ spec }, args) => killSteps(hostNamed(spec, operand("kill", args))));
export const start = fault((lab, args) => {
  const host = hostNamed(lab.spec, operand("start", args));
  if (runningPid(lab, host.name) === undefined) return startHostSteps(lab.spec, host);
  throw new CrmError(`${host.name} is already running`, Exit.exists);
});
const cable = (verb: string, state: "up" | "down"): LabCommand =>
  fault(({ spec }, args) => cableSteps(spec, hostNamed(spec, operand(verb, args)), state));
export const cut = cable("cut", "down");
export const mend = cable("mend", "up");

/** Answers a call without a known subcommand. */
export function misused(args: LabArgs, session: Session, usage: string): ToolResult {
  if (args._.length === 0) return { exit: Exit.usage, err: `Usage: quorate lab ${usage}\n` };
  // A missing lab comes first, as for the subcommands.
  labOf(args, session);
  throw new CrmError(`unknown command "${args._[0]}"; usage: quorate lab ${usage}`, Exit.usage);
}
