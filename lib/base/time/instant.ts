/** The time for which a configuration is evaluated. Its rules can depend on the time zone, which only the runtime knows. */

export interface LocalInstant {
  /** Epoch seconds. */
  readonly now: number;
  /** Offset of local time at that moment, in seconds east of UTC; the default is 0. */
  readonly offset?: number;
  /** The offset with which a user has given this time. `date_spec` compares the time as it was given. */
  readonly givenOffset?: number;
}

/** A plain number is epoch seconds on a host with UTC. */
export type Instant = LocalInstant | number;

export function asLocal(instant: Instant): LocalInstant {
  return typeof instant === "number" ? { now: instant } : instant;
}
