/** The options of `npm run bench outage`. */
import type { Contender } from "../contenders.ts";

export interface Options {
  /** The original comes first, if it is measured. */
  readonly stacks: readonly Contender[];
  /** The build whose outages are measured. */
  readonly build: Exclude<Contender, "original">;
  readonly resources: number;
  readonly failovers: number;
  /** How often each fault strikes without a slow start. */
  readonly turns: number;
  /** How often each fault of `clients` strikes. */
  readonly strikes: number;
  readonly kills: number;
}
