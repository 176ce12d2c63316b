/**
 * What a cluster does after a plan, beyond what crm_simulate executes, which only records results: nodes that were asked to
 * leave have left, deleted histories and failures are gone, cancelled monitors no longer run, and unfenced nodes and fenced
 * remote nodes are marked as such.
 */

import { withAttr, withChildren, type XmlElement } from "../../../lib/base/xml/node.ts";
import { type CibDoc, cibDoc } from "../../../lib/pacemaker/cib/document.ts";
import type { GraphAction } from "../../../lib/pacemaker/scheduler/graph/model.ts";
import type { Schedule } from "../../../lib/pacemaker/scheduler/schedule.ts";
import type { Execution } from "../../../lib/pacemaker/simulate/fake-executor.ts";
import { withoutInstance } from "../../../lib/pacemaker/status/tree.ts";
import { type Draft, draftOf } from "./draft.ts";

function stateOf(status: Draft, name: string | undefined): Draft | undefined {
  return status.children.find((c) => c.name === "node_state" && c.attrs.get("uname") === name);
}

function isOf(history: Draft, { primitive }: GraphAction): boolean {
  const id = history.attrs.get("id");
  return id !== undefined && (id === primitive?.id || id === primitive?.longId);
}

function historiesOf(state: Draft): Draft[] {
  return state.children.filter((c) => c.name === "lrm").flatMap((lrm) => lrm.children);
}

/** Whether a node is joining; it is about to become a member, or to disappear. */
function isJoining(state: ReadonlyMap<string, string>): boolean {
  return state.get("crmd") === "online" && state.get("join") !== "member";
}

function leave(state: Draft): void {
  for (const [key, value] of [
    ["in_ccm", "false"],
    ["crmd", "offline"],
    ["join", "down"],
    ["expected", "down"],
  ] as const) {
    state.attrs.set(key, value);
  }
  state.children = [];
}

function fence(state: Draft): void {
  leave(state);
  if (state.attrs.get("remote_node") === "true") state.attrs.set("node_fenced", "1");
}

/** A remote node counts as fenced until it is connected again. */
function forgetFencing(status: Draft, { operation, primitive }: GraphAction): void {
  if (operation !== "start" || primitive?.agent !== "remote") return;
  stateOf(status, primitive.id)?.attrs.delete("node_fenced");
}

function forgetFailures(state: Draft, action: GraphAction): void {
  for (const list of historiesOf(state)) {
    for (const history of list.children.filter((c) => isOf(c, action))) {
      history.children = history.children.filter((entry) => !isLastFailure(entry));
    }
  }
  const { primitive } = action;
  const names = [primitive?.id, primitive?.longId, primitive?.id.replace(/:\d+$/, "")];
  for (const transient of state.children.filter((c) => c.name === "transient_attributes")) {
    for (const set of transient.children) {
      set.children = set.children.filter((pair) => {
        const match = /^(?:fail-count|last-failure)-(.+?)(?:#.*)?$/.exec(
          pair.attrs.get("name") ?? "",
        );
        return match === null || !names.includes(match[1]);
      });
    }
  }
}

function isLastFailure(entry: Draft): boolean {
  return /_last_failure_0$/.test(entry.attrs.get("id") ?? "");
}

function unfence(state: Draft, action: GraphAction): void {
  let transient = state.children.find((c) => c.name === "transient_attributes");
  if (transient === undefined) {
    transient = { name: "transient_attributes", attrs: new Map(), children: [] };
    state.children.push(transient);
  }
  const recorded = [
    ["#node-unfenced", "1"],
    ["#digests-all", action.attributes.get("CRM_meta_digests_all")],
    ["#digests-secure", action.attributes.get("CRM_meta_digests_secure")],
  ] as const;
  const names = new Set<string | undefined>(recorded.map(([name]) => name));
  for (const set of transient.children) {
    set.children = set.children.filter((pair) => !names.has(pair.attrs.get("name")));
  }
  const pairs = recorded.flatMap(([name, value]) =>
    value === undefined
      ? []
      : [
          {
            name: "nvpair",
            attrs: new Map([
              ["id", name],
              ["name", name],
              ["value", value],
            ]),
            children: [],
          },
        ],
  );
  transient.children.push({ name: "instance_attributes", attrs: new Map(), children: pairs });
}

function cancel(state: Draft, action: GraphAction): void {
  const interval = action.attributes.get("CRM_meta_interval");
  const task = action.attributes.get("CRM_meta_operation");
  // Old versions could leave several numbered histories of one anonymous instance.
  const isOwn = (history: Draft): boolean =>
    isOf(history, action) ||
    withoutInstance(history.attrs.get("id") ?? "") === action.primitive?.id;
  for (const list of historiesOf(state)) {
    for (const history of list.children.filter(isOwn)) {
      history.children = history.children.filter(
        (entry) =>
          entry.attrs.get("interval") !== interval ||
          (entry.attrs.get("operation") !== task && entry.attrs.get("operation") !== "cancel"),
      );
    }
  }
}

