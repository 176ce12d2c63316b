/** The `corosync` level: corosync.conf on this host, and the state of the ring. */

import { otherSideMs } from "../../base/address-times.ts";
import { type CorosyncConfig, readConfig } from "../../corosync/conf/config.ts";
import { printLike, valuesAt, withNode, withoutNode, withValue } from "../../corosync/conf/edit.ts";
import { confPath } from "../../corosync/conf/path.ts";
import { type ConfNode, parseConf } from "../../corosync/conf/tree.ts";
import { failoverSteps, lossTimersOf, totalMs } from "../../corosync/failover.ts";
import { timerWarnings } from "../../corosync/timer-misfits.ts";
import { nodeNames } from "../../crm/objects.ts";
import type { HostAnswer, RingPart } from "../../crm/ports.ts";
import { differingLines } from "./remote-commands.ts";
import { setupOf } from "./setup-common.ts";
import type { Command, Level, Shell } from "./shell.ts";
import { showAnswer } from "./tool-answer.ts";

const FILE_MODE = 0o644;
/** What to do after a change to the file, which has no effect by itself. */
const NEXT_STEPS =
  'run "crm corosync push" to copy it to all hosts, then "crm corosync reload" to apply it';

export const RENAME_WITH_DEVICE =
  "nothing was changed: the quorum device and its certificates know the cluster by its name, and nodes with different names could both get a vote. " +
  'Run "crm cluster remove --qdevice", rename and restart the cluster, and add the device again';

export const hasDevice = (children: readonly ConfNode[]): boolean =>
  valuesAt(children, ["quorum", "device", "model"]).length > 0;

/** Returns whether a node with the one file and a node with the other would be two clusters to their quorum device. */
function renamesWithDevice(before: string, after: string): boolean {
  const trees = [before, after].map((text) => parseConf(text).children);
  const [old, next] = trees.map((tree) => valuesAt(tree, ["totem", "cluster_name"]).at(-1));
  return trees.every(hasDevice) && old !== undefined && old !== next;
}

/** Returns the path of the file that corosync reads. */
export function corosyncFile(shell: Shell): string {
  return confPath(shell.ports.host.env);
}

async function readTree(shell: Shell): Promise<readonly ConfNode[]> {
  return parseConf(await shell.ports.host.readConf(corosyncFile(shell))).children;
}

/** Reads a configuration. Its errors include the names that corosync would ignore. */
function checked(
  file: string,
  text: string,
): { readonly config: CorosyncConfig | undefined; readonly errors: readonly string[] } {
  const { config, problems } = readConfig(text, file);
  const errors = problems.filter((p) => p.severity === "error" || p.isUnknownName);
  return { config, errors: errors.map((p) => p.text) };
}

/**
 * Warns of timers that do not fit each other.
 * @param old the configuration before an edit; it is unknown if another program made the edit
 */
function warnOfTimers(shell: Shell, next: CorosyncConfig | undefined, old?: CorosyncConfig): void {
  if (next === undefined) return;
  const { failover } = next.totem;
  const [known, warnings] = [old ? timerWarnings(old) : [], timerWarnings(next)];
  if (failover === undefined) {
    for (const warning of warnings) if (!known.includes(warning)) shell.warn(warning);
    return;
  }
  const [was, is] = [old && lossTimersOf(old), lossTimersOf(next)];
  if (was?.tokenMs === is.tokenMs && was.consensusMs === is.consensusMs) return;
  if (old || warnings.length > 0 || totalMs(failoverSteps(is, otherSideMs(is))) > failover) {
    shell.warn(
      'token, consensus and takeover-delay were chosen to fit each other. If only one changes, a healthy node can be fenced, or a service can run twice. To change them together, keep their old values and run "quorate failover TIME" instead',
    );
  }
}

/** Writes the file unless the change would introduce an error. */
async function write(shell: Shell, text: string, steps = NEXT_STEPS): Promise<boolean> {
  const file = corosyncFile(shell);
  const before = await shell.ports.host.readConf(file);
  if (text === before) return true;
  const [old, next] = [checked(file, before), checked(file, text)];
  const errors = next.errors.filter((e) => !old.errors.includes(e));
  for (const error of errors) shell.error(error);
  if (errors.length > 0) {
    shell.error(`${file} was not changed`);
    return false;
  }
  await shell.ports.system.replace(file, text, FILE_MODE);
  warnOfTimers(shell, next.config, old.config);
  shell.info(`${file} was changed only on this host; ${steps}`);
  return true;
}

/** Writes what the user has changed. With -F, a host whose name differs from that of the others can be mended. */
async function writeEdited(
  shell: Shell,
  before: string,
  text: string,
  steps = NEXT_STEPS,
): Promise<boolean> {
  if (shell.switches.force || !renamesWithDevice(before, text))
    return await write(shell, text, steps);
  shell.error(`${RENAME_WITH_DEVICE}. "crm -F" changes the file anyway`);
  return false;
}

