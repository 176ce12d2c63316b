/** `quorate explain RESOURCE [NODE]`: why a resource runs where it does, for the running cluster or a CIB file. */
import { CrmError, isRejection } from "../../lib/base/error.ts";
import { Exit } from "../../lib/base/exit.ts";
import { liveFacts } from "../../lib/check/command/live-facts.ts";
import { triedExplanations } from "../../lib/check/command/tried-explanations.ts";
import { flag, value } from "../../lib/cli/option-makers.ts";
import {
  defineTool,
  type ParsedOptions,
  type Session,
  type ToolResult,
} from "../../lib/cli/tool.ts";
import { openCib } from "../../lib/client/cib-source.ts";
import { cibDoc } from "../../lib/pacemaker/cib/document.ts";
import { upgradeRoot } from "../../lib/pacemaker/cib/upgrade.ts";
import { constraintScore, explain } from "../../lib/pacemaker/explain/explain.ts";
import { explanationsJson } from "../../lib/pacemaker/explain/json.ts";
import { explanationText } from "../../lib/pacemaker/render/explanation.ts";
import { schedule } from "../../lib/pacemaker/scheduler/schedule.ts";
import { clusterInstant, localTime } from "../../lib/tools/host/local-time.ts";

async function run(given: ParsedOptions, session: Session): Promise<ToolResult> {
  const [name, node, ...rest] = given.positionals;
  if (name === undefined || rest.length > 0) {
    throw new CrmError("usage: quorate explain RESOURCE [NODE]", Exit.usage);
  }
  const format = given.value("output-as") ?? "text";
  if (format !== "text" && format !== "json") {
    throw new CrmError(`unknown output format '${format}'; use text or json`, Exit.usage);
  }
  const source = await openCib(session, { file: given.value("xml-file"), readOnly: true });
  try {
    const doc = await source.document();
    const upgraded = upgradeRoot(doc.root);
    if (isRejection(upgraded)) throw new CrmError(upgraded.text, Exit.configError);
    const plan = schedule(cibDoc(upgraded.root), clusterInstant(session), { traceCauses: true });
    const isLive = given.value("xml-file") === undefined && session.env["CIB_file"] === undefined;
    const live = isLive ? await liveFacts(session, plan.status) : {};
    const found = await triedExplanations(session, doc, plan, explain(plan, name, live));
    if (found.length === 0) throw new CrmError(`Resource '${name}' not found`, Exit.noSuch);
    if (node !== undefined && !plan.status.nodes.some((n) => n.name === node)) {
      throw new CrmError(`Node '${node}' not found`, Exit.noSuch);
    }
    if (format === "json") return { exit: Exit.ok, out: explanationsJson(plan, found) };
    const display = {
      scoreOf: (id: string) => constraintScore(plan.status, id),
      formatTime: localTime,
      node,
      scores: given.flag("scores"),
    };
    const texts = await Promise.all(
      found.map(async (explanation) => {
        const text = explanationText(explanation, display);
        if (!isLive) return text;
        const { lastPlan } = await import("../../lib/history/command/latest.ts");
        const last = await lastPlan(session, explanation.resource);
        return last === undefined ? text : `${text}  last change: ${last}\n`;
      }),
    );
    return { exit: Exit.ok, out: texts.join("\n") };
  } finally {
    source.close();
  }
}

export default defineTool({
  name: "explain",
  command: "quorate explain",
  summary: "Explain why a resource runs where it does, and how to change that",
  usage: "RESOURCE [NODE] [OPTION ...]",
  arguments: ["RESOURCE", "NODE"],
  examples: [
    ["quorate explain webip", "Show why a resource runs where it does"],
    ["quorate explain webip node2", "Show what keeps it from running on this node"],
  ],
  options: [
    flag("scores", "s", "Also print what each rule adds to the score of each node"),
    value("xml-file", "x", "FILE", "Use the CIB in FILE instead of the running cluster's"),
    value("output-as", undefined, "text|json", "Output format"),
  ],
  run,
});
