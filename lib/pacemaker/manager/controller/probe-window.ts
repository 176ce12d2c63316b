/** How many probes a plan sends to a node beyond its limit (BEHAVIOUR.md "Probes in advance"). */
import type { Millis } from "../../../base/core.ts";
import type { GraphAction } from "../../scheduler/graph/model.ts";
import { isConnection } from "../../status/nodes.ts";
import type { Context } from "../context.ts";
import { startDelay } from "../executor/resource.ts";
import { PROBE_QUEUE_LEVEL } from "../gates.ts";
import { isProbe } from "../operations/history.ts";
import { historyIn, nodeState } from "../status-section.ts";

const MOST_AHEAD = 48;
/** A result within this time lets one more probe wait on its node. A later one halves them. */
const QUICK_MS = 1000;

export class ProbeWindow {
  private ahead = 0;
  /** When the probes without a result were sent, by action id. */
  private readonly sentAt = new Map<number, Millis>();

  constructor(private readonly context: Context) {}

  /** A probe that is given back loses its entry, so it must not have replaced an earlier one. */
  private canWait(action: GraphAction): boolean {
    const { primitive, node, router } = action;
    const { level, doc } = this.context;
    if (level < PROBE_QUEUE_LEVEL || !isProbe(action) || !primitive || !node) return false;
    if (router !== undefined || startDelay(action) > 0) return false;
    const { standard, provider, agent } = primitive;
    if (standard === "stonith" || isConnection({ standard, provider, agent })) return false;
    return historyIn(nodeState(doc, node.id), primitive.id) === undefined;
  }

  /**
   * Returns by how many operations an action may exceed the limit of the node.
   * @param taken how many operations the node has; it keeps the limit only among these probes
   */
  extraFor(action: GraphAction, taken: number): number {
    return taken === this.sentAt.size && this.canWait(action) ? this.ahead : 0;
  }

  /** An action is being sent. Returns whether it may have to wait on the node. */
  sending(action: GraphAction): boolean {
    if (!this.canWait(action)) return false;
    this.sentAt.set(action.id, this.context.now);
    return this.ahead > 0;
  }

  answered(actionId: number): void {
    const sentAt = this.sentAt.get(actionId);
    if (sentAt === undefined) return;
    this.sentAt.delete(actionId);
    const isQuick = this.context.now - sentAt <= QUICK_MS;
    this.ahead = isQuick ? Math.min(this.ahead + 1, MOST_AHEAD) : Math.floor(this.ahead / 2);
  }
}
