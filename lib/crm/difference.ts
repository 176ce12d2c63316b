/** The difference between two configurations in crm syntax: each object that has changed, with its lines marked by + and -. */
import { sameXml } from "../base/xml/diff.ts";
import type { XmlElement } from "../base/xml/node.ts";
import { printContext } from "./edit.ts";
import { showObject } from "./language/show.ts";
import type { PrintContext } from "./language/syntax.ts";
import { type ConfigObject, listObjects, orderObjects, uniqueName } from "./objects.ts";

/** Returns the objects by their unique names, in the order of `show`. */
function objectsOf(root: XmlElement): ReadonlyMap<string, ConfigObject> {
  return new Map(
    orderObjects(listObjects(root), true).map((object) => [
      `${object.kind.section} ${uniqueName(object)}`,
      object,
    ]),
  );
}

const contextKey = (context: PrintContext): string =>
  JSON.stringify({ ...context, referenced: [...context.referenced].sort() });

/** The backslash only says whether another line follows. */
const withoutBackslash = (line: string) => line.replace(/ \\$/, "");

/** A part of two texts: only in the first ("-"), only in the second ("+"), or in both. */
interface Part {
  readonly mark: " " | "-" | "+";
  readonly text: string;
}

/** The work grows with the square of the number of parts that differ. Beyond this, the whole text counts as replaced. */
const MOST_EDITS = 5000;

/** Compares two sequences, so that as much as possible is the same. @param keyOf returns what counts of a part */
function compareParts(
  old: readonly string[],
  now: readonly string[],
  keyOf = (text: string): string => text,
): readonly Part[] {
  const runs = Bun.diff.arrays(old.map(keyOf), now.map(keyOf), { maxEditLength: MOST_EDITS }) ?? [
    { removed: true, added: false, count: old.length },
    { removed: false, added: true, count: now.length },
  ];
  let [i, j] = [0, 0];
  return runs.flatMap(({ added, removed, count }) => {
    if (!added) i += count;
    if (!removed) j += count;
    const mark = removed ? "-" : added ? "+" : " ";
    const texts = removed ? old.slice(i - count, i) : now.slice(j - count, j);
    return texts.map((text): Part => ({ mark, text }));
  });
}

const linesOf = (text: string | undefined) => text?.trimEnd().split("\n") ?? [];

/** Returns the lines of both texts. Those that only the first has begin with "-", those that only the second has with "+". */
export function lineDifference(
  before: string | undefined,
  after: string | undefined,
): readonly string[] {
  const parts = compareParts(linesOf(before), linesOf(after), withoutBackslash);
  return parts.map(({ mark, text }) => mark + text);
}

const brackets = { " ": ["", ""], "-": ["[-", "-]"], "+": ["{+", "+}"] } as const;

/** Returns both texts as one, with the words that differ in brackets. */
function markedWords(before: string, after: string): string {
  const wordsOf = (text: string) => text.split(/(\s+|=)/).filter((word) => word !== "");
  const parts = compareParts(wordsOf(before), wordsOf(after));
  const marked = parts.map(({ mark, text }, i) => {
    const [opening, closing] = brackets[mark];
    const isFirst = parts[i - 1]?.mark !== mark;
    const isLast = parts[i + 1]?.mark !== mark;
    return `${isFirst ? opening : ""}${text}${isLast ? closing : ""}`;
  });
  return marked.join("");
}

/** Marks the words that differ, in lines that are marked by `lineDifference`: `port=[-"80"-]{+"8080"+}`. */
export function wordDifference(lines: readonly string[]): readonly string[] {
  const changedLines = /^-.*(?:\n-.*)*(?:\n\+.*)*|^\+.*(?:\n\+.*)*/gm;
  const text = lines.join("\n").replace(changedLines, (block) => {
    const some = block.split("\n");
    const [old, now] = ["-", "+"].map((mark) =>
      some.flatMap((line) => (line.startsWith(mark) ? line.slice(1) : [])).join("\n"),
    );
    return ` ${markedWords(old ?? "", now ?? "").replaceAll("\n", "\n ")}`;
  });
  return text.split("\n");
}

/** Returns the lines of all objects that differ; none if both configurations are the same. */
export function configurationDifference(from: XmlElement, to: XmlElement): readonly string[] {
  const [old, now] = [objectsOf(from), objectsOf(to)];
  const [oldContext, context] = [printContext(from), printContext(to)];
  const isPrintedAlike = contextKey(oldContext) === contextKey(context);
  return [...new Set([...old.keys(), ...now.keys()])].flatMap((name) => {
    const [was, is] = [old.get(name), now.get(name)];
    // An object is parsed again to print it, and most objects of a change stay as they are.
    if (isPrintedAlike && was && is && sameXml(was.element, is.element)) return [];
    const before = was && showObject(was.element, was.kind, oldContext).text;
    const after = is && showObject(is.element, is.kind, context).text;
    return before === after ? [] : lineDifference(before, after);
  });
}
