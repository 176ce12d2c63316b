/** The board: nodes are columns, resources are lines. Their sequence never changes with their state. */

import { signal } from "@preact/signals";
import { ageText } from "../../ages.ts";
import { foldedRows, isUnwell } from "../../board-lines.ts";
import { columnLayout } from "../../column-layout.ts";
import { isAway, nodeText, nodeWord } from "../../node-text.ts";
import type { CellCondition, NodeRow, ResourceRow } from "../../now/snapshot-schema.ts";
import { capital } from "../../now/words.ts";
import { commonLength } from "../../short-names.ts";
import { isNew, shownCells, type TrackPart, trackParts, type Way, wayOf } from "../../tracks.ts";
import { now } from "../live.ts";
import { useWidth } from "../width.ts";
import { Locations } from "./locations.tsx";
import { cellMarks, Mark, nodeMarks } from "./marks.tsx";

/** States whose mark needs no word beside it. */
const PLAIN: ReadonlySet<CellCondition> = new Set<CellCondition>([
  "started",
  "unpromoted",
  "can-run",
]);
/** With more columns, there is no room for words. */
const MOST_WITH_WORDS = 4;

const sections = {
  services: "Services",
  everywhere: "On every node",
  fencing: "Fence devices",
} as const;

/** The groups that somebody has folded, and the services that they have opened, across screens. */
export const folded = signal<ReadonlySet<string>>(new Set());

function toggleFold(id: string): void {
  const next = new Set(folded.value);
  if (!next.delete(id)) next.add(id);
  folded.value = next;
}

interface NodeHeadProps {
  readonly node: NodeRow;
  readonly isDense: boolean;
  /** So many letters at its beginning are the same for all nodes, and step back. */
  readonly common: number;
}

/** A common beginning of fewer letters does no harm. */
const LONG_BEGINNING = 10;

function NodeHead({ node, isDense, common }: NodeHeadProps) {
  const at =
    isDense && common >= LONG_BEGINNING ? node.id.slice(0, common).replace(/\d+$/, "").length : 0;
  const mark = nodeMarks[node.condition];
  const isWell = node.condition === "online";
  return (
    <th scope="col" class={isDense && mark !== undefined ? `is-${mark.tone}` : undefined}>
      <b class={mark === undefined ? undefined : `is-${mark.tone}`}>
        {mark !== undefined && !isDense && <Mark {...mark} />}
        <a href={`/nodes/${encodeURIComponent(node.id)}`}>
          {at > 0 && <span class="common">{node.id.slice(0, at)}</span>}
          {node.id.slice(at)}
        </a>
      </b>
      <small>{!isDense ? nodeText(node, now.value) : isWell ? node.running : nodeWord(node)}</small>
    </th>
  );
}

function wordFor(cell: CellCondition, node: NodeRow): string {
  if (cell === "closed") return `The node is ${nodeWord(node)}`;
  return cellMarks[cell]?.word ?? "Cannot run here";
}

interface CellProps {
  readonly cell: CellCondition;
  readonly node: NodeRow;
  readonly track: TrackPart;
  readonly way: Way | undefined;
  readonly from: string | undefined;
  readonly health: ResourceRow["health"];
}

function Cell({ cell, node, track, way, from, health }: CellProps) {
  const mark = cellMarks[cell];
  const word =
    cell === "failed" && health?.node === node.id ? capital(health.condition) : wordFor(cell, node);
  const style = way === undefined ? "" : `--n:${Math.abs(way.columns)}`;
  const isClosed = cell === "closed";
  return (
    <td class={`c ${track}${isClosed ? " closed" : ""}`}>
      {way !== undefined && <span class={`came${way.columns < 0 ? " back" : ""}`} style={style} />}
      {mark !== undefined && <Mark {...mark} />}
      {mark === undefined || PLAIN.has(cell) ? (
        <span class="unseen">{word}</span>
      ) : (
        <span class={`w is-${mark.tone}${way !== undefined && way.columns < 0 ? " before" : ""}`}>
          {word}
        </span>
      )}
      {way !== undefined && <span class="unseen">, came from {from}</span>}
    </td>
  );
}

/** How long a resource has been as it is. Only this changes every second. */
function Since({ row }: { readonly row: ResourceRow }) {
  const { since } = row;
  return (
    <td class={`since${isNew(row, now.value) ? " new" : ""}`}>
      {since === undefined ? "" : ageText(now.value - since)}
    </td>
  );
}

interface LineProps {
  readonly row: ResourceRow;
  readonly nodes: readonly NodeRow[];
  readonly isLastPart: boolean;
  readonly hasColumns: boolean;
  /** Undefined unless it is the head of a group that can be folded. */
  readonly isFolded: boolean | undefined;
}

function Cells({ row, nodes }: Pick<LineProps, "row" | "nodes">) {
  if (row.cells.length === 0) return nodes.map((node) => <EmptyCell key={node.id} node={node} />);
  const tracks = trackParts(row);
  const cells = shownCells(row);
  const way = wayOf(row, nodes);
  return nodes.map((node, i) => (
    <Cell
      key={node.id}
      cell={cells[i] ?? "closed"}
      node={node}
      track={tracks[i] ?? "none"}
      way={way?.to === i ? way : undefined}
      from={row.cameFrom}
      health={row.health}
    />
  ));
}

function Health({ row }: Pick<LineProps, "row">) {
  if (row.health === undefined) return null;
  const { condition } = row.health;
  const usual = condition === "healthy" || condition === "starting" ? "run" : "hand";
  return <span class={`health is-${isUnwell(row) ? "bad" : usual}`}>{condition}</span>;
}

