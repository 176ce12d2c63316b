/** The part of a plan that may be carried out now: every change that the controller makes to a graph is here or in overlap.ts. */

import { durationText } from "../../../../base/duration-text.ts";
import type { CibDoc } from "../../../cib/document.ts";
import {
  type GraphAction,
  isFencing,
  type Synapse,
  type TransitionGraph,
} from "../../../scheduler/graph/model.ts";
import type { Context } from "../../members/context.ts";
import type { Membership } from "../../members/membership.ts";
import { isProbe } from "../../members/operations/history.ts";
import { isRemote } from "../../replication/remote/state.ts";
import type { Waiting } from "../doubts/replacements.ts";
import type { ActiveHold } from "./holds.ts";
import type { HiddenCopy } from "./kept-copies.ts";
import { Relations } from "./relations.ts";

function bringsUp({ kind, operation, attributes }: GraphAction): boolean {
  const meant = operation === "notify" ? attributes.get("CRM_meta_notify_operation") : operation;
  return kind === "rsc_op" && (meant === "start" || meant === "promote");
}

const isUnfencing = (one: GraphAction): boolean => one.operation === "stonith" && !isFencing(one);
const comesLast = ({ operation }: GraphAction): boolean =>
  operation === "do_shutdown" || operation === "clear_failcount";
const placeOf = ({ node, primitive }: GraphAction): string => `${primitive?.id} on ${node?.id}`;

/** Returns the steps without some actions, and without those that wait for them; the same graph if it has none. */
function without(graph: TransitionGraph, isMeant: (one: GraphAction) => boolean): TransitionGraph {
  const dropped = new Set<number>();
  const isDropped = ({ actions, inputs }: Synapse): boolean =>
    actions.some(isMeant) || inputs.some(({ id }) => dropped.has(id));
  let kept = graph.synapses;
  for (let next = kept.filter(isDropped); next.length > 0; next = kept.filter(isDropped)) {
    for (const { id } of next.flatMap(({ actions }) => actions)) dropped.add(id);
    kept = kept.filter(({ actions }) => !actions.some(({ id }) => dropped.has(id)));
  }
  if (dropped.size === 0) return graph;
  const acts = kept.some(({ actions }) => actions.some(({ kind }) => kind !== "pseudo_event"));
  return { ...graph, synapses: acts ? kept : [] };
}

/** Returns the plan without what follows only from taking these copies for stopped: their own actions, and the starts of related resources. */
export function withoutHidden(
  graph: TransitionGraph,
  hidden: readonly HiddenCopy[],
  doc: CibDoc,
): TransitionGraph {
  if (hidden.length === 0) return graph;
  const relations = new Relations(doc, []);
  const circles = new Set(hidden.map(({ resource }) => relations.circleOf(resource)));
  const places = new Set(hidden.map(({ resource, node }) => `${resource} on ${node.id}`));
  return without(graph, (one) => {
    if (bringsUp(one)) return circles.has(relations.circleOf(one.primitive?.id ?? ""));
    return one.operation === "monitor" && places.has(placeOf(one));
  });
}

/** A fencing can wait for a node to leave, and a stop for that fencing. */
function stopsOfLeaving({ synapses }: TransitionGraph): readonly GraphAction[] {
  const all = synapses.flatMap(({ actions }) => actions);
  const leaving = all.flatMap((one) => (one.operation === "do_shutdown" ? one.node?.id : []));
  if (all.some(isFencing)) return [];
  return all.filter(({ operation, node }) => operation === "stop" && leaving.includes(node?.id));
}

/**
 * Returns the plan with two more orders. A node leaves only after its probes, which may find
 * something to stop; not after those that need unfencing, which may never come. A failure is
 * cleared only after its stop, or an abort in between would leave a dead resource as running.
 * @param leaveTogether nodes that leave also wait for each other's stops, to remember one that fails
 */
