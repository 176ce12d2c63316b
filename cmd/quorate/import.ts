/** `quorate import keepalived HOST=FILE…`: translates the hosts' files into crm's language. */
import { defineCommand, flag } from "../../lib/cli/command.ts";

export default defineCommand({
  meta: {
    name: "import",
    description: "Print a configuration that does what keepalived does on your hosts",
    usage: "keepalived HOST=FILE ... [OPTION ...]",
    details: `Give each host's keepalived.conf, with the name that the host has as a node. Nothing is changed. Whatever is not carried over, or
will behave differently, is named on stderr with its file and line. Stop keepalived before you load the result with crm configure load update.`,
    examples: [
      ["quorate import keepalived lb1=lb1.conf lb2=lb2.conf > lb.crm", "Translate two files"],
    ],
  },
  args: {
    acceptSplit: flag("For two nodes without a third vote: both hold the addresses in a split"),
    withoutQuorum: flag("With that, even a single host serves; the default for two files"),
  },
  run: async (args, session) =>
    (await import("../../lib/features/keepalived/command/import.ts")).importKeepalived(
      args,
      session,
    ),
});
