/**
 * The architecture as data: which module can import which, and what only the modules with access to the machine can use
 * (ARCHITECTURE.md "Modules").
 */
import { dirname } from "node:path";

export interface Module {
  /** Folder below lib/. A file belongs to the longest folder that contains it. */
  readonly folder: string;
  /** Modules with everything in them except their `OUTER_PARTS`; "agents" is the folder next to lib/. */
  readonly mayImport: readonly string[];
}

/** The parts of a feature that are not pure, and crm's commands. Whoever imports one must name it. */
export const OUTER_PARTS = /(^|\/)(system|command|backend|levels)\//;

/** The manager's modules: each can import those before it. */
const PACEMAKER = [
  "cib",
  "rules",
  "ocf",
  "status",
  "history",
  "scheduler",
  "transition",
  "simulate",
].map((name) => `pacemaker/${name}`);
const before = (folder: string) => PACEMAKER.slice(0, PACEMAKER.indexOf(folder));

/** A process that fences or runs agents has no code for displays: neither view, render nor explain. */
const IN_DAEMONS = [...PACEMAKER, "pacemaker/manager", "pacemaker/remote", "pacemaker/systemd"];

const BELOW_CONTROL = [
  "base",
  "wire",
  "cli",
  "client",
  "runtime",
  "corosync/conf",
  "pacemaker",
  "host",
  "crm",
  "diagnosis",
];
/** What any command can use. */
const FOR_COMMANDS = [...BELOW_CONTROL, "diagnosis/command", "control", "control/command"];
const command = (folder: string, ...more: readonly string[]): Module => ({
  folder,
  mayImport: [...FOR_COMMANDS, "tools", dirname(folder), ...more],
});
const system = (folder: string, ...more: readonly string[]): Module => ({
  folder,
  mayImport: ["base", "wire", "cli", "runtime", dirname(folder), ...more],
});

