/** Turns keepalived's scripts, and what else it can track, into shell commands. */
import { shellQuote } from "../../base/shell-quote.ts";
import { type KeepalivedEntry, wordsOfLine } from "./blocks.ts";
import type { ImportRemarks } from "./remarks.ts";

/** What can make a host unfit, or change its priority. */
export interface TrackedCheck {
  readonly entry: KeepalivedEntry;
  readonly name: string;
  readonly script: string;
  readonly intervalS: number;
  readonly timeoutS?: number | undefined;
  readonly fall?: number | undefined;
  readonly rise?: number | undefined;
  readonly weight: number;
  readonly isReversed: boolean;
}

export const entriesOf = (block: Pick<KeepalivedEntry, "entries">, keyword: RegExp | string) =>
  block.entries.filter(({ words: [word = ""] }) =>
    typeof keyword === "string" ? word === keyword : keyword.test(word),
  );

/** Returns the words after a keyword. Of several such lines, the last counts. */
export const valuesOf = (block: KeepalivedEntry, keyword: string): readonly string[] | undefined =>
  entriesOf(block, keyword).at(-1)?.words.slice(1);

/** Returns the whole number after a keyword in a line; undefined if keepalived takes the default. */
export function numberIn(
  entry: KeepalivedEntry | undefined,
  keyword: string,
  [least, most]: readonly [number, number],
  remarks: ImportRemarks,
): number | undefined {
  const at = entry?.words.indexOf(keyword) ?? -1;
  if (entry === undefined || at < 0) return undefined;
  const word = entry.words[at + 1] ?? "";
  const isWhole = /^[+-]?\d+$/.test(word);
  if (/^(interval|timeout)$/.test(keyword) && /^\d*\.\d+$/.test(word)) {
    const seconds = Math.max(1, Math.ceil(Number(word)));
    remarks.add(entry, `${keyword} ${word} is rounded up to ${seconds} s`);
    return seconds;
  }
  // Elsewhere, keepalived ignores what follows the digits.
  const read = isWhole || keyword !== "priority" ? Number.parseInt(word, 10) : Number.NaN;
  const number = read >= least && read <= most ? read : undefined;
  if (!isWhole || number === undefined) {
    remarks.add(
      entry,
      `${keyword} ${word} counts as ${number ?? "the default"}, as in keepalived`,
      "same",
    );
  }
  return number;
}

/** A configuration cannot hold control characters, so printf makes them. The dot saves a final line feed. */
function shellLine(words: readonly string[]): string {
  const octal = (one: string): string => `\\${one.charCodeAt(0).toString(8).padStart(3, "0")}`;
  const isPlain = (word: string): boolean => !/\p{Cc}/u.test(word);
  const made = words.map((word, at) =>
    isPlain(word)
      ? ""
      : `w${at}=$(printf ${shellQuote(`${word.replace(/[\p{Cc}\\%]|^-/gu, octal)}.`)}); `,
  );
  return (
    made.join("") +
    words.map((word, at) => (isPlain(word) ? shellQuote(word) : `"\${w${at}%.}"`)).join(" ")
  );
}

