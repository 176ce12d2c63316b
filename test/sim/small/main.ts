/**
 * `npm run test:sim -- --small [--events N] [--at-rest] [--from START,…] [--first PATTERN] [--jobs J] [--mixed] [--all]`: plays every
 * sequence of up to N events, by default 1, from each start (starts.ts). `--first` chooses among the first events, and `--all` prints every
 * case that fails. With `--mixed`, server6 runs the latest release's manager.
 *
 * `--from START --case "EVENT…" [--log]` replays one case (cases.ts).
 */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { availableParallelism } from "node:os";
import { createInterface } from "node:readline";
import { FOR_SOURCES } from "../../suite/engine.ts";
import { option, printLog, textOption } from "../jobs.ts";
import { installBeside } from "../releases.ts";
import { finish, open, play, wordsOf } from "./cases.ts";
import { Findings } from "./findings.ts";
import { JUDGES } from "./judges/all.ts";
import { failureText, type Outcome, Search } from "./search.ts";
import { STARTS, startNamed } from "./starts.ts";
import type { Setup } from "./trial.ts";

const has = (name: string) => process.argv.includes(`--${name}`);

const setup: Setup = {
  judges: JUDGES,
  keepLogs: has("log"),
  ...(has("mixed") && { install: (world) => installBeside(world, ["server6"]) }),
};
const starts = textOption("from")?.split(",").map(startNamed) ?? STARTS;

function replay(events: string): number {
  const [start] = starts;
  const trial = open(start, setup);
  let failure: unknown;
  try {
    play(trial, wordsOf(`${start.prepared ?? ""} ${events}`));
    trial.rest();
    finish(trial);
  } catch (error) {
    failure = error;
  }
  printLog(trial.world);
  if (failure !== undefined && failureText(failure).startsWith("crash")) console.error(failure);
  console.log(failure === undefined ? "passed" : failureText(failure));
  return failure === undefined ? 0 : 1;
}

/** Plays this part's share of the cases, the short ones first, and prints each outcome as JSON. */
function searchPart(part: number, parts: number): void {
  const reach = { depth: option("events", 1), isAtRest: has("at-rest") };
  const first = new RegExp(textOption("first") ?? "");
  const report = (outcome: Outcome) => console.log(JSON.stringify(outcome));
  const queue = starts
    .map((start) => new Search(start, setup, reach, report))
    .flatMap((search) => search.firstCases().map((words) => ({ search, words })))
    .filter(({ words }) => first.test(words.join()))
    .filter((_, at) => at % parts === part);
  for (const { search, words } of queue)
    queue.push(...search.run(words).map((longer) => ({ search, words: longer })));
}

/** Each part is one process for the whole search, because a process becomes several times as fast in its first minute. */
async function search(parts: number): Promise<number> {
  const findings = new Findings(has("mixed") ? " --mixed" : "", console.log);
  const runPart = async (part: number) => {
    const words = [...process.argv.slice(1), "--jobs", `${parts}`, "--part", `${part}`];
    const child = spawn(process.execPath, [...process.execArgv, ...words], {
      env: { ...FOR_SOURCES, ...process.env },
      stdio: ["ignore", "pipe", "inherit"],
    });
    const closed = once(child, "close");
    for await (const line of createInterface(child.stdout)) {
      const outcome: Outcome = JSON.parse(line);
      findings.add(outcome);
      if (has("all") && outcome.failure) console.log(line);
    }
    const [exit, signal] = await closed;
    if (exit !== 0) throw new Error(`part ${part} of the search has ended with ${exit ?? signal}`);
  };
  await Promise.all(Array.from({ length: parts }, (_, part) => runPart(part)));
  return findings.close() === 0 ? 0 : 1;
}

/** Returns the exit code. */
export async function runSmall(): Promise<number> {
  const events = textOption("case");
  if (events !== undefined) return replay(events);
  const parts = option("jobs", availableParallelism());
  if (!has("part")) return await search(parts);
  searchPart(option("part", 0), parts);
  return 0;
}
