/** `node [$id=ID] NAME[:TYPE] [attributes …] [utilization …]`. */
import { attr, element } from "../../base/xml/node.ts";
import { type ObjectKind, printDescription, takeDescription } from "./kind.ts";
import { parseSet, printSets, setElements } from "./nvset.ts";
import {
  isModern,
  LanguageError,
  type ParseContext,
  quoted,
  syntaxError,
  Words,
} from "./syntax.ts";

const SECTIONS = new Set(["attributes", "utilization"]);

/** Returns the type to store. "normal" is the default, and newer schemas do not allow it. */
function storedType(type: string | undefined, context: ParseContext): string | undefined {
  if (type === "remote" && !isModern(context)) {
    throw new LanguageError(
      'the schema of this CIB does not support remote nodes; "upgrade force" updates it',
    );
  }
  return type === "normal" ? undefined : type;
}

export const node: ObjectKind = {
  word: "node",
  elements: ["node"],
  section: "nodes",
  minWords: 1,
  usage: "[$id=<id>] <uname>[:<type>] [description=<text>] [attributes ...] [utilization ...]",
  parse(all, context) {
    const words = new Words(all);
    let id: string | undefined;
    const given = /^\$id=(.+)$/.exec(words.peek() ?? "");
    const numbered = isModern(context) ? /^(.+):$/.exec(words.peek() ?? "") : null;
    if (given ?? numbered) {
      id = (given ?? numbered)?.[1];
      words.skip();
    }
    const [uname, type] = words.next().split(":", 2);
    if (uname === undefined || uname === "") throw syntaxError("node", all);
    const description = takeDescription(words);
    const sets = [];
    if (isModern(context) && (words.peek() ?? "").includes("=")) {
      sets.push(parseSet("instance_attributes", words, SECTIONS, context));
    }
    while (!words.done) {
      const rest = words.rest();
      const word = words.next();
      if (!SECTIONS.has(word)) throw syntaxError("node", rest, SECTIONS);
      sets.push(parseSet(setElements[word] ?? word, words, SECTIONS, context));
    }
    return {
      element: element("node", { uname, type: storedType(type, context), id, description }, sets),
    };
  },
  print(el, context) {
    const id = attr(el, "id") ?? "";
    const uname = attr(el, "uname") ?? id;
    const type = attr(el, "type");
    const isNewer = context.layout === "4.4.1";
    const isPlain = type === undefined || type === "normal" || (type === "member" && !isNewer);
    const suffix = isPlain ? "" : `:${type}`;
    const head = id === uname ? "node" : `node ${isNewer ? `${id}:` : quoted("$id", id, context)}`;
    return [
      `${head} ${uname}${suffix}`,
      ...printDescription(el, context),
      ...printSets(el, context, "attributes"),
    ];
  },
};
