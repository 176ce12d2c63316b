/** The protocol levels of this program, and what each has added (ARCHITECTURE.md "Protocol levels"). */
import type { LevelRange } from "../../status/programs.ts";
import type { Message } from "../messages.ts";

/** The levels that this program speaks: that of the latest release, and one for everything that was added since. */
export const LEVELS: LevelRange = { lowest: 5, highest: 6 };

/** The level that each kind of message needs, if that is not the lowest. */
const kindLevels: Readonly<Partial<Record<Message["kind"], number>>> = {
  audit: 5,
  "attribute-delay": 5,
  "attributes-due": 5,
};

/** Returns whether all members at this level understand a kind of message. */
export function isUnderstood(kind: Message["kind"], level: number): boolean {
  return level >= (kindLevels[kind] ?? 0);
}

/** The level from which a delivered message has another effect on replicated state. */
const ruleLevels = {
  /** A history that proves nothing is kept when its node publishes none (activity.ts). */
  "unknown is active": 5,
  /** The state of a remote node has a serial, by which a round finds the newest (remote/memory.ts). */
  "remote nodes are remembered": 5,
  /** Every node can say whether sbd guards it, so one that has not is not guarded (fencer/guards.ts). */
  "guards are stated": 5,
  /** Shutdown locks stay in the history of a node that starts again (shutdown-locks.ts). */
  "locks outlast a return": 5,
  /** A whole CIB that is pushed changes no transient attribute, and no state of a node that is away; no client changes a stated guard (cib/pushed.ts). */
  "a push keeps the attributes": 5,
  /** All members hold back the changes of an attribute that has a delay, and write them together (dampening.ts). */
  "dampening is shared": 5,
  /** What a member has sent for a membership before its next statement is void, even if the label is the same again (inbox.ts). */
  "a statement ends a membership": 5,
  /** Which requests the CIB accepts (lib/pacemaker/cib/RULES.md "Beside release 0.1.0"). Depends on `spokenByAll`, not on the level in use. */
  "requests follow Pacemaker 3": 5,
} as const;

/** Returns whether a rule applies at this level. */
export function has(rule: keyof typeof ruleLevels, level: number): boolean {
  return level >= ruleLevels[rule];
}
