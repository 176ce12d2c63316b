/** Whether the cluster leaves a remote node alone. */
import type { Instant } from "../../../base/time/instant.ts";
import type { CibDoc } from "../../cib/document.ts";
import { upgradedIfPossible } from "../../cib/upgrade.ts";
import { readStatus } from "../../status/status.ts";

/** Returns whether the cluster or this node is in maintenance, or its connection is unmanaged. */
export function isInMaintenance(doc: CibDoc, name: string, now: Instant): boolean {
  const { nodes } = readStatus(upgradedIfPossible(doc), now);
  const node = nodes.find((one) => one.name === name);
  return node?.maintenance === true || node?.connection?.managed === false;
}
