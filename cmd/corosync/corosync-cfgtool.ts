/** The options and help of corosync-cfgtool. */
import { letter } from "../../lib/cli/option-makers.ts";
import { defineTool, type Tool } from "../../lib/cli/tool.ts";
import { runCfgtool } from "../../lib/tools/corosync/cfg.ts";

const cfgtool: Tool = defineTool({
  name: "corosync-cfgtool",
  summary: "Show links and nodes, and control corosync",
  parsing: "getopt",
  usage: "[[-b] -s] [-n] [-R] [-L] [-k NODEID] [-a NODEID] [-H [--force]]",
  examples: [
    ["corosync-cfgtool -s", "Show whether the links to the other nodes work"],
    ["corosync-cfgtool -R", "Make all nodes read corosync.conf again"],
  ],
  options: [
    letter("status", "s", "Show the status of this node's links"),
    letter("nodes", "n", "Show the other nodes and their links"),
    letter("brief", "b", "With -s: show one character per node"),
    letter("link", "i", "With -s: show only the link with this address or number", "ADDRESS"),
    letter("reload", "R", "Reload corosync.conf on all nodes"),
    letter("reopen", "L", "Reopen the log files"),
    letter("kill", "k", "Kill corosync on a node", "NODEID"),
    letter("address", "a", "Show the addresses of a node", "NODEID"),
    letter("shutdown", "H", "Shut down corosync on this node"),
    {
      key: "force",
      long: ["force"],
      kind: "flag",
      help: "With -H: shut down even if a program that uses corosync objects",
    },
    // Only the last action counts, and -h is an action too.
    letter("usage", "h", "Show this help and exit"),
    {
      key: "nothing",
      short: ["r"],
      kind: "flag",
      help: "Accepted for compatibility",
      hidden: true,
    },
  ],
  run: (options, session) => runCfgtool(options, session, cfgtool),
});

export default cfgtool;
