/** Reads what services have written into the journal, and the properties of their units. It works from systemd 239 on. */
import { parseJson } from "../../base/json.ts";
import { inTime } from "../../runtime/clock.ts";
import { runProgram } from "../../runtime/spawn.ts";
import type { EvidenceLine } from "../../wire/evidence.ts";

const MOST_BYTES = 16 * 1024 * 1024;

export interface JournalQuestion {
  readonly by: "unit" | "identifier";
  /** The journal knows a unit only by its real name, not by an alias. */
  readonly names: readonly string[];
  readonly since: number;
  readonly mostLines: number;
}

/** Resolves with undefined if the program is late, and rejects if it fails. */
async function output(argv: readonly string[], timeoutMs: number): Promise<string | undefined> {
  const { done } = runProgram({ argv, timeoutMs, outputBytes: MOST_BYTES });
  // A program that is blocked by a disk outlives its kill.
  const result = await inTime(done, timeoutMs);
  if (result === undefined || result.timedOut) return undefined;
  if (result.exit !== 0 && result.stdout === "") throw new Error(`${argv[0]} has failed`);
  return result.stdout;
}

/** Waits until the journal has the last words of a process that has just ended. */
export async function syncJournal(timeoutMs: number): Promise<void> {
  await output(["journalctl", "--sync"], timeoutMs).catch(() => {});
}

/** Resolves with the newest lines, the oldest of them first; with undefined if the journal is late. Rejects if it cannot be read. */
export async function journalLines(
  { by, names, since, mostLines }: JournalQuestion,
  timeoutMs: number,
): Promise<readonly EvidenceLine[] | undefined> {
  if (names.length === 0) return [];
  const fields = "--output-fields=MESSAGE,UNIT,_SYSTEMD_UNIT,SYSLOG_IDENTIFIER";
  // Only --lines alone means the same everywhere: --reverse skips the newest lines before systemd 245, and --since before 254.
  // Without --all, a long message is null.
  const options = ["--quiet", "--all", "--output=json", fields, `--lines=${mostLines}`];
  const matches = names.map((name) => `--${by}=${name}`);
  const entries = await output(["journalctl", ...options, ...matches], timeoutMs);
  return entries?.split("\n").flatMap((json) => {
    const entry = (parseJson(json) ?? {}) as Readonly<Record<string, unknown>>;
    const { MESSAGE, UNIT, _SYSTEMD_UNIT, SYSLOG_IDENTIFIER, __REALTIME_TIMESTAMP } = entry;
    // A message with colours comes as bytes.
    const text = Array.isArray(MESSAGE) ? Buffer.from(MESSAGE).toString() : MESSAGE;
    const at = Math.floor(Number(__REALTIME_TIMESTAMP) / 1000);
    if (typeof text !== "string" || at < since) return [];
    const name = by === "unit" ? (UNIT ?? _SYSTEMD_UNIT) : SYSLOG_IDENTIFIER;
    return { at, source: journalOf(String(name)), text };
  });
}

/** Returns the source of the lines of a unit or a program. */
export const journalOf = (name: string): string => `journal of ${name}`;

/** Resolves with the words in some properties of a unit; with undefined if systemd is late. */
export async function unitWords(
  unit: string,
  properties: string,
  timeoutMs: number,
): Promise<readonly string[] | undefined> {
  const argv = ["systemctl", "show", "--value", `--property=${properties}`, "--", unit];
  const text = await output(argv, timeoutMs);
  // systemctl doubles the backslashes in the names of mounts.
  return text === undefined ? undefined : (text.replaceAll("\\\\", "\\").match(/[^\s"]+/g) ?? []);
}
