/**
 * Makes the changes that a simulation starts with: nodes going up and down, results of operations, tickets, quorum. Functions
 * return a new document, and each change is listed as an item.
 */
import { isRejection, type Rejection, reject } from "../../base/error.ts";
import { isTrue } from "../../base/truth.ts";
import { attr, element, idOf, withAttr, withChild, type XmlElement } from "../../base/xml/node.ts";
import {
  appendToSection,
  type CibDoc,
  cibDoc,
  raiseVersion,
  sectionOf,
  withSection,
} from "../cib/document.ts";
import { defaultOf } from "../cib/option-defaults.ts";
import { withClusterOption } from "../cib/properties.ts";
import { readCib } from "../cib/read.ts";
import { OUR_FEATURE_SET } from "../cib/schema.ts";
import { contextOf, resolveSets } from "../status/nvsets.ts";
import { withoutInstance } from "../status/tree.ts";
import { offlineState, StatusEdit } from "./status-edit.ts";

export interface Injections {
  readonly quorum: string | undefined;
  readonly watchdog: string | undefined;
  readonly nodesUp: readonly string[];
  readonly nodesDown: readonly string[];
  readonly nodesFailed: readonly string[];
  readonly ticketsGranted: readonly string[];
  readonly ticketsRevoked: readonly string[];
  readonly ticketsStandby: readonly string[];
  readonly ticketsActivated: readonly string[];
  readonly operations: readonly string[];
}

export const NO_INJECTIONS: Injections = {
  quorum: undefined,
  watchdog: undefined,
  nodesUp: [],
  nodesDown: [],
  nodesFailed: [],
  ticketsGranted: [],
  ticketsRevoked: [],
  ticketsStandby: [],
  ticketsActivated: [],
  operations: [],
};

/** One change, in the terms of Pacemaker's XML output. */
export type Injection =
  | {
      readonly kind: "node";
      readonly action: "Online" | "Offline" | "Failing";
      readonly node: string;
    }
  | {
      readonly kind: "ticket";
      readonly action: "Granting" | "Revoking" | "Standby" | "Activating";
      readonly ticket: string;
    }
  | { readonly kind: "operation"; readonly spec: string }
  | {
      readonly kind: "attribute";
      readonly name: string;
      readonly value: string;
      readonly nodeId: string;
    };

export interface Injected {
  readonly doc: CibDoc;
  readonly items: readonly Injection[];
  readonly errors: readonly string[];
}

/** The parts of RESOURCE_TASK_INTERVAL@NODE=RC. */
export interface OperationSpec {
  readonly resource: string;
  readonly task: string;
  readonly intervalMs: number;
  readonly node: string;
  readonly rc: number;
}

export function parseOperationSpec(text: string): OperationSpec | Rejection {
  const match = /^([^@]*)@([^=]*)=(-?\d+)/.exec(text);
  const fields = match === null ? text.split(/[@=]/).length : 3;
  const key = /^(.+?)_(migrate_to|migrate_from|[^_]+)_(\d+)$/.exec(match?.[1] ?? "");
  if (match === null || key === null) {
    return reject("spec", `Invalid operation spec: ${text}.  Only found ${fields} fields`);
  }
  return {
    resource: key[1]!,
    task: key[2]!,
    intervalMs: Number(key[3]),
    node: match[2]!,
    rc: Number(match[3]),
  };
}

const onlineState = { in_ccm: "true", crmd: "online", join: "member", expected: "member" };
const failedState = { in_ccm: "false", crmd: "online", join: "member", expected: "member" };

/** Returns the id of a node. An unknown node is added, with its name as its id. */
function nodeIdOf(doc: CibDoc, name: string): { readonly doc: CibDoc; readonly id: string } {
  const known = (sectionOf(doc.root, "nodes")?.children ?? []).find(
    (c) => attr(c, "uname") === name,
  );
  if (known !== undefined) return { doc, id: idOf(known) };
  const inStatus = (sectionOf(doc.root, "status")?.children ?? []).find(
    (c) => attr(c, "uname") === name,
  );
  if (inStatus !== undefined) return { doc, id: idOf(inStatus) };
  const root = appendToSection(doc.root, "nodes", element("node", { id: name, uname: name }));
  return { doc: cibDoc(raiseVersion(root, true)), id: name };
}

function setMembership(
  doc: CibDoc,
  name: string,
  state: Readonly<Record<string, string>>,
  forget: boolean,
): CibDoc {
  const found = nodeIdOf(doc, name);
  const edit = new StatusEdit(found.doc);
  edit.setMembership(name, found.id, state, forget);
  return edit.close();
}

function setTicket(doc: CibDoc, id: string, name: string, value: string): CibDoc {
  const root = withSection(doc.root, "status", (status = element("status")) =>
    withChild(status, "tickets", (tickets = element("tickets")) =>
      withChild(
        tickets,
        (c) => c.name === "ticket_state" && idOf(c) === id,
        (state = element("ticket_state", { id })) => withAttr(state, name, value),
      ),
    ),
  );
  return cibDoc(raiseVersion(root, false));
}

/** Returns the configured primitive for a resource name, with or without an instance number. */
function primitiveNamed(doc: CibDoc, name: string): XmlElement | undefined {
  const base = withoutInstance(name);
  const visit = (node: XmlElement): XmlElement | undefined => {
    for (const c of node.children) {
      if (c.name === "primitive" && (idOf(c) === name || idOf(c) === base)) return c;
      const below = visit(c);
      if (below !== undefined) return below;
    }
    return undefined;
  };
  const resources = sectionOf(doc.root, "resources");
  return resources === undefined ? undefined : visit(resources);
}

