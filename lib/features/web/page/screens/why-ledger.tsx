/** What speaks for and against each node. */

import { nodeWord } from "../../node-text.ts";
import type { NodeRow } from "../../now/snapshot-schema.ts";
import type { WhyNode, WhyView } from "../../why/schema.ts";
import { changeText } from "../../why/view.ts";
import { snapshot } from "../live.ts";
import { useFew } from "../parts/few.tsx";
import { cellMarks, Mark, type MarkSpec, nodeMarks } from "../parts/marks.tsx";
import { useWidth } from "../width.ts";

/** Returns a node that cannot be used, as the first screen shows it. */
function unusableRow({ name, state }: WhyNode): NodeRow | undefined {
  if (state === "usable") return undefined;
  return snapshot.value?.nodes.find(({ id, condition }) => id === name && condition !== "online");
}

function stateMark(node: WhyNode): MarkSpec | undefined {
  return nodeMarks[unusableRow(node)?.condition ?? "online"];
}

function stateText(node: WhyNode): string {
  const row = unusableRow(node);
  return `${node.name}: ${row === undefined ? node.state : nodeWord(row)}`;
}

function NodeHead({ node }: { readonly node: WhyNode }) {
  const mark = stateMark(node);
  return (
    <th scope="col" class={node.isChosen ? "win" : mark && `is-${mark.tone}`}>
      {mark !== undefined && <Mark {...mark} />}
      {node.name}
    </th>
  );
}

const cellClass = (node: WhyNode | undefined, more = "") =>
  `${node?.isChosen ? "win" : ""} ${more}`.trim() || undefined;

const toneClass = (node: WhyNode) => `is-${stateMark(node)?.tone ?? "idle"}`;

function Total({ node }: { readonly node: WhyNode }) {
  const isOpen = node.state === "usable" || node.isChosen;
  const text = node.score === undefined ? "not allowed" : changeText(node.score).replace("+", "");
  return (
    <td
      class={cellClass(node, isOpen ? "" : toneClass(node))}
      title={isOpen ? undefined : `${text} in all`}
    >
      {isOpen && !node.isHeld ? text : "not now"}
    </td>
  );
}

function Result({ node }: { readonly node: WhyNode }) {
  const isOpen = node.state === "usable" || node.isChosen;
  const here = node.hasFailed ? cellMarks.failed : cellMarks.started;
  const known = node.isCurrent ? here : isOpen ? undefined : stateMark(node);
  return (
    <td class={cellClass(node)}>
      <Mark {...(known ?? { name: "can-run", tone: "idle" })} />
      {node.isChosen ? <b>{node.result}</b> : node.result}
    </td>
  );
}

function Availability({ nodes }: { readonly nodes: readonly WhyNode[] }) {
  const away = nodes.filter(({ state }) => state !== "usable");
  if (away.length === 0) return null;
  return (
    <tr>
      <th scope="row">
        The node is available
        <small>{away.map(stateText).join(", ")}</small>
      </th>
      {nodes.map((node) => (
        <td key={node.name} class={cellClass(node, node.state === "usable" ? "" : toneClass(node))}>
          {node.state === "usable" ? "yes" : "no"}
        </td>
      ))}
    </tr>
  );
}

function Ledger({ view }: { readonly view: WhyView }) {
  const { nodes, factors } = view;
  return (
    <table class="ledger">
      <caption class="unseen">The scores of each node</caption>
      <thead>
        <tr>
          <th scope="col">Reason</th>
          {nodes.map((node) => (
            <NodeHead key={node.name} node={node} />
          ))}
        </tr>
      </thead>
      <tbody>
        <Availability nodes={nodes} />
        {factors.map(({ title, detail, changes }, row) => (
          <tr key={row}>
            <th scope="row">
              {title}
              {detail !== "" && <small>{detail}</small>}
            </th>
            {changes.map((change, i) => (
              <td key={nodes[i]?.name} class={cellClass(nodes[i], change === 0 ? "nil" : "")}>
                {changeText(change, nodes[i]?.isHeld)}
              </td>
            ))}
          </tr>
        ))}
        {factors.length === 0 && (
          <tr>
            <th scope="row">Nothing prefers one node to another</th>
            {nodes.map((node) => (
              <td key={node.name} class={cellClass(node, "nil")}>
                0
              </td>
            ))}
          </tr>
        )}
      </tbody>
      <tfoot>
        <tr class="sum">
          <th scope="row">Total</th>
          {nodes.map((node) => (
            <Total key={node.name} node={node} />
          ))}
        </tr>
        <tr class="verdict">
          <th scope="row">
            <span class="unseen">Result</span>
          </th>
          {nodes.map((node) => (
            <Result key={node.name} node={node} />
          ))}
        </tr>
      </tfoot>
    </table>
  );
}

/** The same for more nodes than there is room for columns: a line for each node, the best first. */
function NodeLines({ view: { nodes, factors } }: { readonly view: WhyView }) {
  const rank = ({ isChosen, state, score = -Infinity }: WhyNode) =>
    isChosen ? Number.MAX_VALUE : state === "usable" ? Math.max(score, -1e9) : -1e10;
  const sorted = nodes.toSorted((a, b) => rank(b) - rank(a));
  const [shown, more] = useFew(sorted, MOST_LINES, "nodes");
  return (
    <>
      <table class="ledger down">
        <caption class="unseen">The scores of each node</caption>
        <thead>
          <tr>
            <th scope="col">Node and its scores</th>
            <th scope="col">Total</th>
            <th scope="col">Result</th>
          </tr>
        </thead>
        <tbody>
          {shown.map((node) => (
            <tr key={node.name} class="verdict">
              <th scope="row" class={cellClass(node)}>
                {node.name}
                {factors.map(({ title, detail, changes }, at) => {
                  const change = changes[nodes.indexOf(node)] ?? 0;
                  if (change === 0) return null;
                  return (
                    <small key={at}>
                      <b>{changeText(change, node.isHeld)}</b> {title}{" "}
                      {detail !== "" && `(${detail})`}
                    </small>
                  );
                })}
              </th>
              <Total node={node} />
              <Result node={node} />
            </tr>
          ))}
        </tbody>
      </table>
      {more}
    </>
  );
}

const MOST_LINES = 5;
/** In px: a column with its score, and what a letter of its head needs. Names can take two lines. */
const COLUMN = { least: 74, letter: 5 } as const;

export function Scores({ view }: { readonly view: WhyView }) {
  const [area, width] = useWidth();
  const column = Math.max(
    COLUMN.least,
    ...view.nodes.map(({ name }) => name.length * COLUMN.letter + 16),
  );
  const hasColumns = view.nodes.length * column <= width * 0.64;
  return <div ref={area}>{hasColumns ? <Ledger view={view} /> : <NodeLines view={view} />}</div>;
}