const FEATURES: readonly Module[] = [
  {
    folder: "features/adopt",
    mayImport: [
      "base",
      "control",
      ...["cib", "status", "scheduler", "simulate"].map((n) => `pacemaker/${n}`),
    ],
  },
  system("features/adopt/system", "pacemaker/cib", "features/install", "features/install/system"),
  command(
    "features/adopt/command",
    "features/adopt/system",
    "features/install",
    "features/install/system",
    "qdevice/server",
    "qdevice/system",
    "sbd/system",
  ),

  {
    folder: "features/apply",
    mayImport: ["base", "crm", "control", "features/service", ...PACEMAKER],
  },
  command("features/apply/command", "shell", "features/service", "features/service/command"),

  {
    folder: "features/check",
    mayImport: [
      "base",
      "wire",
      "diagnosis/findings",
      ...PACEMAKER,
      "diagnosis/explain",
      "pacemaker/render",
    ],
  },
  system("features/check/system", "diagnosis/findings", "host", "pacemaker"),
  command(
    "features/check/command",
    "features/check/system",
    "shell",
    "features/service",
    "features/service/command",
  ),

  command("features/history/command"),

  { folder: "features/install", mayImport: ["base", "corosync/conf", "agents"] },
  {
    folder: "features/install/package",
    mayImport: ["base", "features/install", "pacemaker/systemd"],
  },
  system("features/install/system", "pacemaker/systemd"),
  system("features/install/package/system", "features/install", "features/install/system"),

  { folder: "features/join", mayImport: ["base"] },
  system("features/join/system"),
  command(
    "features/join/command",
    "corosync",
    "features/join/system",
    "qdevice/server",
    "sbd/command",
    "sbd/system",
    "shell",
  ),

  {
    folder: "features/keepalived",
    mayImport: ["base", "crm", "features/service", "pacemaker/cib"],
  },
  command("features/keepalived/command"),

  { folder: "features/lab", mayImport: ["base", "corosync/conf", "features/install"] },
  system("features/lab/system", "features/install/system", "agents"),

  {
    folder: "features/maintain",
    mayImport: ["base", "crm", "control", "diagnosis", ...PACEMAKER, "pacemaker/fencing"],
  },
  system("features/maintain/system"),
  command("features/maintain/command", "features/maintain/system", "shell"),

  // The quorum device's server serves clusters of the originals as well, and so do its clients on the nodes.
  { folder: "qdevice/server", mayImport: ["base", "wire"] },
  { folder: "qdevice/client", mayImport: ["base", "wire", "corosync/conf", "qdevice/server"] },
  system("qdevice/system"),
  system("qdevice/server/system", "qdevice/system"),
  system("qdevice/client/system", "qdevice/system", "qdevice/server", "client", "corosync/conf"),
  system("qdevice/command", "qdevice/system", "qdevice/server/system", "qdevice/client/system"),

  {
    folder: "features/rehearse",
    mayImport: ["base", "corosync", "simulator", "diagnosis", "crm", "pacemaker"],
  },
  system("features/rehearse/system"),
  command("features/rehearse/command", "features/rehearse/system", "features/check/command"),

  command("features/report/command"),

  { folder: "sbd", mayImport: ["base", "wire"] },
  system("sbd/system", "client"),
  command("sbd/command", "sbd/system"),

  {
    folder: "features/service",
    mayImport: [
      "base",
      "wire",
      "crm",
      "control",
      "diagnosis/findings",
      ...PACEMAKER,
      "pacemaker/systemd",
    ],
  },
  system("features/service/system"),
  command("features/service/command", "features/service/system", "corosync", "shell"),

  command("features/status/command", "features/service/command", "features/check/command"),

  command(
    "features/setup/command",

    "features/adopt",
    "shell",
    "features/join",
    "features/join/command",
    "features/join/system",
    "qdevice/server",
    "sbd",
    "sbd/command",
    "sbd/system",
  ),

  // What `quorate web` shows, as data. The web UI runs in browsers, which only need the types of this data and functions for it.
  {
    folder: "features/web",
    mayImport: [
      "base",
      "wire",
      "diagnosis",
      "control",
      "sbd",
      "features/check",
      "features/service",
      ...PACEMAKER,
      "pacemaker/view",
      "pacemaker/render",
    ],
  },
  { folder: "features/web/page", mayImport: ["base", "features/web", "diagnosis/forecast"] },
  system("features/web/system", "features/web/backend"),
  command(
    "features/web/backend",
    "features/check/command",
    "features/report/command",
    "features/service",
    "features/service/command",
    "shell",
    "corosync/quorum",
  ),
];

