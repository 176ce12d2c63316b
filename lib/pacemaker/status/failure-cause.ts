/** Reads the cause of a failure from the status. */
import { memoized } from "../../base/memoized.ts";
import { attr } from "../../base/xml/node.ts";
import { CAUSE } from "../cib/causes.ts";
import { TROUBLE } from "../ocf/cause.ts";
import type { ClusterStatus, NodeState, Operation, ResourceHistory } from "./state.ts";

/** By the key of their operation, the few entries that have a cause. */
const entriesWithCause = memoized((histories: readonly ResourceHistory[]) =>
  Map.groupBy(
    histories.flatMap(({ node, operations }) =>
      operations.flatMap((one) => (attr(one.xml, CAUSE) === undefined ? [] : { node, one })),
    ),
    ({ one }) => one.key,
  ),
);

/** Of the two entries of a failed operation, only that of the last failure has the cause. */
export function causeOf(
  { histories }: ClusterStatus,
  node: NodeState,
  { key, callId }: Operation,
): readonly string[] {
  return (entriesWithCause(histories).get(key) ?? [])
    .filter((entry) => entry.node === node && entry.one.callId === callId)
    .flatMap(({ one }) => attr(one.xml, CAUSE)?.match(/.+/g) ?? []);
}

/** An agent that has complained before its timeout was not just slow. */
export const hasComplained = (cause: readonly string[]): boolean => TROUBLE.test(cause.join("\n"));
