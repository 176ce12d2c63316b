/** Reads which nodes the file lists: in the nodelist, or as corosync 1 does, as members of each interface. */
import { withoutZone } from "../../base/ip-address.ts";
import { valuesOf } from "./entry.ts";
import { interfaceEntries, nodeEntries } from "./schema.ts";
import { merged, sections } from "./sections.ts";
import { type ConfNode, type Entry, entryOf, type Problem } from "./tree.ts";

/** Numbers of the links that knet supports. */
export const LINKS = [0, 1, 2, 3, 4, 5, 6, 7] as const;

export interface NodeConfig {
  readonly line: number;
  readonly nodeId: number | undefined;
  readonly name: string | undefined;
  /** Address on the node's first link as written: an IP address or a host name. */
  readonly address: string;
  /** Addresses by link number. Only knet uses others than link 0, and can do without that one. */
  readonly links: readonly (string | undefined)[];
  readonly votes: number;
}

export function hasNodelist(children: readonly ConfNode[]): boolean {
  return sections(merged(children, "nodelist"), "node").length > 0;
}

/** Returns the `memberaddr` entries by link number. */
function memberLists(totem: readonly ConfNode[]): readonly (readonly Entry[])[] {
  const lists = LINKS.map((): readonly Entry[] => []);
  for (const { children } of sections(totem, "interface")) {
    const { ringnumber, linknumber } = valuesOf(interfaceEntries, children);
    const members = sections(children, "member");
    const link = ringnumber ?? linknumber ?? 0;
    if (link < lists.length)
      lists[link] = members.flatMap((one) => entryOf(one.children, "memberaddr") ?? []);
  }
  return lists;
}

/** Returns whether the nodes are those of the member lists. Multicast has never needed them. */
export function usesMembers(children: readonly ConfNode[]): boolean {
  return (
    !hasNodelist(children) && entryOf(merged(children, "totem"), "transport")?.value === "udpu"
  );
}

/** Returns the nodes without checking them. In the lists of two rings, a node has the same place. */
export function listedNodes(children: readonly ConfNode[]): readonly NodeConfig[] {
  if (usesMembers(children)) {
    const lists = memberLists(merged(children, "totem"));
    return lists[0]!.map(({ line, value: address }, at) => {
      const links = lists.map((list) => list[at]?.value);
      return { line, nodeId: undefined, name: undefined, address, links, votes: 1 };
    });
  }
  return sections(merged(children, "nodelist"), "node").map(({ line, children }) => {
    const given = valuesOf(nodeEntries, children);
    const { nodeid: nodeId, name, quorum_votes: votes } = given;
    const links = LINKS.map((link) => given[`ring${link}_addr`]);
    const address = links.find((one) => one !== undefined) ?? "";
    return { line, nodeId, name, address, links, votes };
  });
}

export function readNodes(
  children: readonly ConfNode[],
  problems: Problem[],
): readonly NodeConfig[] {
  const nodes = listedNodes(children);
  const isOfMembers = usesMembers(children);
  const rejectDuplicates = <T>(pick: (node: NodeConfig) => T | undefined, what: string): void => {
    const seen = new Map<T, number>();
    for (const node of nodes) {
      const value = pick(node);
      if (value === undefined || value === "") continue;
      const before = seen.get(value);
      if (before === undefined) seen.set(value, node.line);
      else {
        const text = `${what} ${value} is already used by the node at line ${before}`;
        problems.push({ line: node.line, severity: "error", text });
      }
    }
  };
  rejectDuplicates((n) => n.nodeId, "nodeid");
  for (const link of LINKS) {
    rejectDuplicates(
      (n) => withoutZone(n.links[link] ?? ""),
      isOfMembers ? "memberaddr" : `ring${link}_addr`,
    );
  }
  rejectDuplicates((n) => n.name, "name");
  const [unused] = isOfMembers ? [] : memberLists(merged(children, "totem")).flat();
  if (unused !== undefined) {
    const text = "totem.interface.member has no effect: it needs transport: udpu, and no nodelist";
    problems.push({ line: unused.line, severity: "warning", text });
  }
  return nodes;
}