/** Operations whose results show whether the resource is active. */
const DECISIVE = /^(?:start|stop|promote|demote|migrate_(?:to|from))$/;

function callOf(entry: Draft): number {
  return Number(entry.attrs.get("call-id") ?? 0);
}

function isDecisive(entry: Draft): boolean {
  return DECISIVE.test(entry.attrs.get("operation") ?? "");
}

/** Removes the results that the newest one replaces, whatever ids old versions gave them. A stop also ends the monitors. */
function forgetOlder(state: Draft, action: GraphAction): void {
  for (const list of historiesOf(state)) {
    for (const history of list.children.filter((c) => isOf(c, action))) {
      const newest = history.children.filter(isDecisive).sort((a, b) => callOf(b) - callOf(a))[0];
      if (newest === undefined) continue;
      const isDown = newest.attrs.get("operation") === "stop";
      history.children = history.children.filter((entry) => {
        if (entry === newest || callOf(entry) > callOf(newest)) return true;
        if (isLastFailure(entry)) return true;
        return !isDecisive(entry) && !(isDown && entry.attrs.get("interval") !== "0");
      });
    }
  }
}

/** Keeps only the last result of a monitor that was started again, whatever ids old versions gave to the earlier ones. */
function forgetOlderMonitor(state: Draft, action: GraphAction): void {
  const interval = action.attributes.get("CRM_meta_interval");
  const isSame = (entry: Draft): boolean =>
    entry.attrs.get("operation") === action.operation && entry.attrs.get("interval") === interval;
  for (const list of historiesOf(state)) {
    for (const history of list.children.filter((c) => isOf(c, action))) {
      const last = Math.max(...history.children.filter(isSame).map(callOf));
      history.children = history.children.filter((e) => !isSame(e) || callOf(e) === last);
    }
  }
}

function apply(state: Draft, action: GraphAction): void {
  // Some reference cases lack it for a node that was offline.
  if (!state.attrs.has("id")) state.attrs.set("id", action.node!.id);
  if (DECISIVE.test(action.operation)) forgetOlder(state, action);
  switch (action.operation) {
    case "monitor":
      forgetOlderMonitor(state, action);
      return;
    case "do_shutdown":
      leave(state);
      return;
    case "clear_failcount":
      forgetFailures(state, action);
      return;
    case "lrm_delete":
    case "delete":
      for (const list of historiesOf(state)) {
        list.children = list.children.filter((c) => !isOf(c, action));
      }
      return;
    case "cancel":
      cancel(state, action);
      return;
    case "stonith":
      if (action.attributes.get("CRM_meta_stonith_action") === "on") unfence(state, action);
      else fence(state);
  }
}

/** A remote node's request to shut down ends with its connection. */
function forgetShutdown(status: Draft, { operation, primitive }: GraphAction): void {
  if (operation !== "stop" || primitive?.agent !== "remote") return;
  const state = stateOf(status, primitive.id);
  const transient = state?.children.filter((c) => c.name === "transient_attributes") ?? [];
  for (const set of transient.flatMap(({ children }) => children)) {
    set.children = set.children.filter((pair) => pair.attrs.get("name") !== "shutdown");
  }
}

/** The time for results that have none. */
const longAgo = "1000000000";

/**
 * Adds the node, the time and a call id to every result, as real results have them. Those of very old versions do not, and then nobody
 * can know which of two is newer.
 */
export function likeReal(node: XmlElement, nodeName?: string): XmlElement {
  const here = node.name === "node_state" ? node.attrs.get("uname") : nodeName;
  const named =
    node.name === "lrm_rsc_op" ? withAttr(numbered(timed(node)), "on_node", here) : node;
  return withChildren(
    named,
    named.children.map((c) => likeReal(c, here)),
  );
}

function numbered(entry: XmlElement): XmlElement {
  return entry.attrs.has("call-id") ? entry : withAttr(entry, "call-id", "0");
}

function timed(entry: XmlElement): XmlElement {
  return entry.attrs.has("last-rc-change") ? entry : withAttr(entry, "last-rc-change", longAgo);
}

/** Returns the document after a plan and everything that follows from it. */
export function afterwards({ doc }: Execution, { graph }: Schedule): CibDoc {
  const root = draftOf(likeReal(doc.root));
  const status = root.children.find((c) => c.name === "status");
  if (status === undefined) return doc;
  for (const { attrs } of status.children) if (isJoining(attrs)) attrs.set("join", "member");
  for (const { actions } of graph.synapses) {
    for (const action of actions) {
      const state = stateOf(status, action.node?.name);
      if (state !== undefined) apply(state, action);
      forgetShutdown(status, action);
      forgetFencing(status, action);
    }
  }
  return cibDoc(root);
}
