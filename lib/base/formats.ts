/**
 * The numbers of our own formats outside the directory of the CIB, and how a later version marks its files and messages (test/releases/README.md). Whatever has
 * no mark is format 1, so format 1 is written without one and every release can read it.
 */
import { CrmError } from "./error.ts";
import { Exit } from "./exit.ts";

/** The highest number that this version reads, and the one that it writes. */
const formats = {
  history: 1,
  tokens: 1,
  preferences: 1,
  historySession: 1,
  installation: 1,
  lab: 1,
  adoptionRecord: 1,
  adoptionMessage: 1,
  invitation: 1,
  hostMessage: 1,
  ringChange: 1,
  agentJob: 2,
  turn: 1,
  turnWait: 1,
  handover: 1,
  standbyResult: 1,
  healthCheckState: 1,
  nodeLists: 1,
} as const;

export type FormatName = keyof typeof formats;

/** A file of lines has its mark within this many bytes from its beginning. */
export const FORMAT_MARK_BYTES = 4096;

/** Returns the mark of parsed JSON: its member `format`. */
export function formatOfJson(value: unknown): unknown {
  return (value as { readonly format?: unknown } | null | undefined)?.format;
}

/** Returns the mark in the first line of a file: the member `format` in a line of JSON, or the comment `# format N`. */
export function formatOfLines(text: string): number | undefined {
  const mark = /^\uFEFF?(?:#\s*format\s+|\{(?:.*?[^\\])??"format"\s*:\s*)(\d+)/;
  const found = mark.exec(text.slice(0, FORMAT_MARK_BYTES));
  return found === null ? undefined : Number(found[1]);
}

/**
 * Returns why something with this mark cannot be read; undefined if it can. A mark that is no number is not one of ours either.
 * @param what the file or message, as the subject of a sentence
 */
export function whyNewer(name: FormatName, mark: unknown, what: string): string | undefined {
  const ours = formats[name];
  if (mark === undefined || (typeof mark === "number" && mark <= ours)) return undefined;
  const found = JSON.stringify(mark).slice(0, 20);
  return `${what} has format ${found}, from a newer version of Quorate; this version reads format ${ours}`;
}

/** Like `whyNewer`, for a file, with what to do about it. */
export function whyNewerFile(name: FormatName, mark: unknown, path: string): string | undefined {
  const why = whyNewer(name, mark, path);
  return (
    why && `${why}. The file is left as it is: install the newer version, or move the file away`
  );
}

/** @throws CrmError if a file with this mark is from a newer version */
export function refuseNewerFile(name: FormatName, mark: unknown, path: string): void {
  const why = whyNewerFile(name, mark, path);
  if (why !== undefined) throw new CrmError(why, Exit.configError);
}
