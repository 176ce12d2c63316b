/**
 * A controller does not make the same plan again and again. Retries that the configuration asks
 * for are no loop: each raises a fail count, which the administrator sees and can limit.
 */
import type { ScheduleResult } from "../../../lib/pacemaker/scheduler/api.ts";
import type { SimNode } from "../../../lib/simulator/sim-node.ts";
import type { World } from "../../../lib/simulator/world.ts";
import { sourcesOf } from "./rules.ts";
import { Violation } from "./violation.ts";

/** Each node that joins can cause a few equal plans. A loop makes five or more in a second. */
const MOST_PLANS = 30;
const WINDOW_MS = 10_000;

export class PlanLoop {
  private sources: readonly unknown[] = [];
  /** When each plan was made since the configuration or an attribute has changed. */
  private readonly times = new Map<string, readonly number[]>();

  planned(world: World, sim: SimNode, { graph }: ScheduleResult): void {
    const view = world.view(sim);
    if (view === undefined) return;
    const sources = [sim, ...sourcesOf(view.doc.root)];
    if (sources.some((one, at) => one !== this.sources[at])) this.times.clear();
    this.sources = sources;
    const plan = graph.synapses
      .flatMap(({ actions }) => actions.filter(({ kind }) => kind !== "pseudo_event"))
      .map(({ operation, operationKey = operation, node }) => `${operationKey} on ${node?.name}`)
      .join(", ");
    const recent = (this.times.get(plan) ?? []).filter((at) => at > world.now - WINDOW_MS);
    this.times.set(plan, [...recent, world.now]);
    if (recent.length < MOST_PLANS) return;
    throw new Violation(`${sim.name} plans in a loop: ${plan || "nothing to do"}`);
  }
}
