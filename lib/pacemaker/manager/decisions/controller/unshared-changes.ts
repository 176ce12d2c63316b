/**
 * A side without quorum stops what the others expect it to stop, even if it was told to leave that alone in a change that they may not have
 * heard (BEHAVIOUR.md "Changes during a cut").
 */
import { attr } from "../../../../base/xml/node.ts";
import type { CibDoc } from "../../../cib/document.ts";
import { lastEntry } from "../../../status/activity.ts";
import { withoutInstance } from "../../../status/tree.ts";
import { mayRun } from "../../members/activity.ts";
import { withConfigurationOf } from "../../replication/cib/pushed.ts";
import { stayingOn } from "../../replication/claims/kept.ts";
import type { Settings } from "../../values/settings.ts";
import {
  historyIn,
  type NodeName,
  nodeState,
  transientAttributes,
  withTransient,
} from "../../values/status-section.ts";
import { leavesAnyAlone, mustGiveUp } from "./kept-copies.ts";

/** Returns whether a resource may be running on a node, and no stop has been sent for it. */
function awaitsStop(doc: CibDoc, { id }: NodeName, resource: string): boolean {
  const state = nodeState(doc, id);
  if (state === undefined || !mayRun(state, resource)) return false;
  const last = lastEntry(historyIn(state, resource)!);
  return last === undefined || attr(last, "operation") !== "stop";
}

/**
 * Returns what the others will take over by the CIB that they have, while ours leaves it running.
 * @param shared the last CIB that a quorum is known to have
 */
export function wronglyKept(
  shared: CibDoc,
  doc: CibDoc,
  nodes: readonly NodeName[],
  settings: Settings,
): readonly string[] {
  // Reading the status takes time that the stops do not have.
  if (!leavesAnyAlone(doc, nodes, settings)) return [];
  const theirs = settings.of(shared);
  if (!theirs.options.stopsWithoutQuorum || !theirs.options.takesOverUnfenced) return [];
  const ours = stayingOn(nodes, doc, settings);
  return stayingOn(nodes, shared, theirs).flatMap(({ node, running, staying }, at) =>
    running.filter((id) => {
      const isKept = ours[at]!.foreseen.has(withoutInstance(id));
      const isExpected = staying.has(withoutInstance(id));
      return isKept && !isExpected && mustGiveUp(theirs, id) && awaitsStop(doc, node, id);
    }),
  );
}

/** Returns the present status of these nodes, with the configuration and the maintenance of the shared CIB. */
export function asShared(shared: CibDoc, doc: CibDoc, nodes: readonly NodeName[]): CibDoc {
  const restore = (result: CibDoc, node: NodeName): CibDoc =>
    withTransient(
      result,
      node,
      "maintenance",
      transientAttributes(shared, node.id).get("maintenance"),
    );
  return nodes.reduce(restore, withConfigurationOf(shared, doc));
}
