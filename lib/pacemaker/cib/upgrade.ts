/**
 * Upgrades a CIB to a newer schema in steps, without changing its meaning (RULES.md "Schemas"). A step changes only what the
 * next schema no longer has.
 */

import { isRejection, type Rejection, reject } from "../../base/error.ts";
import { attr, withAttr, type XmlElement } from "../../base/xml/node.ts";
import { type CibDoc, cibDoc } from "./document.ts";
import { NEWEST_SCHEMA, schemaName, schemaOf, unknownSchemaText } from "./schema.ts";
import { stepFrom0 } from "./upgrade-0.ts";
import { stepFrom1 } from "./upgrade-1.ts";
import { stepFrom2 } from "./upgrade-2.ts";
import { stepFrom3, storedStepFrom3 } from "./upgrade-3.ts";
import { repaired } from "./upgrade-repairs.ts";
import type { UpgradeStep } from "./upgrade-tree.ts";

/** An upgraded document, and what users should know about the upgrade. */
export interface Upgraded {
  readonly root: XmlElement;
  /** One line for each thing that was dropped, with its id. */
  readonly notes: readonly { readonly id: string; readonly text: string }[];
}

/** The last schema before a step, and the step. */
type Steps = readonly (readonly [number, UpgradeStep])[];

const earlySteps: Steps = [
  [6, stepFrom0],
  [103, stepFrom1],
  [210, stepFrom2],
];

/**
 * Upgrades to the schema with the number `target`, by default the newest, and sets validate-with. Documents that already
 * have that schema or a newer one, or name none, are returned unchanged.
 */
export function upgradeRoot(
  root: XmlElement,
  target: number = NEWEST_SCHEMA,
): Upgraded | Rejection {
  return upgradeBy([...earlySteps, [310, stepFrom3]], root, target);
}

/** Upgrades a CIB that is to be stored. Unlike a copy for plans, it loses the dropped classes. */
export function upgradeStored(root: XmlElement): Upgraded | Rejection {
  return upgradeBy([...earlySteps, [310, storedStepFrom3]], root, NEWEST_SCHEMA);
}

function upgradeBy(steps: Steps, root: XmlElement, target: number): Upgraded | Rejection {
  const claimed = attr(root, "validate-with");
  const schema = schemaOf(claimed);
  if (schema === "none" || claimed === undefined) return { root, notes: [] };
  if (schema === undefined) {
    return reject("schema", unknownSchemaText(claimed));
  }
  if (schema >= target) return { root, notes: [] };
  const notes: Upgraded["notes"][number][] = [];
  let result = root;
  for (const [last, step] of steps) {
    if (schema <= last && last < target)
      result = step(result, (id, text) => notes.push({ id, text }));
  }
  if (target === NEWEST_SCHEMA && result !== root) result = repaired(result);
  return { root: withAttr(result, "validate-with", schemaName(target)), notes };
}

/** Returns a CIB in the newest schema, or unchanged if it cannot be upgraded. */
export function upgradedIfPossible(doc: CibDoc): CibDoc {
  const upgraded = upgradeRoot(doc.root);
  return isRejection(upgraded) ? doc : cibDoc(upgraded.root);
}
