/** Commands that we suggest to an administrator. They are data, and only `commandText` turns one into a line for the shell. */
import { shellQuote } from "./shell-quote.ts";

/** What the shell itself must read, such as a pipe. It is always a literal of ours, and never holds a user's text. */
export interface ShellSyntax {
  readonly syntax: string;
}

export interface RemedyCommand {
  /** The host on which to run the command; undefined if any will do. */
  readonly on?: string;
  /** The program and its arguments, not quoted. */
  readonly words: readonly (string | ShellSyntax)[];
  /** Lines for its standard input. */
  readonly input?: readonly string[];
  /** It needs the site's data: words in capitals have to be replaced, it opens an editor, or it follows such a command. */
  readonly isTemplate?: boolean;
  /** It changes nothing, and only shows more. */
  readonly isInquiry?: boolean;
  /** It has removed its finding on a copy of the configuration. */
  readonly isTried?: boolean;
  /** When it may be used, and what it can destroy: "only if ...". */
  readonly danger?: string;
  /** `danger` says only when the command helps. */
  readonly isCondition?: boolean;
}

/** A line break would end the line that people copy, and other control characters would reach their terminal. */
function oneWord(text: string): string {
  const parts = text.split(/(\p{Cc})/u).filter((part) => part !== "");
  if (parts.length === 0) return shellQuote(text);
  const byteText = (byte: number): string => `\\${byte.toString(8).padStart(3, "0")}`;
  const escaped = (part: string): string =>
    `$'${Array.from(new TextEncoder().encode(part), byteText).join("")}'`;
  return parts.map((part) => (/\p{Cc}/u.test(part) ? escaped(part) : shellQuote(part))).join("");
}

/** Returns a command as one line that can be pasted into a shell, whatever its words contain. */
export function commandText({ words, input }: RemedyCommand): string {
  const line = words.map((word) => (typeof word === "string" ? oneWord(word) : word.syntax));
  const feed = input === undefined ? [] : ["printf '%s\\n'", ...input.map(oneWord), "|"];
  return [...feed, ...line].join(" ");
}

/** The dangers of what overrides a safeguard of the cluster. No text offers such a step without its danger. */
export const dangers = {
  confirm: (node: string): string =>
    `only if you are sure that ${node} is off: otherwise services can run twice and destroy data`,
  ticket:
    "only if no other site has the ticket: otherwise both sites run the service, and data diverges",
  noFencing: "only without shared data: a node that hangs can then damage it",
  handBack:
    "only when the work is finished, and after crm resource refresh: otherwise a service that was moved by hand can run twice",
  noQuorum:
    "only if you are sure that all other nodes are off, and stay off: otherwise services can run twice and destroy data",
} as const;
