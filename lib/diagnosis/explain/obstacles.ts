/** What keeps a resource from starting, stopping or moving, whatever its scores are; the one that explains most comes first. */

import { listText } from "../../base/list-text.ts";
import { dangers, hasCommand, type Remedy, stepKey } from "../../base/suggested-command.ts";
import { parseBoolean } from "../../base/truth.ts";
import { countedNodes } from "../../pacemaker/status/active.ts";
import { absentVoters, fencingOf, goOnAlone } from "../../pacemaker/status/last-resorts.ts";
import { failuresNamed } from "../../pacemaker/status/lookups.ts";
import { protocolState } from "../../pacemaker/status/programs.ts";
import { DEVICE_STATUS, missingVote } from "../../pacemaker/status/quorum-device.ts";
import {
  BEFORE_START,
  commandedService,
  endClusterMaintenance,
  endNodeMaintenance,
  endResourceMaintenance,
  manageAgain,
  nameInCommands,
} from "../../pacemaker/status/recommended.ts";
import { votesNote } from "../../pacemaker/status/ring-votes.ts";
import { OWN_STOP, parseRole, Role } from "../../pacemaker/status/roles.ts";
import type { NodeState, ResourceState } from "../../pacemaker/status/state.ts";
import { isLost } from "../../pacemaker/status/stateless.ts";
import { isBundled, leavesOf, rootOf, topOf } from "../../pacemaker/status/tree.ts";
import type { NodeDecision, NodeExplanation, Obstacle } from "./explanation.ts";
import { lastFailure } from "./failures.ts";
import { heldBack } from "./holds.ts";
import type { Inquiry } from "./inquiry.ts";
import { earlierMoves } from "./moves.ts";
import { missingPartner, missingProbes, needOf } from "./needs.ts";
import { explainNodes, stateOf } from "./nodes.ts";
import { candidatesOf, primaryRemedies, promotionOf } from "./promotion.ts";
import { cleanup, fatalNodes, serveElsewhere } from "./recovery.ts";
import {
  command,
  dangerous,
  endOutside,
  endUnclean,
  lookUp,
  nodeSteps,
  outsideNodes,
  takeTicket,
} from "./remedies.ts";

function lineage(leaf: ResourceState): ResourceState[] {
  const found: ResourceState[] = [];
  for (let at: ResourceState | undefined = leaf; at !== undefined; at = at.parent) found.push(at);
  return found;
}

/** What concerns all resources of the cluster. */
function clusterWide({ live, status }: Inquiry): Obstacle[] {
  const { options } = status;
  const found: Obstacle[] = [];
  const groups = live.otherManagers ?? [];
  if (groups.length > 0) {
    const note = "stop the other manager on all nodes, or this one";
    found.push({ kind: "other-manager", groups, remedies: [{ note }] });
  }
  if (options.stopAllResources) {
    const remedies = [command(["crm", "configure", "property", "stop-all-resources=false"])];
    found.push({ kind: "stop-all", remedies });
  }
  if (options.maintenanceMode) {
    const remedies = [endClusterMaintenance()];
    found.push({ kind: "maintenance", of: "cluster", name: "", remedies });
  }
  return found;
}

function withoutCommonLevel({ status }: Inquiry): Obstacle[] {
  if (!protocolState(status)?.isOutside) return [];
  return outsideNodes(status).map((one) => ({
    kind: "no-common-level",
    ...one,
    remedies: [endOutside(one)],
  }));
}

