/**
 * Failover, rejoin and idle cost by the size of the cluster, as a table for docs/reference/benchmarks.md:
 * `npm run bench hosts -- [COLUMN …] [--sizes 3,8,16] [--cuts N] [--idle SECONDS] [--limit SECONDS]`.
 * Times are the median of the power cuts. `--limit` is the deadline of each wait.
 */
import { parseArgs } from "node:util";
import { messageOf } from "../../lib/base/error.ts";
import { NEW_CLUSTER_TIMERS } from "../../lib/corosync/conf/new-cluster.ts";
import { LAB, ORIGINALS, requirePackages } from "../packages.ts";
import { type Effort, type Outcome, type Setup, trial } from "./hosts/trial.ts";

/** The second column tells the gain of the timers from that of the program. */
export const PARTS = {
  defaults: { title: "original, its timers", stack: "original", timers: {} },
  tuned: { title: "original, our timers", stack: "original", timers: NEW_CLUSTER_TIMERS },
  quorate: { title: "Quorate", stack: "quorate", timers: NEW_CLUSTER_TIMERS },
} as const satisfies Record<string, Setup & { readonly title: string }>;

type Column = keyof typeof PARTS;
type Outcomes = Partial<Record<Column, Outcome>>;

const COLUMNS = Object.keys(PARTS) as readonly Column[];
const ROWS = [
  { name: "failover", what: "failover", unit: "s", digits: 1 },
  { name: "rejoin", what: "rejoin", unit: "s", digits: 1 },
  { name: "idle", what: "idle node", unit: "%", digits: 2 },
] as const;
/** Fewer hosts have no quorum after a power cut, or another kind of it. */
const LEAST_HOSTS = 3;

interface Options extends Effort {
  readonly columns: readonly Column[];
  readonly sizes: readonly number[];
}

function count(option: string, text: string, least = 1): number {
  if (/^\d+$/.test(text) && Number(text) >= least) return Number(text);
  throw new Error(`--${option} needs a number of at least ${least}`);
}

/** Throws if the words are wrong. */
function parse(args: readonly string[]): Options {
  const { values, positionals } = parseArgs({
    args: [...args],
    allowPositionals: true,
    options: {
      sizes: { type: "string", default: "3,8,16" },
      cuts: { type: "string", default: "1" },
      idle: { type: "string", default: "20" },
      limit: { type: "string", default: "120" },
    },
  });
  const unknown = positionals.find((word) => !Object.hasOwn(PARTS, word));
  if (unknown !== undefined) throw new Error(`hosts has no column ${unknown}`);
  return {
    columns: COLUMNS.filter((one) => positionals.length === 0 || positionals.includes(one)),
    sizes: values.sizes.split(",").map((size) => count("sizes", size, LEAST_HOSTS)),
    cuts: count("cuts", values.cuts),
    idleSeconds: count("idle", values.idle),
    limitSeconds: count("limit", values.limit),
  };
}

function parseOrExit(args: readonly string[]): Options {
  try {
    return parse(args);
  } catch (error) {
    const usage = `[${COLUMNS.join("|")} …] [--sizes N,N…] [--cuts N] [--idle SECONDS] [--limit SECONDS]`;
    console.error(`bench: ${messageOf(error)}\nusage: npm run bench hosts -- ${usage}`);
    process.exit(64);
  }
}

function markdown(columns: readonly Column[], bySize: ReadonlyMap<number, Outcomes>): string {
  const rivals = columns.includes("quorate") ? columns.filter((one) => one !== "quorate") : [];
  const titles = [
    ...columns.map((column) => PARTS[column].title),
    ...rivals.map((column) => `ratio to ${PARTS[column].title}`),
  ];
  const rows = ROWS.flatMap(({ name, what, unit, digits }) =>
    [...bySize].map(([size, outcomes]) => {
      const cell = (column: Column): string => {
        const { [name]: value, failure = "" } = outcomes[column]!;
        return value === undefined ? failure : `${value.toFixed(digits)} ${unit}`;
      };
      const ratio = (column: Column): string => {
        const [ours, theirs] = [outcomes.quorate![name], outcomes[column]![name]];
        return ours === undefined || theirs === undefined ? "" : (ours / theirs).toFixed(2);
      };
      return [`${what}, ${size} hosts`, ...columns.map(cell), ...rivals.map(ratio)];
    }),
  );
  const line = (cells: readonly string[]): string => `| ${cells.join(" | ")} |`;
  const rule = `${"|---".repeat(titles.length + 1)}|`;
  return [line(["", ...titles]), rule, ...rows.map(line)].join("\n").replaceAll("|  ", "| ");
}

export async function run(args: readonly string[]): Promise<void> {
  const options = parseOrExit(args);
  const hasOriginal = options.columns.some((column) => PARTS[column].stack === "original");
  await requirePackages([...LAB, ...(hasOriginal ? ORIGINALS : [])]);
  const bySize = new Map<number, Outcomes>();
  for (const size of options.sizes) {
    const outcomes: Outcomes = {};
    for (const column of options.columns) {
      const from = performance.now();
      const outcome = await trial(PARTS[column], size, options);
      const seconds = Math.round((performance.now() - from) / 1000);
      console.error(`${size} hosts, ${column}, in ${seconds} s: ${JSON.stringify(outcome)}`);
      outcomes[column] = outcome;
    }
    bySize.set(size, outcomes);
  }
  console.log(markdown(options.columns, bySize));
  const hasFailed = [...bySize.values()].some(({ quorate }) => quorate?.failure !== undefined);
  if (hasFailed) process.exitCode = 1;
}
