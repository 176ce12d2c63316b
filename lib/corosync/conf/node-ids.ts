/** The ids of nodes for which corosync.conf gives none. */
import type { CorosyncConfig } from "./config.ts";

/** Returns an IPv4 address as a 32-bit number, which is the node id if none is configured. */
export function automaticNodeId(address: string, clearHighBit: boolean): number {
  const id = address.split(".").reduce((number, part) => number * 256 + Number(part), 0);
  return clearHighBit ? id % 0x80000000 : id;
}

/** knet has 16 bits for a node id. */
const KNET_IDS = 0x10000;

/** Returns the id of a listed node that has no `nodeid`. */
export function derivedNodeId({ totem }: Pick<CorosyncConfig, "totem">, address: string): number {
  const id = automaticNodeId(address, totem.clear_node_high_bit);
  return totem.transport === "knet" ? id % KNET_IDS : id;
}

/** Returns the address from which an automatic node id was derived. */
export function addressOfAutomaticId(nodeId: number): string {
  return [24, 16, 8, 0].map((shift) => (nodeId >>> shift) & 0xff).join(".");
}