/** Returns the lost nodes that have to be fenced before the resource may run elsewhere. */
function notFenced({ status, live, seen }: Inquiry, leaf: ResourceState): Obstacle[] {
  const isUp = leaf.active.some((node) => node.online && !node.unclean);
  const waits = status.options.fencingEnabled && leaf.needsFencing && !isUp;
  const lost = status.nodes.filter(
    (node) => node.unclean && !node.isGuest && (waits || leaf.active.includes(node)),
  );
  return lost.map((node) => {
    const { tries, ...why } = live.failedFencings?.get(node.name) ?? { tries: 0 };
    const active = leaf.active.includes(node);
    const running = fencingOf(seen, node.name);
    const remedies = running && tries === 0 ? [] : [endUnclean(node, seen)];
    return {
      kind: "not-fenced",
      node: node.name,
      active,
      ...(node.online && { online: true }),
      ...(running && { fencedBy: running.by, fencedSince: running.since }),
      tries,
      ...why,
      remedies,
    };
  });
}

function withoutQuorum({ status, live, seen }: Inquiry, leaf: ResourceState): Obstacle[] {
  const policy = status.options.noQuorumPolicy;
  if (status.quorate || policy === "ignore" || leaf.requires === "nothing") return [];
  const names = live.votes?.missing ?? absentVoters(status).map(({ name }) => name);
  const stopped = names.filter((name) => !seen.notStopped.includes(name));
  const absent = `${listText(stopped) || "the other nodes"}${votesNote(live.votes)}`;
  const condition = status.nodes.some(isLost) ? `; for a lost node, ${BEFORE_START}` : "";
  const missing = missingVote(status, live.quorumDevice);
  const alone = missing?.isUnlisted ? [] : goOnAlone(status, seen);
  const later =
    alone.length === 0 ? "" : "; the next steps are only for nodes that are off for good";
  const why = lookUp(
    ["check"],
    `says why nodes are missing${votesNote(live.votes)}${stopped.length === 0 ? later : ""}`,
  );
  const start = command(["crm", "cluster", "start"], `on ${absent}${condition}${later}`);
  const first =
    seen.notStopped.length === 0 ? [start] : [why, ...(stopped.length > 0 ? [start] : [])];
  const device = missing
    ? [command(DEVICE_STATUS, `${missing.what}. ${missing.hint.slice(0, -1)}`)]
    : [];
  const remedies = [...device, ...first, ...alone];
  return [{ kind: "no-quorum", policy, remedies }];
}

function withoutFencing({ status }: Inquiry, leaf: ResourceState): Obstacle[] {
  if (!status.options.fencingEnabled || status.fencingPossible || leaf.stateless) return [];
  const risk = `${dangers.noFencing}; better: configure a fence device, or set meta stateless=true if it keeps no data`;
  const remedies = [dangerous(["crm", "configure", "property", "stonith-enabled=false"], risk)];
  return [{ kind: "no-fencing", remedies }];
}

/** Returns the target-role that keeps the resource from running or from being promoted; members inherit that of their group. */
function targetRole({ status }: Inquiry, leaf: ResourceState): Obstacle[] {
  for (const at of lineage(leaf).reverse()) {
    const text = at.meta.get("target-role");
    const role = text === undefined ? undefined : parseRole(text);
    const stopped = role === Role.stopped;
    if (!stopped && !(role === Role.unpromoted && topOf(at).promotable)) continue;
    const verb = stopped ? "start" : "promote";
    const note = "a command has stopped it in order to restart or delete it, and has not finished";
    // Of the other parts of a service, only the clones get its target role.
    const name = at.clone === undefined ? at.name : nameInCommands(status, at);
    const isService = stopped && name === commandedService(status, leaf);
    const tool = isService ? ["quorate", "service"] : ["crm", "resource"];
    const remedies = [command([...tool, verb, name], text === OWN_STOP ? note : undefined)];
    const word = stopped ? "Stopped" : "Unpromoted";
    return [{ kind: "target-role", of: at.name, role: word, remedies }];
  }
  return [];
}

/** Returns the node on which a failure still has consequences, the current one first. */
function failedOn({ status }: Inquiry, leaf: ResourceState): NodeState | undefined {
  const failed = failuresNamed(status, leaf.name)
    .filter(({ resource }) => resource === leaf)
    .map((f) => f.node);
  return failed.find((node) => leaf.active.includes(node)) ?? failed.at(-1);
}

