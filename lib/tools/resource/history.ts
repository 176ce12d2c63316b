/** crm_resource --cleanup, --refresh, --fail and --wait, which need a running cluster (TOOLS.md "Clean-up and restart"). */
import { CrmError } from "../../base/error.ts";
import { Exit } from "../../base/exit.ts";
import { parseTimeoutMs } from "../../base/time/interval.ts";
import { connectAttributes } from "../../client/attributes.ts";
import { connectController, RequestRefused, type ResourceTarget } from "../../client/controller.ts";
import type { NodeState, ResourceState } from "../../pacemaker/status/state.ts";
import { leavesOf } from "../../pacemaker/status/tree.ts";
import { untilSettled } from "../manager/settling.ts";
import {
  failure,
  outermostUnlessForced,
  type ResourceContext,
  wantedNode,
  wantedResource,
} from "./context.ts";

/** The operation history of a resource on a node. */
interface History {
  readonly resource: ResourceState;
  readonly node: NodeState;
}

function hasHistory(node: NodeState): boolean {
  return node.kind !== "guest" || node.connection !== undefined;
}

/** Returns the histories to delete: of one resource or of all, on one node or on all. */
function historiesToDelete(
  context: ResourceContext,
  resource: ResourceState | undefined,
  node: NodeState | undefined,
  onlyFailed: boolean,
): History[] {
  const names =
    resource === undefined ? undefined : new Set(leavesOf(resource).flatMap((l) => [l.id, l.name]));
  const failed = new Set(
    context.status.failures.map(
      (f) => `${f.node.name}\n${f.resource.historyId ?? f.resource.name}`,
    ),
  );
  const found: History[] = [];
  const leaves = context.status.resources.flatMap((r) => leavesOf(r));
  for (const history of context.status.histories) {
    if (node !== undefined && history.node !== node) continue;
    if (names !== undefined && !names.has(history.id)) continue;
    if (!hasHistory(history.node)) continue;
    // A node that is down is asked only by name, as that ends a shutdown lock.
    if (!history.node.online && node === undefined) continue;
    if (onlyFailed && !failed.has(`${history.node.name}\n${history.id}`)) continue;
    const leaf = leaves.find((l) => l.id === history.id || l.name === history.id);
    if (leaf !== undefined) found.push({ resource: leaf, node: history.node });
  }
  return found;
}

export function targetOf({ resource, node }: History): ResourceTarget {
  const config = resource.config;
  if (config.kind !== "primitive") {
    throw new CrmError(`${resource.id} is not a primitive`, Exit.invalidParameter);
  }
  const longId = resource.id === resource.name ? {} : { longId: resource.id };
  const provider = config.provider === undefined ? {} : { provider: config.provider };
  return {
    node: node.name,
    id: resource.name,
    ...longId,
    standard: config.standard,
    ...provider,
    type: config.agent,
    cibOnly: !node.online,
  };
}

/** How many requests are sent before waiting for their answers. */
const BATCH_SIZE = 100;

/**
 * Deletes histories and waits until that is done. The requests for all nodes are sent together, so that all nodes are probed at
 * the same time. If a resource were found on one node after the other, the cluster would move it each time.
 * A refusal does not keep the others from being deleted.
 */
async function deleteHistories(context: ResourceContext, rows: readonly History[]): Promise<void> {
  if (rows.length === 0) return;
  const controller = await connectController(context.session);
  const refused: RequestRefused[] = [];
  const note = (error: unknown): void => {
    if (!(error instanceof RequestRefused)) throw error;
    refused.push(error);
  };
  try {
    for (let at = 0; at < rows.length; at += BATCH_SIZE) {
      const batch = rows.slice(at, at + BATCH_SIZE);
      await Promise.all(batch.map((row) => controller.deleteHistory(targetOf(row)).catch(note)));
      for (const { resource, node } of batch) {
        if (refused.some((one) => one.resource === resource.name && one.node === node.name))
          continue;
        context.output.line(`Cleaned up ${resource.name} on ${node.name}`);
      }
    }
  } finally {
    controller.close();
  }
  if (refused[0] !== undefined) throw refused[0];
}

async function clearFailCounts(
  context: ResourceContext,
  resource: ResourceState | undefined,
  node: NodeState | undefined,
): Promise<void> {
  const attributes = await connectAttributes(context.session);
  const { request } = context;
  const operation = request.operation;
  const interval = request.interval;
  const which = {
    ...(node === undefined ? {} : { host: node.name }),
    ...(operation === undefined ? {} : { operation }),
    ...(interval === undefined ? {} : { interval }),
  };
  const names =
    resource === undefined ? [undefined] : [...new Set(leavesOf(resource).map((l) => l.name))];
  try {
    for (const name of names) {
      await attributes.clearFailures({
        ...which,
        ...(name === undefined ? {} : { resource: name }),
      });
    }
  } finally {
    attributes.close();
  }
}

/** Prints what would be cleaned up. With a file or a shadow copy, there is no cluster that could do it. */
function dryRun(
  context: ResourceContext,
  resource: ResourceState | undefined,
  node: NodeState | undefined,
): number {
  const where = node?.name ?? "all nodes";
  const rows = resource === undefined ? [] : leavesOf(resource);
  if (resource === undefined) {
    context.output.line(`Dry run: skipping clean-up of ${where} due to CIB_file`);
  }
  for (const leaf of rows) {
    context.output.line(`Dry run: skipping clean-up of ${leaf.name} on ${where} due to CIB_file`);
  }
  return Exit.ok;
}

/** -C (`onlyFailed`) and -R. */
export async function cleanUp(context: ResourceContext, onlyFailed: boolean): Promise<number> {
  const node = wantedNode(context);
  const named = context.request.resource;
  const resource =
    named === undefined ? undefined : outermostUnlessForced(context, wantedResource(context));
  if (context.source.kind !== "live") return dryRun(context, resource, node);
  await clearFailCounts(context, resource, node);
  const rows = historiesToDelete(context, resource, node, onlyFailed);
  await deleteHistories(context, rows);
  if (named === undefined) {
    context.output.line(`Cleaned up all resources on ${node?.name ?? "all nodes"}`);
  }
  return Exit.ok;
}

/** -F */
export async function fail(context: ResourceContext): Promise<number> {
  const resource = wantedResource(context);
  const node = wantedNode(context);
  if (node === undefined) throw new CrmError("Must supply a node name with -N/--node", Exit.usage);
  if (context.source.kind !== "live") {
    throw new CrmError("--fail needs a running cluster, not a CIB file", Exit.unimplemented);
  }
  if (!node.online) throw failure(Exit.disconnected, `Node ${node.name} is not online`);
  const controller = await connectController(context.session);
  try {
    await controller.failResource(targetOf({ resource, node }));
  } finally {
    controller.close();
  }
  return Exit.ok;
}

/** --wait: waits until the controller is idle, or `isDone`. */
export async function waitSettled(
  context: ResourceContext,
  isDone?: () => Promise<boolean>,
): Promise<number> {
  const limit = parseTimeoutMs(context.request.timeout ?? "") ?? Number.POSITIVE_INFINITY;
  await untilSettled(context.session, limit, isDone);
  return Exit.ok;
}
