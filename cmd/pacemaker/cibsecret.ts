/** cibsecret: keeps values of resource parameters in files that only root can read, instead of in the configuration. */

import { CrmError } from "../../lib/base/error.ts";
import { Exit } from "../../lib/base/exit.ts";
import { inputs } from "../../lib/base/input-kinds.ts";
import { hasName } from "../../lib/base/table.ts";
import { defineTool } from "../../lib/cli/tool.ts";
import { manageSecret, secretCommands, shareSecrets } from "../../lib/tools/resource/cib-secret.ts";

const USAGE = `${Object.keys(secretCommands).join("|")} RESOURCE PARAMETER [VALUE]`;

export default defineTool({
  name: "cibsecret",
  summary: "Keep resource passwords out of the configuration",
  usage: `[-C] {${USAGE}} | sync`,
  description: `set stores a secret value. Without VALUE it reads the value from standard input, so that it never shows up in
the process list. stash moves a value out of the configuration, and unstash moves it back. get prints a secret value,
check verifies that it is intact, and delete removes the parameter.

Each host has its own copy of the secrets. If the ring is encrypted, changes reach the other hosts over it, and sync
sends them all secrets again. Otherwise, run "cibsecret -C set" on each host.`,
  arguments: ["set|get|check|stash|unstash|delete|sync", "RESOURCE", "PARAMETER"],
  options: [
    {
      key: "local",
      short: ["C"],
      kind: "flag",
      help: "Change only this host's files, not the configuration",
    },
  ],
  run: async (given, session) => {
    const [word = "", resource, parameter, value] = given.positionals;
    if (session.user.uid !== 0) {
      throw new CrmError("only root can read and write secrets", Exit.insufficientPrivileges);
    }
    if (word === "sync") {
      const err = await shareSecrets(session);
      return { exit: err === "" ? Exit.ok : Exit.error, err };
    }
    const isComplete =
      hasName(secretCommands, word) && resource !== undefined && parameter !== undefined;
    if (!isComplete || given.positionals.length > secretCommands[word] + 1) {
      throw new CrmError(`usage: cibsecret [-C] {${USAGE}}`, Exit.usage);
    }
    const job = { session, resource, parameter, localOnly: given.flag("local") };
    const typed = async () =>
      new TextDecoder().decode(await session.readStdin(inputs.value)).replace(/\n$/, "");
    const text = word === "set" ? (value ?? (await typed())) : "";
    return { exit: Exit.ok, ...(await manageSecret(job, word, text)) };
  },
});
