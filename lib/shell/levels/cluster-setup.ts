/** `cluster init`, `join` and `remove`, with the options of crmsh. Whatever cannot be honoured is refused here, before anything is changed. */
import { CrmError } from "../../base/error.ts";
import { isIpv4, isIpv6 } from "../../base/ip-address.ts";
import { listText } from "../../base/list-text.ts";
import { table } from "../../base/table.ts";
import { optionLines, optionNames } from "../../cli/help.ts";
import { flag, list, value } from "../../cli/option-makers.ts";
import { parseOptions } from "../../cli/options.ts";
import type { OptionSpec, ParsedOptions } from "../../cli/tool.ts";
import { isClusterName } from "../../corosync/conf/new-cluster.ts";
import { heuristicPrefix } from "../../corosync/conf/schema.ts";
import type {
  ClusterSetupRequest,
  DeviceSetupRequest,
  SbdSetupRequest,
  SetupDefaults,
  SetupPort,
} from "../../crm/setup-port.ts";
import { disksIn, listedNodeNames, setupOf } from "./setup-common.ts";
import { askForInit, askForJoin, isPort } from "./setup-questions.ts";
import type { Command, Shell } from "./shell.ts";

const hidden = (option: OptionSpec): OptionSpec => ({ ...option, hidden: true });

const COMMON = [
  flag("yes", "y", "Do not ask"),
  flag("quiet", "q", "Print only warnings and errors"),
  flag("force", "F", "Accept risks, but never that a resource could run twice"),
  hidden(flag("use-ssh-agent", undefined, "Take keys from ssh-agent")),
  hidden(flag("no-overwrite-sshkey", undefined, "A key is never overwritten")),
  flag("no-use-ssh-agent", undefined, "Take no keys from ssh-agent"),
];
const INTERFACE = list(
  "interface",
  "i",
  "IF",
  "Interface or address for the ring; one for each link",
);
const RING = [
  value("name", "n", "NAME", "Name of the cluster (default: hacluster)"),
  INTERFACE,
  flag("ipv6", "I", "Use IPv6 addresses"),
  list("port", "p", "PORT", "UDP port of the ring (default: 5405); one for each link"),
  flag("multi-heartbeats", "M", "Require a second link"),
  value("transport", "t", "knet|udpu|udp", "Accepted; the ring always uses knet, by unicast"),
  flag("unicast", "u", "The same as -t udpu"),
  flag("multicast", "U", "The same as -t udp"),
];
const NODE = list("node", "N", "[USER@]HOST", "A further node, which is reached with ssh");
const WATCHDOG = value(
  "watchdog",
  "w",
  "WATCHDOG",
  "Its device or driver (default: /dev/watchdog)",
);
const SBD = [
  list("sbd-device", "s", "DEVICE", "A shared disk for fencing; up to three"),
  flag("enable-sbd", "S", "Fence with watchdogs, even without a disk"),
  WATCHDOG,
];
const ADMIN = value("admin-ip", "A", "IP", "An address that is always on a running node");
const DEVICE = [
  value("qnetd-hostname", undefined, "[USER@]HOST", "A host outside the cluster that gets a vote"),
  value("qdevice-port", undefined, "PORT", "Its TCP port (default: 5403)"),
  value("qdevice-algo", undefined, "ffsplit|lms", "How it decides (default: ffsplit)"),
  value("qdevice-tie-breaker", undefined, "WHO", "lowest (default), highest, or a node id"),
  value("qdevice-tls", undefined, "on|off|required", "Encryption (default: on, if it has it)"),
  value("qdevice-heuristics", undefined, "COMMAND", "Tests of a node's health, separated by ;"),
  value("qdevice-heuristics-mode", undefined, "on|sync|off", "When they run (default: sync)"),
];
const FILE_SYSTEM = [
  list("ocfs2-device", "o", "DEVICE", ""),
  list("gfs2-device", "g", "DEVICE", ""),
  flag("cluster-lvm2", "C", ""),
  value("mount-point", "m", "MOUNT", ""),
].map(hidden);
const NO_CSYNC2 = hidden(flag("skip-csync2-sync", "x", "csync2 is never used"));

