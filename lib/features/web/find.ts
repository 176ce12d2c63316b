/** Finds resources and nodes by a part of their name, or of what they are about. */
import type { Snapshot } from "./now/snapshot-schema.ts";

export interface FoundThing {
  readonly name: string;
  readonly about: string;
  /** The screen that tells more about it. */
  readonly path: string;
}

const MOST = 10;

/** Returns what matches a text; names that begin with it come first. */
export function matches(
  { nodes, resources }: Pick<Snapshot, "nodes" | "resources">,
  text: string,
): readonly FoundThing[] {
  const wanted = text.trim().toLowerCase();
  const things = [
    ...nodes.map(({ id }) => ({
      name: id,
      about: "node",
      path: `/nodes/${encodeURIComponent(id)}`,
    })),
    ...resources.map(({ id, about }) => ({
      name: id,
      about,
      path: `/why/${encodeURIComponent(id)}`,
    })),
  ];
  const rank = ({ name, about }: FoundThing) => {
    const at = name.toLowerCase().indexOf(wanted);
    if (at >= 0) return at === 0 ? 0 : 1;
    return about.toLowerCase().includes(wanted) ? 2 : 3;
  };
  return things
    .filter((thing) => rank(thing) < 3)
    .sort((a, b) => rank(a) - rank(b))
    .slice(0, MOST);
}
