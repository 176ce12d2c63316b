/** What the head of a column says about its node. */

import { ageText } from "./ages.ts";
import type { NodeRow } from "./now/snapshot-schema.ts";

/** Returns how a node is, and for how long if that is not usual: "controller", "fenced, off for 42 s". */
export function nodeText({ condition, isController, since }: NodeRow, now: number): string {
  if (condition === "online") return isController ? "controller" : "online";
  const age = since === undefined ? "" : ` for ${ageText(now - since)}`;
  const role = isController ? ", controller" : "";
  switch (condition) {
    case "off":
      return `fenced, off${age}`;
    case "joining":
    case "leaving":
      return condition;
    default:
      return condition + age + role;
  }
}
