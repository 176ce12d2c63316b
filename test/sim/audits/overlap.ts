/**
 * Without fencing, a resource can run on both sides of a split for a moment. This audit limits how long. It counts only the
 * time in which the managers of both hosts could act: one that is dead or stalled stops nothing, and only fencing helps
 * against that.
 *
 * A single fault costs no more than the time of a stop: the losing side gives up its quorum before the majority takes over,
 * or, if no ring forms there, at that moment. The limit allows for two faults at the worst time: corosync stalls just before
 * that moment, and its manager notices this after the token timeout, a round of consensus, and a quarter of both.
 */
import type { TotemTimers } from "../../../lib/corosync/totem/api.ts";
import type { SimNode } from "../../../lib/simulator/sim-node.ts";
import type { World } from "../../../lib/simulator/world.ts";
import { MANY } from "./one-copy.ts";
import { Violation } from "./violation.ts";

/** Time to make a plan and carry it out, on a ring that loses many messages. */
const STOP_MS = 1000;

/** Returns how long a host that can act needs at most to notice that it must stop something quick, and to do so. */
export function givingUpMs({ tokenMs, consensusMs }: TotemTimers): number {
  return 1.25 * (tokenMs + consensusMs) + STOP_MS;
}

interface Pair {
  readonly resource: string;
  readonly nodes: readonly number[];
  since: number;
}

export class Overlap {
  private readonly pairs = new Map<string, Pair>();
  /** The longest overlap so far. */
  longestMs = 0;

  /** The longest time allowed from both running to one stopped. */
  private readonly boundMs: number;

  constructor(timers: TotemTimers) {
    this.boundMs = givingUpMs(timers);
  }

  check(world: World): void {
    if (world.agents.failureRate > 0) return;
    const seen = new Set<string>();
    for (const resource of world.agents.running.keys()) {
      const nodes = world.agents.nodesOf(resource);
      if (nodes.length < 2 || MANY.has(resource)) continue;
      const key = `${resource} ${nodes.join(" ")}`;
      seen.add(key);
      this.measure(world, key, { resource, nodes, since: world.now });
    }
    for (const key of [...this.pairs.keys()]) if (!seen.has(key)) this.pairs.delete(key);
  }

  private measure(world: World, key: string, fresh: Pair): void {
    const pair = this.pairs.get(key) ?? fresh;
    this.pairs.set(key, pair);
    const holders = world.nodes.filter((n) => fresh.nodes.includes(n.id));
    if (!holders.every((sim) => this.canAct(world, sim))) pair.since = world.now;
    const lasted = world.now - pair.since;
    this.longestMs = Math.max(this.longestMs, lasted);
    if (lasted <= this.boundMs) return;
    throw new Violation(
      `${fresh.resource} has run on nodes ${fresh.nodes.join(" ")} at once for ${Math.round(lasted)} ms`,
    );
  }

  private canAct(world: World, sim: SimNode): boolean {
    const view = world.view(sim);
    if (view === undefined || view.membership.phase === "none") return false;
    return !sim.node.isManagerHeld && sim.disk.slowMs === 0;
  }
}
