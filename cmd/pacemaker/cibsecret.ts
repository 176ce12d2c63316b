/** cibsecret: keeps values of resource parameters in files that only root can read, instead of in the configuration. */

import { defineTool } from "../../lib/cli/tool.ts";
import { runCibsecret, SECRET_USAGE } from "../../lib/tools/resource/cib-secret.ts";

export default defineTool({
  name: "cibsecret",
  summary: "Keep resource passwords out of the configuration",
  usage: `[-C] {${SECRET_USAGE}} | sync`,
  description: `set stores a secret value. Without VALUE it reads the value from standard input, so that it never shows up in
the process list. stash moves a value out of the configuration, and unstash moves it back. get prints a secret value,
check verifies that it is intact, and delete removes the parameter.

Each host has its own copy of the secrets. If the ring is encrypted, changes reach the other hosts over it, and sync
sends them all secrets again. sync does not replace a value that was set later for all hosts. A value leaves the
configuration only if every node has stored it. set changes a secret even while a node is down, and "quorate check"
then names that node.

Without encryption, or for a resource that can run on a remote node, run "cibsecret -C set" on each host, and then set
the parameter to lrm:// in the configuration.`,
  arguments: ["set|get|check|stash|unstash|delete|sync", "RESOURCE", "PARAMETER"],
  options: [
    {
      key: "local",
      short: ["C"],
      kind: "flag",
      help: "Change only this host's files, not the configuration",
    },
  ],
  run: runCibsecret,
});