export const modules: readonly Module[] = [
  { folder: "base", mayImport: [] },
  { folder: "wire", mayImport: ["base"] },
  // corosync and the manager are two processes that communicate only over the wire, so either can be replaced with the
  // original.
  { folder: "corosync/conf", mayImport: ["base"] },
  { folder: "corosync/totem", mayImport: ["base", "wire", "corosync/conf"] },
  { folder: "corosync/quorum", mayImport: ["base", "wire", "corosync/conf"] },
  { folder: "corosync/cpg", mayImport: ["base", "wire", "corosync/conf"] },
  { folder: "corosync/cmap", mayImport: ["base", "wire", "corosync/conf"] },
  { folder: "corosync", mayImport: ["base", "wire", "corosync"] },
  system("corosync/system"),
  ...PACEMAKER.map((folder) => ({ folder, mayImport: ["base", ...before(folder)] })),
  {
    folder: "pacemaker/systemd",
    mayImport: ["base", "pacemaker/cib", "pacemaker/status", "pacemaker/scheduler"],
  },
  { folder: "pacemaker/manager", mayImport: ["base", "wire", ...PACEMAKER, "pacemaker/systemd"] },
  { folder: "pacemaker/remote", mayImport: ["base", "wire", ...PACEMAKER, "pacemaker/manager"] },
  {
    folder: "pacemaker/fencing",
    mayImport: ["base", ...PACEMAKER, "pacemaker/manager/node/fencer"],
  },
  // The plan of an edit ends a loop as the controller does.
  {
    folder: "pacemaker/view",
    mayImport: ["base", ...PACEMAKER, "pacemaker/manager/decisions/controller"],
  },
  // Graphs, summaries and statuses are already data, so renderers can use their types.
  {
    folder: "pacemaker/render",
    mayImport: ["base", ...PACEMAKER, "pacemaker/view"],
  },
  {
    folder: "crm",
    mayImport: [
      "base",
      "cli",
      "corosync/conf",
      ...["cib", "ocf", "status", "history", "simulate", "fencing"].map(
        (name) => `pacemaker/${name}`,
      ),
      "pacemaker/systemd",
    ],
  },
  // The diagnosis: why a resource is where it is, what a failure would do, and what is wrong.
  { folder: "diagnosis/explain", mayImport: ["base", ...PACEMAKER, "pacemaker/render"] },
  {
    folder: "diagnosis/forecast",
    mayImport: ["base", "wire", "corosync", "qdevice/server", "pacemaker", "diagnosis/explain"],
  },
  {
    folder: "diagnosis/findings",
    mayImport: [
      "base",
      "wire",
      "corosync",
      "crm",
      ...PACEMAKER,
      "pacemaker/fencing",
      "pacemaker/systemd",
      // Devices and levels must mean here what they mean to the fencer.
      "pacemaker/manager/node/fencer",
    ],
  },
  // The collectors use corosync's own loader to find out why it cannot start.
  {
    folder: "diagnosis/command",
    mayImport: [...BELOW_CONTROL, "corosync", "corosync/system", "qdevice/client"],
  },
  // Between the commands and the cluster: how it is changed and waited for.
  { folder: "control", mayImport: ["base", "wire", "corosync", "pacemaker", "crm"] },
  { folder: "control/command", mayImport: FOR_COMMANDS },
  {
    folder: "shell/levels",
    mayImport: ["base", "cli", "corosync", ...PACEMAKER, "pacemaker/systemd", "crm", "control"],
  },
  // What daemons and commands both do on a host: agents, secrets, settings.
  {
    folder: "host",
    mayImport: [
      "base",
      "wire",
      "cli",
      "client",
      "runtime",
      ...IN_DAEMONS,
      "agents",
      "corosync/conf",
      "crm",
    ],
  },
  { folder: "cli", mayImport: ["base", "wire"] },
  {
    folder: "manual",
    mayImport: [
      "base",
      "cli",
      "corosync/conf",
      "pacemaker/cib",
      "crm",
      "diagnosis/findings",
      "shell/levels",
    ],
  },
  { folder: "client", mayImport: ["base", "wire", "cli", "pacemaker/cib"] },
  { folder: "runtime", mayImport: ["base", "wire", "cli"] },
  {
    folder: "daemon/corosync",
    mayImport: ["base", "wire", "cli", "runtime", "corosync", "corosync/system"],
  },
  {
    folder: "daemon/pacemakerd",
    mayImport: [
      "base",
      "wire",
      "cli",
      "client",
      "runtime",
      ...IN_DAEMONS,
      "agents",
      "host",
      "corosync/conf",
    ],
  },
  {
    folder: "daemon/remoted",
    mayImport: ["base", "wire", "cli", "runtime", ...IN_DAEMONS, "host", "daemon/pacemakerd"],
  },
  { folder: "simulator", mayImport: ["base", "wire", "corosync", "pacemaker", "qdevice"] },
  { folder: "tools", mayImport: FOR_COMMANDS },
  // What if the network splits: the arithmetic of votes is that of corosync and the quorum device.
  { folder: "tools/corosync", mayImport: [...FOR_COMMANDS, "tools", "corosync", "qdevice"] },
  {
    folder: "shell",
    mayImport: [
      ...FOR_COMMANDS,
      "tools",
      "shell/levels",
      "features/report/command",
      "qdevice/command",
    ],
  },
  ...FEATURES,
];

/** The folders of lib/pacemaker/manager. Each can import those before it. */
export const MANAGER_LAYERS = ["values", "members", "replication", "node", "decisions", "wiring"];

