/** How long services were away. */
import type { ServiceState } from "./schemas.ts";
import type { ServiceTimes } from "./services.ts";
import { combined, type Stretch, type TimeRange } from "./stretches.ts";

export interface ServiceOutage {
  readonly resource: string;
  readonly from: number;
  /** When it was back; undefined if it still is away. */
  readonly to?: number;
}

type Service = "served" | "away";

/** Returns when a service did its work on at least one node. One that is promoted somewhere only works there. */
function serviceOf(nodes: Iterable<readonly Stretch<ServiceState>[]>): readonly Stretch<Service>[] {
  const lines = [...nodes];
  const hasPrimary = lines.flat().some(({ state }) => state === "promoted");
  const isServed = (state: ServiceState) =>
    state === "promoted" || (!hasPrimary && (state === "started" || state === "replica"));
  const served = lines.map((line) =>
    line.map(
      (stretch) => ({ ...stretch, state: isServed(stretch.state) ? "served" : "away" }) as const,
    ),
  );
  return combined<Service>(served, (states) => (states.includes("served") ? "served" : "away"));
}

/** Returns the services that went away in a span, by time. @param now where the times end */
export function outages(
  times: ServiceTimes,
  { from, to }: TimeRange,
  now: number,
): readonly ServiceOutage[] {
  const found = [...times].flatMap(([resource, nodes]) => {
    const service = serviceOf(nodes.values());
    return service.flatMap((stretch, i): readonly ServiceOutage[] => {
      const isLoss = stretch.state === "away" && service[i - 1]?.state === "served";
      if (!isLoss || stretch.from < from || stretch.from > to) return [];
      return [{ resource, from: stretch.from, ...(stretch.to < now ? { to: stretch.to } : {}) }];
    });
  });
  return found.sort((a, b) => a.from - b.from);
}