/** Applies a change to the file. `edit` returns an error text if the change is not possible. */
async function change(
  shell: Shell,
  edit: (children: readonly ConfNode[]) => readonly ConfNode[] | string,
  steps = NEXT_STEPS,
): Promise<boolean> {
  const text = await shell.ports.host.readConf(corosyncFile(shell));
  const next = edit(parseConf(text).children);
  if (typeof next !== "string") return await writeEdited(shell, text, printLike(text, next), steps);
  shell.error(`${corosyncFile(shell)}: ${next}`);
  return false;
}

/** Returns the paths of all entries, for completion. */
function pathsOf(children: readonly ConfNode[], above: string): readonly string[] {
  return children.flatMap((c) => {
    if (c.kind === "entry") return [`${above}${c.key}`];
    return c.kind === "section" ? pathsOf(c.children, `${above}${c.name}.`) : [];
  });
}

const completePaths = async (shell: Shell) => [...new Set(pathsOf(await readTree(shell), ""))];

const get: Command = {
  name: "get",
  summary: "show a value of corosync.conf",
  usage: "<path>",
  min: 1,
  max: 1,
  help: "Shows all values at the path, for example: get nodelist.node.ring0_addr",
  async run(shell, [path = ""]) {
    const found = valuesAt(await readTree(shell), path.split("."));
    for (const value of found) shell.print(value);
    if (found.length === 0) shell.error(`${corosyncFile(shell)}: ${path} is not set`);
    return found.length > 0;
  },
  complete: completePaths,
};

/** Sets one value in the file on this host. @param steps what the user has to do next */
export function setValue(
  shell: Shell,
  path: string,
  value: string,
  steps = NEXT_STEPS,
): Promise<boolean> {
  return change(shell, (children) => withValue(children, path.split("."), value), steps);
}

const set: Command = {
  name: "set",
  summary: "change a value of corosync.conf",
  usage: "<path> <value>",
  min: 2,
  max: 2,
  help: `
Changes the file on this host, for example: set totem.consensus 9000
A value that corosync would reject is not written. Afterwards, ${NEXT_STEPS}.`,
  run: (shell, [path = "", value = ""]) => setValue(shell, path, value),
  complete: async (shell, words) => (words.length === 1 ? await completePaths(shell) : []),
};

const show: Command = {
  name: "show",
  summary: "show corosync.conf",
  usage: "",
  min: 0,
  max: 0,
  async run(shell) {
    shell.print(await shell.ports.host.readConf(corosyncFile(shell)));
    return true;
  },
};

const edit: Command = {
  name: "edit",
  summary: "edit corosync.conf",
  usage: "",
  min: 0,
  max: 0,
  help: "The file is not written if corosync would reject it.",
  async run(shell) {
    if (!shell.interactive) {
      shell.error('edit needs a terminal; "corosync set" changes single values');
      return false;
    }
    const before = await shell.ports.host.readConf(corosyncFile(shell));
    const text = await shell.ports.host.edit(before, ".conf", shell.options.editor);
    return text !== undefined && (await writeEdited(shell, before, text));
  },
};

const RING_PARTS: readonly RingPart[] = ["ring", "quorum", "qdevice", "cpg"];

const status: Command = {
  name: "status",
  summary: "show the state of the links, of the quorum or of its device",
  usage: "[ring|quorum|qdevice|qnetd|cpg]",
  min: 0,
  max: 1,
  async run(shell, [word = "ring"]) {
    if (word === "qnetd") {
      shell.print(await (await setupOf(shell)).deviceStatus());
      return true;
    }
    const part = RING_PARTS.find((known) => known === word);
    if (part !== undefined) {
      const { exit, out } = await shell.ports.tools.ringStatus(part);
      if (out !== "") shell.print(out);
      else if (word === "qdevice") shell.error("corosync-qdevice does not run on this host");
      else shell.error('corosync does not respond on this host; "crm cluster start" starts it');
      return exit === 0;
    }
    shell.error(`${word}: expected ring or quorum, or qdevice, qnetd or cpg`);
    return false;
  },
  complete: async () => [...RING_PARTS, "qnetd"],
};

const reload: Command = {
  name: "reload",
  summary: "reload corosync.conf on all hosts",
  usage: "",
  min: 0,
  max: 0,
  help: "The log of corosync lists changes that take effect only after a restart.",
  async run(shell) {
    const file = corosyncFile(shell);
    // corosync reads the file itself, so a user who cannot read it may still reload it.
    const text = await shell.ports.host.readConf(file).catch(() => undefined);
    if (text !== undefined) warnOfTimers(shell, checked(file, text).config);
    return showAnswer(shell, await shell.ports.tools.reloadRing());
  },
};

