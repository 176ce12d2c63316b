/**
 * Prepares the CIB for the scheduler: a copy with values that only the controller knows, and with restrictions that prevent a
 * resource from running twice (BEHAVIOUR.md "What the scheduler gets"; ARCHITECTURE.md "Safety rules" 9 and 13).
 */

import { isRejection } from "../../../base/error.ts";
import { Exit } from "../../../base/exit.ts";
import { resolveRef } from "../../../base/xml/index.ts";
import {
  attr,
  child,
  element,
  idOf,
  mapElements,
  withAppended,
  withAttr,
  withChildren,
  type XmlElement,
} from "../../../base/xml/node.ts";
import { type CibDoc, cibDoc, sectionOf, withSection } from "../../cib/document.ts";
import { namesOfOption } from "../../cib/option-names.ts";
import { OUR_FEATURE_SET } from "../../cib/schema.ts";
import { upgradeRoot } from "../../cib/upgrade.ts";
import { bundleOf } from "../../status/bundles.ts";
import { HOLDS_ATTRIBUTE, reportedHolds } from "../../status/holds.ts";
import { parseClusterOptions } from "../../status/options.ts";
import { withoutInstance } from "../../status/tree.ts";
import { allHistories } from "../../status/unreached.ts";
import { isKnownDown } from "../activity.ts";
import { applyLoss, applyOff } from "../cib/deliver.ts";
import { type NodeName, withTransient } from "../cib/status.ts";
import {
  hostsShutDown,
  unreached,
  waitingConnections,
  withoutConnectionsOf,
  withoutFormerConnections,
  withoutSilentHosts,
  withoutUnreachedNodes,
} from "../remote/scheduling.ts";
import type { Options } from "../settings.ts";
import { withTimedOut } from "./in-flight.ts";
import { withLostNodes, withMemberEntries } from "./node-entries.ts";

export interface SchedulingFacts {
  readonly options: Options;
  readonly controllerId: string;
  /** They are planned for even if the configuration has just lost their entries. */
  readonly members?: readonly NodeName[];
  readonly quorate: boolean;
  /**
   * Without quorum, `no-quorum-policy=fence` may fence the members of this partition. If there never was quorum, or if fencing
   * them has failed, they stop their resources instead.
   */
  readonly mayFenceItself?: boolean;
  /** If false, nothing is started that may still be running on a recently lost node (takeover.ts). */
  readonly mayTakeOver: boolean;
  /** CIB ids of ring members whose manager is missing. */
  readonly abandoned: readonly string[];
  /** Nodes without a manager that run nothing, and are not to be fenced (absent-managers.ts). */
  readonly spared?: readonly NodeName[];
  /** Nodes that count as off the ring, because their manager has not come (pending-nodes.ts). */
  readonly passedOver?: readonly NodeName[];
  /** Transition keys of operations whose results are overdue. */
  readonly lost?: readonly string[];
  /** Members that are being fenced. */
  readonly beingFenced?: readonly NodeName[];
  /** Nodes without a fence device fence themselves. */
  readonly hasWatchdog: boolean;
  /** Other nodes may soon take over what runs in this partition. */
  readonly mustStop?: boolean;
  /** This node stops everything without the help of the cluster. */
  readonly stopsAll?: boolean;
}

function isPrimitiveOrBundle({ name }: XmlElement): boolean {
  return name === "primitive" || name === "bundle";
}

/** Returns the ids of some primitives and bundles. */
function resourcesWhere(doc: CibDoc, isChosen: (node: XmlElement) => boolean): readonly string[] {
  const found: string[] = [];
  const visit = (node: XmlElement): void => {
    if (isPrimitiveOrBundle(node) && isChosen(node)) found.push(idOf(node));
    if (node.name !== "primitive") node.children.forEach(visit);
  };
  sectionOf(doc.root, "resources")?.children.forEach(visit);
  return found;
}

/** Returns the document with all primitives and bundles edited. */
function withResources(doc: CibDoc, change: (node: XmlElement) => XmlElement): CibDoc {
  const edit = (node: XmlElement): XmlElement => (isPrimitiveOrBundle(node) ? change(node) : node);
  return cibDoc(withSection(doc.root, "resources", (all) => all && mapElements(all, edit)));
}

function heldSetId(resource: XmlElement, name: string): string {
  return `quorate-held-${idOf(resource)}-${name}`;
}

/** Returns the primitives and bundles that an input of the scheduler leaves alone, although the configuration does not. */
export function heldResources(input: CibDoc): readonly string[] {
  return resourcesWhere(input, (node) =>
    node.children.some((set) => idOf(set) === heldSetId(node, "is-managed")),
  );
}

