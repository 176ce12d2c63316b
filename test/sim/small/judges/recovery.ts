/** At rest, the service runs if there are hosts that may run it. What was stopped or deleted runs nowhere. */
import { findObject } from "../../../../lib/crm/objects.ts";
import type { SimNode } from "../../../../lib/simulator/sim-node.ts";
import { isQuorate } from "../../audits/quorum.ts";
import { auditSettled, unrestOfMembers } from "../../audits/settled.ts";
import { NotLive, Violation } from "../../audits/violation.ts";
import type { Thing } from "../clusters.ts";
import { inMajority, isWhole, works } from "../hosts.ts";
import type { Trial } from "../trial.ts";
import type { Judge } from "./judge.ts";
import { isDisabled } from "./status.ts";

/** On a network that works in part, a ring can need several attempts. */
const RING_ATTEMPTS = 15;

export class Recovery implements Judge {
  constructor(private readonly trial: Trial) {}

  awaited(): string | undefined {
    const { world, struckAt, givingUpMs } = this.trial;
    const majority = inMajority(world);
    if (majority.length === 0 || this.ableHosts().length > 0) return undefined;
    const text = "no majority has quorum";
    if (world.now > struckAt + RING_ATTEMPTS * givingUpMs) throw new NotLive(text);
    return text;
  }

  atRest(): void {
    const { trial } = this;
    const { world, cluster, desk } = trial;
    if (isWhole(world)) {
      const reason = unrestOfMembers(world);
      if (reason !== undefined) throw new NotLive(`all hosts are back, but ${reason}`);
      auditSettled(world, [], []);
    }
    if (desk === undefined) return;
    const status = trial.statusOn(desk);
    if (status.options.maintenanceMode) return;
    // Without fencing, nobody can know that an unmanaged resource has ended on a lost host.
    if (trial.has("maintenance") && !cluster.isFenced && !isWhole(world)) return;
    const able = this.ableHosts();
    const isWilling = ({ name }: SimNode) => !status.nodes.find((n) => n.name === name)?.standby;
    const isStopped = trial.has("disable") && isDisabled(trial, status);
    for (const thing of cluster.things) {
      const exists = thing.ids.some((id) => findObject(status.cib.doc.root, id) !== undefined);
      if (isStopped || !exists) this.auditGone(thing);
      else if (able.some(isWilling)) this.auditServed(thing, able);
    }
  }

  private auditGone(thing: Thing): void {
    const [holder] = this.trial.holdersOf(thing);
    if (holder === undefined || !isWhole(this.trial.world)) return;
    throw new Violation(`${thing.name} is not wanted, but stays on ${holder.name}`);
  }

  private auditServed(thing: Thing, able: readonly SimNode[]): void {
    if (this.trial.holdersOf(thing).some((sim) => able.includes(sim))) return;
    throw new NotLive(`${thing.name} is not recovered`);
  }

  /** If a link between two hosts fails, either can be the one that keeps quorum. */
  private ableHosts(): readonly SimNode[] {
    const { world, cluster } = this.trial;
    if (cluster.acceptsSplit) return world.nodes.filter(works);
    return inMajority(world).filter((sim) => isQuorate(world.view(sim)));
  }
}
