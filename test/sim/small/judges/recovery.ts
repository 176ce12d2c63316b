/** The service comes to run if there are hosts that may run it. What was stopped or deleted runs nowhere once all are back. */
import { findObject } from "../../../../lib/crm/objects.ts";
import { hasFailures } from "../../../../lib/pacemaker/status/failcounts.ts";
import { leavesOf } from "../../../../lib/pacemaker/status/tree.ts";
import type { SimNode } from "../../../../lib/simulator/sim-node.ts";
import { isQuorate } from "../../audits/quorum.ts";
import { auditSettled, unrestOfMembers } from "../../audits/settled.ts";
import { NotLive } from "../../audits/violation.ts";
import { follows, type Thing } from "../clusters.ts";
import { controllersOf, inMajority, isWhole, works } from "../hosts.ts";
import type { Trial } from "../trial.ts";
import type { Judge } from "./judge.ts";
import { isDisabled } from "./status.ts";

/** The deadline, in times that a host needs to give up. On a network that works in part, a ring can need several attempts. */
const PATIENCE = 15;

export class Recovery implements Judge {
  /** By thing, the hosts that have had it since they were last seen without it, and whether it was left alone there. */
  private readonly hosts = new Map<Thing, Map<SimNode, boolean>>();

  constructor(private readonly trial: Trial) {
    for (const thing of trial.cluster.things) this.hosts.set(thing, new Map());
  }

  striking(): void {
    this.ticked();
  }

  ticked(): void {
    const { trial } = this;
    const { world, desk } = trial;
    const sees = (viewer: SimNode | undefined, { id }: SimNode) =>
      viewer !== undefined && world.view(viewer)?.membership.members.includes(id);
    const isSettled = world.network.isSound && desk && world.view(desk).membership.isSettled;
    for (const [thing, hosts] of this.hosts) {
      const holders = trial.holdersOf(thing);
      const blocked = world.nodes.filter((host) => this.isBlocked(thing, host));
      for (const host of new Set([...holders, ...blocked, ...hosts.keys()])) {
        const isPresent = isSettled && works(host) && sees(desk, host);
        const isLeftAlone = world.nodes.some(
          (viewer) => sees(viewer, host) && this.staysOn(thing, host, viewer),
        );
        if (isPresent && !holders.includes(host) && !isLeftAlone) hosts.delete(host);
        else hosts.set(host, isLeftAlone || (!isPresent && hosts.get(host)));
      }
    }
  }

  /** Without fencing, what has failed to stop is blocked. */
  private isBlocked(thing: Thing, host: SimNode): boolean {
    const { cluster, failures } = this.trial;
    return !cluster.isFenced && failures.isStuck(host, thing);
  }

  private staysOn(thing: Thing, host: SimNode, viewer: SimNode): boolean {
    return this.isBlocked(thing, host) || this.trial.isLeftAlone(thing, host, viewer);
  }

  awaited(): string | undefined {
    const { world, struckAt, failures, givingUpMs } = this.trial;
    const complaint = this.aboutRing() ?? this.aboutThings();
    if (
      complaint !== undefined &&
      world.now > Math.max(struckAt, failures.lastAt) + PATIENCE * givingUpMs
    )
      throw new NotLive(complaint);
    return complaint;
  }

  atRest(): void {
    const { trial } = this;
    const { world } = trial;
    if (isWhole(world) && !controllersOf(world).some((sim) => trial.putsOff(sim)))
      auditSettled(world, [], []);
  }

  /** If a link between two hosts fails, either can be the one that keeps quorum. */
  private ableHosts(): readonly SimNode[] {
    const { world, cluster } = this.trial;
    if (cluster.acceptsSplit) return world.nodes.filter(works);
    return inMajority(world).filter((sim) => isQuorate(world.view(sim)));
  }

  private aboutRing(): string | undefined {
    const { world } = this.trial;
    const reason = isWhole(world) ? unrestOfMembers(world) : undefined;
    if (reason !== undefined) return `all hosts are back, but ${reason}`;
    const isLeaderless = inMajority(world).length > 0 && this.ableHosts().length === 0;
    return isLeaderless ? "no majority has quorum" : undefined;
  }

  private aboutThings(): string | undefined {
    const { trial } = this;
    const { world, cluster, desk } = trial;
    const status = desk && trial.statusOn(desk);
    if (status === undefined) return undefined;
    const able = this.ableHosts();
    // A ban ends with its fail count, which expires or is cleaned up.
    const isWilling = (host: SimNode, leaders: readonly Thing[]) => {
      const node = status.nodes.find(({ name }) => name === host.name);
      const isWornOut = leaders.some((one) => trial.failures.isWornOut(host, one));
      return node === undefined || !(node.standby || (isWornOut && hasFailures(node)));
    };
    // Over links that work one way, a ring can keep a host that has no full link to any other.
    const isWithAble = (sim: SimNode) =>
      able.includes(sim) ||
      (works(sim) && able.some((one) => world.view(one).membership.members.includes(sim.id)));
    const isStopped = trial.has("disable") && isDisabled(trial, status);
    // In a split, only one side may know of that.
    const isStoppedFor = (host: SimNode, thing: Thing) => {
      const own = trial.has("disable") && follows(thing, [cluster.service]) && trial.statusOn(host);
      return own && isDisabled(trial, own);
    };
    // As in Pacemaker, fencing waits until there is a resource to manage.
    const mayFence =
      cluster.isFenced && status.resources.flatMap(leavesOf).some(({ managed }) => managed);
    const isKept = (thing: Thing) =>
      trial.isMovedUnseen(thing, desk) ||
      trial.holdersOf(thing).some((host) => this.staysOn(thing, host, desk)) ||
      // An instance that is blocked may be in any role, and the source of a migration may still have its machine.
      world.nodes.some(
        (host) => (thing.isPromoted || works(host)) && this.isBlocked(thing, host),
      ) ||
      // Without fencing, nobody can know that it has ended on a lost host.
      (!mayFence &&
        [...this.hosts.get(thing)].some(([host, isLeftAlone]) => isLeftAlone && !isWithAble(host)));
    for (const thing of cluster.things) {
      const leaders = cluster.things.filter((one) => follows(thing, one.ids));
      if (leaders.some(isKept)) continue;
      const holders = trial.holdersOf(thing);
      const isWanted =
        !(isStopped && follows(thing, [cluster.service])) &&
        thing.ids.some((id) => findObject(status.cib.doc.root, id));
      const mayStartOn = (host: SimNode) =>
        isWilling(host, leaders) &&
        !isStoppedFor(host, thing) &&
        !leaders.some((one) => trial.isLeftAlone(one, host, desk));
      if (isWanted && able.some(mayStartOn) && !holders.some(isWithAble))
        return `${thing.name} is not recovered`;
      if (!isWanted && holders.length > 0 && isWhole(world))
        return `${thing.name} is not wanted, but stays on ${holders[0].name}`;
    }
    return undefined;
  }
}
