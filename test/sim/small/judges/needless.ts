/**
 * Nothing is stopped, and no host is reset, without a reason. A fault or a restart is one until the cluster is at rest without it. A second
 * copy is one only for what follows that thing on those hosts, and for as long after its end as a host needs to give something up.
 * So is a failed action, on its host and until the next rest.
 *
 * A host is in trouble if a fault has hit it, or if it has no majority. A short pause and the crash of a manager are faults only if they
 * meet another fault, or a change of a resource. While a link between just two hosts fails, any other fault can keep all from forming a ring.
 */
import type { SimNode } from "../../../../lib/simulator/sim-node.ts";
import { LostHosts } from "../../audits/lost-hosts.ts";
import { isQuorate } from "../../audits/quorum.ts";
import { Violation } from "../../audits/violation.ts";
import type { Migration } from "../../scenes/hypervisor.ts";
import { follows, type Thing } from "../clusters.ts";
import type { SmallEvent } from "../events.ts";
import type { Failure } from "../failures.ts";
import { inMajority, isWhole, works } from "../hosts.ts";
import type { Trial } from "../trial.ts";
import type { Judge } from "./judge.ts";

const MILD = /^(pause|manager)$/;
const GRAVE = /^(off|corosync|longpause|hang|cut)$/;
/** These can also make the ring change. */
const ORDERLY = /^(stop|boot|repair)$/;
const ENDING = /^(off|corosync|stop)$/;

interface Doubling {
  readonly hosts: Set<SimNode>;
  /** Those of them that have given up something of which one copy stays. */
  readonly losers: Set<SimNode>;
  until: number;
}

export class Needless implements Judge {
  private readonly resets: LostHosts;
  /** Since the last rest, with the faults that have lasted beyond it. */
  private events: SmallEvent[] = [];
  private readonly outvoted = new Set<SimNode>();
  private readonly doublings = new Map<Thing, Doubling>();
  private failures: Failure[] = [];
  /** The failed monitors that no stop has followed yet. */
  private unrecovered: Failure[] = [];
  /** The things that have left a host for the preferred one since the last event. */
  private readonly goneHome = new Set<Thing>();
  /** The things that a host in trouble has had since the last rest. */
  private readonly endangered = new Set<Thing>();
  /** The hosts that have begun a demotion since the last rest. */
  private readonly demoted = new Set<SimNode>();
  /** The migration under way, if an administrator had asked for it when it began. No later command can call it back. */
  private ordered: Migration | undefined;
  private wasChanging = false;
  private isRested = true;

  constructor(private readonly trial: Trial) {
    this.resets = new LostHosts(trial.world);
  }

  striking(event: SmallEvent): void {
    const { agents, nodes } = this.trial.world;
    // A minority can last for less than a tick.
    this.noteMinority();
    // What runs on a host after its start has nothing to do with its end before.
    if (event.kind === "boot") {
      const hasEnded = ({ kind, hosts }: SmallEvent) =>
        ENDING.test(kind) && hosts[0] === event.hosts[0];
      this.events = this.events.filter((one) => !hasEnded(one));
    }
    this.events.push(event);
    this.isRested = false;
    this.goneHome.clear();
    this.wasChanging ||= agents.isChanging || nodes.some(({ systemd }) => systemd.isChanging);
    for (const sim of nodes)
      if (this.isHit(sim) || this.isUnproven(sim)) this.resets.suspect(sim.name);
    this.noteEndangered();
  }

  failing(failure: Failure): void {
    this.failures.push(failure);
    if (failure.action === "monitor") this.unrecovered.push(failure);
    if (failure.action === "stop") this.resets.suspect(failure.sim.name);
  }

  ticked(): void {
    this.resets.auditCauses();
    this.noteMinority();
    this.noteEndangered();
    this.changed();
  }

  changed(): void {
    const { trial, doublings } = this;
    const { now } = trial.world;
    for (const thing of trial.cluster.things) {
      if (now > doublings.get(thing)?.until) doublings.delete(thing);
      const holders = trial.holdersOf(thing);
      if (holders.length < 2) continue;
      const doubling = doublings.get(thing) ?? { hosts: new Set(), losers: new Set(), until: 0 };
      for (const sim of holders) doubling.hosts.add(sim);
      doubling.until = now + trial.givingUpMs;
      doublings.set(thing, doubling);
    }
  }

  acting(sim: SimNode, resource: string, action: string): void {
    const { cluster, hypervisor } = this.trial;
    if (action === "migrate_to" && this.isOrdered(sim, cluster.things[0], resource))
      this.ordered = hypervisor.sending;
    if (action !== "demote") return;
    this.judge(sim, resource, true);
    this.demoted.add(sim);
  }

