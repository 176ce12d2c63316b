/** Finds the failures and histories of one resource. A search of the whole status for each resource would grow with the square. */

import { memoized } from "../../base/memoized.ts";
import type { ClusterStatus, FailedOperation, NodeState, ResourceHistory } from "./state.ts";
import { withoutInstance } from "./tree.ts";

const failuresByName = memoized((failures: readonly FailedOperation[]) =>
  Map.groupBy(failures, ({ resource }) => resource.name),
);

const historiesByName = memoized((histories: readonly ResourceHistory[]) =>
  Map.groupBy(histories, ({ id }) => withoutInstance(id)),
);

/** Returns the failed operations of all resources with this name, in the order of the status. */
export function failuresNamed(
  { failures }: ClusterStatus,
  name: string,
): readonly FailedOperation[] {
  return failuresByName(failures).get(name) ?? [];
}

/** Returns the histories that a node has of a resource, and of the other instances of its clone. */
export function historiesOn(
  { histories }: ClusterStatus,
  node: NodeState,
  id: string,
): readonly ResourceHistory[] {
  const all = historiesByName(histories).get(withoutInstance(id)) ?? [];
  return all.filter((history) => history.node === node);
}
