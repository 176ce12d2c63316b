/** Up to 0.4.0, the features were directly in lib/. Tests of releases meet both layouts. */
import { existsSync, readdirSync, symlinkSync } from "node:fs";
import { join } from "node:path";

/** Returns where a tree has a source file or folder, such as "adopt" or "pacemaker/cib". */
export function sourceIn(tree: string, path: string): string {
  const feature = join(tree, "lib/features", path);
  return existsSync(feature) ? feature : join(tree, "lib", path);
}

/** Links the features of a tree to their former places, from which older tests import them. */
export function linkFormerPlaces(tree: string): void {
  for (const name of readdirSync(join(tree, "lib/features"))) {
    symlinkSync(join("features", name), join(tree, "lib", name));
  }
}
