/** `quorate rehearse`: simulates failures of the running cluster, or of one in files, and reports how long services would be missing. */

import { defineCommand, flag, list, value } from "../../lib/cli/command.ts";
import { rehearsedFaults } from "../../lib/features/rehearse/faults.ts";

const KINDS = rehearsedFaults.map(({ name, heading }) => `  ${name.padEnd(10)}${heading}`);

/** A report in HTML looks like the web UI. */
const styleSheet = async (): Promise<string> =>
  (await import("../../lib/features/web/system/theme.ts")).pageTheme();

export default defineCommand({
  meta: {
    name: "rehearse",
    description: "Let your own cluster fail in a simulation, and see what happens",
    usage: "[OPTION ...]",
    details: `Starts the cluster's configuration in a simulator that runs the same daemons, lets nodes, networks and services fail, and measures
how long each service is down. The real cluster is only read. Rules see its present time, in the time zone of this host.

Without --faults, every kind of failure is tried. The name "all" is only one kind, in which all nodes lose power:
${KINDS.join("\n")}`,
    examples: [
      ["quorate rehearse", "Rehearse the cluster of this host"],
      [
        "quorate rehearse --xml-file cib.xml --corosync-conf corosync.conf",
        "Rehearse one in files",
      ],
      [
        "quorate rehearse --max-outage web=30s",
        "Fail if web can be down for longer, for cron and CI",
      ],
      [
        "quorate rehearse --replay 1:power:node1 --at 5s",
        "See what happens when node1 loses power",
      ],
    ],
    showsProgress: true,
  },
  args: {
    xmlFile: value("FILE", "Rehearse the CIB, or the output of crm configure show, in FILE", {
      alias: "x",
    }),
    corosyncConf: value("FILE", "With the nodes, votes and timers in FILE"),
    takes: list("SERVICE=TIME", "How long a service takes to start, or with SERVICE.stop to stop"),
    faults: value("NAME,...", "Only these kinds of failure"),
    reliable: flag("Let no action fail by chance, even if it has done so in the real cluster"),
    change: value("FILE", "Compare with the cluster after the lines of crm configure in FILE"),
    maxOutage: list(
      "[SERVICE=]TIME",
      "Exit with 1 if a service can be down for longer, or gets no verdict",
    ),
    minutes: value(
      "NUMBER",
      "Simulate at least so many minutes (default: until nothing new happens)",
    ),
    budget: value("TIME", "Begin no more trials after this time; exit with 124 if some are left"),
    seed: value("NUMBER", "Another seed gives other moments (default: 1)"),
    replay: value("SEED:FAILURE:TARGET", "Tell step by step what happens in one trial"),
    at: value("TIME", "With --replay: also show the status this long after the failure"),
    log: flag("With --replay: also print what the daemons log"),
    outputAs: value("text|json|html", "Output format; html is one page that works on its own"),
  },
  run: async (args, session) =>
    (await import("../../lib/features/rehearse/command/report.ts")).runRehearsal(
      args,
      session,
      styleSheet,
    ),
});
