/** A small board that shows where a change takes resources. Without room for a column for each node, the timetable says the same. */
import type { ComponentChildren } from "preact";
import { columnLayout } from "../../column-layout.ts";
import { useWidth } from "../width.ts";
import { Mark, type MarkSpec } from "./marks.tsx";

interface AfterTableProps {
  readonly caption: string;
  readonly nodes: readonly { readonly name: string; readonly mark: MarkSpec | undefined }[];
  readonly rows: readonly { readonly name: string; readonly cells: ComponentChildren }[];
}

export function AfterTable({ caption, nodes, rows }: AfterTableProps) {
  const [area, width] = useWidth();
  const { size, nameWidth } = columnLayout(width, {
    names: rows.map(({ name }) => name),
    nodes: nodes.map(({ name }) => name),
    otherWidth: 0,
  });
  return (
    <div ref={area}>
      {size !== "list" && rows.length > 0 && (
        <table
          class={size === "dense" ? "board after dense wordless" : "board after"}
          style={{ "--name": `${nameWidth}px` }}
        >
          <caption>{caption}</caption>
          <thead>
            <tr>
              <th class="name" scope="col">
                <span class="unseen">Resource</span>
              </th>
              {nodes.map(({ name, mark }) => (
                <th key={name} scope="col">
                  <b class={mark && `is-${mark.tone}`}>
                    {mark !== undefined && <Mark {...mark} label={mark.word} />}
                    {name}
                  </b>
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {rows.map(({ name, cells }, at) => (
              <tr key={at}>
                <th scope="row">{name}</th>
                {cells}
              </tr>
            ))}
          </tbody>
        </table>
      )}
    </div>
  );
}
