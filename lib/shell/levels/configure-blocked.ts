/** Decides whether lines of a script block the commit of its working copy (lib/crm/SHELL.md "Command line, scripts and exit codes"). */

import { attr, idOf, type XmlElement } from "../../base/xml/node.ts";
import type { Reviewed } from "../../control/change/review.ts";
import { TOPOLOGY_ID } from "../../crm/language/fencing.ts";
import { collectIds } from "../../crm/language/ids.ts";
import type { ObjectMessage } from "../../crm/message.ts";
import { configurationOf, findObject } from "../../crm/objects.ts";
import type { WorkingCopy } from "../../crm/working-copy.ts";
import { sectionOf } from "../../pacemaker/cib/document.ts";
import type { ScriptLine } from "./failed-lines.ts";
import type { Shell } from "./shell.ts";

/** Returns an error for each new member of a tag that does not exist. A tag may precede its members, so only the commit can tell. */
function missingInTags({ base, root }: WorkingCopy): readonly ObjectMessage[] {
  const tags = sectionOf(root, "tags");
  if (tags === undefined || tags === sectionOf(base.root, "tags")) return [];
  const ids = collectIds(configurationOf(root));
  return tags.children.flatMap((tag) => {
    const object = idOf(tag);
    const before = findObject(base.root, object)?.element.children.map(idOf) ?? [];
    const members = tag.children.filter(({ name }) => name === "obj_ref").map(idOf);
    // The words of a comment are stored as members too.
    const comment = members.findIndex((id) => id.startsWith("#"));
    return members
      .slice(0, comment < 0 ? undefined : comment)
      .filter((id) => !ids.has(id) && !findObject(root, id) && !before.includes(id))
      .map((id) => ({ level: "error", text: `${object}: object ${id} does not exist`, object }));
  });
}

/** The same for the devices of fencing levels. A node whose level has a missing one cannot be fenced. */
function missingInLevels({ base, root }: WorkingCopy): readonly ObjectMessage[] {
  const devicesIn = (tree: XmlElement): Set<string> =>
    new Set(
      sectionOf(tree, "fencing-topology")?.children.flatMap(
        (level) => attr(level, "devices")?.split(",") ?? [],
      ),
    );
  // The fencer has the device "watchdog" without a resource.
  return [...devicesIn(root).difference(devicesIn(base.root))]
    .filter((id) => id !== "watchdog" && findObject(root, id) === undefined)
    .map((id) => ({
      level: "error",
      text: `${TOPOLOGY_ID}: resource ${id} does not exist`,
      object: TOPOLOGY_ID,
    }));
}

/** Returns the lines that block the commit, after reporting the errors that were not reported with their lines. */
export function blockingLines(shell: Shell, copy: WorkingCopy): readonly ScriptLine[] {
  if (shell.prompts) return [];
  const { blockingCopy, definitions } = shell.failedLines;
  const missing = [...missingInTags(copy), ...missingInLevels(copy)];
  shell.report(missing);
  return [...blockingCopy, ...missing.map(({ object = "" }) => definitions.get(object))];
}

/** Returns the lines that define the objects in which the checks have found errors. */
export function linesWithErrors({ failedLines }: Shell, { findings }: Reviewed): readonly number[] {
  return findings.flatMap(({ level, object = "" }) =>
    level === "error" ? (failedLines.definitions.get(object) ?? []) : [],
  );
}
