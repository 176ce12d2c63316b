/** Divides the width of a table whose columns are nodes, so that all names are whole and nothing scrolls sideways. Sizes are in px. */

export interface ColumnLayout {
  /** "list": there is no room for a column for each node, so each line names its nodes. */
  readonly size: "roomy" | "dense" | "list";
  /** Of the column with the names. Longer ones take several lines. */
  readonly nameWidth: number;
}

export interface TableContent {
  readonly names: readonly string[];
  readonly nodes: readonly string[];
  /** Of the other columns together. */
  readonly otherWidth: number;
  /** True for so many lines that they must be small. */
  readonly isLong?: boolean;
}

/** The average width of a letter in each size. */
const LETTER = { roomy: 8.2, dense: 7 } as const;
/** The indentation of a member of a group, and the gap after a name. */
const MARGIN = 30;
const LEAST_NAME = 120;
/** Room for the agent beside a short name. */
const USUAL_NAME = { roomy: 226, dense: 112 } as const;
/** Room for the agent beside a long one. */
const ABOUT = 90;
/** Longer names of nodes take several lines. */
const NODE_LETTERS = 8;
/** With more lines than this, the heads of roomy columns look like a wall of text. */
const ROOMY_LINES = 2;

const longest = (names: readonly string[]): number =>
  names.reduce((most, { length }) => Math.max(most, length), 0);

/** Returns how wide a column must be to show each of these names in one line. */
export const nameWidthFor = (names: readonly string[], size: "roomy" | "dense" = "roomy"): number =>
  Math.ceil(longest(names) * LETTER[size]) + MARGIN;

export function columnLayout(width: number, content: TableContent): ColumnLayout {
  const { names, nodes, otherWidth, isLong = false } = content;
  const letters = Math.min(longest(nodes), NODE_LETTERS);
  const sizes = [
    { size: "roomy", column: Math.max(letters, longest(nodes) / ROOMY_LINES, 4) * 8.8 + 6 },
    { size: "dense", column: Math.max(letters, 3) * LETTER.dense + 4 },
  ] as const;
  for (const { size, column } of sizes.slice(isLong ? 1 : 0)) {
    const left = Math.floor(width - otherWidth - nodes.length * column);
    if (left < LEAST_NAME) continue;
    const usual = Math.min(USUAL_NAME[size], Math.floor(width * 0.375));
    const wanted = nameWidthFor(names, size) + (size === "roomy" && otherWidth > 0 ? ABOUT : 0);
    return { size, nameWidth: Math.min(left, Math.max(usual, wanted)) };
  }
  return { size: "list", nameWidth: Math.min(nameWidthFor(names), Math.floor(width / 2)) };
}
