/**
 * The copies that monitors have found since a maintenance. If none is missing, nobody has moved one to a node that cannot be asked
 * (BEHAVIOUR.md "After maintenance").
 */
import type { XmlElement } from "../../../../base/xml/node.ts";
import { mayBePromoted } from "../../../status/activity.ts";
import type { ResourceState } from "../../../status/state.ts";
import { withoutInstance } from "../../../status/tree.ts";
import { allowedCopies, allowedPrimaries, isRunning } from "./running-copies.ts";

export interface FoundCopy {
  /** The id of its history. */
  readonly resource: string;
  readonly nodeId: string;
  readonly isPromoted: boolean;
}

export class FoundCopies {
  /** By the name of the primitive, so that the primaries of a unique clone count together. */
  private readonly copies = new Map<string, readonly FoundCopy[]>();

  /** @param historyOf returns the present history of a copy, which may have been stopped or demoted since it was found */
  constructor(private readonly historyOf: (copy: FoundCopy) => XmlElement | undefined) {}

  add(copy: FoundCopy): void {
    const { resource, nodeId } = copy;
    const others = this.of(resource).filter(
      (one) => one.resource !== resource || one.nodeId !== nodeId,
    );
    this.copies.set(withoutInstance(resource), [...others, copy]);
  }

  /** @param resource undefined for all */
  forget(resource?: string): void {
    if (resource === undefined) this.copies.clear();
    else this.copies.delete(withoutInstance(resource));
  }

  private of(resource: string): readonly FoundCopy[] {
    return this.copies.get(withoutInstance(resource)) ?? [];
  }

  has(resource: string, nodeId: string): boolean {
    return this.of(resource).some((one) => one.resource === resource && one.nodeId === nodeId);
  }

  hasAllCopies(resource: string, primitive: ResourceState): boolean {
    const found = this.of(resource).filter(
      (one) => one.resource === resource && isRunning(this.historyOf(one)),
    );
    return found.length >= allowedCopies(primitive);
  }

  hasAllPrimaries(resource: string, primitive: ResourceState): boolean {
    const found = this.of(resource).filter((one) => {
      const history = this.historyOf(one);
      return one.isPromoted && isRunning(history) && mayBePromoted(history);
    });
    return found.length >= allowedPrimaries(primitive);
  }
}
