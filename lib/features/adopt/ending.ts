/** Whether the pause of a cluster can end, also if nodes were rebooted during it. */
import { listText } from "../../base/list-text.ts";
import type { Instant } from "../../base/time/instant.ts";
import type { XmlElement } from "../../base/xml/node.ts";
import type { KeptAttribute } from "../../control/kept-attributes.ts";
import { hasRecord } from "../../pacemaker/cib/adoption-mark.ts";
import type { ClusterStatus } from "../../pacemaker/status/state.ts";
import type { TaskInput } from "./adoption.ts";
import { absentNodes, plannedChanges, statusOf } from "./checks.ts";
import type { AdoptionIntent, NodeBoot } from "./model.ts";
import { hold, isHeld, isPaused, type PauseRecord, resume } from "./pause.ts";
import {
  compareServices,
  type RunningService,
  runningServices,
  survivingServices,
} from "./running.ts";
import { acceptanceHint, recoveryHint, unconnectedText } from "./texts.ts";
import { restoreTickets, withLiveTickets } from "./tickets.ts";

/** Returns the nodes that are known to have booted since the record was made, and the guests that ran on them. */
function rebootedNodes(record: PauseRecord, boots: readonly NodeBoot[]): ReadonlySet<string> {
  const isNew = ({ node, bootId }: NodeBoot): boolean =>
    (record.boots ?? []).some((old) => old.node === node && old.bootId !== bootId);
  const hosts = boots.filter(isNew).map(({ node }) => node);
  const guests = (record.connected ?? []).filter(({ host }) => hosts.includes(host ?? ""));
  return new Set([...hosts, ...guests.map(({ node }) => node)]);
}

/** Returns the remote and guest nodes that the new manager must connect to before the pause can end. */
export function awaitedNodes(record: PauseRecord, boots: readonly NodeBoot[]): readonly string[] {
  const rebooted = rebootedNodes(record, boots);
  return (record.connected ?? []).map(({ node }) => node).filter((node) => !rebooted.has(node));
}

/** Returns the names of those nodes that are not online. */
export function offlineOf(names: readonly string[], { nodes }: ClusterStatus): readonly string[] {
  return names.filter((name) => !nodes.some((node) => node.name === name && node.online));
}

/** Returns the CIB after the next step towards the end: held if it is paused and has nodes to connect to, otherwise resumed. */
export function nextStage(root: XmlElement, now: Instant, record: PauseRecord): XmlElement {
  const mustConnect = isPaused(root) && (record.connected ?? []).length > 0;
  return mustConnect ? hold(root, statusOf(root, now)) : resume(root);
}

/**
 * Returns the attributes to restore now. They end with a reboot: an old promotion score could have old data promoted. Nobody reports the
 * boots of a remote node, so it gets them once it is connected and runs what it ran before.
 */
export function survivingAttributes(
  record: PauseRecord,
  boots: readonly NodeBoot[],
  status: ClusterStatus,
): readonly KeptAttribute[] {
  const lost = new Set(rebootedNodes(record, boots));
  const services = runningServices(status);
  for (const { name, isRemote, online } of status.nodes) {
    const on = (all: readonly RunningService[]): readonly RunningService[] =>
      all.filter(({ node }) => node === name);
    if (isRemote && (!online || compareServices(on(record.services), on(services)).length > 0)) {
      lost.add(name);
    }
  }
  return record.attributes.filter(({ node }) => !lost.has(node));
}

/**
 * Returns the CIB with the tickets that the previous manager had. A grant has ended if its time is up, which booth writes into `expires`,
 * or if all nodes have rebooted: any cluster loses its tickets then, and an administrator may rely on that.
 */
export function withSurvivingTickets(
  root: XmlElement,
  nowSeconds: number,
  record: PauseRecord,
  { boots, revoked }: Pick<TaskInput, "boots" | "revoked">,
): XmlElement {
  const rebooted = rebootedNodes(record, boots);
  const wasDown = boots.length > 0 && boots.every(({ node }) => rebooted.has(node));
  return restoreTickets(root, ({ id = "", expires }) => {
    // A ticket that was still granted after its time has none.
    const isLimited = Number(expires) > (record.tickets?.at ?? 0);
    return wasDown || revoked.includes(id) || (isLimited && Number(expires) <= nowSeconds);
  });
}

/** Returns what differs from the record: during the pause on the members, during the hold on the nodes that were to be connected. */
function differences(
  root: XmlElement,
  status: ClusterStatus,
  record: PauseRecord,
  boots: readonly NodeBoot[],
): readonly string[] {
  const awaited = isHeld(root) ? awaitedNodes(record, boots) : [];
  const remote = new Set((record.connected ?? []).map(({ node }) => node));
  const counts = ({ node }: RunningService): boolean =>
    isHeld(root) ? awaited.includes(node) : !remote.has(node);
  const services = runningServices(status).filter(counts);
  const before = record.services.filter(counts);
  return [
    ...offlineOf(awaited, status).map(unconnectedText),
    ...compareServices(survivingServices(before, services, rebootedNodes(record, boots)), services),
  ];
}

/**
 * Returns why the next step towards the end cannot be taken: other services run than before, or the cluster would stop some. Only a reboot
 * proves that a service has stopped. On any other node, the new manager may just not see it, and would start a second copy.
 */
export function endObstacles(
  root: XmlElement,
  now: Instant,
  record: PauseRecord,
  boots: readonly NodeBoot[],
  { goal, isRecovery, isForced }: AdoptionIntent,
): readonly string[] {
  // Somebody has ended the maintenance by hand, and the cluster has acted since.
  if (!isPaused(root) && !isHeld(root)) return [];
  const changes = differences(root, statusOf(root, now), record, boots);
  if (changes.length > 0 && !isRecovery) return [...changes, recoveryHint(goal)];
  // As after any loss of a node, the cluster may have to restart or move what depends on it.
  const rebooted = rebootedNodes(record, boots);
  const hasLoss = [...record.services, ...record.attributes].some(({ node }) => rebooted.has(node));
  if (isForced === true || (hasLoss && changes.length === 0)) return [];
  // What follows from a ticket that was revoked meanwhile is wanted, and urgent: another site may have it.
  const next = withLiveTickets(nextStage(root, now, record), record.tickets?.states ?? []);
  const planned = plannedChanges(next, now, isRecovery);
  if (planned.length === 0) return [];
  const text = `at the end of the maintenance, the cluster would ${listText(planned, 5)}`;
  return [text, acceptanceHint(goal)];
}

/** Returns whether the live CIB proves that no change is under way. A node that is away could return with a record. */
export function isOver(root: XmlElement, now: Instant): boolean {
  return !hasRecord(root) && absentNodes(statusOf(root, now)).length === 0;
}
