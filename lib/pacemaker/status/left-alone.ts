/** What a node does not stop when it loses quorum. Once it is lost, the scheduler no longer reads that from its history. */
import { Exit } from "../../base/exit.ts";
import { memoized } from "../../base/memoized.ts";
import { asLocal, type Instant, type LocalInstant } from "../../base/time/instant.ts";
import {
  attr,
  idOf,
  withAttrs,
  withChild,
  withChildren,
  type XmlElement,
} from "../../base/xml/node.ts";
import { type CibDoc, sectionOf, withSection } from "../cib/document.ts";
import { primitivesNamed } from "./dependencies.ts";
import { isMigration, OpStatus, parseOperation } from "./history.ts";
import { contextOf } from "./nvsets.ts";
import { defineOperation, intervalOf, operationsOf } from "./operations.ts";
import { isProbe } from "./results.ts";
import { Role, ticketRole } from "./roles.ts";
import type { ClusterStatus, ResourceState } from "./state.ts";
import { statusAt } from "./status.ts";
import { leavesOf } from "./tree.ts";
import { historiesOf } from "./unreached.ts";

const ONLINE = { in_ccm: "true", crmd: "online", join: "member" };

export interface LeftAlone {
  readonly name: string;
  /** Otherwise it is only unmanaged. */
  readonly isBlocked: boolean;
}

/** A primitive that the scheduler blocks while it lacks a ticket. */
interface Freeze {
  readonly name: string;
  readonly ticket: string;
  readonly role: Role;
}

function freezesIn(status: ClusterStatus): readonly Freeze[] {
  let named: ReturnType<typeof primitivesNamed> | undefined;
  return status.cib.constraints.flatMap((one) => {
    const { xml, sets } = one;
    if (one.kind !== "ticket" || attr(xml, "loss-policy")?.toLowerCase() !== "freeze") return [];
    const parts = sets.length > 0 ? sets : [{ xml: undefined, members: [one.resource ?? ""] }];
    return parts.flatMap((part) => {
      const role = ticketRole(xml, part.xml);
      named ??= primitivesNamed(status);
      return [...named(part.members)].map((name) => ({ name, ticket: one.ticket ?? "", role }));
    });
  });
}

/** Returns whether all that a history says is that a probe has expected nothing, and has found nothing. */
function hasFoundNothing({ children: [entry, other] }: XmlElement): boolean {
  if (entry === undefined || other !== undefined) return false;
  const op = parseOperation(entry);
  return (
    isProbe(op) &&
    op.status === OpStatus.done &&
    [op.rc, op.expectedRc].every((rc) => rc === Exit.notRunning)
  );
}

/** Most histories of a large cluster are such probes, and each member has to read the status before a lost node can be fenced. */
function withoutEmptyProbes(root: XmlElement): XmlElement {
  const states = sectionOf(root, "status")?.children ?? [];
  // Such a probe can show that a migration is over.
  if (states.some((state) => historiesOf(state).some((one) => one.children.some(isMigration))))
    return root;
  const inList = (list: XmlElement | undefined): XmlElement | undefined =>
    list &&
    withChildren(
      list,
      list.children.filter((one) => !hasFoundNothing(one)),
    );
  const pruned = states.map((state) =>
    withChild(state, "lrm", (lrm) => lrm && withChild(lrm, "lrm_resources", inList)),
  );
  return withSection(root, "status", (all) => all && withChildren(all, pruned));
}

/** Forecasts ask for the loss of one node after the other. While those nodes are online, that is the same CIB each time. */
const leftAloneAt = memoized((root: XmlElement) =>
  memoized((time: LocalInstant) => leftAloneIn(statusAt(withoutEmptyProbes(root), time))),
);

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
  return leftAloneAt(root)(asLocal(now));
}

/** Returns by node id the running resources that a status shows as unmanaged or blocked. */
export function leftAloneIn(status: ClusterStatus): ReadonlyMap<string, readonly LeftAlone[]> {
  const frozen = freezesIn(status).filter(({ ticket }) => !status.tickets.get(ticket)?.granted);
  const leftAlone = (resource: ResourceState): readonly LeftAlone[] => {
    const { managed, blocked, name, role } = resource;
    const isFrozen = frozen.some(
      (one) => one.name === name && [Role.unknown, role].includes(one.role),
    );
    const isBlocked = blocked || isFrozen;
    return managed && !isBlocked ? [] : [{ name, isBlocked }];
  };
  return new Map(status.nodes.map(({ id, running }) => [id, running.flatMap(leftAlone)]));
}

/** Returns whether a monitor of this primitive has one of these values of `on-fail`, even while it is unmanaged. */
export function hasOnFail(
  status: ClusterStatus,
  leaf: ResourceState,
  values: readonly string[],
): boolean {
  return operationsOf(leaf).some((op) => {
    if (attr(op, "name") !== "monitor") return false;
    const { meta } = defineOperation(contextOf(status), leaf, undefined, "monitor", intervalOf(op));
    return values.includes(meta.get("on-fail")?.toLowerCase() ?? "");
  });
}

/** Returns the primitives that a failed monitor or a lost ticket blocks, even while they are unmanaged. */
export function blockableIn(status: ClusterStatus): ReadonlySet<string> {
  const leaves = status.resources.flatMap(leavesOf);
  const blocking = leaves.filter((leaf) => hasOnFail(status, leaf, ["block"]));
  return new Set([...freezesIn(status), ...blocking].map(({ name }) => name));
}
