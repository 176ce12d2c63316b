/**
 * A resource that may run out of reach is unmanaged in the scheduler's input (input.ts). Its copy on a node that leaves or has no quorum
 * must still stop, because the other nodes will assume that it has. So it is managed on such nodes only.
 */
import { idOf } from "../../../base/xml/node.ts";
import type { CibDoc } from "../../cib/document.ts";
import { isKnownDown } from "../../status/activity.ts";
import { bundleOf } from "../../status/bundles.ts";
import { MAY_STOP } from "../../status/held-instances.ts";
import { withoutInstance } from "../../status/tree.ts";
import { historiesOf } from "../../status/unreached.ts";
import { asksToShutDown, type NodeName, nodeState, withTransient } from "../cib/status.ts";
import { hostOf, remoteName, remoteStates } from "../remote/state.ts";
import { heldResources, withoutHolds } from "./input.ts";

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
    ({ id }) => mustStop || asksToShutDown(doc, id),
  );
}

/** Returns the input in which held resources can stop where they have to. @param mustStop that applies to the whole partition */
export function withHeldStops(
  input: CibDoc,
  members: readonly NodeName[],
  mustStop: boolean,
): CibDoc {
  const nodes = nodesToClear(input, members, mustStop);
  const held = new Set(nodes.length > 0 ? heldResources(input) : []);
  if (held.size === 0) return input;
  const active = nodes
    .flatMap(({ id }) => historiesOf(nodeState(input, id)))
    .filter((history) => !isKnownDown(history))
    .map((history) => withoutInstance(idOf(history)));
  const ids = new Set(active.map((id) => bundleOf(input, id) ?? id).filter((id) => held.has(id)));
  if (ids.size === 0) return input;
  const mark = (doc: CibDoc, node: NodeName): CibDoc =>
    withTransient(doc, node, MAY_STOP, [...ids].join(" "));
  return nodes.reduce(mark, withoutHolds(input, ids));
}
