/**
 * A node leaves only after its probes, which may find something that it has to stop first. The scheduler's graph does not say so.
 * Usually the probes get a plan of their own (first-probes.ts), but not if they have to wait for related operations, or without quorum.
 */
import type { ScheduleResult } from "../../scheduler/api.ts";
import type { Synapse } from "../../scheduler/graph/model.ts";
import { isProbe } from "./first-probes.ts";

const isShutdown = ({ actions }: Synapse): boolean => actions[0]?.operation === "do_shutdown";

/** Returns the plan in which each shutdown waits for the probes on its node, except for those that need unfencing, which may never come. */
export function withProbesBeforeShutdowns(result: ScheduleResult): ScheduleResult {
  const { graph } = result;
  if (!graph.synapses.some(isShutdown)) return result;
  const ready = graph.synapses.filter(({ inputs }) => inputs.length === 0);
  const probes = ready.flatMap(({ actions }) => actions.filter(isProbe));
  const byNode = Map.groupBy(probes, ({ node }) => node?.id);
  const synapses = graph.synapses.map((synapse) => {
    const own = isShutdown(synapse) ? byNode.get(synapse.actions[0]?.node?.id) : undefined;
    return own === undefined ? synapse : { ...synapse, inputs: [...synapse.inputs, ...own] };
  });
  return { ...result, graph: { ...graph, synapses } };
}
