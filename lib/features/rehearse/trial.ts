/**
 * Trials: a whole cluster starts in the simulator, something fails, and what happens to each service is measured. Starting it takes several
 * times as long as a failure, so a few trials share a cluster, as long as each leaves it as it was.
 */
import type { Millis } from "../../base/core.ts";
import type { Downtime } from "./availability.ts";
import type { RehearsedCluster } from "./cluster.ts";
import { FREEZE_MS, faultNamed } from "./faults.ts";
import { type IdleServices, missingNow } from "./idle.ts";
import type { MissingService } from "./reasons.ts";
import {
  CALM_MS,
  type FencingReason,
  type LateAction,
  Stage,
  type StageObserver,
} from "./stage.ts";

/** A node fails this much later in some trials than in others, so that it meets the timers at other moments. */
const SPREAD_MS = 10_000;

/** What fails in a trial. */
export interface TrialTarget {
  readonly fault: string;
  readonly target: string;
}

/** Trials that share a cluster, one after the other. */
export interface TrialSeries {
  readonly seed: number;
  readonly trials: readonly TrialTarget[];
}

export interface Trial extends IdleServices {
  readonly fault: string;
  readonly target: string;
  readonly seed: number;
  /** What happened to services before the fault was over, and what its end caused. */
  readonly outages: readonly Downtime[];
  readonly outagesAfter: readonly Downtime[];
  /** Nodes that the cluster has switched off, and why. */
  readonly fenced: readonly FencingReason[];
  /** Services that did not come back before the fault was over. */
  readonly missing: readonly MissingService[];
  /** Fence devices that were asked and could not work, such as the board of a host without power. */
  readonly deadDevices: readonly string[];
  readonly late: readonly LateAction[];
  /** Services that ran on two nodes at the same time. */
  readonly doubled: readonly string[];
  /** Where services were before the fault was over. */
  readonly winners: Readonly<Record<string, readonly string[]>>;
  /** How long it took until the service that failed was monitored. Usually that is half as long. */
  readonly unmonitoredMs: Millis;
  readonly simulatedMs: Millis;
}

/** Follows a trial while it runs. */
export interface TrialObserver extends StageObserver {
  /** The cluster runs, and the fault happens now. */
  readonly begins?: (stage: Stage) => void;
  /** Whatever was broken is repaired now. */
  readonly mended?: () => void;
}

/** Returns the services that run, but whose locks wait for a node that could not be fenced. */
function blockedLocks(stage: Stage): readonly MissingService[] {
  const { cluster, devices, requests, switchedOff, availability } = stage;
  const lost = requests.find(({ node }) => !switchedOff.has(node));
  if (lost === undefined || devices.dead.size === 0) return [];
  const reason = `${lost.node} has not been fenced, so DLM grants no locks, and what needs them hangs on all nodes`;
  return cluster.lockUsers
    .filter((service) => availability.isUp(service))
    .map((service) => ({
      service,
      origin: service,
      reason,
      kind: "not-fenced",
      commands: [],
      constraints: [],
      isTooLarge: false,
    }));
}

/**
 * Lets one thing fail after the other. The same arguments give the same trials.
 * @param options.observer follows the last trial
 */
export function runTrials(
  cluster: RehearsedCluster,
  { trials, seed }: TrialSeries,
  { keepLogs = false, observer }: { keepLogs?: boolean; observer?: TrialObserver } = {},
): readonly Trial[] {
  let stage: Stage | undefined;
  return trials.map((next, at) => {
    const watching = at === trials.length - 1 ? observer : undefined;
    if (stage?.hasLostServices(next.target) === true) stage = undefined;
    stage ??= new Stage(cluster, seed, { keepLogs, observer: watching });
    stage.observer = watching;
    const trial = runTrial(stage, next, seed, watching);
    if (!stage.renew()) stage = undefined;
    return trial;
  });
}

/** Lets one thing fail, and mends it when all services are back, or clearly will not come back. */
function runTrial(
  stage: Stage,
  { fault: name, target }: TrialTarget,
  seed: number,
  observer: TrialObserver | undefined,
): Trial {
  const { world, availability } = stage;
  const fault = faultNamed(name);
  const before = stage.running;
  const areBack = () => before.every((name) => availability.isUp(name));
  if (fault.kind === "service") stage.awaitMonitor(target);
  else world.run(world.now + world.prng.between(0, SPREAD_MS));
  const from = world.now;
  // The cluster may have fenced nodes while it started.
  stage.requests.splice(0);
  stage.switchedOff.clear();
  stage.devices.dead.clear();
  observer?.begins?.(stage);
  const node = stage.hosts.idOf(target);
  const reach = (state: Parameters<typeof availability.setReach>[1]) => {
    if (node !== undefined && fault.reach !== undefined) availability.setReach(node, state);
  };
  const mend = fault.inject(stage, target);
  stage.monitoredAt = undefined;
  reach(fault.reach ?? "reachable");
  if (fault.reach === "until restart") world.after(FREEZE_MS, () => reach("reachable"));
  stage.rest(() => areBack() && stage.unnoticed.size === 0 && world.now - from > 2 * CALM_MS);
  const blocked = blockedLocks(stage);
  const outages = [
    ...availability.since(from),
    ...blocked.map(({ service }) => ({ service, from, until: undefined })),
  ];
  const down = before.filter((name) => !availability.isUp(name));
  const missing = [...missingNow(stage, down), ...blocked];
  const winners = Object.fromEntries(before.map((name) => [name, stage.hostsOf(name)]));
  const mended = world.now;
  observer?.mended?.();
  mend();
  reach("reachable");
  stage.rest(areBack);
  return {
    fault: fault.name,
    target,
    seed,
    missing,
    winners,
    ...stage.idle,
    deadDevices: [...stage.devices.dead],
    late: [...stage.late],
    outages: relative(outages, from),
    outagesAfter: relative(availability.since(mended), from),
    fenced: stage.requests.filter(({ node }) => stage.switchedOff.has(node)),
    doubled: [...availability.doubled],
    unmonitoredMs: Math.max(0, (stage.monitoredAt ?? from) - from),
    simulatedMs: stage.elapsedMs,
  };
}

function relative(outages: readonly Downtime[], start: Millis): readonly Downtime[] {
  return outages.map(({ service, from, until }) => ({
    service,
    from: from - start,
    until: until === undefined ? undefined : until - start,
  }));
}
