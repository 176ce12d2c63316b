/** `quorate rehearse`: simulates failures of the running cluster, or of one in files, and reports how long services would be missing. */
import { CrmError } from "../../lib/base/error.ts";
import { Exit } from "../../lib/base/exit.ts";
import { parseTimeoutMs } from "../../lib/base/time/interval.ts";
import { findingJson } from "../../lib/check/finding.ts";
import { flag, list, value } from "../../lib/cli/option-makers.ts";
import {
  defineTool,
  type ParsedOptions,
  type Session,
  type ToolResult,
} from "../../lib/cli/tool.ts";
import { isHuge, type RehearsedCluster } from "../../lib/rehearse/cluster.ts";
import { loadClusters } from "../../lib/rehearse/command/input.ts";
import {
  MEMORY_BUDGET_BYTES,
  type RehearsalOptions,
  rehearse,
} from "../../lib/rehearse/command/run.ts";
import { beyondLimits, type OutageLimit } from "../../lib/rehearse/compare.ts";
import { rehearsedFaults } from "../../lib/rehearse/faults.ts";
import { faultsNamed, trialNamed } from "../../lib/rehearse/rehearsal.ts";
import { replay } from "../../lib/rehearse/replay.ts";
import type { RehearsalReport } from "../../lib/rehearse/report.ts";
import { changeLines, limitText, rehearsalText, storyText } from "../../lib/rehearse/text.ts";
import { useMemoryBudget } from "../../lib/runtime/engine/process-settings.ts";

/** How often each failure is tried before and after a change. */
const ROUNDS_WITH_CHANGE = 2;
const NAMES = rehearsedFaults.map(({ name }) => name);

function wholeNumber(given: ParsedOptions, name: string, otherwise: number): number {
  const text = given.value(name) ?? String(otherwise);
  if (/^\d{1,9}$/.test(text)) return Number(text);
  throw new CrmError(`--${name} needs a whole number, not '${text}'`, Exit.usage);
}

/** Prints one trial as a story, and the status at a moment of it. */
function replayed(
  given: ParsedOptions,
  cluster: RehearsedCluster,
  { faults }: RehearsalOptions,
  text: string,
): ToolResult {
  const name = trialNamed(text, cluster);
  const fault = rehearsedFaults.find((one) => one.name === name?.fault);
  if (name === undefined || fault === undefined) {
    const form =
      "SEED:FAILURE:TARGET, for example 1:power:NODE, with a node or service of this cluster";
    throw new CrmError(`--replay needs ${form}`, Exit.usage);
  }
  const moment = given.value("at");
  const at = moment === undefined ? undefined : parseTimeoutMs(moment);
  if (moment !== undefined && at === undefined) {
    throw new CrmError(`--at needs a time such as 5s, not '${moment}'`, Exit.usage);
  }
  const story = replay(cluster, fault, name, { keepLogs: given.flag("log"), at, faults });
  const status =
    at === undefined ? "" : `\nThe cluster ${moment} after the failure:\n\n${story.status}`;
  const log = story.log.length === 0 ? "" : `\n${story.log.join("\n")}\n`;
  return { exit: Exit.ok, out: `${storyText(story)}${status}${log}` };
}

/** Returns the command for replays of this cluster. */
function commandOf(given: ParsedOptions, cluster: RehearsedCluster): string {
  const [cib, conf] = [given.value("xml-file"), given.value("corosync-conf")];
  const files = [...(cib === undefined ? [] : ["-x", cib])];
  if (conf !== undefined) files.push("--corosync-conf", conf);
  const change = given.value("change");
  if (change !== undefined) files.push("--change", change);
  for (const time of given.list("takes")) files.push("--takes", time);
  const faults = given.value("faults");
  if (faults !== undefined && isHuge(cluster)) files.push("--faults", faults);
  return ["quorate rehearse", ...files].join(" ");
}

/** Reads --max-outage: "30s" for all services, "web=30s" for one. */
function limitsOf(given: ParsedOptions, cluster: RehearsedCluster): readonly OutageLimit[] {
  return given.list("max-outage").map((text) => {
    const [, service, time = ""] = /^(?:(.+)=)?(.+)$/.exec(text) ?? [];
    const ms = parseTimeoutMs(time);
    if (ms !== undefined && (service === undefined || cluster.services.includes(service))) {
      return { service, ms };
    }
    const form = "30s for all services or SERVICE=30s for one of this cluster";
    throw new CrmError(`--max-outage needs ${form}, not '${text}'`, Exit.usage);
  });
}

/** Returns what to rehearse, and how. */
function rehearsalOptions(given: ParsedOptions): RehearsalOptions {
  const faults = faultsNamed(given.value("faults")?.split(",") ?? []);
  if (faults === undefined) {
    const text = `--faults has an unknown name; use ${NAMES.join(", ")}`;
    throw new CrmError(text, Exit.usage);
  }
  const isTimed = given.value("minutes") !== undefined;
  const minutes = isTimed ? wholeNumber(given, "minutes", 0) : undefined;
  const seed = wholeNumber(given, "seed", 1);
  if (given.value("change") === undefined) return { faults, seed, minutes };
  if (isTimed) {
    const text = "--minutes cannot be used with --change, which needs the same failures twice";
    throw new CrmError(text, Exit.usage);
  }
  return { faults, seed, minutes, rounds: ROUNDS_WITH_CHANGE };
}

