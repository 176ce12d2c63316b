/** The options and help of crm_standby. */

import { flag, MORE, value } from "../../lib/cli/option-makers.ts";
import { defineTool } from "../../lib/cli/tool.ts";
import { runStandby } from "../../lib/tools/attributes/standby.ts";
import { outputOptions, withOutput } from "../../lib/tools/output/tool-output.ts";

export default defineTool({
  name: "crm_standby",
  summary: "Put a node in standby, so that it runs no resources, or bring it back",
  usage: "[-G | -v on|off | -D] [-N NODE] [-l LIFETIME]",
  examples: [
    ["crm_standby -v on -N node1", "Move everything away from a node, for example to work on it"],
    ["crm_standby -D -N node1", "Let the node run resources again"],
  ],
  options: [
    {
      ...flag("query", "G", "Print whether the node is in standby (default)", "Commands"),
      long: ["query", "get-value"],
    },
    value("update", "v", "on|off", "Put the node in standby, or bring it back", "Commands"),
    flag("delete", "D", "Bring the node back by deleting the attribute", "Commands"),
    {
      ...value("node", "N", "NODE", "Node to use (default: this one)", MORE),
      long: ["node", "node-uname"],
      short: ["N", "U"],
    },
    value(
      "lifetime",
      "l",
      "reboot|forever",
      "How long it lasts: until the node restarts, or forever (default)",
      MORE,
    ),
    value("id", "i", "ID", "Accepted for compatibility", MORE),
    { ...flag("quiet", "q", "Print only the value", MORE), short: ["q", "Q"] },
    ...outputOptions,
  ],
  run: withOutput(runStandby),
});
