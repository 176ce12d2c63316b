/**
 * Decides which states of a unit are news, and who is behind them (../manager/BEHAVIOUR.md "Early
 * monitors"). During a restart or a reload, a monitor could only wait, and perhaps time out.
 */
import type { Millis } from "../../base/core.ts";
import type { UnitState } from "./state.ts";

/** How the main process has ended. Only signals tell, as systemd forgets an inactive unit. */
export const EXIT_PROPERTY = "ExecMainCode";
/** CLD_KILLED and CLD_DUMPED. */
const BY_SIGNAL: readonly unknown[] = [2, 3];
/** A service that gives up this soon after a job has not started, whatever the job has said. */
export const AFTER_JOB_MS = 2000;

export interface UnitChange {
  readonly what: string;
  readonly cause: "accident" | "request" | "leftover";
}

export class UnitWatch {
  private jobEndedAt = Number.NEGATIVE_INFINITY;
  /** When the last look began that found the unit up. */
  private upAt = Number.NEGATIVE_INFINITY;
  private isKilled = false;
  private isReported = false;

  constructor(private readonly expected: "up" | "down") {}

  jobEnded(now: Millis): void {
    this.jobEndedAt = now;
  }

  changed(properties: ReadonlyMap<string, unknown>): void {
    const code = properties.get(EXIT_PROPERTY);
    if (code !== undefined) this.isKilled = BY_SIGNAL.includes(code);
  }

  /** Each time that the unit leaves the expected state is reported once. */
  see(askedAt: Millis, state: UnitState): UnitChange | undefined {
    const { id, active, phase, hasJob } = state;
    if (phase === "up") this.upAt = askedAt;
    if (phase === this.expected || phase === "changing") this.isReported = false;
    else if (!hasJob && !this.isReported) {
      this.isReported = true;
      return {
        what: `${id} is ${active}`,
        cause: phase === "up" ? "request" : this.causeOfEnd(askedAt, active),
      };
    }
    return undefined;
  }

  /** What exits with 0 was told to, as by `nginx -s stop`; a mount that is gone was unmounted. */
  private causeOfEnd(now: Millis, active: string): UnitChange["cause"] {
    if (this.jobEndedAt > this.upAt) return "request";
    // Such as SIGTERM: somebody has sent it, but scripts that start the unit again ask systemd.
    if (this.isKilled) return active === "failed" ? "accident" : "leftover";
    return active === "failed" && now - this.jobEndedAt > AFTER_JOB_MS ? "accident" : "request";
  }
}
