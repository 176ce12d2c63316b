/** Draws how resources depend on each other. An arrow reads as a sentence: from a resource to what it needs. */

import { Graph, layout } from "@dagrejs/dagre";
import { useEffect, useMemo, useState } from "preact/hooks";
import { type Figure, figuresOf } from "../../details/figures.ts";
import type { DependencyGraph } from "../../details/schemas.ts";
import { read, reasonOf } from "../api.ts";
import { snapshot } from "../live.ts";
import { Notice } from "../parts/notice.tsx";
import { useWidth } from "../width.ts";

/** Nobody can follow more arrows, and their layout takes seconds. */
const MOST_ARROWS = 60;
/** Widths of a letter in cluster.css, and heights, in pixels. */
const [NAME_LETTER, LABEL_LETTER, BOX_HEIGHT, LABEL_HEIGHT] = [8.3, 6.2, 28, 16];

const whyPath = (name: string): string => `/why/${encodeURIComponent(name)}`;

function laidOut({ names, arrows }: Figure): Graph {
  const graph = new Graph();
  graph.setGraph({ nodesep: 20, ranksep: 40, marginx: 2, marginy: 2 });
  for (const name of names) {
    graph.setNode(name, { width: name.length * NAME_LETTER + 20, height: BOX_HEIGHT });
  }
  for (const { resource, on, label } of arrows) {
    graph.setEdge(resource, on, { width: label.length * LABEL_LETTER, height: LABEL_HEIGHT });
  }
  layout(graph);
  return graph;
}

function Drawing({ figure, graph }: { readonly figure: Figure; readonly graph: Graph }) {
  const { width, height } = graph.graph();
  return (
    <svg viewBox={`0 0 ${width} ${height}`} width={width} height={height}>
      <title>What depends on {figure.names[0]}</title>
      {figure.arrows.map(({ resource, on, label, isMandatory }) => {
        const { points, x, y } = graph.edge(resource, on);
        const line = points.map((point: { x: number; y: number }) => `${point.x},${point.y}`);
        return (
          <g key={`${resource} ${on}`}>
            <title>{`${resource} ${label} ${on}`}</title>
            <polyline
              marker-end="url(#arrowhead)"
              points={line.join(" ")}
              class={isMandatory ? undefined : "optional"}
            />
            <text x={x} y={y}>
              {label}
            </text>
          </g>
        );
      })}
      {figure.names.map((name) => {
        const box = graph.node(name);
        return (
          <a key={name} href={whyPath(name)}>
            <rect
              x={box.x - box.width / 2}
              y={box.y - BOX_HEIGHT / 2}
              width={box.width}
              height={BOX_HEIGHT}
            />
            <text x={box.x} y={box.y}>
              {name}
            </text>
          </a>
        );
      })}
    </svg>
  );
}

function Sentences({ figure }: { readonly figure: Figure }) {
  return (
    <ul>
      {figure.arrows.map(({ resource, on, label }) => (
        <li key={`${resource} ${on}`}>
          <a href={whyPath(resource)}>{resource}</a> {label} <a href={whyPath(on)}>{on}</a>
        </li>
      ))}
    </ul>
  );
}

/** A drawing that does not fit becomes a list. */
function Shown({ figure, room }: { readonly figure: Figure; readonly room: number }) {
  const graph = useMemo(
    () => (figure.arrows.length > MOST_ARROWS ? undefined : laidOut(figure)),
    [figure],
  );
  const fits = graph !== undefined && graph.graph().width <= room;
  return (
    <figure>
      {fits ? <Drawing figure={figure} graph={graph} /> : <Sentences figure={figure} />}
    </figure>
  );
}

export function Dependencies() {
  const [area, room] = useWidth();
  const [figures, setFigures] = useState<readonly Figure[]>();
  const [problem, setProblem] = useState("");
  const version = snapshot.value?.cluster.version;
  useEffect(() => {
    if (version === undefined) return;
    let isWanted = true;
    read<DependencyGraph>("/api/graph").then(
      ({ dependencies }) => {
        if (!isWanted) return;
        setFigures(figuresOf(dependencies));
        setProblem("");
      },
      (error: unknown) => isWanted && setProblem(reasonOf(error)),
    );
    return () => {
      isWanted = false;
    };
  }, [version]);
  return (
    <section class="graph" aria-labelledby="graph">
      <header class="bar">
        <h2 id="graph">What depends on what</h2>
        <span class="quiet">orders of starts, and colocations</span>
      </header>
      {problem !== "" && <Notice kind="bad">{problem}</Notice>}
      {figures?.length === 0 && (
        <p class="note">
          There is no order or colocation to draw. The order within a group is not drawn here.
        </p>
      )}
      <svg class="unseen" aria-hidden="true">
        <marker
          id="arrowhead"
          viewBox="0 0 8 8"
          refX="8"
          refY="4"
          markerWidth="8"
          markerHeight="8"
          orient="auto"
        >
          <path d="M0 0 8 4 0 8z" />
        </marker>
      </svg>
      <div class="figures" ref={area}>
        {figures?.map((figure) => (
          <Shown key={figure.names[0]} figure={figure} room={room} />
        ))}
      </div>
    </section>
  );
}
