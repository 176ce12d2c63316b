/** `primitive ID AGENT|@TEMPLATE …` and `rsc_template ID AGENT …`: agent, sets and operations. */
import { isSecretName } from "../../base/secrets.ts";
import { attr, childrenOf, element, idOf, type XmlElement } from "../../base/xml/node.ts";
import { resourceMeta } from "../../pacemaker/cib/meta.ts";
import { type ObjectKind, printDescription, takeDescription } from "./kind.ts";
import {
  parseNvpair,
  parseSet,
  printPairs,
  printSet,
  refuseComment,
  refuseMistyped,
  setElements,
  setWord,
} from "./nvset.ts";
import {
  checkId,
  type Draft,
  type DraftWarning,
  isModern,
  LanguageError,
  type ParseContext,
  type PrintContext,
  quoted,
  syntaxError,
  Words,
} from "./syntax.ts";

const SECTIONS = new Set(["params", "meta", "utilization", "operations", "op"]);
const OP_STOPS = new Set([...SECTIONS, "op_params", "op_meta"]);

const OP_NAMES = /^(start|stop|monitor|promote|demote|notify|reload|migrate_to|migrate_from)$/;
const DURATION = /^\d+(ms|s|m|min|h)?$/;
const TIME_UNIT = /^(ms|msec|s|sec|seconds?|m|min|minutes?|h|hr|hours?)$/;

/** Attributes of `<op>`. Any other name becomes an instance attribute of the operation. */
export const OP_ATTRIBUTES: readonly string[] = [
  "interval",
  "timeout",
  "role",
  "on-fail",
  "enabled",
  "start-delay",
  "interval-origin",
  "record-pending",
  "requires",
  "description",
  "id",
];

/** True for attributes of `<op>` in this schema. From 3.0 on, operations have no `requires`. */
function isOperationAttribute(name: string, { schema }: { readonly schema: number }): boolean {
  return OP_ATTRIBUTES.includes(name) && !(name === "requires" && schema >= 300);
}

/** Returns the class of an agent that was typed without one. */
export function impliedClass(type: string): string {
  return type.startsWith("fence_") ? "stonith" : "ocf";
}

/** Returns the provider of an agent that was typed without one, from those that have it. */
function usualProvider(found: readonly string[]): string | undefined {
  return found.length === 1
    ? found[0]
    : ["heartbeat", "pacemaker"].find((one) => found.includes(one));
}

/** For a whole text, which can come from another host: an agent that is missing here is one of heartbeat, as for crmsh. */
export function orHeartbeat(providersOf: ParseContext["providersOf"]): ParseContext["providersOf"] {
  return (type) => {
    const found = providersOf(type);
    return found.length === 0 ? ["heartbeat"] : found;
  };
}

/**
 * Parses `ocf:heartbeat:IPaddr` into class, provider and type. The default class is ocf, or stonith for `fence_*`. The provider can
 * be omitted if only one has the agent. With newer schemas, as in newer crmsh, heartbeat or else pacemaker is the default.
 */
function parseAgent(
  word: string,
  rest: readonly string[],
  context: ParseContext,
): Map<string, string> {
  // Older status lines show agents as ocf::heartbeat:IPaddr and lsb::nginx, and people copy that.
  const parts = word.replace(/^(\w+)::/, "$1:").split(":");
  const type = parts.at(-1) ?? "";
  const standard = parts.length > 1 ? (parts[0] ?? "") : impliedClass(type);
  if (type === "" || standard === "" || parts.length > 3) throw syntaxError("primitive", rest);
  if (standard !== "ocf") {
    if (parts.length > 2) throw syntaxError("primitive", rest);
    return new Map([
      ["class", standard],
      ["type", type],
    ]);
  }
  let provider = parts.length === 3 ? parts[1] : undefined;
  if (provider === undefined) {
    const found = context.providersOf(type);
    provider = isModern(context) ? usualProvider(found) : found.length === 1 ? found[0] : undefined;
    if (provider === undefined) {
      const which = found.length > 1 ? ` (one of ${found.join(", ")})` : "";
      throw new LanguageError(
        `provider could not be determined for ${word}${which}`,
        `syntax in primitive: ${rest.join(" ")}`,
      );
    }
  }
  return new Map([
    ["class", standard],
    ["provider", provider],
    ["type", type],
  ]);
}

