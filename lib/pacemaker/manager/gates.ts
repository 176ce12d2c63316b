/** The protocol levels of this program, and what each has added (ARCHITECTURE.md "Protocol levels"). */
import type { LevelRange } from "../status/programs.ts";
import type { Message } from "./messages.ts";

/** The levels that this program speaks: that of the latest release, and one for everything that was added since. */
export const LEVELS: LevelRange = { lowest: 8, highest: 9 };

/**
 * A manager that speaks this level keeps the comments of the configuration. They do not wait for the level of the cluster, which can
 * be lower just because a node has not started yet: the comments of a configuration from Pacemaker would be lost.
 */
export const COMMENTS_LEVEL = 8;

/** From this level on, a patch that would lower the version of the configuration is refused. */
export const OLDER_PATCH_LEVEL = 8;

/** The level that each kind of message needs, if that is not the lowest. */
const kindLevels: Readonly<Partial<Record<Message["kind"], number>>> = { progress: 8, batch: 8 };

/** Returns whether all members at this level understand a kind of message. */
export function isUnderstood(kind: Message["kind"], level: number): boolean {
  return level >= (kindLevels[kind] ?? 0);
}
