/** Waits for a service that was added or changed. */

import { CrmError } from "../../../base/error.ts";
import { Exit } from "../../../base/exit.ts";
import { FITNESS } from "../../../base/fitness.ts";
import { printLine, printWarnings } from "../../../cli/own-commands.ts";
import type { CibDoc } from "../../../pacemaker/cib/document.ts";
import {
  fitnessAttribute,
  healthText,
  serviceHealth,
  servingNode,
} from "../../../pacemaker/status/services.ts";
import type { ResourceState } from "../../../pacemaker/status/state.ts";
import type { ServiceInCluster } from "./cluster.ts";

const POLL_MS = 250;
/** A check that runs on all nodes does not hold up its start until the service answers. */
const VERDICT_MS = 15_000;

/** Waits until the node of the service has passed its checks, or all nodes have had their turn. */
async function untilJudged(cluster: ServiceInCluster): Promise<CibDoc> {
  for (const end = cluster.session.now() + VERDICT_MS; ; ) {
    const doc = await cluster.ports.cib.query();
    const parts = cluster.partsIn(doc);
    const node = cluster.statusOf(doc).nodes.find(({ name }) => name === servingNode(parts));
    const isFit = parts
      .flatMap((part) => fitnessAttribute(part) ?? [])
      .every((name) => Number(node?.attributes.get(name)) >= FITNESS.unproven);
    if (node !== undefined && isFit) return doc;
    const atRest = await cluster.until(() => false);
    if (cluster.session.now() >= end || servingNode(cluster.partsIn(atRest)) === undefined)
      return atRest;
    await cluster.session.sleep(POLL_MS);
  }
}

/** Waits until the service works. @throws CrmError with the reason if it does not */
export async function untilServing(cluster: ServiceInCluster, isNew: boolean): Promise<CibDoc> {
  const { session, name } = cluster;
  session.progress?.("start", `Waiting for ${name}`);
  const isUp = ({ active, startPending }: ResourceState): boolean =>
    active.length > 0 && !startPending;
  // After a change, everything is still up until the cluster has begun with it.
  await cluster.until((parts) => isNew && parts.every(isUp) && !!servingNode(parts));
  const doc = await untilJudged(cluster);
  const parts = cluster.partsIn(doc);
  const node = servingNode(parts);
  const { failures } = cluster.statusOf(doc);
  const failed = failures.filter(({ resource }) => parts.some(({ id }) => id === resource.id));
  if (node === undefined) {
    const cause = failed[0]?.resource.name;
    session.warn(cluster.reason(doc, (part) => (cause ? part.name === cause : !isUp(part))));
    const text = `${name} is configured, but does not work. Fix the cause and run "crm resource cleanup", or "quorate service remove ${name}"`;
    throw new CrmError(text, Exit.notRunning);
  }
  const health = serviceHealth(cluster.statusOf(doc), parts);
  if (health.condition !== "healthy") {
    throw new CrmError(
      `${healthText(name, health)}. Fix the cause, or change the service with "quorate service set"`,
      Exit.notRunning,
    );
  }
  for (const { resource, node: where } of failed) {
    const text = `${resource.name} has failed on ${where.name}; see "quorate explain ${resource.name}"`;
    printWarnings(session, `warning: ${text}\n`);
  }
  printLine(session, "success", `${name} runs on ${node}.`);
  return doc;
}
