/** Reads and changes corosync.conf by paths such as `totem.interface.mcastport`, and adds and removes nodes. */
import { printConf } from "./print.ts";
import type { ConfNode, Entry, Section } from "./tree.ts";

export const isSection = (node: ConfNode): node is Section => node.kind === "section";
export const isEntry = (node: ConfNode): node is Entry => node.kind === "entry";

/** Returns all values at a path. If the path refers to sections, returns their text. */
export function valuesAt(
  children: readonly ConfNode[],
  path: readonly string[],
): readonly string[] {
  const [name, ...rest] = path;
  const inside = children.filter(isSection).filter((s) => s.name === name);
  if (rest.length > 0) return inside.flatMap((s) => valuesAt(s.children, rest));
  const entries = children.filter(isEntry).filter((e) => e.key === name);
  return [...entries.map((e) => e.value), ...inside.map((s) => printConf([s]).trimEnd())];
}

function withEntry(children: readonly ConfNode[], key: string, value: string): readonly ConfNode[] {
  // If a key occurs more than once, the last entry counts.
  const at = children.findLastIndex((c) => isEntry(c) && c.key === key);
  const old = children[at];
  if (old !== undefined && isEntry(old)) return children.with(at, { ...old, value });
  return [...children, { kind: "entry", line: 0, key, value, comment: "" }];
}

/**
 * Sets a value, adding the entry if necessary. Missing sections are not added.
 * @returns the changed file, or an error text
 */
export function withValue(
  children: readonly ConfNode[],
  path: readonly string[],
  value: string,
): readonly ConfNode[] | string {
  const [name = "", ...rest] = path;
  if (rest.length === 0) return withEntry(children, name, value);
  const found = children.filter(isSection).filter((s) => s.name === name);
  const [section] = found;
  if (section === undefined) return `there is no section ${name}`;
  if (found.length > 1)
    return `there are ${found.length} sections named ${name}; edit the file instead`;
  const inside = withValue(section.children, rest, value);
  if (typeof inside === "string") return inside;
  return children.with(children.indexOf(section), { ...section, children: inside });
}

export function entry(key: string, value: string): Entry {
  return { kind: "entry", line: 0, key, value, comment: "" };
}

export function section(name: string, children: readonly ConfNode[]): Section {
  return { kind: "section", line: 0, name, comment: "", endComment: "", children };
}

/** Returns the section with these entries; undefined removes one. */
export function withEntries(
  parent: Section,
  values: Readonly<Record<string, string | undefined>>,
): Section {
  const children = Object.entries(values).reduce(
    (now, [key, value]) =>
      value === undefined
        ? now.filter((c) => !isEntry(c) || c.key !== key)
        : withEntry(now, key, value),
    parent.children,
  );
  return { ...parent, children };
}

function nodesOf(children: readonly ConfNode[]): readonly Section[] {
  const lists = children.filter(isSection).filter((s) => s.name === "nodelist");
  return lists.flatMap((l) => l.children.filter(isSection)).filter((s) => s.name === "node");
}

export function entryValue(section: Section, key: string): string | undefined {
  return section.children.filter(isEntry).findLast((e) => e.key === key)?.value;
}

/** Updates expected_votes and two_node for a new number of nodes, if they are set. */
function withCount(children: readonly ConfNode[], count: number): readonly ConfNode[] {
  const set = (now: readonly ConfNode[], key: string, value: string) => {
    const [old] = valuesAt(now, ["quorum", key]);
    const next = old === undefined ? now : withValue(now, ["quorum", key], value);
    return typeof next === "string" ? now : next;
  };
  const votes = set(children, "expected_votes", String(count));
  // With more than two nodes, two_node would give quorum to single nodes.
  return count > 2 ? set(votes, "two_node", "0") : votes;
}

/** Changes the last nodelist. @returns the changed file, or an error text */
function withNodes(
  children: readonly ConfNode[],
  change: (nodes: readonly ConfNode[]) => readonly ConfNode[],
): readonly ConfNode[] | string {
  const at = children.findLastIndex((c) => isSection(c) && c.name === "nodelist");
  const list = children[at];
  if (list === undefined || !isSection(list)) {
    return "there is no nodelist; the nodes find each other automatically";
  }
  const next = children.with(at, { ...list, children: change(list.children) });
  return withCount(next, nodesOf(next).length);
}

/**
 * Adds a node, which gets the next free id.
 * @param addresses by the number of the link
 * @returns the changed file, or an error text
 */
