/** Obstacles to a downgrade: what a configuration uses and the release of that downgrade lacks. */
import { inputs } from "../../base/input-kinds.ts";
import { commandText } from "../../base/suggested-command.ts";
import { table } from "../../base/table.ts";
import { decodeText } from "../../base/text-bytes.ts";
import { attr, idOf, type XmlElement } from "../../base/xml/node.ts";
import type { Session } from "../../cli/tool.ts";
import { confPath } from "../../corosync/conf/path.ts";
import { type ConfNode, parseConf } from "../../corosync/conf/tree.ts";
import { nvpairValue } from "../../pacemaker/cib/attributes.ts";
import { sectionOf } from "../../pacemaker/cib/document.ts";
import { SERVICE_MARK } from "../../pacemaker/cib/meta.ts";
import { OUR_SCHEMA, schemaName, schemaOf } from "../../pacemaker/cib/schema.ts";

/**
 * What this version knows and a downgrade takes away, such as "agent ocf:quorate:New",
 * "parameter ocf:heartbeat:IPaddr2 new" or "option no-quorum-policy=new". The test
 * test/releases/way-back.test.ts derives these names from both, and prints those that are missing.
 */
export const ADDITIONS: readonly string[] = [];

const KINDS = table<string>({
  cluster_property_set: "option",
  meta_attributes: "meta",
});

const withValue = (name: string, value = ""): string[] => [name, `${name}=${value.toLowerCase()}`];

/** Returns the names of what an element itself uses. @param above its ancestors, nearest first */
function usesOf(el: XmlElement, above: readonly XmlElement[], root: XmlElement): string[] {
  const owner = [el, ...above].find(({ name }) => name === "primitive" || name === "template");
  const templateId = owner && attr(owner, "template");
  const source =
    templateId !== undefined
      ? sectionOf(root, "resources")?.children.find((one) => idOf(one) === templateId)
      : owner;
  const parts = ["class", "provider", "type"].flatMap((key) => (source && attr(source, key)) ?? []);
  const agent = parts.join(":");
  const [name, value] = [attr(el, "name"), attr(el, "value")];
  const uses = [`element ${el.name}`];
  for (const [key, text] of el.attrs) {
    uses.push(...withValue(`attribute ${el.name} ${key}`, text));
    if (el.name === "op") uses.push(...withValue(`operation ${key}`, text));
  }
  if (el === owner) uses.push(`agent ${agent}`);
  if (el.name === "alert") uses.push(`program ${attr(el, "path")}`);
  if (el.name === "op") uses.push(`action ${agent} ${name}`);
  if (el.name !== "nvpair") return uses;
  const isOfOperation = ["op", "op_defaults"].includes(above[1]?.name ?? "");
  const alert = above.find((one) => one.name === "alert");
  const kind = KINDS[above[0]?.name ?? ""] ?? `parameter ${alert ? attr(alert, "path") : agent}`;
  if (alert && kind === "meta") return [...uses, ...withValue(`alert ${name}`, value)];
  if (isOfOperation) uses.push(...withValue(`operation ${name}`, value));
  return [...uses, ...withValue(`${kind} ${name}`, value)];
}

/** Returns the commands that remove an element. A resource must not be left running. */
function removal(el: XmlElement, above: readonly XmlElement[]): string {
  const id = idOf([el, ...above].find((one) => one.attrs.has("id")) ?? el);
  const crm = (...words: string[]): string => commandText({ words: ["crm", ...words, id] });
  if (el.name === "primitive") {
    const service = nvpairValue(el, "meta_attributes", SERVICE_MARK);
    if (service) return commandText({ words: ["quorate", "service", "remove", service] });
    return `${crm("--wait", "resource", "stop")} && ${crm("configure", "delete")}`;
  }
  if (!el.attrs.has("id") || el.name === "template") return crm("configure", "edit");
  const xpath = `/cib/configuration//${el.name}[@id="${id}"]`;
  return commandText({ words: ["cibadmin", "--delete", "--xpath", xpath] });
}

/** Returns a line for each obstacle in a CIB, with the command that removes it. */
export function cibObstacles(
  root: XmlElement,
  additions: readonly string[] = ADDITIONS,
): readonly string[] {
  const visit = (el: XmlElement, above: readonly XmlElement[]): string[] => {
    const use = usesOf(el, above, root).find((one) => additions.includes(one));
    if (use !== undefined) return [`${use}: ${removal(el, above)}`];
    return el.children.flatMap((one) => visit(one, [el, ...above]));
  };
  const configuration = sectionOf(root, "configuration");
  const found = [...new Set(configuration && visit(configuration, []))];
  const number = schemaOf(attr(root, "validate-with"));
  const schema = `schema ${typeof number === "number" ? schemaName(number) : number}`;
  if (!additions.includes(schema)) return found;
  const words = ["cibadmin", "--modify", "--xml-text", `<cib validate-with="${OUR_SCHEMA}"/>`];
  return [...found, `${schema}: ${commandText({ words })}`];
}

/** The same for corosync.conf, with which the release would not start or work as intended. */
export function confObstacles(
  text: string,
  file: string,
  additions: readonly string[] = ADDITIONS,
): string[] {
  const added = (children: readonly ConfNode[], path: string): { line: number; text: string }[] =>
    children.flatMap((child) => {
      if (child.kind === "remark") return [];
      if (child.kind === "section") return added(child.children, `${path}${child.name}.`);
      const uses = withValue(`setting ${path}${child.key}`, child.value);
      const use = uses.find((one) => additions.includes(one));
      return use === undefined ? [] : [{ line: child.line, text: use }];
    });
  const problems = added(parseConf(text).children, "");
  const remedy = "crm corosync edit && crm corosync push";
  return problems.map(({ line, text }) => `${file}:${line}: ${text}: ${remedy}`);
}

/** Returns the obstacles in a CIB and in this host's corosync.conf. */
export async function obstacles(session: Session, root: XmlElement): Promise<readonly string[]> {
  const file = confPath(session.env);
  if (!session.exists(file)) return cibObstacles(root);
  const text = decodeText(await session.readFile(file, inputs.corosyncConf));
  return [...cibObstacles(root), ...confObstacles(text, file)];
}
