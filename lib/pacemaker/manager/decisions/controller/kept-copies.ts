/**
 * A side without quorum leaves running what the others expect it to keep (replication/claims/kept.ts), and stops the rest. The scheduler alone would
 * sometimes stop more, and would let a copy on one node hold up a stop on another. So it does not get to see what is kept.
 */
import { withChildById } from "../../../../base/xml/by-id.ts";
import { element, withChild, withChildren, type XmlElement } from "../../../../base/xml/node.ts";
import type { CibDoc } from "../../../cib/document.ts";
import { withNeeded } from "../../../status/dependencies.ts";
import { withoutInstance } from "../../../status/tree.ts";
import { historiesOf } from "../../../status/unreached.ts";
import { isKnownDown, leftRunning } from "../../members/activity.ts";
import { isLeftAlone, type Staying, stayingOn } from "../../replication/claims/kept.ts";
import { isRemote } from "../../replication/remote/state.ts";
import type { Settings } from "../../values/settings.ts";
import {
  asksToShutDown,
  hasFailure,
  type NodeName,
  nodeState,
  withLrm,
} from "../../values/status-section.ts";

export interface HiddenCopy {
  readonly node: NodeName;
  /** The id of its history. */
  readonly resource: string;
}

/** Returns whether anything that is left alone may be running on these nodes. */
export function leavesAnyAlone(
  doc: CibDoc,
  nodes: readonly NodeName[],
  settings: Settings,
): boolean {
  return nodes.some(({ id, uname }) =>
    leftRunning(nodeState(doc, id)).some((one) => isLeftAlone(settings, one, uname)),
  );
}

/** Returns whether the others start a resource after a fixed time, and rely on its stop on a side without quorum. */
export function mustGiveUp(settings: Settings, id: string): boolean {
  return settings.isTakenOverUnfenced(id) && settings.primitive(id)?.requires !== "nothing";
}

/** Reading the status takes time that the stops do not have. */
function mayKeepAny(doc: CibDoc, nodes: readonly NodeName[], settings: Settings): boolean {
  if (settings.options.maintenanceMode) return false;
  const isAlone = leavesAnyAlone(doc, nodes, settings);
  if (isAlone || nodes.length < 2) return isAlone;
  const histories = nodes.flatMap(({ id }) => historiesOf(nodeState(doc, id)));
  return (
    histories.some((one) => hasFailure(one) && !isKnownDown(one)) ||
    settings.configured.status.cib.constraints.some(({ kind }) => kind === "ticket")
  );
}

/** Returns the copies that the scheduler must not see. @param nodes the members, and the remote nodes that are connected to them */
export function keptCopies(
  doc: CibDoc,
  nodes: readonly NodeName[],
  settings: Settings,
): readonly HiddenCopy[] {
  if (!mayKeepAny(doc, nodes, settings)) return [];
  const isUrgent = (id: string): boolean => mustGiveUp(settings, id);
  const all = stayingOn(nodes, doc, settings);
  return all.flatMap(({ node, running, staying, foreseen }) => {
    const own = (names: ReadonlySet<string>) =>
      running.filter((id) => names.has(withoutInstance(id)));
    const needed = withNeeded(settings.configured.status, own(staying).map(withoutInstance));
    const mayWait = (other: Staying): boolean =>
      other.running
        .map(withoutInstance)
        .some((name) => needed.has(name) && !other.staying.has(name) && isUrgent(name));
    const heldUp = own(foreseen).filter((id) => !isLeftAlone(settings, id, node.uname));
    const isInTheWay = all.some((one) => (one.node !== node || heldUp.length > 0) && mayWait(one));
    // What has been blocked since the split is news to the others, so it keeps no more than the scheduler does.
    const isExpected = !isRemote(doc, node.id) && !asksToShutDown(doc, node.id);
    const kept = isInTheWay
      ? own(staying)
      : isExpected && heldUp.some(isUrgent)
        ? own(foreseen)
        : [];
    // Without its machine, a guest would seem to be off.
    const isPlain = (id: string): boolean => (settings.primitive(id)?.launched.length ?? 0) === 0;
    return kept.filter(isPlain).map((resource) => ({ node, resource }));
  });
}

function stopped(id: string): XmlElement {
  const key = "0:0:0:quorate-kept";
  return element("lrm_rsc_op", {
    id: `${id}_last_0`,
    operation_key: `${id}_stop_0`,
    operation: "stop",
    interval: "0",
    "call-id": "1",
    "rc-code": "0",
    "op-status": "0",
    "transition-key": key,
    "transition-magic": `0:0;${key}`,
  });
}

/** Returns the document in which these copies look stopped. */
export function withoutCopies(doc: CibDoc, copies: readonly HiddenCopy[]): CibDoc {
  const hide = (result: CibDoc, { node, resource }: HiddenCopy): CibDoc =>
    withLrm(result, node, (lrm) =>
      withChild(
        lrm,
        "lrm_resources",
        (list) =>
          list &&
          withChildById(list, resource, (one) => one && withChildren(one, [stopped(resource)])),
      ),
    );
  return copies.reduce(hide, doc);
}
