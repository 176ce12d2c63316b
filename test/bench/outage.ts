/**
 * How long a service is down, and what a large cluster costs: `npm run bench outage -- [PART …] [--ours] [--resources N] …`.
 * `--ours` leaves out the originals and the latest release. Smaller counts show quickly whether a part works; the goals are meant for the defaults.
 */
import { parseArgs } from "node:util";
import { type DebianPackage, LAB, ORIGINALS, requirePackages } from "../packages.ts";
import { clients } from "./outage/clients.ts";
import { failover } from "./outage/failover.ts";
import { faults } from "./outage/faults.ts";
import { copies, load, memory, size } from "./outage/load.ts";
import type { Options } from "./outage/options.ts";
import { apply, services } from "./outage/services.ts";
import { unit } from "./outage/unit.ts";
import { type Measure, printTable } from "./table.ts";

interface Part {
  measure(options: Options): Promise<readonly Measure[]>;
  /** It mostly waits, so it runs beside the others of its kind. */
  readonly isIdle?: true;
  readonly packages?: readonly DebianPackage[];
}

export const PARTS: Readonly<Record<string, Part>> = {
  faults: { measure: faults, isIdle: true, packages: ["keepalived", "resource-agents"] },
  failover: { measure: failover, isIdle: true, packages: ["keepalived"] },
  unit: { measure: unit, isIdle: true, packages: ["debootstrap"] },
  clients: { measure: clients, packages: ["debootstrap", "nftables"] },
  load: { measure: load },
  size: { measure: size },
  copies: { measure: copies },
  services: { measure: services },
  apply: { measure: apply },
  memory: { measure: memory },
};

const COUNTS = { turns: 3, strikes: 5, kills: 20, resources: 300, failovers: 2000 };

function refuse(problem: string): never {
  const counts = Object.keys(COUNTS).map((name) => `[--${name} N]`);
  const usage = `[${Object.keys(PARTS).join("|")} …] [--ours] ${counts.join(" ")}`;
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
  const { ours, ...given } = values;
  const counts = { ...COUNTS };
  for (const [name, value] of Object.entries(given)) {
    if (!Object.hasOwn(COUNTS, name)) refuse(`there is no option --${name}`);
    if (!/^[1-9]\d*$/.test(String(value))) refuse(`--${name} needs a number above 0`);
    counts[name as keyof typeof COUNTS] = Number(value);
  }
  const unknown = positionals.find((part) => !Object.hasOwn(PARTS, part));
  if (unknown !== undefined) refuse(`outage has no part ${unknown}`);
  return {
    parts: positionals.length > 0 ? positionals : Object.keys(PARTS),
    options: { ...counts, stacks: ours ? ["quorate"] : ["original", "release", "quorate"] },
  };
}

export async function run(args: readonly string[]): Promise<void> {
  const { parts, options } = parse(args);
  await requirePackages([
    ...LAB,
    ...(options.stacks.includes("original") ? ORIGINALS : []),
    ...parts.flatMap((part) => PARTS[part]!.packages ?? []),
  ]);
  const play = async (part: string) => {
    const from = performance.now();
    // A run is long, so a part that fails must not cost the figures of the others.
    const measures = await PARTS[part]!.measure(options).catch((error: Error) => error);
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
