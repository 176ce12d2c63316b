/**
 * Nodes that were fenced or have left cleanly, and are on the ring without a manager. The scheduler calls them pending, and starts nothing
 * that it has not probed there. That is right while a node boots, but its manager may never come (ARCHITECTURE.md "Safety rules" 20).
 */
import type { Millis } from "../../../base/core.ts";
import { attr } from "../../../base/xml/node.ts";
import type { CibDoc } from "../../cib/document.ts";
import { type NodeName, nodeState } from "../cib/status.ts";
import type { Context, Timer } from "../context.ts";
import type { Membership } from "../membership.ts";
import { MANAGER_RETURN_MS } from "./absent-managers.ts";

export class PendingNodes {
  private readonly context: Context;
  private readonly membership: Membership;
  /** Until when each may hold up starts. */
  private deadlines = new Map<number, Millis>();
  private readonly timer: Timer;

  constructor(
    context: Context,
    membership: Membership,
    trigger: (reason: string) => void,
    doc: () => CibDoc,
  ) {
    this.context = context;
    this.membership = membership;
    this.timer = context.timer("pending-nodes", () => {
      this.arm();
      if (this.overdue(doc()).length > 0) trigger("A pending node has not joined");
    });
  }

  /** A membership is synchronised. */
  watch(): void {
    const until = this.context.now + MANAGER_RETURN_MS;
    const ids = this.membership.withoutManager;
    this.deadlines = new Map(ids.map((id) => [id, this.deadlines.get(id) ?? until]));
    this.arm();
  }

  /** Returns those whose time is up. */
  overdue(doc: CibDoc): readonly NodeName[] {
    const { context, membership } = this;
    return [...this.deadlines]
      .filter(([, until]) => until <= context.now)
      .map(([id]) => context.cibName(id, membership.nameOf(id)))
      .filter(({ id }) => {
        const state = nodeState(doc, id);
        return state !== undefined && attr(state, "expected") === "down";
      });
  }

  private arm(): void {
    const { now } = this.context;
    const next = Math.min(...[...this.deadlines.values()].filter((until) => until > now));
    if (Number.isFinite(next)) this.timer.set(next - now);
    else this.timer.cancel();
  }
}
