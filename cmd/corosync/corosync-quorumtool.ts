/** The options and help of corosync-quorumtool. */
import { flag, letter } from "../../lib/cli/option-makers.ts";
import { defineTool } from "../../lib/cli/tool.ts";
import { runQuorumtool } from "../../lib/tools/corosync/quorum.ts";

export default defineTool({
  name: "corosync-quorumtool",
  summary: "Show quorum and change votes",
  parsing: "getopt",
  misuseOutput: "help",
  usage: "[-s|-m|-l] [-i] [-p] [-H] [-o a|n|i] | -e EXPECTED | -v VOTES [-n NODEID]",
  examples: [
    ["corosync-quorumtool -s", "Show whether there is quorum, and who votes"],
    [
      "corosync-quorumtool -e 2",
      "Continue with two votes after the other nodes were lost for good",
    ],
  ],
  options: [
    letter("status", "s", "Show the quorum status (default)"),
    letter("monitor", "m", "Keep running, and show the status whenever it changes"),
    letter("list", "l", "List the members"),
    letter(
      "all",
      "a",
      "Show the names or addresses of all links, unless the node itself has a name",
    ),
    letter("parsable", "p", "With -s or -l: print columns for scripts"),
    letter("votes", "v", "Change the number of votes of a node", "VOTES"),
    letter("node", "n", "With -v: the node to change (default: this one)", "NODEID"),
    letter("expected", "e", "Change the cluster's expected votes", "EXPECTED"),
    letter("hexadecimal", "H", "Show node ids in hexadecimal"),
    letter("addresses", "i", "Show addresses instead of names"),
    letter("order", "o", "Sort members by address (a), name (n) or node id (i, default)", "a|n|i"),
    letter(
      "device",
      "f",
      "Unregister the quorum device of this node, which then loses the device's vote",
    ),
    letter("engine", "V", "Show the version and exit"),
    flag("help", "h", "Show this help and exit"),
  ],
  run: runQuorumtool,
});
