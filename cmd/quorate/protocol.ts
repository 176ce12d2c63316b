/** `quorate protocol`: the level at which the managers talk to each other, during upgrades and downgrades. */
import { CrmError } from "../../lib/base/error.ts";
import { Exit } from "../../lib/base/exit.ts";
import { value } from "../../lib/cli/option-makers.ts";
import { defineTool } from "../../lib/cli/tool.ts";
import { openCib } from "../../lib/client/cib-source.ts";
import { protocolJson, protocolText } from "../../lib/pacemaker/render/versions.ts";
import type { ProtocolState } from "../../lib/pacemaker/status/programs.ts";
import { ProtocolLevel } from "../../lib/tools/manager/protocol-level.ts";

const USAGE = "[show | lower LEVEL | raise | waive NODE ...]";

function actionOf(words: readonly string[]): (level: ProtocolLevel) => Promise<ProtocolState> {
  const [verb = "show", ...rest] = words;
  if (verb === "show" && rest.length === 0) return (level) => level.state();
  if (verb === "raise" && rest.length === 0) return (level) => level.raise();
  if (verb === "waive" && rest.length > 0) return (level) => level.waive(rest);
  if (verb === "lower" && /^\d{1,6}$/.test(rest.join(" "))) {
    return (level) => level.lower(Number(rest[0]));
  }
  throw new CrmError(`usage: quorate protocol ${USAGE}`, Exit.usage);
}

export default defineTool({
  name: "protocol",
  command: "quorate protocol",
  summary: "Show the versions of the nodes, and change the protocol level of the cluster",
  usage: USAGE,
  description: `The managers work at the highest protocol level that all of them speak. It rises by itself when every node is upgraded and online.

  show             What each node runs, the level, and what a higher one waits for
  lower LEVEL      Go down to LEVEL and stay there, before a downgrade
  raise            Remove that limit
  waive NODE ...   Let the level rise without nodes that are down`,
  arguments: ["show|lower|raise|waive", "NODE"],
  examples: [
    ["quorate protocol lower 4", "Prepare a downgrade to Quorate 0.1.0"],
    ["quorate protocol waive node3", "Complete an upgrade while node3 is being repaired"],
  ],
  options: [value("output-as", undefined, "text|json", "Output format")],
  run: async (given, session) => {
    const format = given.value("output-as") ?? "text";
    if (format !== "text" && format !== "json") {
      throw new CrmError(`unknown output format '${format}'; use text or json`, Exit.usage);
    }
    const action = actionOf(given.positionals);
    const source = await openCib(session, { ignoreShadow: true });
    try {
      const state = await action(new ProtocolLevel(session, source));
      return { exit: Exit.ok, out: format === "json" ? protocolJson(state) : protocolText(state) };
    } finally {
      source.close();
    }
  },
});
