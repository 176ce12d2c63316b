/**
 * Built-in agents quote what a hook, a check or a server has printed, in exit reasons and node
 * attributes. Root has read that, so only administrators get it (lib/pacemaker/cib/causes.ts). The
 * words before the quotation mark it: they are those of all releases, and must not change.
 */

import { maskText } from "./secrets.ts";
import { visibleText } from "./visible-text.ts";

const COLOUR = /(?!\s)\p{Cc}\[[\d;]*[A-Za-z]/gu;
const OUTPUT = /(?<= exited with \d{1,3}): .*/s;

export const withoutColours = (output: string): string => output.replace(COLOUR, "");

/** Returns a line of output with nothing that XML forbids, or that controls a terminal. */
export const storableLine = (line: string): string =>
  visibleText(line.toWellFormed().replace(/[\ufffe\uffff]/g, "\ufffd"));

/** Returns the sentence for a program that has failed, with its first line. Nothing may follow it. */
export function exitText(program: string, exit: number, output: string): string {
  const [first = ""] = withoutColours(output).trim().split("\n", 1);
  const line = storableLine(maskText(first).replace(/\s+/g, " ").trim());
  return `${program} has exited with ${exit}${line && `: ${line}`}`;
}

/** Returns a text as those who are no administrators see it. */
export const withoutOutput = (text: string): string => text.replace(OUTPUT, "");
