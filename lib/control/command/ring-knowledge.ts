/** Asks corosync for what predictions need besides the CIB: votes, and how quickly the ring notices a lost node. */

import type { Millis } from "../../base/core.ts";
import type { Session } from "../../cli/tool.ts";
import { type CmapClient, connectCmap } from "../../client/cmap.ts";
import { readRingTimers } from "../../client/ring-timers.ts";
import { connectVotequorum } from "../../client/votequorum.ts";
import { type DeviceConfig, heartbeatOf } from "../../corosync/conf/device.ts";
import type { LossTimers } from "../../corosync/failover.ts";
import type { ChosenNode } from "../../corosync/quorum/tally.ts";
import type { NodeState } from "../../pacemaker/status/state.ts";
import { readDeviceKeys } from "../../qdevice/client/settings.ts";
import { VotequorumFlag, type VotequorumInfo } from "../../wire/ipc/services-votequorum.ts";
import { IpcError } from "../../wire/ipc/transport.ts";
import type { DeviceFacts, VoteFacts } from "../forecast/votes.ts";

/** corosync's default, for the case that it does not say. */
const DEFAULT_TOKEN_MS = 1000;
export const MEMBER_STATE = 1;

/** Returns what votequorum says about each node, by node id. The legacy plugin does not offer it. */
async function infosOf(
  session: Session,
  ids: readonly number[],
): Promise<ReadonlyMap<number, VotequorumInfo>> {
  try {
    const client = await connectVotequorum(session.ipc);
    try {
      const infos = new Map<number, VotequorumInfo>();
      for (const id of ids) {
        const info = await client.info(id);
        if (info !== undefined) infos.set(id, info);
      }
      return infos;
    } finally {
      client.close();
    }
  } catch (error) {
    if (error instanceof IpcError && error.code === "refused") return new Map();
    throw error;
  }
}

async function tieBreaker(cmap: CmapClient): Promise<ChosenNode> {
  const text = (await cmap.getString("quorum.auto_tie_breaker_node")) ?? "lowest";
  return text === "lowest" || text === "highest" ? text : text.split(/\s+/).map(Number);
}

/** Returns the server and the algorithm of the quorum device; undefined if there is none. */
export async function configuredDevice(cmap: CmapClient): Promise<DeviceConfig | undefined> {
  const entries = new Map<string, string>();
  for (const key of [
    "model",
    "net.host",
    "net.port",
    "net.algorithm",
    "net.tie_breaker",
    "timeout",
  ]) {
    const name = `quorum.device.${key}`;
    const value = (await cmap.get(name))?.value;
    if (value !== undefined) entries.set(name, String(value));
    else if (key === "model") return undefined;
  }
  return readDeviceKeys(entries);
}

/** Returns the quorum device, if it votes for this node now. */
async function deviceOf(
  cmap: CmapClient,
  info: VotequorumInfo | undefined,
): Promise<{ readonly facts: DeviceFacts; readonly heartbeatMs: Millis } | undefined> {
  if (((info?.flags ?? 0) & VotequorumFlag.deviceCastsVote) === 0) return undefined;
  const device = await configuredDevice(cmap);
  if (info === undefined || device === undefined) return undefined;
  const { algorithm, tieBreaker } = device;
  return {
    facts: { votes: info.deviceVotes, algorithm, tieBreaker },
    heartbeatMs: heartbeatOf(device),
  };
}

export interface RingKnowledge {
  readonly votes: VoteFacts;
  readonly timers: LossTimers;
  /** The nodes on the ring, also those that only vote. */
  readonly members: readonly string[];
}

/** Returns what corosync knows. Nodes without a number, as with the legacy plugin, have one vote each. */
export async function ringKnowledge(
  session: Session,
  nodes: readonly NodeState[],
): Promise<RingKnowledge> {
  const ids = nodes.map(({ id }, i) => (/^\d+$/.test(id) ? Number(id) : i + 1));
  const infos = await infosOf(session, ids);
  const cmap = await connectCmap(session.ipc);
  try {
    const [first] = infos.values();
    const flags = first?.flags ?? 0;
    const isBroken = (flags & VotequorumFlag.autoTieBreaker) !== 0;
    const entries = nodes.map(({ name }, i) => {
      const id = ids[i] ?? 0;
      return [name, { id, votes: infos.get(id)?.votes ?? 1 }] as const;
    });
    const timers = await readRingTimers(cmap, DEFAULT_TOKEN_MS);
    const device = await deviceOf(cmap, first);
    const isMember = (node: NodeState, i: number): boolean =>
      node.online || infos.get(ids[i] ?? 0)?.state === MEMBER_STATE;
    return {
      members: nodes.filter(isMember).map(({ name }) => name),
      votes: {
        nodes: new Map(entries),
        expected: first?.highestExpected ?? nodes.length,
        isTwoNode: (flags & VotequorumFlag.twoNode) !== 0,
        isLastManStanding: (flags & VotequorumFlag.lastManStanding) !== 0,
        tieBreaker: isBroken ? await tieBreaker(cmap) : undefined,
        device: device?.facts,
      },
      timers: { ...timers, heartbeatMs: device?.heartbeatMs },
    };
  } finally {
    cmap.close();
  }
}
