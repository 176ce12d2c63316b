/** `quorate qdevice HOST`: a host outside the cluster gets a vote, so that two nodes can lose either one. */
import { defineCommand, flag } from "../../lib/cli/command.ts";

export default defineCommand({
  meta: {
    name: "qdevice",
    description: "Let a host outside the cluster vote",
    usage: "HOST | --remove",
    details: `HOST runs corosync-qnetd and no services of the cluster. Its vote decides which of two nodes continues when they lose each
other. All nodes must be online; services go on. Nothing is changed if quorum or fencing would suffer, and a device that does not vote
is removed again.`,
    examples: [
      ["quorate qdevice witness.example.com", "Use this host as the quorum device"],
      ["quorate qdevice --remove", "Do without it again"],
    ],
    showsProgress: true,
  },
  args: {
    remove: flag("Remove the quorum device"),
    force: flag("Continue although quorum or fencing would suffer", { alias: "f" }),
    thisHost: flag("Follow corosync.conf on this host", { hidden: true }),
  },
  run: async (args, session) =>
    (await import("../../lib/features/join/command/quorum-device.ts")).changeQuorumDevice(
      args,
      session,
    ),
});
