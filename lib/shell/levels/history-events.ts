/** Commands of the `history` level that choose what to look at, and show events. */
import { CrmError } from "../../base/error.ts";
import { idOf, type XmlElement } from "../../base/xml/node.ts";
import { RESOURCE_ELEMENTS } from "../../crm/language/group.ts";
import { hostNames, listObjects, nodeNames } from "../../crm/objects.ts";
import type { ClusterHistory } from "../../crm/ports.ts";
import {
  changeView,
  findEvents,
  matchesOf,
  openSource,
  periodOf,
  resetView,
  showEvents,
  timeLabel,
  viewOf,
} from "./history-source.ts";
import { completeResources } from "./resource-common.ts";
import type { Command, Shell } from "./shell.ts";

const MANY = Number.POSITIVE_INFINITY;

const source: Command = {
  name: "source",
  summary: "choose the running cluster or a report",
  usage: "[{<dir>|<file>|live}]",
  min: 0,
  max: 1,
  help: `
live is the history of the running cluster. A report from crm_report can be an archive or a directory; it
has the history of all nodes that are included. Without an argument, shows the current source.`,
  async run(shell, [path]) {
    if (path === undefined) {
      shell.print(viewOf(shell).source ?? "live");
      return true;
    }
    const next = path === "live" ? undefined : path;
    await shell.ports.history.open(next);
    resetView(shell);
    changeView(shell, { source: next });
    return true;
  },
  complete: async () => ["live"],
};

const limit: Command = {
  name: "limit",
  aliases: ["timeframe"],
  summary: "choose the period",
  usage: "[<from> [<to>]]",
  min: 0,
  max: 2,
  help: `
Examples: limit 10:15
          limit "Dec 22 13:05" "Dec 22 14:00"
          limit 3h

At first, this is the last hour of the running cluster, or the whole report. Without an argument, it is
that again.`,
  async run(shell, [from, to]) {
    const { timeOf } = shell.ports.history;
    const span = {
      from: from === undefined ? undefined : await timeOf(from),
      to: to === undefined ? undefined : await timeOf(to),
    };
    if (span.from !== undefined && span.to !== undefined && span.from >= span.to) {
      throw new CrmError("the start of the period must be before its end");
    }
    changeView(shell, span);
    return true;
  },
};

const refresh: Command = {
  name: "refresh",
  summary: "accepted for compatibility: the history is always current",
  usage: "[force]",
  min: 0,
  max: 1,
  async run(shell, [word]) {
    if (word !== "force") shell.ignore([word]);
    await openSource(shell);
    return true;
  },
};

const detail: Command = {
  name: "detail",
  summary: "choose how much to show",
  usage: "{0|1}",
  min: 1,
  max: 1,
  help: "0 (default) leaves out what went as planned, such as operations that succeeded. 1 shows everything.",
  async run(shell, [level]) {
    if (level !== "0" && level !== "1") return shell.usage(this);
    changeView(shell, { detail: level === "0" ? 0 : 1 });
    return true;
  },
  complete: async () => ["0", "1"],
};

const setnodes: Command = {
  name: "setnodes",
  summary: "show only events of some nodes",
  usage: "[<node>...]",
  min: 0,
  max: MANY,
  help: "Without an argument, shows the events of all nodes again.",
  async run(shell, nodes) {
    changeView(shell, { nodes });
    return true;
  },
};

const info: Command = {
  name: "info",
  summary: "summarize the source and the period",
  usage: "",
  min: 0,
  max: 0,
  async run(shell) {
    const history = await openSource(shell);
    const { from, to } = periodOf(shell);
    const entries = await findEvents(shell, history);
    const count = (...kinds: readonly string[]) =>
      entries.filter(({ kind }) => kinds.includes(kind)).length;
    const { root } = (await history.versionAt(to ?? shell.ports.history.now())).doc;
    const rows = [
      ["Source", viewOf(shell).source ?? "live"],
      ["Period", `${timeLabel(shell, from, "the beginning")} - ${timeLabel(shell, to, "the end")}`],
      ["Nodes", nodeNames(root).join(" ")],
      ["Events", entries.length],
      ["Transitions", count("plan")],
      ["Configuration changes", count("configuration")],
    ] as const;
    shell.print(rows.map(([name, value]) => `${`${name}:`.padEnd(24)}${value}`).join("\n"));
    return true;
  },
};

