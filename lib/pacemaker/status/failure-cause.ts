/** Reads the cause of a failure from the status. */
import { attr } from "../../base/xml/node.ts";
import { CAUSE } from "../cib/causes.ts";
import { TROUBLE } from "../ocf/cause.ts";
import type { ClusterStatus, NodeState, Operation } from "./state.ts";

/** Of the two entries of a failed operation, only that of the last failure has the cause. */
export function causeOf(
  { histories }: ClusterStatus,
  node: NodeState,
  { key, callId }: Operation,
): readonly string[] {
  return histories
    .flatMap((history) => (history.node === node ? history.operations : []))
    .filter((one) => one.key === key && one.callId === callId)
    .flatMap(({ xml }) => attr(xml, CAUSE)?.match(/.+/g) ?? []);
}

/** An agent that has complained before its timeout was not just slow. */
export const hasComplained = (cause: readonly string[]): boolean => TROUBLE.test(cause.join("\n"));
