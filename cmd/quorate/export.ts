/** `quorate export`: prints a file for `quorate apply`. */
import { defineCommand } from "../../lib/cli/command.ts";

export default defineCommand({
  meta: {
    name: "export",
    description:
      "Print the configuration without temporary state and passwords, for version control",
    usage: "> FILE",
    details: `It leaves out what "quorate apply" keeps: nodes and their attributes, standby, maintenance, bans and moves, target roles,
and what agents wrote. Asterisks stand for passwords. For a backup, use "crm configure save", and keep the keys and
settings in /etc/corosync and /etc/pacemaker, and /var/lib/pacemaker/lrm/secrets.`,
    examples: [["quorate export > cluster.crm", "Write a file that is fit for git"]],
    brief: "print the configuration for version control",
  },
  args: {},
  run: async (args, session) =>
    (await import("../../lib/features/apply/command/export.ts")).exportConfiguration(args, session),
});
