/** corosync-qnetd-tool: shows which clusters use the server of quorum devices on this host. */

import { helpText } from "../../lib/cli/help.ts";
import { letter } from "../../lib/cli/option-makers.ts";
import { lastAction } from "../../lib/cli/options.ts";
import { defineTool, type Tool } from "../../lib/cli/tool.ts";
import { askDaemon, questionOptions } from "../../lib/qdevice/command/daemon-question.ts";

const tool: Tool = defineTool({
  name: "corosync-qnetd-tool",
  summary:
    "Show which clusters and nodes use this host as their quorum device, and who has the vote",
  parsing: "getopt",
  misuseOutput: "help",
  usage: "-s|-l|-H|--forget [-v] [-c CLUSTER] [-p FILE]",
  examples: [["corosync-qnetd-tool -lv", "Show all connected nodes, and how the server decided"]],
  options: [
    letter("status", "s", "Show the state of the server"),
    letter("list", "l", "List the connected nodes"),
    {
      key: "forget",
      long: ["forget"],
      kind: "flag",
      help: "Forget which nodes a cluster has, because a new cluster has taken its name",
    },
    letter("cluster", "c", "With -l: only this cluster. With --forget: which one", "CLUSTER"),
    ...questionOptions,
  ],
  run: async (options) => {
    const command = lastAction(options, ["status", "list", "shutdown", "forget"])?.key;
    if (command === undefined) return { exit: 1, out: helpText(tool) };
    const question = {
      command,
      isVerbose: options.flag("verbose"),
      cluster: options.value("cluster"),
    };
    return askDaemon("corosync-qnetd-tool", question, options.value("socket"));
  },
});

export default tool;
