/** All members of a round work at the same protocol level, and no copy of the CIB diverges, whichever releases they run. */
import type { SimNode } from "../../../lib/simulator/sim-node.ts";
import type { World } from "../../../lib/simulator/world.ts";
import { Violation } from "./violation.ts";

export class OneLevel {
  private readonly levels = new Map<string, number>();

  check(world: World, sim: SimNode): void {
    const view = world.view(sim);
    if (view?.membership.isSynchronised !== true) return;
    if (view.divergence?.isNoticed) throw new Violation(`${sim.name} has noticed another CIB`);
    const round = `${view.membership.label} in round ${view.membership.roundSeq}`;
    const { level } = view.context;
    const known = this.levels.get(round) ?? level;
    this.levels.set(round, known);
    if (known !== level) {
      throw new Violation(`${sim.name} is at level ${level} in ${round}, another at ${known}`);
    }
  }
}
