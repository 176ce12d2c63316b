/**
 * A change of corosync.conf or of the ring's key that all nodes make together (lib/join/CHANGES.md): what each node notes on its
 * disk until it is done, and what it answers when it is asked how far it is.
 */
import { formatOfJson, whyNewerFile } from "../base/formats.ts";
import { limits } from "../base/limits.ts";

export interface RingChange {
  readonly id: string;
  /** The command that began it, for people. */
  readonly what: string;
  /** The names of the nodes that take part. */
  readonly nodes: readonly string[];
  /** corosync.conf; both are the same if only the key changes. */
  readonly before: string;
  readonly after: string;
  /** The fingerprint of the new key. */
  readonly key?: string;
  /** The node that must have stopped first. */
  readonly removes?: string;
  /** The node that must come online afterwards, or else the change is taken back. */
  readonly adds?: string;
  /** The quorum device must vote afterwards, or else the change is taken back. */
  readonly awaitsVote?: boolean;
}

/** Fingerprints of the keys of a node; undefined for one that it does not have. */
export interface KeyFacts {
  readonly onDisk?: string | undefined;
  /** The next key, on disk. */
  readonly staged?: string | undefined;
  /** Undefined also if corosync does not tell, as the original and 0.1.0. */
  readonly inUse?: string | undefined;
  /** The next key, as corosync has loaded it. */
  readonly held?: string | undefined;
}

export interface ChangeState {
  readonly pending?: RingChange | undefined;
  /** corosync.conf on disk. */
  readonly text: string;
  /** Since when that file is unchanged. */
  readonly ageMs: number;
  /** corosync uses the nodes and the rules for quorum in that file. */
  readonly isInUse: boolean;
  readonly keys: KeyFacts;
}

/** Names below `stats.` in corosync's map. */
export const KEY_IN_USE = "quorate.key_in_use";
export const KEY_HELD = "quorate.key_held";
/** How long a node that has changed to a new key still accepts the old one. */
export const OLD_KEY_SECONDS = 30;

/** A note has two files in it, with their line breaks escaped. */
export const CHANGE_NOTE_BYTES = 5 * limits.configurationBytes;

export const pendingChangePath = (confFile: string): string => `${confFile}.change`;
export const stagedKeyPath = (keyFile: string): string => `${keyFile}.next`;

/** Returns a name for a key that tells nothing about it. */
export function keyFingerprint(key: Uint8Array): string {
  const hasher = new Bun.CryptoHasher("sha256").update("fingerprint of a ring's key");
  return hasher.update(key).digest("hex").slice(0, 32);
}

/** Indentation and empty lines do not count. */
export function isSameConf(one: string, other: string): boolean {
  const content = (text: string): string => text.replace(/^\s+|\s+$/gm, "");
  return content(one) === content(other);
}

/** Returns whether a node has the new file, or uses the new key. */
export function hasBegun({ key, after }: RingChange, { text, keys }: ChangeState): boolean {
  return key === undefined ? isSameConf(text, after) : [keys.onDisk, keys.inUse].includes(key);
}

type Fields = Readonly<Record<string, unknown>>;
const fieldsOf = (value: unknown): Fields =>
  typeof value === "object" && value !== null ? (value as Fields) : {};
const isText = (value: unknown): value is string => typeof value === "string";
/** Such texts are shown on terminals. */
const isLine = (value: unknown): boolean => isText(value) && /^\P{Cc}{1,1024}$/u.test(value);
const areLinesOrAbsent = (...values: readonly unknown[]): boolean =>
  values.every((value) => value === undefined || isLine(value));

export function isRingChange(value: unknown): value is RingChange {
  const { id, what, nodes, before, after, key, removes, adds } = fieldsOf(value);
  return (
    Array.isArray(nodes) &&
    nodes.length > 0 &&
    [id, what, ...nodes].every(isLine) &&
    isText(before) &&
    isText(after) &&
    areLinesOrAbsent(key, removes, adds)
  );
}

export function areKeyFacts(value: unknown): value is KeyFacts {
  const { onDisk, staged, inUse, held } = fieldsOf(value);
  return value === fieldsOf(value) && areLinesOrAbsent(onDisk, staged, inUse, held);
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** Returns the change in a note, or why it cannot be read. */
export function readRingChange(text: string, path: string): RingChange | string {
  const value = parsed(text);
  const newer = whyNewerFile("ringChange", formatOfJson(value), path);
  return newer ?? (isRingChange(value) ? value : `${path} is damaged; move it away`);
}

/** Returns undefined for anything that is not such an answer. */
export function readChangeState(answer: string): ChangeState | undefined {
  const value = parsed(answer);
  const { pending, text, ageMs, isInUse, keys } = fieldsOf(value);
  const isWhole =
    (pending === undefined || isRingChange(pending)) &&
    isText(text) &&
    Number.isFinite(ageMs) &&
    typeof isInUse === "boolean" &&
    areKeyFacts(keys);
  return isWhole ? (value as ChangeState) : undefined;
}
