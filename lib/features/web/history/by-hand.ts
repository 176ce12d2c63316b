/** What somebody did to the configuration, in a few words: "bela put server8 into standby". */

import { listText } from "../../../base/list-text.ts";
import { isTrue } from "../../../base/truth.ts";
import { attr, childrenOf } from "../../../base/xml/node.ts";
import {
  changesInWords,
  constraintsIn,
  type NodeNaming,
  pairsIn,
  withNewServices,
} from "../../../pacemaker/history/changes.ts";
import type { ConfigurationEntry, HistoryEntry } from "../../../pacemaker/history/record.ts";
import { parseRecorded } from "../../../pacemaker/history/versions.ts";

/** Returns whether an entry is a change by a person or a program, not by the cluster, and no copy of another node's. */
export function isByHand(entry: HistoryEntry): entry is ConfigurationEntry {
  const isChange = entry.kind === "configuration" && entry.takenFrom === undefined;
  return isChange && entry.client !== "crmd" && entry.patch !== undefined;
}

/** A node was put into standby or maintenance, or taken out of it. */
export interface NodeSetting {
  readonly node: string;
  readonly setting: "standby" | "maintenance";
  readonly isOn: boolean;
}

/** Returns what a change does to the settings of nodes. */
export function nodeSettings(
  { patch = "" }: ConfigurationEntry,
  nodeName: NodeNaming,
): readonly NodeSetting[] {
  // Most changes have nothing to do with nodes, and parsing takes time.
  if (!/standby|maintenance/.test(patch) || !patch.includes("/node")) return [];
  const root = parseRecorded(patch);
  const changes = root === undefined ? [] : childrenOf(root, "change");
  return changes.flatMap((change) => {
    const path = attr(change, "path") ?? "";
    const id = /\/nodes\/node\[@id='([^']*)'\]/.exec(path)?.[1];
    if (id === undefined) return [];
    const node = nodeName(id);
    if (attr(change, "operation") === "delete") {
      const setting = /nvpair\[@id='[^']*(standby|maintenance)'\]$/.exec(path)?.[1];
      return setting === "standby" || setting === "maintenance"
        ? [{ node, setting, isOn: false }]
        : [];
    }
    return pairsIn(change).flatMap((pair) => {
      const setting = attr(pair, "name");
      if (setting !== "standby" && setting !== "maintenance") return [];
      return [{ node, setting, isOn: isTrue(attr(pair, "value")) }];
    });
  });
}

const settingTexts = {
  standby: ["brought % back from standby", "put % into standby"],
  maintenance: ["ended the maintenance of %", "began the maintenance of %"],
} as const;

/** Changes that have a word of their own. */
const plainWords: readonly (readonly [RegExp, string])[] = [
  [/^cli-prefer-(.+) added$/, "moved $1"],
  [/^cli-prefer-(.+) removed$/, "cleared the move of $1"],
  [/^cli-ban-(.+)-on-(.+) added$/, "banned $1 from $2"],
  [/^cli-ban-(.+)-on-(.+) removed$/, "cleared the ban of $1 on $2"],
  [/^(\S+): target-role=Stopped\b.*$/, "stopped $1"],
  [/^(\S+): target-role=Started\b.*$/, "started $1"],
  [/^((?:node |service )?[^\s:]+) (added|removed)(?: with .+)?$/, "$2 $1"],
  [/^(.+)$/, "changed $1"],
];

function plainWord(change: string): string {
  const found = plainWords.find(([pattern]) => pattern.test(change));
  return found === undefined ? change : change.replace(found[0], found[1]);
}

/** Without its kind, the id of a constraint would be taken for a resource. */
function withKind(deed: string, constraints: ReadonlySet<string>): string {
  return deed.replace(/(?<=^(?:added|removed|changed) )[^\s:]+/, (id) =>
    constraints.has(id) ? `constraint ${id}` : id,
  );
}

const MOST_NAMED = 2;

/** Returns each thing that a change did, without who did it. */
export function deedsOf(entry: ConfigurationEntry, nodeName: NodeNaming): readonly string[] {
  const patch = parseRecorded(entry.patch);
  if (patch === undefined) return [];
  const [settings, changes] = [nodeSettings(entry, nodeName), changesInWords(patch, nodeName)];
  if (settings.length < changes.length) {
    const constraints = new Set(constraintsIn(patch));
    return withNewServices(patch, changes).map((change) =>
      withKind(plainWord(change), constraints),
    );
  }
  return settings.map(({ node, setting, isOn }) =>
    settingTexts[setting][isOn ? 1 : 0].replace("%", node),
  );
}

/** Returns what a change did in one phrase. */
export function deedText(entry: ConfigurationEntry, nodeName: NodeNaming): string {
  const deeds = deedsOf(entry, nodeName);
  return deeds.length === 0
    ? "changed the order or the layout of the configuration"
    : listText(deeds, MOST_NAMED);
}
