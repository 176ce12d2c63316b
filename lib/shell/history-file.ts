/** The shell's command history, which is kept in `~/.cache/crm/history`. */
import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";

const MAX_LINES = 1000;

export class HistoryFile {
  /** Newest first. */
  readonly lines: string[];
  private readonly path: string;

  constructor(env: Readonly<Record<string, string | undefined>>) {
    const cache = env["XDG_CACHE_HOME"] ?? `${env["HOME"] ?? "/root"}/.cache`;
    this.path = `${cache}/crm/history`;
    this.lines = this.read();
  }

  /** Adds a line and writes it immediately, so that it survives a crash. */
  add(line: string): void {
    this.lines.unshift(line);
    try {
      appendFileSync(this.path, `${line}\n`, { mode: 0o600 });
    } catch {
      // The shell works without a history file.
    }
  }

  private read(): string[] {
    try {
      mkdirSync(dirname(this.path), { recursive: true });
      const all = readFileSync(this.path, "utf8").split("\n");
      const lines = all.filter((line) => line !== "");
      const kept = lines.slice(-MAX_LINES);
      // Rarely shorten the file, because another shell may be writing to it.
      if (lines.length > 2 * MAX_LINES) writeFileSync(this.path, `${kept.join("\n")}\n`);
      return kept.reverse();
    } catch {
      return [];
    }
  }
}
