/** A cluster in the simulator that has started, and to which something can happen. */
import type { Millis } from "../base/core.ts";
import type { LocalInstant } from "../base/time/instant.ts";
import { attr, element, type XmlElement } from "../base/xml/node.ts";
import type { HistoryEntry } from "../pacemaker/history/record.ts";
import { transientAttributes } from "../pacemaker/manager/cib/status.ts";
import type { Replica } from "../pacemaker/manager/replica.ts";
import { withoutInstance } from "../pacemaker/status/tree.ts";
import type { SimNode } from "../simulator/sim-node.ts";
import { sendRequests } from "../simulator/tool-client.ts";
import { World } from "../simulator/world.ts";
import { Availability } from "./availability.ts";
import { isLarge, type RehearsedCluster } from "./cluster.ts";
import { actionKey } from "./past.ts";

/** Nothing happens for this long once a cluster has come to rest. */
export const CALM_MS = 5000;
/** After the last monitor could have noticed something, this much time is left for the cluster to begin. */
const REACTION_MS = 15_000;
const MARGIN_MS = 2000;
/** A cluster that does not come to rest by then never will. */
const PATIENCE_MS = 20 * 60_000;
const STEP_MS = 250;
/** How long a server takes to boot after it was fenced: at least, and at most. */
const BOOT_MS = [60_000, 90_000] as const;

/** Sees what happens in a trial. */
export interface StageObserver {
  /** A manager has written something to its history; all members of its part of the cluster write the same. */
  readonly recorded?: (entry: HistoryEntry, node: SimNode) => void;
  /** An instance of a service, or a node, is in another state. */
  readonly changed?: () => void;
  readonly fencing?: (request: FencingReason) => void;
}

/** The cluster wants a node to be switched off. */
export interface FencingReason {
  readonly node: string;
  readonly reason: string;
}

/** An action that takes longer than its timeout, even if nothing is wrong. */
export interface LateAction {
  readonly service: string;
  readonly action: string;
}

/** Returns all migration thresholds in a configuration. */
function thresholdsIn(node: XmlElement): readonly number[] {
  if (attr(node, "name") !== "migration-threshold") return node.children.flatMap(thresholdsIn);
  const value = Number(attr(node, "value"));
  // 0 and INFINITY mean that there is none.
  return value > 0 ? [value] : [];
}

export class Stage {
  readonly world: World;
  readonly availability: Availability;
  readonly requests: FencingReason[] = [];
  readonly late: LateAction[] = [];
  /** Nodes that were really switched off: a plan can be given up because the node has come back. */
  readonly switchedOff = new Set<string>();
  /** Sees what happens from now on. */
  observer: StageObserver | undefined;
  /** When the present trial began; the first one begins with the start of the cluster. */
  private begunAt: Millis = 0;
  private readonly lateAtStart: readonly LateAction[];
  private readonly startedServices: readonly string[];

  constructor(
    readonly cluster: RehearsedCluster,
    seed: number,
    {
      keepLogs = false,
      observer,
    }: { keepLogs?: boolean; observer?: StageObserver | undefined } = {},
  ) {
    this.observer = observer;
    const availability = new Availability({
      now: () => this.world.now,
      promotable: new Set(cluster.promotable),
      most: new Map(Object.entries(cluster.most)),
      changed: () => this.observer?.changed?.(),
    });
    this.availability = availability;
    const { watchdogMs } = cluster;
    const nodes = cluster.nodes.length;
    this.world = new World(
      seed,
      {
        cluster,
        nodes,
        form: "nodelist",
        keepLogs,
        sharesWork: true,
        startsAtOnce: isLarge(cluster),
        ...(watchdogMs !== undefined && { watchdogMs }),
      },
      {
        started: () => availability.started(),
        stopped: (node, resource) => availability.stopped(node, resource),
        hung: (node, resource) => availability.hung(node, resource),
        crashed: (node) => availability.crashed(node),
        acting: (node, resource, action) => availability.acting(node, resource, action),
        acted: (node, resource, action, ok) => availability.acted(node, resource, action, ok),
        planned: (_node, { summary }) => {
          for (const { kind, node, reason = "" } of summary.nodes) {
            if (kind !== "fence" || this.requests.some((one) => one.node === node)) continue;
            this.requests.push({ node, reason });
            this.observer?.fencing?.({ node, reason });
          }
        },
        recorded: (node, entry) => {
          if (entry.kind === "fencing" && entry.isDone) this.switchedOff.add(entry.target);
          this.observer?.recorded?.(entry, node);
        },
        clientMessage: () => {},
        scheduled: () => {},
        stepped: () => {},
      },
    );
    this.useKnownAgents();
    this.world.power.bootMs = BOOT_MS;
    for (const sim of this.world.nodes) this.world.start(sim);
    // Whatever has not started when the cluster is at rest will not start.
    this.rest(() => false, 2 * CALM_MS);
    this.lateAtStart = [...this.late];
    this.startedServices = this.running;
  }

