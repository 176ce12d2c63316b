/**
 * Nodes of corosync.conf that this cluster has never seen get an entry in the configuration, so that they are shown, and fenced before
 * any resource starts. Only the list that this manager has started with counts: a node that is added later is about to
 * join, and one whose entry is deleted is being removed. A member gets its entry back, too, if nothing is left of it at the
 * moment of its loss.
 */

import { attr, element, idOf, type XmlElement } from "../../../base/xml/node.ts";
import { type CibDoc, sectionOf } from "../../cib/document.ts";
import type { NodeName } from "../cib/status.ts";
import type { Context } from "../context.ts";
import type { Membership } from "../membership.ts";

export class ListedNodes {
  private readonly context: Context;
  private readonly membership: Membership;
  /** The members, and former ones of which this CIB has had no trace since they were lost. */
  private watched: readonly number[] = [];
  private unknown: readonly (readonly [nodeId: number, uname: string])[];

  constructor(context: Context, membership: Membership) {
    this.context = context;
    this.membership = membership;
    this.unknown = context.config.listedNodes ?? [];
  }

  /** Drops the nodes that have an entry, or are on the ring, where a host may run corosync only for its vote. */
  consider(doc: CibDoc): void {
    if (this.membership.isSettled && this.watched !== this.membership.members) this.watch(doc);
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
    if (!isQuorate && this.context.options.noQuorumPolicy !== "ignore") return [];
    const listed = this.unknown.map(([id, uname]) => ({ id: String(id), uname }));
    const lost = this.watched
      .filter((id) => !this.membership.ringMembers.includes(id))
      .map((id) => this.nameOf(id));
    return [...listed, ...lost].map((node) => element("node", { ...node }));
  }

  private nameOf(nodeId: number): NodeName {
    return this.context.cibName(nodeId, this.membership.nameOf(nodeId));
  }

  /** Former members that are on the ring, or have an entry or a state, may be removed from now on. */
  private watch(doc: CibDoc): void {
    const { members, ringMembers } = this.membership;
    const traces = ["nodes", "status"].flatMap((name) => sectionOf(doc.root, name)?.children ?? []);
    const forgotten = this.watched.filter((nodeId) => {
      const { id, uname } = this.nameOf(nodeId);
      return (
        !ringMembers.includes(nodeId) &&
        !traces.some((one) => idOf(one) === id || attr(one, "uname") === uname)
      );
    });
    this.watched = forgotten.length === 0 ? members : [...members, ...forgotten];
  }
}
