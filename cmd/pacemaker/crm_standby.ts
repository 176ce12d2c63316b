/** The options and help of crm_standby. */

import { flag, value } from "../../lib/cli/option-makers.ts";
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
      key: "query",
      long: ["query", "get-value"],
      short: ["G"],
      kind: "flag",
      help: "Print whether the node is in standby (default)",
      group: "Commands",
    },
    value("update", "v", "on|off", "Put the node in standby, or bring it back", "Commands"),
    flag("delete", "D", "Bring the node back by deleting the attribute", "Commands"),
    {
      key: "node",
      long: ["node", "node-uname"],
      short: ["N", "U"],
      kind: "value",
      value: "NODE",
      help: "Node to use (default: this one)",
      group: "Additional options",
    },
    value(
      "lifetime",
      "l",
      "reboot|forever",
      "How long it lasts: until the node restarts, or forever (default)",
      "Additional options",
    ),
    value("id", "i", "ID", "Accepted for compatibility", "Additional options"),
    {
      key: "quiet",
      long: ["quiet"],
      short: ["q", "Q"],
      kind: "flag",
      help: "Print only the value",
      group: "Additional options",
    },
    ...outputOptions,
  ],
  run: withOutput(runStandby),
});