/** Returns the report as a page, with a film of the worst case of each kind of failure. */
async function pageFor(
  report: RehearsalReport,
  cluster: RehearsedCluster,
  { faults }: RehearsalOptions,
  changes: readonly string[],
): Promise<string> {
  const [{ rehearsalPage, worstTrials }, { pageTheme }] = await Promise.all([
    import("../../lib/rehearse/page/page.ts"),
    import("../../lib/web/system/theme.ts"),
  ]);
  const cases = worstTrials(report).flatMap((name) => {
    const fault = rehearsedFaults.find((one) => one.name === name.fault);
    return fault === undefined ? [] : [{ name, story: replay(cluster, fault, name, { faults }) }];
  });
  const { promotable } = cluster;
  return rehearsalPage({ report, cases, changes, promotable, theme: await pageTheme() });
}

const reportJson = (report: RehearsalReport) => ({
  ...report,
  advice: report.advice.map(findingJson),
});

async function run(given: ParsedOptions, session: Session): Promise<ToolResult> {
  const format = given.value("output-as") ?? "text";
  if (!["text", "json", "html"].includes(format)) {
    throw new CrmError(`unknown output format '${format}'; use text, json or html`, Exit.usage);
  }
  const options = rehearsalOptions(given);
  const files = {
    cib: given.value("xml-file"),
    conf: given.value("corosync-conf"),
    takes: given.list("takes"),
  };
  useMemoryBudget(MEMORY_BUDGET_BYTES, [files.cib, files.conf, given.value("change")]);
  const { now, changed } = await loadClusters(session, files, given.value("change"));
  const next = changed ?? now;
  const limits = limitsOf(given, next.cluster);
  const trial = given.value("replay");
  if (trial !== undefined) return replayed(given, next.cluster, options, trial);
  const limited = limits.flatMap(({ service }) => service ?? []);
  const before = changed && (await rehearse(session, now, { ...options, limited }));
  const report = await rehearse(session, next, { ...options, limited });
  const beyond = beyondLimits(report, limits, before);
  const exit = beyond.length === 0 ? Exit.ok : Exit.error;
  if (format === "json") {
    const shown = {
      ...reportJson(report),
      beyond,
      ...(before !== undefined && { before: reportJson(before) }),
    };
    return { exit, out: `${JSON.stringify(shown, undefined, 2)}\n` };
  }
  const command = commandOf(given, next.cluster);
  const changes = before === undefined ? [] : changeLines(before, report);
  if (format === "html") {
    return {
      exit,
      out: await pageFor(report, next.cluster, options, changes),
      err: limitText(report, beyond, command),
    };
  }
  const list = changes.map((line) => `  ${line}\n`).join("");
  const change = changes.length === 0 ? "" : `What the change does:\n${list}\n`;
  const out = `${change}${rehearsalText(report, command)}`;
  return { exit, out, err: limitText(report, beyond, command) };
}

export default defineTool({
  name: "rehearse",
  command: "quorate rehearse",
  summary: "Let your own cluster fail in a simulation, and see what happens",
  usage: "[OPTION ...]",
  description: `Starts the cluster's configuration in a simulator that runs the same daemons, lets nodes, networks and services fail, and measures
how long each service is down. The real cluster is only read. Rules see its present time, in the time zone of this host.

Failures: ${NAMES.join(", ")} (default: all)`,
  examples: [
    ["quorate rehearse", "Rehearse the cluster of this host"],
    ["quorate rehearse --xml-file cib.xml --corosync-conf corosync.conf", "Rehearse one in files"],
    [
      "quorate rehearse --max-outage web=30s",
      "Fail if web can be down for longer, for cron and CI",
    ],
    ["quorate rehearse --replay 1:power:node1 --at 5s", "See what happens when node1 loses power"],
  ],
  options: [
    value(
      "xml-file",
      "x",
      "FILE",
      "Rehearse the CIB, or the output of crm configure show, in FILE",
    ),
    value("corosync-conf", undefined, "FILE", "With the nodes, votes and timers in FILE"),
    list(
      "takes",
      undefined,
      "SERVICE=TIME",
      "How long a service takes to start, or with SERVICE.stop to stop",
    ),
    value("faults", undefined, "NAME,...", "Only these failures"),
    value(
      "change",
      undefined,
      "FILE",
      "Compare with the cluster after the lines of crm configure in FILE",
    ),
    list(
      "max-outage",
      undefined,
      "[SERVICE=]TIME",
      "Exit with 1 if a service can be down for longer, or gets no verdict",
    ),
    value(
      "minutes",
      undefined,
      "NUMBER",
      "Simulate at least so many minutes (default: until nothing new happens)",
    ),
    value("seed", undefined, "NUMBER", "Another seed gives other moments (default: 1)"),
    value(
      "replay",
      undefined,
      "SEED:FAILURE:TARGET",
      "Tell step by step what happens in one trial",
    ),
    value(
      "at",
      undefined,
      "TIME",
      "With --replay: also show the status this long after the failure",
    ),
    flag("log", undefined, "With --replay: also print what the daemons log"),
    value(
      "output-as",
      undefined,
      "text|json|html",
      "Output format; html is one page that works on its own",
    ),
  ],
  run,
});
