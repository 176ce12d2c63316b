/** crm_attribute: queries, sets and deletes node attributes and cluster options (lib/tools/TOOLS.md "crm_attribute"). */
import { Errno } from "../../lib/base/errno.ts";
import { CrmError } from "../../lib/base/error.ts";
import { Exit } from "../../lib/base/exit.ts";
import { exitOfResult, resultText } from "../../lib/base/result-code.ts";
import { attr, element } from "../../lib/base/xml/node.ts";
import { escapeText } from "../../lib/base/xml/write.ts";
import {
  defineTool,
  type ParsedOptions,
  type Session,
  type ToolResult,
} from "../../lib/cli/tool.ts";
import {
  type AttributeSection,
  type AttributeSelector,
  attributeSections,
  type FoundAttribute,
} from "../../lib/pacemaker/cib/attributes.ts";
import { AttributeAccess } from "../../lib/tools/attributes/attribute-access.ts";
import { attributeOptions } from "../../lib/tools/attributes/crm-attribute-options.ts";
import { syncPoint } from "../../lib/tools/attributes/wait-option.ts";
import { listOptions } from "../../lib/tools/output/list-options.ts";
import { type ToolOutput, withOutput } from "../../lib/tools/output/tool-output.ts";

function usage(text: string): CrmError {
  return new CrmError(text, Exit.usage);
}

/** Returns the attribute name of a promotion score. The resource comes from -p, an argument, or the agent's environment. */
function promotionName(given: ParsedOptions, session: Session): string {
  const attached = given.value("promotion");
  const words = given.positionals.filter((word) => word !== "");
  const resource = attached || words[0] || session.env["OCF_RESOURCE_INSTANCE"] || "";
  if (resource === "") {
    throw usage(
      "-p/--promotion must be called from an OCF resource agent or with a resource ID specified",
    );
  }
  return `master-${resource}`;
}

/** Derives the section from -t, -l, -N, -z and -p. */
function sectionOf(given: ParsedOptions, isPromotion: boolean): AttributeSection {
  const type = given.value("type");
  const lifetime = given.value("lifetime");
  if (type === undefined && lifetime === undefined && isPromotion) return "status";
  const word = type ?? lifetime;
  if (word === "reboot" || word === "status") return "status";
  if (word === "forever" || word === "nodes") return "nodes";
  if (word !== undefined) {
    if (attributeSections.has(word)) return word as AttributeSection;
    const sections = [...attributeSections].join(", ");
    throw usage(`there is no section '${word}' with attributes; use one of ${sections}`);
  }
  return given.value("node") === undefined && !given.flag("utilization") ? "crm_config" : "nodes";
}

function checkUsage(given: ParsedOptions): void {
  const { order } = given;
  const pattern = given.value("pattern");
  const isDelete = given.flag("delete");
  const isUpdate = given.value("update") !== undefined;
  const isQuery = given.flag("query");
  const promotion = order.some(({ key }) => key === "promotion");
  const name = given.value("name") ?? given.value("id") ?? (promotion ? "" : undefined);
  if (pattern !== undefined && given.value("name") !== undefined) {
    throw usage("Error: --name and --pattern cannot be used at the same time");
  }
  if (isDelete && name === undefined && pattern === undefined) {
    throw usage("Error: must specify attribute name or pattern to delete");
  }
  if (isUpdate && name === undefined && pattern === undefined) {
    throw usage("Error: must specify attribute name or pattern to update");
  }
  if (pattern !== undefined && !isDelete && !isUpdate && !isQuery) {
    throw usage("Error: pattern can only be used with delete, query, or update");
  }
}

function patternOf(text: string | undefined): RegExp | undefined {
  if (text === undefined) return undefined;
  try {
    return new RegExp(text);
  } catch {
    throw usage(`'${text}' is not a valid pattern`);
  }
}

/** Returns which values the options select. Rejects with CrmError if the node is unknown. */
async function selectorOf(
  given: ParsedOptions,
  session: Session,
  access: AttributeAccess,
): Promise<AttributeSelector> {
  const isPromotion = given.order.some(({ key }) => key === "promotion");
  const section = sectionOf(given, isPromotion);
  const name = isPromotion ? promotionName(given, session) : given.value("name");
  const base = {
    section,
    utilization: given.flag("utilization"),
    setName: given.value("set-name"),
    name,
    pattern: patternOf(given.value("pattern")),
    id: given.value("id"),
  };
  if (section !== "nodes" && section !== "status") return base;
  return { ...base, ...(await access.nodeOf(given)) };
}

function notFound(): CrmError {
  const text = `Error performing operation: ${resultText(Errno.ENXIO)}`;
  return new CrmError(text, exitOfResult(Errno.ENXIO));
}

