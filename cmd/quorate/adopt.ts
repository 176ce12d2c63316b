/** `quorate adopt`: takes a running cluster over from the original corosync and Pacemaker, or returns it. */

import { defineCommand, flag, value } from "../../lib/cli/command.ts";
import { STAND_IN_PROGRAM } from "../../lib/features/adopt/system/adopt-at-boot.ts";
import { ADOPT_LOG_FILE } from "../../lib/pacemaker/cib/adoption-mark.ts";

export default defineCommand({
  meta: {
    name: "adopt",
    description:
      "Take a running cluster over from corosync and Pacemaker, without stopping its services",
    usage: "[--back] [--yes] [--recover] [--force]",
    details:
      "Run it on every node of the cluster. When all take part, it checks the cluster, says what will happen and asks on the\n" +
      "nodes with a terminal; one answer is enough. The packages of the originals must stay installed: --back starts them again.\n\n" +
      "If its terminal is lost, it is killed or nodes are rebooted, it continues in the background as soon as all nodes are up. Until then,\n" +
      "the cluster stays in maintenance mode. A new command, with or without --back, takes over from the one in the background.",
    examples: [
      ["quorate adopt", "Take part in taking this cluster over"],
      ["quorate adopt --back", "Take part in returning it to the originals"],
    ],
    files: [
      [ADOPT_LOG_FILE, "What the command has printed on this node, also in the background."],
      [
        STAND_IN_PROGRAM,
        "The copy that the service quorate-adopt runs at boot, until the change is over.",
      ],
    ],
    brief: "take a running cluster over from corosync and Pacemaker",
    showsProgress: true,
  },
  args: {
    back: flag("Return the cluster to the original corosync and Pacemaker", { alias: "b" }),
    yes: flag("Do not ask; one node with this option is enough", { alias: "y" }),
    recover: flag(
      "End the maintenance even if services have stopped or moved on nodes that were not rebooted; the cluster then starts what is stopped",
      { alias: "r" },
    ),
    force: flag("Continue although the cluster would then stop, restart or move services", {
      alias: "f",
    }),
    standIn: value("TIME", "Continue for the command of that time", { hidden: true }),
  },
  run: async (args, session) =>
    (await import("../../lib/features/adopt/command/adopt.ts")).adopt(args, session),
});
