/** The protocol levels of this program (ARCHITECTURE.md "Protocol levels"). */
import { type LevelRange, LOWEST_LEVEL } from "../../status/programs.ts";

/** The levels that this program speaks: the highest of the latest release, and one more as soon as a change needs a gate. */
export const LEVELS: LevelRange = { lowest: LOWEST_LEVEL, highest: 9 };

/**
 * Returns whether a cluster at this level can have nodes of the previous release, or go back to it. All code that serves only that release asks
 * this, so that it is found and deleted after the next one. An agent knows no level: `hasRepeatFailed` in agents/ocf/quorate/Fitness.ts is such code too.
 */
export const servesPreviousRelease = (level: number): boolean => level === LOWEST_LEVEL;
