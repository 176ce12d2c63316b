/**
 * Splits the input of the shell into commands and words (SHELL.md "Lines and words"): POSIX-like quotes and backslashes, and
 * continuation lines. It does not know any commands.
 *
 * `params ip=1.2.3.4 nic='eth0'` → ["params", "ip=1.2.3.4", "nic=eth0"]
 */
import { CrmError } from "../../base/error.ts";
import type { EditMessage } from "../message.ts";

/** One command: its text and the number of its last physical line, starting at 1. */
export interface SourceLine {
  readonly text: string;
  readonly line: number;
  /** The lines with `#` since the command before. */
  readonly comments: readonly string[];
}

/**
 * Splits a line into words. Single quotes preserve everything. In double quotes a backslash escapes `"` and `\`; outside quotes
 * it escapes any character. `#` is an ordinary character here.
 * @throws CrmError if a quote is not closed
 */
export function splitWords(line: string): readonly string[] {
  const words: string[] = [];
  let word: string | undefined;
  let quote = "";
  for (let i = 0; i < line.length; i++) {
    const c = line.charAt(i);
    if (quote === "'") {
      if (c === "'") quote = "";
      else word += c;
    } else if (quote === '"') {
      const next = line.charAt(i + 1);
      if (c === '"') quote = "";
      else if (c === "\\" && (next === '"' || next === "\\")) {
        word += next;
        i++;
      } else word += c;
    } else if (c === "'" || c === '"') {
      quote = c;
      word ??= "";
    } else if (c === "\\" && i + 1 < line.length) {
      word = (word ?? "") + line.charAt(++i);
    } else if (/\s/.test(c)) {
      if (word !== undefined) words.push(word);
      word = undefined;
    } else word = (word ?? "") + c;
  }
  if (quote !== "") throw new CrmError("No closing quotation");
  if (word !== undefined) words.push(word);
  return words;
}

/**
 * Returns a word of the command line without the quotes around its value. Programs that run crm without a shell, such as Puppet, pass
 * `$id="rsc-options"` with its quotes, since crmsh splits its command line again. It does not do that to words with spaces.
 */
export function unquoted(word: string): string {
  const quoted = /^([^\s"'=]*=)?(["'])([^\s"']*)\2$/.exec(word);
  return quoted === null ? word : `${quoted[1] ?? ""}${quoted[3]}`;
}

/** The result for one physical line: a complete command, nothing to run, or more lines needed. */
export type JoinedLine = { readonly text: string } | "skip" | "more";

/** Joins continuation lines: removes the trailing backslash and appends the next line without its leading spaces. */
export class LineJoiner {
  private pending = "";

  /** True while a command is incomplete because its last line ended in a backslash. */
  get open(): boolean {
    return this.pending !== "";
  }

  /** Discards an incomplete command (Ctrl-C). */
  reset(): void {
    this.pending = "";
  }

  /** Adds the next physical line. Between commands, blank lines and lines that start with `#` are skipped. */
  take(physical: string): JoinedLine {
    // crmsh replaces each tab with four spaces, even in quotes.
    const line = physical.replaceAll("\t", "    ");
    const piece = this.open ? line.trimStart() : line.trim() === "" ? "" : line.trimStart();
    if (!this.open && (piece === "" || piece.startsWith("#"))) return "skip";
    const trimmed = piece.trimEnd();
    if (trimmed.endsWith("\\")) {
      this.pending += trimmed.slice(0, -1);
      return "more";
    }
    const text = this.pending + trimmed;
    this.pending = "";
    return text.trim() === "" ? "skip" : { text };
  }
}

/** Files come from any system. If CR alone did not end a line, the first comment of some would contain all the rest. */
const LINE_END = /\r\n?|\n/;

/** Returns the lines of a text. There is none after the last newline. */
export function physicalLines(text: string): readonly string[] {
  return text.replace(/(\r\n?|\n)$/, "").split(LINE_END);
}

/** Yields the same lines one by one, each with its number and its position: a list of millions takes gigabytes. */
export function* numberedLines(
  text: string,
): Iterable<readonly [text: string, line: number, start: number]> {
  const rest = /[^\r\n]*/y;
  for (let [start, line] = [0, 1]; start < text.length; line++) {
    rest.lastIndex = start;
    rest.test(text);
    const end = rest.lastIndex;
    yield [text.slice(start, end), line, start];
    start = end + (text.startsWith("\r\n", end) ? 2 : 1);
  }
}

const isCommentLine = (line: string): boolean => line.trimStart().startsWith("#");

/** Returns all commands of a text. Like crmsh, it drops an incomplete command at the end. */
export function commandLines(text: string): readonly SourceLine[] {
  const joiner = new LineJoiner();
  const found: SourceLine[] = [];
  // Comments are copied only when a command follows them.
  let [from, to] = [0, 0];
  for (const [physical, line, start] of numberedLines(text)) {
    if (!joiner.open && isCommentLine(physical)) {
      if (from === to) from = start;
      to = start + physical.length;
      continue;
    }
    const joined = joiner.take(physical);
    if (typeof joined !== "object") continue;
    const comments = physicalLines(text.slice(from, to)).filter(isCommentLine);
    found.push({ text: joined.text, line, comments: comments.map((one) => one.trim()) });
    from = to;
  }
  return found;
}

/** Returns the warning for a text whose last command `commandLines` drops, as in a file that was cut off; otherwise nothing. */
export function unfinishedCommand(text: string): readonly EditMessage[] {
  if (!text.trimEnd().endsWith("\\")) return [];
  const joiner = new LineJoiner();
  const lines = physicalLines(text);
  for (const line of lines) joiner.take(line);
  const warning = "the last command is ignored, because its line ends in a backslash";
  return joiner.open
    ? [{ level: "warning", text: warning, line: lines.length, isLeftOut: true }]
    : [];
}
