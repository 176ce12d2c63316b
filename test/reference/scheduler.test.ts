/** Runs the scheduler's reference cases in this process, and compares summary, graph, dot and scores. */
import { expect, test } from "bun:test";
import { COMPUTING_LIMIT_MS } from "../suite/limits.ts";
import { areCasesMissing, CASES, furtherCases, hasCases } from "./data.ts";
import { checkCase } from "./scheduler-runner.ts";

const further = hasCases ? furtherCases().length : 0;
if (further > 0) {
  console.log(
    `skipped: ${further} further reference cases, which need not pass; \`bun test/reference/further.ts\` compares them`,
  );
}

const problemsOf = (name: string) =>
  checkCase(name).map(
    (d) => `${name} ${d.output}\n  - ${d.missing[0] ?? ""}\n  + ${d.surplus[0] ?? ""}`,
  );

test.skipIf(areCasesMissing("the comparison of the scheduler's plans"))(
  `all ${CASES.length} cases have the reference outputs`,
  () => {
    expect(CASES.flatMap(problemsOf)).toEqual([]);
  },
  COMPUTING_LIMIT_MS,
);
