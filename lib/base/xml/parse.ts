/**
 * Parses text into a tree; the only file that knows about the parsers. Bun.XML does the parsing (it is strict and fast,
 * and keeps the order); the validator of fast-xml-parser finds line and column if a document is rejected.
 *
 * Accepts documents of at most limits.xmlDocumentBytes and limits.xmlDepth levels, without a
 * document type (so there are no entity declarations and no external entities). Whether a document is a valid CIB is
 * decided by lib/pacemaker/cib/validate.ts.
 */

import { XMLValidator } from "fast-xml-parser";
import { messageOf } from "../error.ts";
import { limits } from "../limits.ts";
import { xmlText } from "./encoding.ts";
import { XmlError } from "./error.ts";
import { COMMENT, element, type XmlElement } from "./node.ts";

interface BunXmlNode {
  readonly name: string;
  readonly attributes: Readonly<Record<string, string>>;
  readonly children: readonly (BunXmlNode | BunXmlComment | BunXmlInstruction | string)[];
}

interface BunXmlComment {
  readonly comment: string;
}

interface BunXmlInstruction {
  readonly target: string;
  readonly data: string;
}

/** Options of parseXml. */
export interface ParseOptions {
  /** Keep comments as elements with the name COMMENT. */
  readonly comments?: boolean;
  /** Largest size that is accepted; default limits.xmlDocumentBytes. */
  readonly maxBytes?: number;
}

const NO_CHILDREN: readonly XmlElement[] = Object.freeze([]);
const NO_ATTRS: ReadonlyMap<string, string> = new Map();

/**
 * Parses a document. `what` is its name in errors ("cib.xml", "the input string").
 * @throws XmlError (a CrmError, exit code 78) with line and column if known.
 */
export function parseXml(text: string, what = "XML", options: ParseOptions = {}): XmlElement {
  refuseSize(text.length, what, options);
  refuseDocumentType(text, what);
  return convert(strictParse(text, what), 1, what, options.comments === true);
}

/** Like parseXml, for the bytes of a file in any encoding that encoding.ts knows. The default of `maxBytes` is limits.xmlFileBytes. */
export function parseXmlBytes(
  data: Uint8Array,
  what = "XML",
  options: ParseOptions = {},
): XmlElement {
  const forFile = { maxBytes: limits.xmlFileBytes, ...options };
  refuseSize(data.length, what, forFile);
  return parseXml(xmlText(data, what), what, forFile);
}

function refuseSize(size: number, what: string, options: ParseOptions): void {
  const most = options.maxBytes ?? limits.xmlDocumentBytes;
  if (size > most) throw new XmlError(what, `larger than the limit of ${most} bytes`);
}

/**
 * The last short texts and what the parser has made of them. A manager parses its own messages again when they are delivered, and in the
 * simulator all managers parse the same ones.
 */
const parsed = new Map<string, BunXmlNode>();
const MOST_PARSED = 16;
const LONGEST_PARSED = 16 * 1024;

function strictParse(text: string, what: string): BunXmlNode {
  const known = parsed.get(text);
  if (known !== undefined) return known;
  try {
    const node = Bun.XML.parse(text, { compact: false }) as BunXmlNode;
    if (text.length > LONGEST_PARSED) return node;
    parsed.set(text, node);
    const [oldest = text] = parsed.keys();
    if (parsed.size > MOST_PARSED) parsed.delete(oldest);
    return node;
  } catch (error) {
    if (error instanceof RangeError) throw tooDeep(what);
    throw located(text, what, messageOf(error));
  }
}

/** Combines the parser's reason with the position that the validator finds. */
function located(text: string, what: string, message: string): XmlError {
  const reason = message.replace(/^XML Parse error: /, "");
  const verdict = XMLValidator.validate(text);
  if (verdict !== true) {
    const { line, col, msg } = verdict.err;
    // The validator gives the same reason, often with more detail.
    return new XmlError(what, msg === "" ? reason : msg, line, col);
  }
  return new XmlError(what, reason);
}

function tooDeep(what: string): XmlError {
  return new XmlError(what, `elements are nested deeper than ${limits.xmlDepth} levels`);
}

/** Rejects a document type, in which entities would be declared. It can only be before the root element. */
function refuseDocumentType(text: string, what: string): void {
  let at = 0;
  for (;;) {
    at = text.indexOf("<", at);
    if (at < 0) return;
    if (text.startsWith("<!--", at)) at = text.indexOf("-->", at);
    else if (text.startsWith("<?", at)) at = text.indexOf("?>", at);
    else break;
    if (at < 0) return;
  }
  if (text.startsWith("<!", at)) {
    const line = text.slice(0, at).split("\n").length;
    const column = at - text.lastIndexOf("\n", at);
    throw new XmlError(
      what,
      "document types and entity declarations are not allowed",
      line,
      column,
    );
  }
}

function convert(node: BunXmlNode, depth: number, what: string, comments: boolean): XmlElement {
  if (depth > limits.xmlDepth) throw tooDeep(what);
  const { attributes: attrs, children: content } = node;
  if (content.length === 0) return element(node.name, attrs, NO_CHILDREN);
  const children: XmlElement[] = [];
  let text: string | undefined;
  for (const part of content) {
    if (typeof part === "string") {
      if (!isBlank(part)) text = (text ?? "") + part;
    } else if ("name" in part) {
      children.push(convert(part, depth + 1, what, comments));
    } else if (comments && "comment" in part) {
      children.push(element(COMMENT, NO_ATTRS, NO_CHILDREN, part.comment));
    }
  }
  return element(node.name, attrs, children.length === 0 ? NO_CHILDREN : children, text);
}

/** True if there is only white space, which is a document's indentation and not content. */
function isBlank(text: string): boolean {
  for (let i = 0; i < text.length; i++) if (text.charCodeAt(i) > 32) return false;
  return true;
}
