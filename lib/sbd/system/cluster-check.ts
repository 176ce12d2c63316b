/**
 * Whether the cluster vouches for this node, so that it can go on without its disks. The other nodes may have sent a message that
 * it cannot read, so none of them may have a reason to: the node must have quorum, and nobody may be fencing it.
 */
import { messageOf } from "../../base/error.ts";
import { connectCfg } from "../../client/cfg.ts";
import { connectController } from "../../client/controller.ts";
import { CorosyncError } from "../../client/corosync.ts";
import { connectFencer, FencingState } from "../../client/fencer.ts";
import { type ClientHost, ManagerError } from "../../client/pacemaker.ts";
import { connectVotequorum } from "../../client/votequorum.ts";
import { selfCommand } from "../../runtime/command-line.ts";
import { fileExists } from "../../runtime/ffi/file.ts";
import { PACEMAKERD_PID_FILE } from "../../runtime/pidfile.ts";
import { isSbdClaimLeft } from "../../runtime/sbd-claim.ts";
import { VotequorumFlag, type VotequorumInfo } from "../../wire/ipc/services-votequorum.ts";
import { IpcError } from "../../wire/ipc/transport.ts";
import { Helper, serveRequests } from "./helper.ts";

/** The command of the tool sbd that runs the helper for these checks. */
export const CLUSTER_HELPER = "serve-cluster";
const ANSWER_MS = 2000;

/**
 * Returns whether the present nodes alone have quorum. Neither side of a cluster of two nodes would lose it with `two_node`, and
 * a quorum device may take half a minute to notice that a node was cut off.
 */
export function haveNodesQuorum(info: VotequorumInfo): boolean {
  const { flags, totalVotes, deviceVotes, expectedVotes, quorum } = info;
  const needed = (flags & VotequorumFlag.twoNode) === 0 ? quorum : expectedVotes;
  const byDevice = (flags & VotequorumFlag.deviceCastsVote) === 0 ? 0 : deviceVotes;
  return totalVotes - byDevice >= needed;
}

async function votes({ ipc }: ClientHost): Promise<VotequorumInfo | undefined> {
  const cfg = await connectCfg(ipc);
  const nodeId = await cfg.localNodeId().finally(() => cfg.connection.close());
  const client = await connectVotequorum(ipc);
  return await client.info(nodeId).finally(() => client.close());
}

async function problemOf(host: ClientHost, nodeName: string): Promise<string | undefined> {
  const controller = await connectController(host);
  const node = await controller.nodeInfo().finally(() => controller.close());
  if (node?.hasQuorum !== true) return "this node has no quorum";
  const info = await votes(host);
  if (info !== undefined && !haveNodesQuorum(info)) return "too few other nodes are present";
  const fencer = await connectFencer(host);
  const history = await fencer.history(nodeName).finally(() => fencer.close());
  const isPending = ({ state }: { readonly state: number }) =>
    state !== FencingState.done && state !== FencingState.failed;
  return history.some(isPending) ? "this node is being fenced" : undefined;
}

/**
 * Returns whether there is no manager, and none that has crashed or left services behind: one that ends regularly removes its
 * pid file.
 */
function isUnmanaged(error: unknown): boolean {
  const isAbsent = error instanceof IpcError && error.code === "refused";
  return isAbsent && !fileExists(PACEMAKERD_PID_FILE) && !isSbdClaimLeft();
}

/** Returns why the cluster does not vouch for this node; undefined if it does, or if nothing runs here. */
async function clusterProblem(host: ClientHost, nodeName: string): Promise<string | undefined> {
  try {
    return await problemOf(host, nodeName);
  } catch (error) {
    if (isUnmanaged(error)) return undefined;
    const isExpected =
      error instanceof IpcError || error instanceof CorosyncError || error instanceof ManagerError;
    if (isExpected) return `it does not answer: ${error.message}`;
    throw error;
  }
}

interface CheckRequest {
  readonly nodeName: string;
}

/** Serves these checks to the daemon. */
export async function serveCluster(host: ClientHost): Promise<void> {
  await serveRequests<CheckRequest, { readonly problem?: string }>(async ({ nodeName }) => {
    const problem = await clusterProblem(host, nodeName);
    return problem === undefined ? {} : { problem };
  });
}

/** Asks the cluster through a helper process, which runs only while it is needed. */
export class ClusterCheck {
  private helper: Helper<CheckRequest, { readonly problem?: string }> | undefined;

  constructor(private readonly nodeName: string) {}

  /** Returns why the cluster does not vouch for this node; undefined if it does. */
  async problem(): Promise<string | undefined> {
    this.helper ??= new Helper([...selfCommand(), "sbd", CLUSTER_HELPER]);
    try {
      return (await this.helper.ask({ nodeName: this.nodeName }, ANSWER_MS)).problem;
    } catch (error) {
      this.close();
      return messageOf(error);
    }
  }

  close(): void {
    this.helper?.close();
    this.helper = undefined;
  }
}
