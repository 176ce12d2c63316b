/** The options and help of crm_simulate. */

import { flag, list, value } from "../../lib/cli/option-makers.ts";
import { defineTool } from "../../lib/cli/tool.ts";
import { outputOptions, withOutput } from "../../lib/tools/output/tool-output.ts";
import { runSimulate } from "../../lib/tools/simulate/simulate.ts";

const RUN = "Commands and display";
const CHANGE = "Simulated changes";
const FILES = "Output files";
const SOURCE = "Input";

export default defineTool({
  name: "crm_simulate",
  summary: "Show what the cluster would do",
  usage: "(-L | -x FILE | -p) [OPTION ...]",
  examples: [
    [
      "crm_simulate --live-check --simulate --node-fail=node1",
      "Show what the cluster would do if a node failed",
    ],
    ["crm_simulate --live-check --show-scores", "Show how much each resource prefers each node"],
  ],
  options: [
    flag("run", "R", "Schedule actions and show them", RUN),
    flag("simulate", "S", "Schedule actions, simulate them and show the resulting status", RUN),
    flag("in-place", "X", "Like --simulate, but also write the result back to the input", RUN),
    flag("show-attrs", "A", "Show node attributes", RUN),
    flag("show-failcounts", "c", "Show fail counts", RUN),
    flag("show-scores", "s", "Show scores", RUN),
    flag("show-utilization", "U", "Show utilization", RUN),
    { ...flag("pending", "j", "Accepted for compatibility", RUN), hidden: true },
    list("node-up", "u", "NODE", "Bring a node online", CHANGE),
    list("node-down", "d", "NODE", "Take a node offline", CHANGE),
    list("node-fail", "f", "NODE", "Make a node fail", CHANGE),
    list(
      "op-inject",
      "i",
      "OPSPEC",
      "Add the result of an operation, such as ip_monitor_10000@node1=7",
      CHANGE,
    ),
    list("op-fail", "F", "OPSPEC", "Make an operation fail when it is simulated", CHANGE),
    value("set-datetime", "t", "DATETIME", "Assume this date and time", CHANGE),
    value("quorum", "q", "BOOLEAN", "Whether the cluster has quorum", CHANGE),
    value("watchdog", "w", "BOOLEAN", "Whether the nodes have a watchdog", CHANGE),
    list("ticket-grant", "g", "TICKET", "Grant a ticket", CHANGE),
    list("ticket-revoke", "r", "TICKET", "Revoke a ticket", CHANGE),
    list("ticket-standby", "b", "TICKET", "Put a ticket in standby", CHANGE),
    list("ticket-activate", "e", "TICKET", "Activate a ticket", CHANGE),
    value("profile", "P", "DIR", "Measure how long scheduling takes for each XML file in DIR", RUN),
    value("repeat", "N", "N", "With --profile: schedule each file N times", RUN),
    value("save-input", "I", "FILE", "Save the CIB after the simulated changes", FILES),
    value("save-output", "O", "FILE", "Save the CIB after the simulated actions", FILES),
    value("save-graph", "G", "FILE", "Save the transition graph as XML", FILES),
    value("save-dotfile", "D", "FILE", "Save the transition graph for Graphviz", FILES),
    flag("all-actions", "a", "With --save-dotfile: include optional actions", FILES),
    flag("live-check", "L", "Use the running cluster's CIB", SOURCE),
    value("xml-file", "x", "FILE", "Use the CIB in FILE", SOURCE),
    flag("xml-pipe", "p", "Use the CIB on standard input", SOURCE),
    flag("quiet", "Q", "Print only what other options ask for", "Output options"),
    ...outputOptions,
  ],
  run: withOutput(runSimulate),
});