/** Containers and connections are not in the configuration, and the service in a bundle can have a setting of its own. */
function managing({ status }: Inquiry, leaf: ResourceState): readonly Remedy[] {
  const { config } = isBundled(leaf) ? rootOf(leaf) : leaf;
  const isService = config.kind === "bundle" && config.child?.id === leaf.name;
  const own = command(["crm", "resource", "meta", leaf.name, "set", "is-managed", "true"]);
  const marked = lineage(leaf).findLast(
    ({ meta }) => parseBoolean(meta.get("is-managed")) === false,
  );
  const whole = manageAgain(status, isBundled(leaf) ? rootOf(leaf) : (marked ?? leaf));
  return isService ? [whole, own] : [whole];
}

function unmanaged(inquiry: Inquiry, leaf: ResourceState): Obstacle[] {
  if (leaf.managed || leaf.removed || inquiry.status.options.maintenanceMode) return [];
  const node = leaf.active.find(({ maintenance }) => maintenance);
  if (leaf.maintenance && node !== undefined) {
    const remedies = [endNodeMaintenance(node.name)];
    return [{ kind: "maintenance", of: "node", name: node.name, remedies }];
  }
  if (leaf.maintenance) {
    const marked = lineage(leaf).filter((r) => parseBoolean(r.meta.get("maintenance")) === true);
    const holder = marked.at(-1) ?? leaf;
    const remedies = [endResourceMaintenance(inquiry.status, holder)];
    return [{ kind: "maintenance", of: "resource", name: holder.name, remedies }];
  }
  return [{ kind: "unmanaged", remedies: managing(inquiry, leaf) }];
}

function removed(leaf: ResourceState): Obstacle[] {
  if (!leaf.removed) return [];
  const stops = leaf.managed;
  const remedies = stops
    ? [{ note: "configure it again, if it was deleted by mistake" }]
    : [command(["crm", "configure", "property", "stop-orphan-resources=true"], "stops it")];
  return [{ kind: "removed", stops, remedies }];
}

/** Returns the remote node that takes its connection along when it leaves. */
function leaving({ status }: Inquiry, leaf: ResourceState): Obstacle[] {
  const node = status.nodes.find(({ connection, shutdown }) => connection === leaf && shutdown);
  return node === undefined || leaf.failed
    ? []
    : [{ kind: "leaving", node: node.name, remedies: [] }];
}

/** What only an administrator can end: before that, the cluster neither starts nor stops the resource. */
function blocked(inquiry: Inquiry, leaf: ResourceState): Obstacle[] {
  const nodes = countedNodes(leaf).map(({ name }) => name);
  if (nodes.length > 1 && ["block", "stop_only"].includes(leaf.multipleActive)) {
    const note = "after you have stopped it by hand on all nodes but one";
    const remedies = [command(["crm", "resource", "cleanup", leaf.name], note)];
    return [{ kind: "too-active", nodes, remedies }];
  }
  const frozen = lineage(leaf)
    .flatMap(({ id }) => inquiry.planned(id)?.ticketUses ?? [])
    .find(({ granted, lossPolicy }) => !granted && lossPolicy === "freeze");
  if (frozen !== undefined && leaf.active.length > 0) {
    const { ticket } = frozen;
    const remedies = [takeTicket("grant", ticket)];
    return [{ kind: "ticket", ticket, remedies }];
  }
  if (!leaf.blocked) return [];
  const twice = leaf.parent?.children.find((one) => countedNodes(one).length > 1);
  if (twice?.multipleActive === "block" && !leaf.failed) {
    const because = blocked(inquiry, twice);
    const remedies = because[0]?.remedies ?? [];
    return [{ kind: "needs", chain: [twice.id], constraint: undefined, because, remedies }];
  }
  const node = failedOn(inquiry, leaf);
  const failure =
    node === undefined ? undefined : lastFailure(inquiry.status, leaf, node, inquiry.live.evidence);
  const where = node?.name ?? leaf.active[0]?.name ?? "";
  return [
    { kind: "blocked", node: node?.name, failure, remedies: [cleanup(inquiry, leaf, where)] },
  ];
}

