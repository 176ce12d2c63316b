/**
 * What may have been active on a node is probed there when its history is lost, even if the configuration wants no probes
 * (BEHAVIOUR.md "Lost histories"). Only the scheduler's input changes.
 *
 * Differs: the originals take such a resource for stopped, and start a second copy.
 */
import { attr, idOf, type XmlElement } from "../../../base/xml/node.ts";
import { type CibDoc, sectionOf } from "../../cib/document.ts";
import { isKnownDown, MUST_PROBE } from "../../status/activity.ts";
import { historiesOf, isUnprobed } from "../../status/unreached.ts";
import { type NodeName, nodeState, transientAttributes, withTransient } from "../cib/status.ts";
import { CONTAINER, hostOf, isRemote } from "../remote/state.ts";
import type { AgentOperation } from "./history.ts";
import { isDoubtful } from "./input.ts";

/** Returns the document in which the scheduler probes these resources on a node if they are unknown there, whatever the configuration says. */
export function withProbesDemanded(doc: CibDoc, node: NodeName, ids: readonly string[]): CibDoc {
  if (ids.length === 0) return doc;
  const others = transientAttributes(doc, node.id).get(MUST_PROBE) ?? [];
  return withTransient(doc, node, MUST_PROBE, [others, ids].flat().join(" "));
}

/**
 * An agent that cannot work on a node fails in its probe, and then in its stop. `resource-discovery=never` and a clean-up are the fix
 * for that, so this clean-up must not lead to the same probe.
 */
function hasOnlyFailed(history: XmlElement): boolean {
  const { children } = history;
  const isStop = (entry: XmlElement): boolean => attr(entry, "operation") === "stop";
  return isDoubtful(history) || (children.length > 0 && children.every(isStop));
}

export class OwedProbes {
  /** By CIB id of the node: what was active there when it was cleaned up, and has had no operation since. */
  private readonly forgotten = new Map<string, Set<string>>();

  /** A tool has a node forget a resource, or all if the id is "". */
  cleanedUp(doc: CibDoc, resource: string, nodeId: string): void {
    const ids = historiesOf(nodeState(doc, nodeId))
      .filter((one) => resource === "" || idOf(one) === resource)
      .filter((one) => !isKnownDown(one) && !hasOnlyFailed(one))
      .map(idOf);
    this.forgotten.set(nodeId, new Set([...(this.forgotten.get(nodeId) ?? []), ...ids]));
  }

  /** An operation is recorded as pending, so the history knows of its resource again. */
  recorded({ resource, intervalMs }: AgentOperation, nodeId: string): void {
    if (intervalMs === 0) this.forgotten.get(nodeId)?.delete(resource);
  }

  /** Returns the CIB as the scheduler has to see it. */
  demanded(doc: CibDoc): CibDoc {
    const states = sectionOf(doc.root, "status")?.children ?? [];
    return states.reduce((result, state) => {
      const node = { id: idOf(state), uname: attr(state, "uname") ?? "" };
      // What may run on a host without a connection is left alone (remote/scheduling.ts), and nothing else shall wait for that host.
      const isHost = isRemote(doc, node.id) && attr(state, CONTAINER) === undefined;
      if (isHost && hostOf(doc, node.id) === undefined) return result;
      const unknown = historiesOf(state).filter(isUnprobed).map(idOf);
      return withProbesDemanded(result, node, [...unknown, ...(this.forgotten.get(node.id) ?? [])]);
    }, doc);
  }
}
