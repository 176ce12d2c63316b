/** The options and help of crmadmin. */

import { flag, MORE, optional, value } from "../../lib/cli/option-makers.ts";
import { defineTool, type OptionSpec, type Tool } from "../../lib/cli/tool.ts";
import { runCrmadmin } from "../../lib/tools/manager/admin.ts";
import { outputOptions, withOutput } from "../../lib/tools/output/tool-output.ts";

const options: readonly OptionSpec[] = [
  value("status", "S", "NODE", "Show the state of the controller on a node", "Commands"),
  flag("pacemakerd", "P", "Show the state of pacemakerd on this node", "Commands"),
  flag("dc_lookup", "D", "Show which node is the Designated Controller (DC)", "Commands"),
  optional(
    "nodes",
    "N",
    "TYPES",
    "List the configured nodes of these types: all (default), cluster, guest, remote",
    "Commands",
  ),
  { key: "health", long: ["health"], short: ["H"], kind: "flag", help: "", hidden: true },
  value("timeout", "t", "TIME", "How long to wait for an answer (default: 30s)", MORE),
  flag("bash-export", "B", "With --nodes: print lines such as `export NAME=ID`", MORE),
  value("ipc-name", "i", "NAME", "With --pacemakerd: connect under this client name", MORE),
  flag("quiet", "q", "Print only the value itself", MORE),
  ...outputOptions,
];

const tool: Tool = defineTool({
  name: "crmadmin",
  summary: "Show the state of the cluster's daemons and list its nodes",
  usage: "COMMAND [OPTION ...]",
  options,
  run: withOutput((...all) => runCrmadmin(...all, tool)),
});

export default tool;
