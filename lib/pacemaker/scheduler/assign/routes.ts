/**
 * Which colocations a merge follows (RULES.md "Tangles"). Pacemaker follows every chain of them,
 * and each further resource in a set can double their number.
 *
 * Difference: past a limit, each resource is only reached through its strongest chain.
 */
import { limits } from "../../../base/limits.ts";
import { INFINITY } from "../../../base/score.ts";
import { topOf } from "../../status/tree.ts";
import type { Colocation, ColocationSide, Onward, Rsc } from "../model.ts";
import type { Plan } from "../plan.ts";
import { colocationsAsDependent, colocationsAsPrimary, influences } from "./colocations.ts";

export interface MergeRoute {
  /** The side of each further colocation to which it leads. */
  readonly to: ColocationSide;
  /** Returns the colocations to follow from a resource that was reached through `via`. */
  from(source: Rsc, via: Colocation): readonly Colocation[];
}

/** The last step of a chain; the first has no `source`. */
interface ChainEnd {
  readonly source: Rsc | undefined;
  readonly via: Colocation;
  readonly strength: number;
  readonly isNegative: boolean;
}

/** A group is represented by its first member. */
function speakerOf(rsc: Rsc): Rsc {
  return rsc.variant === "group" ? (rsc.children[0] ?? rsc) : rsc;
}

function colocationsTo(plan: Plan, rsc: Rsc, to: ColocationSide): readonly Colocation[] {
  return to === "dependent" ? colocationsAsPrimary(plan, rsc) : colocationsAsDependent(plan, rsc);
}

/** Includes all that may ever apply: if the count depended on what runs, plans could alternate. */
function onwardOf(plan: Plan, rsc: Rsc, to: ColocationSide): Onward {
  const known = rsc.onward[to];
  if (known !== undefined) return known;
  const bundle = topOf(rsc).promotable ? topOf(rsc).parent : undefined;
  const later = bundle === undefined ? [] : colocationsTo(plan, bundle, to);
  const all = new Set([...colocationsTo(plan, rsc, to), ...later]);
  const onward = { next: [...all].map((c) => speakerOf(c[to])), chains: undefined };
  rsc.onward[to] = onward;
  return onward;
}

/** Returns `count` plus the chains that reach a resource or go on from it, until past the limit. */
function countChains(plan: Plan, rsc: Rsc, to: ColocationSide, count: number): number {
  let sum = count + 1;
  if (rsc.updating) return sum;
  rsc.updating = true;
  for (const next of onwardOf(plan, rsc, to).next) {
    if (sum > limits.colocationChains) break;
    sum = countChains(plan, next, to, sum);
  }
  rsc.updating = false;
  return sum;
}

function isTangle(plan: Plan, starts: readonly Rsc[], to: ColocationSide): boolean {
  let sum = 0;
  for (const start of starts) {
    const onward = onwardOf(plan, start, to);
    onward.chains ??= countChains(plan, start, to, 0);
    sum += onward.chains;
    if (sum > limits.colocationChains) return true;
  }
  return false;
}

/** A negative score weighs half, so that what must be with a resource always counts in full. */
function weightOf({ score }: Colocation): number {
  return score > 0 ? score / INFINITY : -score / INFINITY / 2;
}

/** Returns the route of the merges that begin with these colocations, at their side `begin`. */
export function routeFrom(
  plan: Plan,
  firsts: readonly Colocation[],
  to: ColocationSide,
  begin: ColocationSide = to,
): MergeRoute {
  const counts = (c: Colocation): boolean => to === "primary" || influences(c);
  const all = (source: Rsc): readonly Colocation[] =>
    colocationsTo(plan, source, to).filter(counts);
  const starts = firsts.map((c) => speakerOf(c[begin]));
  if (!isTangle(plan, starts, to)) return { to, from: all };
  const best = new Map<Rsc, ChainEnd>();
  const open = new Set<Rsc>();
  const offer = (rsc: Rsc, source: Rsc | undefined, via: Colocation, before: number): void => {
    const wasNegative = source !== undefined && best.get(source)!.isNegative;
    // To be drawn to what avoids an opponent makes resources chase each other from plan to plan.
    if (wasNegative && via.score < 0) return;
    const strength = before * weightOf(via);
    if (strength <= (best.get(rsc)?.strength ?? -1)) return;
    best.set(rsc, { source, via, strength, isNegative: wasNegative || via.score < 0 });
    open.add(rsc);
  };
  for (const c of firsts) offer(speakerOf(c[begin]), undefined, c, counts(c) ? 1 : 0);
  for (const source of open) {
    open.delete(source);
    const { strength } = best.get(source)!;
    for (const c of all(source)) offer(speakerOf(c[to]), source, c, strength);
  }
  const from = (source: Rsc, via: Colocation): readonly Colocation[] => {
    if (best.get(source)?.via !== via) return [];
    return all(source).filter((c) => {
      const step = best.get(speakerOf(c[to]));
      return step?.via === c && step.source === source;
    });
  };
  return { to, from };
}
