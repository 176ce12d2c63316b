/**
 * The only function that writes the scheduler's input: a copy of the CIB that also says what the
 * standings, doubts and holds mean (BEHAVIOUR.md "What the scheduler gets").
 */
import { resolveRef } from "../../../../base/xml/index.ts";
import {
  attr,
  element,
  idOf,
  mapElements,
  withAppended,
  withAttrs,
  withChildren,
  type XmlElement,
} from "../../../../base/xml/node.ts";
import { type CibDoc, cibDoc, withSection } from "../../../cib/document.ts";
import { namesOfOption } from "../../../cib/option-names.ts";
import { OUR_FEATURE_SET } from "../../../cib/schema.ts";
import { upgradedIfPossible } from "../../../cib/upgrade.ts";
import { isKnownDown } from "../../../status/activity.ts";
import { withoutStopAfterStart } from "../../../status/dependencies.ts";
import { MAY_STOP, OUT_OF_REACH } from "../../../status/held-instances.ts";
import { HOLDS_ATTRIBUTE, type Hold, reportedHolds } from "../../../status/holds.ts";
import { AWAITS_TAKEOVER } from "../../../status/stateless.ts";
import { historiesOf } from "../../../status/unreached.ts";
import type { NodeStanding } from "../../members/standings/standings.ts";
import { applyLoss, applyOff } from "../../replication/cib/deliver.ts";
import {
  hostsShutDown,
  restingConnections,
  waitingConnections,
  withoutConnectionsOf,
  withoutFormerConnections,
  withoutSilentHosts,
  withoutUnreachedHistories,
  withoutUnreachedNodes,
} from "../../replication/remote/scheduling.ts";
import { hostOf, remoteStates } from "../../replication/remote/state.ts";
import type { Settings } from "../../values/settings.ts";
import {
  asksToShutDown,
  type NodeName,
  nameIn,
  nodeState,
  withNodeState,
  withTransient,
} from "../../values/status-section.ts";
import { type Doubt, treatmentOf, withDoubts } from "../doubts/doubt.ts";
import type { Doubts } from "../doubts/doubts.ts";
import {
  type ClaimedOn,
  cloneOf,
  failedProbes,
  idsIn,
  mayBeMovedTo,
  outOfReach,
  statelessOn,
  unreachedInstances,
} from "../doubts/out-of-reach.ts";
import { type HiddenCopy, keptCopies, withoutCopies } from "./kept-copies.ts";
import { withLostNodes, withMemberEntries } from "./node-entries.ts";
import { configured, withMeta } from "./overridden.ts";

/**
 * "must-stop": other nodes may soon take over what runs in this partition. "alone": this node
 * stops everything without the help of the cluster, and failures do not hold up the rest.
 */
export type Mode = "normal" | "must-stop" | "alone";

export interface SchedulingFacts {
  readonly settings: Settings;
  readonly controllerId: string;
  readonly quorate: boolean;
  /** Nodes without a fence device fence themselves. */
  readonly hasWatchdog: boolean;
  readonly mode?: Mode;
  /** Without quorum, `no-quorum-policy=fence` may fence this partition. Otherwise it stops its resources. */
  readonly mayFenceItself?: boolean;
  /** Only what runs in this partition is continued, and nobody outside it is fenced. */
  readonly isFrozen?: boolean;
  /** A lost node still has time to give up its stateless services. */
  readonly awaitsTakeover?: boolean;
  readonly standings?: readonly NodeStanding[];
  /** Nodes whose fencing is deferred. */
  readonly deferred?: readonly NodeName[];
  /** Members that are being fenced. */
  readonly beingFenced?: readonly NodeName[];
  readonly doubts?: readonly Doubt[];
  /** What a manager remembers beyond the CIB. */
  readonly record?: Pick<Doubts, "claimedOn"> & Partial<Pick<Doubts, "claims" | "replacements">>;
}

export interface SchedulerInput {
  readonly cib: CibDoc;
  /** What it leaves alone, for the status. */
  readonly leftAlone: readonly Hold[];
  /** The copies that look stopped in it. */
  readonly hidden: readonly HiddenCopy[];
}

/** Returns the options that differ from the configuration's in this plan. */
function overrides(facts: SchedulingFacts): Readonly<Record<string, string>> {
  const { settings, hasWatchdog, isFrozen, mode } = facts;
  return {
    ...(settings.options.haveWatchdog !== hasWatchdog && { "have-watchdog": String(hasWatchdog) }),
    ...(isFrozen && { "no-quorum-policy": "freeze" }),
    ...(facts.awaitsTakeover && settings.options.hasStateless && { [AWAITS_TAKEOVER]: "true" }),
    ...(mode === "alone" && {
      "stop-all-resources": "true",
      "fencing-enabled": "false",
      "no-quorum-policy": "ignore",
      "shutdown-lock": "false",
    }),
  };
}

