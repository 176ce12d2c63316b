/**
 * Decides which actions may start now, counting those of all plans. A node carries out a limited number of operations at once, and takes
 * part in a limited number of live migrations (BEHAVIOUR.md "Carrying out a plan"). The numbers come from throttle.ts.
 */
import type { GraphAction } from "../../scheduler/graph/model.ts";
import type { Membership } from "../membership.ts";
import { executorFor } from "../operations/instructions.ts";
import type { InFlight } from "./in-flight.ts";
import { mayMigrate, migrationEnds } from "./throttle.ts";

export interface PlanLimits {
  /** Returns how many operations a member may carry out at once. */
  jobs(nodeId: number): number;
  /** How many operations the whole cluster may carry out at once; 0 = no limit. */
  readonly batch: number;
  /** The graph attribute migration-limit. */
  readonly migrations: string | undefined;
}

const isOfDevice = ({ primitive }: GraphAction): boolean => primitive?.standard === "stonith";

/** Names the limits that apply to an action. */
export function roomOf(action: GraphAction): string {
  return [action.node?.name, isOfDevice(action), ...migrationEnds(action)].join(" ");
}

export class StartLimits {
  private readonly membership: Membership;
  private readonly inFlight: InFlight;
  /** The instructions to each member that are sent but not delivered yet, by transition key. */
  private readonly sent = new Map<number, Map<string, GraphAction>>();
  /** The limits (`roomOf`) that allow nothing more in this pass. */
  private readonly full = new Set<string>();

  constructor(membership: Membership, inFlight: InFlight) {
    this.membership = membership;
    this.inFlight = inFlight;
  }

  /** Instructions of an earlier membership are never delivered. */
  reset(): void {
    this.sent.clear();
  }

  /** Another pass through a graph begins: results may have made room. */
  passBegins(): void {
    this.full.clear();
  }

  /** Returns whether there is room for an action on its node. */
  mayStart(action: GraphAction, { jobs, batch, migrations }: PlanLimits): boolean {
    if (action.kind !== "rsc_op" || action.node === undefined) return true;
    const room = roomOf(action);
    if (this.full.has(room)) return false;
    if (migrationEnds(action).length > 0) {
      const begun = this.inFlight.operations.flatMap(({ began }) => began?.operation ?? []);
      const sent = [...this.sent.values()].flatMap((actions) => [...actions.values()]);
      if (!mayMigrate(action, [...begun, ...sent], migrations)) return false;
    }
    const nodeId = executorFor(action, this.membership);
    if (nodeId === undefined) return true;
    // Devices that do not answer would take all places, just when their hosts are lost and the services have to start.
    const taken = this.startedOn(nodeId) - (isOfDevice(action) ? 0 : this.devicesOn(nodeId));
    const hasRoom = taken < jobs(nodeId) && (batch === 0 || this.started < batch);
    if (!hasRoom) this.full.add(room);
    return hasRoom;
  }

  private devicesOn(nodeId: number): number {
    const begun = this.inFlight.operations.filter(
      (one) => one.nodeId === nodeId && one.began?.operation.standard === "stonith",
    );
    return begun.length + [...(this.sent.get(nodeId)?.values() ?? [])].filter(isOfDevice).length;
  }

  private startedOn(nodeId: number): number {
    return this.inFlight.count(nodeId) + (this.sent.get(nodeId)?.size ?? 0);
  }

  private get started(): number {
    return this.membership.members.reduce((sum, nodeId) => sum + this.startedOn(nodeId), 0);
  }

  /** The instruction for an action was sent to a member. */
  instructed(nodeId: number, key: string, action: GraphAction): void {
    this.sent.set(nodeId, (this.sent.get(nodeId) ?? new Map()).set(key, action));
  }

  /** An instruction to a member was delivered: from now on, its operation counts as running. */
  delivered(nodeId: number, key: string): void {
    this.sent.get(nodeId)?.delete(key);
  }
}
