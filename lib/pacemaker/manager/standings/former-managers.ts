/**
 * The record of claims says on which nodes a manager may have left resources running. Release 0.5.0 does not look there, but in a file
 * and an attribute. Without these, it would take a node whose manager has died for a host that runs corosync only for its vote.
 */

import { idOf } from "../../../base/xml/node.ts";
import type { StoredState } from "../api.ts";
import type { Context } from "../context.ts";
import { fileEffect, type ReadFile, readText } from "../files.ts";
import type { Membership } from "../membership.ts";
import { nodeStates, transientAttributes } from "../status-section.ts";

/** Beside cib.xml; after the format, a CIB id on each line. */
export const MANAGERS_FILE = "quorate.managers";
/** With this transient attribute, a member tells such a controller what is not in the status. */
const ATTRIBUTE = "#quorate-managers";

export function readManagers(folder: string, read: ReadFile): Pick<StoredState, "managers"> {
  return { managers: readText(read, `${folder}/${MANAGERS_FILE}`)?.split("\n").slice(1, -1) };
}

export class FormerManagers {
  /** The CIB ids in the file. */
  private stored: readonly string[];

  constructor(
    private readonly context: Context,
    private readonly membership: Membership,
    private readonly claimed: () => readonly string[],
  ) {
    this.stored = context.config.stored.managers ?? [];
  }

  /** Called once a membership is synchronised and before this member publishes its state, so the controller knows before it plans. */
  update(): void {
    const { context } = this;
    const { doc } = context;
    const states = nodeStates(doc);
    const known = this.claimed().toSorted();
    if (known.join() !== this.stored.join()) {
      const text = `${["v1", ...known].join("\n")}\n`;
      context.effect(fileEffect(context.config.cibFolder, MANAGERS_FILE, text));
    }
    this.stored = known;
    const isNeeded = this.membership.withoutManager.length > 0;
    const value = known.filter((id) => isNeeded && !states.some((s) => idOf(s) === id)).join(" ");
    if (value === (transientAttributes(doc, context.self.id).get(ATTRIBUTE) ?? "")) return;
    context.setAttribute(ATTRIBUTE, value);
  }
}