/** Modules that use clock, files and processes directly. All other code uses effects, or calls one of these modules. */
export const machineModules =
  /^lib\/(runtime|daemon|host|features\/web\/page|features\/rehearse\/page\/browser|.*\/system)\//;

/** Files that can wait for answers. */
export const asyncAllowed = [
  /^lib\/client\//,
  /^lib\/cli\/(tool|command)\.ts$/,
  /^lib\/(crm|control\/change)\//,
  /^lib\/(tools|shell)\//,
  /^lib\/(features\/)?\w+\/(command|backend)\//,
];

/** Questions that have one owner, and how a second answer would look. */
export const owned: readonly {
  readonly what: string;
  readonly word: RegExp;
  readonly by: RegExp;
}[] = [
  {
    what: "commits a change",
    word: /\b\w*[cC]ib(\(\w*\))?\s*\.commit\(/,
    by: /^lib\/control\/change\/commit\.ts$/,
  },
  {
    what: "writes the configuration with a raw request",
    word: /"cib_(modify|create|replace|delete|erase|apply_diff)"(?!, \w*section: "status")/,
    by: /^lib\/(pacemaker|client|daemon|simulator|tools|control\/command)\//,
  },
  {
    what: "says whether the cluster is at rest",
    word: /"S_IDLE"/,
    by: /^lib\/(pacemaker\/manager\/|control\/rest\.ts$)/,
  },
  {
    what: "carries out plans on a copy",
    word: /\bexecuteGraph\(|\bexecute: true\b/,
    // The controller looks for loops, and crm_simulate shows a single plan.
    by: /^lib\/((pacemaker|tools)\/simulate\/|pacemaker\/manager\/decisions\/controller\/loops)/,
  },
  {
    // The others start only our own program, or a fixed tool of the system.
    what: "starts a program",
    word: /\bBun\.spawn\(/,
    by: /^lib\/(features\/lab\/|.*\/(start-process|input-files|panic|hang-watch|lease-keeper|watchdog-keeper|helper|storage|supervisor)\.ts$)/,
  },
];

/** Code that would make a core nondeterministic, and what to use instead. */
export const banned: readonly { readonly word: RegExp; readonly instead: string }[] = [
  { word: /from "node:/, instead: "an effect that lib/runtime carries out" },
  { word: /from "bun/, instead: "an effect that lib/runtime carries out" },
  { word: /\bBun\./, instead: "an effect that lib/runtime carries out" },
  { word: /\bprocess\./, instead: "a value passed in" },
  { word: /\bnew Date\b|\bDate\.now\b/, instead: "the `now` that step() gets, and lib/base/time" },
  { word: /\bMath\.random\b/, instead: "a seeded random source passed in" },
  { word: /\bset(Timeout|Interval|Immediate)\(/, instead: "the effect set-timer" },
  { word: /\bconsole\./, instead: "the effect log" },
  { word: /\bperformance\.now\b/, instead: "the `now` that step() gets" },
];

/** Exceptions for files outside these modules. */
export const bannedExceptions: readonly { readonly file: RegExp; readonly word: RegExp }[] = [
  // Pure functions.
  { file: /^lib\/base\/xml\/parse\.ts$/, word: /\bBun\.XML\b/ },
  { file: /^lib\/cli\/help\.ts$/, word: /\bBun\.wrapAnsi\b/ },
  { file: /^lib\/crm\/difference\.ts$/, word: /\bBun\.diff\b/ },
  { file: /./, word: /\bBun\.(CryptoHasher|hash)\b/ },
  { file: /^lib\/pacemaker\/manager\/values\/message-codec\.ts$/, word: /from "node:zlib"/ },
  { file: /^lib\/features\/keepalived\/command\/lines\.ts$/, word: /\bBun\.Glob\b/ },
  // The interactive shell works directly with the person's terminal.
  {
    file: /^lib\/shell\/(terminal|history-file|pager)\.ts$/,
    word: /./,
  },
];
