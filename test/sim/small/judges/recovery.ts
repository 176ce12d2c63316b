/** At rest, the service runs if there are hosts that may run it, and clients reach it. What was stopped or deleted runs nowhere. */
import { findObject } from "../../../../lib/crm/objects.ts";
import type { SimNode } from "../../../../lib/simulator/sim-node.ts";
import { auditSettled, unrestOfMembers } from "../../audits/settled.ts";
import { NotLive, Violation } from "../../audits/violation.ts";
import type { Thing } from "../clusters.ts";
import { inMajority, isWhole, works } from "../hosts.ts";
import type { Trial } from "../trial.ts";
import type { Judge } from "./judge.ts";
import { isDisabled } from "./status.ts";

export class Recovery implements Judge {
  constructor(private readonly trial: Trial) {}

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
    const able = cluster.acceptsSplit ? world.nodes.filter(works) : inMajority(world);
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
    const { world, cluster, services } = this.trial;
    const holder = this.trial.holdersOf(thing).find((sim) => able.includes(sim));
    if (holder === undefined) throw new NotLive(`${thing.name} is not recovered`);
    if (!cluster.hasHook || !isWhole(world) || services.route === holder.name) return;
    throw new NotLive(`the provider routes to ${services.route}, and ${holder.name} serves`);
  }
}
