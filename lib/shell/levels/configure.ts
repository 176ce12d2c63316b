/** The `configure` level: edits a working copy of the CIB. Only commit changes the cluster. */
import { isChanged } from "../../crm/working-copy.ts";
import { agentCommands } from "./configure-agents.ts";
import { changeCommands } from "./configure-change.ts";
import { commitCommands, leaveConfigure } from "./configure-commit.ts";
import { fileCommands } from "./configure-files.ts";
import { objectCommands } from "./configure-objects.ts";
import { showCommands } from "./configure-show.ts";
import type { Command, Level } from "./shell.ts";

/** The order of commands in the help, as in the walkthrough. */
const HELP_ORDER = [
  "node",
  "primitive",
  "monitor",
  "group",
  "clone",
  "ms",
  "rsc_template",
  "location",
  "colocation",
  "order",
  "rsc_ticket",
  "property",
  "rsc_defaults",
  "fencing_topology",
  "role",
  "user",
  "op_defaults",
  "schema",
  "show",
  "edit",
  "filter",
  "delete",
  "default-timeouts",
  "rename",
  "modgroup",
  "refresh",
  "erase",
  "ptest",
  "plan",
  "rsctest",
  "commit",
  "verify",
  "upgrade",
  "save",
  "load",
  "graph",
  "xml",
];

function helpPosition(command: Command): number {
  const at = HELP_ORDER.indexOf(command.name);
  return at < 0 ? HELP_ORDER.length : at;
}

export const configure: Level = {
  name: "configure",
  title:
    "Configure the cluster: its resources, where and in what order they run, and its options.\n" +
    "Changes take effect only when you commit them.",
  sublevels: [
    { name: "cib", summary: "CIB shadow management", before: "commit" },
    { name: "cibstatus", summary: "CIB status management and editing", before: "commit" },
    { name: "assist", summary: "create several objects in one step", before: "commit" },
    {
      name: "template",
      summary: "edit and import a configuration from a template",
      before: "commit",
    },
  ],
  commands: [
    ...objectCommands,
    ...showCommands,
    ...changeCommands,
    ...agentCommands,
    ...fileCommands,
    ...commitCommands,
  ].sort((a, b) => helpPosition(a) - helpPosition(b)),
  enter: async (shell) => {
    await shell.openConfiguration();
    shell.hasPlanned = false;
    return true;
  },
  leave: async (shell) => {
    const copy = shell.copy;
    if (copy !== undefined && isChanged(copy) && !(await leaveConfigure(shell))) return false;
    shell.copy = undefined;
    shell.failedLines.closeCopy(shell.ports.cib.name);
    return true;
  },
};
