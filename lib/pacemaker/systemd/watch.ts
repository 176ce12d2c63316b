/**
 * Decides which states of a running unit are worth a monitor (../manager/BEHAVIOUR.md "Early monitors"): only being down without a job.
 * During a restart or a reload, a monitor could only wait, and perhaps time out.
 */
import type { Millis } from "../../base/core.ts";
import type { UnitState } from "./state.ts";

/** A unit that somebody has stopped gets this long for the `systemctl start` that may follow. */
export const AFTER_JOB_MS = 500;

export type UnitDecision =
  | { readonly kind: "nothing" }
  | { readonly kind: "look-again"; readonly delayMs: Millis }
  /** `isOnRequest`: a job has left it down, so somebody may start it again. */
  | { readonly kind: "down"; readonly what: string; readonly isOnRequest: boolean };

export class UnitWatch {
  /** Undefined if the unit has been up since its last job. */
  private jobEndedAt: Millis | undefined;
  private isReported = false;

  jobEnded(now: Millis): void {
    this.jobEndedAt = now;
  }

  /** Each time that the unit goes down is reported once. */
  see(now: Millis, { id, active, phase, hasJob }: UnitState): UnitDecision {
    if (phase !== "down") this.isReported = false;
    if (phase === "up") this.jobEndedAt = undefined;
    if (phase !== "down" || hasJob || this.isReported) return { kind: "nothing" };
    const delayMs = this.jobEndedAt === undefined ? 0 : this.jobEndedAt + AFTER_JOB_MS - now;
    if (delayMs > 0) return { kind: "look-again", delayMs };
    this.isReported = true;
    return { kind: "down", what: `${id} is ${active}`, isOnRequest: this.jobEndedAt !== undefined };
  }
}
