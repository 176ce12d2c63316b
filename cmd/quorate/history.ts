/** `quorate history`: what happened in the cluster, who changed what, and the way back to an earlier configuration. */

import { CrmError } from "../../lib/base/error.ts";
import { Exit } from "../../lib/base/exit.ts";
import { table } from "../../lib/base/table.ts";
import { flag, list, value } from "../../lib/cli/option-makers.ts";
import {
  defineTool,
  type ParsedOptions,
  type Session,
  type ToolResult,
} from "../../lib/cli/tool.ts";
import { History } from "../../lib/history/command/history.ts";
import { stashedPairs } from "../../lib/history/command/search.ts";
import type { UndoOptions } from "../../lib/history/command/undo.ts";
import type { CibDoc } from "../../lib/pacemaker/cib/document.ts";
import { maskedLines, withMaskedReason } from "../../lib/pacemaker/history/masking.ts";
import { ENTRY_KINDS, type HistoryEntry } from "../../lib/pacemaker/history/record.ts";
import { historyLines, sentenceOf } from "../../lib/pacemaker/history/sentences.ts";
import type { HistoryQuestion } from "../../lib/pacemaker/history/timeline.ts";
import { parseReportTime } from "../../lib/report/command/report-time.ts";
import { zoneOffset } from "../../lib/runtime/zone.ts";
import type { TimeSpan } from "../../lib/wire/host-exchange.ts";

/** How many entries are shown if no time is given. */
const DEFAULT_NUMBER = 50;
/** Among how many beginnings and ends of plans with the same number the newest plan is. */
const MOST_SAME_NUMBER = 10;

type Subcommand = (
  given: ParsedOptions,
  session: Session,
  words: readonly string[],
) => Promise<ToolResult>;

const openHistory = (given: ParsedOptions, session: Session) =>
  History.open(session, given.value("source"));

/** Returns whether secrets are to be shown. @throws CrmError if the user is not root */
function showsSecrets(given: ParsedOptions, session: Session): boolean {
  if (!given.flag("show-secrets") || session.user.uid === 0) return given.flag("show-secrets");
  throw new CrmError("only root can use --show-secrets", Exit.insufficientPrivileges);
}

/** Returns the kinds that an option lists. */
function chosen<T extends string>(given: ParsedOptions, key: string, kinds: readonly T[]): T[] {
  const words = given.list(key).flatMap((word) => word.split(","));
  return words.map((word) => {
    const kind = kinds.find((known) => known === word);
    if (kind !== undefined) return kind;
    throw new CrmError(`unknown kind '${word}'; use ${kinds.join(", ")}`, Exit.usage);
  });
}

function questionOf(given: ParsedOptions, session: Session): HistoryQuestion {
  const now = Math.floor(session.now() / 1000);
  const timeOf = (key: string) => {
    const text = given.value(key);
    return text === undefined ? undefined : parseReportTime(text, now, zoneOffset(now)) * 1000;
  };
  const until = timeOf("until");
  const some = (key: string) => (given.list(key).length === 0 ? undefined : given.list(key));
  return {
    from: timeOf("since"),
    // The whole second that was typed.
    to: until === undefined ? undefined : until + 999,
    resources: some("resource"),
    nodes: some("node"),
    kinds: some("kind") && chosen(given, "kind", ENTRY_KINDS),
  };
}

function limitOf(given: ParsedOptions): number {
  const text = given.value("number");
  if (text === undefined) {
    return given.value("since") === undefined ? DEFAULT_NUMBER : Number.POSITIVE_INFINITY;
  }
  if (/^[1-9]\d*$/.test(text)) return Number(text);
  throw new CrmError(`--number must be a positive number, not '${text}'`, Exit.usage);
}

/** Parses what another host asks for: spans in epoch milliseconds. */
function spansIn(text: string): readonly TimeSpan[] {
  return text.split(",").map((span) => {
    const found = /^(\d+)-(\d+)$/.exec(span);
    if (found === null) throw new CrmError(`invalid span '${span}'`, Exit.usage);
    return { from: Number(found[1]), to: Number(found[2]) };
  });
}

/** Prints this host's entries of the period as they are recorded. They can be read with --source, and other hosts ask for them. */
async function recordedLines(given: ParsedOptions, session: Session): Promise<ToolResult> {
  const { excerpt } = await import("../../lib/history/command/excerpt.ts");
  const { openOwnHistory } = await import("../../lib/history/command/sources.ts");
  const { from = 0, to = session.now() } = questionOf(given, session);
  const asked = given.value("spans");
  const spans = asked === undefined ? [{ from, to }] : spansIn(asked);
  // What other hosts get can be restored there.
  const isWhole = showsSecrets(given, session) || asked !== undefined;
  const own = await openOwnHistory(session);
  const lines = await excerpt(own, spans, limitOf(given));
  return { exit: Exit.ok, out: isWhole ? lines : maskedLines(lines, await stashedPairs(own)) };
}

