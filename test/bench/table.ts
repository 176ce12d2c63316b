/** Prints one line for each measure: the original's figure, ours, their ratio, and whether the goal is met. */

export interface Measure {
  readonly what: string;
  readonly unit: "s" | "ms" | "µs" | "MB" | "MB/s" | "msg/s" | "/s" | "%" | "times";
  readonly original: number | undefined;
  /** The figure of the latest release. The ratio is to it where there is no original. */
  readonly release?: number | undefined;
  readonly ours: number | undefined;
  /** Largest acceptable ratio ours / original. */
  readonly goal?: number;
  /** Smallest acceptable ratio ours / original. */
  readonly atLeast?: number;
  /** Largest acceptable figure for ours. */
  readonly limit?: number;
  /** Smallest acceptable figure for ours. */
  readonly floor?: number;
}

/** The largest acceptable ratios for a tool whose original is a C program, and for `crm` beside crmsh. */
export const TOOL_GOAL = 1.5;
export const CRM_GOAL = 0.1;

export const onlyOurs = (what: string, unit: Measure["unit"], ours: number): Measure => ({
  what,
  unit,
  original: undefined,
  ours,
});

const figure = (value: number | undefined, unit: string) =>
  value === undefined ? "–" : `${value < 10 ? value.toFixed(2) : value.toFixed(0)} ${unit}`;

function rating(m: Measure, ratio: number | undefined): string {
  if (m.ours === undefined) return "not measured";
  if (m.limit !== undefined) return m.ours <= m.limit ? "good" : `more than ${m.limit} ${m.unit}`;
  if (m.floor !== undefined) return m.ours >= m.floor ? "good" : `less than ${m.floor} ${m.unit}`;
  if (m.atLeast !== undefined && ratio !== undefined)
    return ratio >= m.atLeast ? "good" : `less than ${m.atLeast}`;
  if (m.goal === undefined || ratio === undefined) return "";
  return ratio <= m.goal ? "good" : `more than ${m.goal}`;
}

/** Prints the measures as a table. */
export function printTable(measures: readonly Measure[]): void {
  const hasRelease = measures.some((m) => m.release !== undefined);
  const rows = measures.map((m) => {
    const other = m.original ?? m.release;
    const ratio = other !== undefined && m.ours !== undefined ? m.ours / other : undefined;
    return [
      m.what,
      figure(m.original, m.unit),
      ...(hasRelease ? [figure(m.release, m.unit)] : []),
      figure(m.ours, m.unit),
      ratio === undefined ? "–" : ratio.toFixed(3),
      rating(m, ratio),
    ];
  });
  const all = [
    ["", "original", ...(hasRelease ? ["release"] : []), "ours", "ratio", "goal"],
    ...rows,
  ];
  const widths = all[0]!.map((_, at) => Math.max(...all.map((r) => r[at]!.length)));
  for (const row of all) {
    console.log(
      row
        .map((cell, at) => cell.padEnd(widths[at]!))
        .join("  ")
        .trimEnd(),
    );
  }
}

/** Returns the median; of an even number of values, the upper one in the middle. */
export function median(values: readonly number[]): number {
  const sorted = [...values].sort((a, b) => a - b);
  return sorted[Math.floor(sorted.length / 2)] ?? Number.NaN;
}

export const sum = (values: readonly number[]): number => values.reduce((a, b) => a + b, 0);

export const mean = (values: readonly number[]): number => sum(values) / values.length;
