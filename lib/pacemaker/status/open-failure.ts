/** Whether the cluster has yet to act on the failure of a resource, by its history on one node. */
import { Exit } from "../../base/exit.ts";
import { childById } from "../../base/xml/by-id.ts";
import { idOf, type XmlElement } from "../../base/xml/node.ts";
import { lastEntry } from "./activity.ts";
import { parseOperation } from "./history.ts";
import { isProbe } from "./results.ts";
import type { Operation } from "./state.ts";

/** Returns the last failure, if no operation has followed it. A probe that has found the resource is none. */
export function openFailure(history: XmlElement): Operation | undefined {
  const entry = childById(history, `${idOf(history)}_last_failure_0`);
  if (entry === undefined) return undefined;
  const failure = parseOperation(entry);
  const isFind = isProbe(failure) && [Exit.ok, Exit.promoted].some((rc) => rc === failure.rc);
  const isOpen = !isFind && failure.callId >= parseOperation(lastEntry(history) ?? entry).callId;
  return isOpen ? failure : undefined;
}

export const hasOpenFailure = (history: XmlElement): boolean => openFailure(history) !== undefined;