/** The options that each stage of `init` uses. */
const initStages = table<readonly OptionSpec[]>({
  ssh: [NODE],
  csync2: [],
  corosync: RING,
  sbd: SBD,
  cluster: [],
  admin: [ADMIN],
  qdevice: DEVICE,
});

const NO_FILE_SYSTEM =
  'crm does not create cluster file systems. Make one with mkfs, and add its resources with "crm configure"';
const missingStages = table<string>({
  ocfs2: NO_FILE_SYSTEM,
  gfs2: NO_FILE_SYSTEM,
  vgfs: NO_FILE_SYSTEM,
  firewalld:
    'crm does not change firewalls. On each node, run "firewall-cmd --permanent --add-service=high-availability --add-port=5405/tcp" and "firewall-cmd --reload"',
});
const NOT_NEEDED =
  "there is nothing to do: the nodes get their files from each other over the ring";

/** Returns the stage, if one is named. @throws CrmError */
function stageOf({ positionals }: ParsedOptions, stages: readonly string[]): string | undefined {
  const [stage, more] = positionals;
  if (more !== undefined) throw new CrmError(`unexpected argument '${more}'; name only one stage`);
  if (stage === undefined || stages.includes(stage)) return stage;
  throw new CrmError(missingStages[stage] ?? `${stage} is no stage; there are ${listText(stages)}`);
}

/** @throws CrmError if one of these options is given */
function refuse(given: ParsedOptions, options: readonly OptionSpec[], why: string): void {
  const found = options.find(({ key }) => given.flag(key));
  if (found !== undefined) throw new CrmError(`--${found.key}: ${why}`);
}

/** Returns the value of an option. @throws CrmError unless it matches */
function checked(
  given: ParsedOptions,
  key: string,
  form: RegExp,
  what: string,
): string | undefined {
  const text = given.value(key);
  if (text === undefined || form.test(text)) return text;
  throw new CrmError(`--${key} must be ${what}, not '${text}'`);
}

/** @param configured the disks to use if no option says otherwise */
function sbdRequest(
  given: ParsedOptions,
  configured: readonly string[],
): SbdSetupRequest | undefined {
  const isChosen = given.flag("sbd-device") || given.flag("enable-sbd");
  const devices = isChosen ? disksIn(given.list("sbd-device")) : configured;
  if (devices.length > 0 || given.flag("enable-sbd")) {
    return { kind: "init", devices, watchdog: given.value("watchdog") };
  }
  refuse(given, SBD, "add -s DEVICE or -S, or else nothing would use the watchdog");
  return undefined;
}

function heuristicsOf(given: ParsedOptions): DeviceSetupRequest["heuristics"] {
  const mode = checked(given, "qdevice-heuristics-mode", /^(on|sync|off)$/, "on, sync or off");
  const lines = given.value("qdevice-heuristics")?.split(";");
  const commands = (lines ?? []).map((line) => line.trim()).filter((line) => line !== "");
  if (lines === undefined && mode === undefined) return {};
  if (commands.length === 0 || !commands.every((line) => /^\/[^\p{Cc}{}]+$/u.test(line))) {
    throw new CrmError("--qdevice-heuristics needs commands with absolute paths, without braces");
  }
  const entries = commands.map((line, at) => [`${heuristicPrefix}test${at + 1}`, line]);
  return { mode: mode ?? "sync", ...Object.fromEntries(entries) };
}

function deviceRequest(given: ParsedOptions): DeviceSetupRequest | undefined {
  const login = given.value("qnetd-hostname");
  if (login === undefined) {
    refuse(given, DEVICE, "name the host of the device with --qnetd-hostname");
    return undefined;
  }
  const who = /^(lowest|highest|[1-9]\d{0,4})$/;
  const net = {
    port: checked(given, "qdevice-port", /^[1-9]\d{0,4}$/, "a port") ?? "5403",
    tls: checked(given, "qdevice-tls", /^(on|off|required)$/, "on, off or required") ?? "on",
    algorithm: checked(given, "qdevice-algo", /^(ffsplit|lms)$/, "ffsplit or lms") ?? "ffsplit",
    tie_breaker: checked(given, "qdevice-tie-breaker", who, "lowest, highest or an id") ?? "lowest",
  };
  return { login, net, heuristics: heuristicsOf(given) };
}