/** Returns the document in which these options have these values, whatever its sets, scores and rules say. */
function withOptions(
  root: XmlElement,
  values: Readonly<Record<string, string>>,
  id = "quorate-options",
): XmlElement {
  const pairs = Object.entries(values).flatMap(([option, value]) =>
    namesOfOption(option).map((name) => element("nvpair", { id: `${id}-${name}`, name, value })),
  );
  if (pairs.length === 0) return root;
  const nameOf = (pair: XmlElement): string | undefined =>
    attr(pair, "name") ?? attr(resolveRef(root, pair) ?? pair, "name");
  const isKept = (pair: XmlElement): boolean => !pairs.map(nameOf).includes(nameOf(pair));
  const without = (set: XmlElement): XmlElement => withChildren(set, set.children.filter(isKept));
  return withSection(root, "crm_config", (all = element("crm_config")) =>
    withAppended(mapElements(all, without), element("cluster_property_set", { id }, pairs)),
  );
}

/** Returns the document in which the scheduler reads a node's standing. */
function withStanding(doc: CibDoc, node: NodeStanding, facts: SchedulingFacts): CibDoc {
  if (facts.deferred?.includes(node)) return applyOff(doc, node);
  // The scheduler starts nothing that it has not probed on a pending node.
  const isGivenUp = node.until === undefined && ["voter", "left-running"].includes(node.is);
  if (isGivenUp) return applyLoss(doc, node, false);
  // A side that must stop does not wait for a manager. It would fence a node on its own ring at once, but no other.
  const { fencingEnabled, noQuorumPolicy } = facts.settings.options;
  const isAwaited = node.is === "no-manager" && node.recorded === "up";
  if (isAwaited && facts.mode === "must-stop" && fencingEnabled && noQuorumPolicy !== "fence")
    return applyLoss(doc, node, false);
  // Without start-up fencing, it would take a node without a state for down.
  if (!node.mayRun || node.recorded !== "nothing" || facts.settings.options.startupFencing) {
    return doc;
  }
  const unclean = { in_ccm: "true", crmd: "offline", join: "member", expected: "member" };
  const names = node.cibIds.map((id) => (id === node.id ? node : { id, uname: id }));
  return names.reduce((all, name) => withNodeState(all, name, (s) => withAttrs(s, unclean)), doc);
}

/** Returns the members, and the remote nodes that are connected to them. */
function nodesInReach(doc: CibDoc, { standings = [] }: SchedulingFacts): readonly NodeName[] {
  const connected = remoteStates(doc).filter((state) => hostOf(doc, idOf(state)) !== undefined);
  return [...standings.filter(({ is }) => is === "member"), ...connected.map(nameIn)];
}

/**
 * Returns the document in which these resources are unmanaged. A copy on a node that leaves or has
 * no quorum must still stop, because the others will assume that it has. So it is managed there.
 */
function withHeld(doc: CibDoc, held: readonly string[], facts: SchedulingFacts): CibDoc {
  if (held.length === 0) return doc;
  const { mode = "normal" } = facts;
  const inReach = nodesInReach(doc, facts);
  const nodes = inReach.filter(({ id }) => mode !== "normal" || asksToShutDown(doc, id));
  const histories = nodes.flatMap(({ id }) => historiesOf(nodeState(doc, id)));
  const active = configured(doc, histories.filter((one) => !isKnownDown(one)).map(idOf));
  const { stopping = [], staying = [] } = Object.groupBy(held, (id) =>
    active.includes(id) ? "stopping" : "staying",
  );
  return nodes.reduce(
    (result, node) => withTransient(result, node, MAY_STOP, stopping.join(" ") || undefined),
    withMeta(doc, staying, "is-managed", "false"),
  );
}

/** A partition that must stop starts nothing, so a stop that is ordered after a start would never come. */
function withoutStopsAfterStarts({ root }: CibDoc): CibDoc {
  const without = (all: XmlElement): XmlElement =>
    withChildren(
      all,
      all.children.flatMap((one) => withoutStopAfterStart(root, one)),
    );
  return cibDoc(withSection(root, "constraints", (all) => all && without(all)));
}

/** Returns the document with what only the controller knows about the cluster and its nodes. */
function withCluster(doc: CibDoc, facts: SchedulingFacts): CibDoc {
  const { standings = [], beingFenced = [], quorate } = facts;
  let copy = standings.reduce((result, node) => withStanding(result, node, facts), doc);
  for (const node of beingFenced) copy = withTransient(copy, node, "terminate", "true");
  // What the status shows because of them (status/unreached.ts) is held instead.
  for (const id of reportedHolds(doc.root).keys()) {
    copy = withTransient(copy, { id, uname: id }, HOLDS_ATTRIBUTE, undefined);
  }
  // Members are planned for even if the configuration has just lost their entries.
  const members = standings.filter(({ is }) => is === "member");
  const root = withAttrs(withMemberEntries(copy.root, withLostNodes(copy.root, members)), {
    "dc-uuid": facts.controllerId,
    "have-quorum": quorate && !facts.isFrozen ? "1" : "0",
    // With the feature set of an older Pacemaker, a change of `pcmk_host_map` would unfence no node again.
    crm_feature_set: OUR_FEATURE_SET,
    ...(!quorate && facts.mayFenceItself && { "no-quorum-panic": "1" }),
  });
  return cibDoc(withOptions(root, overrides(facts)));
}

