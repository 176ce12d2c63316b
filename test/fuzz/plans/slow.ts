/**
 * Searches for shapes whose plans take too much work. Work is counted, not timed, so a seed has
 * the same verdict on every machine. Each cluster is started, and then disturbed.
 */

import { Prng } from "../../../lib/base/prng.ts";
import { INFINITY } from "../../../lib/base/score.ts";
import type { XmlElement } from "../../../lib/base/xml/node.ts";
import { Relation, type Rsc } from "../../../lib/pacemaker/scheduler/model.ts";
import { Plan } from "../../../lib/pacemaker/scheduler/plan.ts";
import type { Schedule } from "../../../lib/pacemaker/scheduler/schedule.ts";
import { NodeTable } from "../../../lib/pacemaker/status/node-table.ts";
import { Role } from "../../../lib/pacemaker/status/roles.ts";
import { leavesOf } from "../../../lib/pacemaker/status/tree.ts";
import { tryOut } from "./carry-out.ts";
import { draftOf, Scene, setPair } from "./draft.ts";
import { clusterOf, hasCycles, type Shape } from "./shapes.ts";

/** Twice the resources may take this many times the work; eight is the third power. */
const MOST_GROWTH = 10;

/** A plan is given up here, after some seconds. */
const MOST_WORK = 100_000_000;

/** Less than this takes no time, however it has grown. */
const LITTLE_WORK = 2_000_000;

/** Returns the most work of any plan that `run` makes: calls that no walk of the scheduler avoids. */
function workOf(run: () => void): number {
  const { kind } = Plan.prototype;
  const { has: hasNode } = NodeTable.prototype;
  const { has: hasProperty } = Relation.prototype;
  let plan: Plan | undefined;
  let work = 0;
  let most = 0;
  const count = (): void => {
    most = Math.max(most, ++work);
    if (work > MOST_WORK) throw new Error("too much work");
  };
  Plan.prototype.kind = function (rsc) {
    if (plan !== this) work = 0;
    plan = this;
    count();
    return kind.call(this, rsc);
  };
  NodeTable.prototype.has = function (node) {
    count();
    return hasNode.call(this, node);
  };
  Relation.prototype.has = function (property) {
    count();
    return hasProperty.call(this, property);
  };
  try {
    run();
  } finally {
    Plan.prototype.kind = kind;
    NodeTable.prototype.has = hasNode;
    Relation.prototype.has = hasProperty;
  }
  return most;
}

/** Returns the mandatory colocations without roles against which a resource is placed. */
function brokenIn({ resources }: Schedule): readonly string[] {
  const valuesOf = (rsc: Rsc, attribute: string) =>
    leavesOf(rsc).flatMap(({ assigned }) => assigned?.attributes.get(attribute) ?? []);
  return resources
    .flatMap((rsc) => [rsc, ...rsc.children])
    .flatMap(({ asDependent }) => asDependent)
    .filter((c) => c.dependentRole === Role.unknown && c.primaryRole === Role.unknown)
    .filter(({ score, dependent, primary, attribute }) => {
      const taken = valuesOf(primary, attribute);
      const isBroken = (value: string) => taken.includes(value) !== score > 0;
      return Math.abs(score) >= INFINITY && valuesOf(dependent, attribute).some(isBroken);
    })
    .map(({ id }) => id);
}

const DISTURBANCES: Readonly<Record<string, (scene: Scene, first: Scene["root"]) => void>> = {
  "a node in standby": (scene) =>
    setPair(scene, scene.part("nodes").children[0]!, "instance_attributes", "standby", "on"),
  "the first resource stopped": (scene, first) =>
    setPair(scene, first, "meta_attributes", "target-role", "Stopped"),
  "the first resource changed": (scene, first) => {
    const leaf = scene.resources("primitive").find(({ attrs }) => /^r0a?$/.test(attrs.get("id")!));
    setPair(scene, leaf ?? first, "instance_attributes", "text", "new");
  },
};

function disturbed(root: XmlElement, disturbance: string): XmlElement {
  const scene = new Scene(draftOf(root), new Prng(1));
  DISTURBANCES[disturbance]!(
    scene,
    scene.resources().find(({ attrs }) => attrs.get("id") === "r0")!,
  );
  return scene.root;
}

interface Life {
  /** The most work that one plan has taken. */
  readonly work: number;
  readonly faults: readonly string[];
}

/** Starts a cluster, and disturbs it in each way. */
export function lifeOf(shape: Shape, size: number): Life {
  const faults: string[] = [];
  const settle = (when: string, root: XmlElement): XmlElement | undefined => {
    const { fault, detail, rest } = tryOut(root);
    if (fault !== undefined) faults.push(`${size} resources, ${when}: ${fault}: ${detail}`);
    // A cycle is entered somewhere, and the resource there is placed without its primaries.
    const broken = rest === undefined || hasCycles(shape) ? [] : brokenIn(rest.schedule);
    if (broken.length > 0) faults.push(`${size} resources, ${when}: against ${broken.join(" ")}`);
    return rest?.root;
  };
  const work = workOf(() => {
    const running = settle("at the start", clusterOf(shape, size).root);
    if (running === undefined) return;
    for (const name of Object.keys(DISTURBANCES)) settle(name, disturbed(running, name));
  });
  return { work, faults };
}

/** Returns what is wrong with a shape at this size and at twice this size. */
export function faultsOf(shape: Shape, size: number): readonly string[] {
  const small = lifeOf(shape, size);
  if (small.work > MOST_WORK) return small.faults;
  const large = lifeOf(shape, 2 * size);
  // The chains of colocations double until `limits.colocationChains`, as in Pacemaker. Only what grows beyond that is a fault.
  const goesOn = (): boolean =>
    large.work > MOST_WORK || lifeOf(shape, 4 * size).work > MOST_GROWTH * large.work;
  const isSlow = large.work > Math.max(LITTLE_WORK, MOST_GROWTH * small.work) && goesOn();
  const growth = `slow: ${small.work} steps for ${size} resources, ${large.work} for twice as many`;
  return [...(isSlow ? [growth] : []), ...small.faults, ...large.faults];
}
