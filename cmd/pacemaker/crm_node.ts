/** The options and help of crm_node. */

import { flag, value } from "../../lib/cli/option-makers.ts";
import { defineTool, type OptionSpec, type Tool } from "../../lib/cli/tool.ts";
import { runNodeCommand } from "../../lib/tools/manager/node.ts";
import { outputOptions, withOutput } from "../../lib/tools/output/tool-output.ts";

function command(key: string, short: string, help: string): OptionSpec {
  return { key, long: [key], short: [short], kind: "flag", help, group: "Commands" };
}

const options: readonly OptionSpec[] = [
  command("cluster-id", "i", "Show this node's id in the cluster"),
  command("list", "l", "List all known nodes: id, name, state"),
  command("name", "n", "Show this node's name in the cluster"),
  command("partition", "p", "Show the names of the nodes in this partition"),
  command("quorum", "q", "Print 1 if this partition has quorum, otherwise 0"),
  value("name-for-id", "N", "ID", "Show the name of the node with this id", "Commands"),
  value(
    "remove",
    "R",
    "NAME",
    "Remove a node that is stopped and no longer in corosync.conf",
    "Commands",
  ),
  flag("force", "f", "Proceed even if it is dangerous", "Additional options"),
  flag("quiet", "Q", "Accepted for compatibility", "Additional options"),
  ...outputOptions,
];

const tool: Tool = defineTool({
  name: "crm_node",
  summary: "Show the cluster's nodes, or remove one",
  usage: "COMMAND [OPTION ...]",
  options,
  run: withOutput((...all) => runNodeCommand(...all, tool)),
});

export default tool;