function parseResource(
  name: string,
  keyword: string,
  all: readonly string[],
  context: ParseContext,
): Draft {
  const words = new Words(all);
  const attrs = new Map([["id", checkId(takeId(words, context))]]);
  const rest = words.rest();
  const agent = words.next();
  if (agent === "") throw syntaxError(keyword, all);
  if (agent.startsWith("@") && name === "primitive") attrs.set("template", agent.slice(1));
  else for (const [key, value] of parseAgent(agent, rest, context)) attrs.set(key, value);
  const description = takeDescription(words);
  if (description !== undefined) attrs.set("description", description);
  const children: XmlElement[] = [];
  const strays: StrayWord[] = [];
  let operations: XmlElement | undefined;
  const implied = isModern(context) && !words.done && !OP_STOPS.has(words.peek() ?? "");
  if (implied) children.push(parseSet("instance_attributes", words, SECTIONS, context));
  while (!words.done) {
    const left = words.rest();
    const word = words.next();
    if (!SECTIONS.has(word)) throw syntaxError(keyword, left, SECTIONS);
    if (word === "op" || word === "operations") {
      const before = operations;
      operations ??= element("operations");
      if (word === "op")
        operations = addOperation(operations, words, keyword, left, context, strays);
      else operations = withOperationsId(operations, words, keyword, left, context);
      if (before === undefined) children.push(operations);
      else children[children.indexOf(before)] = operations;
    } else children.push(parseSet(setElements[word] ?? word, words, SECTIONS, context));
  }
  const warnings = strayWarnings(attrs.get("id") ?? "", strays);
  return { element: element(name, attrs, children), ...(warnings.length > 0 && { warnings }) };
}

/** A word in an operation that is neither NAME=VALUE nor a keyword. */
interface StrayWord {
  readonly operation: string;
  readonly word: string;
}

/** The words are not repeated, since one can be a password. */
function strayWarnings(id: string, strays: readonly StrayWord[]): readonly DraftWarning[] {
  return [...Map.groupBy(strays, ({ operation }) => operation)].map(([operation, [first]]) => ({
    text: `${id}: op ${operation} has words that are not NAME=VALUE; they are stored as parameters of the operation, which is rarely meant`,
    word: first?.word ?? "",
  }));
}

/** Returns `--password=WORD` for `--password WORD`. Only values are masked, so as a name, the password would be shown to everybody. */
function withSecret(name: string, words: Words): string {
  const hasValue = !words.done && !OP_STOPS.has(words.peek() ?? "");
  return hasValue && isSecretName(name) ? `${name}=${words.next()}` : name;
}

/** Returns what is wrong with a stray word that would cost a setting, an operation or the next statement. It repeats no possible password. */
function lossBy(word: string, words: Words, context: ParseContext): string | undefined {
  if (isOperationAttribute(word, context)) return `${word} needs a value, as in ${word}=VALUE`;
  if (words.peek()?.startsWith("=")) return "write NAME=VALUE without spaces";
  if (OP_NAMES.test(word)) return `${word} needs an op of its own, as in op ${word}`;
  if (TIME_UNIT.test(word) && /=\d+$/.test(words.peek(-2) ?? ""))
    return `write the unit ${word} directly after its number`;
  if (words.peek(-2)?.startsWith("-")) return undefined;
  if (DURATION.test(word)) return "a time needs a name, as in timeout=20s";
  if (resourceMeta.some(({ name }) => name === word))
    return `${word} is a meta attribute, as in meta ${word}=VALUE`;
  return context.isStatement([word, ...words.rest()])
    ? `${word} begins a new statement; remove the backslash before it`
    : undefined;
}

/** An operation would silently lack the setting that was meant, and a monitor would never run. @throws LanguageError */
function refuseMeant(
  operation: string,
  word: string,
  words: Words,
  attrs: ReadonlyMap<string, string>,
  context: ParseContext,
): void {
  const isInterval = isModern(context)
    ? !attrs.has("interval") && DURATION.test(word)
    : !/^[\w.-]+$/.test(word);
  if (isInterval)
    throw new LanguageError(`operation ${operation}: ${word} needs a name, as in interval=${word}`);
  if (!isModern(context)) return;
  const loss = lossBy(word, words, context);
  if (loss !== undefined) throw new LanguageError(`operation ${operation}: ${loss}`);
  refuseMistyped(word, OP_STOPS);
}

/** Reads the id of an object. The newer grammar also accepts `id=ID`. */
function takeId(words: Words, context: ParseContext): string {
  const word = words.next();
  return isModern(context) && word.startsWith("id=") ? word.slice(3) : word;
}

function withOperationsId(
  operations: XmlElement,
  words: Words,
  keyword: string,
  left: readonly string[],
  context: ParseContext,
): XmlElement {
  const given = /^\$(id|id-ref)=(.+)$/.exec(words.next());
  if (!given) throw syntaxError(keyword, left);
  const value = given[2] ?? "";
  const set = given[1] === "id" ? value : context.resolveSet("operations", value);
  return element("operations", { [given[1] ?? ""]: set }, operations.children);
}

