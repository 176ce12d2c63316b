/** The cluster's log as the page gets it: the lines of all nodes in one sequence. */
import type { LogSubject } from "../now/snapshot-schema.ts";
import type { LogLine } from "./schema.ts";

/** The most important first. */
export const SEVERITIES: readonly LogSeverity[] = ["error", "warning", "notice", "info", "debug"];
export type LogSeverity = LogLine["severity"];

/** Selects lines. What is undefined selects all. */
export interface LogFilter {
  /** Only lines that arrived after this one. */
  readonly after?: number | undefined;
  readonly node?: string | undefined;
  /** A name that the line contains as a whole word. */
  readonly resource?: string | undefined;
  /** The least important severity. */
  readonly severity?: LogSeverity | undefined;
  readonly text?: string | undefined;
}

/** Returns the address of the screen with a resource's lines on a node. */
export const logPath = ({ resource, node }: LogSubject): string =>
  `/log?${new URLSearchParams({ resource, node })}`;

const isNameCharacter = (character: string | undefined) =>
  character !== undefined && /[\w.-]/.test(character);

/** Returns whether a text contains a name, and not only as a part of another one. Operations are named "web_start_0". */
function names(text: string, name: string): boolean {
  for (let at = text.indexOf(name); at >= 0; at = text.indexOf(name, at + 1)) {
    const after = text.slice(at + name.length);
    const isEnd = !isNameCharacter(after[0]) || /^_[a-z]+(_[a-z]+)?_\d+\b/.test(after);
    if (!isNameCharacter(text[at - 1]) && isEnd) return true;
  }
  return false;
}

/** Returns the newest lines that a filter selects, at most `most`. */
export function selectedLines(
  lines: readonly LogLine[],
  { after = 0, node, resource, severity, text }: LogFilter,
  most: number,
): readonly LogLine[] {
  const least = severity === undefined ? SEVERITIES.length : SEVERITIES.indexOf(severity);
  const wanted = text?.toLowerCase();
  const found: LogLine[] = [];
  for (let i = lines.length - 1; i >= 0 && found.length < most; i--) {
    const line = lines[i]!;
    const isSelected =
      line.id > after &&
      (node === undefined || line.node === node) &&
      SEVERITIES.indexOf(line.severity) <= least &&
      (resource === undefined || names(`${line.source} ${line.text}`, resource)) &&
      (wanted === undefined || `${line.source} ${line.text}`.toLowerCase().includes(wanted));
    if (isSelected) found.push(line);
  }
  return found.reverse();
}

/** Returns both in one sequence, without lines that are in both, and only the newest `most`. */
export function mergedLines(
  before: readonly LogLine[],
  news: readonly LogLine[],
  most: number,
): readonly LogLine[] {
  if (news.length === 0) return before;
  const known = new Set(before.map(({ id }) => id));
  const all = [...before, ...news.filter(({ id }) => !known.has(id))];
  return all.sort((a, b) => a.at - b.at || a.id - b.id).slice(-most);
}