/** Returns whether a command has an operator or a substitution outside quotes. A `&` within a word is usual in URLs, and a `|` in the pattern of pgrep. */
const needsShell = (text: string): boolean =>
  /[|;<>`]|&&|\$\(|(^|\s)[&$]/.test(
    text.replace(/\\.|'[^']*'|"[^"]*"/g, "_").replace(/^(\S*pgrep(?: -\S+)* )\w[\w|.-]*$/, "$1"),
  );

/** keepalived runs no shell: it only splits the text into words. */
export function commandOf(
  entry: KeepalivedEntry,
  [user, group]: readonly string[],
  remarks: ImportRemarks,
  ...more: readonly string[]
): string {
  const text = entry.words[1] ?? "";
  const isRedirection = /^\s*<\/dev\/tcp\//.test(text);
  const words = isRedirection ? ["sh", "-c", text] : wordsOfLine(text);
  if (!isRedirection && needsShell(text)) {
    const isCheck = entry.words[0] === "script";
    const effect = isCheck ? ", so the check may never succeed" : "";
    remarks.add(
      entry,
      `${text}: as in keepalived, no shell reads this${effect}; use /bin/sh -c '...'`,
      isCheck ? "act" : "same",
    );
  }
  if (user === undefined) remarks.add(entry, "this runs as root, never as keepalived_script");
  const isRoot = user === undefined || user === "root";
  const as = isRoot ? [] : ["runuser", "-u", user, ...(group ? ["-g", group] : []), "--"];
  return shellLine([...as, ...words, ...more]);
}

export function linkCheck(entry: KeepalivedEntry, name: string): TrackedCheck {
  const script = `ip link show dev ${shellQuote(name)} | grep -q LOWER_UP`;
  return { entry, name: `${name}-link`, script, intervalS: 1, weight: 0, isReversed: false };
}

/** Reads a vrrp_script, vrrp_track_process or track_file; undefined if it checks nothing. */
export function checkOf(
  block: KeepalivedEntry,
  user: readonly string[],
  remarks: ImportRemarks,
): TrackedCheck | undefined {
  const number = (keyword: string, least = 1): number | undefined =>
    numberIn(entriesOf(block, keyword).at(-1), keyword, [least, 2 ** 31], remarks);
  const entry = entriesOf(block, /^(script|process|file)$/).at(-1);
  const [kind, text, ...rest] = entry?.words ?? [];
  if (entry === undefined || text === undefined) return undefined;
  const check = {
    entry,
    name: block.words[1] ?? "",
    intervalS: number("interval") ?? 1,
    weight: number("weight", -(2 ** 31)) ?? (kind === "file" ? 1 : 0),
    isReversed: valuesOf(block, "weight")?.[1] === "reverse",
  };
  if (kind === "file") {
    return { ...check, script: `! grep -qsE '^ *[-+]?0*[1-9]' ${shellQuote(text)}` };
  }
  if (kind === "process") {
    const pattern = [text, ...rest].join(" ").replace(/[\\^$.*+?()[\]{}|]/g, "\\$&");
    const isFull = rest.length > 0 || valuesOf(block, "full_command") !== undefined;
    const match = isFull
      ? `-f ${shellQuote(`^${pattern}${valuesOf(block, "param_match") ? "" : "( |$)"}`)}`
      : `-x ${shellQuote(pattern)}`;
    const most = number("quorum_max", 0);
    const least = number("quorum") ?? (most === 0 ? 0 : 1);
    const limit = most === undefined ? "" : ` && test $n -le ${most}`;
    return { ...check, script: `n=$(pgrep -c ${match}); test $n -ge ${least}${limit}` };
  }
  if (
    /^\s*((exit|if|for|while|cd|\[\[|[<>!{:.]|source|exec|eval|export|case|until)(\s|$)|[“”‘’(]|\w+=|$)/.test(
      text,
    )
  ) {
    remarks.add(entry, `${text} is no program, so keepalived never runs it`, "same");
    return undefined;
  }
  if (rest.length > 0)
    remarks.add(
      entry,
      "as in keepalived, arguments outside the quotes are lost, so the check may never succeed",
      "act",
    );
  const instead = `make it exit with 1 instead${check.weight === 0 ? "" : ", and remove its weight"}`;
  const advice = `must be on each node; if it stops keepalived, ${instead}`;
  const isPlain = /^(\S*\/)?(killall -0|pidof|pgrep|test|curl|nc|ping) /.test(text);
  remarks.add(
    entry,
    `${text} ${isPlain ? "fails on a node that lacks the program" : advice}`,
    isPlain ? "differs" : "act",
  );
  const script = commandOf(entry, valuesOf(block, "user") ?? user, remarks);
  const [timeoutS, fall, rise] = [number("timeout"), number("fall"), number("rise")];
  return { ...check, script, timeoutS, fall, rise };
}
