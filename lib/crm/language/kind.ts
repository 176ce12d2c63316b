/** The interface of all kinds of configuration objects: their section, how they are parsed and how they are printed. */
import type { XmlElement } from "../../base/xml/node.ts";
import { type Draft, type ParseContext, type PrintContext, quoted } from "./syntax.ts";

/** The sections of `<configuration>`. */
export type SectionName =
  | "crm_config"
  | "nodes"
  | "resources"
  | "constraints"
  | "rsc_defaults"
  | "op_defaults"
  | "fencing-topology"
  | "acls"
  | "tags"
  | "alerts";

export interface ObjectKind {
  /** The keyword, which is also the type in messages and in `show type:`. */
  readonly word: string;
  readonly aliases?: readonly string[];
  readonly elements: readonly string[];
  readonly section: SectionName;
  /** Minimum number of words after the keyword; with fewer, the usage is printed. */
  readonly minWords: number;
  /** The part of the usage after the keyword. */
  readonly usage: string;
  /** The first schema version that has this kind, unless all have it. */
  readonly since?: number;
  /** Parses the words after the keyword. @throws LanguageError */
  parse(words: readonly string[], context: ParseContext): Draft;
  /** Returns the object as lines without continuation characters; the first one starts with the keyword. */
  print(element: XmlElement, context: PrintContext): readonly string[];
}

/** Reads the `description=` before the sections of an object, if there is one. */
export function takeDescription(words: {
  peek(): string | undefined;
  skip(): void;
}): string | undefined {
  const word = words.peek();
  if (word === undefined || !word.startsWith("description=")) return undefined;
  words.skip();
  return word.slice("description=".length);
}

/** Returns the line for the description, if there is one. */
export function printDescription(element: XmlElement, context: PrintContext): readonly string[] {
  const text = element.attrs.get("description");
  return text === undefined ? [] : [quoted("description", text, context)];
}
