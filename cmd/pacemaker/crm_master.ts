/** crm_master: shows or sets the promotion score of a resource on a node; mostly used by resource agents. */

import { value } from "../../lib/cli/option-makers.ts";
import { defineTool } from "../../lib/cli/tool.ts";
import { runMaster } from "../../lib/tools/attributes/crm-attribute.ts";
import { attributeOptions } from "../../lib/tools/attributes/crm-attribute-options.ts";
import { withOutput } from "../../lib/tools/output/tool-output.ts";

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
  run: withOutput(runMaster),
});
