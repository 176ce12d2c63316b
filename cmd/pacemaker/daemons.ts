/** Stand-ins for Pacemaker's other daemons, whose work pacemakerd does here. They only answer queries from crmsh and pcs. */

import { Exit } from "../../lib/base/exit.ts";
import { originalVersions } from "../../lib/base/original-versions.ts";
import { defineTool, type Tool } from "../../lib/cli/tool.ts";
import { type DaemonName, daemonMetadata } from "../../lib/tools/manager/daemon-metadata.ts";

/** Returns the tool that replaces one daemon. */
export function daemonTool(name: DaemonName): Tool {
  return defineTool({
    name,
    summary: "Describe cluster options for crmsh and pcs",
    usage: "metadata | version",
    description: "This daemon is part of pacemakerd and cannot be started separately.",
    arguments: ["metadata|version"],
    options: [],
    run: async ({ positionals }) => {
      const word = positionals.join(" ");
      if (word === "metadata") {
        return { exit: Exit.ok, out: daemonMetadata(name, originalVersions.pacemaker) };
      }
      if (word === "version") {
        return { exit: Exit.ok, out: `CRM Version: ${originalVersions.pacemaker} (Quorate)\n` };
      }
      const text =
        "this daemon is part of pacemakerd; the only commands are `metadata` and `version`";
      return { exit: Exit.usage, err: `${name}: ${text}\n` };
    },
  });
}
