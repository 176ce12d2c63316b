/** crm_failcount: shows how often a resource has failed on a node, and resets the count. */
import { CrmError } from "../../lib/base/error.ts";
import { Exit } from "../../lib/base/exit.ts";
import { addScores, parseScore, type Score, scoreText } from "../../lib/base/score.ts";
import { parseIntervalMs } from "../../lib/base/time/interval.ts";
import { attr } from "../../lib/base/xml/node.ts";
import { flag, value } from "../../lib/cli/option-makers.ts";
import { parseOptions } from "../../lib/cli/options.ts";
import {
  defineTool,
  type ParsedOptions,
  type Session,
  type ToolResult,
} from "../../lib/cli/tool.ts";
import type { AttributeSelector } from "../../lib/pacemaker/cib/attributes.ts";
import { AttributeAccess } from "../../lib/tools/attributes/attribute-access.ts";
import { outputOptions, type ToolOutput, withOutput } from "../../lib/tools/output/tool-output.ts";
import resourceTool from "./crm_resource.ts";

/** Returns the part of a fail count's name that names the operation; "" if all operations count. */
function operationSuffix(given: ParsedOptions): string {
  const operation = given.value("operation");
  if (operation === undefined) return "";
  return `#${operation}_${parseIntervalMs(given.value("interval") ?? "0") ?? 0}`;
}

/** Matches the names of a resource's fail counts, for one operation or for all. */
function namePattern(given: ParsedOptions): RegExp {
  const resource = escaped(given.value("resource") ?? "");
  const suffix = operationSuffix(given);
  return new RegExp(`^fail-count-${resource}${suffix === "" ? "(#.*)?" : escaped(suffix)}$`);
}

function escaped(text: string): string {
  return text.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&");
}

function query(
  given: ParsedOptions,
  output: ToolOutput,
  access: AttributeAccess,
  selector: AttributeSelector,
): ToolResult {
  let sum: Score = 0;
  for (const { pair } of access.find(selector)) {
    sum = addScores(sum, parseScore(attr(pair, "value") ?? "") ?? 0);
  }
  const value = scoreText(sum);
  const name = `fail-count-${given.value("resource")}${operationSuffix(given)}`;
  output.line(given.flag("quiet") ? value : `scope=status  name=${name} value=${value}`);
  return output.finish(Exit.ok);
}

/** Resets a fail count by a clean-up, because the count would reappear if the failed operations stayed in the history. */
async function forget(given: ParsedOptions, session: Session, node: string): Promise<ToolResult> {
  const words = ["--cleanup", `--resource=${given.value("resource")}`, `--node=${node}`];
  for (const name of ["operation", "interval", "output-as", "output-to"]) {
    const value = given.value(name);
    if (value !== undefined) words.push(`--${name}=${value}`);
  }
  return resourceTool.run(parseOptions(resourceTool.options, words), session);
}

async function run(given: ParsedOptions, session: Session): Promise<ToolResult> {
  return withOutput(given, session, async (output) => {
    if (given.value("resource") === undefined) {
      throw new CrmError("Must supply a resource ID with -r/--resource", Exit.usage);
    }
    const update = given.value("update");
    if (update !== undefined && update !== "0") {
      throw new CrmError("A fail count can only be set to 0", Exit.usage);
    }
    const access = await AttributeAccess.open(session);
    try {
      const node = await access.nodeOf(given);
      if (given.flag("delete") || update !== undefined) {
        return await forget(given, session, node.nodeName);
      }
      return query(given, output, access, {
        ...node,
        section: "status",
        pattern: namePattern(given),
      });
    } finally {
      access.close();
    }
  });
}

export default defineTool({
  name: "crm_failcount",
  summary: "Show or reset a resource's fail count on a node",
  usage: "-r RESOURCE [-G | -D] [-N NODE]",
  examples: [["crm_failcount -r webip -N node1", "Show how often a resource has failed on a node"]],
  options: [
    {
      key: "query",
      long: ["query", "get-value"],
      short: ["G"],
      kind: "flag",
      help: "Print the fail count (default)",
      group: "Commands",
    },
    flag("delete", "D", "Reset the fail count", "Commands"),
    value("update", "v", "0", "Same as --delete", "Commands"),
    value("resource", "r", "RESOURCE", "Id of the resource", "Selection"),
    value("operation", "n", "OPERATION", "Only failures of this operation", "Selection"),
    value("interval", "I", "TIME", "Interval of that operation (default: 0)", "Selection"),
    {
      key: "node",
      long: ["node", "node-uname"],
      short: ["N", "U"],
      kind: "value",
      value: "NODE",
      help: "Node to use (default: this one)",
      group: "Selection",
    },
    {
      key: "quiet",
      long: ["quiet"],
      short: ["q", "Q"],
      kind: "flag",
      help: "Print only the number",
      group: "Additional options",
    },
    ...outputOptions,
  ],
  run,
});