function isFatal(doc: CibDoc, task: string): boolean {
  if (task === "stop") return true;
  if (task !== "start") return false;
  const cib = readCib(doc);
  const texts = new Map<string, string>();
  resolveSets(contextOf({ cib, time: { now: 0 } }), cib.propertySets, {}, texts);
  return isTrue(texts.get("start-failure-is-fatal") ?? defaultOf("start-failure-is-fatal"));
}

interface Work {
  doc: CibDoc;
  readonly items: Injection[];
  readonly errors: string[];
  readonly now: number;
}

function countFailure(work: Work, spec: OperationSpec, edit: StatusEdit, nodeId: string): void {
  const suffix = `${spec.resource}#${spec.task}_${spec.intervalMs}`;
  const old = Number.parseInt(edit.attribute(spec.node, nodeId, `fail-count-${suffix}`) ?? "0", 10);
  const count = isFatal(work.doc, spec.task) ? "INFINITY" : String((old || 0) + 1);
  const set = (name: string, value: string): void => {
    work.items.push({ kind: "attribute", name, value, nodeId });
    edit.setAttribute(spec.node, nodeId, name, value);
  };
  set(`fail-count-${suffix}`, count);
  set(`last-failure-${suffix}`, String(work.now));
}

function injectOperation(work: Work, text: string): void {
  work.items.push({ kind: "operation", spec: text });
  const spec = parseOperationSpec(text);
  if (isRejection(spec)) {
    work.errors.push(spec.text);
    return;
  }
  const primitive = primitiveNamed(work.doc, spec.resource);
  if (primitive === undefined) {
    work.errors.push(`Invalid resource name: ${spec.resource}`);
    return;
  }
  const found = nodeIdOf(work.doc, spec.node);
  work.doc = found.doc;
  const edit = new StatusEdit(work.doc);
  const isProbeOfStopped = spec.rc === 7 && spec.intervalMs === 0;
  if (spec.rc !== 0 && !isProbeOfStopped) countFailure(work, spec, edit, found.id);
  const key = `${spec.resource}_${spec.task}_${spec.intervalMs}`;
  const failed = spec.rc !== 0;
  edit.record(spec.node, found.id, {
    resource: spec.resource,
    configured: spec.resource,
    standard: attr(primitive, "class") ?? "",
    provider: attr(primitive, "provider"),
    agent: attr(primitive, "type") ?? "",
    attributes: (callId) => {
      const id = failed
        ? `${spec.resource}_last_failure_0`
        : spec.intervalMs > 0
          ? key
          : `${spec.resource}_last_0`;
      const transition = `${callId}:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx`;
      const status = failed ? "4" : "0";
      const xml = element("lrm_rsc_op", {
        id,
        operation_key: key,
        operation: spec.task,
        "crm-debug-origin": "crm_simulate",
        crm_feature_set: OUR_FEATURE_SET,
        "transition-key": transition,
        "transition-magic": `${status}:${spec.rc};${transition}`,
        "exit-reason": "",
        on_node: spec.node,
        "call-id": String(callId),
        "rc-code": String(spec.rc),
        "op-status": status,
        interval: String(spec.intervalMs),
        "last-rc-change": String(work.now),
        "exec-time": "0",
        "queue-time": "0",
      });
      return { id, xml };
    },
  });
  work.doc = edit.close();
}

/** Returns whether the list "Performing Requested Modifications" should appear. */
export function hasInjections(injections: Injections): boolean {
  const { quorum: _quorum, watchdog, ...lists } = injections;
  return watchdog !== undefined || Object.values(lists).some((list) => list.length > 0);
}

/** Applies all injections in order. `now` is in epoch seconds. */
export function inject(doc: CibDoc, injections: Injections, now: number): Injected {
  const work: Work = { doc, items: [], errors: [], now };
  const { quorum, watchdog } = injections;
  if (quorum !== undefined) {
    work.doc = cibDoc(withAttr(work.doc.root, "have-quorum", quorum));
  }
  if (watchdog !== undefined) {
    const root = withClusterOption(work.doc.root, "have-watchdog", watchdog);
    work.doc = cibDoc(raiseVersion(root, true));
  }
  const nodes = (
    names: readonly string[],
    action: "Online" | "Offline" | "Failing",
    state: Readonly<Record<string, string>>,
    forget: boolean,
  ): void => {
    for (const name of names) {
      work.items.push({ kind: "node", action, node: name });
      work.doc = setMembership(work.doc, name, state, forget);
    }
  };
  nodes(injections.nodesUp, "Online", onlineState, false);
  nodes(injections.nodesDown, "Offline", offlineState, true);
  nodes(injections.nodesFailed, "Failing", failedState, false);
  const tickets = (
    ids: readonly string[],
    action: "Granting" | "Revoking" | "Standby" | "Activating",
    name: string,
    value: string,
  ): void => {
    for (const id of ids) {
      work.items.push({ kind: "ticket", action, ticket: id });
      work.doc = setTicket(work.doc, id, name, value);
    }
  };
  tickets(injections.ticketsGranted, "Granting", "granted", "true");
  tickets(injections.ticketsRevoked, "Revoking", "granted", "false");
  tickets(injections.ticketsStandby, "Standby", "standby", "true");
  tickets(injections.ticketsActivated, "Activating", "standby", "false");
  for (const text of injections.operations) injectOperation(work, text);
  return { doc: work.doc, items: work.items, errors: work.errors };
}