/** Returns the failure after which the resource is not to start again. */
function stoppedAfterFailure(inquiry: Inquiry, leaf: ResourceState): Obstacle[] {
  const nodes = fatalNodes(inquiry, leaf);
  const [from] = nodes;
  if (from === undefined) return [];
  const isSound = ({ node, decision }: NodeExplanation): boolean =>
    node !== from.name &&
    decision.kind === "forbidden" &&
    decision.by.every(
      (ban) => ban.kind === "colocation" || (ban.kind === "failed" && ban.on !== node),
    );
  const elsewhere = explainNodes(inquiry, leaf).some(isSound)
    ? serveElsewhere(inquiry, leaf)
    : undefined;
  // One command can serve for all nodes.
  const cleanups = nodes
    .map(({ name }) => cleanup(inquiry, leaf, name))
    .filter((one, at, all) => all.findIndex((other) => stepKey(other) === stepKey(one)) === at);
  const remedies = elsewhere ?? cleanups;
  const failure = lastFailure(inquiry.status, leaf, from, inquiry.live.evidence);
  return [{ kind: "stopped-after-failure", node: from.name, failure, remedies }];
}

/** Returns the nodes that have to answer first whether the resource is running there. */
function notProbed(inquiry: Inquiry, leaf: ResourceState): Obstacle[] {
  const missing = missingProbes(inquiry, leaf);
  const nodes = inquiry.status.nodes.filter(({ name }) => missing.has(name));
  if (nodes.length === 0) return [];
  const remedies = nodes.flatMap((node) => {
    const state = stateOf(inquiry, node);
    return state === undefined ? [] : nodeSteps(inquiry, state, node);
  });
  return [{ kind: "not-probed", nodes: nodes.map(({ name }) => name), remedies }];
}

/** Says why no instance is promoted. */
function notPromoted(inquiry: Inquiry, leaf: ResourceState): Obstacle[] {
  const found = targetRole(inquiry, leaf);
  const instances = candidatesOf(inquiry, leaf);
  const promotion = promotionOf(inquiry, leaf) ?? instances[0];
  if (found.length > 0 || promotion === undefined) return found;
  return [{ kind: "not-promoted", promotion, instances, remedies: primaryRemedies(inquiry, leaf) }];
}

/** Says why a clone that has settled has no promoted instance at all, which is hardly ever intended. */
function unpromoted(inquiry: Inquiry, leaf: ResourceState): Obstacle[] {
  const clone = topOf(leaf);
  const isSettled = !inquiry.schedule.summary.resources.some(({ resource }) =>
    leavesOf(clone).some(({ id }) => id === resource),
  );
  const isPromoted = leavesOf(clone).some(
    ({ id }) => inquiry.planned(id)?.nextRole === Role.promoted,
  );
  return clone.promotable && isSettled && !isPromoted ? notPromoted(inquiry, leaf) : [];
}

/** Follows the chain of what the resource needs to the one that is held back by something else. */
function needs(inquiry: Inquiry, leaf: ResourceState, seen: ReadonlySet<string>): Obstacle[] {
  const need = needOf(inquiry, leaf);
  const partner = missingPartner(inquiry, leaf);
  if (need === undefined && partner !== undefined) {
    const { of, constraint } = partner;
    return [{ kind: "no-partner", of: of.name, constraint, remedies: [] }];
  }
  if (need === undefined || seen.has(need.other.id)) return [];
  const { other, constraint } = need;
  const because =
    need.promoted === true
      ? notPromoted(inquiry, other)
      : obstaclesOf(inquiry, other, new Set([...seen, leaf.id]));
  const [first] = because;
  if (first?.kind === "needs") {
    const chain = [other.name, ...first.chain];
    const { remedies } = first;
    return [{ kind: "needs", chain, constraint, because: first.because, remedies }];
  }
  const remedies = first?.remedies ?? [];
  return [{ kind: "needs", chain: [other.name], constraint, because, remedies }];
}

