/** Shows long texts in the user's pager, and prints those that fit on the screen. */
import { runInForeground } from "../runtime/foreground.ts";
import { writeAll } from "../runtime/output.ts";

/** Default options for less: quit if the text fits, keep colours, and leave the text on the screen. */
const LESS = "FRX";
const EXIT_NOT_FOUND = 127;

/** Returns how many rows of the screen a text takes. */
function height(text: string, columns: number): number {
  const lines = text.trimEnd().split("\n");
  return lines.reduce((sum, line) => sum + Math.max(1, Math.ceil(line.length / columns)), 0);
}

/** Shows a text with `pager`, which is a shell command. If it is empty or not installed, prints the text. */
export async function showPaged(text: string, pager: string): Promise<void> {
  const whole = text === "" || text.endsWith("\n") ? text : `${text}\n`;
  const { rows = Number.POSITIVE_INFINITY, columns = 80 } = process.stdout;
  if (pager.trim() !== "" && height(whole, columns) >= rows) {
    const env = { LESS: process.env["LESS"] ?? LESS };
    const exit = await runInForeground(["/bin/sh", "-c", pager], { input: whole, env });
    if (exit !== EXIT_NOT_FOUND) return;
  }
  writeAll(1, whole);
}
