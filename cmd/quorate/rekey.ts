/** `quorate rekey`: replaces the key of the ring on all nodes, while the cluster runs. */
import { CrmError } from "../../lib/base/error.ts";
import { Exit } from "../../lib/base/exit.ts";
import { flag } from "../../lib/cli/option-makers.ts";
import { defineTool } from "../../lib/cli/tool.ts";
import { changeKey } from "../../lib/join/command/rekey.ts";
import { OLD_KEY_SECONDS } from "../../lib/wire/ring-change.ts";

export default defineTool({
  name: "rekey",
  command: "quorate rekey",
  summary: "Give the ring a new key",
  usage: "[--force]",
  description: `All nodes must be online. Each gets the new key in a TLS session of its own, and they change to it together; services keep running. A node
accepts the old key for at most ${OLD_KEY_SECONDS} s after it has changed. A node that is lost meanwhile changes when it returns.`,
  options: [flag("force", "f", "Continue although corosync.conf has changes that are not in use")],
  run: async (given, session) => {
    if (given.positionals.length > 0) throw new CrmError("no arguments are needed", Exit.usage);
    if (session.user.uid !== 0) {
      throw new CrmError("only root can do this", Exit.insufficientPrivileges);
    }
    await changeKey(session, given.flag("force"));
    return {
      exit: Exit.ok,
      out: `All nodes use the new key.\nThe old one ends within ${OLD_KEY_SECONDS} s.\n`,
    };
  },
});
