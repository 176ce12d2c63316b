/**
 * What lib/daemon/pacemakerd/watching does on a real host, for one unit and one address: it looks at
 * them after each change, and the product's own classes decide what the manager hears of it.
 */

import { NetworkChanges } from "../../../lib/pacemaker/manager/node/watching/network-changes.ts";
import type { WatchEffect } from "../../../lib/pacemaker/manager/values/api/watching.ts";
import type { Cause } from "../../../lib/pacemaker/scheduler/api.ts";
import { unitState } from "../../../lib/pacemaker/systemd/state.ts";
import { EXIT_PROPERTY, UnitWatch } from "../../../lib/pacemaker/systemd/watch.ts";
import type { SimNode } from "../../../lib/simulator/sim-node.ts";
import type { World } from "../../../lib/simulator/world.ts";
import { ofRelease } from "../releases.ts";

export const [UNIT, ADDRESS, IP] = ["u1", "a1", "10.0.0.100"];
const NIC = "eth1";
/** From a change to the look at it. */
const LOOK_MS = 50;
const [EXITED, KILLED] = [1, 2];

interface Watch {
  readonly managerLife: number;
  readonly unit?: UnitWatch;
  readonly look: () => void;
}

export class Watchers {
  /** Hosts whose service network is being restarted, and whether its interface is down for that. */
  private readonly restarting = new Map<SimNode, boolean>();
  /** Hosts whose unit was last ended by SIGKILL, after which systemd shows it as failed. */
  private readonly killed = new Set<number>();
  /** By node and resource. */
  private readonly watches = new Map<string, Watch>();

  constructor(
    private readonly world: World,
    private readonly isRelease: boolean,
  ) {}

  set(sim: SimNode, { resource, subjects: [subject] }: WatchEffect): void {
    const key = `${sim.id} ${resource}`;
    this.watches.delete(key);
    if (subject === undefined) return;
    const watch =
      subject.kind === "address"
        ? this.ofAddress(sim)
        : this.ofUnit(sim, subject.kind === "unit" ? "up" : "down");
    this.watches.set(key, { ...watch, managerLife: sim.managerLife });
    this.lookIn(sim, resource, LOOK_MS);
  }

  /** A service has come up or gone down. */
  changed(nodeId: number, resource: string): void {
    const sim = this.world.nodes.find(({ id }) => id === nodeId);
    if (sim !== undefined && this.watches.has(`${nodeId} ${resource}`)) {
      this.lookIn(sim, resource, LOOK_MS);
    }
  }

  /** `systemctl stop` or `systemctl start` by somebody else than the cluster. */
  runJob(sim: SimNode, verb: "start" | "stop"): void {
    const { agents, now } = this.world;
    if (verb === "start") agents.startByHand(sim.id, UNIT);
    else this.endUnit(sim, EXITED);
    this.watches.get(`${sim.id} ${UNIT}`)?.unit?.jobEnded(now);
    this.changed(sim.id, UNIT);
  }

  killUnit(sim: SimNode): void {
    this.endUnit(sim, KILLED);
  }

  private endUnit({ id }: SimNode, code: number): void {
    if (code === KILLED) this.killed.add(id);
    this.watches.get(`${id} ${UNIT}`)?.unit?.changed(new Map([[EXIT_PROPERTY, code]]));
    this.world.agents.die(this.world.now, id, UNIT);
  }

  /** Takes all addresses from the service network's interface. Only the host's own comes back. */
  restartNetwork(sim: SimNode, forMs: number, isDown: boolean): void {
    const { world } = this;
    const start = `${sim.id} ${ADDRESS} start`;
    this.restarting.set(sim, isDown);
    world.agents.broken.add(start);
    world.agents.die(world.now, sim.id, ADDRESS);
    world.after(forMs, () => {
      this.restarting.delete(sim);
      world.agents.broken.delete(start);
      this.changed(sim.id, ADDRESS);
    });
  }

  private lookIn(sim: SimNode, resource: string, delayMs: number): void {
    this.world.after(delayMs, () => {
      const watch = this.watches.get(`${sim.id} ${resource}`);
      if (watch?.managerLife === sim.managerLife) watch.look();
    });
  }

  private tell(sim: SimNode, resource: string, what: string, cause: Cause): void {
    this.world.toManager(sim, { kind: "noticed", resource, what, cause });
  }

  private ofUnit(sim: SimNode, expected: "up" | "down"): Omit<Watch, "managerLife"> {
    const { world } = this;
    const unit = new UnitWatch(expected);
    const look = () => {
      const isUp = world.agents.isRunning(sim.id, UNIT);
      if (isUp) this.killed.delete(sim.id);
      const active = isUp ? "active" : this.killed.has(sim.id) ? "failed" : "inactive";
      const properties = { Id: "app.service", ActiveState: active, Job: [0] };
      const change = unit.see(world.now, unitState(new Map(Object.entries(properties))));
      if (change !== undefined) this.tell(sim, UNIT, change.what, change.cause);
    };
    return { unit, look };
  }

  private ofAddress(sim: SimNode): Omit<Watch, "managerLife"> {
    const { world } = this;
    const changes: NetworkChanges = this.isRelease
      ? new (ofRelease("node/watching/network-changes.ts").NetworkChanges)()
      : new NetworkChanges();
    changes.add({ address: IP });
    const look = () => {
      const up = new Set(this.restarting.get(sim) === true ? [] : [NIC]);
      const holders = new Map<string, readonly string[]>();
      if (!this.restarting.has(sim)) holders.set(`10.0.0.${sim.id}`, [NIC]);
      if (world.agents.isRunning(sim.id, ADDRESS)) holders.set(IP, [NIC]);
      const found = changes.see(world.now, { up, carriers: up, holders });
      const { nextLook } = changes;
      if (nextLook !== undefined) this.lookIn(sim, ADDRESS, nextLook - world.now + 1);
      for (const what of found.values()) this.tell(sim, ADDRESS, what, "leftover");
    };
    return { look };
  }
}
