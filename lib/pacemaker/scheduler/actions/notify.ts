/**
 * Clone notifications: pseudo-actions around each kind of change, and the notification of each instance (RULES.md "Clone
 * notifications").
 */

import { INFINITY } from "../../../base/score.ts";
import { compareBytes } from "../../../base/sorting.ts";
import { Role } from "../../status/roles.ts";
import { currentNode, leavesOf } from "../../status/tree.ts";
import {
  type Action,
  Flag,
  type Node,
  type Notification,
  type Notifications,
  type NotifyKind,
  type Rsc,
} from "../model.ts";
import { Rel, relate } from "../ordering/relation.ts";
import type { Plan } from "../plan.ts";
import { newestAction, requestAction } from "./table.ts";
import { notifyKey, Task } from "./task.ts";

const completionTasks: Readonly<Record<NotifyKind, string>> = {
  start: Task.running,
  stop: Task.stopped,
  promote: Task.promoted,
  demote: Task.demoted,
};

function pseudo(
  plan: Plan,
  rsc: Rsc,
  task: string,
  type: string,
  operation: string,
  like: Action,
): Action {
  const key = notifyKey(rsc.id, type, operation);
  const made = requestAction(plan, rsc, key, task, undefined, like.optional);
  made.flags |= Flag.pseudo;
  made.setMeta("notify_key_type", type);
  made.setMeta("notify_key_operation", operation);
  return made;
}

/** Adds the pre-notification of an action. */
function addPre(plan: Plan, rsc: Rsc, kind: NotifyKind, action: Action) {
  const set = (made: Action): Action => {
    made.runnable = true;
    made.setMeta("notify_type", "pre");
    made.setMeta("notify_operation", kind);
    return made;
  };
  const pre = set(pseudo(plan, rsc, Task.notify, "pre", kind, action));
  const preDone = set(pseudo(plan, rsc, Task.notified, "confirmed-pre", kind, action));
  relate(pre, preDone, Rel.plain);
  relate(preDone, action, Rel.plain);
  return { pre, preDone };
}

function addPost(plan: Plan, rsc: Rsc, kind: NotifyKind, completed: Action) {
  const operation = completionTasks[kind];
  const set = (made: Action): Action => {
    made.runnable = completed.runnable;
    made.priority = INFINITY;
    made.setMeta("notify_type", "post");
    made.setMeta("notify_operation", kind);
    return made;
  };
  const post = set(pseudo(plan, rsc, Task.notify, "post", operation, completed));
  const postDone = set(pseudo(plan, rsc, Task.notified, "confirmed-post", operation, completed));
  relate(completed, post, Rel.firstImpliesThen);
  relate(post, postDone, Rel.firstImpliesThen);
  return { post, postDone };
}

/** Creates the pseudo-actions around an action and its completion. */
export function makeNotification(
  plan: Plan,
  rsc: Rsc,
  kind: NotifyKind,
  action: Action,
  completed: Action,
): Notification {
  const { pre, preDone } = addPre(plan, rsc, kind, action);
  const { post, postDone } = addPost(plan, rsc, kind, completed);
  relate(preDone, post, Rel.plain);
  return { kind, action, completed, pre, preDone, post, postDone };
}

function sequence(first: Notification | undefined, then: Notification | undefined): void {
  if (first?.postDone !== undefined && then?.pre !== undefined) {
    relate(first.postDone, then.pre, Rel.plain);
  }
}

/** Orders the kinds of change: the end of one is announced before the beginning of the next. */
export function sequenceStartStop(all: Notifications): void {
  sequence(all.stop, all.start);
}

export function sequencePromotion(all: Notifications): void {
  sequence(all.stop, all.promote);
  sequence(all.start, all.promote);
  sequence(all.demote, all.promote);
  sequence(all.demote, all.start);
  sequence(all.demote, all.stop);
}

interface Entry {
  readonly rsc: Rsc;
  readonly node: Node | undefined;
}

interface InstanceLists {
  readonly lists: Map<string, Entry[]>;
  readonly allowed: readonly Node[];
}

const LIST_NAMES = [
  "active",
  "inactive",
  "unpromoted",
  "promoted",
  "start",
  "stop",
  "promote",
  "demote",
];