const latest: Command = {
  name: "latest",
  summary: "show what happened since the last transition began",
  usage: "",
  min: 0,
  max: 0,
  help: "If the cluster is busy, waits until it is idle.",
  async run(shell) {
    if (viewOf(shell).source === undefined) await shell.ports.cluster.settle();
    const history = await openSource(shell);
    const entries = await findEvents(shell, history);
    const last = entries.findLastIndex(({ kind }) => kind === "plan");
    await showEvents(shell, history, entries.slice(Math.max(0, last)), true);
    return true;
  },
};

/** Returns the newest recorded configuration, for names and patterns. */
async function configurationOf(shell: Shell, history: ClusterHistory): Promise<XmlElement> {
  const { to } = periodOf(shell);
  return (await history.versionAt(to ?? shell.ports.history.now())).doc.root;
}

/** Returns the names that match a word as a whole, or the word itself: it may have been deleted since. */
function matching(shell: Shell, word: string, names: readonly string[]): readonly string[] {
  const found = [...matchesOf(`^(?:${word})$`, names)];
  if (found.length > 0) return found;
  shell.warn(`nothing in the present configuration is called ${word}`);
  return [word];
}

async function nodesMatching(
  shell: Shell,
  history: ClusterHistory,
  words: readonly string[],
): Promise<readonly string[]> {
  const names = hostNames(await configurationOf(shell, history));
  return words.flatMap((word) => matching(shell, word, names));
}

/** Returns the ids of a resource and of everything in it. */
function withMembers(el: XmlElement): readonly string[] {
  const members = el.children.filter((c) => RESOURCE_ELEMENTS.has(c.name));
  return [idOf(el), ...members.flatMap(withMembers)];
}

const resource: Command = {
  name: "resource",
  summary: "show what happened to resources",
  usage: "<rsc> [<rsc>...]",
  min: 1,
  max: MANY,
  help: "Accepts ids and regular expressions. For a group or clone, also shows what happened to its members.",
  async run(shell, words) {
    const history = await openSource(shell);
    const all = listObjects(await configurationOf(shell, history));
    const known = new Map(
      all.filter((o) => o.kind.section === "resources").map((o) => [o.id, o.element]),
    );
    const ids = words.flatMap((word) => matching(shell, word, [...known.keys()]));
    const resources = ids.flatMap((id) => {
      const el = known.get(id);
      return el === undefined ? [id] : withMembers(el);
    });
    await showEvents(shell, history, await findEvents(shell, history, { resources }), true);
    return true;
  },
  complete: completeResources,
};

const completeNodes = async (shell: Shell) => nodeNames((await shell.ports.cib.query()).root);

const node: Command = {
  name: "node",
  summary: "show what happened to nodes",
  usage: "<node> [<node>...]",
  min: 1,
  max: MANY,
  help: "Accepts names and regular expressions.",
  async run(shell, words) {
    const history = await openSource(shell);
    const nodes = await nodesMatching(shell, history, words);
    await showEvents(shell, history, await findEvents(shell, history, { nodes }));
    return true;
  },
  complete: completeNodes,
};

const log: Command = {
  name: "log",
  summary: "show everything that happened, or only on some nodes",
  usage: "[<node>...]",
  min: 0,
  max: MANY,
  async run(shell, words) {
    const history = await openSource(shell);
    const nodes = words.length === 0 ? [] : await nodesMatching(shell, history, words);
    const question = nodes.length === 0 ? {} : { nodes };
    await showEvents(shell, history, await findEvents(shell, history, question));
    return true;
  },
  complete: completeNodes,
};

const events: Command = {
  name: "events",
  summary: "show failures, and changes of members and quorum",
  usage: "",
  min: 0,
  max: 0,
  async run(shell) {
    const history = await openSource(shell);
    const kinds = ["operation", "miss", "members", "quorum", "fencing", "node"] as const;
    await showEvents(shell, history, await findEvents(shell, history, { kinds }));
    return true;
  },
};

const exclude: Command = {
  name: "exclude",
  summary: "leave out lines that match a pattern",
  usage: "[{<regex>|clear}]",
  min: 0,
  max: 1,
  help: "Each pattern is added to the others; clear removes them. Without an argument, lists them.",
  async run(shell, [pattern]) {
    const { excluded } = viewOf(shell);
    if (pattern === undefined) shell.print(excluded.join("\n"));
    else if (pattern === "clear") changeView(shell, { excluded: [] });
    else {
      matchesOf(pattern, []);
      changeView(shell, { excluded: [...excluded, pattern] });
    }
    return true;
  },
  complete: async () => ["clear"],
};

export const sourceCommands: readonly Command[] = [
  source,
  limit,
  refresh,
  detail,
  setnodes,
  exclude,
  info,
];
export const eventCommands: readonly Command[] = [latest, resource, node, log, events];
