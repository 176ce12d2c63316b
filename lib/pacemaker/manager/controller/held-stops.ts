/**
 * A resource that may run out of reach is unmanaged in the scheduler's input (input.ts). Its copy on a node that leaves or has no quorum
 * must stop all the same, because the others will take it for stopped. So it is managed for such a plan, of which only these stops remain.
 */
import { idOf } from "../../../base/xml/node.ts";
import type { CibDoc } from "../../cib/document.ts";
import type { GraphAction, Synapse, TransitionGraph } from "../../scheduler/graph/model.ts";
import { isKnownDown } from "../../status/activity.ts";
import { bundleOf } from "../../status/bundles.ts";
import { withoutInstance } from "../../status/tree.ts";
import { historiesOf } from "../../status/unreached.ts";
import { type NodeName, nodeState, transientAttributes } from "../cib/status.ts";
import { hostOf, remoteName, remoteStates } from "../remote/state.ts";
import { isProbe } from "./first-probes.ts";
import { heldResources, withoutHolds } from "./input.ts";
import { bringsUp, withoutStarts } from "./without-starts.ts";

/** Returns the nodes in reach on which nothing may stay. */
function nodesToClear(
  doc: CibDoc,
  members: readonly NodeName[],
  mustStop: boolean,
): readonly NodeName[] {
  const connected = remoteStates(doc)
    .map(idOf)
    .filter((name) => hostOf(doc, name) !== undefined);
  return [...members, ...connected.map(remoteName)].filter(
    ({ id }) => mustStop || (transientAttributes(doc, id).get("shutdown") ?? "0") !== "0",
  );
}

const bringsDown = ({ operation }: GraphAction): boolean => /^(stop|demote)$/.test(operation);

/** Returns the step without its effect, so that what comes before and after it stays in order. */
function skipped(synapse: Synapse): Synapse {
  const idle = (action: GraphAction): GraphAction => ({ ...action, kind: "pseudo_event" });
  return { ...synapse, actions: synapse.actions.map(idle) };
}

export class HeldStops {
  /** What the scheduler gets. */
  readonly input: CibDoc;
  private readonly nodes: readonly NodeName[];
  /** The primitives and bundles that are managed only for these stops. */
  private readonly resources: ReadonlySet<string>;

  /** @param mustStop all nodes of this partition have to stop their resources */
  constructor(input: CibDoc, members: readonly NodeName[], mustStop: boolean) {
    this.nodes = nodesToClear(input, members, mustStop);
    const held = new Set(this.nodes.length > 0 ? heldResources(input) : []);
    const active = (held.size > 0 ? this.nodes : [])
      .flatMap(({ id }) => historiesOf(nodeState(input, id)))
      .filter((history) => !isKnownDown(history))
      .map((history) => withoutInstance(idOf(history)));
    this.resources = new Set(
      active.map((id) => bundleOf(input, id) ?? id).filter((id) => held.has(id)),
    );
    this.input = this.resources.size > 0 ? withoutHolds(input, this.resources) : input;
  }

  private isHeld({ kind, primitive, node }: GraphAction): boolean {
    if (kind !== "rsc_op") return false;
    const id = withoutInstance(primitive?.id ?? "");
    const bundle = bundleOf(this.input, id) ?? bundleOf(this.input, node?.name ?? "");
    return this.resources.has(id) || this.resources.has(bundle ?? "");
  }

  private isOnClearedNode({ node, router }: GraphAction): boolean {
    const name = node?.name ?? "";
    const host = bundleOf(this.input, name) === undefined ? name : router;
    return this.nodes.some(({ uname }) => uname === host);
  }

  /** Returns the part of the plan for `input` that may be carried out. */
  allowed(graph: TransitionGraph): TransitionGraph {
    if (this.resources.size === 0) return graph;
    const held = graph.synapses.flatMap(({ actions }) => actions.filter((one) => this.isHeld(one)));
    const starts = new Set(held.filter((one) => bringsUp(one) || one.operation === "migrate_to"));
    const stopsAny = held.some((one) => bringsDown(one) && this.isOnClearedNode(one));
    // Notifications of nothing but skipped steps would be repeated by every plan.
    const isNeeded = (action: GraphAction): boolean =>
      action.operation === "notify" ? stopsAny : isProbe(action) || this.isOnClearedNode(action);
    const needless = new Set(held.filter((one) => !starts.has(one) && !isNeeded(one)));
    if (starts.size + needless.size === 0) return graph;
    const synapses = graph.synapses.map((synapse) =>
      synapse.actions.some((one) => needless.has(one)) ? skipped(synapse) : synapse,
    );
    return { ...graph, synapses: withoutStarts(synapses, (one) => starts.has(one)) };
  }
}
