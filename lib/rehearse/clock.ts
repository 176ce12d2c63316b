/** Times as people read them. */
import type { LocalInstant } from "../base/time/instant.ts";
import { timeText } from "../pacemaker/history/sentences.ts";

/** Returns "0.8 s", "12 s" or "2.5 min". */
export function durationText(ms: number): string {
  if (ms >= 120_000) return `${(ms / 60_000).toFixed(1)} min`;
  return `${(ms / 1000).toFixed(ms < 9950 ? 1 : 0)} s`;
}

/** Returns a function that gives the time of day for epoch seconds, in the time zone of an instant. */
export function clockOf({ offset = 0 }: LocalInstant): (epoch: number) => string {
  return (epoch) => timeText(epoch * 1000, offset).slice("2026-12-22 ".length);
}