function Line({ row, nodes, isLastPart, hasColumns, isFolded }: LineProps) {
  const part = row.parent === undefined ? undefined : `part${isLastPart ? " end" : ""}`;
  return (
    <tr class={part && "member"}>
      <th scope="row" class={part}>
        <div>
          <a href={`/why/${encodeURIComponent(row.id)}`}>{row.id}</a>
          <Health row={row} />
          {isFolded !== true && <small class="agent">{row.about}</small>}
          {isFolded !== undefined && (
            <button
              type="button"
              class="fold"
              aria-expanded={!isFolded}
              aria-label={`Members of ${row.id}${isFolded ? `: ${row.about}` : ""}`}
              onClick={() => toggleFold(row.id)}
            >
              {isFolded && row.about}
            </button>
          )}
        </div>
      </th>
      {hasColumns ? (
        <Cells row={row} nodes={nodes} />
      ) : (
        <td class="where">{row.cells.length > 0 && <Locations row={row} nodes={nodes} />}</td>
      )}
      <Since row={row} />
    </tr>
  );
}

/** The part of a column between two lines. */
function EmptyCell({ node }: { readonly node: NodeRow }) {
  return (
    <td class={isAway(node.condition) || node.condition === "standby" ? "closed" : undefined} />
  );
}

interface SectionProps extends Pick<LineProps, "nodes" | "hasColumns"> {
  readonly name: keyof typeof sections;
  readonly rows: readonly ResourceRow[];
  readonly foldOf: (row: ResourceRow) => boolean | undefined;
}

function Section({ name, rows, nodes, hasColumns, foldOf }: SectionProps) {
  if (rows.length === 0) return null;
  return (
    <tbody>
      {name !== "services" && (
        <tr class="head">
          <th scope="rowgroup">{sections[name]}</th>
          {hasColumns ? nodes.map((node) => <EmptyCell key={node.id} node={node} />) : <td />}
          <td class="since" />
        </tr>
      )}
      {rows.map((row, i) => (
        <Line
          key={row.id}
          row={row}
          nodes={nodes}
          hasColumns={hasColumns}
          isLastPart={row.parent !== undefined && rows[i + 1]?.parent !== row.parent}
          isFolded={foldOf(row)}
        />
      ))}
    </tbody>
  );
}

interface ClusterTableProps {
  readonly nodes: readonly NodeRow[];
  readonly resources: readonly ResourceRow[];
  /** What a filter has left of them. Nothing is folded then, so that it shows all that it has found. */
  readonly selected?: readonly ResourceRow[] | undefined;
  /** So many lines that they must be small. */
  readonly isLong: boolean;
}

/** In px. Narrower boards have no column for the age, and no words beside the marks. */
const NARROW = 690;

export function ClusterTable({ nodes, resources, selected, isLong }: ClusterTableProps) {
  const [area, width] = useWidth();
  const groups = new Set(resources.flatMap(({ parent }) => parent ?? []));
  const isClosed = ({ id, health }: ResourceRow): boolean =>
    groups.has(id) && folded.value.has(id) === (health === undefined);
  const closed = new Set(resources.filter(isClosed).map(({ id }) => id));
  const rows = selected ?? foldedRows(resources, closed);
  const { size, nameWidth } = columnLayout(width, {
    // The head of a group has its button too.
    names: resources.map(({ id }) => (groups.has(id) ? `${id} +` : id)),
    nodes: nodes.map(({ id }) => id),
    otherWidth: width < NARROW ? 0 : isLong ? 56 : 88,
    isLong,
  });
  const [isDense, hasColumns] = [size === "dense", size !== "list"];
  const more = `${nodes.length > MOST_WITH_WORDS ? " wordless" : ""}${width < NARROW ? " narrow" : ""}`;
  const common = commonLength(nodes.map(({ id }) => id));
  const foldOf = ({ id }: ResourceRow) =>
    selected === undefined && groups.has(id) ? closed.has(id) : undefined;
  return (
    <div ref={area}>
      <table class={`board ${size}${more}`} style={{ "--name": `${nameWidth}px` }}>
        <caption class="unseen">Where each resource runs</caption>
        <thead>
          <tr>
            <th class="name" scope="col">
              {isDense ? "Resources running" : sections.services}
            </th>
            {hasColumns ? (
              nodes.map((node) => (
                <NodeHead key={node.id} node={node} isDense={isDense} common={common} />
              ))
            ) : (
              <th class="where" scope="col">
                Where
              </th>
            )}
            <th class="since" scope="col">
              {isDense ? "Age" : "Last change"}
            </th>
          </tr>
        </thead>
        {(["services", "everywhere", "fencing"] as const).map((name) => (
          <Section
            key={name}
            name={name}
            nodes={nodes}
            hasColumns={hasColumns}
            foldOf={foldOf}
            rows={rows.filter(
              ({ section, service }) => (service === undefined ? section : "services") === name,
            )}
          />
        ))}
      </table>
    </div>
  );
}

const legend = [
  "started",
  "promoted",
  "unpromoted",
  "starting",
  "can-run",
  "failed",
  "blocked",
  "stopped-by-hand",
  "unmanaged",
] as const;

/** The marks that are most often seen. */
export function Legend() {
  return (
    <ul class="legend" aria-label="Legend">
      {legend.map((cell) => {
        const mark = cellMarks[cell];
        if (mark === undefined) return null;
        return (
          <li key={cell}>
            <Mark {...mark} />
            {cell === "starting" ? "starting or stopping" : mark.word.toLowerCase()}
          </li>
        );
      })}
      <li>
        <a href="/key">full legend</a>
      </li>
    </ul>
  );
}
