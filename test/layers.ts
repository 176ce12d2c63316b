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

/** The parts of a feature that are not pure. Whoever imports one must name it. */
export const OUTER_PARTS = /(^|\/)(system|command|backend)\//;

/** The manager's modules: each can import those before it. */
const PACEMAKER = [
  "cib",
  "rules",
  "ocf",
  "history",
  "status",
  "scheduler",
  "transition",
  "simulate",
].map((name) => `pacemaker/${name}`);
const before = (folder: string) => PACEMAKER.slice(0, PACEMAKER.indexOf(folder));

/** A process that fences or runs agents has no code for displays: neither view, render nor explain. */
const IN_DAEMONS = [...PACEMAKER, "pacemaker/manager", "pacemaker/remote", "pacemaker/systemd"];

/** What any command can use. */
const FOR_COMMANDS = [
  "base",
  "wire",
  "cli",
  "client",
  "runtime",
  "corosync/conf",
  "pacemaker",
  "daemon/pacemakerd",
  "crm",
];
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
    folder: "adopt",
    mayImport: ["base", ...["cib", "status", "scheduler", "simulate"].map((n) => `pacemaker/${n}`)],
  },
  system("adopt/system", "pacemaker/cib", "install", "install/system"),
  command(
    "adopt/command",
    "adopt/system",
    "install",
    "install/system",
    "qdevice/server",
    "qdevice/system",
    "sbd/system",
  ),

  { folder: "apply", mayImport: ["base", "crm", "pacemaker/cib", "pacemaker/status"] },
  command("apply/command", "check/command", "shell"),

  {
    folder: "check",
    mayImport: [
      "base",
      "wire",
      "corosync",
      "crm",
      ...PACEMAKER,
      // Devices and levels must mean here what they mean to the fencer.
      "pacemaker/manager/fencer",
    ],
  },
  system("check/system", "daemon/pacemakerd", "pacemaker"),
  command("check/command", "check/system", "history/command", "shell"),

  command("history/command"),

  { folder: "install", mayImport: ["base", "corosync/conf", "agents"] },
  { folder: "install/package", mayImport: ["base", "install", "pacemaker/systemd"] },
  system("install/system"),
  system("install/package/system", "install", "install/system"),

  { folder: "join", mayImport: ["base"] },
  system("join/system"),
  command(
    "join/command",
    "corosync",
    "join/system",
    "qdevice/server",
    "sbd/command",
    "sbd/system",
    "shell",
  ),

  { folder: "keepalived", mayImport: ["base", "crm", "service"] },
  command("keepalived/command"),

  { folder: "lab", mayImport: ["base", "install"] },
  system("lab/system", "install/system", "agents"),

  { folder: "maintain", mayImport: ["base", "crm", ...PACEMAKER, "pacemaker/explain"] },
  system("maintain/system"),
  command("maintain/command", "maintain/system", "join/command", "shell"),

  // The quorum device's server serves clusters of the originals as well, and so do its clients on the nodes.
  { folder: "qdevice/server", mayImport: ["base", "wire"] },
  { folder: "qdevice/client", mayImport: ["base", "wire", "corosync/conf", "qdevice/server"] },
  system("qdevice/system"),
  system("qdevice/server/system", "qdevice/system"),
  system("qdevice/client/system", "qdevice/system", "qdevice/server", "client", "corosync/conf"),
  system("qdevice/command", "qdevice/system", "qdevice/server/system", "qdevice/client/system"),

  {
    folder: "rehearse",
    mayImport: ["base", "corosync", "simulator", "check", "crm", "pacemaker"],
  },
  system("rehearse/system"),
  command(
    "rehearse/command",
    "rehearse/system",
    "web/system",
    "check",
    "check/command",
    "history/command",
  ),

  command("report/command", "history/command"),

  { folder: "sbd", mayImport: ["base", "wire"] },
  system("sbd/system", "client"),
  command("sbd/command", "sbd/system", "daemon/remoted"),

  { folder: "service", mayImport: ["base", "wire", ...PACEMAKER, "pacemaker/systemd"] },
  system("service/system"),
  command("service/command", "service/system", "check", "check/command", "join/command", "shell"),

  command(
    "setup/command",

    "adopt",
    "adopt/command",
    "join",
    "join/command",
    "join/system",
    "qdevice/server",
    "sbd",
    "sbd/command",
    "sbd/system",
  ),

  // What `quorate web` shows, as data. The web UI runs in browsers, which only need the types of this data and functions for it.
  {
    folder: "web",
    mayImport: [
      "base",
      "wire",
      "check",
      "sbd",
      "service",
      ...PACEMAKER,
      "pacemaker/explain",
      "pacemaker/view",
      "pacemaker/render",
    ],
  },
  { folder: "web/page", mayImport: ["web"] },
  system("web/system", "web/backend"),
  command(
    "web/backend",
    "check",
    "check/command",
    "history/command",
    "report/command",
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
  ...PACEMAKER.map((folder) => ({ folder, mayImport: ["base", ...before(folder)] })),
  { folder: "pacemaker/explain", mayImport: ["base", ...PACEMAKER] },
  { folder: "pacemaker/systemd", mayImport: ["base", "pacemaker/status"] },
  { folder: "pacemaker/manager", mayImport: ["base", "wire", ...PACEMAKER] },
  { folder: "pacemaker/remote", mayImport: ["base", "wire", ...PACEMAKER, "pacemaker/manager"] },
  { folder: "pacemaker/view", mayImport: ["base", ...PACEMAKER] },
  // Graphs, summaries and statuses are already data, so renderers can use their types.
  {
    folder: "pacemaker/render",
    mayImport: ["base", ...PACEMAKER, "pacemaker/explain", "pacemaker/view"],
  },
  {
    folder: "crm",
    mayImport: [
      "base",
      "cli",
      "corosync/conf",
      ...["cib", "ocf", "status", "history", "simulate"].map((name) => `pacemaker/${name}`),
      "pacemaker/systemd",
    ],
  },
  { folder: "cli", mayImport: ["base", "wire"] },
  { folder: "manual", mayImport: ["base", "cli", "corosync/conf", "pacemaker/cib", "crm"] },
  { folder: "client", mayImport: ["base", "wire", "cli", "pacemaker/cib"] },
  { folder: "runtime", mayImport: ["base", "wire", "cli"] },
  { folder: "daemon/corosync", mayImport: ["base", "wire", "cli", "runtime", "corosync"] },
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
      "corosync/conf",
    ],
  },
  {
    folder: "daemon/remoted",
    mayImport: ["base", "wire", "cli", "runtime", ...IN_DAEMONS, "daemon/pacemakerd"],
  },
  { folder: "simulator", mayImport: ["base", "wire", "corosync", "pacemaker", "qdevice"] },
  { folder: "tools", mayImport: FOR_COMMANDS },
  { folder: "tools/agents", mayImport: [...FOR_COMMANDS, "agents"] },
  // What if the network splits: the arithmetic of votes is that of corosync and the quorum device.
  { folder: "tools/corosync", mayImport: [...FOR_COMMANDS, "tools", "corosync", "qdevice"] },
  {
    folder: "shell",
    mayImport: [...FOR_COMMANDS, "tools", "history/command", "report/command", "qdevice/command"],
  },
  ...FEATURES,
];

