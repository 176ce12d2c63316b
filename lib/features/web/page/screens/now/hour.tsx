/** The last hour as a line of time. */

import { clockAt } from "../../../ages.ts";
import { LABEL_WIDTH, layOutMoments, NOW_AT, type PlacedMoment } from "../../../now/hour.ts";
import type { Moment } from "../../../now/snapshot-schema.ts";
import { now, timed } from "../../live.ts";
import { Mark, momentMarks } from "../../parts/marks.tsx";

/** A text further away from its mark than this gets a line to it. */
const NEAR = 0.5;
/** Lines to texts even further away would be nearly level, and run into each other. Then each text has its own mark instead. */
const FAR = 10;

/** Leads from a mark to its text, if that had to move aside. */
function Leader({ at, label }: PlacedMoment) {
  if (label === undefined || Math.abs(label - at) < NEAR) return null;
  return <line x1={`${at}%`} y1="0" x2={`${label + NEAR}%`} y2="100%" />;
}

/** In percent. A mark nearer to the next one would be half below it. */
const MARK_WIDTH = 1.4;

/** Returns the events whose marks have room; each text has its own line to its place. */
const visible = (placed: readonly PlacedMoment[]) =>
  placed.filter(({ at }, i) => (placed[i + 1]?.at ?? 100) - at >= MARK_WIDTH);

function spanText({ at, until = at }: Moment): string {
  const [first, last] = [timed(clockAt(at)), timed(clockAt(until))];
  return first === last ? first : `${first} to ${last}`;
}

export function Hour({ moments }: { readonly moments: readonly Moment[] }) {
  const placed = layOutMoments(moments, now.value);
  const isCrowded = placed.some(({ at, label = at }) => Math.abs(label - at) > FAR);
  return (
    <section class="hour" aria-labelledby="hour">
      <header>
        <h2 id="hour">The last hour</h2>
        <a href="/history">History</a>
      </header>
      <div class="line" aria-hidden="true" style={`--now:${NOW_AT}%`}>
        {visible(placed).map(({ moment, at }) => (
          <span key={moment.id} style={`--at:${at.toFixed(2)}%`} title={moment.text}>
            <Mark {...momentMarks[moment.mark]} />
          </span>
        ))}
        <i>now</i>
      </div>
      <svg class="leaders" aria-hidden="true">
        {!isCrowded && placed.map((one) => <Leader key={one.moment.id} {...one} />)}
      </svg>
      {moments.length === 0 && <p class="quiet">Nothing happened.</p>}
      <ol class={isCrowded ? "crowded" : undefined}>
        {placed.map(({ moment, label }) => (
          <li
            key={moment.id}
            class={label === undefined ? "old" : undefined}
            style={`--label:${(label ?? 0) + 1};--w:${LABEL_WIDTH}`}
          >
            <Mark {...momentMarks[moment.mark]} />
            <time>{spanText(moment)}</time>
            {moment.text}
          </li>
        ))}
      </ol>
    </section>
  );
}
