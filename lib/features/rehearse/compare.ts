/** Compares outages: with what is acceptable, and before with after a change. */
import type { Millis } from "../../base/core.ts";
import type { MissingService } from "./reasons.ts";
import { measuredServices, type OutageSummary, type RehearsalReport } from "./report.ts";

/** How long a service may be missing. */
export interface OutageLimit {
  /** Undefined for all services. */
  readonly service: string | undefined;
  readonly ms: Millis;
}

/** Stands for the kind of failure where a service is missing without any. */
export const NO_FAULT = "";

/** Returns whether somebody has stopped a service on purpose, or it belongs to another site. */
const isSwitchedOff = ({ kind }: MissingService) => kind === "target-role" || kind === "ticket";

/** Returns the services that ran before a change, and that it deletes. */
export function deletedServices(
  before: RehearsalReport,
  after: RehearsalReport,
): readonly string[] {
  const kept = new Set(after.services);
  return measuredServices(before).filter((service) => !kept.has(service));
}

/**
 * Returns what breaks the limits: outages that last too long, and services that are of no use even without a failure, or about which
 * nothing is known. The limit of a service counts before that for all, which spares services that were stopped on purpose.
 * @param before the report without a change; what only the change stops or deletes is not spared
 */
export function beyondLimits(
  report: RehearsalReport,
  limits: readonly OutageLimit[],
  before = report,
): readonly OutageSummary[] {
  const limitOf = (service: string) =>
    limits.findLast((one) => one.service === service) ??
    limits.findLast((one) => one.service === undefined);
  const ran = new Set(measuredServices(before));
  const down = [...report.neverStarted, ...report.neverPromoted].filter(
    (one) =>
      !isSwitchedOff(one) || ran.has(one.service) || limitOf(one.service)?.service !== undefined,
  );
  const deleted = deletedServices(before, report).map((service) => ({
    service,
    reason: "the change deletes it",
  }));
  const always = [...down, ...deleted, ...report.unsimulated].map(({ service, reason }) => ({
    service,
    fault: NO_FAULT,
    usualMs: 0,
    worstMs: 0,
    worst: { fault: NO_FAULT, target: "", seed: 0 },
    times: 1,
    lost: 1,
    reason,
  }));
  return [...always, ...report.outages].filter(({ service, worstMs, lost }) => {
    const limit = limitOf(service);
    return limit !== undefined && (lost > 0 || worstMs > limit.ms);
  });
}

/** The same failure before and after a change. Infinite if the service does not come back. */
export interface OutageChange {
  readonly service: string;
  readonly fault: string;
  readonly beforeMs: Millis;
  readonly afterMs: Millis;
}

/** Differences that are smaller come from the moment of the failure. */
const LEAST_CHANGE_MS = 1000;
const LEAST_CHANGE = 0.1;

/** Returns the outages that a change makes longer or shorter, the worst first. */
export function outageChanges(
  before: RehearsalReport,
  after: RehearsalReport,
): readonly OutageChange[] {
  const msIn = ({ outages }: RehearsalReport, service: string, fault: string) => {
    const found = outages.find((one) => one.service === service && one.fault === fault);
    return found !== undefined && found.lost > 0 ? Number.POSITIVE_INFINITY : (found?.worstMs ?? 0);
  };
  // A service that does not run has no outages, which is no gain.
  const [first, second] = [new Set(measuredServices(before)), new Set(measuredServices(after))];
  const isComparable = ({ service }: OutageSummary) => first.has(service) && second.has(service);
  const keys = new Map(
    [...before.outages, ...after.outages]
      .filter(isComparable)
      .map((one) => [`${one.service} ${one.fault}`, one]),
  );
  const all = [...keys.values()].map(({ service, fault }) => ({
    service,
    fault,
    beforeMs: msIn(before, service, fault),
    afterMs: msIn(after, service, fault),
  }));
  const changed = all.filter(({ beforeMs: a, afterMs: b }) => {
    if (a === b) return false;
    return Math.abs(b - a) >= Math.max(LEAST_CHANGE_MS, LEAST_CHANGE * Math.min(a, b));
  });
  return changed.toSorted((x, y) => growth(y) - growth(x));
}

const growth = ({ beforeMs, afterMs }: OutageChange) => afterMs - beforeMs;
