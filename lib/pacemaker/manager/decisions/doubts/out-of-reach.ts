/** The doubts that the CIB itself shows, about resources that nobody can probe or stop now. */
import { Exit } from "../../../../base/exit.ts";
import { attr, child, idOf, type XmlElement } from "../../../../base/xml/node.ts";
import type { CibDoc } from "../../../cib/document.ts";
import { isKnownDown, lastEntry, mayBePromoted } from "../../../status/activity.ts";
import { unreachedInstance } from "../../../status/held-instances.ts";
import type { ResourceState } from "../../../status/state.ts";
import { acceptsSplit } from "../../../status/stateless.ts";
import { leavesOf, rootOf, withoutInstance } from "../../../status/tree.ts";
import { allHistories, historiesOf, isUnprobed } from "../../../status/unreached.ts";
import { leftRunning } from "../../members/activity.ts";
import type { NodeStanding } from "../../members/standings/standings.ts";
import { unreachedGuests, unreachedStates } from "../../replication/remote/scheduling.ts";
import type { Settings } from "../../values/settings.ts";
import {
  historyIn,
  type NodeName,
  nameIn,
  nodeState,
  nodeStates,
} from "../../values/status-section.ts";
import type { Doubt } from "./doubt.ts";
import type { Unproven } from "./unmanaged.ts";

/** Return codes that show whether the resource runs, or that the probe has no result yet. */
const CLEAR_ANSWERS: ReadonlySet<number> = new Set([
  Exit.ok,
  Exit.notRunning,
  Exit.promoted,
  Exit.degraded,
  Exit.degradedPromoted,
  Exit.none,
]);

/** What the record of claims says about a node without a manager. */
export interface ClaimedOn {
  /** What may be running there although its history lacks it. */
  readonly unlisted: readonly string[];
  /** What somebody may have started or promoted there by hand, although its history does not show that. */
  readonly unproven?: Unproven;
  /** What it does not stop by itself. */
  readonly kept: readonly string[];
}

export const idsIn = (unproven?: Unproven): readonly string[] =>
  unproven === undefined ? [] : [...new Set([...unproven.started, ...unproven.promoted])];

/** Returns whether a failed probe is all that a node knows about a resource. */
export function hasFailedProbe(history: XmlElement): boolean {
  const last = lastEntry(history);
  if (last === undefined || attr(last, "operation") !== "monitor") return false;
  return !CLEAR_ANSWERS.has(Number(attr(last, "rc-code")));
}

/**
 * For a frozen partition, which recovers what fails in it. A failed probe does not show that the
 * resource ever ran here; it may be running in the other partition.
 */
export function failedProbes(doc: CibDoc): readonly Doubt[] {
  return nodeStates(doc).flatMap((state) =>
    historiesOf(state)
      .filter(hasFailedProbe)
      .map((one) => ({ cause: "probe-failed" as const, node: nameIn(state), resource: idOf(one) })),
  );
}

/** Returns the resources that may run on a node without a manager. If it has no history, these are all that are not known to run elsewhere. */
function mayRunOn(
  id: string,
  doc: CibDoc,
  settings: Settings,
  { unlisted, unproven, kept }: ClaimedOn,
): readonly string[] {
  const state = nodeState(doc, id);
  if (state && child(state, "lrm"))
    return [...new Set([...leftRunning(state), ...unlisted, ...idsIn(unproven)])];
  const active = allHistories(doc).filter((history) => !isKnownDown(history));
  const elsewhere = new Set(active.map((history) => withoutInstance(idOf(history))));
  // One container of a bundle may be there, even if others are known to run elsewhere.
  const bundles = settings.resources.flatMap(({ bundle, id: name }) => (bundle ? name : []));
  const primitives = settings.resources.flatMap(leavesOf).map(({ config }) => config.id);
  return [...new Set([...bundles, ...primitives.filter((name) => !elsewhere.has(name)), ...kept])];
}

/** Returns whether a resource runs on all nodes at once anyway, so that a copy on a lost one need not hold up the others. */
function runsEverywhere(resource: string, settings: Settings): boolean {
  const primitive = settings.primitive(resource);
  if (primitive === undefined) return false;
  const { clone, promotable, unique } = rootOf(primitive);
  const hosts = settings.configured.status.nodes.filter(({ isGuest }) => !isGuest);
  return clone?.nodeMax === 1 && clone.max >= hosts.length && !promotable && !unique;
}

/**
 * Returns what may be running where no manager reaches, and the scheduler would take for stopped.
 * With fencing, it reads the histories of such nodes by itself, except those without entries.
 * @param nodes without a manager and without fencing
 */
