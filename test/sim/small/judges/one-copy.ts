/**
 * Each thing exists once. With fencing there is no exception. Otherwise there are those that the manual promises (docs/reference/limits.md,
 * and lib/SAFETY.md "Safety rules" 13), and each ends as soon after its cause as a host can give a copy up:
 *
 * - With `accept-split`, the two hosts do not reach each other, or one has just woken up alone.
 * - A host was told to leave its copy alone while the other was away, and has not met it since.
 * - The hosts were not in one ring when the second copy was ordered, and one of them cannot stop its own: it is paused, its
 *   manager has just died, or the stop has failed and is not cleaned up.
 * - A machine has arrived while one end of its migration was out of the cluster. It is found by the timeout of `migrate_to`,
 *   which begins anew for a manager that is new.
 * - A unit is starting, and only its probe can show that, which answers at the end. A known copy does not stop for a guess.
 *
 * A further fault that breaks the ring before such a copy has ended begins that time anew.
 * A unit that stops slowly has the time of that stop on top. Maintenance permits no second copy, but keeps one that is there.
 */
import type { SimNode } from "../../../../lib/simulator/sim-node.ts";
import { Violation } from "../../audits/violation.ts";
import { ARRIVAL_MS, MIGRATION_TIMEOUT_MS, type Thing } from "../clusters.ts";
import type { SmallEvent } from "../events.ts";
import { areLinked, isWhole, works } from "../hosts.ts";
import type { Trial } from "../trial.ts";
import type { Judge } from "./judge.ts";

interface Overlap {
  readonly since: number;
  /** Returns when its cause was last there. */
  readonly causeAt: () => number;
}

/** For a plan and its probe. */
const PROBE_MS = 500;
const NEVER = Number.NEGATIVE_INFINITY;

export class OneCopy implements Judge {
  /** By thing, the hosts that have it, the oldest copy first. */
  private readonly holders = new Map<Thing, readonly SimNode[]>();
  private readonly overlaps = new Map<Thing, Map<string, Overlap>>();
  /** When each host was last unable to stop anything. */
  private readonly unableAt = new Map<SimNode, number>();
  /** When each host's manager was last not paused. */
  private readonly ranAt = new Map<SimNode, number>();
  /** The hosts whose manager was killed, until the next one has a membership, and by when it must have one. */
  private readonly restartsBy = new Map<SimNode, number>();
  /** By the ids of two hosts, when the first has last missed the second in its ring. */
  private readonly apartAt = new Map<string, number>();
  /** When the last manager that replaced a killed one has got its membership. */
  private renewedAt = NEVER;
  /** When a unit was last starting on a host whose manager is new. */
  private guessedAt = NEVER;
  /** By host that leaves something alone, the hosts that have heard of that. */
  private readonly toldOf = new Map<SimNode, Set<SimNode>>();
  /** When there was last such a host in a cluster that is not whole. */
  private partedAt = NEVER;
  private splitAt = NEVER;
  private brokenAt = NEVER;
  private strayAt = NEVER;
  private readonly maintainedAt = new Map<Thing, number>();
  /** When the migration times out whose machine has arrived like that. */
  private strayUntil = NEVER;
  private arrived: unknown;

  constructor(private readonly trial: Trial) {
    this.changed();
  }

  striking({ kind, hosts }: SmallEvent): void {
    const { world, givingUpMs } = this.trial;
    const sim = world.nodes.find(({ id }) => id === hosts[0]);
    // On a link that works in part, a host needs one more token timeout to give up on its ring.
    const noticingMs = kind === "cut" && hosts.length > 1 ? world.timers.tokenMs : 0;
    if (/^(cut|off|corosync|(long)?pause)$/.test(kind)) this.brokenAt = world.now + noticingMs;
    if (kind === "manager") this.restartsBy.set(sim, world.now + givingUpMs);
  }

  ticked(): void {
    this.noteCauses();
    for (const thing of this.overlaps.keys()) this.audit(thing);
  }

  /** A host can learn of maintenance and leave within one tick. */
  planned(): void {
    this.noteLeftRunning();
  }

  changed(): void {
    const { trial } = this;
    this.noteCauses();
    for (const thing of trial.cluster.things) {
      const [before, now] = [this.holders.get(thing) ?? [], trial.holdersOf(thing)];
      const holders = now.toSorted((a, b) => +!before.includes(a) - +!before.includes(b));
      this.holders.set(thing, holders);
      const overlaps = new Map<string, Overlap>();
      for (const [at, newer] of holders.entries()) {
        for (const older of holders.slice(0, at)) {
          const key = [older.name, newer.name].sort().join(" and ");
          overlaps.set(
            key,
            this.overlaps.get(thing)?.get(key) ?? this.overlap(thing, older, newer),
          );
        }
      }
      this.overlaps.set(thing, overlaps);
      this.audit(thing);
    }
  }

  awaited(): string | undefined {
    this.noteCauses();
    if (this.strayAt === this.trial.world.now) return "a machine has to be found";
    const all = [...this.overlaps.values()].flatMap((overlaps) => [...overlaps.values()]);
    const isDue = all.some(({ causeAt }) => causeAt() < this.trial.world.now);
    return isDue ? "a second copy has to end" : undefined;
  }

