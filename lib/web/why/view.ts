/** Shows scores on the screen "Why". */

/** Returns what one rule adds, as people read it. */
export function changeText(change: number): string {
  if (change >= 1_000_000) return "always";
  if (change <= -1_000_000) return "never";
  return change > 0 ? `+${change}` : String(change).replace("-", "−");
}
