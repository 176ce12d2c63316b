/** `quorate failover [TIME|default]`: shows how long a failover takes, or derives all timers from that. */
import { defineCommand, flag } from "../../lib/cli/command.ts";

export default defineCommand({
  meta: {
    name: "failover",
    description: "Show or set how long a failover takes",
    usage: "[TIME|default] [--force]",
    details: `TIME is the longest time until the address of a lost host answers elsewhere, not counting a fence device. The timers of the ring and
the quorum device, and takeover-delay, are derived from it. All nodes must be online; services go on. The shorter the time, the shorter
the pause of a host that is survived. Without TIME, it shows both, and where the time goes. "default" sets the timers of a new
cluster, which take 8.6 s with any number of nodes; all nodes must run this release.`,
    examples: [
      ["quorate failover", "Show where the time goes"],
      ["quorate failover 3s", "Fail over within three seconds"],
      ["quorate failover default", "Use the timers of a new cluster"],
    ],
    showsProgress: true,
  },
  args: {
    force: flag("Continue although a longer takeover-delay was set by hand", { alias: "f" }),
  },
  run: async (args, session) =>
    (await import("../../lib/features/join/command/failover.ts")).failover(args, session),
});
