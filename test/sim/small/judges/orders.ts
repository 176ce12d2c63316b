/** What a thing needs does not stop before the thing has really ended on that host. */
import type { SimNode } from "../../../../lib/simulator/sim-node.ts";
import { Violation } from "../../audits/violation.ts";
import type { Trial } from "../trial.ts";
import type { Judge } from "./judge.ts";

export class Orders implements Judge {
  constructor(private readonly trial: Trial) {}

  acting(sim: SimNode, resource: string, action: string): void {
    if (action === "stop" && this.trial.world.agents.isRunning(sim.id, resource))
      this.stopped(sim, resource);
  }

  stopped(sim: SimNode, resource: string): void {
    const { trial } = this;
    const user = trial.cluster.things.find(
      (thing) => thing.needs === resource && trial.holdersOf(thing).includes(sim),
    );
    // As in Pacemaker, an unmanaged resource does not hold up the stop of what it is ordered after.
    if (user === undefined || trial.isLeftAlone(user, sim, sim)) return;
    throw new Violation(`${resource} stops on ${sim.name} under ${user.name}`);
  }
}
