/** `quorate remove HOST`: takes a node out of the cluster. */
import { defineCommand, flag } from "../../lib/cli/command.ts";

export default defineCommand({
  meta: {
    name: "remove",
    description: "Take a node out of the cluster",
    usage: "HOST",
    details:
      "The resources of HOST move to the other nodes, and it stops. It no longer has the key of the ring, and can join again later. Nothing is changed if another node does not answer, or if quorum, fencing or a running resource would suffer.",
    examples: [["quorate remove server8", "Take server8 out"]],
    showsProgress: true,
  },
  args: {
    force: flag(
      "With HOST: accept these risks, but never that a resource could run twice. With --this-host: check nothing, not even that",
      {
        alias: "f",
      },
    ),
    thisHost: flag(
      "Clear this host: after it was removed while not online, or to dissolve a stopped cluster",
    ),
  },
  run: async (args, session) =>
    (await import("../../lib/features/join/command/removal.ts")).remove(args, session),
});
