/** Users' text in lines for people. A line break in it must not look like our next line, and nothing in it may control a terminal. */

const NAMES = new Map([
  ["\n", "\\n"],
  ["\r", "\\r"],
  ["\t", "\\t"],
]);

const CONTROLS = /[\p{Cc}\p{Zl}\p{Zp}\u202a-\u202e\u2066-\u2069]/gu;

function escaped(character: string): string {
  const code = character.charCodeAt(0).toString(16);
  const number = code.length > 2 ? `\\u${code.padStart(4, "0")}` : `\\x${code.padStart(2, "0")}`;
  return NAMES.get(character) ?? number;
}

/** Returns a text on one line, with `\n`, `\x1b` and so on in place of its control characters. */
export const visibleText = (text: string): string => text.replace(CONTROLS, escaped);

/** The same for a message that has lines and tabs of its own. */
export const visibleLines = (text: string): string => text.replace(/[^\n\t]+/g, visibleText);

/** The same for XML that has lines of its own. Character references keep its values as they are. */
export const visibleXml = (xml: string): string =>
  xml.replace(CONTROLS, (one) => (one === "\n" ? one : `&#${one.charCodeAt(0)};`));
