import type { QuorumEvent, VotesKnown } from "../api.ts";

export interface ControllerPort {
  /** Writes configuration that must exist before the first plan; returns true if anything was sent. */
  bootstrap(): boolean;
  /** Returns the nodes with a manager that is too old to take part, or to stop what it runs. */
  incompatible(): readonly string[];
  /** Returns the current votes. */
  votes(): VotesKnown & Partial<Pick<QuorumEvent, "quorate">>;
  isCorosyncSilent(): boolean;
  /** Returns the members that cannot write to their disks. */
  failedDisks(): readonly number[];
  /** Multicasts the time. Called now and then, because the steady clocks of two machines drift apart, too. */
  announceTime(): void;
}
