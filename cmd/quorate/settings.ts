/** `quorate settings`: reads files such as /etc/default/pacemaker for the init scripts and the units, so that both get the same values. */
import { defineCommand, value } from "../../lib/cli/command.ts";

export default defineCommand({
  meta: {
    name: "settings",
    description: "Show what the services read from files such as /etc/default/pacemaker",
    usage: "[--output FILE] FILE…",
    details:
      "The files have lines NAME=VALUE, by the rules of EnvironmentFile= in the manual of systemd; `export` before a name is allowed.\n" +
      "Variables and commands are not expanded. Later files win, and missing ones count as empty. A line that is not\n" +
      "understood gets a warning. The init scripts and the systemd units read their settings with this command.",
    arguments: ["FILE"],
    examples: [["quorate settings /etc/default/pacemaker", "Check the file after a change"]],
  },
  args: { output: value("FILE", "Write the settings to this file", { alias: "o" }) },
  run: async (args, session) =>
    (await import("../../lib/features/install/system/settings.ts")).showSettings(args, session),
});
