/**
 * What an administrator can do about each cause, as commands to paste. test/lib/diagnosis/explain/remedies.test.ts carries them
 * out, and checks that the scheduler then does what they promise.
 */

import { dangers, type Remedy, type RemedyCommand, suggest } from "../../base/suggested-command.ts";
import { TURN_ATTRIBUTE } from "../../pacemaker/cib/attributes.ts";
import {
  type AdviceLimits,
  confirmation,
  IF_FOUND_OFF,
  mayConfirm,
} from "../../pacemaker/status/last-resorts.ts";
import { outsiderRemedy } from "../../pacemaker/status/program-texts.ts";
import { protocolState } from "../../pacemaker/status/programs.ts";
import {
  BEFORE_START,
  endNodeMaintenance,
  endStandby,
  nameInCommands,
} from "../../pacemaker/status/recommended.ts";
import {
  permanentAttributes,
  type SetAside,
  setAsideBy,
} from "../../pacemaker/status/set-aside.ts";
import type { ClusterStatus, NodeState, ResourceState } from "../../pacemaker/status/state.ts";
import { isLost } from "../../pacemaker/status/stateless.ts";
import { leavesOf, rootOf } from "../../pacemaker/status/tree.ts";
import { endOfTurn } from "../../pacemaker/status/turns.ts";
import type { NodeStateName, OutsideNode } from "./explanation.ts";
import { type Inquiry, wholeOf } from "./inquiry.ts";

export function command(words: readonly string[], note?: string): RemedyCommand {
  return { ...suggest(...words), ...(note !== undefined && { note }) };
}

/** Returns a step that no command does. */
export const remark = (note: string): Remedy => ({ note });

/** Returns a command of `quorate` that only shows more. */
export function lookUp(words: readonly string[], note?: string): RemedyCommand {
  return { ...command(["quorate", ...words], note), isInquiry: true };
}

/** Returns a command that overrides a safeguard. */
export function dangerous(words: readonly string[], danger: string): RemedyCommand {
  return { ...command(words), danger };
}

export function startCluster(on: string, note?: string): RemedyCommand {
  return { ...command(["crm", "cluster", "start"], note), on };
}

export const WHY_MISSING: Remedy = lookUp(["check"], "says why the node is missing");

/** Returns what ends the wait for a fencing. A node that is online, sends or is being fenced must not be confirmed as off. */
export function endUnclean({ name, online }: NodeState, seen: AdviceLimits): Remedy {
  return online || !mayConfirm(seen, name)
    ? remark(
        `wait until ${name} has been fenced; if that fails, repair its fence device, or ${IF_FOUND_OFF}`,
      )
    : confirmation(name);
}

/** Returns what gives this site a ticket. */
export function takeTicket(verb: "grant" | "activate", ticket: string): Remedy {
  return dangerous(["crm", "site", "ticket", verb, ticket], dangers.ticket);
}

/** Returns the nodes that do not speak the protocol level of the cluster. */
export function outsideNodes(status: ClusterStatus): readonly OutsideNode[] {
  const { outsiders = [], level = 0 } = protocolState(status) ?? {};
  return [...outsiders].map(([node, program]) => ({ node, program, level }));
}

export function endOutside({ node, program, level }: OutsideNode): Remedy {
  return { ...remark(outsiderRemedy(node, program, level)), node };
}

/** Returns what still keeps resources off a node when its first obstacle is gone. */
export function furtherStates(
  status: ClusterStatus,
  state: NodeStateName,
  node: NodeState,
): SetAside[] {
  return setAsideBy(status, node).filter((one) => one !== state);
}

/** Returns what ends one state of a node. */
function endState(status: ClusterStatus, state: NodeStateName, node: NodeState): Remedy {
  if (state === "offline" && isLost(node))
    return startCluster(node.name, `which was lost: ${BEFORE_START}`);
  return state === "standby" ? standbyRemedy(status, node) : nodeRemedy(state, node);
}

/** A step that makes a node usable. */
/** Returns all that makes a node usable again, beginning with the end of `state`. */
export function nodeSteps(
  { status, seen }: Pick<Inquiry, "status" | "seen">,
  state: NodeStateName,
  node: NodeState,
): Remedy[] {
  const outside = outsideNodes(status).find((one) => one.node === node.name);
  if (outside !== undefined) return [endOutside(outside)];
  const isFutile =
    (state === "offline" || state === "unclean") && seen.notStopped.includes(node.name);
  return [
    ...(state === "unclean" ? [endUnclean(node, seen)] : []),
    isFutile ? WHY_MISSING : endState(status, state, node),
    ...furtherStates(status, state, node).map((one) => endState(status, one, node)),
  ];
}

/** Returns the command that ends a standby: of the node, until its next restart, or after a failure. */
function standbyRemedy(status: ClusterStatus, node: NodeState): Remedy {
  const { name, standbyOnFail } = node;
  if (standbyOnFail) {
    return command(["crm", "resource", "cleanup", name], "on-fail=standby; fix it first");
  }
  const { danger: condition, ...done } = endOfTurn(name);
  const known = [node.attributes, permanentAttributes(status, name)];
  if (known.some((values) => values.has(TURN_ATTRIBUTE))) return { ...done, condition };
  return endStandby(name);
}

function nodeRemedy(
  state: Exclude<NodeStateName, "standby">,
  { name: node, connection }: NodeState,
): Remedy {
  const whyNotConnected = lookUp(
    ["explain", connection?.id ?? node],
    "says why it is not connected",
  );
  switch (state) {
    case "unclean":
    case "offline":
      return connection === undefined ? startCluster(node) : whyNotConnected;
    case "not connected":
      return whyNotConnected;
    case "maintenance":
      return endNodeMaintenance(node);
    case "pending":
      return remark(`wait until ${node} has joined`);
    case "shutting down":
      return remark(`wait until ${node} is back`);
  }
}

/** Returns a location constraint that allows a node without preferring it. */
export function allowOn(
  resource: ResourceState,
  node: NodeState,
  ...options: readonly string[]
): Remedy {
  const whole = wholeOf(resource);
  return command([
    "crm",
    "configure",
    "location",
    `allow-${whole}-${node.name}`,
    whole,
    ...options,
    "0:",
    node.name,
  ]);
}

/** Returns what makes a resource leave a node. */
export function leave({ status }: Inquiry, resource: ResourceState, node: NodeState): Remedy {
  const whole = wholeOf(resource);
  const isThere = leavesOf(resource).some(({ active }) => active.includes(node));
  const name = nameInCommands(status, rootOf(resource));
  // A move without a node does not say which instance of a clone is to leave.
  if (isThere && rootOf(resource).clone === undefined) {
    return command(["crm", "resource", "move", name], "to another node");
  }
  const ban = command(
    ["crm", "configure", "location", `ban-${whole}-${node.name}`, whole, "-inf:", node.name],
    isThere ? `this stops ${whole} on ${node.name}` : undefined,
  );
  return { ...ban, kind: "move-by-location" };
}

/** Returns what moves a resource to a node that is able to run it, but is not the best. */
export function moveTo({ status }: Inquiry, resource: ResourceState, node: NodeState): Remedy {
  const root = rootOf(resource);
  if (root.variant === "primitive" || root.variant === "group") {
    return command(["crm", "resource", "move", nameInCommands(status, root), node.name]);
  }
  const id = `prefer-${root.name}-${node.name}`;
  const preference = command(["crm", "configure", "location", id, root.name, "inf:", node.name]);
  return { ...preference, kind: "move-by-location" };
}
