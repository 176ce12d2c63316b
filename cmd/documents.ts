/** The man pages and completions of all tools, for `quorate install`. It loads every tool, so it is imported only there. */

import { VERSION, VERSION_DATE } from "../lib/base/version.ts";
import { levels } from "../lib/crm/levels/levels.ts";
import { completionFiles } from "../lib/manual/completion.ts";
import { manualFiles } from "../lib/manual/files.ts";
import { groupTitles, listedTools, toolbox } from "./applets.ts";

/** Returns the text of each file by its path below PREFIX/share. */
export async function documents(): Promise<Readonly<Record<string, string>>> {
  const tools = await Promise.all(
    (await listedTools()).map(async ({ name, group, summary, load }) => {
      return { name, group, summary, tool: (await load()).default };
    }),
  );
  const release = { version: VERSION, date: VERSION_DATE };
  return {
    ...manualFiles({ tools, titles: groupTitles, levels, release }),
    ...completionFiles(["quorate", ...toolbox.linked]),
  };
}