function addOperation(
  operations: XmlElement,
  words: Words,
  keyword: string,
  left: readonly string[],
  context: ParseContext,
  strays: StrayWord[],
): XmlElement {
  const name = words.next();
  if (name === "" || name.includes("=")) throw syntaxError(keyword, left);
  const attrs = new Map([["name", name]]);
  const pairs: XmlElement[] = [];
  const sets: XmlElement[] = [];
  const modern = isModern(context);
  while (!words.done && !SECTIONS.has(words.peek() ?? "")) {
    const word = words.next();
    if (modern && (word === "op_params" || word === "op_meta")) {
      sets.push(parseSet(setElements[word] ?? word, words, OP_STOPS, context));
      continue;
    }
    const eq = word.indexOf("=");
    const key = eq < 0 ? word : word.slice(0, eq);
    refuseComment(word);
    // crmsh takes a plain word for a parameter of the operation that has no value.
    if (eq < 0) {
      refuseMeant(name, word, words, attrs, context);
      if (modern) strays.push({ operation: name, word });
    }
    if (modern && key === "$id") attrs.set("id", word.slice(eq + 1));
    else if (eq >= 0 && isOperationAttribute(key, context)) attrs.set(key, word.slice(eq + 1));
    else pairs.push(parseNvpair(modern && eq < 0 ? withSecret(word, words) : word));
  }
  if (!attrs.has("interval")) attrs.set("interval", "0");
  if (pairs.length > 0) sets.unshift(element("instance_attributes", {}, pairs));
  const op = element("op", attrs, sets);
  return element("operations", operations.attrs, [...operations.children, op]);
}

/** Returns whether the pairs of an operation's set would be read as that set if they followed its attributes. */
function fitsInline(set: XmlElement, context: PrintContext): boolean {
  const isPlain = (pair: XmlElement): boolean =>
    pair.attrs.has("value") &&
    !context.referenced.has(idOf(pair)) &&
    !isOperationAttribute(attr(pair, "name") ?? "", context);
  const isBare = set.attrs.size === 1 && !context.referenced.has(idOf(set));
  return set.name === "instance_attributes" && isBare && set.children.every(isPlain);
}

/** Returns the lines of an operation, such as `op monitor interval="10s" timeout="20s" OCF_CHECK_LEVEL="10"`. */
function printOperation(op: XmlElement, context: PrintContext): readonly string[] {
  const parts = ["op", attr(op, "name") ?? ""];
  for (const [name, value] of op.attrs) {
    if (name !== "name" && name !== "id") parts.push(quoted(name, value, context));
  }
  const sets = op.children.map((set) =>
    printSet(set.name === "meta_attributes" ? "op_meta" : "op_params", set, context),
  );
  // crmsh 4.4.1 prints the description twice.
  if (context.layout === "4.4.1")
    return [parts.join(" "), ...printDescription(op, context), ...sets];
  const [first] = op.children;
  const isInline = first !== undefined && (fitsInline(first, context) || !isModern(context));
  const inline = isInline ? printPairs(first, context) : [];
  return [[...parts, ...inline, ...sets.slice(isInline ? 1 : 0)].join(" ")];
}

function printOperations(operations: XmlElement, context: PrintContext): readonly string[] {
  const lines: string[] = [];
  const id = attr(operations, "id");
  const reference = attr(operations, "id-ref");
  // crmsh prints two spaces before $id-ref.
  if (reference !== undefined) lines.push(`operations  ${quoted("$id-ref", reference, context)}`);
  else if (id !== undefined) lines.push(`operations ${quoted("$id", id, context)}`);
  return [...lines, ...childrenOf(operations, "op").flatMap((op) => printOperation(op, context))];
}

/** crmsh 4.4.1 leaves out `ocf:heartbeat:`. That stays here if this host would take the short name for another agent. */
function agentWord(el: XmlElement, { layout, providersOf }: PrintContext): string {
  const template = attr(el, "template");
  if (template !== undefined) return `@${template}`;
  const type = attr(el, "type") ?? "";
  const whole = [attr(el, "class"), attr(el, "provider"), type]
    .filter((p) => p !== undefined)
    .join(":");
  if (layout !== "4.4.1" || whole !== `${impliedClass(type)}:heartbeat:${type}`) return whole;
  return usualProvider(providersOf(type)) === "heartbeat" ? type : whole;
}

function printResource(keyword: string, el: XmlElement, context: PrintContext): readonly string[] {
  const lines = [
    `${keyword} ${attr(el, "id")} ${agentWord(el, context)}`,
    ...printDescription(el, context),
  ];
  for (const child of el.children) {
    const word = setWord(child.name);
    if (child.name === "operations") lines.push(...printOperations(child, context));
    else if (word !== undefined) lines.push(printSet(word, child, context));
  }
  return lines;
}

const SECTIONS_USAGE =
  "[description=<text>] [params ...] [meta ...] [utilization ...] [operations ...] [op <name> ...]";

export const primitive: ObjectKind = {
  word: "primitive",
  elements: ["primitive"],
  section: "resources",
  minWords: 2,
  usage: `<rsc> {[<class>:[<provider>:]]<type>|@<template>} ${SECTIONS_USAGE}`,
  parse: (words, context) => parseResource("primitive", "primitive", words, context),
  print: (el, context) => printResource("primitive", el, context),
};

export const template: ObjectKind = {
  word: "rsc_template",
  elements: ["template"],
  section: "resources",
  minWords: 2,
  usage: `<name> [<class>:[<provider>:]]<type> ${SECTIONS_USAGE}`,
  parse: (words, context) => parseResource("template", "rsc_template", words, context),
  print: (el, context) => printResource("rsc_template", el, context),
};
