/**
 * corosync.conf as typed values. readConfig parses the file, checks it against the schema, and checks that its entries
 * fit together. It rejects rather than guesses, and reports file:line and what is allowed.
 */

import { isIpv4, isNodeAddress } from "../../base/ip-address.ts";
import { withoutKeptBytes } from "../../base/text-bytes.ts";
import { checkConf, entriesWithoutEffect, withoutHarmlessErrors } from "./check.ts";
import { type DeviceConfig, deviceConflict, readDevice, tieBreakerError } from "./device.ts";
import { type Values, valuesOf } from "./entry.ts";
import { type ConfForm, formOf, hasQuorum } from "./form.ts";
import { type NodeConfig, readNodes } from "./nodes.ts";
import {
  loggingEntries,
  quorumEntries,
  serviceEntries,
  subsystemEntries,
  systemEntries,
  uidgidEntries,
} from "./schema.ts";
import { merged, sections } from "./sections.ts";
import { readTotem, type TotemSettings } from "./totem.ts";
import { type ConfNode, type Entry, entryOf, type Problem, parseConf } from "./tree.ts";

export interface QuorumConfig extends Omit<Values<typeof quorumEntries>, "auto_tie_breaker_node"> {
  readonly auto_tie_breaker_node: "lowest" | "highest" | readonly number[];
  readonly device: DeviceConfig | undefined;
}

type LoggingEntries = Values<typeof loggingEntries>;
export type LogPriority = LoggingEntries["logfile_priority"];

export interface LoggingConfig extends Omit<LoggingEntries, "debug" | "timestamp"> {
  readonly to_stderr: boolean;
  readonly to_logfile: boolean;
  readonly timestamp: "on" | "off" | "hires";
  readonly debug: boolean;
  /** What subsystems set for themselves; names are in upper case. */
  readonly subsystems: Readonly<Record<string, Partial<LoggingConfig>>>;
}

/** Returns the settings that apply to the messages of a subsystem. */
export function loggingOf(logging: LoggingConfig, subsystem: string): LoggingConfig {
  const own = logging.subsystems[subsystem.toUpperCase()];
  return own === undefined ? logging : { ...logging, ...own };
}

export interface SystemConfig extends Omit<Values<typeof systemEntries>, "priority"> {
  readonly qb_ipc_type: "shm" | "socket";
  /** If undefined: the highest priority in the realtime class, or the unchanged priority outside it. */
  readonly priority: "max" | "min" | number | undefined;
}

export interface CorosyncConfig {
  readonly file: string;
  readonly form: ConfForm;
  readonly totem: TotemSettings;
  readonly nodes: readonly NodeConfig[];
  readonly quorum: QuorumConfig | undefined;
  readonly logging: LoggingConfig;
  /** `service { name: pacemaker }`: with version 0, corosync starts and supervises pacemakerd. */
  readonly pacemaker: { readonly version: 0 | 1 } | undefined;
  readonly system: SystemConfig;
  readonly allowed: readonly Values<typeof uidgidEntries>[];
  /** `config_version` before and after a change of the file that this node has not finished. */
  readonly changeVersions?: readonly bigint[];
  /** The whole file, for keys.ts. */
  readonly children: readonly ConfNode[];
}

export interface ReadResult {
  readonly config: CorosyncConfig | undefined;
  /** If any of these is an error, `config` is undefined. */
  readonly problems: readonly Problem[];
}

/** Returns `file:line: text`, as it is printed. */
export function problemText(file: string, problem: Problem): string {
  const place = problem.line === 0 ? file : `${file}:${problem.line}`;
  return `${place}: ${problem.severity === "warning" ? "warning: " : ""}${problem.text}`;
}

function deviceLine(children: readonly ConfNode[]): number {
  return sections(merged(children, "quorum"), "device")[0]?.line ?? 0;
}

