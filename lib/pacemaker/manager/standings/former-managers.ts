/**
 * The record of claims says on which nodes a manager may have left resources running. A manager that starts also takes them from this
 * file, because releases up to 0.5.0 have stored them only here. So it must not go stale.
 */

import type { StoredState } from "../api.ts";
import type { Context } from "../context.ts";
import { fileEffect, type ReadFile, readText } from "../files.ts";

/** Beside cib.xml; after the format, a CIB id on each line. */
export const MANAGERS_FILE = "quorate.managers";

export function readManagers(folder: string, read: ReadFile): Pick<StoredState, "managers"> {
  return { managers: readText(read, `${folder}/${MANAGERS_FILE}`)?.split("\n").slice(1, -1) };
}

export class FormerManagers {
  /** The CIB ids in the file. */
  private stored: readonly string[];

  constructor(
    private readonly context: Context,
    private readonly claimed: () => readonly string[],
  ) {
    this.stored = context.config.stored.managers ?? [];
  }

  /** Called once a membership is synchronised. */
  update(): void {
    const { context } = this;
    const known = this.claimed().toSorted();
    if (known.join() !== this.stored.join()) {
      const text = `${["v1", ...known].join("\n")}\n`;
      context.effect(fileEffect(context.config.cibFolder, MANAGERS_FILE, text));
    }
    this.stored = known;
  }
}
