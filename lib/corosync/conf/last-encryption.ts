/**
 * Tells from corosync's state directory whether the ring last ran in clear text on this host. A file with a ring number shows that it has
 * run, and one of two marks that it was encrypted; daemon/corosync/encryption-record.ts writes them. corosync 1 and 2 put an address
 * into the name of their file, so theirs do not count.
 */
import { isIpv4 } from "../../base/ip-address.ts";
import type { CorosyncConfig } from "./config.ts";
import { derivedNodeId } from "./node-ids.ts";

export const RING_BYTES = 8;

/**
 * The mark for encryption by default is one more byte after the ring number. A release that would run the same corosync.conf in clear
 * text refuses such a file, and so cannot split the ring after a downgrade.
 */
export const MARKED_RING_BYTES: number = RING_BYTES + 1;

/** This empty file is the mark for encryption that corosync.conf asks for. It counts once that entry is deleted. */
export const ENCRYPTED_MARK = "encrypted";

/** Ids that come from whole addresses are at least this large. */
const LOWEST_AUTOMATIC_ID = 2 ** 24;

export interface StateFile {
  readonly name: string;
  readonly size: number;
  readonly mtimeMs: number;
}

/** The sample cluster of Debian's corosync leaves a ring number too, which says nothing about this file. */
const SAMPLE_ID = 1;

/** An automatic id need not be that of a present address: the host can have had another one. */
function canBeOwnId({ totem, nodes }: CorosyncConfig, id: number): boolean {
  const isShortened = totem.transport === "knet" || totem.clear_node_high_bit;
  const isAutomatic = isShortened ? id > SAMPLE_ID : id >= LOWEST_AUTOMATIC_ID;
  if (nodes.length === 0) return totem.nodeid === undefined ? isAutomatic : id === totem.nodeid;
  return nodes.some(({ nodeId, address }) => {
    if (nodeId !== undefined) return id === nodeId;
    if (id !== SAMPLE_ID) return isAutomatic;
    return isIpv4(address) ? id === derivedNodeId({ totem }, address) : isShortened;
  });
}

/** Returns true only for a file that encrypts by default. @param filesIn lists a folder */
export function ranInClearText(
  config: CorosyncConfig,
  filesIn: (folder: string) => readonly StateFile[],
): boolean {
  if (config.totem.encryption.byDefault === undefined) return false;
  const files = filesIn(config.system.state_dir);
  if (files.some(({ name }) => name === ENCRYPTED_MARK)) return false;
  const [latest] = files
    .filter(({ name }) => canBeOwnId(config, Number(/^ringid_(\d+)$/.exec(name)?.[1])))
    .sort((one, other) => other.mtimeMs - one.mtimeMs);
  return latest?.size === RING_BYTES;
}
