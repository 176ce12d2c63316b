/** Reads metrics back from their text, so that tests can compare them. */
import { type Metric, metricsText } from "../../../../../lib/features/web/metrics/exposition.ts";

/** Returns the values by series, with the labels in alphabetical sequence. */
export function seriesIn(text: string): ReadonlyMap<string, number> {
  const lines = text.split("\n").filter((line) => line !== "" && !line.startsWith("#"));
  return new Map(
    lines.map((line) => {
      const [, name, labels = "", value] = /^(\w+)(?:\{(.*)\})? (\S+)$/.exec(line) ?? [];
      const pairs = labels.match(/\w+="(?:[^"\\]|\\.)*"/g) ?? [];
      return [`${name}{${pairs.sort().join(",")}}`, Number(value?.replace("Inf", "Infinity"))];
    }),
  );
}

export const seriesOf = (metrics: readonly Metric[]) => seriesIn(metricsText(metrics, "text"));
