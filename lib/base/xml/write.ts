/**
 * Writes a tree as text, either in the traditional layout (two spaces per level, self-closing tags for empty elements,
 * no declaration) or on one line. Control characters in values are written as references, so that they survive reading.
 *
 * Differs: the installed originals write a newline in a value as the two characters \n, and so lose it.
 */
import { CDATA, COMMENT, type XmlElement } from "./node.ts";

/**
 * Layout: with `indent: true` (default) the traditional one, which ends with a newline; with false one line without.
 */
export interface WriteOptions {
  readonly indent?: boolean;
  /** Number of levels by which everything is indented. */
  readonly level?: number;
  /** On one line: returns the text of an element that the caller writes itself. */
  readonly textOf?: (node: XmlElement) => string | undefined;
}

const SPECIAL_IN_ATTR = /[&<>"\u0000-\u001f\ufffe\uffff]/;
const SPECIAL_IN_TEXT = /[&<>\r\u0000-\u0008\u000b\u000c\u000e-\u001f\ufffe\uffff]/;

/** Replaces characters that no XML document can contain but an agent's output may. */
const REPLACEMENT = "\ufffd";

/** True for characters that XML cannot contain, not even as a reference. */
function isIllegal(code: number): boolean {
  return (
    (code < 32 && code !== 9 && code !== 10 && code !== 13) || code === 0xfffe || code === 0xffff
  );
}

/**
 * Returns a function that escapes a special character. `numeric` makes the reference for characters that have no name.
 */
export function references(numeric: (code: number) => string): (character: string) => string {
  return (character) => {
    switch (character) {
      case "&":
        return "&amp;";
      case "<":
        return "&lt;";
      case ">":
        return "&gt;";
      case '"':
        return "&quot;";
      default: {
        const code = character.charCodeAt(0);
        return isIllegal(code) ? REPLACEMENT : numeric(code);
      }
    }
  };
}

const decimal = references((code) => `&#${code};`);

/** Escapes an attribute value for use in double quotes; `reference` is a function made by `references`. */
export function escapeAttr(value: string, reference = decimal): string {
  return SPECIAL_IN_ATTR.test(value)
    ? value.replace(/[&<>"\u0000-\u001f\ufffe\uffff]/g, reference)
    : value;
}

/** Escapes text between tags. */
export function escapeText(value: string): string {
  return SPECIAL_IN_TEXT.test(value)
    ? value.replace(/[&<>\r\u0000-\u0008\u000b\u000c\u000e-\u001f\ufffe\uffff]/g, decimal)
    : value;
}

/** Returns the opening tag without its end: `<name a="b"`. */
export function openTag(node: XmlElement): string {
  let tag = `<${node.name}`;
  node.attrs.forEach((value, name) => {
    tag += ` ${name}="${escapeAttr(value)}"`;
  });
  return tag;
}

const BLOCK_PARTS = 2048;

/** Joins the parts of a text into blocks as they come: until then, they take several times the memory of their text. */
class Blocks {
  private parts: string[] = [];

  constructor(private readonly take: (block: string) => void) {}

  push(...parts: readonly string[]): void {
    if (this.parts.push(...parts) >= BLOCK_PARTS) this.flush();
  }

  flush(): void {
    this.take(this.parts.join(""));
    this.parts = [];
  }
}

/** Passes on the text of `writeXml` block by block. */
export function writeBlocks(
  node: XmlElement,
  options: WriteOptions,
  take: (block: string) => void,
): void {
  const parts = new Blocks(take);
  if (options.indent === false) writeOneLine(node, parts, options.textOf);
  else writeIndented(node, "  ".repeat(options.level ?? 0), parts);
  parts.flush();
}

/** Returns an element and everything below it as text. */
export function writeXml(node: XmlElement, options: WriteOptions = {}): string {
  const blocks: string[] = [];
  writeBlocks(node, options, (block) => blocks.push(block));
  return blocks.join("");
}

/** Returns a CDATA section. It cannot contain its own end marker, so that is split between two sections. */
function cdata(text: string): string {
  return `<![CDATA[${text.replaceAll("]]>", "]]]]><![CDATA[>")}]]>`;
}

function writeOneLine(node: XmlElement, parts: Blocks, textOf: WriteOptions["textOf"]): void {
  const given = textOf?.(node);
  if (given !== undefined) {
    parts.push(given);
    parts.flush();
    return;
  }
  if (node.name === COMMENT) {
    parts.push("<!--", node.text ?? "", "-->");
    return;
  }
  if (node.name === CDATA) {
    parts.push(cdata(node.text ?? ""));
    return;
  }
  if (node.children.length === 0 && node.text === undefined) {
    parts.push(openTag(node), "/>");
    return;
  }
  parts.push(openTag(node), ">");
  if (node.text !== undefined) parts.push(escapeText(node.text));
  for (const child of node.children) writeOneLine(child, parts, textOf);
  parts.push("</", node.name, ">");
}

function writeIndented(node: XmlElement, margin: string, parts: Blocks): void {
  if (node.name === COMMENT) {
    parts.push(margin, "<!--", node.text ?? "", "-->\n");
    return;
  }
  if (node.children.length === 0) {
    if (node.text === undefined) parts.push(margin, openTag(node), "/>\n");
    else parts.push(margin, openTag(node), ">", escapeText(node.text), "</", node.name, ">\n");
    return;
  }
  const [only] = node.children;
  if (only?.name === CDATA) {
    parts.push(margin, openTag(node), ">", cdata(only.text ?? ""), "</", node.name, ">\n");
    return;
  }
  parts.push(margin, openTag(node), ">");
  if (node.text !== undefined) parts.push(escapeText(node.text));
  parts.push("\n");
  for (const child of node.children) writeIndented(child, `${margin}  `, parts);
  parts.push(margin, "</", node.name, ">\n");
}
