/**
 * The promotion scores of a rehearsed cluster. No agent compares data here, so a copy that is fit to take over stays so, and one that is
 * not stays unfit. All fit ones get the same score: the primary would keep its higher one after another node has taken over, and be
 * promoted again.
 */
import { parseScore } from "../../base/score.ts";
import type { ClusterStatus, NodeState, ResourceState } from "../../pacemaker/status/state.ts";
import { rootOf, topOf, withoutInstance } from "../../pacemaker/status/tree.ts";
import { configuredLeaves, nameOnNodes } from "./services.ts";

const LEAST_SCORE = 1000;
/** Below INFINITY, so that stickiness and constraints still count. */
const MOST_SCORE = 100_000;

const isForHost = ({ meta }: ResourceState) => meta.get("container-attribute-target") === "host";
const isContainer = (node: NodeState | undefined) =>
  node?.connection?.launcher?.replicaContainer === true;

/** Returns the nodes that hold the scores of a resource's running instances. */
function holdersOf(leaf: ResourceState): readonly NodeState[] {
  return leaf.active.flatMap((node) =>
    isForHost(leaf) && node.isGuest ? (node.connection?.launcher?.active ?? []) : node,
  );
}

/** Returns whether a resource would get its score from a node. */
function canHold(leaf: ResourceState, node: NodeState | undefined): boolean {
  const { bundle } = rootOf(leaf);
  if (bundle === undefined || isForHost(leaf)) return !isContainer(node);
  return bundle.replicas.some((replica) => replica.node === node?.index);
}

/** Returns a function that gives the attributes with the scores of a node, by its name. */
export function promotionScores(
  status: ClusterStatus,
): (node: string) => readonly (readonly [name: string, value: string])[] {
  const leaves = configuredLeaves(status).filter((leaf) => topOf(leaf).promotable);
  const services = [...Map.groupBy(leaves, (leaf) => `master-${nameOnNodes(leaf)}`)];
  const scorers = services.map(([name, instances]) => {
    // Old releases numbered the instances of anonymous clones too.
    const known = (node: NodeState | undefined) =>
      node?.attributes.get(name) ??
      [...(node?.attributes ?? [])].find(([key]) => withoutInstance(key) === name)?.[1];
    const scores = status.nodes.map((node) => parseScore(known(node) ?? "0") ?? 0);
    const level = String(Math.min(MOST_SCORE, Math.max(LEAST_SCORE, ...scores)));
    const holders = instances.flatMap(holdersOf).filter(({ online }) => online);
    return (node: NodeState | undefined): readonly (readonly [string, string])[] => {
      const score = known(node);
      if (score !== undefined) return [[name, (parseScore(score) ?? 0) > 0 ? level : score]];
      // An agent that runs and gives no score says that its copy is unfit.
      const isUnfit = node !== undefined && holders.includes(node);
      return !isUnfit && instances.some((leaf) => canHold(leaf, node)) ? [[name, level]] : [];
    };
  });
  return (name) => {
    const node = status.nodes.find((one) => one.name === name);
    return scorers.flatMap((scorer) => scorer(node));
  };
}
