/** Which lines the board shows: those that a filter selects, with some groups folded into one line. */
import type { CellCondition, NodeRow, ResourceRow, Snapshot } from "./now/snapshot-schema.ts";
import { mainCell, shownCells } from "./tracks.ts";

const RUNNING: ReadonlySet<CellCondition> = new Set<CellCondition>([
  "started",
  "promoted",
  "unpromoted",
  "unmanaged",
]);
const ELSEWHERE: ReadonlySet<CellCondition> = new Set<CellCondition>([
  "can-run",
  "cannot-run",
  "closed",
]);

/** True if each word of a filter is part of one of the texts. Upper and lower case do not matter. */
export function hasWords(filter: string, texts: readonly string[]): boolean {
  const all = texts.join(" ").toLowerCase();
  const words = filter.toLowerCase().split(/\s+/);
  return words.every((word) => all.includes(word));
}

/** Nodes on which a resource does the same. */
export interface RowLocation {
  readonly cell: CellCondition;
  readonly nodes: readonly string[];
}

/** Returns where a resource runs or has trouble, for a line that has no columns. */
export function locationsInRow(
  row: ResourceRow,
  nodes: readonly NodeRow[],
): readonly RowLocation[] {
  const cells = shownCells(row);
  const byCell = Map.groupBy(nodes, (_, at) => cells[at] ?? "closed");
  return [...byCell]
    .filter(([cell]) => !ELSEWHERE.has(cell))
    .map(([cell, some]) => ({ cell, nodes: some.map(({ id }) => id) }));
}

/** Returns the rows that a test selects, with the heads of their groups. */
export function selectedRows(
  rows: readonly ResourceRow[],
  isWanted: (row: ResourceRow) => boolean,
): readonly ResourceRow[] {
  const found = new Set(
    rows.filter((row) => (row.cells.length > 0 || row.health !== undefined) && isWanted(row)),
  );
  const heads = new Set([...found].map(({ parent }) => parent));
  return rows.filter((row) => found.has(row) || heads.has(row.id));
}

/** True if a filter selects a resource by its name, its group, what it is about, or a node where it is. */
export function isFound(row: ResourceRow, nodes: readonly NodeRow[], filter: string): boolean {
  const locations = locationsInRow(row, nodes).flatMap((location) => location.nodes);
  return hasWords(filter, [row.id, row.parent ?? "", row.about, ...locations]);
}

/** A folded group shows on each node what is most important about its members, so that it hides no trouble. */
function foldedRow(head: ResourceRow, members: readonly ResourceRow[]): ResourceRow {
  const all = members.map(shownCells);
  const cells = (all[0] ?? []).map((first, at) => {
    const column = all.map((one) => one[at] ?? first).filter((cell) => cell !== "cannot-run");
    const main = mainCell({ cells: column }) ?? first;
    const isWhole = all.every((one) => RUNNING.has(one[at] ?? "closed"));
    return isWhole || main === "unmanaged" || !RUNNING.has(main) ? main : "blocked";
  });
  const running = members.filter((member) => member.cells.some((cell) => RUNNING.has(cell)));
  const times = members.flatMap(({ since }) => since ?? []);
  return {
    ...head,
    cells,
    about: `${running.length} of ${members.length} running`,
    ...(times.length === 0 ? {} : { since: Math.max(...times) }),
  };
}

/** Returns whether the health of a service needs an administrator. */
export function isUnwell({ health }: ResourceRow): boolean {
  return ["degraded", "unhealthy", "down", "unknown"].includes(health?.condition ?? "");
}

/** A service is where its addresses are. Its parts that run on every node would hide that. */
function foldedService(head: ResourceRow, parts: readonly ResourceRow[]): ResourceRow {
  const moving = parts.filter(({ section }) => section === "services");
  const [first = head] = moving;
  const row = foldedRow(head, head.health?.condition === "stopped" ? [first] : moving);
  const cells = row.cells.map((cell, at) => {
    if (cell === "started" && isUnwell(head)) return "failed";
    return cell === "can-run" ? (first.cells[at] ?? cell) : cell;
  });
  const { about, cameFrom } = first;
  return { ...row, cells, about, ...(cameFrom !== undefined && { cameFrom }) };
}

/** Returns the rows with each service as one group of all its parts. */
export function withWholeServices(rows: readonly ResourceRow[]): readonly ResourceRow[] {
  const byService = Map.groupBy(rows, ({ service }) => service);
  return rows.flatMap((row) => {
    if (row.service === undefined) return [row];
    if (row.service !== row.id) return [];
    const parts = (byService.get(row.id) ?? [])
      .filter(({ cells }) => cells.length > 0)
      .toSorted((a, b) => Number(b.parent === row.id) - Number(a.parent === row.id))
      .map((part) => ({ ...part, parent: row.id, about: part.purpose ?? part.about }));
    return [{ ...row, about: "service" }, ...parts];
  });
}

/** Above these, the board is small, and can leave out what is as usual. */
const MOST_NODES = 10;
const MOST_RESOURCES = 30;

/** A large board takes the whole width of the screen, and leaves no room for outlooks. */
export function isLargeBoard({ nodes, resources }: Pick<Snapshot, "nodes" | "resources">): boolean {
  return nodes.length > MOST_NODES || resources.length > MOST_RESOURCES;
}

/** Returns the rows with one line for each of these groups and services. */
export function foldedRows(
  rows: readonly ResourceRow[],
  folded: ReadonlySet<string>,
): readonly ResourceRow[] {
  const members = Map.groupBy(rows, ({ parent }) => parent);
  return rows
    .filter(({ parent }) => parent === undefined || !folded.has(parent))
    .map((row) => {
      const fold = row.health === undefined ? foldedRow : foldedService;
      return folded.has(row.id) ? fold(row, members.get(row.id) ?? []) : row;
    });
}
