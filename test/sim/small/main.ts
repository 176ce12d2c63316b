/**
 * `npm run test:sim -- --small [--events N] [--at-rest] [--from START,…] [--jobs J] [--mixed] [--all]` plays every sequence of up to N events,
 * by default 1, from each start (starts.ts). `--first PATTERN` and `--later PATTERN` choose among the events, and `--one-in K` takes a sample
 * of the later ones: that with the number of `--share`, from 0. `--all` prints every case that fails. With `--mixed`, server6 runs the latest release's manager.
 * With `--release`, all hosts do. `--slice K/N` plays the Kth of N parts of any search, which share no case.
 * Of the longest cases, `--having PATTERN` plays only those with such an event in any place, also in their start.
 *
 * `--walks` plays the pair's sequences of up to four stops, boots, cuts and repairs instead, and `--sample N [--seed S]` so many drawn
 * sequences of three to six events (sample.ts). `--versus` holds the single events and the walks against the latest release (versus.ts).
 *
 * `--from START --case "EVENT…" [--log]` replays one case (cases.ts); with `--versus`, it prints the counts of both programs.
 */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { availableParallelism } from "node:os";
import { createInterface } from "node:readline";
import { FOR_SOURCES } from "../../suite/engine.ts";
import { firstSeed, option, printLog, textOption } from "../jobs.ts";
import { installBeside } from "../releases.ts";
import { wordsOf } from "./cases.ts";
import { eventsOf } from "./events.ts";
import { Findings } from "./findings.ts";
import { JUDGES } from "./judges/all.ts";
import { sample } from "./sample.ts";
import { fromBoot, type Outcome, search } from "./search.ts";
import { STARTS, startNamed, WALK_REACH, WALKS } from "./starts.ts";
import type { Setup } from "./trial.ts";
import { compared, ON_RELEASE, versus } from "./versus.ts";

const has = (name: string) => process.argv.includes(`--${name}`);

const today: Setup = { judges: JUDGES, keepLogs: has("log") };
const setups: Readonly<Record<string, Setup>> = {
  mixed: { ...today, hasHiddenState: true, install: (world) => installBeside(world, ["server6"]) },
  release: { ...today, ...ON_RELEASE },
};
const chosen = Object.keys(setups).find(has);
const setup = chosen === undefined ? today : setups[chosen];
const starts = textOption("from")?.split(",").map(startNamed) ?? STARTS;

const having = new RegExp(textOption("having") ?? "");

async function replay(events: string): Promise<number> {
  const { trial, error, verdict } = await fromBoot(starts[0], setup, wordsOf(events));
  printLog(trial.world);
  if (verdict?.startsWith("crash")) console.error(error);
  console.log(verdict ?? "passed");
  return verdict === undefined ? 0 : 1;
}

async function replayVersus(events: string): Promise<number> {
  const failures = await compared(starts[0], wordsOf(events), console.log);
  console.log(failures.length > 0 ? `worse: ${failures.join("; ")}` : "passed");
  return failures.length > 0 ? 1 : 0;
}

/** A crash never counts as the release's fault, because the test itself may have crashed. */
async function isFaultOfRelease({ start, words, failure }: Outcome): Promise<boolean> {
  if (chosen !== "mixed" || failure === undefined || failure.startsWith("crash")) return false;
  const { verdict } = await fromBoot(startNamed(start), setups.release, words);
  return verdict === failure;
}

function outcomesOf(share: { part: number; parts: number }): AsyncIterable<Outcome> {
  if (has("versus")) return versus(starts, share);
  if (has("walks")) return search([WALKS], setup, { ...WALK_REACH, ...share });
  if (has("sample"))
    return sample(starts, setup, { seed: firstSeed(), count: option("sample", 100), ...share });
  return search(starts, setup, {
    ...share,
    depth: option("events", 1),
    isAtRest: has("at-rest"),
    first: new RegExp(textOption("first") ?? ""),
    later: new RegExp(textOption("later") ?? ""),
    having,
    oneIn: option("one-in", 1),
    share: option("share", 0),
  });
}

/** Plays a share of the cases, and prints each outcome as JSON. */
async function searchPart(part: number, parts: number): Promise<void> {
  const [slice = 0, slices = 0] = (textOption("slice") ?? "1/1").split("/").map(Number);
  if (!(slice >= 1 && slice <= slices)) throw new Error("--slice needs a form such as 1/8");
  const share = { part: part * slices + slice - 1, parts: parts * slices };
  for await (const outcome of outcomesOf(share))
    console.log(JSON.stringify({ ...outcome, isFaultOfRelease: await isFaultOfRelease(outcome) }));
}

/** Each part is one process for the whole search, because a process becomes several times as fast in its first minute. */
async function searchAll(parts: number): Promise<number> {
  const mode = has("versus") ? "versus" : chosen;
  const findings = new Findings(mode ? ` --${mode}` : "", has("all"), console.log);
  const seed = has("sample") ? ["--seed", `${firstSeed()}`] : [];
  const runPart = async (part: number) => {
    const words = [...process.argv.slice(1), ...seed, "--jobs", `${parts}`, "--part", `${part}`];
    const child = spawn(process.execPath, [...process.execArgv, ...words], {
      env: { ...FOR_SOURCES, ...process.env },
      stdio: ["ignore", "pipe", "inherit"],
    });
    const closed = once(child, "close");
    for await (const line of createInterface(child.stdout)) {
      const outcome: Outcome = JSON.parse(line);
      findings.add(outcome);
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
  if (events !== undefined) return await (has("versus") ? replayVersus : replay)(events);
  const names = new Set(starts.flatMap(({ cluster }) => eventsOf(cluster)).map(({ name }) => name));
  if (!names.values().some((name) => having.test(name))) {
    console.error(`--having matches no event. The events are: ${[...names].sort().join(" ")}`);
    return 64;
  }
  const parts = option("jobs", availableParallelism());
  if (!has("part")) return await searchAll(parts);
  await searchPart(option("part", 0), parts);
  return 0;
}
