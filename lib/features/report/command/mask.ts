/** Replaces secrets with asterisks in texts that leave the host: logs, files of settings, and XML among them. */
import { matchingTexts, typedMatches } from "../../../base/pattern.ts";
import {
  isSecretParameter,
  maskParameter,
  maskText,
  maskValues,
  SECRET_MASK,
  type SecretTest,
} from "../../../base/secrets.ts";
import { XmlError } from "../../../base/xml/error.ts";
import { idOf, type XmlElement } from "../../../base/xml/node.ts";
import { parseXml } from "../../../base/xml/parse.ts";
import { maskElement, type ValueMask } from "../../../base/xml/secrets.ts";
import { openTag } from "../../../base/xml/write.ts";

/** An opening tag with attributes, without its end. */
const TAG = /(<[\w:.-]+(?:\s+[\w:.-]+=(?:"[^"<]*"|'[^'<]*'))+)(?=\s*\/?>)/;
const COMMENT = /<!--([\s\S]*?)-->/;
/** The ring's key can stand in corosync.conf. */
const RING_KEY = /^([ \t]*key[ \t]*[:=][ \t]*)\S+/gm;
/** Only these attributes can repeat a password. In the others, one such as "start" would damage the document. */
const FREE_TEXT = /^(value|description|exit-reason|quorate-cause|options|run-command)$/;

function parsedTag(tag: string): XmlElement | undefined {
  try {
    return parseXml(`${tag}/>`);
  } catch (error) {
    if (error instanceof XmlError) return undefined;
    throw error;
  }
}

/** Returns the test of the rule, with more names. In a key such as `totem.key`, the last part alone can match as well. */
function testWith(patterns: readonly string[]): SecretTest {
  const isNamed = (name: string): boolean =>
    patterns.some(
      (pattern) =>
        typedMatches(pattern, [name], { dialect: "grep", ignoresCase: true }).size > 0 ||
        // `crm report` has Python's syntax, and a secret must not show for that reason.
        matchingTexts(pattern, [name], { dialect: "python", ignoresCase: true }).length > 0,
    );
  return (name, value) =>
    [name, name.slice(name.lastIndexOf(".") + 1)].some(
      (one) => isSecretParameter(one, value) || (one !== "" && isNamed(one)),
    );
}

/**
 * Returns a function that masks all secrets in a text.
 * @param patterns regular expressions for more names whose values are secret
 * @param values secrets to mask wherever they appear
 */
export function masker(
  patterns: readonly string[] = [],
  values: readonly string[] = [],
): (text: string) => string {
  const isSecret = testWith(patterns);
  const isSecretId = (id: string | undefined) => isSecret(id?.split("-").at(-1) ?? "", "?");
  /** Masks a log line about a changed attribute: `…nvpair[@id='fence-passwd']: @value=…`. */
  const path = (line: string) =>
    isSecretId(/.*@id='([^']*)'/.exec(line)?.[1])
      ? line.replace(/((?:@value=|\bvalue=)).*/g, `$1${SECRET_MASK}`)
      : line;
  const plain = (text: string) =>
    maskText(maskValues(text, values).replace(/^.*@id='.*$/gm, path), isSecret).replace(
      RING_KEY,
      `$1${SECRET_MASK}`,
    );
  const tag = (text: string) => {
    const el = parsedTag(text);
    if (el === undefined) return plain(text);
    const mask: ValueMask = (name, value, attribute) => {
      const rest = FREE_TEXT.test(attribute) ? maskValues(value, values) : value;
      // A pair without a name has it at the end of its id.
      return maskParameter(name || (idOf(el).split("-").at(-1) ?? ""), rest, isSecret);
    };
    const masked = maskElement(el, mask);
    return masked === el ? text : openTag(masked);
  };
  /** Masks a change in a patchset, where only the path around the value reveals its name. */
  const change = (block: string) =>
    isSecretId(/@id='([^']*)'\]"/.exec(block)?.[1]) ||
    isSecret(/<nvpair [^>]*\bname="([^"]*)"/.exec(block)?.[1] ?? "", "?")
      ? block.replace(/(<change-attr name="value"[^>]*\svalue=)"[^"]*"/g, `$1"${SECRET_MASK}"`)
      : block;
  // The scheduler's inputs and the copies of all hosts repeat most tags.
  const tags = new Map<string, string>();
  const between = (part: string): string => (/^\/?>\s*$/.test(part) ? part : plain(part));
  const mixed = (text: string) =>
    text
      .split(TAG)
      .map((part, at) => (at % 2 === 0 ? between(part) : tags.getOrInsertComputed(part, tag)))
      .join("");
  // Comments are masked separately, so that a password at the end of one does not swallow the `-->`.
  return (text) =>
    text
      .replace(/<change [\s\S]*?<\/change>/g, change)
      .split(COMMENT)
      .map((part, at) => (at % 2 === 0 ? mixed(part) : `<!--${mixed(part)}-->`))
      .join("");
}
