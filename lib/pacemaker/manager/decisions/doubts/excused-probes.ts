/**
 * The probes after a maintenance that have failed where their resource was stopped, as with software that is half upgraded. Such a
 * failure counts only if the resource is then not found elsewhere (BEHAVIOUR.md "After maintenance").
 */

/**
 * "asked": the failure of its first probe would be excused. "excused": that has happened, and the next one counts unless all copies are
 * found. "found": they were, so the node is probed once more, for a further copy, and may fail again.
 */
type Stage = "asked" | "excused" | "found";

export class ExcusedProbes {
  /** By the CIB id of the node, and then by resource. */
  private readonly stages = new Map<string, Map<string, Stage>>();

  stageOf(nodeId: string, resource: string): Stage | undefined {
    return this.stages.get(nodeId)?.get(resource);
  }

  set(nodeId: string, resource: string, stage: Stage): void {
    this.stages.getOrInsert(nodeId, new Map()).set(resource, stage);
  }

  forget(nodeId: string, resource: string): void {
    this.stages.get(nodeId)?.delete(resource);
  }

  /** Returns the CIB ids of the nodes on which a probe of this resource was excused. */
  nodesOf(resource: string): readonly string[] {
    return [...this.stages.keys()].filter((id) => this.stageOf(id, resource) === "excused");
  }
}
