/** `quorate history`: what happened in the cluster, who changed what, and the way back to an earlier configuration. */

import { commandList, defineCommand, flag, list, value } from "../../lib/cli/command.ts";
import * as history from "../../lib/features/history/command/commands.ts";
import { ENTRY_KINDS } from "../../lib/pacemaker/history/record.ts";
import { DEFAULT_ENTRIES } from "../../lib/pacemaker/history/timeline.ts";

const LOG = { group: "Log" };
const CONFIGURATIONS = { group: "Configurations" };

const subCommands = {
  log: { meta: { description: "What happened, the newest last (default)" }, run: history.log },
  show: { meta: { usage: "VERSION", description: "An earlier configuration" }, run: history.show },
  diff: {
    meta: {
      usage: "VERSION [VERSION]",
      description: "What is different in the second one, by default in the current one",
    },
    run: history.diff,
  },
  restore: {
    meta: { usage: "VERSION", description: "Change the configuration back to an earlier one" },
    run: history.restore,
  },
  revert: {
    meta: { usage: "VERSION", description: "Take back only the change that made this version" },
    run: history.revert,
  },
  plan: {
    meta: {
      usage: "NUMBER",
      description:
        "A plan of the cluster: its cause, its steps, what happened, and how to replay it",
    },
    run: history.plan,
  },
};

export default defineCommand({
  meta: {
    name: "history",
    description: "Show what happened in the cluster, and restore earlier configurations",
    usage: "[COMMAND] [OPTION ...]",
    details: `Commands:
${commandList(subCommands, 27)}

VERSION is a number such as 0.47, which the log shows after each change. TIME is a time such as "2026-12-22 13:05", 13:05 or 2pm,
or how long ago it was, such as 3h.

restore and revert show what the cluster will do, and ask if there is a terminal. restore leaves facts as they are: the list of nodes,
their attributes and whatever else agents write, and secrets. revert leaves the list of nodes, and secrets that cibsecret keeps.`,
    arguments: ["VERSION"],
    examples: [
      ["quorate history --since 3h --resource webip", "Show what happened to a resource"],
      ["quorate history diff 0.47", "Show what has been changed since this version"],
      ["quorate history restore 0.47", "Undo all changes since this version"],
      ["quorate history revert 0.48", "Undo one change, and keep the later ones"],
    ],
  },
  args: {
    resource: list("RESOURCE", "Only what concerns this resource or its members", {
      alias: "r",
      ...LOG,
    }),
    node: list("NODE", "Only what concerns this node", { alias: "N", ...LOG }),
    kind: list("KIND", `Only these kinds: ${ENTRY_KINDS.join(", ")}`, {
      alias: "k",
      ...LOG,
      choices: ENTRY_KINDS,
    }),
    since: value("TIME", "Start of the period", { alias: "s", ...LOG }),
    until: value("TIME", "End of the period (default: now)", { alias: "u", ...LOG }),
    number: value(
      "NUMBER",
      `Only the newest NUMBER entries (default: ${DEFAULT_ENTRIES}, with --since all)`,
      { alias: "n", ...LOG },
    ),
    outputAs: value(
      "text|json|raw",
      "Output format; raw prints the recorded lines of the whole period",
      LOG,
    ),
    spans: value("SPANS", "What other hosts ask for", { hidden: true }),
    xml: flag("Show the configuration as XML", CONFIGURATIONS),
    words: flag("Describe the changes in words instead of crm syntax", {
      alias: "w",
      ...CONFIGURATIONS,
    }),
    showSecrets: flag(
      "Do not mask passwords in show, diff and the raw log; only for root",
      CONFIGURATIONS,
    ),
    yes: flag("Restore or revert without asking", { alias: "y", ...CONFIGURATIONS }),
    force: flag("The same as --yes", { alias: "f", ...CONFIGURATIONS }),
    with: list("KIND", "Also change these back: nodes, attributes, secrets", CONFIGURATIONS),
    exact: flag("Restore the version byte for byte", CONFIGURATIONS),
    source: value("FILE", "Read a report from crm_report instead of this host's history", {
      alias: "S",
    }),
  },
  subCommands,
  run: (args, session) => history.logByDefault(args, session, Object.keys(subCommands)),
});
