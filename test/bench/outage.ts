/**
 * How long a service is down, and what a large cluster costs: `npm run bench outage -- [PART …] [--ours | --release] [--resources N] …`.
 * `--ours` leaves out the originals and the latest release. `--release` compares every part but `memory` with the latest release, and with nothing else.
 * Smaller counts show quickly whether a part works; the goals are meant for the defaults.
 */
import { parseArgs } from "node:util";
import { type DebianPackage, LAB, ORIGINALS, requirePackages } from "../packages.ts";
import { type Contender, programOf } from "./contenders.ts";
import { clients } from "./outage/clients.ts";
import { failover } from "./outage/failover.ts";
import { faults } from "./outage/faults.ts";
import { copies, load, maintenance, memory, size } from "./outage/load.ts";
import type { Options } from "./outage/options.ts";
import { apply, services } from "./outage/services.ts";
import { unit } from "./outage/unit.ts";
import { type Measure, printTable } from "./table.ts";

interface Part {
  measure(options: Options): Promise<readonly Measure[]>;
  /** It mostly waits, so it runs beside the others of its kind. */
  readonly isIdle?: true;
  /** It has one build of Quorate, so a comparison with the release plays it twice. */
  readonly isOutage?: true;
  readonly packages?: readonly DebianPackage[];
}

export const PARTS: Readonly<Record<string, Part>> = {
  faults: {
    measure: faults,
    isOutage: true,
    isIdle: true,
    packages: ["keepalived", "resource-agents"],
  },
  failover: { measure: failover, isOutage: true, isIdle: true, packages: ["keepalived"] },
  unit: { measure: unit, isOutage: true, isIdle: true, packages: ["debootstrap"] },
  clients: { measure: clients, isOutage: true, packages: ["debootstrap", "nftables"] },
  load: { measure: load },
  size: { measure: size },
  copies: { measure: copies },
  maintenance: { measure: maintenance },
  services: { measure: services },
  apply: { measure: apply },
  memory: { measure: memory },
};

const COUNTS = { turns: 3, strikes: 5, kills: 20, resources: 300, failovers: 2000 };
/** The largest acceptable ratio of an outage to that of the latest release. */
const RELEASE_GOAL = 1.2;

function refuse(problem: string): never {
  const counts = Object.keys(COUNTS).map((name) => `[--${name} N]`);
  const usage = `[${Object.keys(PARTS).join("|")} …] [--ours|--release] ${counts.join(" ")}`;
  console.error(`bench: ${problem}\nusage: npm run bench outage -- ${usage}`);
  process.exit(64);
}

function parse(args: readonly string[]): { parts: readonly string[]; options: Options } {
  const counted = Object.keys(COUNTS).map((name) => [name, { type: "string" }]);
  const { values, positionals } = parseArgs({
    args: [...args],
    options: Object.fromEntries(counted),
    strict: false,
  });
  const { ours, release, ...given } = values;
  if (ours && release) refuse("give --ours or --release, not both");
  const counts = { ...COUNTS };
  for (const [name, value] of Object.entries(given)) {
    if (!Object.hasOwn(COUNTS, name)) refuse(`there is no option --${name}`);
    if (!/^[1-9]\d*$/.test(String(value))) refuse(`--${name} needs a number above 0`);
    counts[name as keyof typeof COUNTS] = Number(value);
  }
  const unknown = positionals.find((part) => !Object.hasOwn(PARTS, part));
  if (unknown !== undefined) refuse(`outage has no part ${unknown}`);
  const others: readonly Contender[] = release ? ["release"] : ["original", "release"];
  return {
    parts: positionals.length > 0 ? positionals : Object.keys(PARTS),
    options: { ...counts, build: "quorate", stacks: [...(ours ? [] : others), "quorate"] },
  };
}

async function measuresOf(part: Part, options: Options): Promise<readonly Measure[]> {
  if (!part.isOutage || options.stacks[0] !== "release") return await part.measure(options);
  const released = await part.measure({ ...options, build: "release" });
  return (await part.measure(options)).map(({ what, unit, ours }, at) => ({
    what,
    unit,
    original: undefined,
    release: released[at]?.ours,
    ours,
    goal: RELEASE_GOAL,
  }));
}

export async function run(args: readonly string[]): Promise<void> {
  const { parts, options } = parse(args);
  await requirePackages([
    ...LAB,
    ...(options.stacks.includes("original") ? ORIGINALS : []),
    ...parts.flatMap((part) => PARTS[part]!.packages ?? []),
  ]);
  // The release may have to be built, which must not happen during a measurement.
  for (const who of options.stacks) programOf(who);
  const play = async (part: string) => {
    const from = performance.now();
    // A run is long, so a part that fails must not cost the figures of the others.
    const measures = await measuresOf(PARTS[part]!, options).catch((error: Error) => error);
    console.log(`## ${part}, in ${Math.round((performance.now() - from) / 1000)} s`);
    if (measures instanceof Error) {
      console.error(measures);
      process.exitCode = 1;
    } else printTable(measures);
  };
  const isIdle = (part: string) => PARTS[part]!.isIdle === true;
  await Promise.all(parts.filter(isIdle).map(play));
  for (const part of parts.filter((one) => !isIdle(one))) await play(part);
}