const log: Command = {
  name: "log",
  summary: "show corosync's log",
  usage: "",
  min: 0,
  max: 0,
  async run(shell) {
    const [file] = valuesAt(await readTree(shell), ["logging", "logfile"]);
    if (file === undefined) {
      shell.error(`${corosyncFile(shell)}: logging.logfile is not set`);
      return false;
    }
    shell.print(await shell.ports.host.readLog(file));
    return true;
  },
};

const addNode: Command = {
  name: "add-node",
  summary: "add a host to corosync.conf",
  usage: "<address> [<name>]",
  min: 1,
  max: 2,
  help: `The host gets the next free node id. Afterwards, ${NEXT_STEPS}.`,
  run: (shell, [address = "", name]) =>
    change(shell, (children) => withNode(children, [address], name)),
};

const delNode: Command = {
  name: "del-node",
  summary: "remove a host from corosync.conf",
  usage: "{<address>|<name>}",
  min: 1,
  max: 1,
  help: `Stop the cluster on that host first. Afterwards, ${NEXT_STEPS}.`,
  run: (shell, [word = ""]) => change(shell, (children) => withoutNode(children, word)),
  complete: async (shell) => valuesAt(await readTree(shell), ["nodelist", "node", "ring0_addr"]),
};

/** Exchanges corosync.conf with other hosts. Reports the hosts that failed or did not respond. */
async function exchange(
  shell: Shell,
  text: string | undefined,
  nodes: readonly string[],
): Promise<{ readonly answers: readonly HostAnswer[]; readonly ok: boolean }> {
  const here = shell.ports.host.hostName;
  const all = nodeNames((await shell.ports.cib.query()).root).filter((n) => n !== here);
  const answers = (await shell.ports.system.exchangeConf(text, nodes)).toSorted((a, b) =>
    a.node.localeCompare(b.node, "en", { numeric: true }),
  );
  const silent = (nodes.length > 0 ? nodes : all).filter((n) => !answers.some((a) => a.node === n));
  for (const node of silent) shell.error(`${node} does not respond; is the cluster running there?`);
  for (const { node, ok, text: why } of answers) if (!ok) shell.error(`${node}: ${why}`);
  return { answers, ok: silent.length === 0 && answers.every((a) => a.ok) };
}

const completeNodes = async (shell: Shell) => nodeNames((await shell.ports.cib.query()).root);
const OVER_THE_RING = "This uses the ring, which must be encrypted.";

const push: Command = {
  name: "push",
  summary: "copy corosync.conf to other hosts",
  usage: "[<node>...]",
  min: 0,
  max: Number.POSITIVE_INFINITY,
  help: `Copies it to all other hosts unless you name some. ${OVER_THE_RING}\nAfterwards, run "crm corosync reload" to apply it.`,
  async run(shell, nodes) {
    const file = corosyncFile(shell);
    const text = await shell.ports.host.readConf(file);
    const { config, errors } = checked(file, text);
    for (const error of errors) shell.error(`${file}: ${error}`);
    if (errors.length > 0) return false;
    warnOfTimers(shell, config);
    const { answers, ok } = await exchange(shell, text, nodes);
    const done = answers.filter((a) => a.ok).map((a) => a.node);
    if (done.length > 0) shell.info(`copied ${file} to ${done.join(", ")}`);
    return ok;
  },
  complete: completeNodes,
};

const pull: Command = {
  name: "pull",
  summary: "copy corosync.conf from another host",
  usage: "<node>",
  min: 1,
  max: 1,
  help: OVER_THE_RING,
  async run(shell, nodes) {
    const { answers, ok } = await exchange(shell, undefined, nodes);
    const [first] = answers;
    return ok && first !== undefined && (await write(shell, first.text));
  },
  complete: completeNodes,
};

const diff: Command = {
  name: "diff",
  summary: "compare corosync.conf with that of other hosts",
  usage: "[<node>...]",
  min: 0,
  max: Number.POSITIVE_INFINITY,
  help: `Lines with - exist only on this host, lines with + only on the other one. ${OVER_THE_RING}`,
  async run(shell, words) {
    const nodes = words.filter((w) => w !== "--checksum");
    // Differences in indentation do not count.
    const linesOf = (text: string) => text.split("\n").map((line) => line.trim());
    const mine = linesOf(await shell.ports.host.readConf(corosyncFile(shell)));
    const { answers, ok } = await exchange(shell, undefined, nodes);
    for (const { node, text } of answers.filter((a) => a.ok)) {
      const lines = differingLines(mine, linesOf(text));
      shell.print(lines.length === 0 ? `${node}: no difference` : `${node}:\n${lines.join("\n")}`);
    }
    return ok;
  },
  complete: completeNodes,
};

export const corosync: Level = {
  name: "corosync",
  title: "The configuration of corosync on this host, and the state of the ring.",
  sublevels: [{ name: "link", summary: "add, change and remove links" }],
  commands: [status, show, get, set, edit, addNode, delNode, reload, log, diff, push, pull],
};