/** The folders and files of lib/pacemaker/manager: each can import only those before it. */
export const MANAGER_LAYERS: readonly string[] = [
  // Values and formats.
  "message-fields.ts round-messages.ts messages.ts message-codec.ts gates.ts clock.ts",
  "shared-work.ts growing-pause.ts agent-result.ts status-section.ts start-state.ts",
  "shutdown-locks.ts settings.ts identity api api.ts votes.ts files.ts",
  // Who is there.
  "group-port.ts membership.ts context.ts parse.ts timekeeper.ts activity.ts operations standings",
  // Replication.
  "remote cib dampening.ts replicated-state.ts protocol silence.ts staleness.ts quorum.ts",
  "isolation.ts handover.ts round.ts containment.ts ring-client.ts",
  // What acts on this node.
  "watching executor watchdog.ts fencer agent-edits.ts recorder.ts alerts.ts",
  // What decides for the cluster.
  "doubts controller departure.ts parts.ts",
  // Clients, remote nodes, and the wiring.
  "services withdrawal.ts connections instruction-handler.ts attribute-handler.ts",
  "message-handler.ts inbox.ts executor-port.ts replica.ts spare-watchdog.ts pacemakerd.ts",
].flatMap((line) => line.split(" "));

/** Modules that use clock, files and processes directly. All other code uses effects, or calls one of these modules. */
export const machineModules =
  /^lib\/(runtime|daemon|web\/page|rehearse\/page\/browser|.*\/system)\//;

/** Files that can wait for answers. */
export const asyncAllowed = [
  /^lib\/client\//,
  /^lib\/cli\/(tool|command)\.ts$/,
  /^lib\/crm\//,
  /^lib\/(tools|shell)\//,
  /^lib\/\w+\/(command|backend)\//,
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
  { file: /./, word: /\bBun\.(CryptoHasher|hash)\b/ },
  { file: /^lib\/pacemaker\/manager\/message-codec\.ts$/, word: /from "node:zlib"/ },
  { file: /^lib\/keepalived\/command\/lines\.ts$/, word: /\bBun\.Glob\b/ },
  // The interactive shell works directly with the person's terminal.
  {
    file: /^lib\/shell\/(terminal|history-file|pager)\.ts$/,
    word: /./,
  },
];
