/** `role ID RIGHT SPEC …`: what a role can read and write. */
import { attr, element, type XmlElement } from "../../base/xml/node.ts";
import { type ObjectKind, printDescription, takeDescription } from "./kind.ts";
import {
  checkId,
  isModern,
  type ParseContext,
  type PrintContext,
  quoted,
  syntaxError,
  valueWord,
  Words,
} from "./syntax.ts";

const RIGHTS = new Set(["read", "write", "deny"]);

const OBJECT_ATTRS = ["xpath", "reference", "object-type"];

const primitiveOf = (id: string) => `//primitive[@id='${id}']`;
const nvpairNamed = (name: string) => `/nvpair[@name='${name}']`;

/** A short word for a common XPath. */
interface Shortcut {
  readonly word: string;
  readonly path: (args: readonly string[]) => string;
  /** How many arguments it takes. */
  readonly min: number;
  readonly max: number;
}

const shortcuts: readonly Shortcut[] = [
  {
    word: "meta",
    min: 1,
    max: 2,
    path: ([rsc, n]) =>
      `${primitiveOf(rsc ?? "")}/meta_attributes${n === undefined ? "" : nvpairNamed(n)}`,
  },
  {
    word: "params",
    min: 1,
    max: 2,
    path: ([rsc, n]) =>
      `${primitiveOf(rsc ?? "")}/instance_attributes${n === undefined ? "" : nvpairNamed(n)}`,
  },
  {
    word: "utilization",
    min: 1,
    max: 1,
    path: ([rsc]) => `${primitiveOf(rsc ?? "")}/utilization`,
  },
  {
    word: "location",
    min: 1,
    max: 1,
    path: ([rsc]) => `//rsc_location[@id='cli-prefer-${rsc}' and @rsc='${rsc}']`,
  },
  {
    word: "property",
    min: 0,
    max: 1,
    path: ([n]) => `//crm_config/cluster_property_set${n === undefined ? "" : nvpairNamed(n)}`,
  },
  {
    word: "node",
    min: 0,
    max: 1,
    path: ([n]) => `//nodes/node${n === undefined ? "" : `[@uname='${n}']`}`,
  },
  {
    word: "nodeattr",
    min: 0,
    max: 1,
    path: ([n]) => `//nodes/node/instance_attributes${n === undefined ? "" : nvpairNamed(n)}`,
  },
  {
    word: "nodeutil",
    min: 0,
    max: 1,
    path: ([n]) => `//nodes/node/utilization${n === undefined ? "" : `[@uname='${n}']`}`,
  },
  { word: "status", min: 0, max: 0, path: () => "/cib/status" },
  { word: "cib", min: 0, max: 0, path: () => "/cib" },
];

function shortcutPath(word: string): string | undefined {
  const [name, ...args] = word.split(":");
  const shortcut = shortcuts.find((s) => s.word === name);
  if (shortcut === undefined) return undefined;
  return args.length >= shortcut.min && args.length <= shortcut.max
    ? shortcut.path(args)
    : undefined;
}

/** Returns the shortcut for a path, if there is one. The quoted strings in the path are its possible arguments. */
function shortcutWord(path: string): string | undefined {
  const args = [...path.matchAll(/'([^']*)'/g)].map((m) =>
    (m[1] ?? "").replace(/^cli-prefer-/, ""),
  );
  const unique = [...new Set(args)];
  for (const { word, path: make, min, max } of shortcuts) {
    if (unique.length < min || unique.length > max) continue;
    if (make(unique) === path) return [word, ...unique].join(":");
  }
  return undefined;
}

