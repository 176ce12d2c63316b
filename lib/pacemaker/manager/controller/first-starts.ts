/**
 * A host that has just booted is alone until the ring takes it in. What needs no quorum would start there at once, although the others
 * are running it. So nothing starts until they have been seen, or have had `dc-deadtime` (ARCHITECTURE.md "Safety rules" 13).
 */
import type { Millis } from "../../../base/core.ts";
import type { CibDoc } from "../../cib/document.ts";
import type { GraphAction, Synapse, TransitionGraph } from "../../scheduler/graph/model.ts";
import type { Context, Timer } from "../context.ts";
import type { Membership } from "../membership.ts";
import { deadtime, unseenNodes } from "./unseen-nodes.ts";

function bringsUp({ kind, operation, attributes }: GraphAction): boolean {
  const meant = operation === "notify" ? attributes.get("CRM_meta_notify_operation") : operation;
  return kind === "rsc_op" && (meant === "start" || meant === "promote");
}

/** Returns the steps that start nothing, and wait for no start. */
function withoutStarts(synapses: readonly Synapse[]): readonly Synapse[] {
  const dropped = new Set<number>();
  const isDropped = ({ actions, inputs }: Synapse): boolean =>
    actions.some(bringsUp) || inputs.some(({ id }) => dropped.has(id));
  let kept = synapses;
  for (let next = kept.filter(isDropped); next.length > 0; next = kept.filter(isDropped)) {
    for (const { id } of next.flatMap(({ actions }) => actions)) dropped.add(id);
    kept = kept.filter(({ actions }) => !actions.some(({ id }) => dropped.has(id)));
  }
  const acts = kept.some(({ actions }) => actions.some(({ kind }) => kind !== "pseudo_event"));
  return acts ? kept : [];
}

export class FirstStarts {
  /** The nodes for which the last plan has waited, and until when. */
  awaited: ReadonlyMap<string, Millis> = new Map();
  private readonly context: Context;
  private readonly membership: Membership;
  private readonly deadline: Timer;
  private firstPlanAt: Millis | undefined;

  constructor(context: Context, membership: Membership, trigger: (reason: string) => void) {
    this.context = context;
    this.membership = membership;
    this.deadline = context.timer("first-starts", () => trigger("Configured nodes missing"));
  }

  /** Another member may be the controller now, or the missing nodes may have come. */
  reset(): void {
    this.awaited = new Map();
    this.deadline.cancel();
  }

  /**
   * Returns the part of a plan that may be carried out.
   * @param othersStop this partition has quorum, and any other one stops its resources
   */
  allowed(graph: TransitionGraph, doc: CibDoc, othersStop: boolean): TransitionGraph {
    const { now } = this.context;
    this.firstPlanAt ??= now;
    const hasWaited = this.awaited.size > 0;
    this.reset();
    const until = this.firstPlanAt + deadtime(this.context);
    if (othersStop || until <= now) return graph;
    const missing = unseenNodes(doc, this.membership);
    if (missing.length === 0 || !graph.synapses.some(({ actions }) => actions.some(bringsUp))) {
      return graph;
    }
    this.awaited = new Map(missing.map((uname) => [uname, until]));
    this.deadline.set(until - now);
    if (!hasWaited) {
      const seconds = Math.ceil((until - now) / 1000);
      const text = `Waiting up to ${seconds} s (dc-deadtime) for ${missing.join(" ")} before starting resources that may be running there`;
      this.context.log("notice", text);
    }
    return { attributes: graph.attributes, synapses: withoutStarts(graph.synapses) };
  }
}
