/**
 * Finds when a rule about time next changes its result. The `nextChange` of an evaluation only
 * says when to look again, and knows nothing about a date_spec.
 */
import { findById } from "../../base/xml/index.ts";
import { attr, child, type XmlElement } from "../../base/xml/node.ts";
import { nextBoundary } from "./date-expression.ts";
import { earliest, evaluateRule, type RuleContext } from "./rule.ts";

/** The search gives up after so many boundaries, which is over five years of whole days. */
const MOST_STEPS = 2000;

/** Returns the date expressions of a rule, including those of the rules that it refers to. */
export function datesIn(rule: XmlElement, document: XmlElement | undefined): readonly XmlElement[] {
  // The loop also visits what it adds.
  const parts = new Set([rule]);
  for (const part of parts) {
    const ref = attr(part, "id-ref");
    const target = (ref && document && findById(document, ref, "rule")) || part;
    for (const one of target.children) parts.add(one);
  }
  return [...parts].filter(({ name }) => name === "date_expression");
}

/** Returns whether a rule has a date_spec. The cluster notices its changes only when it next plans. */
export function hasDateSpec(rule: XmlElement, document: XmlElement): boolean {
  return datesIn(rule, document).some((date) => child(date, "date_spec") !== undefined);
}

/** Returns the epoch seconds at which a rule next turns true or false; undefined if none are found. */
export function nextRuleChange(rule: XmlElement, context: RuleContext): number | undefined {
  const dates = datesIn(rule, context.document);
  if (dates.length === 0) return undefined;
  const { passes } = evaluateRule(rule, context);
  let later = context;
  for (let step = 0; step < MOST_STEPS; step++) {
    const now = dates.map((date) => nextBoundary(date, later)).reduce(earliest, undefined);
    if (now === undefined) break;
    later = { ...context, now };
    if (evaluateRule(rule, later).passes !== passes) return now;
  }
  return undefined;
}