function readQuorum(children: readonly ConfNode[], problems: Problem[]): QuorumConfig | undefined {
  if (!hasQuorum(children)) return undefined;
  const quorum = merged(children, "quorum");
  const device = merged(quorum, "device");
  const breakerError = tieBreakerError(device);
  if (breakerError !== undefined) {
    problems.push({ line: deviceLine(children), severity: "error", text: breakerError });
  }
  const given = valuesOf(quorumEntries, quorum);
  const { auto_tie_breaker_node: breaker, allow_downscale } = given;
  const isWord = breaker === "lowest" || breaker === "highest";
  let node: QuorumConfig["auto_tie_breaker_node"] = isWord
    ? breaker
    : breaker.split(/\s+/).map(Number);
  if (
    !isWord &&
    !breaker.split(/\s+/).every((id) => Number.isInteger(Number(id)) && Number(id) > 0)
  ) {
    const text = `quorum.auto_tie_breaker_node is "${breaker}", but must be lowest, highest or node ids`;
    const line = entryOf(quorum, "auto_tie_breaker_node")?.line ?? 0;
    problems.push({ line, severity: given.auto_tie_breaker ? "error" : "warning", text });
    node = "lowest";
  }
  return {
    ...given,
    auto_tie_breaker_node: node,
    expected_votes_tracking: given.expected_votes_tracking || allow_downscale,
    device: readDevice(device),
  };
}

/** Reads the entries of `logging`, followed by those of a subsystem. */
function readSinks(
  logging: readonly ConfNode[],
  form: ConfForm,
  problems: Problem[],
): Omit<LoggingConfig, "subsystems"> {
  const given = valuesOf(loggingEntries, logging);
  const { logfile, timestamp } = given;
  const toFile = logging.findLast(
    (one): one is Entry => one.kind === "entry" && /^to_(log)?file$/.test(one.key),
  );
  const to_logfile = toFile !== undefined && loggingEntries.to_logfile.read(toFile.value) === true;
  if (to_logfile && logfile === undefined) {
    // Puppet's module writes this by default, and corosync starts with it.
    const text = "logging.to_logfile is on, but there is no logfile entry; add `logfile: /path`";
    problems.push({ line: toFile.line, severity: "warning", text });
  }
  return {
    ...given,
    to_stderr: given.to_stderr ?? form === "nodelist",
    to_logfile,
    debug: given.debug ?? false,
    timestamp:
      timestamp === "hires" ? "hires" : timestamp === "off" || timestamp === "no" ? "off" : "on",
  };
}

function readLogging(
  children: readonly ConfNode[],
  form: ConfForm,
  problems: Problem[],
): LoggingConfig {
  const logging = merged(children, "logging");
  const common = readSinks(logging, form, problems);
  const subsystems: Record<string, Partial<LoggingConfig>> = {};
  for (const section of sections(logging, "logger_subsys")) {
    const { subsys = "", debug } = valuesOf(subsystemEntries, section.children);
    // `logging.debug` can change while corosync runs, and applies to subsystems that do not have their own.
    const { debug: _, ...sinks } = readSinks([...logging, ...section.children], form, []);
    subsystems[subsys.toUpperCase()] = { ...sinks, ...(debug !== undefined && { debug }) };
  }
  return { ...common, subsystems };
}

const familyOf = (text: string | undefined) =>
  text === undefined || !isNodeAddress(text) ? undefined : isIpv4(text) ? "ipv4" : "ipv6";

/** Checks a node's address families: each link must use one family, the one that ip_version selects. */
function checkNodeAddresses(
  node: NodeConfig,
  first: NodeConfig | undefined,
  totem: TotemSettings,
  error: (line: number, text: string) => void,
): void {
  for (const [link, address] of node.links.entries()) {
    const family = familyOf(address);
    if (address === undefined || family === undefined) continue;
    const key = `ring${link}_addr ${address}`;
    const { ip_version: version } = totem;
    if ((version === "ipv4" || version === "ipv6") && family !== version) {
      error(node.line, `${key} is not an ${version} address, as totem.ip_version requires`);
    }
    const other = first?.links[link];
    const otherFamily = familyOf(other);
    if (otherFamily !== undefined && otherFamily !== family) {
      const text = `Nodes for link ${link} have different IP families (compared ${other} with ${address})`;
      error(node.line, text);
    }
    if (family === "ipv6" && node.nodeId === undefined) {
      error(node.line, `${key}: a node with an IPv6 address needs a nodeid`);
    }
  }
}