function listLeaf(rsc: Rsc, into: Map<string, Entry[]>): void {
  const push = (list: string, entry: Entry): void => {
    into.get(list)!.push(entry);
  };
  const here: Entry = { rsc, node: rsc.active[0] };
  switch (rsc.role) {
    case Role.stopped:
      push("inactive", { rsc, node: undefined });
      break;
    case Role.started:
      push("active", here);
      break;
    case Role.unpromoted:
      push("unpromoted", here);
      push("active", here);
      break;
    case Role.promoted:
      push("promoted", here);
      push("active", here);
      break;
  }
  // Orders can make its actions required, but they never get into the graph.
  if (!rsc.managed) return;
  for (let i = rsc.actions.length - 1; i >= 0; i--) {
    const action = rsc.actions[i]!;
    if (action.optional || action.node === undefined) continue;
    const { task, node } = action;
    if (task !== "start" && task !== "stop" && task !== "promote" && task !== "demote") continue;
    const counts = action.runnable || (task === "stop" && node?.unclean === true);
    if (counts) push(task, { rsc, node });
  }
}

/** Sorts the instances of a clone into the lists that agents receive. */
function listInstances(plan: Plan, clone: Rsc): InstanceLists {
  const lists = new Map<string, Entry[]>(LIST_NAMES.map((name) => [name, []]));
  for (const leaf of leavesOf(clone)) listLeaf(leaf, lists);
  const allowed = plan.nodes.filter((node) => clone.allowed.has(node.index));
  return { lists, allowed };
}

/** Returns the names and nodes of a list as texts; an empty list becomes a single space. */
function listTexts(entries: readonly Entry[]): {
  readonly resources: string;
  readonly nodes: string;
} {
  const sorted = [...entries].sort(
    (a, b) => compareBytes(a.rsc.id, b.rsc.id) || compareBytes(a.node?.id ?? "", b.node?.id ?? ""),
  );
  const names: string[] = [];
  const nodes: string[] = [];
  let last: string | undefined;
  for (const { rsc, node } of sorted) {
    if (rsc.id === last) continue;
    last = rsc.id;
    names.push(rsc.id);
    if (node !== undefined) nodes.push(node.name);
  }
  return { resources: joined(names), nodes: joined(nodes) };
}

function joined(names: readonly string[]): string {
  return names.length === 0 ? " " : names.join(" ");
}

/** Returns the name of a guest's host; for other nodes, their own name. */
function hostName(node: Node): string {
  if (!node.isGuest) return node.name;
  const launcher = node.connection?.launcher;
  if (launcher === undefined || launcher.active.length === 0) return node.name;
  return currentNode<Node>(launcher)?.name ?? node.name;
}

function listAttributes(plan: Plan, clone: Rsc, instances: InstanceLists): Map<string, string> {
  const keys = new Map<string, string>();
  const list = (name: string) => listTexts(instances.lists.get(name)!);
  const set = (prefix: string, name: string): void => {
    const { resources, nodes } = list(name);
    keys.set(`notify_${prefix}_resource`, resources);
    keys.set(`notify_${prefix}_uname`, nodes);
  };
  for (const name of ["stop", "start", "demote", "promote", "active", "unpromoted"])
    set(name, name);
  set("slave", "unpromoted");
  set("promoted", "promoted");
  set("master", "promoted");
  keys.set("notify_inactive_resource", list("inactive").resources);
  keys.set("notify_available_uname", joined(instances.allowed.map((node) => node.name)));
  keys.set("notify_all_uname", joined(plan.nodes.map((node) => node.name)));
  if (clone.meta.get("container-attribute-target") === "host") {
    keys.set("notify_all_hosts", joined(plan.nodes.map(hostName)));
  }
  return keys;
}

/** Creates the notify action of an instance on a node, between its pseudo-actions. */
function makeNotify(
  plan: Plan,
  rsc: Rsc,
  node: Node | undefined,
  op: Action | undefined,
  done: Action | undefined,
  keys: ReadonlyMap<string, string>,
  isPost: boolean,
): void {
  if (op === undefined || done === undefined || node === undefined) return;
  if (!node.online || !op.runnable) return;
  const type = op.meta.get("notify_type") ?? "";
  const operation = op.meta.get("notify_operation") ?? "";
  const key = notifyKey(rsc.id, type, operation);
  const notify = requestAction(plan, rsc, key, op.task, node, op.optional);
  const attributes = new Map<string, string>();
  op.meta.forEach((value, name) => {
    if (!notify.meta.has(name)) attributes.set(name, value);
  });
  for (const [name, value] of keys) attributes.set(name, value);
  notify.meta = notify.meta.withAll(attributes);
  if (isPost) notify.priority = INFINITY;
  relate(op, notify, Rel.plain);
  relate(notify, done, Rel.plain);
}

/** Makes monitors wait until everyone has been notified. */
function monitorsAfter(rsc: Rsc, done: Action | undefined): void {
  if (done === undefined) return;
  for (let i = rsc.actions.length - 1; i >= 0; i--) {
    const action = rsc.actions[i]!;
    if (action.intervalMs === 0 || action.task === Task.cancel) continue;
    if (action.meta.get("interval") === undefined) continue;
    relate(done, action, Rel.plain);
  }
}

