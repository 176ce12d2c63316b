/** The options and help of corosync. */
import { letter } from "../../lib/cli/option-makers.ts";
import { defineTool } from "../../lib/cli/tool.ts";
import { DEFAULT_CONF_PATH } from "../../lib/corosync/conf/path.ts";
import { startCorosync } from "../../lib/daemon/corosync/start.ts";

export default defineTool({
  name: "corosync",
  summary: "The cluster communication daemon",
  usage: "[-f] [-c FILE] [-t] [-v]",
  description:
    "Joins the ring that corosync.conf describes. Without -f, it starts in the background and returns when it is ready.",
  examples: [["corosync -t", "Check corosync.conf before a start or a reload"]],
  files: [
    [DEFAULT_CONF_PATH, "The configuration."],
    ["/etc/corosync/authkey", "The key of the ring."],
    ["/var/lib/corosync", "State that survives a restart."],
  ],
  options: [
    letter("file", "c", `Configuration file (default: ${DEFAULT_CONF_PATH})`, "FILE"),
    letter("foreground", "f", "Stay in the foreground"),
    {
      key: "respawn",
      long: ["respawn"],
      kind: "flag",
      help: "In the background: restart the daemon if it dies",
    },
    {
      key: "pid",
      long: ["pid"],
      kind: "flag",
      help: "Print the daemon's process id and exit, with 1 if it died and 3 if it is stopped",
    },
    letter("test", "t", "Check the configuration and exit"),
    {
      key: "engine",
      long: ["version"],
      short: ["v"],
      kind: "flag",
      help: "Show the version and exit",
    },
    letter("version", "$", "Show Quorate's version and exit"),
  ],
  run: startCorosync,
});
