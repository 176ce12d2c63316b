/** Remembers advice that was tried on a copy, since the page asks for the same findings again and again. */

import type { CheckFinding } from "../../../diagnosis/findings/finding.ts";

type Attempt = (fresh: readonly CheckFinding[]) => Promise<readonly CheckFinding[]>;

export class TriedAdvice {
  private state = "";
  /** By the finding as it was before it was tried. */
  private known: ReadonlyMap<string, CheckFinding> = new Map();
  /** Callers take turns, so that the second does not repeat what the first is still trying. */
  private turn: Promise<unknown> = Promise.resolve();

  /**
   * Returns the findings as they are shown.
   * @param state an attempt holds while this stays the same
   * @param attempt returns the findings that it gets, in their sequence, with tried advice
   */
  of(
    state: string,
    findings: readonly CheckFinding[],
    attempt: Attempt,
  ): Promise<readonly CheckFinding[]> {
    const result = this.turn.then(() => this.withAttempts(state, findings, attempt));
    this.turn = Promise.allSettled([result]);
    return result;
  }

  private async withAttempts(
    state: string,
    findings: readonly CheckFinding[],
    attempt: Attempt,
  ): Promise<readonly CheckFinding[]> {
    const known = new Map(state === this.state ? this.known : []);
    const found = new Map(findings.map((one) => [JSON.stringify(one), one]));
    const fresh = [...found].filter(([key]) => !known.has(key));
    const results = fresh.length === 0 ? [] : await attempt(fresh.map(([, one]) => one));
    for (const [at, [key]] of fresh.entries()) known.set(key, results[at]!);
    this.state = state;
    this.known = new Map([...found.keys()].map((key) => [key, known.get(key)!]));
    return [...this.known.values()];
  }
}
