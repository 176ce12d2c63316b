/** The folder with what only root can read: the key of the page's certificate, and the hashes of tokens. */
import { dirname } from "node:path";
import { CrmError, isRejection } from "../../../base/error.ts";
import { Exit } from "../../../base/exit.ts";
import { makeFolder, readWhole, writeDurably } from "../../../runtime/disk.ts";

const FOLDER = "/etc/quorate";
const MOST_BYTES = 1024 * 1024;

export const settingsPath = (name: string) => `${FOLDER}/${name}`;

/** Returns the text of a file; undefined if it does not exist. @throws CrmError */
export function readSettings(path: string): string | undefined {
  const bytes = readWhole(path, MOST_BYTES);
  if (isRejection(bytes)) throw new CrmError(bytes.text, Exit.noInput);
  return bytes && Buffer.from(bytes).toString();
}

/** Writes a file that only root can read. @throws CrmError */
export function writeSettings(path: string, text: string): void {
  try {
    makeFolder(dirname(path), 0o700);
  } catch {
    // The reason is the same for the file.
  }
  const failed = writeDurably(path, Buffer.from(text));
  if (failed !== undefined) throw new CrmError(failed.text, Exit.cannotCreate);
}
