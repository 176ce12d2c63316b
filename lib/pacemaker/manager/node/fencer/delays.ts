/**
 * How long a device waits before it fences a node (FENCING.md "Two nodes"): as configured, or long enough for one of two nodes to
 * survive if they lose each other.
 */
import type { Millis } from "../../../../base/core.ts";
import { readStatus } from "../../../status/status.ts";
import type { Context } from "../../members/context.ts";
import type { Membership } from "../../members/membership.ts";
import type { Absence } from "../../members/standings/absence.ts";
import type { Delay, Device } from "./device.ts";
import type { Devices } from "./devices.ts";
import type { Operations } from "./operations.ts";
import type { TopologyLevel } from "./topology.ts";

/** Most power switches are done within this time. */
const DUEL_MS: Millis = 10_000;
/** When both nodes keep trying, each has its turn this often. */
const ROUND_MS: Millis = 2 * DUEL_MS;

export interface DelaysPort {
  readonly absence: Absence;
  readonly operations: Operations;
  levelsOf(target: string): readonly TopologyLevel[];
}

/** A node, and the devices of its peer. */
export interface DuelSide {
  readonly target: string;
  readonly devices: readonly Device[];
}

/** Returns the devices that may be used against a side's node, and how long each waits at least. */
function usesOf({ target, devices }: DuelSide) {
  return devices
    .filter((device) => device.check !== "static-list" || device.lists(target))
    .map((device) => {
      const { baseMs, maxMs } = device.delay(target);
      return { device, waitMs: baseMs + device.agentDelayMs, isRandom: maxMs > baseMs };
    });
}

/** Returns whether the delays of the devices leave it open which of two nodes acts first. */
export function isTie(sides: readonly DuelSide[]): boolean {
  const uses = sides.flatMap(usesOf);
  if (uses.some(({ isRandom }) => isRandom)) return false;
  const waits = new Set(uses.map(({ waitMs }) => waitMs));
  // A delay of 0 is how an administrator says that nobody should wait.
  const isDeclined = waits.has(0) && uses.some(({ device }) => device.hasDelay);
  return waits.size <= 1 && !isDeclined;
}

export class Delays {
  private hadPriorities = false;

  constructor(
    private readonly context: Context,
    private readonly membership: Membership,
    private readonly devices: Devices,
    private readonly port: DelaysPort,
  ) {}

  /**
   * A membership is synchronised. The priorities count as they are now, as in the plan that asks for fencing: that plan also starts
   * fence devices and connections, which add to this node's priority before the device is used.
   */
  resume(): void {
    this.hadPriorities = this.hasPriorities();
  }

  of(device: Device, target: string): Delay {
    const delay = device.delay(target);
    if (!this.isDuel(target) || !this.givesWay(target)) return delay;
    const { baseMs, maxMs, wantedMs } = delay;
    return { baseMs: baseMs + DUEL_MS, maxMs: maxMs + DUEL_MS, wantedMs: wantedMs + DUEL_MS };
  }

  /**
   * Returns how long to wait for our turn, if fencing the peer has failed since it was lost; otherwise undefined. The peer may be trying
   * again too, and delays that count from each node's last failure could end at the same moment. So both go by the clock.
   */
  turn(device: Device, target: string): Millis | undefined {
    const { context, membership, port } = this;
    const targetId = membership.nodeIdOf(target) ?? 0;
    const absentMs = port.absence.of(targetId);
    if (!this.isDuel(target) || !port.operations.hasFailed(target, context.epochMs() - absentMs)) {
      return undefined;
    }
    // The peer's first attempt does not wait for its turn.
    const self = context.config.nodeName;
    const theirs = this.devices
      .usableBy(target)
      .map((one) => one.delay(self).maxMs + one.agentDelayMs);
    const firstMs = Math.max(DUEL_MS, this.priorityDelayMs, ...theirs) + DUEL_MS;
    const earliestMs = Math.max(0, firstMs - absentMs);
    const turnMs = targetId < membership.self.nodeId ? DUEL_MS : 0;
    const actsAt = context.epochMs() + earliestMs + device.agentDelayMs;
    return earliestMs + ROUND_MS - ((actsAt + turnMs) % ROUND_MS);
  }

  /** Returns the longest time that a device may wait. */
  longest(device: Device, target: string): Millis {
    const turnMs = this.turn(device, target);
    return Math.max(this.of(device, target).maxMs, turnMs === undefined ? 0 : turnMs + ROUND_MS);
  }

  private get priorityDelayMs(): Millis {
    return this.context.options.priorityFencingDelayMs;
  }

  /** Returns whether the target is the lost peer in a two-node cluster, which may be trying to fence us. */
  private isDuel(target: string): boolean {
    const { membership } = this;
    const targetId = membership.nodeIdOf(target);
    if (targetId === undefined || !this.isPair) return false;
    return !membership.ringMembers.includes(targetId);
  }

  /** Returns whether this node fences its lost peer without any delay, and so must be done before the peer's delay ends. */
  actsFirst(device: Device, target: string): boolean {
    return this.isDuel(target) && this.of(device, target).maxMs + device.agentDelayMs === 0;
  }

  get isPair(): boolean {
    return this.context.votes.expectedVotes === 2;
  }

  /** Returns the devices in the order of their use against a node, and whether levels give them one. */
  private side(target: string, usable: readonly Device[]): DuelSide & { isOrdered: boolean } {
    const ids = this.port.levelsOf(target).flatMap(({ devices }) => devices);
    const ordered = ids.flatMap((id) => usable.find((device) => device.id === id) ?? []);
    return { target, devices: ids.length > 0 ? ordered : usable, isOrdered: ids.length > 0 };
  }

  /** Returns whether this node has to let its peer act first. If the configuration says who does, waiting could cancel out that delay. */
  private givesWay(target: string): boolean {
    const { devices, context, membership } = this;
    const sides = [
      this.side(target, devices.all),
      this.side(context.config.nodeName, devices.usableBy(target)),
    ];
    const first = sides.map((side) =>
      side.isOrdered ? { ...side, devices: side.devices.slice(0, 1) } : side,
    );
    if (!isTie(first) || this.hadPriorities) return false;
    // The delay of a later device comes too late to decide, but tells who is meant to survive.
    const [ours = 0, theirs = 0] = sides.map((side) =>
      Math.max(0, ...usesOf(side).map(({ waitMs }) => waitMs)),
    );
    const isAlike = ours === theirs || sides.some((side) => usesOf(side).length === 0);
    return isAlike ? (membership.nodeIdOf(target) ?? 0) < membership.self.nodeId : ours > theirs;
  }

  private hasPriorities(): boolean {
    if (this.priorityDelayMs === 0) return false;
    const { nodes } = readStatus(this.devices.doc, this.context.instant());
    const members = nodes.filter(({ isRemote }) => !isRemote);
    return new Set(members.map(({ priority }) => priority)).size > 1;
  }
}
