/** `quorate uninstall`: removes what `quorate install` with the same options installed, and nothing else. */

import { defineCommand, flag } from "../../lib/cli/command.ts";
import { installArgs } from "./install.ts";

export default defineCommand({
  meta: {
    name: "uninstall",
    description: "Remove what `quorate install` installed",
    usage: "[--prefix DIR] [--root DIR] [--systemd|--sysv] [--purge]",
  },
  args: {
    ...installArgs,
    purge: flag("Also delete the cluster's configuration, state and logs"),
  },
  run: async (args, session) =>
    (await import("../../lib/features/install/system/commands.ts")).uninstall(args, session),
});
