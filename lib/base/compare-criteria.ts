/** Compares two lists of criteria. The first criterion in which they differ decides. */
export function compareCriteria(a: readonly number[], b: readonly number[]): number {
  return a.map((own, at) => own - (b[at] ?? 0)).find((difference) => difference !== 0) ?? 0;
}
