/**
 * `quorate lab`: a test cluster on one machine. Parses the command line; lib/lab and lib/lab/system/lab.ts do the work.
 */
import { resolve } from "node:path";
import { builtinAgents } from "../../agents/table.ts";
import { CrmError } from "../../lib/base/error.ts";
import { Exit } from "../../lib/base/exit.ts";
import { helpText } from "../../lib/cli/help.ts";
import { parseOptions, withCommonOptions } from "../../lib/cli/options.ts";
import {
  defineTool,
  type OptionSpec,
  type ParsedOptions,
  type Session,
  type ToolResult,
} from "../../lib/cli/tool.ts";
import { startHostSteps } from "../../lib/lab/boot.ts";
import {
  cableSteps,
  healSteps,
  killSteps,
  parseGroups,
  partitionSteps,
} from "../../lib/lab/faults.ts";
import { hostNamed, type LabSpec, labHosts, sharedFolders } from "../../lib/lab/spec.ts";
import type { LabStep } from "../../lib/lab/steps.ts";
import { callFenceLab } from "../../lib/lab/system/fence-lab.ts";
import {
  addedFolder,
  binaryFolder,
  carryOutSteps,
  enterHost,
  type Lab,
  labFolder,
  missingRequirements,
  OUTSIDE,
  readLab,
  readPowerLog,
  runningPid,
  shellArguments,
  startLab,
  stopLab,
  systemFolder,
} from "../../lib/lab/system/lab.ts";

function specOf(options: ParsedOptions, session: Session): LabSpec {
  const stack = choice(options, "stack", ["quorate", "original"], "quorate");
  const form = choice(
    options,
    "form",
    ["legacy", "nodelist"],
    stack === "original" || options.value("transport") !== undefined ? "nodelist" : "legacy",
  );
  const transport = choice(options, "transport", ["udp", "udpu", "knet"], "udpu");
  const folder = binaryFolder(stack === "quorate");
  const count = options.positionals[1];
  return {
    name: options.value("name") ?? "lab",
    hosts: labHosts(count === undefined ? 3 : Number(count)),
    stack,
    form,
    transport: form === "legacy" ? "udp" : transport,
    secauth: options.flag("secauth"),
    originals: options.flag("originals"),
    bare: options.flag("bare"),
    root: systemFolder(options.value("root"), session.user.uid),
    usr: addedFolder(options.value("usr")),
    autostart: options.flag("autostart"),
    binaryFolder: folder,
    tools: session.tools.linked,
    builtinAgents: Object.keys(builtinAgents),
    binds: sharedFolders(options.list("bind").map((path) => resolve(path))),
    home: labFolder(options.value("name") ?? "lab", session.user.uid),
    unprivileged: session.user.uid !== 0,
  };
}

function choice<T extends string>(
  options: ParsedOptions,
  key: string,
  allowed: readonly T[],
  fallback: T,
): T {
  const given = options.value(key);
  if (given === undefined) return fallback;
  const found = allowed.find((a) => a === given);
  if (found !== undefined) return found;
  throw new CrmError(`--${key} must be ${allowed.join(" or ")}, not "${given}"`, Exit.usage);
}

async function up(options: ParsedOptions, session: Session): Promise<ToolResult> {
  const needs = missingRequirements(session.user.uid, addedFolder(options.value("usr")));
  if (needs.length > 0) {
    const list = needs.map((need) => `  - ${need}`).join("\n");
    const text = "quorate lab: this machine cannot run a lab; missing:";
    return { exit: Exit.notInstalled, err: `${text}\n${list}\n` };
  }
  const spec = specOf(options, session);
  await startLab(spec, session.user.uid, options.flag("quiet"));
  if (options.flag("quiet")) return { exit: Exit.ok };
  const first = spec.hosts[0]?.name ?? "";
  const hosts = spec.hosts.map((h) => `${h.name} ${h.address}`).join(", ");
  return {
    exit: Exit.ok,
    out:
      `The lab "${spec.name}" is up: ${hosts}.\n` +
      `  quorate lab shell ${first}      open a shell on a host\n` +
      `  quorate lab exec ${first} CMD   run one command on a host\n` +
      "  quorate lab down               shut the lab down and remove it\n",
  };
}