  private noteCauses(): void {
    const { world, cluster, failures } = this.trial;
    const { now, nodes } = world;
    for (const sim of nodes) {
      const isStarting = now < (this.restartsBy.get(sim) ?? NEVER);
      const isStuck = cluster.things.some((thing) => failures.isLeftStuck(sim, thing));
      if (sim.node.isManagerHeld || isStarting || isStuck) this.unableAt.set(sim, now);
      if (!sim.node.isManagerHeld) this.ranAt.set(sim, now);
      if (this.trial.has("manager", sim) && sim.systemd.isChanging) this.guessedAt = now;
      const isBack = world.view(sim)?.membership.isSynchronised === true;
      const ring = world.view(sim)?.membership.ringMembers ?? [];
      for (const { id } of nodes) if (!ring.includes(id)) this.apartAt.set(`${sim.id} ${id}`, now);
      if (isBack && this.restartsBy.has(sim)) this.renewedAt = now;
      if (isBack || sim.bootedAt === undefined) this.restartsBy.delete(sim);
    }
    // A host in maintenance keeps its services when its corosync dies, which the other cannot tell from a split.
    const isSilent = (sim: SimNode) =>
      this.trial.has("maintenance", sim) && this.trial.has("corosync", sim) && !sim.isUp;
    if (!areLinked(world, nodes[0].id, nodes[1].id) || nodes.some(isSilent)) this.splitAt = now;
    for (const [thing, holders] of this.holders) {
      const isKept = (host: SimNode) =>
        holders.some((viewer) => this.trial.isLeftAlone(thing, host, viewer));
      if (holders.length > 1 && holders.some(isKept)) this.maintainedAt.set(thing, now);
    }
    this.noteLeftRunning();
    this.noteArrival();
  }

  private noteLeftRunning(): void {
    const { trial, toldOf } = this;
    const { world, cluster } = trial;
    for (const host of world.nodes) {
      const knows = (viewer: SimNode) =>
        cluster.things.some((thing) => trial.isLeftAlone(thing, host, viewer));
      if (knows(host)) toldOf.set(host, toldOf.get(host) ?? new Set());
      else if (works(host)) toldOf.delete(host);
      for (const viewer of toldOf.has(host) ? world.nodes.filter(knows) : [])
        toldOf.get(host).add(viewer);
    }
    if (toldOf.size > 0 && !isWhole(world)) this.partedAt = world.now;
  }

  private noteArrival(): void {
    const { world, hypervisor } = this.trial;
    const { arrived } = hypervisor;
    if (arrived !== undefined && arrived !== this.arrived) {
      const { source, target } = arrived;
      if (!this.isInCluster(source) || !this.isInCluster(target))
        this.strayUntil =
          Math.max(world.now - ARRIVAL_MS, this.renewedAt) + MIGRATION_TIMEOUT_MS + PROBE_MS;
    }
    this.arrived = arrived;
    if (isWhole(world)) this.strayUntil = NEVER;
    if (world.now <= this.strayUntil) this.strayAt = world.now;
  }

  private isInCluster(id: number): boolean {
    const { world, desk } = this.trial;
    const membership = desk && world.view(desk).membership;
    return membership?.quorate === true && membership.members.includes(id);
  }

  private overlap(thing: Thing, older: SimNode, newer: SimNode): Overlap {
    const { world, cluster } = this.trial;
    const since = world.now;
    if (cluster.isFenced || older === newer) return { since, causeAt: () => NEVER };
    // A start that was ordered while they were apart can take effect a moment after they have met.
    // A takeover is final, even if the corosync of a manager that hangs has returned.
    const misses = (one: SimNode, other: SimNode) =>
      (this.apartAt.get(`${one.id} ${other.id}`) ?? NEVER) >
      Math.min(since - this.trial.givingUpMs, this.ranAt.get(other));
    const isLost = misses(newer, older);
    // A host that wakes up finishes the start that it had begun, before it knows that it was taken over.
    const isLate = !isLost && misses(older, newer);
    const isUntold = isLost && this.toldOf.get(older)?.has(newer) === false;
    const causeAt = () =>
      Math.max(
        cluster.acceptsSplit
          ? Math.max(this.splitAt, isLost ? this.lastUnable(newer) : NEVER)
          : NEVER,
        isUntold ? this.partedAt : NEVER,
        isLost ? Math.max(this.lastUnable(older), this.lastUnable(newer, since)) : NEVER,
        isLate ? this.lastUnable(newer) : NEVER,
        this.strayAt,
        thing.isUnit && this.guessedAt > since ? this.guessedAt : NEVER,
        this.brokenAt > since ? this.brokenAt : NEVER,
        this.maintainedAt.get(thing) > since ? this.maintainedAt.get(thing) : NEVER,
      );
    return { since, causeAt };
  }

  private lastUnable(sim: SimNode, since = NEVER): number {
    const at = this.unableAt.get(sim) ?? NEVER;
    return at > since ? at : NEVER;
  }

  private audit(thing: Thing): void {
    const { world, givingUpMs } = this.trial;
    const { now } = world;
    for (const [hosts, { since, causeAt }] of this.overlaps.get(thing)) {
      const endsBy = causeAt() + givingUpMs;
      if (now < Math.max(endsBy, since) + (thing.slowStopMs ?? 0)) continue;
      throw new Violation(`${thing.name} ${now === since ? "is" : "stays"} on ${hosts}`);
    }
  }
}
