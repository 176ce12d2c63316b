/**
 * A resource arrives on the target of a live migration by the action of the source alone, and only the source's history says so. So from
 * `migrate_to` on, the target's "not running" proves nothing, until it has answered an operation that began after the migration was over
 * (ARCHITECTURE.md "Safety rules" 19). Every member follows this in the order of delivery, without clocks. Only the scheduler's input changes.
 */

import { memoized } from "../../../base/memoized.ts";
import {
  attr,
  child,
  element,
  idOf,
  withAttr,
  withChild,
  withChildren,
  type XmlElement,
} from "../../../base/xml/node.ts";
import type { CibDoc } from "../../cib/document.ts";
import { isKnownDown, provesStopped } from "../../status/activity.ts";
import { OpStatus, parseOperation } from "../../status/history.ts";
import { isConnection } from "../../status/nodes.ts";
import type { Operation } from "../../status/state.ts";
import { historiesOf } from "../../status/unreached.ts";
import { type NodeName, nodeStates, transientAttributes, withLrm } from "../cib/status.ts";
import type { Result } from "../messages.ts";
import { CONTAINER, hostOf, isRemote } from "../remote/state.ts";
import { type AgentOperation, isMigration } from "./history.ts";
import { withProbesDemanded } from "./owed-probes.ts";

interface Migration {
  readonly resource: string;
  readonly source: string;
  readonly target: string;
  /** Transition key of `migrate_to`. */
  readonly key: string;
  /** Transition key of the operation on the target whose result closes it. */
  proof?: string;
}

/** The result of each of these says whether the resource may be running. */
const PROOFS = ["monitor", "start", "stop", "migrate_from"];

function stateOf(doc: CibDoc, uname: string): XmlElement | undefined {
  return nodeStates(doc).find((state) => attr(state, "uname") === uname);
}

function historyOn(doc: CibDoc, uname: string, resource: string): XmlElement | undefined {
  return historiesOf(stateOf(doc, uname)).find((history) => idOf(history) === resource);
}

/** Returns the resource that a guest node runs in. */
function machineOf(doc: CibDoc, uname: string): string | undefined {
  const state = stateOf(doc, uname);
  return state && attr(state, CONTAINER);
}

function isOnline(doc: CibDoc, uname: string): boolean {
  const state = stateOf(doc, uname);
  return state !== undefined && (attr(state, "crmd") === "online" || !!hostOf(doc, uname));
}

/** Returns the `migrate_to` of a history, unless another operation has followed it. */
function lastDeparture(history: XmlElement | undefined): Operation | undefined {
  const entry = history?.children.find((one) => attr(one, "operation") === "migrate_to");
  if (history === undefined || entry === undefined) return undefined;
  const departure = parseOperation(entry);
  if (departure.status === OpStatus.pending) return departure;
  const isLater = ({ intervalMs, status, callId }: Operation): boolean =>
    intervalMs === 0 && (status === OpStatus.pending || callId > departure.callId);
  return history.children.map(parseOperation).some(isLater) ? undefined : departure;
}

/** Returns the histories of a node that end with a departure. Each member asks for all nodes whenever one publishes. */
const departedFrom = memoized((state: XmlElement): readonly XmlElement[] =>
  historiesOf(state).filter((history) => lastDeparture(history) !== undefined),
);

function hasKey(entry: XmlElement | undefined, { key }: Migration): boolean {
  return entry !== undefined && attr(entry, "transition-key") === key;
}

/** Returns a target's history in which nothing looks newer than the migration, or like its second half. */
function undated(history: XmlElement): XmlElement {
  const entries = history.children.filter((entry) => !isMigration(entry));
  return withChildren(
    history,
    entries.map((entry) => withAttr(entry, "last-rc-change", "-1")),
  );
}

function withEdited(
  doc: CibDoc,
  node: NodeName,
  resource: string,
  edit: (history: XmlElement) => XmlElement,
): CibDoc {
  return withLrm(doc, node, (lrm) =>
    withChild(lrm, "lrm_resources", (list = element("lrm_resources")) =>
      withChild(
        list,
        (one) => idOf(one) === resource,
        (history = element("lrm_resource", { id: resource })) => edit(history),
      ),
    ),
  );
}

/** Returns the document in which a resource is unknown on a node, and has to be probed there whatever the configuration says. */
function withProbe(doc: CibDoc, node: NodeName, resource: string): CibDoc {
  const unknown = withEdited(doc, node, resource, (history) => withChildren(history, []));
  return withProbesDemanded(unknown, node, [resource]);
}

/** Returns how the CIB identifies a node, unless that is off or has shut down: it then runs nothing, and returns without a history. */
function nodeInUse(doc: CibDoc, uname: string): NodeName | undefined {
  const state = stateOf(doc, uname);
  if (state === undefined) return undefined;
  const isDown = isRemote(doc, uname)
    ? child(state, "lrm") === undefined || transientAttributes(doc, uname).has("shutdown")
    : attr(state, "expected") === "down";
  return isDown && !isOnline(doc, uname) ? undefined : { id: idOf(state), uname };
}

