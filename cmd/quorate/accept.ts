/** `quorate accept`: this node gives up a configuration that keeps it, or the whole cluster, from working. */
import { defineCommand } from "../../lib/cli/command.ts";

export default defineCommand({
  meta: {
    name: "accept",
    description: "Give up this node's configuration, and take that of the other nodes",
    usage: "",
    details: `A node stays out of the cluster if its configuration belongs to another cluster, and a cluster does nothing if no node has a usable one. crm_mon shows both.
Run this command on the node whose configuration is to be given up. A copy is kept, and the command names it.
If no node has a usable configuration, run it on each; the cluster then begins with an empty one. In any other state, nothing is changed.`,
    examples: [["quorate accept", "Let a host that was in another cluster join this one"]],
    brief: "give up a foreign or unusable configuration",
  },
  run: async (args, session) =>
    (await import("../../lib/tools/manager/accept.ts")).acceptConfiguration(args, session),
});
