/** The part of a plan that may be carried out now: every change that the controller makes to a graph is here or in overlap.ts. */
import type { GraphAction, Synapse, TransitionGraph } from "../../scheduler/graph/model.ts";
import { isProbe } from "./history.ts";
import type { Blocks } from "./holds.ts";

function bringsUp({ kind, operation, attributes }: GraphAction): boolean {
  const meant = operation === "notify" ? attributes.get("CRM_meta_notify_operation") : operation;
  return kind === "rsc_op" && (meant === "start" || meant === "promote");
}

const isUnfencing = ({ operation, attributes }: GraphAction): boolean =>
  operation === "stonith" && attributes.get("CRM_meta_stonith_action") === "on";

/** Returns the steps that start nothing, and wait for no start; the same graph if it has none. */
export function withoutStarts(graph: TransitionGraph): TransitionGraph {
  const dropped = new Set<number>();
  const isDropped = ({ actions, inputs }: Synapse): boolean =>
    actions.some(bringsUp) || inputs.some(({ id }) => dropped.has(id));
  let kept = graph.synapses;
  for (let next = kept.filter(isDropped); next.length > 0; next = kept.filter(isDropped)) {
    for (const { id } of next.flatMap(({ actions }) => actions)) dropped.add(id);
    kept = kept.filter(({ actions }) => !actions.some(({ id }) => dropped.has(id)));
  }
  if (dropped.size === 0) return graph;
  const acts = kept.some(({ actions }) => actions.some(({ kind }) => kind !== "pseudo_event"));
  return { ...graph, synapses: acts ? kept : [] };
}

/**
 * Returns the plan in which a node leaves only after its probes, which may find something that it
 * has to stop first. Probes that need unfencing are left out: that may never come.
 */
export function withProbesBeforeShutdowns(graph: TransitionGraph): TransitionGraph {
  const isShutdown = ({ actions }: Synapse): boolean => actions[0]?.operation === "do_shutdown";
  if (!graph.synapses.some(isShutdown)) return graph;
  const ready = graph.synapses.filter(({ inputs }) => inputs.length === 0);
  const probes = ready.flatMap(({ actions }) => actions.filter(isProbe));
  const byNode = Map.groupBy(probes, ({ node }) => node?.id);
  const synapses = graph.synapses.map((synapse) => {
    const own = isShutdown(synapse) ? byNode.get(synapse.actions[0]?.node?.id) : undefined;
    return own === undefined ? synapse : { ...synapse, inputs: [...synapse.inputs, ...own] };
  });
  return { ...graph, synapses };
}

/**
 * Returns the probes that can begin at once. A node is unfenced before its probes but after its
 * stops, which would then not wait for a dependent resource that only a probe can find. So on a
 * node that has something to stop, probes do without unfencing.
 */
function readyProbes({ synapses }: TransitionGraph): readonly Synapse[] {
  const afterStops = new Set(
    synapses
      .filter(({ inputs }) => inputs.some(({ operation }) => operation === "stop"))
      .flatMap(({ actions }) => actions.filter(isUnfencing))
      .map(({ id }) => id),
  );
  return synapses
    .filter(
      ({ actions, inputs }) =>
        actions.every(isProbe) && inputs.every(({ id }) => afterStops.has(id)),
    )
    .map((synapse) => ({ ...synapse, inputs: [] }));
}

export interface Permission {
  readonly blocks: ReadonlySet<Blocks>;
  /** The plan leaves out what is still running. */
  readonly isPart: boolean;
  /** The probes of the last plan of this membership. */
  readonly lastProbes: string;
  isPeer(node: string): boolean;
}

/**
 * Returns what the holds permit. Probes get a plan of their own, so that what they find is not
 * moved on incomplete information; those that changed nothing last time are not repeated.
 * Differs: the originals start what they can in the meantime.
 */
export function permitted(
  graph: TransitionGraph,
  { blocks, isPart, lastProbes, isPeer }: Permission,
): { readonly graph: TransitionGraph; readonly probes: string } {
  const isWaiting = blocks.has("all-but-probes");
  if (blocks.has("all-but-fencing")) {
    const fencesPeer = ({ operation, node }: GraphAction): boolean =>
      !isWaiting && operation === "stonith" && isPeer(node?.name ?? "");
    const synapses = graph.synapses.filter(
      ({ inputs, actions }) => inputs.length === 0 && actions.every(fencesPeer),
    );
    return { graph: { ...graph, synapses }, probes: lastProbes };
  }
  const ready = readyProbes(graph);
  const text = ready.map((s) => s.actions.map((a) => `${a.operationKey}@${a.node?.id}`)).join();
  const synapses = text === lastProbes ? [] : ready;
  const hasMore = graph.synapses.some(({ actions }) =>
    actions.some((one) => one.kind !== "pseudo_event" && !isProbe(one)),
  );
  return {
    graph: isWaiting || (synapses.length > 0 && hasMore) ? { ...graph, synapses } : graph,
    probes: text === "" && isPart ? lastProbes : text,
  };
}