const log: Subcommand = async (given, session, words) => {
  if (words.length > 0) throw new CrmError("usage: quorate history log [OPTION ...]", Exit.usage);
  const format = given.value("output-as") ?? "text";
  if (!["text", "json", "raw"].includes(format)) {
    throw new CrmError(`unknown output format '${format}'; use text, json or raw`, Exit.usage);
  }
  if (format === "raw") return await recordedLines(given, session);
  const history = await openHistory(given, session);
  const { entries, notes } = await history.find(questionOf(given, session), limitOf(given));
  const nodeName = await history.namesFor(entries);
  const err = notes.map((note) => `history: ${note}\n`).join("");
  if (format === "json") {
    // The configurations themselves are large and can contain passwords; `show` and `diff` print them.
    const isShown = (key: string) => key !== "whole" && key !== "patch";
    const plain = (entry: HistoryEntry) =>
      Object.fromEntries(Object.entries(withMaskedReason(entry)).filter(([key]) => isShown(key)));
    const rows = entries.map((entry) => ({ ...plain(entry), text: sentenceOf(entry, nodeName) }));
    return { exit: Exit.ok, out: `${JSON.stringify(rows, undefined, 2)}\n`, err };
  }
  const lines = historyLines(entries, nodeName, session.now(), zoneOffset);
  if (lines.length === 0) lines.push("Nothing is recorded about this.");
  return { exit: Exit.ok, out: `${lines.join("\n")}\n`, err };
};

const shown = async (history: History, doc: CibDoc, isPlain: boolean): Promise<CibDoc> =>
  isPlain ? doc : await history.shown(doc);

const show: Subcommand = async (given, session, [name, ...rest]) => {
  if (name === undefined || rest.length > 0) {
    throw new CrmError("usage: quorate history show VERSION [--xml] [--show-secrets]", Exit.usage);
  }
  const isPlain = showsSecrets(given, session);
  const history = await openHistory(given, session);
  const doc = await shown(history, (await history.version(name)).doc, isPlain);
  const { configurationText } = await import("../../lib/history/command/configurations.ts");
  return { exit: Exit.ok, out: configurationText(doc, given.flag("xml"), isPlain) };
};

const diff: Subcommand = async (given, session, [from, to, ...rest]) => {
  if (from === undefined || rest.length > 0) {
    throw new CrmError("usage: quorate history diff VERSION [VERSION]", Exit.usage);
  }
  const isPlain = showsSecrets(given, session);
  const history = await openHistory(given, session);
  const { currentConfiguration, differenceText } = await import(
    "../../lib/history/command/configurations.ts"
  );
  const before = await shown(history, (await history.version(from)).doc, isPlain);
  const later =
    to === undefined ? await currentConfiguration(session) : (await history.version(to)).doc;
  const after = await shown(history, later, isPlain);
  if (!given.flag("words")) return { exit: Exit.ok, out: differenceText(before, after, isPlain) };
  const { differenceInWords } = await import("../../lib/pacemaker/history/changes.ts");
  const lines = differenceInWords(before.root, after.root, isPlain ? (_, text) => text : undefined);
  return { exit: Exit.ok, out: lines.map((line) => `${line}\n`).join("") };
};

async function undoOptions(given: ParsedOptions): Promise<UndoOptions> {
  const { FACT_KINDS } = await import("../../lib/history/command/facts.ts");
  return { force: given.flag("force"), asked: chosen(given, "with", FACT_KINDS) };
}

const restore: Subcommand = async (given, session, [name, ...rest]) => {
  if (name === undefined || rest.length > 0) {
    const usage = "usage: quorate history restore VERSION [--with KIND] [--exact] [--force]";
    throw new CrmError(usage, Exit.usage);
  }
  const options = await undoOptions(given);
  const version = await (await openHistory(given, session)).version(name);
  const { restoreVersion } = await import("../../lib/history/command/undo.ts");
  const out = await restoreVersion(session, version, options, given.flag("exact"));
  return { exit: Exit.ok, out };
};

const revert: Subcommand = async (given, session, [name, ...rest]) => {
  if (name === undefined || rest.length > 0 || given.flag("exact")) {
    throw new CrmError("usage: quorate history revert VERSION [--with KIND] [--force]", Exit.usage);
  }
  const options = await undoOptions(given);
  const { revertChange } = await import("../../lib/history/command/undo.ts");
  const out = await revertChange(session, await openHistory(given, session), name, options);
  return { exit: Exit.ok, out };
};

