/** The protocol levels of this program, and what each has added (ARCHITECTURE.md "Protocol levels"). */
import type { LevelRange } from "../status/programs.ts";
import type { Message } from "./messages.ts";

/** The levels that this program speaks: that of the latest release, and one for everything that was added since. */
export const LEVELS: LevelRange = { lowest: 7, highest: 8 };

/** The level that each kind of message needs, if that is not the lowest. */
const kindLevels: Readonly<Partial<Record<Message["kind"], number>>> = {};

/** Returns whether all members at this level understand a kind of message. */
export function isUnderstood(kind: Message["kind"], level: number): boolean {
  return level >= (kindLevels[kind] ?? 0);
}
