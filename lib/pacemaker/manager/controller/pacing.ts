/** When the next plan may be made. */

import type { Millis } from "../../../base/core.ts";
import { LONGEST_MS } from "../../../base/time/interval.ts";
import type { Context, Timer } from "../context.ts";
import { longerPause } from "../growing-pause.ts";

/**
 * After a plan with nothing to do, the controller rests for a multiple of the time that it took, so that many changes in a row share
 * a plan.
 */
const RESTS = 4;
const LONGEST_REST_MS = 200;
/**
 * How long a plan waits for the disks: a change takes effect even if they are slow or full. With less, busy hosts begin to plan just when
 * the change's author could get an answer, which then takes 30 ms more.
 */
const DISK_MS = 50;
/** After plans that ended before they had done anything. The cause may last, and each plan writes a file. */
const FIRST_PAUSE_MS = 100;
const LONGEST_PAUSE_MS = 5000;
/** After no plan could be made. */
const FIRST_RETRY_MS = 1000;
const LONGEST_RETRY_MS = 30_000;

/** Returns when to plan again although nothing has changed. @param recheckBy epoch seconds at which a rule or a timeout takes effect */
export function recheckDelay(recheckBy: number | undefined, context: Context): Millis {
  const [epochMs, intervalMs] = [context.epochMs(), context.options.recheckMs];
  const dueMs = recheckBy === undefined ? LONGEST_MS : Math.max(500, recheckBy * 1000 - epochMs);
  // An interval of 0 turns the regular plans off.
  return Math.min(intervalMs || LONGEST_MS, dueMs);
}
/** Each event begins `transition-delay` again, but events that never end put a plan off for at most this multiple of it. */
const MOST_DELAYS = 5;

export class Pacing {
  private readonly context: Context;
  private readonly rest: Timer;
  private computeBegan: Millis = 0;
  private restUntil: Millis = 0;
  /** When the last change of the configuration should be on the disks; 0 if it is. */
  private storedBy: Millis = 0;
  private pauseMs = 0;
  private retryMs = 0;
  /** The first event since the last plan. */
  private triggeredAt: Millis = 0;
  /** When `transition-delay` ends; 0 if no event waits for that. */
  delayedUntil: Millis = 0;

  constructor(context: Context) {
    this.context = context;
    // Every step ends with a look at what can be done.
    this.rest = context.timer("rest", () => {});
  }

  /**
   * A change of the configuration is on its way to the disks. Its author waits for that, so the plan comes afterwards, but the changes that
   * follow do not put it off any further.
   */
  configurationChanged(): void {
    if (this.storedBy === 0) this.storedBy = this.context.now + DISK_MS;
    // It may be the cure.
    if (this.retryMs > 0) this.endPause();
  }

  /** The last change of the configuration is on the disks. */
  configurationStored(): void {
    this.storedBy = 0;
  }

  /** Another membership or the loss of quorum does not wait for a pause. */
  endPause(): void {
    this.pauseMs = 0;
    this.restUntil = Math.min(this.restUntil, this.context.now + LONGEST_REST_MS);
  }

  /** An event needs a plan. */
  triggered(): void {
    const { now } = this.context;
    const delayMs = this.context.options.transitionDelayMs;
    if (this.delayedUntil === 0) this.triggeredAt = now;
    this.delayedUntil =
      delayMs === 0 ? 0 : Math.min(now + delayMs, this.triggeredAt + MOST_DELAYS * delayMs);
  }

  /**
   * Returns whether a plan may be made now; if not, there is another step when it may.
   * @param isUrgent other nodes act after a fixed time, so `transition-delay` does not apply
   */
  begin(isUrgent: boolean): boolean {
    const { now } = this.context;
    const readyAt = Math.max(this.restUntil, this.storedBy, isUrgent ? 0 : this.delayedUntil);
    if (now < readyAt) this.rest.set(readyAt - now);
    else this.computeBegan = now;
    return now >= readyAt;
  }

  /** No plan could be made. Returns the pause before the next attempt. */
  failed(): Millis {
    this.retryMs = longerPause(this.retryMs, FIRST_RETRY_MS, LONGEST_RETRY_MS);
    this.restUntil = this.context.now + this.retryMs;
    this.rest.set(this.retryMs);
    return this.retryMs;
  }

  planned(): void {
    this.retryMs = 0;
    this.delayedUntil = 0;
  }

  /** @param isPart other plans or operations go on, so the cause of aborts may last */
  nothingToDo(isPart: boolean): void {
    const { now } = this.context;
    if (!isPart) this.pauseMs = 0;
    this.restUntil = now + Math.min(RESTS * (now - this.computeBegan), LONGEST_REST_MS);
  }

  /** Many plans in a row have ended before they had done anything. */
  get isAbortedOften(): boolean {
    return this.pauseMs === LONGEST_PAUSE_MS;
  }

  /** A plan has ended, and another is needed. */
  again(hasActed: boolean): void {
    if (hasActed) this.pauseMs = 0;
    else {
      this.restUntil = this.context.now + this.pauseMs;
      this.pauseMs = longerPause(this.pauseMs, FIRST_PAUSE_MS, LONGEST_PAUSE_MS);
    }
  }
}
