/** What a node that is away does not stop when it loses quorum. It hears of no later change, so that is settled when it is lost. */
import type { Instant } from "../../../../base/time/instant.ts";
import { attr, idOf } from "../../../../base/xml/node.ts";
import type { CibDoc } from "../../../cib/document.ts";
import { withHeldUp, withNeeded } from "../../../status/dependencies.ts";
import { blockableIn, type LeftAlone, leftAloneOn } from "../../../status/left-alone.ts";
import type { ClusterStatus } from "../../../status/state.ts";
import { withoutInstance } from "../../../status/tree.ts";
import { historiesOf } from "../../../status/unreached.ts";
import { leftRunning } from "../../members/activity.ts";
import type { NodeStanding } from "../../members/standings/standings.ts";
import type { Settings } from "../../values/settings.ts";
import {
  hasFailure,
  type NodeName,
  nodeState,
  pendingEntries,
} from "../../values/status-section.ts";
import type { Claim, NodeClaims } from "./node-claims.ts";

/** Returns whether the cluster does not stop a resource on a node, or on any. That may be one that is deleted. */
export function isLeftAlone(settings: Settings, resource: string, uname = ""): boolean {
  const { maintenanceMode, stopRemovedResources } = settings.options;
  if (maintenanceMode || settings.isUnmanaged(resource, uname)) return true;
  return settings.primitive(resource) === undefined && !stopRemovedResources;
}

/** Marks the claims that a failure has blocked, since the status ends with the last member. Returns whether a mark has changed. */
export function markBlocked(members: readonly NodeClaims[], doc: CibDoc, now: Instant): boolean {
  let alone: ReturnType<typeof leftAloneOn>;
  try {
    alone = leftAloneOn(doc, [], now);
  } catch {
    // No plan can be made either, which the log says.
    return false;
  }
  let hasChanged = false;
  for (const { node, claims } of members) {
    const failed = historiesOf(nodeState(doc, node.id)).filter(hasFailure).map(idOf);
    for (const [id, claim] of claims) {
      const isOwn = ({ name }: LeftAlone): boolean => name === withoutInstance(id);
      const isBlocked = failed.includes(id) && alone.get(node.id)?.some(isOwn);
      hasChanged ||= (claim.kept === "blocked") !== (isBlocked === true);
      claim.kept = isBlocked ? "blocked" : undefined;
    }
  }
  return hasChanged;
}

interface Alone {
  readonly unmanaged: readonly string[];
  readonly blocked: readonly string[];
}

/** Returns what a lost node leaves alone, by its claims and by what its history shows. */
function aloneOn(
  { node, claims }: Pick<NodeClaims, "node" | "claims">,
  shown: readonly LeftAlone[],
  doc: CibDoc,
  settings: Settings,
): Alone {
  // Its history knows better, since a failure may have expired.
  const hasHistory = historiesOf(nodeState(doc, node.id)).length > 0;
  for (const one of claims.values()) if (hasHistory && one.kept === "blocked") one.kept = undefined;
  const unmanaged = [
    ...claims.keys().filter((id) => isLeftAlone(settings, id, node.uname)),
    ...shown.map(({ name }) => name),
  ].map(withoutInstance);
  // An action that began before its resource was unmanaged can still fail.
  const busy = (unmanaged.length > 0 ? pendingEntries(doc) : [])
    .filter((one) => one.node.id === node.id && attr(one.entry, "operation") !== "monitor")
    .map(({ resource }) => withoutInstance(resource));
  return {
    unmanaged,
    blocked: [
      ...busy.filter((name) => unmanaged.includes(name)),
      ...claims.keys().filter((id) => claims.get(id)!.kept === "blocked"),
      ...shown.flatMap(({ name, isBlocked }) => (isBlocked ? name : [])),
    ].map(withoutInstance),
  };
}

/** An unmanaged resource counts as blocked if it can become so while its node is out of sight. */
function stayingFor(status: ClusterStatus, { unmanaged, blocked }: Alone): ReadonlySet<string> {
  if (unmanaged.length + blocked.length === 0) return new Set();
  const blockable = blockableIn(status).intersection(new Set(unmanaged));
  return withHeldUp(status, unmanaged, [...blocked, ...blockable]);
}

