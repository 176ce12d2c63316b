/** Finds out where a resource is after the migrations in its history (RULES.md "Migrations"). */

import { attr, childrenOf, type XmlElement } from "../../base/xml/node.ts";
import { addActive } from "./active.ts";
import { provesStopped } from "./activity.ts";
import { AgentRc, compareAge, isOfLaterPlan, OpStatus, parseOperation } from "./history.ts";
import { HOST } from "./node-state.ts";
import type { StatusReader } from "./reader.ts";
import { Role } from "./roles.ts";
import type { MutableNode, MutableResource, Operation } from "./state.ts";

export interface MigrationEntry {
  readonly resource: MutableResource;
  readonly node: MutableNode;
  readonly op: Operation;
  /** Name of the resource in the history. */
  readonly historyId: string;
}

interface Ends {
  readonly source: string;
  readonly target: string;
}

const moves = new Set(["start", "stop", "migrate_to", "migrate_from"]);

const hasFound = (op: Operation): boolean =>
  op.task === "monitor" && op.intervalMs === 0 && op.rc === AgentRc.ok;

/** Returns source and target of a migration if the entry names both and was recorded on the right one. */
function endsOf(e: MigrationEntry): Ends | undefined {
  const source = attr(e.op.xml, "migrate_source");
  const target = attr(e.op.xml, "migrate_target");
  if (source === undefined || target === undefined) return undefined;
  const own = e.op.task === "migrate_to" ? source : target;
  return own.toLowerCase() === e.node.name.toLowerCase() ? { source, target } : undefined;
}

function entriesOn(reader: StatusReader, e: MigrationEntry, node: string): readonly Operation[] {
  const history = reader.historyOn(e.historyId, node);
  return history === undefined ? [] : childrenOf(history, "lrm_rsc_op").map(parseOperation);
}

function newerMove(
  reader: StatusReader,
  e: MigrationEntry,
  node: string,
  than: Operation,
): boolean {
  return entriesOn(reader, e, node).some(
    (op) => op.xml !== than.xml && moves.has(op.task) && compareAge(op, than) > 0,
  );
}

function unknownOn(reader: StatusReader, e: MigrationEntry, node: string): boolean {
  return !entriesOn(reader, e, node).some((op) => op.rc !== AgentRc.unknown);
}

/** Returns whether the state on a node changed after the migration: by a move, or as a monitor found nothing running, or no software. */
function newerState(
  reader: StatusReader,
  e: MigrationEntry,
  node: string,
  partner: Operation | undefined,
): boolean {
  const than = partner ?? e.op;
  if (newerMove(reader, e, node, than)) return true;
  return entriesOn(reader, e, node).some(
    (op) =>
      op.task === "monitor" &&
      provesStopped({ ...op, operation: op.task }) &&
      compareAge(op, than) > 0,
  );
}

/** Returns the other operation of a migration, on the given node. */
function partnerOf(
  reader: StatusReader,
  e: MigrationEntry,
  node: string,
  task: string,
  ends: Ends,
): Operation | undefined {
  return entriesOn(reader, e, node).find((op) => {
    if (op.task !== task) return false;
    const matches = (xml: XmlElement, name: string, wanted: string): boolean =>
      attr(xml, name)?.toLowerCase() === wanted.toLowerCase();
    return (
      matches(op.xml, "migrate_source", ends.source) &&
      matches(op.xml, "migrate_target", ends.target)
    );
  });
}

/**
 * The state of a remote node is read after the histories of the members. Differs: until then, the original takes it for offline, and so
 * gives up a migration to it that an abort has interrupted.
 */
function isOnline(reader: StatusReader, node: MutableNode | undefined): node is MutableNode {
  if (node === undefined || !node.isRemote || node.historyRead) return node?.online === true;
  const state = reader.cib.status?.children.find((one) => attr(one, "uname") === node.name);
  return reader.options.isOurCluster && state !== undefined && attr(state, HOST) !== undefined;
}

/**
 * Returns whether a probe has found the resource running. On a target, a clean-up or a new manager leaves that in place of `migrate_from`.
 * Differs: the original takes the migration for unfinished, and restarts the resource.
 */
function wasFoundOn(reader: StatusReader, e: MigrationEntry, node: string): boolean {
  return reader.options.isOurCluster && entriesOn(reader, e, node).some(hasFound);
}

/** Returns whether the resource has left its target again, as while the source was paused: by a migration, or by a stop after it was found there. */
function hasMovedOn(reader: StatusReader, e: MigrationEntry, node: string): boolean {
  const entries = reader.options.isOurCluster ? entriesOn(reader, e, node) : [];
  const found = entries.find((op) => hasFound(op) && isOfLaterPlan(op, e.op));
  return entries.some((op) =>
    op.task === "migrate_to"
      ? compareAge(op, e.op) > 0
      : op.task === "stop" && op.rc === AgentRc.ok && found && compareAge(op, found) > 0,
  );
}