export function outOfReach(
  doc: CibDoc,
  nodes: readonly NodeStanding[],
  claimedOn: (node: NodeStanding) => ClaimedOn,
  settings: Settings,
  isFencing: boolean,
): readonly Doubt[] {
  const on = (node: NodeName, ids: readonly string[]): readonly Doubt[] =>
    ids.map((resource) => ({ cause: "out-of-reach", node, resource }));
  const onMembers = nodes.flatMap((node) =>
    node.cibIds.flatMap((id) => {
      const { is, id: own, uname, mayRun } = node;
      const claimed = claimedOn(node);
      // What was left running on purpose is no news before the cluster manages it again.
      const isNews = (one: string) =>
        is !== "left-running" || settings.primitive(one)?.managed !== false;
      const resources =
        mayRun || is === "left-running"
          ? mayRunOn(id, doc, settings, claimed).filter(isNews)
          : claimed.kept;
      return on({ id, uname: id === own ? uname : id }, resources);
    }),
  );
  const onRemote = (state: XmlElement, isRead: boolean): readonly Doubt[] => {
    const isHidden = (one: XmlElement) => !isKnownDown(one) && (!isRead || isUnprobed(one));
    return on(nameIn(state), historiesOf(state).filter(isHidden).map(idOf));
  };
  return [
    ...onMembers,
    ...unreachedStates(doc).flatMap((state) => onRemote(state, isFencing)),
    ...unreachedGuests(doc).flatMap((state) => onRemote(state, false)),
  ].filter(({ resource }) => !runsEverywhere(resource, settings));
}

/** Returns what may have been started by hand on an idle node whose fencing is put off. */
export function mayBeMovedTo(
  node: NodeStanding,
  { unproven }: ClaimedOn,
  settings: Settings,
): readonly Doubt[] {
  return idsIn(unproven)
    .filter((id) => !runsEverywhere(id, settings))
    .map((resource) => ({ cause: "out-of-reach", node, resource }));
}

/** Returns the clone that a doubt is about, if one of its instances can be set aside for it. A bundle is held as a whole. */
export function cloneOf({ cause, resource }: Doubt, settings: Settings): ResourceState | undefined {
  const primitive = cause === "out-of-reach" ? settings.primitive(resource) : undefined;
  const root = primitive && rootOf(primitive);
  // On a node without a history, any of the unique instances may be running.
  const isAny = root?.unique === true && resource === withoutInstance(resource);
  return root?.variant === "clone" && !isAny ? root : undefined;
}

/** Returns the words for the scheduler about these instances of clones, each in its last role. */
export function unreachedInstances(
  doc: CibDoc,
  doubts: readonly Doubt[],
  settings: Settings,
  unprovenOn: (node: NodeName) => Unproven | undefined,
): readonly string[] {
  // The members of a cloned group are one instance.
  const instances = Map.groupBy(doubts, (doubt) => {
    const { id, unique } = cloneOf(doubt, settings)!;
    return `${id} ${unique ? doubt.resource.split(":")[1] : doubt.node.id}`;
  });
  const isUnproven = ({ node, resource }: Doubt): boolean =>
    unprovenOn(node)?.started.includes(resource) === true;
  const mayLead = (doubt: Doubt): boolean => {
    const { node, resource } = doubt;
    if (unprovenOn(node)?.promoted.includes(resource)) return true;
    const history = historyIn(nodeState(doc, node.id), resource);
    return history === undefined || (!isUnproven(doubt) && mayBePromoted(history));
  };
  return [...instances.values()].map((own) =>
    unreachedInstance(own[0]!.resource, own.some(mayLead), own.some(isUnproven)),
  );
}

/** Returns the stateless services that a node may not give up. */
export function statelessOn(
  doc: CibDoc,
  node: NodeStanding,
  claimed: ClaimedOn,
  settings: Settings,
): readonly Doubt[] {
  if (!settings.options.hasStateless) return [];
  if (node.isIdle)
    return mayBeMovedTo(node, claimed, settings).filter(({ resource }) =>
      settings.isStateless(resource),
    );
  return (node.mayRun || node.mayGoOn ? mayRunOn(node.id, doc, settings, claimed) : claimed.kept)
    .filter((id) => settings.isStateless(id) && !runsEverywhere(id, settings))
    .filter((id) => !node.mayGoOn || !acceptsSplit(settings.primitive(id)!))
    .map((resource) => ({ cause: "out-of-reach", node, resource }));
}