/** Checks that the file has what is needed to find this node on the network. */
function checkNodeLocation(
  form: ConfForm,
  totem: TotemSettings,
  nodes: readonly NodeConfig[],
  problems: Problem[],
): void {
  const error = (line: number, text: string) => problems.push({ line, severity: "error", text });
  if (totem.transport !== "udp" && nodes.length === 0) {
    const other =
      totem.transport === "udpu" ? ", or a member section for each in the interface" : "";
    error(0, `transport ${totem.transport} needs a nodelist with every node of the ring${other}`);
  }
  if (nodes.length > 0) {
    const without = nodes.find((n) => n.nodeId === undefined);
    if (without !== undefined && nodes.some((n) => n.nodeId !== undefined)) {
      error(without.line, "this node has no nodeid, but others do; give every node one");
    } else if (without !== undefined && totem.asked === "knet") {
      error(without.line, "this node has no nodeid; knet needs one for every node");
    }
    for (const node of totem.transport === "knet" ? nodes : []) {
      if ((node.nodeId ?? 0) <= 65535) continue;
      error(node.line, `nodeid ${node.nodeId} is too large for knet, which allows 1 to 65535`);
    }
    for (const node of nodes) {
      checkNodeAddresses(node, nodes[0], totem, error);
      const hasAddress =
        totem.transport === "knet" ? node.address !== "" : node.links[0] !== undefined;
      if (!hasAddress) error(node.line, "section nodelist.node has no entry ring0_addr");
    }
    return;
  }
  const [{ line, bindnetaddr }] = totem.interfaces;
  if (bindnetaddr === undefined) {
    const where = form === "legacy" ? "" : " (or a nodelist)";
    error(
      line,
      `totem.interface.bindnetaddr${where} is missing; set it to the ring's network, such as 192.168.1.0`,
    );
  }
}

export const expectedVotesOf = (quorum: QuorumConfig, nodes: readonly NodeConfig[]): number =>
  quorum.expected_votes ?? nodes.reduce((sum, n) => sum + n.votes, 0);

/** Returns the settings without `two_node` if there are more votes: one node of three would have quorum alone. */
function withSafeTwoNode(
  children: readonly ConfNode[],
  quorum: QuorumConfig | undefined,
  nodes: readonly NodeConfig[],
  problems: Problem[],
): QuorumConfig | undefined {
  // Beside a quorum device, it is an error.
  if (!quorum?.two_node || quorum.device !== undefined) return quorum;
  const expected = expectedVotesOf(quorum, nodes);
  const votes = Math.max(expected, nodes.length);
  if (expected === 2 || votes <= 2) return quorum;
  const text = `quorum.two_node has no effect: it is for two votes, but there are ${votes}`;
  const line = entryOf(merged(children, "quorum"), "two_node")?.line ?? 0;
  problems.push({ line, severity: "warning", text });
  return { ...quorum, two_node: false };
}

function checkQuorum(
  quorum: QuorumConfig | undefined,
  nodes: readonly NodeConfig[],
  line: number,
  problems: Problem[],
): void {
  const error = (text: string) => problems.push({ line, severity: "error", text });
  if (quorum === undefined) return;
  if (quorum.expected_votes === undefined && nodes.length === 0) {
    error("votequorum needs quorum.expected_votes or a nodelist to know how many votes there are");
  }
  if (quorum.provider === undefined) {
    const text =
      "section quorum has no entry provider; votes are counted as with corosync_votequorum";
    problems.push({ line, severity: "warning", text });
  }
  if (quorum.votes !== undefined && nodes.length > 0) {
    const text = "quorum.votes has no effect: with a nodelist, each node has its quorum_votes";
    problems.push({ line, severity: "warning", text });
  }
  if (quorum.last_man_standing && nodes.some((n) => n.votes !== 1)) {
    error("quorum.last_man_standing: 1 needs exactly one vote per node");
  }
}