/** Returns the input in which these of its held resources are managed as configured. */
export function withoutHolds(input: CibDoc, ids: ReadonlySet<string>): CibDoc {
  return withResources(input, (node) => {
    if (!ids.has(idOf(node))) return node;
    const sets = node.children.filter((set) => idOf(set) !== heldSetId(node, "is-managed"));
    return withChildren(node, sets);
  });
}

/** Returns the ids of resources that run or may run on a node; undefined if it has no history at all. */
function activeIn(nodeState: XmlElement | undefined): readonly string[] | undefined {
  const lrm = nodeState === undefined ? undefined : child(nodeState, "lrm");
  const list = lrm === undefined ? undefined : child(lrm, "lrm_resources");
  return list?.children.filter((resource) => !isKnownDown(resource)).map(resourceOf);
}

/** Returns the resource that a history belongs to. Instances of a globally unique clone each have their own history. */
function resourceOf(history: XmlElement): string {
  return withoutInstance(idOf(history));
}

/** Returns these resources and the bundles that consist of them: only a whole bundle can be configured. */
function withBundles(doc: CibDoc, ids: readonly string[]): ReadonlySet<string> {
  return new Set([...ids, ...ids.flatMap((id) => bundleOf(doc, id) ?? [])]);
}

/** Returns the document with a meta-attribute that overrides those of some primitives and bundles, which are chosen by id. */
function withMeta(
  doc: CibDoc,
  isChosen: (id: string) => boolean,
  name: string,
  value: string,
): CibDoc {
  return withResources(doc, (node) => {
    if (!isChosen(idOf(node))) return node;
    const id = heldSetId(node, name);
    const pair = element("nvpair", { id: `${id}-value`, name, value });
    // Of sets with equal scores, the last one wins.
    const set = element("meta_attributes", { id, score: "INFINITY" }, [pair]);
    return withChildren(node, [...node.children, set]);
  });
}

/** Returns the document with some primitives and bundles, chosen by id, unmanaged. */
function withUnmanaged(doc: CibDoc, isChosen: (id: string) => boolean): CibDoc {
  return withMeta(doc, isChosen, "is-managed", "false");
}

/** Return codes that show whether the resource runs, or that the probe has no result yet. */
const CLEAR_ANSWERS: ReadonlySet<number> = new Set([
  Exit.ok,
  Exit.notRunning,
  Exit.promoted,
  Exit.degraded,
  Exit.degradedPromoted,
  Exit.none,
]);

/** Returns whether a failed probe is all that a node knows about a resource. */
export function isDoubtful(resource: XmlElement): boolean {
  const last = resource.children.find((entry) => idOf(entry) === `${idOf(resource)}_last_0`);
  if (last === undefined || attr(last, "operation") !== "monitor") return false;
  return !CLEAR_ANSWERS.has(Number(attr(last, "rc-code")));
}

/**
 * Without quorum and with `no-quorum-policy=freeze`, running resources continue and are recovered if they fail. But a failed
 * probe does not show that the resource ever ran here; it may be running in the other partition, so it is left alone.
 */
function withoutDoubtfulRecovery(doc: CibDoc, options: Options): CibDoc {
  const hasQuorum = attr(doc.root, "have-quorum") === "1";
  if (hasQuorum || options.noQuorumPolicy !== "freeze") return doc;
  const doubtful = withBundles(doc, allHistories(doc).filter(isDoubtful).map(resourceOf));
  if (doubtful.size === 0) return doc;
  return withUnmanaged(doc, (id) => doubtful.has(id));
}

/**
 * Without fencing, resources that may still run on nodes without a manager stay where they are, so they are scheduled as
 * unmanaged. If the history of such a node was deleted, this applies to all resources that are not known to run elsewhere.
 */
function withAbandoned(whole: CibDoc, nodeIds: readonly string[], options: Options): CibDoc {
  if (nodeIds.length === 0 || options.fencingEnabled) return whole;
  const doc = withoutConnectionsOf(whole, nodeIds);
  const states = sectionOf(doc.root, "status")?.children ?? [];
  const histories = nodeIds.map((id) => activeIn(states.find((state) => idOf(state) === id)));
  const there = withBundles(
    doc,
    histories.flatMap((active) => active ?? []),
  );
  const others = states.filter((state) => !nodeIds.includes(idOf(state)));
  const elsewhere = new Set(others.flatMap((state) => activeIn(state) ?? []));
  // One container of a bundle may be there, even if others are known to run elsewhere.
  const isUnknown = histories.includes(undefined);
  return withUnmanaged(doc, (id) => there.has(id) || (isUnknown && !elsewhere.has(id)));
}

