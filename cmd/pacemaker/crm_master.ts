/** crm_master: shows or sets the promotion score of a resource on a node; mostly used by resource agents. */
import { CrmError } from "../../lib/base/error.ts";
import { Exit } from "../../lib/base/exit.ts";
import { value } from "../../lib/cli/option-makers.ts";
import { parseOptions } from "../../lib/cli/options.ts";
import {
  defineTool,
  type ParsedOptions,
  type Session,
  type ToolResult,
} from "../../lib/cli/tool.ts";
import { attributeOptions } from "../../lib/tools/attributes/crm-attribute-options.ts";
import attributeTool from "./crm_attribute.ts";

/** Runs crm_attribute on the attribute that holds the promotion score. */
async function run(given: ParsedOptions, session: Session): Promise<ToolResult> {
  const resource = given.value("resource") ?? session.env["OCF_RESOURCE_INSTANCE"];
  if (resource === undefined || resource === "") {
    const text = "-r/--resource is required unless a resource agent runs this tool";
    throw new CrmError(text, Exit.usage);
  }
  const words = [`--promotion=${resource}`, `--lifetime=${given.value("lifetime") ?? "forever"}`];
  const node = given.value("node");
  if (node !== undefined) words.push(`--node=${node}`);
  const update = given.value("update");
  if (update !== undefined) words.push(`--update=${update}`);
  else words.push(given.flag("delete") ? "--delete" : "--query");
  if (given.flag("quiet")) words.push("--quiet");
  return attributeTool.run(parseOptions(attributeOptions, words), session);
}

const sharedOptions: ReadonlySet<string> = new Set([
  "query",
  "update",
  "delete",
  "lifetime",
  "node",
  "quiet",
  "verbose",
]);

export default defineTool({
  name: "crm_master",
  summary: "Show or set a resource's promotion score on a node",
  usage: "[-G | -v SCORE | -D] [-r RESOURCE] [-N NODE] [-l LIFETIME]",
  options: [
    ...attributeOptions.filter((option) => sharedOptions.has(option.key)),
    value(
      "resource",
      "r",
      "RESOURCE",
      "Id of the resource (default in an agent: its own)",
      "Selection",
    ),
  ],
  run,
});