function addListAttributes(rsc: Rsc, keys: ReadonlyMap<string, string>): void {
  for (const action of rsc.actions) {
    if (action.optional || action.node === undefined) continue;
    switch (action.task) {
      case "start":
      case "stop":
      case "promote":
      case "demote":
        action.meta = action.meta.withAll(keys);
    }
  }
}

/** Notifies an active instance of a stop or demote. */
function notifyStopping(
  plan: Plan,
  rsc: Rsc,
  n: Notification,
  keys: ReadonlyMap<string, string>,
): void {
  if (rsc.role === Role.stopped) return;
  const stop = newestAction(rsc, Task.stop);
  for (const node of rsc.active) {
    const gone = stop?.pseudo === true && (node.unclean || node.remoteReset);
    if (gone) continue;
    makeNotify(plan, rsc, node, n.pre, n.preDone, keys, false);
    if (n.kind === "demote" || stop === undefined || stop.optional) {
      makeNotify(plan, rsc, node, n.post, n.postDone, keys, true);
      monitorsAfter(rsc, n.postDone);
    }
  }
}

/** Returns whether the instance is on a remote node whose connection cannot start. */
function isConnectionDead(rsc: Rsc): boolean {
  const connection = rsc.assigned?.connection;
  if (connection === undefined) return false;
  const start = newestAction(connection, Task.start);
  return start !== undefined && !start.runnable;
}

/** Notifies an instance that will be up of a start or promote. */
function notifyStarting(
  plan: Plan,
  rsc: Rsc,
  n: Notification,
  keys: ReadonlyMap<string, string>,
): void {
  if (rsc.nextRole === Role.stopped) return;
  const node = rsc.assigned;
  if (node === undefined || isConnectionDead(rsc)) return;
  const start = newestAction(rsc, Task.start);
  if (n.kind !== "start" || start === undefined || start.optional) {
    makeNotify(plan, rsc, node, n.pre, n.preDone, keys, false);
  }
  makeNotify(plan, rsc, node, n.post, n.postDone, keys, true);
  monitorsAfter(rsc, n.postDone);
}

function makeRequired(n: Notification): void {
  for (const action of [n.pre, n.preDone, n.post, n.postDone]) {
    if (action !== undefined) action.optional = false;
  }
}

function notifyInstances(plan: Plan, clone: Rsc, n: Notification, instances: InstanceLists): void {
  const keys = listAttributes(plan, clone, instances);
  const { resources } = listTexts(instances.lists.get(n.kind)!);
  const happens = resources !== " ";
  if (happens) makeRequired(n);
  for (const leaf of leavesOf(clone)) addListAttributes(leaf, keys);
  if (!happens && n.kind !== "stop") return;
  for (const leaf of leavesOf(clone)) {
    if (n.kind === "stop" || n.kind === "demote") notifyStopping(plan, leaf, n, keys);
    else notifyStarting(plan, leaf, n, keys);
  }
}

/** Creates the notifications of a clone, just before its actions are added to the graph. */
export function makeNotifications(plan: Plan, clone: Rsc, all: Notifications): void {
  for (const kind of ["start", "stop", "promote", "demote"] as const) {
    const n = all[kind];
    if (n !== undefined) notifyInstances(plan, clone, n, listInstances(plan, clone));
  }
}

/** Notifies the other instances that fencing has stopped one of them. */
export function notifyFencedStop(
  plan: Plan,
  rsc: Rsc,
  clone: Rsc,
  fence: Action,
  node: Node,
): void {
  const { post, postDone } = addFencingPost(plan, rsc, fence);
  const keys = new Map<string, string>([
    ["notify_stop_resource", rsc.id],
    ["notify_stop_uname", node.name],
  ]);
  const n: Notification = {
    kind: "stop",
    action: fence,
    completed: fence,
    pre: undefined,
    preDone: undefined,
    post,
    postDone,
  };
  for (const leaf of leavesOf(clone)) addListAttributes(leaf, keys);
  for (const leaf of leavesOf(clone)) notifyStopping(plan, leaf, n, keys);
}

function addFencingPost(plan: Plan, rsc: Rsc, fence: Action) {
  const operation = fence.task;
  const set = (made: Action): Action => {
    made.runnable = fence.runnable;
    made.priority = INFINITY;
    made.setMeta("notify_type", "post");
    made.setMeta("notify_operation", Task.stop);
    return made;
  };
  const post = set(pseudo(plan, rsc, Task.notify, "post", operation, fence));
  const postDone = set(pseudo(plan, rsc, Task.notified, "confirmed-post", operation, fence));
  relate(fence, post, Rel.firstImpliesThen);
  relate(post, postDone, Rel.firstImpliesThen);
  return { post, postDone };
}
