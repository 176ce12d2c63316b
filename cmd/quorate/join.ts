/** `quorate join HOST TOKEN`: makes this host a node of an existing cluster, without ssh. */

import { defineCommand, flag, value } from "../../lib/cli/command.ts";
import { INVITATION_PORT } from "../../lib/features/join/command/invitation.ts";

export default defineCommand({
  meta: {
    name: "join",
    description: "Make this host a node of a cluster",
    usage: "[OPTION ...] HOST TOKEN",
    details: `HOST is a node of the cluster on which "quorate init" or "quorate invite" has printed TOKEN. This host gets the
configuration, the keys and the settings of sbd and the watchdog, and starts, now and at each boot. Nothing is changed if quorum or
fencing would suffer. A host that cannot reach the ring is taken out again. The exit code is 108 if this host belongs to a cluster
already; with --if-needed, only if that is not the cluster of HOST.`,
    examples: [["quorate join server6 K7QW-M3XZ-2PRT-9HDV", "Join the cluster of server6"]],
    showsProgress: true,
  },
  args: {
    address: value("ADDRESS,...", "Addresses of this host for the ring, one for each link", {
      alias: "a",
    }),
    port: value("PORT", `TCP port of the invitation (default: ${INVITATION_PORT})`, { alias: "p" }),
    force: flag("Accept these risks, but never that a resource could run twice", { alias: "f" }),
    tokenFile: value(
      "FILE",
      "Read TOKEN from this file, and wait up to 5 minutes for the invitation",
    ),
    ifNeeded: flag("Succeed without a change if this host is already in a cluster with HOST"),
    thisHost: flag("Continue if the command is interrupted", { hidden: true }),
    finish: flag("Finish an interrupted change of the ring", { hidden: true }),
    task: flag("Do the task on stdin, for crm on another host", { hidden: true }),
  },
  run: async (args, session) =>
    args.task
      ? (await import("../../lib/features/setup/command/tasks.ts")).doTaskOnStdin(session)
      : (await import("../../lib/features/join/command/join.ts")).join(args, session),
});
