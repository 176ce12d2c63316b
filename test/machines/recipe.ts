/** Types the commands of a recipe in docs/, so that the page says what the scenes have seen work. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { check } from "../package/run.ts";
import { say } from "./guest.ts";
import type { Site } from "./site.ts";

/** Runs the blocks of a page. The first line of each says where. */
export async function followRecipe(site: Site, page: string): Promise<void> {
  const text = readFileSync(join(import.meta.dir, "../../docs", page), "utf8");
  const blocks = [...text.matchAll(/^```sh\n# on (both nodes|node1)\n(.*?)^```$/gms)];
  check(blocks.length > 0, `docs/${page} has no commands`);
  for (const [, where, script = ""] of blocks) {
    if (where === "node1")
      for (const line of script.trim().split("\n")) await site.node1.must(line);
    else await site.both(script);
  }
  say(`the commands of docs/${page} are typed`);
}
