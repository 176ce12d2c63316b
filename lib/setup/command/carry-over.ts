/**
 * Services that keep running while the managers restart need their node attributes afterwards, such
 * as `pingd` and promotion scores. Without them, the first plan would stop or demote them.
 */
import {
  changeCib,
  isIdle,
  liveCib,
  repeatProbes,
  setAttributes,
} from "../../adopt/command/live-cluster.ts";
import { connectedNodes, withHolds, withoutHolds } from "../../adopt/hold.ts";
import { type KeptAttribute, transientAttributes } from "../../adopt/pause.ts";
import { type RunningService, runningServices } from "../../adopt/running.ts";
import { CrmError, messageOf } from "../../base/error.ts";
import { listText } from "../../base/list-text.ts";
import type { Session } from "../../cli/tool.ts";
import { statusHere } from "../../join/command/named-nodes.ts";
import { isProbe } from "../../pacemaker/status/results.ts";
import type { ClusterStatus } from "../../pacemaker/status/state.ts";
import { leavesOf } from "../../pacemaker/status/tree.ts";
import { waitUntil } from "./follow.ts";
import type { Setup } from "./nodes.ts";

const SETTLE_MS = 60_000;
/** The controller is also idle for a moment between two plans. */
const IDLE_POLLS = 3;

/** What some nodes had before a restart. */
export interface Carried {
  readonly nodes: readonly string[];
  readonly services: readonly RunningService[];
  readonly attributes: readonly KeptAttribute[];
}

/** Waits until the controller is idle and `isReady` holds, or for a minute. Returns the status. */
async function settled(
  session: Session,
  isReady: (status: ClusterStatus) => boolean = () => true,
): Promise<ClusterStatus | undefined> {
  let idle = 0;
  await waitUntil(session, SETTLE_MS, async () => {
    const status = await statusHere(session);
    idle = status !== undefined && isReady(status) && (await isIdle(session)) ? idle + 1 : 0;
    return idle === IDLE_POLLS;
  });
  return await statusHere(session);
}

/** Returns those of these nodes on which a restart stops nothing, as they are in maintenance. */
function untouched(status: ClusterStatus, names: readonly string[]): readonly string[] {
  const leaves = status.resources
    .flatMap(leavesOf)
    .filter((leaf) => !leaf.fenceDevice && !leaf.remoteConnection);
  return status.nodes.flatMap(({ name, online, maintenance }) => {
    const own = leaves.filter(({ active }) => active.some((node) => node.name === name));
    const isPaused = maintenance || status.options.maintenanceMode;
    const isLeftAlone = isPaused || (own.length > 0 && own.every(({ managed }) => !managed));
    return names.includes(name) && online && isLeftAlone ? name : [];
  });
}

/** Notes what must outlast a restart of these nodes. */
export async function noteCarried(session: Session, names: readonly string[]): Promise<Carried> {
  const before = await statusHere(session);
  const nodes = before === undefined ? [] : untouched(before, names);
  // An operation that began before the maintenance may still change an attribute.
  const status = nodes.length === 0 ? undefined : await settled(session);
  if (status === undefined) return { nodes: [], services: [], attributes: [] };
  const isMeant = ({ node }: { readonly node: string }): boolean => nodes.includes(node);
  return {
    nodes,
    services: runningServices(status).filter(isMeant),
    attributes: transientAttributes(await liveCib(session)).filter(isMeant),
  };
}

/** Returns the nodes that are not back with their services. They may have been reset meanwhile. */
function changedNodes({ nodes, services }: Carried, status: ClusterStatus): readonly string[] {
  const found = runningServices(status);
  const isFound = ({ resource, node }: RunningService): boolean =>
    found.some((one) => one.resource === resource && one.node === node);
  return nodes.filter(
    (name) =>
      !status.nodes.some((node) => node.name === name && node.online) ||
      services.some((one) => one.node === name && !isFound(one)),
  );
}

/** Gives the nodes their attributes back, and waits until the cluster has seen them. @throws CrmError */
export async function restoreCarried(setup: Setup, carried: Carried): Promise<void> {
  const { session } = setup;
  if (carried.nodes.length === 0) return;
  const status = await settled(session, (now) => changedNodes(carried, now).length === 0);
  if (status === undefined) throw new CrmError("the cluster no longer runs on this host");
  // An old promotion score could have old data promoted.
  const changed = changedNodes(carried, status);
  if (changed.length > 0) {
    setup.warn(`not all services are found again on ${listText(changed)}; see "crm status"`);
  }
  const attributes = carried.attributes.filter(({ node }) => !changed.includes(node));
  const remote = new Set(connectedNodes(status).map(({ node }) => node));
  await setAttributes(session, attributes, remote).catch((error: unknown) => {
    throw new CrmError(messageOf(error));
  });
  // Some agents compare their service with its attributes, which the first probes did not have.
  const probes = status.failures.filter(
    ({ operation, node }) => isProbe(operation) && carried.nodes.includes(node.name),
  );
  await repeatProbes(session, probes);
  await settled(session);
}

/**
 * Ends maintenance mode after a restart. Only then does the cluster connect to its remote nodes, so
 * each service stays in maintenance by itself until they have their attributes. @throws CrmError
 */
export async function endMaintenance(
  setup: Setup,
  remote: Carried,
  end: () => Promise<unknown>,
): Promise<void> {
  const { session } = setup;
  const status = remote.nodes.length === 0 ? undefined : await statusHere(session);
  if (status === undefined) {
    await end();
    return;
  }
  const root = await liveCib(session);
  await changeCib(session, root, withHolds(root, status));
  try {
    await end();
    await restoreCarried(setup, remote);
  } finally {
    const held = await liveCib(session);
    await changeCib(session, held, withoutHolds(held));
  }
}
