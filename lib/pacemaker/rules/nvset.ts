/** Name/value sets: which value of which block applies (RULES.md "Which value counts"). */
import { parseScore } from "../../base/score.ts";
import { resolveRef } from "../../base/xml/index.ts";
import { attr, child, idOf, type XmlElement } from "../../base/xml/node.ts";
import { earliest, evaluateRule, type RuleContext } from "./rule.ts";

/** The block of cluster properties that always comes first. */
const BOOTSTRAP_OPTIONS = "cib-bootstrap-options";

/** A value that removes the one collected before, and is not stored itself. */
const DEFAULT_VALUE = "#default";

/**
 * Returns the blocks in the order in which they are read: the bootstrap block, then by descending score; among equal
 * scores, the last one in the document first. References (id-ref) are resolved, and dropped if they lead nowhere.
 */
export function sortedBlocks(
  blocks: readonly XmlElement[],
  document: XmlElement | undefined,
): readonly XmlElement[] {
  const [only] = blocks;
  if (blocks.length === 1 && only !== undefined) {
    const block = document === undefined ? only : resolveRef(document, only);
    return block === undefined ? [] : [block];
  }
  const entries: { readonly block: XmlElement; readonly rank: number; readonly at: number }[] = [];
  blocks.forEach((given, at) => {
    const block = document === undefined ? given : resolveRef(document, given);
    if (block === undefined) return;
    const first = block.name === "cluster_property_set" && idOf(block) === BOOTSTRAP_OPTIONS;
    const rank = first ? Infinity : (parseScore(attr(block, "score") ?? "0") ?? 0);
    entries.push({ block, rank, at });
  });
  if (entries.length > 1) entries.sort((a, b) => compareRanks(b.rank, a.rank) || b.at - a.at);
  return entries.map((entry) => entry.block);
}

/** Compares ranks without subtracting Infinity from itself, which is not a number. */
function compareRanks(a: number, b: number): number {
  return a === b ? 0 : a - b;
}

/**
 * Adds the values of the blocks to `into`, without overwriting what is already there.
 * @returns epoch seconds at which the result may change, or undefined
 */
export function unpackBlocks(
  blocks: readonly XmlElement[],
  context: RuleContext,
  into: Map<string, string>,
): number | undefined {
  let nextChange: number | undefined;
  for (const block of sortedBlocks(blocks, context.document)) {
    const rule = child(block, "rule");
    if (rule !== undefined) {
      const result = evaluateRule(rule, context);
      nextChange = earliest(nextChange, result.nextChange);
      if (!result.passes) continue;
    }
    unpackPairs(child(block, "attributes") ?? block, context.document, into);
  }
  return nextChange;
}

function unpackPairs(
  block: XmlElement,
  document: XmlElement | undefined,
  into: Map<string, string>,
): void {
  for (const pair of block.children) {
    if (pair.name !== "nvpair") continue;
    const target = document === undefined ? pair : resolveRef(document, pair);
    if (target === undefined) continue;
    // A reference can give the value it refers to another name.
    const name = attr(pair, "name") ?? attr(target, "name");
    const value = attr(target, "value");
    if (name === undefined || value === undefined) continue;
    if (value.toLowerCase() === DEFAULT_VALUE) into.delete(name);
    else if (!into.has(name)) into.set(name, value);
  }
}
