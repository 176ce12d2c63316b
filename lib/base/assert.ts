/**
 * Assertions about our own code. They stay on in production, so that no decision is made on a state that is
 * known to be wrong. Rule 26 in lib/SAFETY.md "Safety rules" says how a manager recovers.
 */

export class AssertionError extends Error {
  override readonly name = "AssertionError";
}

/**
 * Throws if `condition` is false. Only for programming errors; invalid input is reported as a
 * value, never by an assertion.
 */
export function assert(condition: unknown, message: string): asserts condition {
  if (!condition) throw new AssertionError(message);
}