/** Returns the attributes that a specification sets, or undefined if the word is not a specification. */
function parseSpec(word: string, modern: boolean): Readonly<Record<string, string>> | undefined {
  const colon = word.indexOf(":");
  const value = word.slice(colon + 1);
  switch (colon < 0 ? "" : word.slice(0, colon)) {
    case "xpath":
      return { xpath: value };
    case "ref":
      return { [modern ? "reference" : "ref"]: value };
    case "tag":
      return { [modern ? "object-type" : "tag"]: value };
    case "type":
      return modern ? { "object-type": value } : undefined;
    case "attribute":
    case "attr":
      return { attribute: value };
    default: {
      const path = shortcutPath(word);
      return path === undefined ? undefined : { xpath: path };
    }
  }
}

/**
 * Parses one right with its specifications. Older schemas store them in a single element. From 2.0 on there is one element for each
 * object, which also holds the attribute that follows it.
 */
export function parsePermission(
  command: string,
  words: Words,
  context: ParseContext,
): readonly XmlElement[] {
  const rest = words.rest();
  const modern = isModern(context);
  const right = words.next();
  if (!RIGHTS.has(right)) throw syntaxError(command, rest);
  const first = new Map<string, string>();
  if (modern) {
    first.set("kind", right);
    const id = /^([\w.-]+):$/.exec(words.peek() ?? "");
    if (id) {
      first.set("id", id[1] ?? "");
      words.skip();
    }
    const description = takeDescription(words);
    if (description !== undefined) first.set("description", description);
  }
  const all: Map<string, string>[] = [first];
  let specs = 0;
  for (; !words.done && !RIGHTS.has(words.peek() ?? ""); specs++) {
    const spec = parseSpec(words.next(), modern);
    if (spec === undefined) throw syntaxError(command, rest);
    // crmsh 4.4.1 prints an attribute before its object.
    const hasObject = [...(all.at(-1)?.keys() ?? [])].some((name) => OBJECT_ATTRS.includes(name));
    const another = modern && hasObject && !("attribute" in spec);
    if (another) all.push(new Map([["kind", right]]));
    for (const [name, value] of Object.entries(spec)) all.at(-1)?.set(name, value);
  }
  if (specs === 0) throw syntaxError(command, rest);
  return all.map((attrs) => element(modern ? "acl_permission" : right, attrs));
}

/** The order in which crmsh 4.4.1 prints the attributes of a permission. */
const NEWER_ORDER = ["description", "xpath", "reference", "attribute", "object-type"];

export function printPermission(permission: XmlElement, context: PrintContext): string {
  const isNewer = context.layout === "4.4.1";
  const parts = [attr(permission, "kind") ?? permission.name];
  for (const name of isNewer ? NEWER_ORDER : permission.attrs.keys()) {
    const value = attr(permission, name);
    if (value === undefined) continue;
    if (name === "xpath") parts.push(shortcutWord(value) ?? `xpath:${valueWord(value, context)}`);
    else if (name === "ref" || name === "reference") parts.push(`ref:${value}`);
    else if (name === "tag") parts.push(`tag:${value}`);
    else if (name === "object-type") parts.push(`type:${value}`);
    else if (name === "attribute") parts.push(`${isNewer ? "attr" : "attribute"}:${value}`);
    else if (name === "description") parts.push(quoted(name, value, context));
  }
  return parts.join(" ");
}

export const role: ObjectKind = {
  word: "role",
  elements: ["acl_role"],
  section: "acls",
  minWords: 2,
  usage:
    "<role> {read|write|deny} {xpath:<path>|tag:<element>|ref:<id>|<shortcut>} [attribute:<name>] ...",
  parse(all, context) {
    const words = new Words(all);
    const id = checkId(words.next());
    const description = isModern(context) ? takeDescription(words) : undefined;
    const permissions: XmlElement[] = [];
    while (!words.done) permissions.push(...parsePermission("role", words, context));
    if (permissions.length === 0) throw syntaxError("role", all);
    return { element: element("acl_role", { id, description }, permissions) };
  },
  print(el, context) {
    const permissions = el.children.map((one) => printPermission(one, context));
    return [`role ${attr(el, "id")}`, ...printDescription(el, context), ...permissions];
  },
};