const plan: Subcommand = async (given, session, [name = "", ...rest]) => {
  if (!/^\d+$/.test(name) || rest.length > 0) {
    throw new CrmError("usage: quorate history plan NUMBER", Exit.usage);
  }
  const history = await openHistory(given, session);
  // Each controller counts its own plans, so several can have this number.
  const found = (await history.find({ plan: Number(name) }, MOST_SAME_NUMBER)).entries;
  const made = found.findLast((entry) => entry.kind === "plan");
  if (made === undefined) {
    const text = `there is no plan ${name}; "quorate history --kind plan" lists the plans`;
    throw new CrmError(text, Exit.noSuch);
  }
  const to = found.find((entry) => entry.kind === "plan-end" && entry.at >= made.at)?.at;
  const { entries } = await history.find({ from: made.at, to }, Number.POSITIVE_INFINITY);
  const { eventsOf, planLines } = await import("../../lib/pacemaker/history/plans.ts");
  const events = eventsOf(made, entries);
  const lines = planLines(made, events, await history.namesFor(events), zoneOffset);
  return { exit: Exit.ok, out: `${lines.join("\n")}\n` };
};

const subcommands = table<Subcommand>({ log, show, diff, restore, revert, plan });

export default defineTool({
  name: "history",
  command: "quorate history",
  summary: "Show what happened in the cluster, and restore earlier configurations",
  usage: "[COMMAND] [OPTION ...]",
  description: `Commands:
  log                        What happened, the newest last (default)
  show VERSION               An earlier configuration
  diff VERSION [VERSION]     What is different in the second one, by default in the current one
  restore VERSION            Change the configuration back to an earlier one
  revert VERSION             Take back only the change that made this version
  plan NUMBER                A plan of the cluster: its cause, its steps, what happened, and how to replay it

VERSION is a number such as 0.47, which the log shows after each change. TIME is a time such as "2026-12-22 13:05", 13:05 or 2pm,
or how long ago it was, such as 3h.

restore and revert show what the cluster will do, and ask if there is a terminal. restore leaves facts as they are: the list of nodes,
their attributes and whatever else agents write, and secrets. revert leaves the list of nodes, and secrets that cibsecret keeps.`,
  arguments: [Object.keys(subcommands).join("|"), "VERSION"],
  examples: [
    ["quorate history --since 3h --resource webip", "Show what happened to a resource"],
    ["quorate history diff 0.47", "Show what has been changed since this version"],
    ["quorate history restore 0.47", "Undo all changes since this version"],
    ["quorate history revert 0.48", "Undo one change, and keep the later ones"],
  ],
  options: [
    list("resource", "r", "RESOURCE", "Only what concerns this resource or its members", "Log"),
    list("node", "N", "NODE", "Only what concerns this node", "Log"),
    {
      ...list("kind", "k", "KIND", `Only these kinds: ${ENTRY_KINDS.join(", ")}`, "Log"),
      choices: ENTRY_KINDS,
    },
    value("since", "s", "TIME", "Start of the period", "Log"),
    value("until", "u", "TIME", "End of the period (default: now)", "Log"),
    value(
      "number",
      "n",
      "NUMBER",
      `Only the newest NUMBER entries (default: ${DEFAULT_NUMBER}, with --since all)`,
      "Log",
    ),
    value(
      "output-as",
      undefined,
      "text|json|raw",
      "Output format; raw prints the recorded lines of the whole period",
      "Log",
    ),
    { ...value("spans", undefined, "SPANS", "What other hosts ask for"), hidden: true },
    flag("xml", undefined, "Show the configuration as XML", "Configurations"),
    flag("words", "w", "Describe the changes in words instead of crm syntax", "Configurations"),
    flag(
      "show-secrets",
      undefined,
      "Do not mask passwords in show, diff and the raw log; only for root",
      "Configurations",
    ),
    flag("force", "f", "Restore or revert without asking", "Configurations"),
    list(
      "with",
      undefined,
      "KIND",
      "Also change these back: nodes, attributes, secrets",
      "Configurations",
    ),
    flag("exact", undefined, "Restore the version byte for byte", "Configurations"),
    value("source", "S", "FILE", "Read a report from crm_report instead of this host's history"),
  ],
  run: async (given, session) => {
    const [word = "log", ...words] = given.positionals;
    const command = subcommands[word];
    const isRaw = word === "log" && given.value("output-as") === "raw";
    if (given.flag("show-secrets") && !isRaw && word !== "show" && word !== "diff") {
      throw new CrmError("--show-secrets works with show, diff and --output-as=raw", Exit.usage);
    }
    if (command !== undefined) return await command(given, session, words);
    const names = Object.keys(subcommands).join(", ");
    throw new CrmError(`there is no command '${word}'; use ${names}`, Exit.usage);
  },
});
