/** Files whose existence is what counts. */
import { existsSync, symlinkSync, writeFileSync } from "node:fs";
import { isLackOfDescriptors } from "./disk-error.ts";

/** @param text is left out if no file can be opened */
export function makeMark(path: string, text = ""): void {
  try {
    writeFileSync(path, text);
  } catch (error) {
    if (!isLackOfDescriptors(error)) throw error;
    // A link is made without a descriptor.
    if (!existsSync(path)) symlinkSync("/dev/null", path);
  }
}
