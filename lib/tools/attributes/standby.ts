/** crm_standby: puts a node in standby and back into service. */

import { CrmError } from "../../base/error.ts";
import { Exit } from "../../base/exit.ts";
import { attr } from "../../base/xml/node.ts";
import type { ParsedOptions, ToolResult } from "../../cli/tool.ts";
import type { AttributeSelector } from "../../pacemaker/cib/attributes.ts";
import type { ToolBody, ToolOutput } from "../output/tool-output.ts";
import type { AttributeAccess, NodeSelector } from "./attribute-access.ts";
import { withAttributes } from "./attribute-access.ts";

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

export const runStandby: ToolBody = async (given, session, output) => {
  return await withAttributes(session, async (access) => {
    const node = await access.nodeOf(given.value("node"));
    const value = given.value("update");
    if (value !== undefined) {
      const selector = selectorFor(node, lifetimeOf(given) ?? "forever");
      const [existing] = access.find(selector);
      await access.set(selector, existing, value);
      return output.finish(Exit.ok);
    }
    if (given.flag("delete")) return await remove(output, access, node, lifetimeOf(given));
    return query(given, output, access, node);
  });
};
