/** Every mark on one sheet, with its word and its meaning. */
import "./key.css";
import type { ComponentChild } from "preact";
import {
  cellMarks,
  concernMarks,
  Mark,
  type MarkSpec,
  momentMarks,
  nodeMarks,
} from "../parts/marks.tsx";

type Entry = readonly [mark: MarkSpec | undefined, word: string, meaning: string];

const resources: readonly Entry[] = [
  [cellMarks.started, "Started", "works on this node"],
  [cellMarks.promoted, "Promoted", "the one copy that takes writes"],
  [cellMarks.unpromoted, "Replica", "a copy that follows (unpromoted)"],
  [cellMarks.starting, "Starting, stopping", "an operation is under way"],
  [cellMarks["can-run"], "May run here", "allowed, and not needed now"],
  [cellMarks.failed, "Failed", "shown with the agent’s error message"],
  [cellMarks.blocked, "Blocked", "the cluster can do no more by itself"],
  [cellMarks.unmanaged, "Unmanaged", "neither restarted nor moved"],
];

const nodes: readonly Entry[] = [
  [nodeMarks.off, "Fenced", "reset or cut off, so it is certain that nothing runs there"],
  [nodeMarks.silent, "Lost", "stopped responding, and was not fenced: it may still be running"],
  [nodeMarks.joining, "Joining", "in the ring, not yet ready for services"],
  [nodeMarks.stopped, "Offline", "was shut down cleanly, or has not joined"],
  [nodeMarks.standby, "In standby", "votes, but runs no services; also a resource stopped by hand"],
  [momentMarks.changed, "Changed", "a new version of the configuration"],
  [momentMarks.moved, "Moved", "services that went to another node"],
  [momentMarks.mended, "Recovered", "a node came back, a service started again"],
  [concernMarks.attention, "Warning", "services run, but something is at risk"],
];

const colors = [
  ["--run", "Running", "marks and lines of what is in service"],
  ["--bad", "Needs attention", "never for anything that recovers by itself"],
  ["--hand", "Done by hand", "changes, standby, maintenance, focus"],
  ["--ink", "Neutral", "text, and buttons"],
] as const;

function Sheet({ title, children }: { readonly title: string; readonly children: ComponentChild }) {
  return (
    <section>
      <h2>{title}</h2>
      <ul>{children}</ul>
    </section>
  );
}

function Marks({ entries }: { readonly entries: readonly Entry[] }) {
  return entries.map(([mark, word, meaning]) => (
    <li key={word}>
      {mark !== undefined && <Mark {...mark} />}
      <b>{word}</b>
      <span>{meaning}</span>
    </li>
  ));
}

function Lines() {
  return (
    <>
      <li>
        <svg class="m is-idle" viewBox="0 0 34 34" aria-hidden="true">
          <path d="M0 16.5h34v1H0z" />
        </svg>
        <b>Line</b>
        <span>the nodes between which a resource may run</span>
      </li>
      <li>
        <svg class="m is-run" viewBox="0 0 34 34" aria-hidden="true">
          <path
            fill="none"
            stroke="currentColor"
            stroke-width="2.5"
            d="M2 10v14M2 17h29M25 11l6 6-6 6"
          />
        </svg>
        <b>Moved from there</b>
        <span>in the last ten minutes</span>
      </li>
      <li>
        <i class="patch closed" />
        <b>Unavailable</b>
        <span>nothing can run on this node now</span>
      </li>
    </>
  );
}

export function Key() {
  return (
    <>
      <section class="say">
        <h1>Every state has a shape, a word and a colour.</h1>
        <p>The shape alone is enough. Colour only says whether it needs attention.</p>
      </section>
      <div class="key">
        <Sheet title="Resources">
          <Marks entries={resources} />
        </Sheet>
        <Sheet title="Nodes and events">
          <Marks entries={nodes} />
        </Sheet>
        <Sheet title="Colours and lines">
          {colors.map(([color, word, meaning]) => (
            <li key={color}>
              <i class="patch" style={`background:var(${color})`} />
              <b>{word}</b>
              <span>{meaning}</span>
            </li>
          ))}
          <Lines />
        </Sheet>
      </div>
    </>
  );
}
