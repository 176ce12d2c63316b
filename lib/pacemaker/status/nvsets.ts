/** Resolves attribute sets and rules of the configuration, and notes when the result can change. */

import type { LocalInstant } from "../../base/time/instant.ts";
import type { XmlElement } from "../../base/xml/node.ts";
import type { Cib } from "../cib/model.ts";
import { unpackBlocks } from "../rules/nvset.ts";
import { evaluateRule, type RuleContext } from "../rules/rule.ts";

/** The context in which sets and rules are resolved. */
export interface ResolveContext {
  readonly cib: Cib;
  readonly time: LocalInstant;
  /** Called with a later time at which the result of a rule can change. */
  recheckAt(time: number): void;
}

/** The part of a rule's context that differs from call to call. */
export type RuleInput = Omit<RuleContext, keyof LocalInstant | "document">;

/** Returns the context for a caller that only asks about the time of this status. */
export function contextOf({ cib, time }: Pick<ResolveContext, "cib" | "time">): ResolveContext {
  return { cib, time, recheckAt: () => {} };
}

/** Adds the values of `blocks` to `into`; existing values are kept. */
export function resolveSets(
  surroundings: ResolveContext,
  blocks: readonly XmlElement[],
  input: RuleInput,
  into: Map<string, string>,
): void {
  if (blocks.length === 0) return;
  const context = { ...input, ...surroundings.time, document: surroundings.cib.doc.root };
  const nextChange = unpackBlocks(blocks, context, into);
  if (nextChange !== undefined) surroundings.recheckAt(nextChange);
}

/** Returns whether a rule of a constraint applies. */
export function rulePasses(
  surroundings: ResolveContext,
  rule: XmlElement,
  input: RuleInput,
): boolean {
  const context = { ...input, ...surroundings.time, document: surroundings.cib.doc.root };
  const result = evaluateRule(rule, context);
  if (result.nextChange !== undefined) surroundings.recheckAt(result.nextChange);
  return result.passes;
}
