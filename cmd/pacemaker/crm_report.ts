/**
 * crm_report: collects what is needed to find out what went wrong into one archive without secrets. The other hosts send their
 * part over the ring, if it is encrypted.
 */

import { CrmError } from "../../lib/base/error.ts";
import { Exit } from "../../lib/base/exit.ts";
import { FEATURES, originalVersions } from "../../lib/base/original-versions.ts";
import { dateTimeText } from "../../lib/base/time/iso8601.ts";
import { parseReportTime } from "../../lib/base/time/report-time.ts";
import { VERSION } from "../../lib/base/version.ts";
import { parseXml } from "../../lib/base/xml/parse.ts";
import { flag, list, value } from "../../lib/cli/option-makers.ts";
import {
  defineTool,
  type OptionSpec,
  type ParsedOptions,
  type Session,
} from "../../lib/cli/tool.ts";
import { askHostsIfPossible } from "../../lib/client/host-exchange.ts";
import { nodeNames } from "../../lib/crm/objects.ts";
import { REPORTED_HISTORY } from "../../lib/history/command/sources.ts";
import { collectHost, suspiciousLines } from "../../lib/report/command/collect.ts";
import { reportedHistory } from "../../lib/report/command/history.ts";
import type { Span } from "../../lib/report/command/log-slice.ts";
import { masker } from "../../lib/report/command/mask.ts";
import { writeReport } from "../../lib/report/command/write.ts";
import { zoneOffset } from "../../lib/runtime/zone.ts";
import type { HostAnswer } from "../../lib/wire/host-exchange.ts";

/** The period without -f: most problems are noticed within half a day. */
const DEFAULT_HOURS = 12;
const SERIOUS = ["CRIT:", "ERROR:", "\\b(crit|error|emerg|alert)\\b"];

const options: readonly OptionSpec[] = [
  value(
    "from",
    "f",
    "TIME",
    `Start of the period to report (default: ${DEFAULT_HOURS} hours ago)`,
    "Contents",
  ),
  value("to", "t", "TIME", "End of the period (default: now)", "Contents"),
  list("logfile", "l", "FILE", "Also include this log", "Contents"),
  list("extra", "E", "FILE", "Also include this file", "Contents"),
  flag("no-search", "M", "Include only the logs given with -l", "Contents"),
  {
    key: "mask",
    short: ["p"],
    kind: "list",
    value: "REGEX",
    help: "Also hide the values of names that match REGEX",
    group: "Contents",
  },
  {
    key: "serious",
    short: ["L"],
    kind: "list",
    value: "REGEX",
    help: "Also list log lines that match REGEX in analysis.txt",
    group: "Contents",
  },
  list("nodes", "n", "NODES", "Nodes to include (default: all)", "Contents"),
  flag("single-node", "S", "Include only this host", "Contents"),
  flag("as-directory", "d", "Write a directory instead of an archive", "Output options"),
  value(
    "dest",
    undefined,
    "NAME",
    "Name of the report, same as the argument NAME",
    "Output options",
  ),
  value("cts", "T", "TEST", "Accepted for compatibility", "Compatibility"),
  list("cts-log", undefined, "FILE", "Same as --logfile", "Compatibility"),
  flag("features", undefined, "Show the version and supported features", "Compatibility"),
  value("user", "u", "USER", "Accepted for compatibility: ssh is not used", "Compatibility"),
  value("rsh", "e", "PROGRAM", "Accepted for compatibility: ssh is not used", "Compatibility"),
  value("max-depth", "D", "NUMBER", "Accepted for compatibility", "Compatibility"),
  value("cluster", "c", "TYPE", "Accepted for compatibility", "Compatibility"),
  flag("corosync", "C", "Accepted for compatibility", "Compatibility"),
  flag("sos-mode", undefined, "Accepted for compatibility", "Compatibility"),
  flag("verbose", "V", "Accepted for compatibility", "Compatibility"),
];

function spanOf(given: ParsedOptions, session: Session): Span {
  const now = Math.floor(session.now() / 1000);
  const offset = zoneOffset(now);
  const from = parseReportTime(given.value("from") ?? `${DEFAULT_HOURS}h`, now, offset);
  const to = parseReportTime(given.value("to") ?? "now", now, offset);
  if (from >= to) {
    throw new CrmError("the start of the report (-f) must be before its end (-t)", Exit.usage);
  }
  return { from, to, offset };
}

