/** What `quorate adopt` says, for the terminal and for those who have lost theirs. */
import { appendFileSync } from "node:fs";
import { printLine } from "../../../cli/own-commands.ts";
import type { ProgressKind, Session } from "../../../cli/tool.ts";
import { ADOPT_LOG_FILE } from "../../../pacemaker/cib/adoption-mark.ts";

export type AdoptionPrinter = (text: string, kind: ProgressKind) => void;

/** Ignores errors: a closed terminal or a full disk must not stop a change halfway. */
function attempt(write: () => void): void {
  try {
    write();
  } catch {
    // There is nobody to tell.
  }
}

export function printerOf(session: Session): AdoptionPrinter {
  return (text, kind) => {
    const time = new Date(session.now()).toISOString().slice(0, 19).replace("T", " ");
    attempt(() => appendFileSync(ADOPT_LOG_FILE, `${text.replace(/^/gm, `${time} `)}\n`));
    attempt(() => printLine(session, kind, text));
  };
}