function clusterRequest(
  given: ParsedOptions,
  stage: ClusterSetupRequest["stage"],
  { disks }: SetupDefaults,
): ClusterSetupRequest {
  const name = given.value("name") ?? "hacluster";
  if (!isClusterName(name)) throw new CrmError(`'${name}' cannot be the name of a cluster`);
  checked(given, "transport", /^(knet|udpu?)$/, "knet, udpu or udp");
  const badPort = given.list("port").find((port) => !isPort(port));
  if (badPort !== undefined) throw new CrmError(`--port must be a port, not '${badPort}'`);
  const adminAddress = given.value("admin-ip");
  if (adminAddress !== undefined && !isIpv4(adminAddress) && !isIpv6(adminAddress)) {
    throw new CrmError(`--admin-ip must be an IP address, not '${adminAddress}'`);
  }
  const sbd = sbdRequest(given, stage === undefined || stage === "sbd" ? disks : []);
  const device = deviceRequest(given);
  const needs = table<string | undefined>({
    sbd: sbd ? undefined : "-s DEVICE or -S",
    qdevice: device ? undefined : "--qnetd-hostname HOST",
    admin: adminAddress ? undefined : "-A IP",
  })[stage ?? ""];
  if (needs !== undefined) throw new CrmError(`the stage ${stage} needs ${needs}`);
  return {
    stage,
    name,
    sbd,
    device,
    adminAddress,
    interfaces: given.list("interface"),
    isIpv6: given.flag("ipv6"),
    ports: given.list("port").map(Number),
    needsTwoLinks: given.flag("multi-heartbeats"),
    logins: given.list("node").flatMap((names) => names.trim().split(/\s+/)),
  };
}

interface SetupCommand extends Pick<Command, "name" | "summary" | "usage"> {
  readonly help: string;
  readonly options: readonly OptionSpec[];
  /** Candidates besides the options. */
  words(shell: Shell): Promise<readonly string[]>;
  /** Asks a person for what the options leave open, and returns further options. */
  ask?(shell: Shell, given: ParsedOptions, setup: SetupPort): Promise<readonly string[]>;
  run(shell: Shell, given: ParsedOptions, setup: SetupPort): Promise<void>;
}

function setupCommand({ name, summary, usage, help, words, run, ...own }: SetupCommand): Command {
  const options = [...COMMON, ...own.options];
  const shown = options.filter((option) => option.hidden !== true);
  const page = `${help.trim()}\n\n${optionLines(shown).join("\n")}`;
  return {
    name,
    summary,
    usage,
    min: 0,
    max: Number.POSITIVE_INFINITY,
    help: page,
    async run(shell, args) {
      const given = parseOptions([...options, flag("help", "h", "")], args, "getopt");
      if (given.flag("help")) return await shell.run(["help", name]);
      const setup = await setupOf(shell, {
        force: given.flag("force"),
        yes: given.flag("yes"),
        quiet: given.flag("quiet"),
        noAgent: given.flag("no-use-ssh-agent"),
      });
      const { force, saysNo } = shell.switches;
      const isDecided = force || saysNo || given.flag("yes") || given.flag("force");
      const answers = isDecided || !shell.terminal.ask ? [] : await own.ask?.(shell, given, setup);
      await run(shell, parseOptions(options, [...args, ...(answers ?? [])], "getopt"), setup);
      return true;
    },
    complete: async (shell, typed) =>
      typed.at(-1)?.startsWith("-") ? shown.flatMap(optionNames) : await words(shell),
  };
}

const PARTS = [...RING, NODE, ...SBD, ADMIN, ...DEVICE];