/** Resources that may still run on remote nodes without a connection stay where they are, too. */
function withUnreached(whole: CibDoc, options: Options): CibDoc {
  const { doc, held } = unreached(whole, options.fencingEnabled);
  const there = withBundles(doc, held);
  return there.size === 0 ? doc : withUnmanaged(doc, (id) => there.has(id));
}

/** Nobody connects to remote hosts that have shut down, until they are back (remote/returning.ts), or that may be connected under a former name. */
function withoutAbsentHosts(doc: CibDoc, options: Options): CibDoc {
  const names = [...hostsShutDown(doc), ...waitingConnections(doc, options)];
  return names.length === 0
    ? doc
    : withMeta(doc, (id) => names.includes(id), "target-role", "Stopped");
}

/** Returns the document in which these options have these values, whatever its sets, scores and rules say. */
function withOptions(doc: CibDoc, values: Readonly<Record<string, string>>): CibDoc {
  const names = Object.keys(values).flatMap(namesOfOption);
  const isKept = (pair: XmlElement): boolean =>
    !names.includes(attr(pair, "name") ?? attr(resolveRef(doc.root, pair) ?? pair, "name") ?? "");
  const without = (set: XmlElement): XmlElement => withChildren(set, set.children.filter(isKept));
  const id = "quorate-options";
  const pairs = Object.entries(values).flatMap(([option, value]) =>
    namesOfOption(option).map((name) => element("nvpair", { id: `${id}-${name}`, name, value })),
  );
  if (pairs.length === 0) return doc;
  return cibDoc(
    withSection(doc.root, "crm_config", (all = element("crm_config")) =>
      withAppended(mapElements(all, without), element("cluster_property_set", { id }, pairs)),
    ),
  );
}

/** Returns the options that differ from the configuration's in this plan. */
function overrides(facts: SchedulingFacts): Readonly<Record<string, string>> {
  const { options, hasWatchdog, mayTakeOver, stopsAll } = facts;
  return {
    ...(options.haveWatchdog !== hasWatchdog && { "have-watchdog": String(hasWatchdog) }),
    ...(!mayTakeOver && { "no-quorum-policy": "freeze" }),
    ...(stopsAll === true && {
      "stop-all-resources": "true",
      "fencing-enabled": "false",
      "no-quorum-policy": "ignore",
      "shutdown-lock": "false",
    }),
  };
}

/** Returns the scheduler's input. */
export function schedulingInput(doc: CibDoc, facts: SchedulingFacts): CibDoc {
  let root = withAttr(
    withMemberEntries(doc.root, withLostNodes(doc.root, facts.members ?? [])),
    "dc-uuid",
    facts.controllerId,
  );
  root = withAttr(root, "have-quorum", facts.quorate && facts.mayTakeOver ? "1" : "0");
  // With the feature set of an older Pacemaker, a change of `pcmk_host_map` would unfence no node again.
  root = withAttr(root, "crm_feature_set", OUR_FEATURE_SET);
  if (!facts.quorate && facts.mayFenceItself === true) {
    root = withAttr(root, "no-quorum-panic", "1");
  }
  const changed = overrides(facts);
  const texts = new Map([...facts.options.texts, ...Object.entries(changed)]);
  const options = { ...facts.options, ...parseClusterOptions(texts) };
  let copy = withOptions(cibDoc(root), changed);
  // What the status shows because of them (status/unreached.ts) is left alone below.
  for (const id of reportedHolds(doc.root).keys()) {
    copy = withTransient(copy, { id, uname: id }, HOLDS_ATTRIBUTE, undefined);
  }
  copy = withTimedOut((facts.spared ?? []).reduce(applyOff, copy), facts.lost ?? []);
  for (const node of facts.passedOver ?? []) copy = applyLoss(copy, node, false);
  if (facts.mustStop === true) copy = withoutUnreachedNodes(copy);
  for (const node of facts.beingFenced ?? []) copy = withTransient(copy, node, "terminate", "true");
  const abandoned = withAbandoned(
    withoutSilentHosts(withoutFormerConnections(copy), options),
    facts.abandoned,
    options,
  );
  const careful = withoutAbsentHosts(
    withUnreached(withoutDoubtfulRecovery(abandoned, options), options),
    options,
  );
  const upgraded = upgradeRoot(careful.root);
  return isRejection(upgraded) || upgraded.root === careful.root ? careful : cibDoc(upgraded.root);
}