/** Says that no node can run the resource, and why each cannot. */
function noNode(inquiry: Inquiry, leaf: ResourceState): Obstacle[] {
  if (inquiry.schedule.placements.has(leaf.id)) return [];
  const all = explainNodes(inquiry, leaf);
  if (all.some(({ decision }) => decision.kind === "held")) return [];
  const nodes: NodeDecision[] = all.map(({ node, decision, lastFailure: failure }) => ({
    node,
    decision,
    lastFailure: failure,
  }));
  return [{ kind: "no-node", nodes, remedies: easiest(all) }];
}

/**
 * Returns what makes one node able to run the resource: one that is up, if possible, and with as few steps as possible. Somebody has
 * written a constraint on purpose, so its deletion comes last.
 */
export function easiest(nodes: readonly NodeExplanation[]): readonly Remedy[] {
  const effort = ({ decision, remedies }: NodeExplanation): number => {
    const isDown = decision.kind === "node" && decision.state !== "standby";
    const isByHand = !remedies.every(hasCommand);
    const deletes = remedies.some(({ kind }) => kind === "delete");
    return remedies.length + (isByHand ? 10 : 0) + (isDown ? 100 : 0) + (deletes ? 1000 : 0);
  };
  const possible = nodes.filter(({ remedies }) => remedies.length > 0);
  return possible.sort((a, b) => effort(a) - effort(b))[0]?.remedies ?? [];
}

function contradictions(inquiry: Inquiry, leaf: ResourceState): Obstacle[] {
  const names = new Set(lineage(leaf).map(({ id }) => id));
  return inquiry.schedule.cycles
    .filter((cycle) =>
      cycle.some(({ first, then }) => names.has(first.resource) || names.has(then.resource)),
    )
    .map((cycle) => {
      const orders = new Set(cycle.map(({ order }) => order));
      const remedies = [
        command(["crm", "configure", "delete", ...[...orders].slice(0, 1)], "or another of them"),
      ];
      return { kind: "order-cycle", cycle, remedies };
    });
}

/** Returns the obstacles of a resource; `seen` has those whose chain led here. */
export function obstaclesOf(
  inquiry: Inquiry,
  leaf: ResourceState,
  seen: ReadonlySet<string> = new Set(),
): Obstacle[] {
  // All other obstacles would be about a cluster that this status does not show.
  const outside = withoutCommonLevel(inquiry);
  if (outside.length > 0) return outside;
  const cycles = contradictions(inquiry, leaf);
  // A cycle makes the plans repeat themselves, and no wait ends that.
  const held = heldBack(inquiry, leaf).filter(
    (one) => cycles.length === 0 || !("reason" in one && one.reason === "unsettled"),
  );
  const found = [
    ...clusterWide(inquiry),
    ...withoutQuorum(inquiry, leaf),
    ...notFenced(inquiry, leaf),
    ...withoutFencing(inquiry, leaf),
  ];
  const own = blocked(inquiry, leaf);
  found.push(...own, ...targetRole(inquiry, leaf), ...removed(leaf), ...leaving(inquiry, leaf));
  if (own.length === 0)
    found.push(...unmanaged(inquiry, leaf), ...stoppedAfterFailure(inquiry, leaf));
  // Only if nothing else holds it back, it can be because of others or because of the nodes.
  if (found.length === 0) found.push(...notProbed(inquiry, leaf));
  if (found.length === 0) found.push(...needs(inquiry, leaf, seen));
  if (found.length === 0) found.push(...noNode(inquiry, leaf));
  if (found.length === 0) found.push(...unpromoted(inquiry, leaf), ...earlierMoves(inquiry, leaf));
  return [...held, ...found, ...cycles];
}
