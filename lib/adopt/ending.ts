/** Whether the pause of a cluster can end, also if nodes were rebooted during it. */
import { listText } from "../base/list-text.ts";
import type { Instant } from "../base/time/instant.ts";
import type { XmlElement } from "../base/xml/node.ts";
import { absentNodes, plannedChanges, statusOf } from "./checks.ts";
import type { AdoptionIntent, NodeBoot } from "./model.ts";
import { hasRecord, isPaused, type KeptAttribute, type PauseRecord, resume } from "./pause.ts";
import { compareServices, runningServices, survivingServices } from "./running.ts";
import { acceptanceHint, recoveryHint } from "./texts.ts";

/** Returns the nodes that are known to have booted since the record was made. */
function rebootedNodes(record: PauseRecord, boots: readonly NodeBoot[]): ReadonlySet<string> {
  const isNew = ({ node, bootId }: NodeBoot): boolean =>
    (record.boots ?? []).some((old) => old.node === node && old.bootId !== bootId);
  return new Set(boots.filter(isNew).map(({ node }) => node));
}

/** Returns the attributes to restore. They end with a reboot: an old promotion score could have old data promoted. */
export function survivingAttributes(
  record: PauseRecord,
  boots: readonly NodeBoot[],
): readonly KeptAttribute[] {
  const rebooted = rebootedNodes(record, boots);
  return record.attributes.filter(({ node }) => !rebooted.has(node));
}

/**
 * Returns why the pause cannot end: other services run than before, or the cluster would stop some. Only a reboot proves that a
 * service has stopped. On any other node, the new manager may just not see it, and would start a second copy.
 */
export function endObstacles(
  root: XmlElement,
  now: Instant,
  record: PauseRecord,
  boots: readonly NodeBoot[],
  { goal, isRecovery, isForced }: AdoptionIntent,
): readonly string[] {
  // Somebody has ended the maintenance by hand, and the cluster has acted since.
  if (!isPaused(root)) return [];
  const rebooted = rebootedNodes(record, boots);
  const services = runningServices(statusOf(root, now));
  const changes = compareServices(survivingServices(record.services, services, rebooted), services);
  if (changes.length > 0 && !isRecovery) return [...changes, recoveryHint(goal)];
  // As after any loss of a node, the cluster may have to restart or move what depends on it.
  const hasLoss = [...record.services, ...record.attributes].some(({ node }) => rebooted.has(node));
  if (isForced === true || (hasLoss && changes.length === 0)) return [];
  const planned = plannedChanges(resume(root), now, isRecovery);
  if (planned.length === 0) return [];
  const text = `at the end of the maintenance, the cluster would ${listText(planned, 5)}`;
  return [text, acceptanceHint(goal)];
}

/** Returns whether the live CIB proves that no change is under way. A node that is away could return with a record. */
export function isOver(root: XmlElement, now: Instant): boolean {
  return !hasRecord(root) && absentNodes(statusOf(root, now)).length === 0;
}