export function withNode(
  children: readonly ConfNode[],
  addresses: readonly (string | undefined)[],
  name: string | undefined,
): readonly ConfNode[] | string {
  const nodes = nodesOf(children);
  const taken = addresses.find(
    (address, link) =>
      address !== undefined && nodes.some((n) => entryValue(n, `ring${link}_addr`) === address),
  );
  if (taken !== undefined) return `${taken} is already in the nodelist`;
  const next = Math.max(0, ...nodes.map((n) => Number(entryValue(n, "nodeid") ?? 0))) + 1;
  const node = section("node", [
    ...addresses.flatMap((address, link) =>
      address === undefined ? [] : entry(`ring${link}_addr`, address),
    ),
    ...(name === undefined ? [] : [entry("name", name)]),
    entry("nodeid", String(next)),
  ]);
  return withNodes(children, (all) => [...all, node]);
}

/** Removes the node with this address or name. @returns the changed file, or an error text */
export function withoutNode(
  children: readonly ConfNode[],
  word: string,
): readonly ConfNode[] | string {
  const gone = nodesOf(children).filter((n) =>
    n.children.some((c) => isEntry(c) && c.value === word && /^(ring\d_addr|name)$/.test(c.key)),
  );
  if (gone.length === 0) return `there is no node ${word}`;
  return withNodes(children, (all) => all.filter((n) => !gone.some((g) => g === n)));
}

/** @returns the file without a quorum device */
export function withoutDevice(children: readonly ConfNode[]): readonly ConfNode[] {
  return children.map((section) => {
    if (!isSection(section) || section.name !== "quorum") return section;
    const rest = section.children.filter((c) => !isSection(c) || c.name !== "device");
    return { ...section, children: rest };
  });
}

/** Entries of the device's sections besides its address. */
export interface DeviceEntries {
  readonly timeouts?: Readonly<Record<string, string>>;
  readonly net?: Readonly<Record<string, string>>;
  readonly heuristics?: Readonly<Record<string, string>>;
}

/**
 * Sets the quorum device, which decides instead of `two_node`.
 * @param host the address of the device
 * @returns the changed file, or an error text
 */
export function withDevice(
  children: readonly ConfNode[],
  host: string,
  { timeouts = {}, net = {}, heuristics = {} }: DeviceEntries = {},
): readonly ConfNode[] | string {
  const others = withoutDevice(children);
  const at = others.findLastIndex((c) => isSection(c) && c.name === "quorum");
  const quorum = others[at];
  if (quorum === undefined || !isSection(quorum)) return "there is no section quorum";
  const device = section("device", [
    entry("model", "net"),
    // The last node that stands needs the votes of all the others, which is the default.
    ...(net["algorithm"] === "lms" ? [] : [entry("votes", "1")]),
    ...Object.entries(timeouts).map(([key, value]) => entry(key, value)),
    withEntries(section("net", []), { host, algorithm: "ffsplit", ...net }),
    ...(Object.keys(heuristics).length === 0
      ? []
      : [withEntries(section("heuristics", []), heuristics)]),
  ]);
  return others.with(at, { ...quorum, children: [...quorum.children, device] });
}

/**
 * Returns the file with `two_node` for exactly two nodes only: then one node alone has quorum, and fencing decides which one goes on. A
 * quorum device decides in its own way.
 */
export function withQuorumOfTwo(children: readonly ConfNode[]): readonly ConfNode[] {
  const isTwo =
    nodesOf(children).length === 2 && valuesAt(children, ["quorum", "device"]).length === 0;
  const isSet = valuesAt(children, ["quorum", "two_node"]).length > 0;
  if (!isTwo && !isSet) return children;
  const next = withValue(children, ["quorum", "two_node"], isTwo ? "1" : "0");
  return typeof next === "string" ? children : next;
}

/** Returns the file with the next `config_version`, if it has one. A node that missed the change then does not join with the old file. */
export function withNextVersion(children: readonly ConfNode[]): readonly ConfNode[] {
  const path = ["totem", "config_version"];
  const version = Number(valuesAt(children, path).at(-1));
  const next = Number.isSafeInteger(version) ? withValue(children, path, String(version + 1)) : "";
  return typeof next === "string" ? children : next;
}

/** Returns the text of a changed file, with the indentation of the previous one. */
export function printLike(before: string, children: readonly ConfNode[]): string {
  const unit = /^([ \t]+)\S/m.exec(before)?.[1] ?? "\t";
  return printConf(children).replace(/^\t+/gm, (tabs) => unit.repeat(tabs.length));
}

/** Returns the file without `expected_votes`, so that corosync adds up the votes of the nodelist and the quorum device. */
export function withCountedVotes(children: readonly ConfNode[]): readonly ConfNode[] {
  if (nodesOf(children).length === 0) return children;
  return children.map((one) =>
    isSection(one) && one.name === "quorum" ? withEntries(one, { expected_votes: undefined }) : one,
  );
}