  stopped(sim: SimNode, resource: string): void {
    const { events, struckAt, world, hypervisor } = this.trial;
    const isByHand = events.at(-1)?.kind === "byhand" && world.now === struckAt;
    const hasArrived = this.ordered?.source === sim.id && this.ordered === hypervisor.arrived;
    if (hasArrived) this.ordered = undefined;
    if (!isByHand && !hasArrived) this.judge(sim, resource, false);
    this.unrecovered = this.unrecovered.filter(
      (one) => one.sim !== sim || one.resource !== resource,
    );
  }

  private judge(sim: SimNode, resource: string, isDemotion: boolean): void {
    const thing = this.trial.cluster.things.find(({ ids }) => ids.includes(resource));
    if (thing === undefined) return;
    // A replica has no reason to stop when only its role is wrong.
    const isOfReplica = thing.isPromoted && !isDemotion;
    if (!isOfReplica && (this.endsCopy(sim, thing) || this.goesHome(sim, thing))) return;
    if (this.hasFailed(sim, thing) || this.losesBase(thing) || this.mayBeSecond()) return;
    if (isOfReplica && this.seemsFailed(sim)) return;
    if (this.joinsItsUnit(sim, thing)) return;
    // The demotion was judged, and what runs with the primary follows it.
    if (!thing.isPromoted && this.demoted.has(sim)) return;
    // It cannot go on if what it needs is on such a host.
    const needed = this.trial.cluster.things.filter(({ ids }) => ids.includes(thing.needs));
    const hosts = [sim, ...needed.flatMap((one) => this.trial.holdersOf(one))];
    if (hosts.some((host) => this.isOrdered(host, thing, resource) || this.isInTrouble(host)))
      return;
    const what = isOfReplica ? resource : thing.name;
    throw new Violation(`${what} stops on ${sim.name} needlessly`);
  }

  /** Maintenance in the middle of a move leaves the unit behind. The address has gone on, and returns to it afterwards. */
  private joinsItsUnit(sim: SimNode, thing: Thing): boolean {
    const { trial } = this;
    const isLeftBehind = (unit: Thing) =>
      unit.isUnit &&
      follows(thing, unit.ids) &&
      !trial.holdersOf(unit).includes(sim) &&
      trial.holdersOf(unit).length > 0;
    const wasInterrupted = trial.events.some(({ kind }) => kind === "maintenance");
    return wasInterrupted && !thing.isUnit && trial.cluster.things.some(isLeftBehind);
  }

  /** Only the host from which a service was moved by hand could tell that this is not a second copy. */
  private mayBeSecond(): boolean {
    return this.trial.has("byhand") && this.isHit(this.trial.stage.node("server7"));
  }

  /** The address stays while its unit is restarted. It leaves a host that the unit avoids as soon as there is another. */
  private hasFailed(sim: SimNode, thing: Thing): boolean {
    const { trial } = this;
    const avoids = (one: Thing) =>
      trial.failures.isWornOut(sim, one) && !trial.holdersOf(one).includes(sim);
    if (trial.cluster.things.some((one) => one !== thing && follows(thing, one.ids) && avoids(one)))
      return true;
    const takesAlong = ({ thing: failed }: Failure) =>
      failed === thing ||
      (follows(thing, failed.ids) &&
        (!failed.isUnit || this.trial.failures.isWornOut(sim, failed)));
    return this.failures.some((one) => one.sim === sim && takesAlong(one));
  }

  /** A host that has stopped cleanly may have left something running, or be one that the new managers have never seen. */
  private isUnproven(sim: SimNode): boolean {
    const { trial } = this;
    const isAway = this.events.some(({ kind, hosts }) => kind === "stop" && hosts[0] === sim.id);
    return isAway && ["maintenance", "unmanage", "manager", "boot"].some((one) => trial.has(one));
  }

  /** Pacemaker's history keeps a failure, but only the last operation after it. If that is a demotion, the failure reads as not recovered. */
  private seemsFailed(sim: SimNode): boolean {
    return this.demoted.has(sim) && this.trial.failures.standing.some((one) => one.sim === sim);
  }

  /** A mandatory order stops a thing on any host when what it comes after is lost. */
  private losesBase(thing: Thing): boolean {
    const isBase = (one: Thing) => one !== thing && follows(thing, one.ids);
    return !thing.keepsOne && this.endangered.values().some(isBase);
  }

  private noteEndangered(): void {
    const { trial, outvoted } = this;
    for (const thing of trial.cluster.things) {
      if (trial.holdersOf(thing).some((sim) => outvoted.has(sim) || this.isHit(sim)))
        this.endangered.add(thing);
    }
  }

  private endsCopy(sim: SimNode, thing: Thing): boolean {
    let isRight = false;
    for (const [doubled, { hosts, losers }] of this.doublings) {
      if (!hosts.has(sim) || !follows(thing, doubled.ids)) continue;
      if (thing.keepsOne) losers.add(sim);
      isRight ||= !thing.keepsOne || losers.size < hosts.size;
    }
    return isRight;
  }

