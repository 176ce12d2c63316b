/** Which instances of promotable clones have caught up. */
import { INFINITY } from "../../base/score.ts";
import { Role } from "../status/roles.ts";
import type { ResourceState } from "../status/state.ts";
import { leavesOf, topOf } from "../status/tree.ts";
import type { Schedule } from "./schedule.ts";
import { promotionScore } from "./variant/promotable.ts";

/** An instance of a promotable clone that runs. */
export interface CloneReplica {
  readonly clone: string;
  readonly node: string;
  readonly isPrimary: boolean;
  readonly isReady: boolean;
  /** Its agent will not have it promoted now. */
  readonly isRefused: boolean;
  /** Its agent forbids a promotion for good, as for an asynchronous copy. */
  readonly isExcluded: boolean;
}

export const works = ({ active, failed, removed }: ResourceState): boolean =>
  active.length > 0 && !failed && !removed;

/** Agents tell by promotion scores whose data is good. */
export function replicasOf({ resources }: Schedule): readonly CloneReplica[] {
  const leaves = resources.flatMap(leavesOf).filter((one) => works(one) && topOf(one).promotable);
  return [...Map.groupBy(leaves, ({ name }) => name)].flatMap(([clone, instances]) => {
    const places = instances.flatMap((leaf) =>
      leaf.active.map((node) => ({ leaf, node, score: promotionScore(leaf, node as never) ?? 0 })),
    );
    const best = Math.max(...places.map(({ score }) => score));
    return places.map(({ leaf: { config, role }, node, score }) => {
      // DRBD has a score above 0 while it resynchronises, too.
      const least = config.kind === "primitive" && config.agent === "drbd" ? best : 1;
      const isPrimary = role === Role.promoted;
      // Without any score above 0, the scores tell nothing, so all instances count.
      const isReady = isPrimary || best <= 0 || score >= least;
      const [isRefused, isExcluded] = [!isPrimary && score < 0, score <= -INFINITY];
      return { clone, node: node.name, isPrimary, isReady, isRefused, isExcluded };
    });
  });
}