function failAndStop(resource: MutableResource): void {
  resource.failed = true;
  resource.stopIfFailed = true;
  resource.migratable = false;
}

/** A guest whose connection has failed is stopped with its machine. A stop in it could not be delivered, and would abort every plan. */
function addDanglingSource(reader: StatusReader, { resource, node }: MigrationEntry): void {
  const isLostGuest = node.isGuest && node.connection?.failed === true;
  if (!(reader.options.isOurCluster && isLostGuest)) resource.danglingSources.push(node);
}

/** Reads a successful migrate_to: the migration can be complete, in progress, or have failed on the target. */
export function readMigrateTo(reader: StatusReader, e: MigrationEntry): void {
  const ends = endsOf(e);
  if (ends === undefined) return;
  const { resource } = e;
  const from = partnerOf(reader, e, ends.target, "migrate_from", ends);
  const sourceMoved = newerMove(reader, e, ends.source, e.op);
  if (sourceMoved && (from !== undefined || wasFoundOn(reader, e, ends.target))) return;
  const targetChanged = newerState(reader, e, ends.target, from);
  if (sourceMoved && targetChanged) return;
  const isConfirmed = from?.rc === AgentRc.ok && from.status === OpStatus.done;
  if (isConfirmed || hasMovedOn(reader, e, ends.target)) {
    resource.role = Role.stopped;
    addDanglingSource(reader, e);
    return;
  }
  resource.role = Role.started;
  const target = reader.nodeByName(ends.target);
  const source = reader.nodeByName(ends.source);
  if (from !== undefined && from.status !== OpStatus.pending) {
    if (isOnline(reader, target) && !targetChanged) addActive(reader, resource, target, true);
    else failAndStop(resource);
    return;
  }
  if (isOnline(reader, target) && unknownOn(reader, e, ends.target)) return;
  if (isOnline(reader, target) && !targetChanged) {
    addActive(reader, resource, target, false);
    if (source?.online === true) {
      resource.partialTarget = target;
      resource.partialSource = source;
    }
  } else if (!sourceMoved) failAndStop(resource);
}

/**
 * Reads a failed probe on a node that the resource has migrated away from, as after a stop that the death of a manager has cut short.
 * Returns false for any other node. Differs: the original takes it for a second copy, and restarts the resource on its target.
 */
export function readFailedProbeOfSource(reader: StatusReader, e: MigrationEntry): boolean {
  const source = e.node.name;
  const hasArrivedOn = ({ name: target, online }: MutableNode): boolean => {
    const from = partnerOf(reader, e, target, "migrate_from", { source, target });
    return online && from?.rc === AgentRc.ok && !newerState(reader, e, target, from);
  };
  const isSettled = ({ task, status }: Operation): boolean =>
    moves.has(task) && status !== OpStatus.pending;
  if (!reader.options.isOurCluster || !e.resource.managed) return false;
  if (entriesOn(reader, e, source).some(isSettled) || !reader.nodesByIndex.some(hasArrivedOn))
    return false;
  e.resource.role = Role.stopped;
  addDanglingSource(reader, e);
  return true;
}

/** Reads a failed migrate_to: the resource can be on either node. */
export function readFailedMigrateTo(reader: StatusReader, e: MigrationEntry): void {
  const ends = endsOf(e);
  if (ends === undefined) return;
  const { resource } = e;
  resource.role = Role.started;
  const from = partnerOf(reader, e, ends.target, "migrate_from", ends);
  if (unknownOn(reader, e, ends.target)) return;
  if (!newerState(reader, e, ends.target, from)) {
    const target = reader.nodeByName(ends.target);
    if (isOnline(reader, target)) addActive(reader, resource, target, false);
  } else if (!newerMove(reader, e, ends.source, e.op)) {
    addDanglingSource(reader, e);
  }
}

/** Reads a failed migrate_from: the resource can still be on the source. */
export function readFailedMigrateFrom(reader: StatusReader, e: MigrationEntry): void {
  const ends = endsOf(e);
  if (ends === undefined) return;
  const { resource } = e;
  resource.role = Role.started;
  const to = partnerOf(reader, e, ends.source, "migrate_to", ends);
  if (unknownOn(reader, e, ends.source)) return;
  if (newerState(reader, e, ends.source, to)) return;
  const source = reader.nodeByName(ends.source);
  if (source?.online === true) addActive(reader, resource, source, true);
}