  /** Stickiness does not keep a primary from going to the host that is preferred for that role. It goes once. */
  private goesHome(sim: SimNode, thing: Thing): boolean {
    const { cluster, stage } = this.trial;
    const preferred = stage.node("server7");
    const isWithPrimary = cluster.things.some((one) => one.isPromoted && follows(thing, one.ids));
    if (!isWithPrimary || sim === preferred || !this.canTake(preferred)) return false;
    const isFirst = !this.goneHome.has(thing);
    this.goneHome.add(thing);
    return isFirst;
  }

  private canTake(sim: SimNode): boolean {
    const { trial } = this;
    return inMajority(trial.world).includes(sim) && !trial.has("standby", sim);
  }

  atRest(): void {
    const { world, failures } = this.trial;
    const lasts = ({ kind, hosts }: SmallEvent) =>
      kind === "cut"
        ? !world.network.isSound
        : !MILD.test(kind) && world.nodes.some((sim) => hosts.includes(sim.id) && !works(sim));
    this.events = isWhole(world) ? [] : this.events.filter(lasts);
    // What is left alone or blocked is recovered later. So is what a host that is away, or a bad link, holds up.
    const isHeldUp = (one: Failure) => !isWhole(world) && this.unrecovered.includes(one);
    const isOpen = (one: Failure) =>
      failures.isStuck(one.sim, one.thing) ||
      this.trial.isLeftAlone(one.thing, one.sim, one.sim) ||
      isHeldUp(one);
    this.failures = this.failures.filter(isOpen);
    for (const sim of world.nodes) {
      const isFine = works(sim) && world.network.isSound && isQuorate(world.view(sim));
      if (isFine && !this.failures.some((one) => one.sim === sim)) this.resets.acquit(sim.name);
    }
    // What has ended by now was not given up for a copy that is left.
    for (const { losers } of this.doublings.values()) losers.clear();
    this.demoted.clear();
    this.outvoted.clear();
    this.endangered.clear();
    this.wasChanging = false;
    this.isRested = true;
    this.noteMinority();
  }

  private noteMinority(): void {
    const { world, cluster } = this.trial;
    if (cluster.acceptsSplit) return;
    // A fencing is no event, and can leave the rest without a majority too.
    const isAnyOff = world.nodes.some(({ bootedAt }) => bootedAt === undefined);
    const mayLackVotes = this.events.some(({ kind }) => GRAVE.test(kind) || ORDERLY.test(kind));
    if (!isAnyOff && !mayLackVotes) return;
    // A manager that has crashed is back in a moment.
    const majority = inMajority(
      world,
      ({ node }) => node.corosync && !node.isCorosyncHeld && !node.isManagerHeld,
    );
    for (const sim of world.nodes) if (!majority.includes(sim)) this.outvoted.add(sim);
  }

  private isHit({ id }: SimNode): boolean {
    const faults = this.events.filter(({ kind }) =>
      [MILD, GRAVE, ORDERLY].some((k) => k.test(kind)),
    );
    const isAlone = faults.length === 1 && !this.wasChanging;
    const isPartlyCut = faults.some(({ kind, hosts }) => kind === "cut" && hosts.length > 1);
    const others = faults.filter(({ kind }) => kind !== "repair");
    if (isPartlyCut && others.length > 1 && !this.isRested) return true;
    const isGrave = (kind: string) =>
      GRAVE.test(kind) ||
      (kind === "pause" && !isAlone) ||
      (kind === "manager" && this.wasChanging);
    return faults.some(({ kind, hosts }) => hosts.includes(id) && isGrave(kind));
  }

  /** Returns whether an administrator has asked for this stop. */
  private isOrdered(sim: SimNode, thing: Thing, resource: string): boolean {
    const { trial, events } = this;
    const isLeaving = events.some(({ kind, hosts }) => kind === "stop" && hosts[0] === sim.id);
    if (isLeaving || trial.has("standby", sim)) return true;
    if (!follows(thing, [trial.cluster.service])) return false;
    const move = trial.events.findLast(({ kind }) => kind === "move");
    const target = move && trial.stage.node(`server${move.hosts[0]}`);
    return (
      (target !== undefined && target !== sim && (events.includes(move) || this.canTake(target))) ||
      events.some(({ kind }) => kind === "restart") ||
      ["disable", "delete"].some((kind) => trial.has(kind)) ||
      (trial.has("rename") && resource === trial.cluster.service)
    );
  }

  private isInTrouble(sim: SimNode): boolean {
    this.noteMinority();
    return this.outvoted.has(sim) || this.isHit(sim) || this.waitsForAll(sim);
  }

  /** If all others pause one after another, no ring forms for longer than any of the pauses. */
  private waitsForAll(sim: SimNode): boolean {
    const others = this.trial.world.nodes.filter((one) => one !== sim);
    const hasPaused = ({ id }: SimNode) =>
      this.events.some(({ kind, hosts }) => kind === "pause" && hosts.includes(id));
    return others.length > 1 && others.every(hasPaused);
  }
}