const init = setupCommand({
  name: "init",
  summary: "create a cluster, or add a part to it",
  usage: "[<option>...] [ssh|corosync|cluster|sbd|admin|qdevice]",
  help: `
Creates a cluster on this host, and starts it now and at each boot. On a terminal without -y, it asks for what is open.
Without -s, -S or disks in SBD_DEVICE, fencing is off until you add a device.
The stages sbd, admin and qdevice add that part to a running cluster, for example: init sbd -s /dev/disk/by-id/NAME -y`,
  options: [...PARTS, ...FILE_SYSTEM, NO_CSYNC2],
  words: async () => Object.keys(initStages),
  async ask(shell, given, setup) {
    if (given.positionals.length === 0) await setup.checkFresh();
    return await askForInit(shell, given, setup.defaults(given.flag("ipv6")));
  },
  async run(shell, given, setup) {
    const stage = stageOf(given, Object.keys(initStages));
    refuse(given, FILE_SYSTEM, NO_FILE_SYSTEM);
    const used = stage === undefined ? PARTS : (initStages[stage] ?? []);
    const unused = PARTS.filter((option) => !used.includes(option));
    refuse(given, unused, `the stage ${stage} does not use this option`);
    if (stage === "csync2") return shell.info(NOT_NEEDED);
    const here = setup.defaults(given.flag("ipv6"));
    const request = clusterRequest(given, stage as ClusterSetupRequest["stage"], here);
    if (given.flag("multicast") || given.value("transport")?.startsWith("udp")) {
      shell.warn("the ring uses the transport knet, which sends by unicast");
    }
    await setup.init(request);
  },
});

const JOIN_STAGES = ["ssh", "csync2", "ssh_merge", "cluster"];

const join = setupCommand({
  name: "join",
  summary: "add this host to a cluster",
  usage: "-c [<user>@]<node> [<option>...]",
  help: `
Logs in to the node with ssh, takes over the configuration, and starts the cluster here. The node must be reachable at TCP port 5405.
Afterwards root can log in from each node to the others. "quorate join" needs no ssh.`,
  options: [
    value("cluster-node", "c", "[USER@]HOST", "A node of the cluster"),
    INTERFACE,
    { ...WATCHDOG, help: "This host's watchdog, if the cluster uses sbd" },
  ],
  words: async () => JOIN_STAGES,
  ask: askForJoin,
  async run(shell, given, setup) {
    const stage = stageOf(given, JOIN_STAGES) ?? "cluster";
    const login = given.value("cluster-node");
    if (stage !== "cluster") refuse(given, [INTERFACE], `the stage ${stage} does not use it`);
    if (stage === "csync2" || stage === "ssh_merge") shell.info(NOT_NEEDED);
    else if (login === undefined) throw new CrmError("name a node of the cluster with -c");
    else if (stage === "ssh") await setup.trust([login]);
    else await setup.join(login, given.list("interface"), given.value("watchdog"));
  },
});

const remove = setupCommand({
  name: "remove",
  summary: "take nodes or the quorum device out of the cluster",
  usage: "[<option>...] {[-c] <node>... | --qdevice}",
  help: "The resources of a node move to the others, and it stops. To remove this host, add -F.",
  options: [
    list("cluster-node", "c", "HOST", "Name or address of the node"),
    flag("qdevice", undefined, "Remove the quorum device"),
  ],
  words: listedNodeNames,
  async run(shell, given, setup) {
    const words = [...new Set([...given.list("cluster-node"), ...given.positionals])];
    if (given.flag("qdevice") === words.length > 0) {
      throw new CrmError("name the nodes to remove, or else use --qdevice");
    }
    if (given.flag("qdevice")) await setup.removeDevice();
    // This host could not remove the others after itself.
    const isHere = (word: string): number => Number(word === shell.ports.host.hostName);
    for (const word of words.toSorted((a, b) => isHere(a) - isHere(b))) await setup.remove(word);
  },
});

export const setupCommands: readonly Command[] = [init, join, remove];
