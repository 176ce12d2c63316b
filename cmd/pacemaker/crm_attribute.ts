/** The options and help of crm_attribute. */

import { defineTool } from "../../lib/cli/tool.ts";
import { runAttribute } from "../../lib/tools/attributes/crm-attribute.ts";
import { attributeOptions } from "../../lib/tools/attributes/crm-attribute-options.ts";
import { withOutput } from "../../lib/tools/output/tool-output.ts";

export default defineTool({
  name: "crm_attribute",
  summary: "Query, set and delete node attributes and cluster options",
  usage: "-n NAME [COMMAND] [OPTION ...]",
  examples: [
    ["crm_attribute --name=maintenance-mode --update=true", "Leave all resources alone"],
    ["crm_attribute --node=node1 --name=rack --update=3", "Set a node attribute"],
  ],
  options: attributeOptions,
  run: withOutput(runAttribute),
});
