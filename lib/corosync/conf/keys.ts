/** corosync.conf as keys of the configuration map: totem.token, nodelist.node.0.ring0_addr, … */
import { table } from "../../base/table.ts";
import type { CorosyncConfig } from "./config.ts";
import { type EntryRule, valuesOf } from "./entry.ts";
import { interfaceEntries, rootRule, type SectionRule } from "./schema.ts";
import type { ConfNode } from "./tree.ts";

/** A key with its value and its type in the map. */
export interface ConfKey {
  readonly key: string;
  readonly type: EntryRule["type"];
  readonly value: string;
}

/**
 * Not an entry of the file. While a shutdown takes long, the manager stores here what it is waiting for; the log and
 * the terminal show it.
 */
export const SHUTDOWN_WAITS_KEY = "pacemaker.shutdown_waits_for";

/** Set if the file has votequorum but no nodelist, as files of corosync 2 can. The other keys are like those for a file of corosync 1. */
export const UNLISTED_QUORUM_KEY = "runtime.votequorum.without_nodelist";

/** Returns the path of a section; repeated sections include their number or name. */
function sectionPath(path: string, name: string, index: number, children: readonly ConfNode[]) {
  const full = path === "" ? name : `${path}.${name}`;
  if (full === "nodelist.node") return `${full}.${index}`;
  if (full === "totem.interface") {
    const { ringnumber, linknumber } = valuesOf(interfaceEntries, children);
    return `${full}.${ringnumber ?? linknumber ?? 0}`;
  }
  if (full === "logging.logger_subsys") {
    const subsystem = children.find((c) => c.kind === "entry" && c.key === "subsys");
    return `${full}.${subsystem?.kind === "entry" ? subsystem.value : index}`;
  }
  return full;
}

function collect(
  children: readonly ConfNode[],
  rule: SectionRule | undefined,
  path: string,
  found: Map<string, ConfKey>,
): void {
  const counts = new Map<string, number>();
  for (const child of children) {
    if (child.kind === "entry") {
      const key = path === "" ? child.key : `${path}.${child.key}`;
      const type = table(rule?.entries ?? {})[child.key]?.type ?? "string";
      found.set(key, { key, type, value: child.value });
    } else if (child.kind === "section") {
      const index = counts.get(child.name) ?? 0;
      counts.set(child.name, index + 1);
      const inner = table(rule?.sections ?? {})[child.name];
      collect(child.children, inner, sectionPath(path, child.name, index, child.children), found);
    }
  }
}

/** Returns every entry of the file as a key, except for `uidgid`, which becomes permissions instead. */
export function configKeys(config: CorosyncConfig): readonly ConfKey[] {
  const found = new Map<string, ConfKey>();
  const shown = config.children.filter((c) => c.kind !== "section" || c.name !== "uidgid");
  collect(shown, rootRule, "", found);
  return [...found.values()];
}
