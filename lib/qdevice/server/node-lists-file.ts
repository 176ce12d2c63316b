/** The file in which the server keeps the newest list of nodes of each cluster. Versions are texts, because they have 64 bits. */
import * as v from "valibot";
import { integer, parseJson } from "../../base/json.ts";
import type { NodeList } from "./node-list.ts";

/** By the name of the cluster; the list that has changed last is at the end. */
export type NodeLists = ReadonlyMap<string, NodeList>;

const version = v.pipe(v.string(), v.regex(/^\d{1,20}$/));
const schema = v.object({
  clusters: v.array(
    v.object({
      name: v.string(),
      version: v.optional(version),
      nodes: v.array(v.object({ id: integer, addedAfter: v.optional(version) })),
    }),
  ),
});

export function nodeListsText(lists: NodeLists): string {
  const clusters = [...lists].map(([name, list]) => ({
    name,
    version: list.version?.toString(),
    nodes: list.nodes.map((id) => ({ id, addedAfter: list.addedAfter.get(id)?.toString() })),
  }));
  return `${JSON.stringify({ clusters } satisfies v.InferInput<typeof schema>)}\n`;
}

/** Returns undefined if the file is damaged. */
export function readNodeLists(data: string | Uint8Array): NodeLists | undefined {
  const found = parseJson(data);
  if (!v.is(schema, found)) return undefined;
  const lists = found.clusters.map(({ name, version, nodes }): [string, NodeList] => {
    const added = nodes.flatMap(({ id, addedAfter }) =>
      addedAfter === undefined ? [] : [[id, BigInt(addedAfter)] as const],
    );
    const number = version === undefined ? undefined : BigInt(version);
    return [
      name,
      { nodes: nodes.map(({ id }) => id), version: number, addedAfter: new Map(added) },
    ];
  });
  return new Map(lists);
}
