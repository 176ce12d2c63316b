/** Times as people read them. */
import type { LocalInstant } from "../../base/time/instant.ts";
import { timeText } from "../../pacemaker/history/sentences.ts";

/** Returns a function that gives the time of day for epoch seconds, in the time zone of an instant. */
export function clockOf({ offset = 0 }: LocalInstant): (epoch: number) => string {
  return (epoch) => timeText(epoch * 1000, offset).slice("2026-12-22 ".length);
}
