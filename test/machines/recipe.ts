/** Types the commands of a recipe in docs/recipes.md, so that the page says what the scenes have seen work. */

import { blocksOf, sectionOf } from "../e2e/manual.ts";
import { check } from "../package/run.ts";
import { type Guest, say } from "./guest.ts";
import type { Site } from "./site.ts";

/** Runs the blocks of a text. The first line of each says where. */
async function typeBlocks(site: Site, text: string): Promise<void> {
  const blocks = blocksOf(text).filter(
    ({ place, mark }) => place !== undefined && mark?.how !== "not run",
  );
  check(blocks.length > 0, "the page has no commands");
  for (const { place: where = "", text: script } of blocks) {
    const guests =
      where === "both nodes" ? site.nodes : site.guests.filter(({ name }) => name === where);
    check(guests.length > 0, `unknown place: ${where}`);
    // Each command has its own deadline, and its own place in the log.
    const isDivisible = guests.length === 1 && !script.includes("<<");
    for (const part of isDivisible ? script.trim().split("\n") : [script])
      await Promise.all(guests.map((guest) => guest.must(part)));
  }
}

/** Throws an error if `quorate check standby` warns of anything. */
async function checkStandbys(asked: Guest): Promise<void> {
  await asked.until("everything runs", "[[ $(crm_mon -1r || echo Stopped) != *Stopped* ]]");
  await asked.must("crm_resource --wait --timeout 800s; quorate check standby --quiet");
  say("each standby is ready");
}

/** @param translate replaces what the reader has to replace */
export async function followRecipe(
  site: Site,
  title: string,
  translate = (text: string): string => text,
): Promise<void> {
  await typeBlocks(site, translate(sectionOf("recipes", title)));
  say(`the commands of "${title}" are typed`);
  await checkStandbys(site.node1);
}
