/** Returns whether a manager knows that it has quorum. */
export function isQuorate(view): boolean {
  return view?.membership.quorate === true;
}
