/** Shows scores on the screen "Why". */

/** Returns what one rule adds, as people read it. @param isPassing a ban can end by itself */
export function changeText(change: number, isPassing = false): string {
  if (change >= 1_000_000) return "always";
  if (change <= -1_000_000) return isPassing ? "not now" : "never";
  return change > 0 ? `+${change}` : String(change).replace("-", "−");
}