/** Lists the matches and asks for an id if several values have this name; undefined if the choice is clear. */
function refuseSeveral(
  output: ToolOutput,
  selector: AttributeSelector,
  found: readonly FoundAttribute[],
): ToolResult | undefined {
  if (found.length < 2 || selector.pattern !== undefined) return undefined;
  output.line(`Multiple attributes match name=${selector.name ?? ""}`);
  for (const { pair } of found) {
    output.line(`  Value: ${attr(pair, "value") ?? ""} \t(id=${attr(pair, "id") ?? ""})`);
  }
  const text = "Please choose from one of the matches below and supply the 'id' with --attr-id";
  return output.finish(Exit.multiple, text);
}

function printValue(
  given: ParsedOptions,
  output: ToolOutput,
  selector: AttributeSelector,
  name: string,
  value: string,
): void {
  const text = escapeText(value);
  if (given.flag("quiet")) output.line(text);
  else output.line(`scope=${selector.section} name=${name} value=${text}`);
  output.xml(element("attribute", { name, value, id: selector.id, scope: selector.section }));
}

function query(
  given: ParsedOptions,
  output: ToolOutput,
  access: AttributeAccess,
  selector: AttributeSelector,
): ToolResult {
  const found = access.find(selector);
  // Without a name or an id, the query returns all attributes.
  const asksForAll = selector.name === undefined && selector.id === undefined;
  const several = asksForAll ? undefined : refuseSeveral(output, selector, found);
  if (several !== undefined) return several;
  for (const { pair } of found) {
    const name = selector.name ?? attr(pair, "name") ?? "";
    printValue(given, output, selector, name, attr(pair, "value") ?? "");
  }
  if (found.length > 0) return output.finish(Exit.ok);
  const fallback = given.value("default");
  if (fallback === undefined) throw notFound();
  printValue(given, output, selector, selector.name ?? "", fallback);
  return output.finish(Exit.ok);
}

async function update(
  output: ToolOutput,
  access: AttributeAccess,
  selector: AttributeSelector,
  value: string,
): Promise<ToolResult> {
  const found = access.find(selector);
  const several = refuseSeveral(output, selector, found);
  if (several !== undefined) return several;
  if (found.length === 0) {
    if (selector.name === undefined) throw notFound();
    await access.set(selector, undefined, value);
  }
  for (const existing of found) await access.set(selector, existing, value);
  return output.finish(Exit.ok);
}

async function remove(
  output: ToolOutput,
  access: AttributeAccess,
  selector: AttributeSelector,
): Promise<ToolResult> {
  const found = access.find(selector);
  const several = refuseSeveral(output, selector, found);
  if (several !== undefined) return several;
  const isNodes = selector.section === "nodes" || selector.section === "status";
  for (const existing of found) {
    await access.delete(selector, existing);
    const id = selector.id === undefined ? attr(existing.pair, "id") : "(null)";
    const set = selector.setName === undefined ? "" : ` set=${selector.setName}`;
    const name = attr(existing.pair, "name") ?? "";
    const word = isNodes ? "attribute" : "option";
    output.line(`Deleted ${selector.section} ${word}: id=${id}${set} name=${name}`);
  }
  return output.finish(Exit.ok);
}

async function run(given: ParsedOptions, session: Session): Promise<ToolResult> {
  return withOutput(given, session, async (output) => {
    const list = given.value("list-options");
    if (list !== undefined) {
      if (list === "cluster") {
        return output.finish(listOptions(output, list, given.flag("all")));
      }
      throw usage(`Invalid --list-options value '${list}'. Allowed values: cluster`);
    }
    checkUsage(given);
    const sync = syncPoint(given);
    if (given.order.some(({ key }) => key === "promotion")) promotionName(given, session);
    else if (given.positionals.length > 0) {
      throw usage(`non-option ARGV-elements: ${given.positionals.join(" ")}`);
    }
    const access = await AttributeAccess.open(session, sync);
    try {
      const selector = await selectorOf(given, session, access);
      // If several commands are given, the last one counts.
      const command = given.order.findLast(({ key }) => /^(query|update|delete)$/.test(key))?.key;
      if (command === "update") {
        const value = given.value("update") ?? "";
        return await update(output, access, selector, value);
      }
      if (command === "delete") return await remove(output, access, selector);
      return query(given, output, access, selector);
    } finally {
      access.close();
    }
  });
}

export default defineTool({
  name: "crm_attribute",
  summary: "Query, set and delete node attributes and cluster options",
  usage: "-n NAME [COMMAND] [OPTION ...]",
  examples: [
    ["crm_attribute --name=maintenance-mode --update=true", "Leave all resources alone"],
    ["crm_attribute --node=node1 --name=rack --update=3", "Set a node attribute"],
  ],
  options: attributeOptions,
  run,
});