export function withSafeSequence(graph: TransitionGraph, leaveTogether = false): TransitionGraph {
  if (!graph.synapses.some(({ actions }) => actions.some(comesLast))) return graph;
  const first = graph.synapses.flatMap(({ actions, inputs }) =>
    actions.filter((one) => one.operation === "stop" || (isProbe(one) && inputs.length === 0)),
  );
  const byPlace = Map.groupBy(first, (one) => (isProbe(one) ? one.node?.id : placeOf(one)));
  const awaited = new Set(graph.synapses.flatMap(({ inputs }) => inputs.map(({ id }) => id)));
  const shared = leaveTogether ? stopsOfLeaving(graph) : [];
  const synapses = graph.synapses.map((synapse) => {
    const own = synapse.actions.find(comesLast);
    // If something waits for the clearing, that could be the stop.
    if (own === undefined || (own.primitive && awaited.has(own.id))) return synapse;
    const before = byPlace.get(own.primitive ? placeOf(own) : own.node?.id) ?? [];
    const others = own.primitive ? [] : shared.filter(({ node }) => node?.id !== own.node?.id);
    return { ...synapse, inputs: [...synapse.inputs, ...before, ...others] };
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

/**
 * Returns the monitors of remote connections that can begin at once. Only its monitor notices that
 * a remote host is lost, so without it the probes there would wait for their whole timeout.
 */
function readyConnectionMonitors({ synapses }: TransitionGraph, doc: CibDoc): readonly Synapse[] {
  const isMeant = (one: GraphAction): boolean =>
    one.operation === "monitor" && !isProbe(one) && isRemote(doc, one.primitive?.id ?? "");
  return synapses.filter(({ actions, inputs }) => inputs.length === 0 && actions.every(isMeant));
}

export class Permit {
  /** The last plan had to leave out starts. */
  lacksStarts = false;
  /** This membership has had a plan. */
  hasPlanned = false;
  private lastProbes = "";

  constructor(
    private readonly context: Context,
    private readonly membership: Membership,
  ) {}

  /** In a new membership, earlier probes may have other results. */
  reset(): void {
    this.lacksStarts = this.hasPlanned = false;
    this.lastProbes = "";
  }

  /** Returns the plan, without its starts if a hold forbids them. @param waiting what must wait in any case */
  starts(graph: TransitionGraph, holds: readonly ActiveHold[], waiting?: Waiting): TransitionGraph {
    const hold = holds.find(({ blocks }) => blocks === "starts");
    const allowed = hold === undefined ? graph : without(graph, bringsUp);
    if (allowed !== graph && !this.lacksStarts && hold?.until !== undefined) {
      const left = durationText(Math.ceil((hold.until - this.context.now) / 1000) * 1000, "exact");
      const text = `Waiting up to ${left} (dc-deadtime) for ${hold.shown.nodes.join(" ")} before starting resources that may be running there`;
      this.context.log("notice", text);
    }
    this.lacksStarts = allowed !== graph;
    this.hasPlanned = true;
    if (waiting === undefined || waiting.starts.size + waiting.probes.size === 0) return allowed;
    return without(allowed, (one) => {
      const id = one.primitive?.id ?? "";
      if (isProbe(one)) return waiting.probes.has(id);
      return (bringsUp(one) || one.operation.startsWith("reload")) && waiting.starts.has(id);
    });
  }

  /**
   * Returns what comes first. Probes get a plan of their own, so that what they find is not moved
   * on incomplete information; those that changed nothing last time are not repeated.
   * Differs: the originals start what they can in the meantime.
   * @param isPart the plan leaves out what is still running
   */
  firstPart(
    graph: TransitionGraph,
    holds: readonly ActiveHold[],
    isPart: boolean,
    onlyFences: boolean,
  ): TransitionGraph {
    const isWaiting = holds.some(({ blocks }) => blocks === "all-but-probes");
    if (onlyFences) return { ...graph, synapses: isWaiting ? [] : this.fencingOfPeer(graph) };
    const ready = readyProbes(graph);
    const text = ready.map((s) => s.actions.map((a) => `${a.operationKey}@${a.node?.id}`)).join();
    const synapses = text === this.lastProbes ? [] : ready;
    if (text !== "" || !isPart) this.lastProbes = text;
    const hasMore = graph.synapses.some(({ actions }) =>
      actions.some((one) => one.kind !== "pseudo_event" && !isProbe(one)),
    );
    if (isWaiting) return { ...graph, synapses };
    if (synapses.length === 0 || !hasMore) return graph;
    // The probes could fill the node's limit of actions.
    const monitors = readyConnectionMonitors(graph, this.context.doc);
    return { ...graph, synapses: [...monitors, ...synapses] };
  }

  private fencingOfPeer({ synapses }: TransitionGraph): readonly Synapse[] {
    const { membership } = this;
    const fencesPeer = ({ operation, node }: GraphAction): boolean => {
      const nodeId = membership.nodeIdOf(node?.name ?? "") ?? membership.self.nodeId;
      return operation === "stonith" && nodeId !== membership.self.nodeId;
    };
    return synapses.filter(
      ({ inputs, actions }) => inputs.length === 0 && actions.every(fencesPeer),
    );
  }
}