  /** All nodes are members, and no agent is more broken than at the start. */
  private get isComplete(): boolean {
    const { world, views } = this;
    const { length } = world.nodes;
    const isWhole =
      views.length === length && views.every((v) => v.membership.members.length === length);
    return isWhole && world.agents.broken.size === this.cluster.knownFailures.length;
  }

  /** A service has failed so often on a node that it may not run there again before somebody cleans up. */
  private get isAnythingBanned(): boolean {
    const { controller } = this;
    if (controller === undefined) return true;
    const { doc } = controller;
    const fewest = Math.min(...thresholdsIn(doc.root));
    return this.world.nodes.some(({ id }) =>
      [...transientAttributes(doc, String(id))].some(
        ([name, value]) =>
          name.startsWith("fail-count-") && (value === "INFINITY" || Number(value) >= fewest),
      ),
    );
  }

  /** Forgets all failures, as an administrator does after a repair. */
  private cleanUp(): void {
    const { world } = this;
    const sim = world.nodes.find((one) => world.view(one) !== undefined);
    if (sim === undefined) return;
    sendRequests(world, sim, "attrd", [
      element("create_attrd_op", { t: "attrd", task: "clear-failure" }),
    ]);
    this.rest(() => true);
  }

  /** How long the present trial has taken. */
  get elapsedMs(): Millis {
    return this.world.now - this.begunAt;
  }

  /**
   * Ends a trial. Returns whether another one can follow: if everything runs again and may run wherever it could when the cluster had
   * started, what has happened so far makes no difference.
   */
  renew(): boolean {
    this.begunAt = this.world.now;
    this.late.splice(0, this.late.length, ...this.lateAtStart);
    this.availability.forget();
    if (this.isAnythingBanned) this.cleanUp();
    const isRunning = this.startedServices.every((name) => this.availability.isUp(name));
    return isRunning && this.isComplete && !this.isAnythingBanned;
  }

  /** Agents take as long here as in the real cluster, and fail where they fail there. */
  private useKnownAgents(): void {
    const { cluster, world } = this;
    const { agents, prng } = world;
    agents.durationOf = ({ resource, action, timeoutMs }) => {
      const known = cluster.times[actionKey(resource, action)];
      if (known === undefined) return undefined;
      const ms = known * (0.9 + 0.2 * prng.fraction());
      if (ms > timeoutMs) this.noteLate(withoutInstance(resource), action);
      return ms;
    };
    const failureRates = new Map(
      cluster.unreliable.map((one) => [actionKey(one.service, one.action), one.failed / one.tried]),
    );
    agents.failureRateOf = ({ resource, action }) => failureRates.get(actionKey(resource, action));
    for (const { node, resource, action } of cluster.knownFailures) {
      const sim = world.nodes.find(({ name }) => name === node);
      if (sim !== undefined) agents.broken.add(`${sim.id} ${resource} ${action}`);
    }
  }

  private noteLate(service: string, action: string): void {
    if (this.late.some((one) => one.service === service && one.action === action)) return;
    this.late.push({ service, action });
  }

  private get views(): readonly Replica[] {
    return this.world.nodes.flatMap((sim: SimNode) => this.world.view(sim) ?? []);
  }

  /** Returns what the controller of the largest part of the cluster knows; undefined if there is none. */
  get controller(): Replica | undefined {
    const controllers = this.views.filter(({ membership }) => membership.isController);
    return controllers.toSorted(
      (a, b) => b.membership.members.length - a.membership.members.length,
    )[0];
  }

  /** The time in the cluster. */
  get instant(): LocalInstant {
    const [first] = this.world.nodes;
    const now = first === undefined ? 0 : Math.floor(this.world.epochMs(first) / 1000);
    return { ...this.cluster.startsAt, now };
  }

  private get isCalm(): boolean {
    return (
      !this.world.agents.isChanging &&
      this.views.every(
        ({ membership, controller }) =>
          membership.isSettled && (!membership.isController || controller.isIdle),
      )
    );
  }

  /**
   * How long a cluster can be calm before it reacts. In a large one, the ring alone takes minutes to give up a node, and then the others
   * wait for as long as its token before they take over.
   */
  private get longestCalmMs(): Millis {
    const { tokenMs, consensusMs } = this.world.timers;
    const takeoverMs = 2 * tokenMs + consensusMs + MARGIN_MS;
    return this.cluster.longestMonitorMs * 1.1 + Math.max(REACTION_MS, takeoverMs);
  }

  /** Lets time pass until the cluster is at rest and `isEnough`, or until nothing can happen any more by itself. */
  rest(isEnough: () => boolean, longestCalm = this.longestCalmMs): void {
    const { world } = this;
    const end = world.now + PATIENCE_MS;
    for (let calm = 0; world.now < end && calm < longestCalm; ) {
      world.run(world.now + STEP_MS);
      calm = this.isCalm ? calm + STEP_MS : 0;
      if (calm >= CALM_MS && isEnough()) return;
    }
  }

  /** Returns the services that can be used at the moment. */
  get running(): readonly string[] {
    return this.cluster.services.filter((name) => this.availability.isUp(name));
  }
}