/** Returns the other hosts to include: those that -n names, otherwise all of the cluster. */
function otherHosts(
  given: ParsedOptions,
  host: string,
  cib: string | undefined,
): readonly string[] {
  if (given.flag("single-node")) return [];
  const named = given.list("nodes").flatMap((n) => n.split(/[\s,]+/));
  const all = named.length > 0 || cib === undefined ? named : nodeNames(parseXml(cib));
  return [...new Set(all)].filter((n) => n !== host && n !== "");
}

/** How long another host can take to search its logs. */
const REPORT_TIMEOUT_MS = 60_000;

/** Gets the other hosts' parts of the report over the ring. */
async function reportsOf(
  session: Session,
  nodes: readonly string[],
  { from, to }: Span,
  secrets: readonly string[],
): Promise<readonly HostAnswer[]> {
  const question = { ask: "report", from, to, secrets } as const;
  const { answers } = await askHostsIfPossible(session, question, nodes, REPORT_TIMEOUT_MS);
  // The names of the nodes become names of directories, so they must be harmless.
  return answers.filter(({ ok, node }) => ok && /^[\w.-]+$/.test(node) && nodes.includes(node));
}

/** Returns whether a name from another host stays in that host's directory. */
function isFileBelow(name: string): boolean {
  return name.split("/").every((part) => !["", ".", ".."].includes(part));
}

/** The text of description.txt, which the user completes. */
function description(session: Session, span: Span, missing: readonly string[]): string {
  const time = (epoch: number) => dateTimeText({ epoch, offset: span.offset });
  const note =
    missing.length === 0
      ? ""
      : `\nNot included: ${missing.join(", ")}. Run crm_report on these hosts too.\n`;
  return `Report from ${session.hostName}, ${time(span.from)} to ${time(span.to)}
${note}
Describe here what you did, what you expected, and what happened instead.
`;
}

export default defineTool({
  name: "crm_report",
  summary: "Collect logs, configuration and status for troubleshooting",
  usage: "[OPTION ...] [NAME]",
  description: `Passwords and keys are replaced with asterisks. Check the report before you share it, because logs can still
contain names and addresses.

TIME is a time such as "2026-12-22 13:05", 13:05 or 2pm, or how long ago it was, such as 3h.`,
  examples: [
    ["crm_report --from=3h outage", "Collect everything about the last three hours in an archive"],
  ],
  options,
  run: async (given, session) => {
    if (given.flag("features")) {
      return {
        exit: Exit.ok,
        out: `${originalVersions.pacemaker}-${VERSION}: ${FEATURES.join(" ")}\n`,
      };
    }
    const span = spanOf(given, session);
    const day = dateTimeText({ epoch: span.to, offset: span.offset });
    const to =
      given.positionals[0] ??
      given.value("dest") ??
      `crm_report-${day.slice(0, 19).replaceAll(/[ :]/g, "-")}`;
    const files = await collectHost(session, {
      span,
      logs: [...given.list("logfile"), ...given.list("cts-log")],
      search: !given.flag("no-search"),
      extra: given.list("extra"),
      secretNames: given.list("mask"),
      version: `Quorate ${VERSION} (as corosync ${originalVersions.corosync}, Pacemaker ${originalVersions.pacemaker})\n`,
    });
    const others = otherHosts(given, session.hostName, files.get("cib.xml"));
    const tree = new Map([...files].map(([name, text]) => [`${session.hostName}/${name}`, text]));
    const reports =
      others.length === 0 ? [] : await reportsOf(session, others, span, given.list("mask"));
    for (const { node, text } of reports) {
      for (const [name, part] of Object.entries(JSON.parse(text) as Record<string, string>)) {
        // An older version knows fewer kinds of secrets.
        const masked = name === REPORTED_HISTORY ? reportedHistory(part, masker()) : masker()(part);
        if (isFileBelow(name)) tree.set(`${node}/${name}`, masked);
      }
    }
    const missing = others.filter((name) => !reports.some(({ node }) => node === name));
    tree.set("analysis.txt", suspiciousLines(tree, [...SERIOUS, ...given.list("serious")]));
    tree.set("description.txt", description(session, span, missing));
    const path = await writeReport(session, to, tree, given.flag("as-directory"));
    const hint =
      missing.length === 0
        ? ""
        : `The report does not include ${missing.join(", ")}; run crm_report there too.\n`;
    return { exit: Exit.ok, out: `${path}\n`, err: hint };
  },
});
