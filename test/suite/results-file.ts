/** The file with the latest result of each step of a release: a table in Markdown. */
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import type { Result } from "./routine.ts";

export interface Row {
  readonly step: string;
  readonly commit: string;
  readonly verdict: Result["kind"];
  readonly minutes: number;
}

const TITLE = /^# Results since the release (\w+)$/;
const NOTE = "`.ci/release` writes this file. See [A release](README.md#a-release).";
const HEAD = ["| step | commit | verdict | minutes |", "|---|---|---|---|"];
const ROW = /^\| (.+) \| ([\da-f]{7,40}) \| (passed|FAILED|SKIPPED) \| (\d+\.\d) \|$/;

/** Returns the rows by their step; none if the file dates from before this release. @throws Error if a line is no row */
export function readRows(file: string, release: string): ReadonlyMap<string, Row> {
  const rows = new Map<string, Row>();
  if (!existsSync(file)) return rows;
  const refuse = (at: number, why: string): never => {
    throw new Error(`${file}:${at + 1}: ${why}. Correct or remove the line.`);
  };
  const [title = "", ...lines] = readFileSync(file, "utf8")
    .trim()
    .split(/\s*?\n/);
  const [, since] = TITLE.exec(title) ?? refuse(0, "this is not the title of the results");
  for (const [at, line] of lines.entries()) {
    if (["", NOTE, ...HEAD].includes(line)) continue;
    const [, step, commit, verdict, minutes] =
      ROW.exec(line) ?? refuse(at + 1, `this is no row such as ${HEAD[0]}`);
    // A merge can leave two rows of a step (.gitattributes).
    if (rows.has(step) && verdict === "passed") continue;
    rows.set(step, { step, commit, verdict: verdict as Row["verdict"], minutes: Number(minutes) });
  }
  return since === release ? rows : new Map();
}

/** Replaces the row of one step, and keeps the others as they are in the file now. */
export function writeRow(file: string, release: string, row: Row): void {
  const rows = new Map(readRows(file, release)).set(row.step, row);
  const lines = [...rows.values()].map(
    ({ step, commit, verdict, minutes }) =>
      `| ${step} | ${commit} | ${verdict} | ${minutes.toFixed(1)} |`,
  );
  const text = [`# Results since the release ${release}`, "", NOTE, "", ...HEAD, ...lines.sort()];
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(`${file}.new`, `${text.join("\n")}\n`);
  renameSync(`${file}.new`, file);
}
