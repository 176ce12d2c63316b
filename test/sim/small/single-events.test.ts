/** Every single event from every start. A release also plays the pairs. */
import { expect, test } from "bun:test";
import { COMPUTING_LIMIT_MS } from "../../suite/limits.ts";
import { Findings } from "./findings.ts";
import { JUDGES } from "./judges/all.ts";
import { search } from "./search.ts";
import { STARTS } from "./starts.ts";

test.each([...STARTS])(
  "small cases from $name",
  async (start) => {
    const lines: string[] = [];
    const findings = new Findings("", false, (line) => lines.push(line));
    const outcomes = await Array.fromAsync(search([start], { judges: JUDGES }, { depth: 1 }));
    for (const outcome of outcomes) findings.add(outcome);
    expect(findings.close(), lines.join("\n")).toBe(0);
    expect(outcomes.length).toBeGreaterThan(4);
  },
  COMPUTING_LIMIT_MS,
);
