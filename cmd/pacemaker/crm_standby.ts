/** crm_standby: puts a node in standby and back into service. */
import { CrmError } from "../../lib/base/error.ts";
import { Exit } from "../../lib/base/exit.ts";
import { attr } from "../../lib/base/xml/node.ts";
import { flag, value } from "../../lib/cli/option-makers.ts";
import {
  defineTool,
  type ParsedOptions,
  type Session,
  type ToolResult,
} from "../../lib/cli/tool.ts";
import type { AttributeSelector } from "../../lib/pacemaker/cib/attributes.ts";
import { AttributeAccess, type NodeSelector } from "../../lib/tools/attributes/attribute-access.ts";
import { outputOptions, type ToolOutput, withOutput } from "../../lib/tools/output/tool-output.ts";

type Lifetime = "forever" | "reboot";

function lifetimeOf(given: ParsedOptions): Lifetime | undefined {
  const word = given.value("lifetime");
  if (word === undefined || word === "forever" || word === "reboot") return word;
  throw new CrmError(`Invalid lifetime '${word}'; use reboot or forever`, Exit.usage);
}

function selectorFor(node: NodeSelector, lifetime: Lifetime): AttributeSelector {
  return { ...node, section: lifetime === "forever" ? "nodes" : "status", name: "standby" };
}

/** Prints the permanent value if there is one, otherwise the transient one, otherwise "off". */
function query(
  given: ParsedOptions,
  output: ToolOutput,
  access: AttributeAccess,
  node: NodeSelector,
): ToolResult {
  const wanted = lifetimeOf(given);
  let scope = wanted === "forever" ? "nodes" : "status";
  let value: string | undefined;
  for (const lifetime of wanted === undefined ? (["forever", "reboot"] as const) : [wanted]) {
    const selector = selectorFor(node, lifetime);
    const [found] = access.find(selector);
    if (found === undefined) continue;
    value = attr(found.pair, "value");
    scope = selector.section;
    break;
  }
  value ??= "off";
  output.line(given.flag("quiet") ? value : `scope=${scope}  name=standby value=${value}`);
  return output.finish(Exit.ok);
}

async function remove(
  output: ToolOutput,
  access: AttributeAccess,
  node: NodeSelector,
  wanted: Lifetime | undefined,
): Promise<ToolResult> {
  for (const lifetime of wanted === undefined ? (["forever", "reboot"] as const) : [wanted]) {
    const selector = selectorFor(node, lifetime);
    for (const found of access.find(selector)) {
      await access.delete(selector, found);
      const id = attr(found.pair, "id") ?? "";
      output.line(`Deleted ${selector.section} attribute: id=${id} name=standby`);
    }
  }
  return output.finish(Exit.ok);
}

async function run(given: ParsedOptions, session: Session): Promise<ToolResult> {
  return withOutput(given, session, async (output) => {
    const access = await AttributeAccess.open(session);
    try {
      const node = await access.nodeOf(given);
      const value = given.value("update");
      if (value !== undefined) {
        const selector = selectorFor(node, lifetimeOf(given) ?? "forever");
        const [existing] = access.find(selector);
        await access.set(selector, existing, value);
        return output.finish(Exit.ok);
      }
      if (given.flag("delete")) return await remove(output, access, node, lifetimeOf(given));
      return query(given, output, access, node);
    } finally {
      access.close();
    }
  });
}

export default defineTool({
  name: "crm_standby",
  summary: "Put a node in standby, so that it runs no resources, or bring it back",
  usage: "[-G | -v on|off | -D] [-N NODE] [-l LIFETIME]",
  examples: [
    ["crm_standby -v on -N node1", "Move everything away from a node, for example to work on it"],
    ["crm_standby -D -N node1", "Let the node run resources again"],
  ],
  options: [
    {
      key: "query",
      long: ["query", "get-value"],
      short: ["G"],
      kind: "flag",
      help: "Print whether the node is in standby (default)",
      group: "Commands",
    },
    value("update", "v", "on|off", "Put the node in standby, or bring it back", "Commands"),
    flag("delete", "D", "Bring the node back by deleting the attribute", "Commands"),
    {
      key: "node",
      long: ["node", "node-uname"],
      short: ["N", "U"],
      kind: "value",
      value: "NODE",
      help: "Node to use (default: this one)",
      group: "Additional options",
    },
    value(
      "lifetime",
      "l",
      "reboot|forever",
      "How long it lasts: until the node restarts, or forever (default)",
      "Additional options",
    ),
    value("id", "i", "ID", "Accepted for compatibility", "Additional options"),
    {
      key: "quiet",
      long: ["quiet"],
      short: ["q", "Q"],
      kind: "flag",
      help: "Print only the value",
      group: "Additional options",
    },
    ...outputOptions,
  ],
  run,
});