export interface Staying {
  readonly node: NodeName;
  /** The ids of the histories that may be active. */
  readonly running: readonly string[];
  /** The primitives that it keeps. */
  readonly staying: ReadonlySet<string>;
  /** Those that it keeps because of the configuration, without any failure. */
  readonly foreseen: ReadonlySet<string>;
}

/** Returns what these nodes keep without quorum, by the rule with which the others judge them. */
export function stayingOn(
  nodes: readonly NodeName[],
  doc: CibDoc,
  settings: Settings,
): readonly Staying[] {
  const { status } = settings.configured;
  const ids = nodes.map(({ id }) => id);
  const leftAlone = leftAloneOn(doc, ids, settings.surroundings.time);
  return nodes.map((node) => {
    const running = leftRunning(nodeState(doc, node.id));
    const claims = new Map(running.map((id): [string, Claim] => [id, {}]));
    const alone = aloneOn({ node, claims }, leftAlone.get(node.id) ?? [], doc, settings);
    const unmanaged = alone.unmanaged.filter((id) => isLeftAlone(settings, id, node.uname));
    const foreseen = stayingFor(status, { unmanaged, blocked: [] });
    return { node, running, staying: stayingFor(status, alone), foreseen };
  });
}

/** Marks the claims of lost nodes: what they leave alone, what waits for their fencing, and all that these need. */
export function settleKept(
  lost: readonly Pick<NodeClaims, "node" | "claims">[],
  all: readonly Pick<NodeClaims, "claims">[],
  doc: CibDoc,
  settings: Settings,
): void {
  const busy = lost.filter(({ claims }) => claims.values().some((one) => !one.endsWithManager));
  if (busy.length === 0) return;
  try {
    markKept(busy, all, doc, settings);
  } catch {
    // The round must go on, or a side without quorum would not stop. Any of these may be unmanaged.
    for (const claim of busy.flatMap(({ claims }) => [...claims.values()]))
      if (!claim.endsWithManager) claim.kept ??= "unmanaged";
  }
}

function markKept(
  busy: readonly Pick<NodeClaims, "node" | "claims">[],
  all: readonly Pick<NodeClaims, "claims">[],
  doc: CibDoc,
  settings: Settings,
): void {
  const { status } = settings.configured;
  const ids = busy.map(({ node }) => node.id);
  const leftAlone = leftAloneOn(doc, ids, settings.surroundings.time);
  // Where there is fencing, the stops of other services may take any time, or wait for it.
  const fenced = all.flatMap(({ claims }) => [...claims.keys()]);
  const slow = withNeeded(
    status,
    fenced.filter((id) => !settings.isTakenOverUnfenced(id)).map(withoutInstance),
  );
  const alone = busy.map((one) => aloneOn(one, leftAlone.get(one.node.id) ?? [], doc, settings));
  for (const [at, { claims }] of busy.entries()) {
    const staying = stayingFor(status, alone[at]!);
    for (const [id, claim] of claims) {
      if (claim.endsWithManager || claim.kept === "left") continue;
      if (staying.has(withoutInstance(id))) claim.kept = "unmanaged";
      else if (slow.has(withoutInstance(id)) && settings.isStateless(id)) claim.kept ??= "needed";
    }
  }
}

/** Returns the resources among the claims on a node that must start nowhere else. */
export function keptOn(
  { is, mayGoOn }: NodeStanding,
  claims: ReadonlyMap<string, Readonly<Claim>>,
  settings: Settings,
): readonly string[] {
  const counts = ([id, { kept }]: readonly [string, Readonly<Claim>]): boolean => {
    // What was left running on purpose is no news before the cluster manages it again.
    // The maintenance of its node does not keep it from starting on another.
    if (kept === "left") return !isLeftAlone(settings, id);
    // Nobody relies on the stops of a node that may go on.
    return !mayGoOn && (kept === "needed" ? settings.options.fencingEnabled : kept !== undefined);
  };
  return is === "member" ? [] : [...claims].filter(counts).map(([id]) => id);
}
