/** `quorate protocol`: the level at which the managers talk to each other, during upgrades and downgrades. */
import { CrmError } from "../../lib/base/error.ts";
import { Exit } from "../../lib/base/exit.ts";
import { commandList, defineCommand, synopses, value } from "../../lib/cli/command.ts";
import { levelCommand } from "../../lib/tools/manager/protocol-level.ts";

function misused(): never {
  throw new CrmError(`usage: quorate protocol ${USAGE}`, Exit.usage);
}

const show = levelCommand((words) => (words.length === 0 ? (level) => level.state() : misused()));
const subCommands = {
  show: {
    meta: { description: "What each node runs, the level, and what a higher one waits for" },
    run: show,
  },
  lower: {
    meta: { usage: "LEVEL", description: "Go down to LEVEL and stay there, before a downgrade" },
    run: levelCommand((words) =>
      /^\d{1,6}$/.test(words.join(" ")) ? (level) => level.lower(Number(words[0])) : misused(),
    ),
  },
  raise: {
    meta: { description: "Remove that limit" },
    run: levelCommand((words) => (words.length === 0 ? (level) => level.raise() : misused())),
  },
  waive: {
    meta: { usage: "NODE ...", description: "Let the level rise without nodes that are down" },
    run: levelCommand((nodes) => (nodes.length > 0 ? (level) => level.waive(nodes) : misused())),
  },
};
const USAGE: string = `[${synopses(subCommands).join(" | ")}]`;

export default defineCommand({
  meta: {
    name: "protocol",
    description: "Show the versions of the nodes, and change the protocol level of the cluster",
    usage: USAGE,
    details: `The managers work at the highest protocol level that all of them speak. It rises by itself when every node is upgraded and online.

${commandList(subCommands, 17)}`,
    arguments: ["NODE"],
    examples: [
      ["quorate protocol lower 9", "Prepare a downgrade to Quorate 0.8.0"],
      ["quorate protocol waive node3", "Complete an upgrade while node3 is being repaired"],
    ],
    brief: "show the nodes' versions; change the protocol level",
  },
  args: { outputAs: value("text|json", "Output format") },
  subCommands,
  run: show,
});
