/**
 * Compares our tools with the transcripts of the reference command-line suite: all of them in this process, and some with the
 * compiled program in a shell (all with QUORATE_TRANSCRIPTS=all). Known differences are listed with their reasons.
 */
import { expect, test } from "bun:test";
import { existsSync } from "node:fs";
import { COMPUTING_LIMIT_MS } from "../suite/limits.ts";
import { DATA } from "./data.ts";
import { differing } from "./tools-differing.ts";
import { type CaseResult, ToolsRunner } from "./tools-runner.ts";

const FOLDER = `${DATA}/tools`;
const PROGRAMS = `${import.meta.dir}/../../dist`;

/** Groups that are quick because they change little. */
const QUICK = ["access_render", "agents", "crm_verify", "crmadmin", "daemons", "upgrade"];
const isAll = process.env["QUORATE_TRANSCRIPTS"] === "all";

async function check(runner: ToolsRunner, groups: readonly string[]): Promise<void> {
  try {
    for (const group of groups) await runner.runGroup(group);
  } finally {
    runner.close();
  }
  const { results } = runner;
  const failed = results.filter(({ passed }) => !passed);
  const surprises = failed.filter(({ desc }) => !differing.has(desc));
  surprises.forEach(show);
  console.log(`${results.length - failed.length} of ${results.length} transcripts are the same`);
  expect(surprises.map(({ group, desc }) => `${group}: ${desc}`)).toEqual([]);
  const healed = results.filter(({ passed, desc }) => passed && differing.has(desc));
  expect(healed.map(({ desc }) => `no longer differs: ${desc}`)).toEqual([]);
}

if (!existsSync(`${FOLDER}/manifest.json`)) {
  console.log(`skipped: the cases in ${FOLDER}, which are not published`);
  test.skip("the tools match the transcripts", () => {});
} else {
  test(
    "the tools match the transcripts",
    async () => {
      const runner = new ToolsRunner(FOLDER);
      await check(runner, runner.groups);
    },
    COMPUTING_LIMIT_MS,
  );
  if (existsSync(`${PROGRAMS}/cibadmin`)) {
    test("the compiled program matches the transcripts", async () => {
      const runner = new ToolsRunner(FOLDER, PROGRAMS);
      await check(runner, isAll ? runner.groups : QUICK);
    }, 1_200_000);
  } else {
    console.log("skipped: the compiled program is not there (npm run build)");
    test.skip("the compiled program matches the transcripts", () => {});
  }
}

function show(result: CaseResult): void {
  console.log(`--- ${result.group}: ${result.desc}`);
  const expected = result.expected.split("\n");
  const actual = result.actual.split("\n");
  const at = expected.findIndex((line, i) => line.trim() !== (actual[i] ?? "").trim());
  console.log(`expected ${at}: ${expected.slice(at, at + 6).join("\n  ")}`);
  console.log(`actual   ${at}: ${actual.slice(at, at + 6).join("\n  ")}`);
}