const BY_HAND =
  "after a maintenance, only pacemakerd there can tell what was started or promoted by hand";

/** Returns how the status shows the resources that are unmanaged because of these doubts. */
function holdsFor(
  doc: CibDoc,
  held: readonly Doubt[],
  unprovenOn: (node: NodeName) => ClaimedOn["unproven"],
): readonly Hold[] {
  return [...Map.groupBy(held, ({ cause }) => cause).values()].flatMap((own) => {
    const resources = configured(
      doc,
      own.map(({ resource }) => resource),
    );
    const nodes = [...new Set(own.map(({ node }) => node.uname))];
    const isByHand = own.some(({ node, resource }) => idsIn(unprovenOn(node)).includes(resource));
    const hold = { reason: treatmentOf(own[0]!).heldAs!, nodes, resources };
    return resources.length > 0 ? { ...hold, ...(isByHand && { cause: BY_HAND }) } : [];
  });
}

export function schedulerInput(doc: CibDoc, facts: SchedulingFacts): SchedulerInput {
  const { settings, mode = "normal", standings = [], doubts = [], record } = facts;
  const { options } = settings;
  const isFencing = options.fencingEnabled && mode !== "alone";
  const freezes = facts.isFrozen || (!facts.quorate && options.noQuorumPolicy === "freeze");
  const claimed = new Map(standings.map((node) => [node, record?.claimedOn(node)]));
  const claimedOn = (node: NodeStanding): ClaimedOn =>
    claimed.get(node) ?? { unlisted: [], kept: [] };
  // The scheduler does not fence a pending node, and would promote beside its primary.
  const unfenced = standings.filter((node) => {
    const { is, mayRun, until } = node;
    if (is === "left-running") return !isFencing || until !== undefined;
    const keeps = claimedOn(node).kept.length > 0;
    return isFencing ? keeps && is === "presumed-down" : mayRun || keeps;
  });

  let copy = withCluster(withDoubts(doc, doubts), facts);
  if (mode !== "normal") copy = withoutStopsAfterStarts(withoutUnreachedNodes(copy));
  copy = withoutSilentHosts(withoutFormerConnections(copy), options);
  copy = withoutConnectionsOf(
    copy,
    unfenced.flatMap(({ cibIds }) => cibIds),
  );
  const isOpen = ({ node, resource }: Doubt): boolean =>
    !record?.claims?.isTakenOver(node.id, resource);
  const unreached = [
    ...outOfReach(copy, unfenced, claimedOn, settings, isFencing),
    ...standings.flatMap((node) =>
      facts.deferred?.includes(node)
        ? mayBeMovedTo(node, claimedOn(node), settings)
        : statelessOn(copy, node, claimedOn(node), settings),
    ),
    ...(freezes && mode !== "alone" ? failedProbes(copy) : []),
  ].filter(isOpen);
  const held = [
    ...unreached,
    ...(record?.replacements?.doubtsLike(unreached).filter(isOpen) ?? []),
  ];
  const { instances = [], whole = [] } = Object.groupBy(held, (doubt) =>
    cloneOf(doubt, settings) ? "instances" : "whole",
  );
  const unprovenOn = ({ id }: NodeName): ClaimedOn["unproven"] =>
    [...claimed].find(([one]) => one.id === id)?.[1]?.unproven;
  const words = unreachedInstances(copy, instances, settings, unprovenOn).join(" ");
  if (words !== "")
    copy = cibDoc(withOptions(copy.root, { [OUT_OF_REACH]: words }, "quorate-doubts"));
  const leftAlone = holdsFor(copy, held, unprovenOn);
  const keeps = mode === "must-stop" && options.takesOverUnfenced;
  const kept = keeps ? keptCopies(doc, nodesInReach(doc, facts), settings) : [];
  copy = withoutCopies(copy, kept);
  const unmanaged = new Set([
    ...configured(
      copy,
      [...whole, ...kept].map(({ resource }) => resource),
    ),
    ...restingConnections(copy, settings),
  ]);
  // Nobody connects to hosts that have shut down, until they are back (wiring/connections/returning.ts).
  const stopped = [...hostsShutDown(copy), ...waitingConnections(copy, options)];
  copy = withHeld(withoutUnreachedHistories(copy, settings), [...unmanaged], facts);
  const cib = upgradedIfPossible(withMeta(copy, stopped, "target-role", "Stopped"));
  return { cib, leftAlone, hidden: kept };
}
