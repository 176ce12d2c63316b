/**
 * Nodes of corosync.conf that this cluster has never seen get an entry in the configuration, so that they are shown, and fenced before
 * any resource starts (unseen-nodes.ts). Only the list that this manager has started with counts: a node that is added later is about to
 * join, and one whose entry is deleted is being removed.
 */

import { attr, element, idOf, type XmlElement } from "../../../base/xml/node.ts";
import { type CibDoc, sectionOf } from "../../cib/document.ts";
import type { Context } from "../context.ts";
import type { Membership } from "../membership.ts";
import { noQuorumPolicy } from "./input.ts";

export class ListedNodes {
  private readonly membership: Membership;
  private unknown: readonly (readonly [nodeId: number, uname: string])[];

  constructor(context: Context, membership: Membership) {
    this.membership = membership;
    this.unknown = context.config.listedNodes ?? [];
  }

  /** Drops the nodes that have an entry, or are on the ring, where a host may run corosync only for its vote. */
  consider(doc: CibDoc): void {
    if (this.unknown.length === 0 || !this.membership.isSynchronised) return;
    const entries = sectionOf(doc.root, "nodes")?.children ?? [];
    this.unknown = this.unknown.filter(
      ([id, uname]) =>
        !this.membership.ringMembers.includes(id) &&
        !entries.some((entry) => idOf(entry) === String(id) || attr(entry, "uname") === uname),
    );
  }

  /** Returns the entries to write. A partition that starts nothing needs none, and its change could win against real ones. */
  entries(doc: CibDoc, isQuorate: boolean): readonly XmlElement[] {
    this.consider(doc);
    if (!isQuorate && noQuorumPolicy(doc) !== "ignore") return [];
    return this.unknown.map(([id, uname]) => element("node", { id: String(id), uname }));
  }
}
