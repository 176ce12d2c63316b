/** What a node does not stop when it loses quorum. Once it is lost, the scheduler no longer reads that from its history. */
import type { Instant } from "../../base/time/instant.ts";
import { attr, idOf, withAttrs, withChildren, type XmlElement } from "../../base/xml/node.ts";
import { type CibDoc, cibDoc, withSection } from "../cib/document.ts";
import { upgradedIfPossible } from "../cib/upgrade.ts";
import { primitivesNamed } from "./dependencies.ts";
import { contextOf } from "./nvsets.ts";
import { defineOperation, intervalOf, operationsOf } from "./operations.ts";
import type { ClusterStatus, ResourceState } from "./state.ts";
import { readStatus } from "./status.ts";
import { leavesOf } from "./tree.ts";

const ONLINE = { in_ccm: "true", crmd: "online", join: "member" };

export interface LeftAlone {
  readonly name: string;
  /** Otherwise it is only unmanaged. */
  readonly isBlocked: boolean;
}

/** Returns the primitives that the scheduler blocks without their ticket, among those whose ticket is `isMeant`. */
function frozenBy(status: ClusterStatus, isMeant: (ticket: string) => boolean): Set<string> {
  const ids = status.cib.constraints.flatMap((one) => {
    if (one.kind !== "ticket" || !isMeant(one.ticket ?? "")) return [];
    if (attr(one.xml, "loss-policy")?.toLowerCase() !== "freeze") return [];
    return [one.resource ?? [], ...one.sets.map(({ members }) => members)].flat();
  });
  return new Set(ids.length > 0 ? primitivesNamed(status)(ids) : []);
}

/** Returns by node id the resources that are unmanaged or blocked there, as these nodes read it. */
export function leftAloneOn(
  doc: CibDoc,
  nodeIds: readonly string[],
  now: Instant,
): ReadonlyMap<string, readonly LeftAlone[]> {
  const online = (state: XmlElement): XmlElement =>
    nodeIds.includes(idOf(state)) ? withAttrs(state, ONLINE) : state;
  const root = withSection(
    doc.root,
    "status",
    (all) => all && withChildren(all, all.children.map(online)),
  );
  const status = readStatus(upgradedIfPossible(cibDoc(root)), now);
  const frozen = frozenBy(status, (ticket) => status.tickets.get(ticket)?.granted !== true);
  const leftAlone = ({ managed, blocked, name }: ResourceState): readonly LeftAlone[] => {
    const isBlocked = blocked || frozen.has(name);
    return managed && !isBlocked ? [] : [{ name, isBlocked }];
  };
  return new Map(status.nodes.map(({ id, running }) => [id, running.flatMap(leftAlone)]));
}

/** Returns the primitives that a failed monitor or a lost ticket blocks, even while they are unmanaged. */
export function blockableIn(status: ClusterStatus): ReadonlySet<string> {
  const context = contextOf(status);
  const found = frozenBy(status, () => true);
  for (const leaf of status.resources.flatMap(leavesOf)) {
    const blocks = (op: XmlElement): boolean => {
      if (attr(op, "name") !== "monitor") return false;
      const { meta } = defineOperation(context, leaf, undefined, "monitor", intervalOf(op));
      return meta.get("on-fail")?.toLowerCase() === "block";
    };
    if (operationsOf(leaf).some(blocks)) found.add(leaf.name);
  }
  return found;
}
