/**
 * Nothing is stopped, and no host is reset, without a reason. A reason lasts until the cluster is at rest without it.
 *
 * A host is in trouble if a fault has hit it, or if it has no majority. A short pause and the crash of a manager are faults only if they
 * meet another fault, or a change of a resource. While a link between just two hosts fails, any other fault can keep all from forming a ring.
 */
import type { SimNode } from "../../../../lib/simulator/sim-node.ts";
import { LostHosts } from "../../audits/lost-hosts.ts";
import { Violation } from "../../audits/violation.ts";
import type { SmallEvent } from "../events.ts";
import { inMajority, isWhole, works } from "../hosts.ts";
import type { Trial } from "../trial.ts";
import type { Judge } from "./judge.ts";

const MILD = /^(pause|manager)$/;
const GRAVE = /^(off|corosync|longpause|hang|cut)$/;
/** These can also make the ring change. */
const ORDERLY = /^(stop|boot|repair)$/;
const ENDING = /^(off|corosync|stop)$/;
/** After these commands, a stop is right on any host. */
const STOPPING = ["disable", "restart", "move", "rename", "delete"];

export class Needless implements Judge {
  private readonly resets: LostHosts;
  /** Since the last rest, with the faults that have lasted beyond it. */
  private events: SmallEvent[] = [];
  private readonly outvoted = new Set<SimNode>();
  private wasTwice = false;
  private wasChanging = false;
  private hasArrived = false;

  constructor(private readonly trial: Trial) {
    this.resets = new LostHosts(trial.world);
  }

  striking(event: SmallEvent): void {
    const { agents, nodes } = this.trial.world;
    // What runs on a host after its start has nothing to do with its end before.
    if (event.kind === "boot") {
      const hasEnded = ({ kind, hosts }: SmallEvent) =>
        ENDING.test(kind) && hosts[0] === event.hosts[0];
      this.events = this.events.filter((one) => !hasEnded(one));
    }
    this.events.push(event);
    this.wasChanging ||= agents.isChanging || nodes.some(({ systemd }) => systemd.isChanging);
    // The probe after an interrupted action fails. On the source of a migration, that counts as a second copy (docs/reference/limits.md).
    const isCutShort = ({ nodeId, effect }: (typeof agents.underWay)[number]) =>
      event.hosts.includes(nodeId) && effect.action === "stop" && this.hasArrived;
    this.wasTwice ||= event.kind === "manager" && agents.underWay.some(isCutShort);
    for (const sim of nodes) if (this.isHit(sim)) this.resets.suspect(sim.name);
  }

  ticked(): void {
    this.resets.auditCauses();
    this.noteMinority();
  }

  changed(): void {
    const { trial } = this;
    this.wasTwice ||= trial.cluster.things.some((thing) => trial.holdersOf(thing).length > 1);
  }

  acting(sim: SimNode, resource: string, action: string): void {
    this.hasArrived ||= action === "migrate_from";
    // Stickiness does not keep a primary from going to the host that is preferred for that role.
    const preferred = this.trial.stage.node("server7");
    const goesHome = sim !== preferred && inMajority(this.trial.world).includes(preferred);
    if (action === "demote" && !goesHome) this.stopped(sim, resource);
  }

  stopped(sim: SimNode, resource: string): void {
    const thing = this.trial.cluster.things.find(({ ids }) => ids.includes(resource));
    if (thing === undefined || this.mayStop(sim)) return;
    throw new Violation(
      `${thing.isPromoted ? resource : thing.name} stops on ${sim.name} needlessly`,
    );
  }

  atRest(): void {
    const { world } = this.trial;
    const lasts = ({ kind, hosts }: SmallEvent) =>
      kind === "cut"
        ? !world.network.isSound
        : !MILD.test(kind) && world.nodes.some((sim) => hosts.includes(sim.id) && !works(sim));
    this.events = isWhole(world) ? [] : this.events.filter(lasts);
    this.outvoted.clear();
    this.wasTwice = this.wasChanging = this.hasArrived = false;
    this.noteMinority();
    this.changed();
  }

  private noteMinority(): void {
    const { world, cluster } = this.trial;
    if (cluster.acceptsSplit) return;
    if (!this.events.some(({ kind }) => GRAVE.test(kind) || ORDERLY.test(kind))) return;
    const majority = inMajority(world);
    for (const sim of world.nodes) if (!majority.includes(sim)) this.outvoted.add(sim);
  }

  private isHit({ id }: SimNode): boolean {
    const faults = this.events.filter(({ kind }) =>
      [MILD, GRAVE, ORDERLY].some((k) => k.test(kind)),
    );
    const isAlone = faults.length === 1 && !this.wasChanging;
    if (faults.length > 1 && faults.some(({ kind, hosts }) => kind === "cut" && hosts.length > 1))
      return true;
    return faults.some(
      ({ kind, hosts }) =>
        hosts.includes(id) && (GRAVE.test(kind) || (MILD.test(kind) && !isAlone)),
    );
  }

  private mayStop(sim: SimNode): boolean {
    const { trial } = this;
    const isLeaving = this.events.some(({ kind, hosts }) => kind === "stop" && hosts[0] === sim.id);
    if (isLeaving || trial.has("standby", sim) || STOPPING.some((kind) => trial.has(kind)))
      return true;
    this.noteMinority();
    return this.wasTwice || this.outvoted.has(sim) || this.isHit(sim);
  }
}
