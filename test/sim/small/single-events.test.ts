/** Every single event from every start, and the walks of the pair. A release also plays the pairs. */
import { expect, test } from "bun:test";
import { COMPUTING_LIMIT_MS } from "../../suite/limits.ts";
import { Findings } from "./findings.ts";
import { JUDGES } from "./judges/all.ts";
import { search } from "./search.ts";
import { STARTS, WALK_REACH, WALKS } from "./starts.ts";

test.each([
  ...STARTS.map((start) => ({ name: `from ${start.name}`, start, reach: { depth: 1 } })),
  { name: "of up to four stops, boots, cuts and repairs", start: WALKS, reach: WALK_REACH },
])(
  "small cases $name",
  async ({ start, reach }) => {
    const lines: string[] = [];
    const findings = new Findings("", false, (line) => lines.push(line));
    const outcomes = await Array.fromAsync(search([start], { judges: JUDGES }, reach));
    for (const outcome of outcomes) findings.add(outcome);
    expect(findings.close(), lines.join("\n")).toBe(0);
    expect(outcomes.length).toBeGreaterThan(4);
  },
  COMPUTING_LIMIT_MS,
);
