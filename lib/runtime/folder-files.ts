/** Lists a folder that may be missing. */
import { readdirSync, statSync } from "node:fs";

/** Returns no files if the folder does not exist yet, or this user may not read it. */
export function filesIn(
  folder: string,
): readonly { readonly name: string; readonly size: number; readonly mtimeMs: number }[] {
  try {
    return readdirSync(folder).flatMap((name) => {
      const found = statSync(`${folder}/${name}`, { throwIfNoEntry: false });
      return found === undefined ? [] : { name, size: found.size, mtimeMs: found.mtimeMs };
    });
  } catch {
    return [];
  }
}
