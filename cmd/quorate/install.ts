/** `quorate install`: installs command links, services and directories; lib/features/install decides which. */
import { defineCommand, flag, value } from "../../lib/cli/command.ts";

export const installArgs = {
  prefix: value(
    "DIR",
    "The tools are in DIR/sbin (default: /usr/local); everything else is in /etc and /var",
  ),
  root: value(
    "DIR",
    "Use DIR as the root directory, for building a package; nothing outside it is changed",
  ),
  systemd: flag("Use systemd units"),
  sysv: flag("Use scripts in /etc/init.d"),
};

export default defineCommand({
  meta: {
    name: "install",
    description: "Install Quorate's commands, services and directories on this host",
    usage: "[--prefix DIR] [--root DIR] [--systemd|--sysv]",
    examples: [
      [
        "quorate install --prefix=/usr --root=/tmp/package",
        "Put all files into a directory, to build a package",
      ],
    ],
    brief: "install Quorate's commands and services on this host",
  },
  args: installArgs,
  run: async (args, session) =>
    (await import("../../lib/features/install/system/commands.ts")).install(args, session),
});
