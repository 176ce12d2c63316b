/**
 * A resource arrives on the target of a live migration by the action of the source alone, and only the source's history says so. So from
 * `migrate_to` on, the target's "not running" proves nothing, until it has answered an operation that began after the migration was over
 * (lib/SAFETY.md "Safety rules" 19). Every member follows this in the order of delivery, without clocks.
 */

import type { Millis } from "../../../../base/core.ts";
import { memoized } from "../../../../base/memoized.ts";
import { attr, child, idOf, withChildren, type XmlElement } from "../../../../base/xml/node.ts";
import type { CibDoc } from "../../../cib/document.ts";
import { isKnownDown, lastEntry, provesStopped } from "../../../status/activity.ts";
import { OpStatus, parseOperation } from "../../../status/history.ts";
import { isConnection } from "../../../status/nodes.ts";
import type { Operation } from "../../../status/state.ts";
import { historiesOf } from "../../../status/unreached.ts";
import { agentOf, mayRun } from "../../members/activity.ts";
import type { Context } from "../../members/context.ts";
import type { Membership } from "../../members/membership.ts";
import type { AgentOperation } from "../../members/operations/history.ts";
import { integerIn } from "../../members/parse.ts";
import { recordedIn } from "../../members/standings/standing.ts";
import type { Standings } from "../../members/standings/standings.ts";
import type { Claims } from "../../replication/claims/claims.ts";
import { CONTAINER, hostOf, isRemote } from "../../replication/remote/state.ts";
import type { Result } from "../../values/messages.ts";
import {
  historyIn,
  type NodeName,
  nameIn,
  nodeStates,
  stateNamed,
  transientAttributes,
} from "../../values/status-section.ts";
import type { Doubt } from "./doubt.ts";

interface Migration {
  readonly resource: string;
  readonly source: string;
  readonly target: string;
  /** Transition key of `migrate_to`. */
  readonly key: string;
  /** Transition key of the operation on the target whose result closes it. */
  proof?: string;
  /** When that operation began, the source was only presumed down. If it has not stopped after all, the resource can still arrive. */
  isProofWeak?: boolean;
  /** The target has given such a proof. It is asked again at `endsBy`, and once the migration is over for certain. */
  isSuspended?: boolean;
  /** By then, `migrate_to` has ended. Undefined if this manager has not seen its instruction. */
  endsBy: Millis | undefined;
}

/** The result of each of these says whether the resource may be running. */
const PROOFS = ["monitor", "start", "stop", "migrate_from"];

function historyOn(doc: CibDoc, uname: string, resource: string): XmlElement | undefined {
  return historyIn(stateNamed(doc, uname), resource);
}

/** Returns the resource that a guest node runs in. */
function machineOf(doc: CibDoc, uname: string): string | undefined {
  const state = stateNamed(doc, uname);
  return state && attr(state, CONTAINER);
}

