/** Where a resource is, in words. */

import { locationsInRow } from "../../board-lines.ts";
import type { NodeRow, ResourceRow } from "../../now/snapshot-schema.ts";
import { cellMarks, Mark } from "./marks.tsx";

/** More nodes than this are counted. */
const MOST_NAMES = 3;

interface LocationsProps {
  readonly row: ResourceRow;
  readonly nodes: readonly NodeRow[];
}

export function Locations({ row, nodes }: LocationsProps) {
  const locations = locationsInRow(row, nodes);
  if (locations.length === 0) return <span class="location">Not running</span>;
  return locations.map(({ cell, nodes: names }) => {
    const mark = cellMarks[cell];
    if (mark === undefined) return null;
    const where = names.length > MOST_NAMES ? `${names.length} nodes` : names.join(", ");
    // The board puts these two marks on some node, but they are about all.
    const isNowhere =
      cell === "stopped-by-hand" || (cell === "blocked" && !row.cells.includes(cell));
    return (
      <span key={cell} class="location">
        <Mark {...mark} />
        <span>
          <span class={cell === "started" ? "unseen" : `is-${mark.tone}`}>
            {mark.word}
            {isNowhere ? "" : " on "}
          </span>
          {isNowhere ? "" : where}
        </span>
      </span>
    );
  });
}
