/**
 * Without fencing, a resource can run on both sides of a split for a moment. This audit limits how long. It counts only the
 * time in which the managers of both hosts could act: one that is dead or stalled stops nothing, and only fencing helps
 * against that. A new manager gets the whole time anew; one that was stalled goes on with what is left of it.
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
  /** How much of its time counts. */
  lastedMs: number;
  checkedAt: number;
  /** Whether a manager was stalled at the last check. */
  isStalled: boolean;
}

export class Overlap {
  private readonly pairs = new Map<string, Pair>();

  /** The longest time allowed from both running to one stopped. */
  private readonly boundMs: number;

  constructor(timers: TotemTimers) {
    this.boundMs = givingUpMs(timers);
  }

  check(world: World): void {
    const seen = new Set<string>();
    for (const resource of world.agents.running.keys()) {
      const nodes = world.agents.nodesOf(resource);
      if (nodes.length < 2 || MANY.has(resource)) continue;
      const key = `${resource} ${nodes.join(" ")}`;
      seen.add(key);
      this.measure(world, key, {
        resource,
        nodes,
        lastedMs: 0,
        checkedAt: world.now,
        isStalled: false,
      });
    }
    for (const key of [...this.pairs.keys()]) if (!seen.has(key)) this.pairs.delete(key);
  }

  private measure(world: World, key: string, fresh: Pair): void {
    const pair = this.pairs.get(key) ?? fresh;
    this.pairs.set(key, pair);
    const holders = world.nodes.filter((n) => fresh.nodes.includes(n.id));
    const isStalled = holders.some(({ node }) => node.isManagerHeld);
    if (!holders.every((sim) => this.hasManager(world, sim))) pair.lastedMs = 0;
    else if (!isStalled && !pair.isStalled) pair.lastedMs += world.now - pair.checkedAt;
    pair.checkedAt = world.now;
    pair.isStalled = isStalled;
    if (pair.lastedMs <= this.boundMs) return;
    throw new Violation(
      `${fresh.resource} has run on nodes ${fresh.nodes.join(" ")} at once for ${Math.round(pair.lastedMs)} ms`,
    );
  }

  private hasManager(world: World, sim: SimNode): boolean {
    const view = world.view(sim);
    return view !== undefined && view.membership.phase !== "none";
  }
}
