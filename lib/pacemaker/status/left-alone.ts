/** What a node that is lost had to leave alone, and so does not stop when it loses quorum. */
import type { Instant } from "../../base/time/instant.ts";
import { idOf, withAttrs, withChildren, type XmlElement } from "../../base/xml/node.ts";
import { type CibDoc, cibDoc, withSection } from "../cib/document.ts";
import { upgradedIfPossible } from "../cib/upgrade.ts";
import type { ResourceState } from "./state.ts";
import { readStatus } from "./status.ts";

const ONLINE = { in_ccm: "true", crmd: "online", join: "member" };

/** Returns by node id the resources that are unmanaged or blocked there, as these nodes read it. */
export function leftAloneOn(
  doc: CibDoc,
  nodeIds: readonly string[],
  now: Instant,
): ReadonlyMap<string, readonly ResourceState[]> {
  const online = (state: XmlElement): XmlElement =>
    nodeIds.includes(idOf(state)) ? withAttrs(state, ONLINE) : state;
  const root = withSection(
    doc.root,
    "status",
    (all) => all && withChildren(all, all.children.map(online)),
  );
  const { nodes } = readStatus(upgradedIfPossible(cibDoc(root)), now);
  return new Map(
    nodes.map(({ id, running }) => [
      id,
      running.filter(({ managed, blocked }) => !managed || blocked),
    ]),
  );
}
