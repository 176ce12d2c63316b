/**
 * Runs seeds in several processes at once. A range is divided into parts, and each part runs the same script with its own
 * seeds. The output of the parts appears in the order of the seeds. A long run can keep a record of the parts that are done.
 * If it is started again with the same record, it continues where it was interrupted.
 */
import { randomInt } from "node:crypto";
import { appendFileSync, existsSync, readFileSync } from "node:fs";
import type { World } from "../../lib/simulator/world.ts";

export interface Part {
  readonly seed: number;
  readonly seeds: number;
}

export function option(name: string, byDefault: number): number {
  const at = process.argv.indexOf(`--${name}`);
  const value = at < 0 ? Number.NaN : Number(process.argv[at + 1]);
  return Number.isFinite(value) ? value : byDefault;
}

export function textOption(name: string): string | undefined {
  const at = process.argv.indexOf(`--${name}`);
  return at < 0 ? undefined : process.argv[at + 1];
}

export function printLog(world: World): void {
  const lines = world.nodes.flatMap((sim) => sim.log);
  for (const line of lines.sort()) console.log(line);
}

/** Returns the number after `--seed`. Without that option, draws a fresh seed and prints it. */
export function firstSeed(): number {
  const at = process.argv.indexOf("--seed");
  if (at < 0) {
    // Above the seeds of the suite and of a release, and far enough below 2^32 for fuzzers that multiply it.
    const fresh = randomInt(1_000_000, 80_000_000);
    console.log(`fresh seeds; to repeat this run, add --seed ${fresh}`);
    return fresh;
  }
  const given = process.argv[at + 1] ?? "";
  if (/^\d+$/.test(given)) return Number(given);
  console.error(`--seed needs a whole number, not '${given}'`);
  process.exit(2);
}

export function partsOf(first: number, seeds: number, largest: number): readonly Part[] {
  const parts: Part[] = [];
  for (let done = 0; done < seeds; done += largest) {
    parts.push({ seed: first + done, seeds: Math.min(largest, seeds - done) });
  }
  return parts;
}

interface Ended {
  readonly output: string;
  readonly exit: number;
}

const keyOf = ({ seed, seeds }: Part) => `${seed}+${seeds}`;

/** Reads the results of earlier runs from a record. An incomplete line is ignored. */
function readRecord(path: string): ReadonlyMap<string, Ended> {
  const known = new Map<string, Ended>();
  for (const line of existsSync(path) ? readFileSync(path, "utf8").split("\n") : []) {
    try {
      const { key, output, exit } = JSON.parse(line) as Ended & { readonly key: string };
      known.set(key, { output, exit });
    } catch {
      // The run was interrupted while it wrote this line.
    }
  }
  return known;
}

/**
 * Runs this script with `argv(part)` for each part, at most `jobs` at a time. Calls `done` in the order of the parts, with
 * the output and exit code of each. Errors go to stderr immediately.
 * @param record file that records the finished parts; undefined for none
 */
export async function runParts(
  parts: readonly Part[],
  jobs: number,
  argv: (part: Part) => readonly string[],
  done: (part: Part, output: string, exit: number) => void,
  record?: string,
): Promise<void> {
  const known = record === undefined ? new Map<string, Ended>() : readRecord(record);
  const ended: (Ended | undefined)[] = [];
  let [next, reported] = [0, 0];
  const worker = async (): Promise<void> => {
    for (let index = next++; index < parts.length; index = next++) {
      const part = parts[index]!;
      const before = known.get(keyOf(part));
      const now = before ?? (await runPart(argv(part)));
      ended[index] = now;
      if (record !== undefined && before === undefined) {
        appendFileSync(record, `${JSON.stringify({ key: keyOf(part), ...now })}\n`);
      }
      for (let one = ended[reported]; one !== undefined; one = ended[reported]) {
        done(parts[reported]!, one.output, one.exit);
        reported++;
      }
    }
  };
  await Promise.all(Array.from({ length: Math.min(jobs, parts.length) }, worker));
}

async function runPart(words: readonly string[]): Promise<Ended> {
  const argv = [process.execPath, process.argv[1] ?? "", ...words];
  const child = Bun.spawn(argv, { stdout: "pipe", stderr: "inherit", stdin: "ignore" });
  const output = await new Response(child.stdout).text();
  return { output, exit: await child.exited };
}