/** A source whose manager or connection is new has to say whether it still has the resource. */
function withSourceProbed(doc: CibDoc, { source, resource }: Migration): CibDoc {
  const isUnknown = historyOn(doc, source, resource)?.children.length === 0;
  const node = isUnknown ? nodeInUse(doc, source) : undefined;
  return node === undefined ? doc : withProbe(doc, node, resource);
}

/** Returns the document in which a target that is said to be empty may have the resource. */
function withDoubt(doc: CibDoc, migration: Migration, mayProbe: boolean): CibDoc {
  const { resource, source, target } = migration;
  const node = nodeInUse(doc, target);
  const history = historyOn(doc, target, resource);
  const isKnown = history !== undefined && history.children.length > 0;
  if (node === undefined || (isKnown && !isKnownDown(history))) return doc;
  const departure = lastDeparture(historyOn(doc, source, resource));
  const isRecorded = hasKey(departure?.xml, migration) && departure?.status !== OpStatus.pending;
  // The scheduler then knows by itself that the resource may be on both nodes.
  if (isRecorded && isKnown && isOnline(doc, source) && isOnline(doc, target)) {
    return withEdited(doc, node, resource, undated);
  }
  return mayProbe ? withProbe(doc, node, resource) : doc;
}

export class OpenMigrations {
  private all: readonly Migration[] = [];

  /** @param takesOver there is no fencing, and lost nodes have had their time to stop their resources */
  constructor(private readonly takesOver: () => boolean) {}

  private open(migration: Migration): void {
    const { resource, source, target } = migration;
    const isOther = (one: Migration): boolean =>
      one.resource !== resource || one.source !== source || one.target !== target;
    this.all = [...this.all.filter(isOther), migration];
  }

  /** Takes over the migrations in the status whose instructions this member has missed. */
  learn(doc: CibDoc): void {
    for (const state of nodeStates(doc)) {
      for (const history of departedFrom(state)) {
        const entry = lastDeparture(history)?.xml;
        if (entry === undefined || this.all.some((one) => hasKey(entry, one))) continue;
        const [standard = "", provider, agent = ""] = ["class", "provider", "type"].map((name) =>
          attr(history, name),
        );
        if (isConnection({ standard, provider, agent })) continue;
        const [source, target] = [attr(state, "uname") ?? "", attr(entry, "migrate_target") ?? ""];
        this.open({
          resource: idOf(history),
          source,
          target,
          key: attr(entry, "transition-key") ?? "",
        });
      }
    }
  }

  /** Takes a delivered instruction. */
  began(doc: CibDoc, instruction: AgentOperation): void {
    const { resource, operation, intervalMs, attributes, key } = instruction;
    const node = attributes.get("CRM_meta_on_node") ?? instruction.nodeName;
    const target = attributes.get("CRM_meta_migrate_target");
    if (operation === "migrate_to" && target !== undefined && !isConnection(instruction)) {
      this.open({ resource, source: node, target, key });
    }
    if (intervalMs > 0 || !PROOFS.includes(operation)) return;
    for (const one of this.all) {
      if (one.resource !== resource || one.target !== node) continue;
      if (operation === "migrate_from" || this.isOver(doc, one)) one.proof = key;
    }
  }

  /** Takes a result of a node. Returns whether it ends a migration whose target now has to be probed. */
  ended(doc: CibDoc, node: string, result: Result): boolean {
    this.all = this.all.filter(({ proof }) => proof !== result.key);
    const isEnded = ({ source, resource, proof }: Migration): boolean =>
      proof === undefined &&
      ((source === node && resource === result.resource) ||
        machineOf(doc, source) === result.resource);
    return provesStopped(result) && this.all.some(isEnded);
  }

  /** The target of a migration has not been asked yet. */
  get isAnyUnasked(): boolean {
    return this.all.some(({ proof }) => proof === undefined);
  }

  /** Returns whether nothing can arrive any more. If its agent was killed, a migration may go on until the resource stops on the source. */
  private isOver(doc: CibDoc, migration: Migration): boolean {
    const { source, resource } = migration;
    const history = historyOn(doc, source, resource);
    if (history === undefined) return true;
    const entry = history.children.find((one) => hasKey(one, migration));
    if (entry !== undefined && parseOperation(entry).status === OpStatus.done) return true;
    const rest = history.children.filter((one) => one !== entry);
    if (isKnownDown(withChildren(history, rest))) return true;
    const isWrittenOff = (state: XmlElement): boolean =>
      attr(state, "in_ccm") === "false" && this.takesOver();
    const machine = machineOf(doc, source);
    if (machine === undefined) return !isRemote(doc, source) && isWrittenOff(stateOf(doc, source)!);
    const hosts = nodeStates(doc).filter((state) =>
      historiesOf(state).some((one) => idOf(one) === machine && !isKnownDown(one)),
    );
    return hosts.every(isWrittenOff);
  }

  /** Returns the CIB as the scheduler has to see it. @param mustStop what has arrived must stop now, even if the source is out of sight */
  doubted(doc: CibDoc, mustStop: boolean): CibDoc {
    return this.all.reduce(
      (result, one) =>
        withDoubt(withSourceProbed(result, one), one, mustStop || this.isOver(doc, one)),
      doc,
    );
  }
}