function isOnline(doc: CibDoc, uname: string): boolean {
  const state = stateNamed(doc, uname);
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

/** Returns whether two nodes show the same copy of a resource: one has sent it to the other, which has not started its own. */
export function isOneCopy(doc: CibDoc, resource: string, nodes: readonly string[]): boolean {
  return nodes.some((source) => {
    const departure = lastDeparture(historyOn(doc, source, resource));
    const target = nodes.find((one) => departure && one === attr(departure.xml, "migrate_target"));
    if (target === undefined) return false;
    const history = historyOn(doc, target, resource);
    const last = history && lastEntry(history);
    return last === undefined || attr(last, "operation") !== "start";
  });
}

/** Returns the histories of a node that end with a departure. Each member asks for all nodes whenever one publishes. */
const departedFrom = memoized((state: XmlElement): readonly XmlElement[] =>
  historiesOf(state).filter((history) => lastDeparture(history) !== undefined),
);

function hasKey(entry: XmlElement | undefined, { key }: Migration): boolean {
  return entry !== undefined && attr(entry, "transition-key") === key;
}

/** Returns how the CIB identifies a node, unless that is off or has shut down: it then runs nothing, and returns without a history. */
function nodeInUse(doc: CibDoc, uname: string): NodeName | undefined {
  const state = stateNamed(doc, uname);
  if (state === undefined) return undefined;
  const isDown = isRemote(doc, uname)
    ? child(state, "lrm") === undefined || transientAttributes(doc, uname).has("shutdown")
    : recordedIn(state) === "down";
  return isDown && !isOnline(doc, uname) ? undefined : nameIn(state);
}

/** A source whose manager or connection is new has to say whether it still has the resource. */
function onSource(doc: CibDoc, { source, resource }: Migration): readonly Doubt[] {
  const isUnknown = historyOn(doc, source, resource)?.children.length === 0;
  const node = isUnknown ? nodeInUse(doc, source) : undefined;
  return node === undefined ? [] : [{ cause: "history-lost", node, resource }];
}

/** A target that is said to be empty may have the resource. */
function onTarget(doc: CibDoc, migration: Migration, mayProbe: boolean): readonly Doubt[] {
  const { resource, source, target } = migration;
  const node = nodeInUse(doc, target);
  const history = historyOn(doc, target, resource);
  const isKnown = history !== undefined && history.children.length > 0;
  if (node === undefined || (isKnown && !isKnownDown(history))) return [];
  const departure = lastDeparture(historyOn(doc, source, resource));
  const isRecorded = hasKey(departure?.xml, migration) && departure?.status !== OpStatus.pending;
  // The scheduler then knows by itself that the resource may be on both nodes.
  if (isRecorded && isKnown && isOnline(doc, source) && isOnline(doc, target)) {
    return [{ cause: "migration-open", node, resource }];
  }
  return mayProbe ? [{ cause: "migration-over", node, resource }] : [];
}

export class Migrations {
  private all: readonly Migration[];

  constructor(
    private readonly context: Context,
    private readonly standings: Standings,
    private readonly claims: Claims,
    private readonly trigger: (reason: string) => void,
  ) {
    const target = context.self.uname;
    this.all = claims.arrivals.map((one) => ({ ...one, target, endsBy: undefined }));
  }

  private set(all: readonly Migration[]): void {
    this.all = all;
    const own = all.filter(({ target }) => target === this.context.self.uname);
    this.claims.expect(own.map(({ resource, source, key }) => ({ resource, source, key })));
  }

  private open(migration: Migration): void {
    const { resource, source, target } = migration;
    const isOther = (one: Migration): boolean =>
      one.resource !== resource || one.source !== source || one.target !== target;
    this.set([...this.all.filter(isOther), migration]);
  }

  /** Takes over the migrations in the status whose instructions this member has missed. */
  learn(): void {
    for (const state of nodeStates(this.context.doc)) {
      for (const history of departedFrom(state)) {
        const entry = lastDeparture(history)?.xml;
        if (entry === undefined || this.all.some((one) => hasKey(entry, one))) continue;
        if (isConnection(agentOf(history))) continue;
        const [source, target] = [attr(state, "uname") ?? "", attr(entry, "migrate_target") ?? ""];
        this.open({
          resource: idOf(history),
          source,
          target,
          key: attr(entry, "transition-key") ?? "",
          endsBy: undefined,
        });
      }
    }
  }

  /** Takes over the migrations that their targets have stated. If the source is away and all managers are new, nobody else knows them. */
  roundEnded(membership: Membership): void {
    for (const id of membership.members) {
      const { uname: target, claims } = membership.statementOf(id)!;
      for (const arrival of claims?.nodes.flatMap(({ arrivals = [] }) => arrivals) ?? []) {
        if (!this.all.some(({ key }) => key === arrival.key))
          this.open({ ...arrival, target, endsBy: undefined });
      }
    }
  }

  /** Takes a delivered instruction. */
  began(instruction: AgentOperation, node: string): void {
    const { resource, operation, intervalMs, attributes, key } = instruction;
    const target = attributes.get("CRM_meta_migrate_target");
    if (operation === "migrate_to" && target !== undefined && !isConnection(instruction)) {
      const endsBy = this.context.now + integerIn(attributes.get("CRM_meta_timeout"));
      this.open({ resource, source: node, target, key, endsBy });
    }
    if (intervalMs > 0 || !PROOFS.includes(operation)) return;
    for (const one of this.all) {
      if (one.resource !== resource || one.target !== node) continue;
      const end = operation === "migrate_from" ? "certain" : this.endOf(one);
      if (end !== undefined) Object.assign(one, { proof: key, isProofWeak: end === "presumed" });
    }
  }

  /** Takes a result of a node. Returns whether it ends a migration whose target now has to be probed. */
  ended(node: string, result: Result): boolean {
    for (const one of this.all) if (one.proof === result.key && one.isProofWeak) this.suspend(one);
    const open = this.all.filter(({ proof }) => proof !== result.key);
    if (open.length < this.all.length) this.set(open);
    const isEnded = ({ source, resource, proof }: Migration): boolean =>
      proof === undefined &&
      ((source === node && resource === result.resource) ||
        machineOf(this.context.doc, source) === result.resource);
    return provesStopped(result) && this.all.some(isEnded);
  }

  private suspend(migration: Migration): void {
    const { context } = this;
    Object.assign(migration, { proof: undefined, isSuspended: true });
    const timeoutMs = context.settings.timeoutOf(migration.resource, "migrate_to");
    migration.endsBy ??= context.now + (timeoutMs ?? context.options.clusterDelayMs);
    if (migration.endsBy <= context.now) return;
    context.at(`migration:${migration.key}`, migration.endsBy, () => {
      migration.isSuspended = false;
      this.trigger("Migration abandoned");
    });
  }

  /** Returns the resources that may have arrived on a node which still has time to stop them. The scheduler sees only their source. */
  get onLostTargets(): readonly string[] {
    const lost = this.standings.missed.flatMap(({ uname, until }) => (until ? uname : []));
    return this.all
      .filter(({ target }) => lost.includes(target))
      .map(({ resource }) => resource)
      .filter((resource) => this.context.settings.isTakenOverUnfenced(resource));
  }

  /** Returns whether a node is an end of a migration that the cluster has not given up. */
  isOpenAt(resource: string, node: string): boolean {
    return this.all.some(
      (one) =>
        one.resource === resource && !one.isSuspended && [one.source, one.target].includes(node),
    );
  }

  /** Returns whether a migration of this resource may have left something behind. */
  concerns(resource: string): boolean {
    return this.all.some((one) => one.resource === resource);
  }

  /** The target of a migration has not been asked yet. */
  get isAnyUnasked(): boolean {
    return this.all.some(({ proof }) => proof === undefined);
  }

  /** Returns how sure it is that nothing can arrive any more. If its agent was killed, a migration may go on until the resource stops on the source. */
  private endOf(migration: Migration): "certain" | "presumed" | undefined {
    const { doc } = this.context;
    const { source, resource } = migration;
    const history = historyOn(doc, source, resource);
    // A manager that has started alone has no state of the source.
    const unseen = stateNamed(doc, source)
      ? undefined
      : this.standings.all.find(({ uname }) => uname === source);
    if (unseen !== undefined) return unseen.is === "presumed-down" ? "presumed" : undefined;
    if (history === undefined) return "certain";
    const entry = history.children.find((one) => hasKey(one, migration));
    if (entry !== undefined && parseOperation(entry).status === OpStatus.done) return "certain";
    const rest = history.children.filter((one) => one !== entry);
    if (isKnownDown(withChildren(history, rest))) return "certain";
    const isPresumedDown = (state: XmlElement): boolean =>
      this.standings.in("presumed-down").some(({ id }) => id === idOf(state));
    const machine = machineOf(doc, source);
    const hosts =
      machine === undefined
        ? [stateNamed(doc, source)!]
        : nodeStates(doc).filter((state) => mayRun(state, machine));
    if (hosts.length === 0) return "certain";
    return hosts.every(isPresumedDown) ? "presumed" : undefined;
  }

  /** @param mustStop what has arrived must stop now, even if the source is out of sight */
  doubts(mustStop: boolean): readonly Doubt[] {
    const { doc } = this.context;
    return this.all.flatMap((one) => {
      const end = this.endOf(one);
      if (one.isSuspended && end === "presumed") return [];
      return [...onSource(doc, one), ...onTarget(doc, one, mustStop || end !== undefined)];
    });
  }
}
