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
  /** Returns how many more may wait on a member that has `taken` operations. */
  ahead(nodeId: number, action: GraphAction, taken: number): number;
  /** How many operations the whole cluster may carry out at once; 0 = no limit. */
  readonly batch: number;
  /** The graph attribute migration-limit. */
  readonly migrations: string | undefined;
}

export const isOfDevice = ({ primitive }: GraphAction): boolean =>
  primitive?.standard === "stonith";

/** Names the limits that apply to an action. */
export function roomOf(action: GraphAction): string {
  return [action.node?.name, isOfDevice(action), ...migrationEnds(action)].join(" ");
}

export class StartLimits {
  /** The instructions that are sent but not delivered yet, by transition key. */
  readonly sent = new Map<string, { readonly nodeId: number; readonly action: GraphAction }>();
  /** The limits (`roomOf`) that allow nothing more in this pass. */
  private readonly full = new Set<string>();

  constructor(
    private readonly membership: Membership,
    private readonly inFlight: InFlight,
  ) {}

  /** Another pass through a graph begins: results may have made room. */
  passBegins(): void {
    this.full.clear();
  }

  /**
   * Returns how many places on a member are taken. Fence devices take none from services: those
   * that do not answer would take all, just when their hosts are lost and services have to start.
   * @param counts chooses among the operations by their transition keys
   */
  takenOn(
    nodeId: number,
    countsDevices = false,
    counts: (key: string) => boolean = () => true,
  ): number {
    let taken = 0;
    for (const { key, began } of this.inFlight.awaitedOn(nodeId))
      if ((countsDevices || began?.operation.standard !== "stonith") && counts(key)) taken++;
    for (const [key, one] of this.sent)
      if (one.nodeId === nodeId && (countsDevices || !isOfDevice(one.action)) && counts(key))
        taken++;
    return taken;
  }

  /** Returns whether there is room for an action on its node. */
  mayStart(action: GraphAction, { jobs, ahead, batch, migrations }: PlanLimits): boolean {
    if (action.kind !== "rsc_op" || action.node === undefined) return true;
    const room = roomOf(action);
    if (this.full.has(room)) return false;
    const { inFlight, sent } = this;
    if (migrationEnds(action).length > 0) {
      const all = [
        ...inFlight.operations.flatMap(({ began }) => began?.operation ?? []),
        ...sent.values().map((one) => one.action),
      ];
      if (!mayMigrate(action, all, migrations)) return false;
    }
    const nodeId = executorFor(action, this.membership);
    if (nodeId === undefined) return true;
    const taken = this.takenOn(nodeId, isOfDevice(action));
    const hasRoom =
      taken < jobs(nodeId) + ahead(nodeId, action, taken) &&
      (batch === 0 || inFlight.operations.length + sent.size < batch);
    if (!hasRoom) this.full.add(room);
    return hasRoom;
  }
}
