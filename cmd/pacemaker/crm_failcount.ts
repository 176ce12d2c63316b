/** The options and help of crm_failcount. */

import { flag, value } from "../../lib/cli/option-makers.ts";
import { defineTool } from "../../lib/cli/tool.ts";
import { runFailcount } from "../../lib/tools/attributes/failcount.ts";
import { outputOptions, withOutput } from "../../lib/tools/output/tool-output.ts";

export default defineTool({
  name: "crm_failcount",
  summary: "Show or reset a resource's fail count on a node",
  usage: "-r RESOURCE [-G | -D] [-N NODE]",
  examples: [["crm_failcount -r webip -N node1", "Show how often a resource has failed on a node"]],
  options: [
    {
      ...flag("query", "G", "Print the fail count (default)", "Commands"),
      long: ["query", "get-value"],
    },
    flag("delete", "D", "Reset the fail count", "Commands"),
    value("update", "v", "0", "Same as --delete", "Commands"),
    value("resource", "r", "RESOURCE", "Id of the resource", "Selection"),
    value("operation", "n", "OPERATION", "Only failures of this operation", "Selection"),
    value("interval", "I", "TIME", "Interval of that operation (default: 0)", "Selection"),
    {
      ...value("node", "N", "NODE", "Node to use (default: this one)", "Selection"),
      long: ["node", "node-uname"],
      short: ["N", "U"],
    },
    { ...flag("quiet", "q", "Print only the number", "Additional options"), short: ["q", "Q"] },
    ...outputOptions,
  ],
  run: withOutput(runFailcount),
});
