/** The last result of `quorate check standby`. Until there is one, these have no samples. */
import type { StandbyResult } from "../../../wire/standby-facts.ts";
import type { Metric } from "./exposition.ts";

/** @param last a text if it cannot be read */
export function standbyMetrics(
  last: StandbyResult | string | undefined,
  now: number,
): readonly Metric[] {
  const result = typeof last === "string" ? undefined : last;
  return [
    {
      name: "quorate_standby_check_age_seconds",
      type: "gauge",
      help: "Time since the last quorate check standby",
      samples: result === undefined ? [] : [{ value: Math.max(0, now - result.at) / 1000 }],
    },
    {
      name: "quorate_standby_finding",
      type: "gauge",
      help: "1 for each kind of error or warning that it has found and nobody had acknowledged",
      samples: (result?.findings ?? []).map(({ id, level, resource, node }) => ({
        labels: { finding: id, level, resource, node },
        value: 1,
      })),
    },
  ];
}
