/** `quorate check [TOPIC ...]`: looks for faults and risks in the whole cluster, for administrators and for cron. */

import { CrmError } from "../../lib/base/error.ts";
import { Exit, type ExitCode } from "../../lib/base/exit.ts";
import { VERSION } from "../../lib/base/version.ts";
import { acknowledgements, byAcknowledgement } from "../../lib/check/acknowledged.ts";
import { collectFacts, withTriedAdvice } from "../../lib/check/command/check.ts";
import { versionsOf } from "../../lib/check/facts.ts";
import { type CheckFinding, findingJson, TOPICS } from "../../lib/check/finding.ts";
import { findings } from "../../lib/check/findings.ts";
import { versionsSentence } from "../../lib/check/protocol.ts";
import { acknowledgedText, reportText } from "../../lib/check/text.ts";
import { flag, list, value } from "../../lib/cli/option-makers.ts";
import {
  defineTool,
  type ParsedOptions,
  type Session,
  type ToolResult,
} from "../../lib/cli/tool.ts";
import { protocolState } from "../../lib/pacemaker/status/programs.ts";

/** Returns 0, 1 or 2, like monitoring plug-ins: nothing above a notice, warnings, errors. */
function exitOf(found: readonly CheckFinding[]): ExitCode {
  if (found.some(({ level }) => level === "error")) return 2;
  return found.some(({ level }) => level === "warning") ? 1 : 0;
}

/** Carries out --acknowledge and --withdraw. */
async function changeAcknowledgements(given: ParsedOptions, session: Session): Promise<ToolResult> {
  if (given.value("xml-file") !== undefined || given.positionals.length > 0) {
    const text =
      "--acknowledge and --withdraw take no topic and no --xml-file; to change a file, set CIB_file";
    throw new CrmError(text, Exit.usage);
  }
  const { acknowledge, withdraw } = await import("../../lib/check/command/acknowledge.ts");
  const [added, removed] = [given.list("acknowledge"), given.list("withdraw")];
  if (added.length > 0) {
    const { facts } = await collectFacts(session, { file: undefined, version: VERSION });
    const isChecked = !given.flag("force") && facts.cluster !== undefined;
    await acknowledge(session, added, isChecked ? findings(facts) : undefined);
  }
  if (removed.length > 0) await withdraw(session, removed);
  return { exit: Exit.ok };
}

async function run(given: ParsedOptions, session: Session): Promise<ToolResult> {
  const format = given.value("output-as") ?? "text";
  if (format !== "text" && format !== "json") {
    throw new CrmError(`unknown output format '${format}'; use text or json`, Exit.usage);
  }
  const topics = given.positionals;
  const unknown = topics.find((word) => !TOPICS.some((topic) => topic === word));
  if (unknown !== undefined) {
    throw new CrmError(`unknown topic '${unknown}'; use ${TOPICS.join(", ")}`, Exit.usage);
  }
  const [file, conf] = [given.value("xml-file"), given.value("corosync-conf")];
  if (conf !== undefined && file === undefined) {
    const text =
      "--corosync-conf needs --xml-file; without both, the files of the hosts are checked";
    throw new CrmError(text, Exit.usage);
  }
  if (given.list("acknowledge").length + given.list("withdraw").length > 0) {
    return await changeAcknowledgements(given, session);
  }
  const collected = await collectFacts(session, { file, conf, version: VERSION });
  const { facts, unchecked } = collected;
  const all = findings(facts).filter(({ topic }) => topics.length === 0 || topics.includes(topic));
  const { open, acknowledged } = byAcknowledgement(facts.cluster?.root, all);
  const names = facts.cluster === undefined ? [] : acknowledgements(facts.cluster.root);
  if (given.flag("acknowledged") && format === "text") {
    if (facts.cluster !== undefined)
      return { exit: Exit.ok, out: acknowledgedText(names, acknowledged) };
    throw new CrmError(
      "the cluster does not run on this host; ask another node",
      Exit.disconnected,
    );
  }
  const exit = exitOf(open);
  if (given.flag("quiet") && exit === Exit.ok && format === "text") return { exit, out: "" };
  const found = await withTriedAdvice(session, collected, open);
  const needsHosts = topics.length === 0 || topics.includes("ring") || topics.includes("hosts");
  const report = { findings: found, acknowledged, ...(needsHosts && { unchecked }) };
  if (format === "json") {
    const shown = {
      ...{ format: 1, ...report, findings: found.map(findingJson) },
      acknowledged: acknowledged.map((one) => findingJson({ ...one, remedies: [] })),
      acknowledgements: names,
      versions: Object.fromEntries(versionsOf(facts)),
    };
    return { exit, out: `${JSON.stringify(shown, undefined, 2)}\n` };
  }
  const protocol =
    needsHosts && file === undefined && facts.cluster && protocolState(facts.cluster.status);
  const versions = protocol && { versions: versionsSentence(protocol) };
  return { exit, out: reportText({ ...report, ...versions }) };
}

export default defineTool({
  name: "check",
  command: "quorate check",
  summary: "Find faults and risks in the whole cluster, with the commands that fix them",
  usage: "[OPTION ...] [TOPIC ...]",
  description: `Topics: ${TOPICS.join(", ")} (default: all).

The exit code is 0 if there are at most notices, 1 for warnings, and 2 for errors.
Commands that change the configuration are tried on a copy first. Those marked as a template need data of your site.
Other hosts can be checked only if the ring is encrypted.`,
  arguments: [TOPICS.join("|")],
  examples: [
    ["quorate check", "Check everything"],
    ["quorate check --quiet", "Check everything from cron, which mails only what is printed"],
    ["quorate check --acknowledge no-monitor/web", "Accept that web has no monitor"],
    ["quorate check fencing --xml-file cib.xml", "Check how a saved configuration uses fencing"],
  ],
  options: [
    flag("quiet", "q", "Print nothing if there are no errors or warnings"),
    value("xml-file", "x", "FILE", "Check the CIB, or the output of crm configure show, in FILE"),
    value(
      "corosync-conf",
      undefined,
      "FILE",
      "With --xml-file: also check the corosync.conf in FILE",
    ),
    list(
      "acknowledge",
      undefined,
      "ID[/SUBJECT]",
      "Accept a finding, so that no node reports it any more",
    ),
    flag("force", "f", "With --acknowledge: also if there is no such finding now"),
    list("withdraw", undefined, "ID[/SUBJECT]", "Report an acknowledged finding again"),
    flag("acknowledged", undefined, "List the acknowledgements, and what they keep quiet"),
    value("output-as", undefined, "text|json", "Output format"),
  ],
  run,
});