/** Checks that the quorum device fits the rest of the quorum section and the nodelist. */
function checkDevice(
  { device, ...quorum }: QuorumConfig,
  nodes: readonly NodeConfig[],
  line: number,
  problems: Problem[],
): void {
  if (device === undefined) return;
  const conflict = deviceConflict(device, {
    twoNode: quorum.two_node,
    lastManStanding: quorum.last_man_standing,
    autoTieBreaker: quorum.auto_tie_breaker,
    allowDownscale: quorum.allow_downscale,
    expectedVotes: quorum.expected_votes,
    nodeVotes: nodes.map(({ votes }) => votes),
  });
  const needsIds = "quorum.device needs a nodelist in which every node has a nodeid";
  const hasIds = nodes.length > 0 && nodes.every(({ nodeId }) => nodeId !== undefined);
  const text = conflict ?? (hasIds ? undefined : needsIds);
  if (text !== undefined) problems.push({ line, severity: "error", text });
}

function readSystem(children: readonly ConfNode[], problems: Problem[]): SystemConfig {
  const system = merged(children, "system");
  const given = valuesOf(systemEntries, system);
  const older = valuesOf({ ipc_type: systemEntries.qb_ipc_type }, merged(children, "qb"));
  const word = given.priority;
  let priority: SystemConfig["priority"];
  if (word === "max" || word === "min") priority = word;
  else if (word !== undefined && /^-?\d{1,3}$/.test(word)) priority = Number(word);
  else if (word !== undefined) {
    const text = `system.priority is "${word}", but must be max, min or a whole number`;
    problems.push({ line: entryOf(system, "priority")?.line ?? 0, severity: "error", text });
  }
  const type = given.qb_ipc_type ?? older.ipc_type;
  return { ...given, priority, qb_ipc_type: type === "socket" ? "socket" : "shm" };
}

/** Returns what a file's service section says about the manager. */
export function readService(children: readonly ConfNode[]): CorosyncConfig["pacemaker"] {
  const service = valuesOf(serviceEntries, sections(children, "service")[0]?.children ?? []);
  return service.name === undefined ? undefined : { version: service.ver === "1" ? 1 : 0 };
}

/** Returns the users and groups that a file allows to connect. */
export function readAllowed(children: readonly ConfNode[]): CorosyncConfig["allowed"] {
  return sections(children, "uidgid").map((section) => valuesOf(uidgidEntries, section.children));
}

/** Returns a result without a configuration; errors come before warnings, each in order of their lines. */
function rejected(problems: readonly Problem[]): ReadResult {
  const rank = (p: Problem) => (p.severity === "error" ? 0 : 1);
  const sorted = problems.toSorted((a, b) => rank(a) - rank(b) || a.line - b.line);
  return { config: undefined, problems: sorted };
}

/**
 * Reads a whole corosync.conf.
 * @param file its name, for messages only.
 */
export function readConfig(text: string, file: string): ReadResult {
  const tree = parseConf(withoutKeptBytes(text));
  const problems: Problem[] = [...tree.problems];
  const children = withoutHarmlessErrors(tree.children, problems);
  problems.push(...checkConf(children));
  // How entries fit together is checked only if each of them is valid.
  if (problems.some((p) => p.severity === "error")) return rejected(problems);
  const form = formOf(children);
  const totem = readTotem(children, form, problems);
  const nodes = readNodes(children, problems);
  const quorum = withSafeTwoNode(children, readQuorum(children, problems), nodes, problems);
  const logging = readLogging(children, form, problems);
  checkNodeLocation(form, totem, nodes, problems);
  checkQuorum(quorum, nodes, sections(children, "quorum")[0]?.line ?? 0, problems);
  if (quorum !== undefined) checkDevice(quorum, nodes, deviceLine(children), problems);
  const system = readSystem(children, problems);
  if (problems.some((p) => p.severity === "error")) return rejected(problems);
  const config: CorosyncConfig = {
    file,
    form,
    totem,
    nodes,
    quorum,
    logging,
    pacemaker: readService(children),
    system,
    allowed: readAllowed(children),
    children,
  };
  return { config, problems: [...problems, ...entriesWithoutEffect(children)] };
}

/** Returns whether each of two nodes keeps its quorum in a split, as nothing breaks the tie. */
export function lacksThirdVote(quorum: CorosyncConfig["quorum"]): boolean {
  return quorum?.two_node === true && !quorum.auto_tie_breaker && quorum.device === undefined;
}
