/** The options and help of stonith_admin. */

import { flag, list, value } from "../../lib/cli/option-makers.ts";
import { defineTool } from "../../lib/cli/tool.ts";
import { runFencingCommand } from "../../lib/tools/fencing/commands.ts";
import { htmlOptions, outputOptions, withOutput } from "../../lib/tools/output/tool-output.ts";

const QUERIES = "Queries";
const FENCING = "Fencing";
const DEVICES = "Temporary devices and levels (not in the configuration)";

export default defineTool({
  name: "stonith_admin",
  summary: "Fence nodes, and show fence devices and the fencing history",
  usage: "COMMAND [OPTION ...]",
  examples: [
    ["stonith_admin --reboot=node1", "Fence a node"],
    [
      "stonith_admin --confirm=node1",
      "Let the cluster continue after you have made sure that a node is off",
    ],
    ["stonith_admin --history='*'", "Show when nodes were fenced"],
  ],
  options: [
    flag("list-installed", "I", "List the fence agents on this host", QUERIES),
    flag("list-registered", "L", "List the fence devices that are in use", QUERIES),
    value("list", "l", "NODE", "List the devices that can fence a node", QUERIES),
    value("list-targets", "s", "DEVICE", "List the nodes that a device can fence", QUERIES),
    value("query", "Q", "DEVICE", "Check the status of a device", QUERIES),
    flag("metadata", "M", "Show the metadata of an agent (with -a)", QUERIES),
    flag("validate", "K", "Have an agent check its parameters (with -a and -o)", QUERIES),
    value(
      "history",
      "H",
      "NODE",
      "Show when a node was last fenced, or every fencing with -V; '*' means all nodes",
      QUERIES,
    ),
    value("last", "h", "NODE", "Show when a node was last fenced", QUERIES),
    value("fence", "F", "NODE", "Turn a node off", FENCING),
    value("unfence", "U", "NODE", "Turn a node on", FENCING),
    value("reboot", "B", "NODE", "Reboot a node", FENCING),
    value("confirm", "C", "NODE", "Confirm to the cluster that a node is down", FENCING),
    value("register", "R", "DEVICE", "Add or replace a device (with -a and -o)", DEVICES),
    value("deregister", "D", "DEVICE", "Remove a device", DEVICES),
    value(
      "register-level",
      "r",
      "TARGET",
      "Add a level (with -i and -v) for NODE, @PATTERN or ATTRIBUTE=VALUE",
      DEVICES,
    ),
    value("deregister-level", "d", "TARGET", "Remove one level (with -i) or all levels", DEVICES),
    value("agent", "a", "AGENT", "Fence agent to use"),
    list("option", "o", "NAME=VALUE", "Parameter of the device (can be repeated)"),
    list("env-option", "e", "NAME", "Like --option, with the value from OCF_RESKEY_NAME"),
    value("index", "i", "LEVEL", "Number of the level, 1 to 9"),
    list("device", "v", "DEVICE", "Device to use in the level (can be repeated)"),
    value("timeout", "t", "SECONDS", "How long to wait (default: 120)"),
    value("delay", "y", "SECONDS", "Wait this long before fencing; -1 disables all delays"),
    value("tolerance", undefined, "SECONDS", "Do nothing if the node was fenced this recently"),
    value("tag", "T", "NAME", "Name of the requester in logs and in the history"),
    flag("as-node-id", "n", "NODE is a node id"),
    flag("cleanup", "c", "With --history: clear the history"),
    flag("broadcast", "b", "With --history: gather it from all nodes first"),
    flag("quiet", "q", "Print only the names or, with --history, only the time"),
    ...outputOptions,
    ...htmlOptions,
  ],
  run: withOutput(runFencingCommand),
});
