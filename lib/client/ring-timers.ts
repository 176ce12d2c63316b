/** Asks corosync for the timers in effect; a reload can change them. */
import type { CutOffTimers } from "../base/address-times.ts";
import type { CmapClient } from "./cmap.ts";

const DEFAULT_JOIN_MS = 50;

/** @param defaultTokenMs for a corosync that does not say; the others then follow from it */
export async function readRingTimers(
  cmap: CmapClient,
  defaultTokenMs: number,
): Promise<CutOffTimers & { readonly consensusMs: number }> {
  const read = (name: string): Promise<number | undefined> =>
    cmap.getNumber(`runtime.config.totem.${name}`);
  const tokenMs = (await read("token")) ?? defaultTokenMs;
  return {
    tokenMs,
    consensusMs: (await read("consensus")) ?? 1.2 * tokenMs,
    holdMs: (await read("hold")) ?? Math.ceil(tokenMs / 5),
    joinMs: (await read("join")) ?? DEFAULT_JOIN_MS,
  };
}
