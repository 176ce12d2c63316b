/** Reads the note of a change of the ring (lib/wire/ring-change.ts), which both daemons need. */
import { decodeText } from "../base/text-bytes.ts";
import {
  CHANGE_NOTE_BYTES,
  pendingChangePath,
  type RingChange,
  readRingChange,
} from "../wire/ring-change.ts";
import { readWhole } from "./disk.ts";

/** Returns the change that this node has not finished, or why its note cannot be read; undefined if there is none. */
export function readChangeNote(confFile: string): RingChange | string | undefined {
  const path = pendingChangePath(confFile);
  const data = readWhole(path, CHANGE_NOTE_BYTES);
  return data instanceof Uint8Array ? readRingChange(decodeText(data), path) : data?.text;
}