function status(lab: Lab): ToolResult {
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

const USAGE =
  "up [N] | down | status | exec HOST CMD… | shell HOST | partition A,B/C | heal | " +
  "kill HOST | start HOST | cut HOST | mend HOST | web [HOST] | log";

function operand(options: ParsedOptions, what: string): string {
  const given = options.positionals[1];
  if (given !== undefined) return given;
  throw new CrmError(`${options.positionals[0]} needs ${what}`, Exit.usage);
}

/** Returns the steps of a command that causes or repairs a fault; undefined if `verb` is not one. */
function faultSteps(
  lab: Lab,
  verb: string,
  options: ParsedOptions,
): readonly LabStep[] | undefined {
  const { spec } = lab;
  switch (verb) {
    case "partition":
      operand(options, "groups of hosts, such as A,B/C");
      // `partition A,B C` means the same.
      return partitionSteps(spec, parseGroups(spec, options.positionals.slice(1).join("/")));
    case "heal":
      return healSteps(spec);
    case "kill":
      return killSteps(hostNamed(spec, operand(options, "a host")));
    case "start": {
      const host = hostNamed(spec, operand(options, "a host"));
      if (runningPid(lab, host.name) === undefined) {
        return startHostSteps(spec, host);
      }
      throw new CrmError(`${host.name} is already running`, Exit.exists);
    }
    case "cut":
      return cableSteps(spec, hostNamed(spec, operand(options, "a host")), "down");
    case "mend":
      return cableSteps(spec, hostNamed(spec, operand(options, "a host")), "up");
    default:
      return undefined;
  }
}

/** Serves the page of the lab's cluster on this machine until Ctrl-C. */
async function web(lab: Lab, options: ParsedOptions, session: Session): Promise<ToolResult> {
  const { serveLabPage } = await import("../../lib/lab/system/lab-page.ts");
  const exit = await serveLabPage(lab, {
    port: Number(options.value("port") ?? PAGE_PORT),
    host: options.positionals[1],
    say: (line) => session.print(`${line}\n`),
  });
  return { exit };
}

const PAGE_PORT = 7630;

const labOptions: readonly OptionSpec[] = [
  {
    key: "name",
    long: ["name"],
    kind: "value",
    value: "NAME",
    help: "Name of the lab (default: lab)",
  },
  {
    key: "quiet",
    long: ["quiet"],
    short: ["q"],
    kind: "flag",
    help: "Print only errors",
  },
  {
    key: "stack",
    long: ["stack"],
    kind: "value",
    value: "quorate|original",
    help: "up: run Quorate on the hosts (default), or the original cluster software",
  },
  {
    key: "form",
    long: ["form"],
    kind: "value",
    value: "legacy|nodelist",
    help: "up: format of corosync.conf",
  },
  {
    key: "transport",
    long: ["transport"],
    kind: "value",
    value: "udp|udpu|knet",
    help: "up: transport for the nodelist format (default: udpu)",
  },
  {
    key: "secauth",
    long: ["secauth"],
    kind: "flag",
    help: "up: encrypt knet traffic, with aes256 and sha256",
  },
  {
    key: "originals",
    long: ["originals"],
    kind: "flag",
    help: "up: keep this machine's own cluster programs visible in /usr/sbin",
  },
  {
    key: "bare",
    long: ["bare"],
    kind: "flag",
    help: "up: create neither corosync.conf nor a key",
  },
  {
    key: "root",
    long: ["root"],
    kind: "value",
    value: "FOLDER",
    help: "up: start the hosts from this system, such as debootstrap makes, without Quorate",
  },
  {
    key: "usr",
    long: ["usr"],
    kind: "value",
    value: "DIRECTORY",
    help: "up: add the files in this directory to the lab's /usr, such as those of unpacked packages",
  },
  {
    key: "autostart",
    long: ["autostart"],
    kind: "flag",
    help: "up: start the cluster whenever a host boots (through /etc/rc.local)",
  },
  {
    key: "port",
    long: ["port"],
    kind: "value",
    value: "PORT",
    help: `web: port on this machine (default: ${PAGE_PORT})`,
  },
  {
    key: "bind",
    long: ["bind"],
    kind: "list",
    value: "PATH",
    help: "up: make this directory available on the hosts",
  },
];

/** Splits off the command after `exec HOST`, whose options are not ours. Our own options can precede the host. */
function splitExec(words: readonly string[]): readonly [readonly string[], readonly string[]] {
  let host = words.indexOf("exec") + 1;
  if (host === 0) return [words, []];
  for (let word = words[host]; word?.startsWith("--") === true; word = words[host]) {
    const option = labOptions.find(({ long }) => long?.some((name) => `--${name}` === word));
    host += option === undefined || option.kind === "flag" ? 1 : 2;
  }
  return [words.slice(0, host + 1), words.slice(host + 1)];
}

async function serveSwitch([file, connection]: readonly string[]): Promise<ToolResult> {
  if (file === undefined) {
    throw new CrmError("the power switch needs the path of its lab's file", Exit.usage);
  }
  const { runSwitch } = await import("../../lib/lab/system/power-switch.ts");
  return await runSwitch(file, connection === undefined ? undefined : Number(connection));
}

const tool = defineTool({
  name: "lab",
  command: "quorate lab",
  summary: "Run a test cluster of several hosts on this machine, made of Linux namespaces",
  usage: USAGE,
  description:
    "The hosts are server6, server7 and server8 (172.25.12.6 to .8). Each has its own network, host name, /dev, /etc,\n" +
    `/run and /var. "${OUTSIDE}" (172.25.12.250) is a client on the same network. \`down\` removes everything.\n\n` +
    "kill cuts a host's power and start turns it on again; cut and mend unplug and replug its network cable; partition\n" +
    "splits the network and heal repairs it. web opens the cluster's web UI on this machine.\n\n" +
    "For fencing, configure a device that uses the agent fence_lab. It switches a host off and on, even while the\n" +
    "network is down. Its parameter `mode` makes it fail, lie or hang; `log` shows who was fenced and when.\n" +
    "/dev/watchdog and /dev/sysrq-trigger (and /proc/sysrq-trigger, if the machine has it) reset only the host that\n" +
    "uses them.",
  parsing: "pass",
  arguments: ["up|down|status|exec|shell|partition|heal|kill|start|cut|mend|web|log", "HOST"],
  examples: [
    ["quorate lab up 3", "Start three hosts"],
    ["quorate lab exec server6 service corosync start", "Run a command on one of them"],
    ["quorate lab kill server6", "Cut its power"],
    ["quorate lab down", "Remove everything"],
  ],
  options: labOptions,
  run: async (given, session) => {
    const [first, ...words] = given.positionals;
    // For the lab's own use: the program behind /usr/sbin/fence_lab, and the power switch that it controls.
    if (first === "fence") return await callFenceLab(words, session);
    if (first === "switch") return await serveSwitch(words);
    const [own, argv] = splitExec(given.positionals);
    const options = parseOptions(withCommonOptions(labOptions), own);
    if (options.flag("help")) return { exit: Exit.ok, out: helpText(tool) };
    const verb = options.positionals[0];
    const name = options.value("name") ?? "lab";
    if (verb === undefined) return { exit: Exit.usage, err: `Usage: quorate lab ${USAGE}\n` };
    if (verb === "up") return await up(options, session);
    if (verb === "down") {
      await stopLab(name, session.user.uid);
      return { exit: Exit.ok };
    }
    const lab = readLab(name, session.user.uid);
    if (verb === "status") return status(lab);
    if (verb === "log") return { exit: Exit.ok, out: readPowerLog(lab) };
    if (verb === "web") return await web(lab, options, session);
    if (verb === "exec") {
      if (argv.length === 0) throw new CrmError("exec needs a host and a command", Exit.usage);
      return { exit: await enterHost(lab, operand(options, "a host"), argv) };
    }
    if (verb === "shell") {
      return { exit: await enterHost(lab, operand(options, "a host"), shellArguments()) };
    }
    const steps = faultSteps(lab, verb, options);
    if (steps === undefined) {
      throw new CrmError(`unknown command "${verb}"; usage: quorate lab ${USAGE}`, Exit.usage);
    }
    await carryOutSteps(lab, steps, options.flag("quiet"));
    return { exit: Exit.ok };
  },
});

export default tool;
