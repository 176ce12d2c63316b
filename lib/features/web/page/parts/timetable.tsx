/** What a plan does over time: a row for each change, with a bar for each step. */

import { durationText } from "../../../../base/duration-text.ts";
import type { TimetableBar, TimetableRow, TimetableView } from "../../change/schemas.ts";
import { nameWidthFor } from "../../column-layout.ts";
import { axisFor } from "../../timetable.ts";
import { useWidth } from "../width.ts";
import { useFew } from "./few.tsx";
import { Mark, type MarkName } from "./marks.tsx";
import "./timetable.css";

const marks: Readonly<Record<TimetableRow["mark"], MarkName>> = {
  started: "started",
  stopped: "can-run",
  moved: "moving",
  restarted: "mended",
  off: "off",
};

/** Narrower bars have no room for their word. */
const LABEL_PERCENT = 9;
const MOST_ROWS = 12;
/** In px. Below this, a change has its mark but not its word. */
const NARROW = 520;

function Bar({ bar, lengthMs }: { readonly bar: TimetableBar; readonly lengthMs: number }) {
  const left = (100 * bar.beginMs) / lengthMs;
  const width = (100 * (bar.endMs - bar.beginMs)) / lengthMs;
  const isNamed = width >= LABEL_PERCENT;
  const from = durationText(bar.beginMs, "exact");
  return (
    <span
      class={isNamed ? `${bar.kind} is-named` : bar.kind}
      style={{ left: `${left}%`, width: `${width}%` }}
      title={`${bar.label}: ${from} to ${durationText(bar.endMs, "exact")}`}
    >
      {isNamed ? bar.label : <span class="unseen">{bar.label}</span>}
    </span>
  );
}

export function Timetable({ plan }: { readonly plan: TimetableView }) {
  const { lengthMs, marksMs } = axisFor(plan);
  const grid = { "--step": `${100 / marksMs.length}%` };
  const [area, width] = useWidth();
  const [rows, more] = useFew(plan.rows, MOST_ROWS, "changes");
  const isNarrow = width < NARROW;
  const names = plan.rows.flatMap(({ name, where }) => [name, ...where.split(" → ")]);
  const nameWidth = Math.max(isNarrow ? 108 : 150, nameWidthFor(names));
  // Otherwise each name gets a line of its own, above its bars.
  const isBeside = width - nameWidth >= (isNarrow ? 200 : 400);
  return (
    <div ref={area}>
      <table
        class={`plan${isBeside ? "" : " stacked"}${isNarrow ? " narrow" : ""}`}
        style={{ "--name": `${nameWidth}px` }}
      >
        <thead>
          <tr>
            <th scope="col">
              <span class="unseen">Resource</span>
            </th>
            <th scope="col">
              <span class="unseen">Change</span>
            </th>
            <th scope="col" class="axis">
              {marksMs.map((ms) => (
                <span key={ms} style={{ left: `${(100 * ms) / lengthMs}%` }}>
                  {durationText(ms, "mark")}
                </span>
              ))}
            </th>
            <th scope="col" class="away">
              Downtime
            </th>
          </tr>
        </thead>
        <tbody>
          {rows.map((row) => (
            <tr key={row.id}>
              <th scope="row">
                {row.name}
                <small>
                  {row.where.split(/(?=→)/).map((part) => (
                    <span key={part}>{part}</span>
                  ))}
                </small>
              </th>
              <td class={`verb is-${row.mark === "off" || row.mark === "stopped" ? "bad" : "run"}`}>
                <Mark name={marks[row.mark]} />
                <span>{row.verb}</span>
              </td>
              <td class="bars" style={grid}>
                {row.bars.map((bar) => (
                  <Bar key={`${bar.label} ${bar.beginMs}`} bar={bar} lengthMs={lengthMs} />
                ))}
              </td>
              <td class="away">{row.away}</td>
            </tr>
          ))}
        </tbody>
      </table>
      {more}
    </div>
  );
}
