/** corosync-qdevice-tool: shows what the quorum device of this node is doing. */

import { helpText } from "../../lib/cli/help.ts";
import { letter } from "../../lib/cli/option-makers.ts";
import { lastAction } from "../../lib/cli/options.ts";
import { defineTool, type Tool } from "../../lib/cli/tool.ts";
import { askDaemon, questionOptions } from "../../lib/qdevice/command/daemon-question.ts";

const tool: Tool = defineTool({
  name: "corosync-qdevice-tool",
  summary: "Show whether the quorum device votes for this node, and the connection to its server",
  parsing: "getopt",
  misuseOutput: "help",
  usage: "-s|-H [-v] [-p FILE]",
  examples: [["corosync-qdevice-tool -sv", "Show everything about the quorum device"]],
  options: [letter("status", "s", "Show the state of the quorum device"), ...questionOptions],
  run: async (options) => {
    const command = lastAction(options, ["status", "shutdown"])?.key;
    if (command === undefined) return { exit: 1, out: helpText(tool) };
    const question = {
      command,
      isVerbose: options.flag("verbose"),
      cluster: options.value("cluster"),
    };
    return askDaemon("corosync-qdevice-tool", question, options.value("socket"));
  },
});

export default tool;
