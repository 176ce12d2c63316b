/** At rest, each part of the cluster shows the truth. When a stop on purpose seems done, as it does to `crm --wait`, it is. */
import { resourcesNamed } from "../../../../lib/control/verbs/named.ts";
import { targetRoleOf } from "../../../../lib/pacemaker/status/resources.ts";
import { Role } from "../../../../lib/pacemaker/status/roles.ts";
import type { ClusterStatus } from "../../../../lib/pacemaker/status/state.ts";
import type { SimNode } from "../../../../lib/simulator/sim-node.ts";
import { auditStatus } from "../../audits/status.ts";
import { Violation } from "../../audits/violation.ts";
import { follows, type Thing } from "../clusters.ts";
import { controllersOf } from "../hosts.ts";
import type { Trial } from "../trial.ts";
import type { Judge } from "./judge.ts";

/** Returns whether the configuration has the service stopped, under whichever name. */
export function isDisabled({ cluster }: Trial, { cib, time }: ClusterStatus): boolean {
  const names = cluster.things.find(({ ids }) => ids[0] === cluster.service)?.ids;
  return (names ?? [cluster.service])
    .flatMap((id) => resourcesNamed(cib.doc, time, id))
    .some((resource) => targetRoleOf(resource) === Role.stopped);
}

/** How long the controller must be at rest before `crm --wait` returns. */
const WAIT_MS = 1000;

export class TrueStatus implements Judge {
  private seemsDoneSince: number | undefined;

  constructor(private readonly trial: Trial) {}

  ticked(): void {
    const { now } = this.trial.world;
    const lie = this.trial.has("disable") ? this.lieAboutStop() : undefined;
    this.seemsDoneSince = lie === undefined ? undefined : (this.seemsDoneSince ?? now);
    if (lie !== undefined && now - this.seemsDoneSince >= WAIT_MS) throw new Violation(lie);
  }

  private lieAboutStop(): string | undefined {
    const { trial } = this;
    for (const sim of controllersOf(trial.world)) {
      const { members } = trial.world.view(sim).membership;
      const { things, service } = trial.cluster;
      const isDue = (thing: Thing) => {
        const holders = trial.holdersOf(thing).filter(({ id }) => members.includes(id));
        const leaders = things.filter((one) => follows(thing, one.ids));
        // The status shows a stop that has failed.
        const isKept = (host: SimNode) =>
          leaders.some(
            (one) => trial.isLeftAlone(one, host, sim) || trial.failures.isStuck(host, one),
          );
        return holders.length > 0 && !holders.some(isKept);
      };
      const thing = things.find((one) => follows(one, [service]) && isDue(one));
      if (thing === undefined || trial.unrestOn(sim) !== undefined) continue;
      if (!isDisabled(trial, trial.statusOn(sim))) continue;
      return `${sim.name} shows the stop as done, while ${thing.name} runs`;
    }
    return undefined;
  }

  atRest(): void {
    const { world, cluster } = this.trial;
    for (const sim of controllersOf(world)) {
      const seen = cluster.things.filter((thing) => !this.trial.isMovedUnseen(thing, sim));
      const ids = seen.flatMap((thing) => thing.ids);
      const { membership, controller } = world.view(sim);
      if (!controller.isIdle) continue;
      const { members } = membership;
      // A failed stop makes its host unclean, and maintenance puts off the fencing.
      const awaitsFencing = (host: SimNode) =>
        cluster.isFenced &&
        cluster.things.some(
          (thing) =>
            this.trial.failures.isStuck(host, thing) && this.trial.isLeftAlone(thing, host, sim),
        );
      const part = world.nodes.filter((host) => members.includes(host.id) && !awaitsFencing(host));
      auditStatus(world, part, ids, cluster.isFenced === true);
    }
  }
}
