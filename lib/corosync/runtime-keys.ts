/** Keys of the configuration map that reflect the current state, for tools to read: runtime.members.*, runtime.votequorum.*. */

import type { Millis } from "../base/core.ts";
import { BOOT_KEYS, bootText, type CmapValue, decodeCmapSync, parseBoot } from "../wire/cmap.ts";
import type { CorosyncOptions } from "./api.ts";
import type { Votequorum } from "./quorum/votequorum.ts";

/** A key and its new value. */
export type KeyChange = readonly [key: string, value: CmapValue];

const u32 = (value: number): CmapValue => ({ type: "u32", value });
const text = (value: string): CmapValue => ({ type: "string", value });

/** Maintains runtime.members.*, including how often each node has joined. */
export class MemberKeys {
  private readonly joins = new Map<number, number>();
  private readonly addressOf: (nodeId: number) => string | undefined;

  constructor(addressOf: (nodeId: number) => string | undefined) {
    this.addressOf = addressOf;
  }

  /** Returns the keys that a new ring changes. `left` may contain nodes that have already returned. */
  changed(
    members: readonly number[],
    joined: readonly number[],
    left: readonly number[],
  ): readonly KeyChange[] {
    const gone = left
      .filter((id) => !members.includes(id))
      .map((id): KeyChange => [`runtime.members.${id}.status`, text("left")]);
    return [...joined.flatMap((id) => this.joined(id)), ...gone];
  }

  private joined(id: number): readonly KeyChange[] {
    const count = (this.joins.get(id) ?? 0) + 1;
    this.joins.set(id, count);
    const path = `runtime.members.${id}`;
    const address = this.addressOf(id);
    return [
      ...(address === undefined
        ? []
        : [[`${path}.ip`, text(`r(0) ip(${address}) `)] satisfies KeyChange]),
      [`${path}.join_count`, u32(count)],
      [`${path}.status`, text("joined")],
      [`${path}.config_version`, { type: "u64", value: 0n }],
    ];
  }
}

/** Returns what this node says about its boot when the ring synchronises. */
export function ownBoot({ boot }: CorosyncOptions, now: Millis): string | undefined {
  return boot && bootText({ id: boot.id, uptimeMs: now - boot.at });
}

/** Returns the key for the boot that a node has stated in cmap's message, if it has. */
export function bootKeys(from: number, message: Uint8Array): readonly KeyChange[] {
  const boot = decodeCmapSync(message)?.boot ?? "";
  return parseBoot(boot) === undefined ? [] : [[`${BOOT_KEYS}${from}`, text(boot)]];
}

/** Returns the keys from which scripts read vote settings. */
export function voteKeys(counter: Votequorum): readonly KeyChange[] {
  const { settings, known, device, waitingForAll } = counter;
  const ids = known.map((voter) => voter.nodeId);
  const path = "runtime.votequorum";
  return [
    [`${path}.ev_barrier`, u32(settings.configuredVotes)],
    [`${path}.lowest_node_id`, u32(Math.min(...ids))],
    [`${path}.highest_node_id`, u32(Math.max(...ids))],
    [`${path}.atb_type`, u32(tieBreakerType(settings))],
    [`${path}.two_node`, { type: "u8", value: settings.twoNode ? 1 : 0 }],
    // `pcs quorum unblock` reads it.
    ...(settings.waitForAll
      ? [
          [
            `${path}.wait_for_all_status`,
            { type: "u8", value: waitingForAll ? 1 : 0 },
          ] satisfies KeyChange,
        ]
      : []),
    ...(settings.device === undefined
      ? []
      : ([
          [`${path}.qdevice_can_operate`, { type: "u8", value: 1 }],
          [`${path}.qdevice_master_wins`, { type: "u8", value: device.isMaster ? 1 : 0 }],
        ] satisfies readonly KeyChange[])),
  ];
}

/** Returns corosync's number for the tie breaker: 0 none, 1 lowest, 2 highest, 3 a list. */
function tieBreakerType({ autoTieBreaker, autoTieBreakerNode }: Votequorum["settings"]): number {
  if (!autoTieBreaker) return 0;
  if (autoTieBreakerNode === "lowest") return 1;
  return autoTieBreakerNode === "highest" ? 2 : 3;
}
