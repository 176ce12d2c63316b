/** Looks up `migration-threshold` in the present configuration, as plans do not tell an executor. */
import { INFINITY } from "../../../base/score.ts";
import type { XmlElement } from "../../../base/xml/node.ts";
import { type CibDoc, sectionOf } from "../../cib/document.ts";
import { leavesOf, withoutInstance } from "../../status/tree.ts";
import { configuredStatus } from "./unmanaged.ts";

const byConfiguration = new WeakMap<XmlElement, ReadonlySet<string>>();

function read(doc: CibDoc, now: number): ReadonlySet<string> {
  const limited = configuredStatus(doc, now)
    .resources.flatMap(leavesOf)
    .filter(({ migrationThreshold }) => migrationThreshold > 0 && migrationThreshold < INFINITY);
  return new Set(limited.map(({ config }) => config.id));
}

/** Returns whether enough failures ban a resource from its node. `now`: epoch seconds. */
export function hasMigrationThreshold(resource: string, doc: CibDoc, now: number): boolean {
  const configuration = sectionOf(doc.root, "configuration") ?? doc.root;
  const ids = byConfiguration.get(configuration) ?? read(doc, now);
  byConfiguration.set(configuration, ids);
  return ids.has(withoutInstance(resource));
}
