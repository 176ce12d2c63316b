/** Where the changed resources will be: the same columns as on the screen "Now". */
import type { NodeChange } from "../../change/schemas.ts";
import type { NodeRow } from "../../now/snapshot-schema.ts";
import { snapshot } from "../live.ts";
import { AfterTable } from "../parts/after-table.tsx";
import { Mark, nodeMarks } from "../parts/marks.tsx";

/** On these nodes, nothing can run. */
const CLOSED: ReadonlySet<NodeRow["condition"]> = new Set<NodeRow["condition"]>([
  "stopped",
  "off",
  "silent",
]);

interface CellProps {
  readonly change: NodeChange;
  readonly nodes: readonly NodeRow[];
  readonly at: number;
}

function Cell({ change: { from, to }, nodes, at }: CellProps) {
  const node = nodes[at];
  if (node === undefined || CLOSED.has(node.condition)) {
    return (
      <td class="c closed">
        <span class="unseen">unavailable</span>
      </td>
    );
  }
  const start = nodes.findIndex(({ id }) => id === from);
  const columns = start < 0 ? 0 : at - start;
  if (node.id === to) {
    return (
      <td class="c none">
        {columns !== 0 && (
          <span
            class={columns < 0 ? "came back" : "came"}
            style={{ "--n": String(Math.abs(columns)) }}
          />
        )}
        <Mark name="started" tone="run" label={from === to ? "stays here" : "comes here"} />
        {from === undefined && <span class="w is-run">New</span>}
      </td>
    );
  }
  if (node.id === from && to !== undefined) {
    return (
      <td class="c none">
        <span class="unseen">leaves this node</span>
      </td>
    );
  }
  return (
    <td class="c none">
      <Mark name="can-run" tone={node.id === from ? "bad" : "idle"} />
      {node.id === from && <span class="w is-bad">Stops</span>}
    </td>
  );
}

export function NodesAfter({ changes }: { readonly changes: readonly NodeChange[] }) {
  const nodes = snapshot.value?.nodes ?? [];
  return (
    <AfterTable
      caption="Where they will be"
      nodes={nodes.map(({ id, condition }) => ({ name: id, mark: nodeMarks[condition] }))}
      rows={changes.map((change) => ({
        name: change.resource,
        cells: nodes.map(({ id }, at) => <Cell key={id} change={change} nodes={nodes} at={at} />),
      }))}
    />
  );
}
