/**
 * Tells from corosync's state directory whether the ring last ran in clear text on this host. A file with a ring number shows that it has
 * run, and one of two marks that it was encrypted; daemon/corosync/encryption-record.ts writes them. corosync 1 and 2 put an address
 * into the name of their file, so theirs do not count.
 */
import type { CorosyncConfig } from "./config.ts";

export const RING_BYTES = 8;

/**
 * The mark for encryption by default is one more byte after the ring number. A release that would run the same corosync.conf in clear
 * text refuses such a file, and so cannot split the ring after a downgrade.
 */
export const MARKED_RING_BYTES: number = RING_BYTES + 1;

/** This empty file is the mark for encryption that corosync.conf asks for. It counts once that entry is deleted. */
export const ENCRYPTED_MARK = "encrypted";

/** Ids that come from addresses are at least this large. */
const LOWEST_AUTOMATIC_ID = 2 ** 24;

export interface StateFile {
  readonly name: string;
  readonly size: number;
  readonly mtimeMs: number;
}

/** The sample cluster of Debian's corosync leaves a ring number too, which says nothing about this file. */
function canBeOwnId({ totem, nodes }: CorosyncConfig, id: number): boolean {
  const given = [totem.nodeid, ...nodes.map(({ nodeId }) => nodeId)].flatMap((one) => one ?? []);
  return given.length > 0 ? given.includes(id) : id >= LOWEST_AUTOMATIC_ID;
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
