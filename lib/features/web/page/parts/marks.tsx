/** The marks: one shape for each state, drawn once, used everywhere. Colour never stands alone. */
import { NODE_WORDS } from "../../node-text.ts";
import type { CellCondition, Concern, Moment, NodeCondition } from "../../now/snapshot-schema.ts";

export type MarkName =
  | "started"
  | "promoted"
  | "unpromoted"
  | "moving"
  | "can-run"
  | "failed"
  | "blocked"
  | "off"
  | "silent"
  | "by-hand"
  | "unmanaged"
  | "changed"
  | "mended"
  | "moved"
  | "note";
export type Tone = "run" | "bad" | "hand" | "idle";

/** A shape, its colour, and what it means. */
export interface MarkSpec {
  readonly name: MarkName;
  readonly tone: Tone;
  readonly word: string;
}

export const cellMarks: Readonly<Record<CellCondition, MarkSpec | undefined>> = {
  started: { name: "started", tone: "run", word: "Started" },
  promoted: { name: "promoted", tone: "run", word: "Promoted" },
  unpromoted: { name: "unpromoted", tone: "run", word: "Replica" },
  starting: { name: "moving", tone: "run", word: "Starting" },
  stopping: { name: "moving", tone: "run", word: "Stopping" },
  failed: { name: "failed", tone: "bad", word: "Failed" },
  blocked: { name: "blocked", tone: "bad", word: "Blocked" },
  unmanaged: { name: "unmanaged", tone: "hand", word: "Unmanaged" },
  "stopped-by-hand": { name: "by-hand", tone: "hand", word: "Stopped by hand" },
  "can-run": { name: "can-run", tone: "idle", word: "May run here" },
  "cannot-run": undefined,
  closed: undefined,
};

export const offlineMark: MarkSpec = { name: "off", tone: "idle", word: NODE_WORDS.stopped };

/** Nodes that are well have no mark. */
export const nodeMarks: Readonly<Record<NodeCondition, MarkSpec | undefined>> = {
  online: undefined,
  standby: { name: "by-hand", tone: "hand", word: NODE_WORDS.standby },
  maintenance: { name: "unmanaged", tone: "hand", word: NODE_WORDS.maintenance },
  joining: { name: "moving", tone: "run", word: NODE_WORDS.joining },
  leaving: { name: "moving", tone: "hand", word: NODE_WORDS.leaving },
  stopped: offlineMark,
  off: { name: "off", tone: "bad", word: NODE_WORDS.off },
  silent: { name: "silent", tone: "bad", word: NODE_WORDS.silent },
};

export const concernMarks: Readonly<Record<Concern["mark"], MarkSpec>> = {
  failed: { name: "failed", tone: "bad", word: "Failed" },
  blocked: { name: "blocked", tone: "bad", word: "Blocked" },
  off: { name: "off", tone: "bad", word: "Fenced" },
  silent: { name: "silent", tone: "bad", word: "Lost" },
  "by-hand": { name: "by-hand", tone: "hand", word: "Done by hand" },
  attention: { name: "note", tone: "idle", word: "Warning" },
};

export const momentMarks: Readonly<Record<Moment["mark"], MarkSpec>> = {
  failed: { name: "failed", tone: "bad", word: "Failure" },
  off: { name: "off", tone: "bad", word: "Fencing" },
  silent: { name: "silent", tone: "bad", word: "Node lost" },
  changed: { name: "changed", tone: "hand", word: "Change" },
  mended: { name: "mended", tone: "idle", word: "Recovered" },
  moved: { name: "moved", tone: "run", word: "Move" },
  "by-hand": offlineMark,
};

interface MarkProps {
  readonly name: MarkName;
  /** Default: the colour of the text around it. */
  readonly tone?: Tone | undefined;
  /** For screen readers, if there is no text that says the same. */
  readonly label?: string | undefined;
}

/** Draws a mark. */
export function Mark({ name, tone, label }: MarkProps) {
  const known = label === undefined ? { "aria-hidden": true } : { role: "img" as const };
  return (
    <svg class={tone === undefined ? "m" : `m is-${tone}`} {...known} aria-label={label}>
      <use href={`#mark-${name}`} />
    </svg>
  );
}

const ring = { fill: "none", stroke: "currentColor" } as const;

/** All shapes, once for each page. */
export function MarkShapes() {
  const box = { viewBox: "0 0 20 20" };
  return (
    <svg class="marks" aria-hidden="true">
      <symbol id="mark-started" {...box}>
        <circle cx="10" cy="10" r="6.2" />
      </symbol>
      <symbol id="mark-promoted" {...box}>
        <circle cx="10" cy="10" r="4.6" />
        <circle cx="10" cy="10" r="8.2" {...ring} stroke-width="2.2" />
      </symbol>
      <symbol id="mark-unpromoted" {...box}>
        <circle cx="10" cy="10" r="5.1" {...ring} stroke-width="2.4" />
      </symbol>
      <symbol id="mark-moving" {...box}>
        <circle cx="10" cy="10" r="5.1" {...ring} stroke-width="2.4" />
        <path d="M10 4.9a5.1 5.1 0 0 1 0 10.2Z" />
      </symbol>
      <symbol id="mark-can-run" {...box}>
        <circle cx="10" cy="10" r="2" />
      </symbol>
      <symbol id="mark-failed" {...box}>
        <path fill-rule="evenodd" d="M10 1.6 19.2 17.8H.8ZM8.9 7v5.2h2.2V7Zm0 6.7v2.2h2.2v-2.2Z" />
      </symbol>
      <symbol id="mark-blocked" {...box}>
        <path fill-rule="evenodd" d="M2.8 2.8h14.4v14.4H2.8ZM5.6 8.8v2.4h8.8V8.8Z" />
      </symbol>
      <symbol id="mark-off" {...box}>
        <path
          {...ring}
          stroke-width="2.3"
          stroke-linecap="round"
          d="M10 2.5v7M5.6 5.2a6.6 6.6 0 1 0 8.8 0"
        />
      </symbol>
      <symbol id="mark-silent" {...box}>
        <circle cx="10" cy="10" r="7.6" {...ring} stroke-width="2" stroke-dasharray="3.2 2.8" />
        <path {...ring} stroke-width="1.9" d="M7.7 8.2a2.3 2.3 0 1 1 3.2 2.1c-.7.3-.9.6-.9 1.4" />
        <circle cx="10" cy="13.9" r="1.2" />
      </symbol>
      <symbol id="mark-by-hand" {...box}>
        <path d="M5 4.5h3.6v11H5zM11.4 4.5H15v11h-3.6z" />
      </symbol>
      <symbol id="mark-unmanaged" {...box}>
        <circle cx="10" cy="10" r="4" />
        <path {...ring} stroke-width="2" d="M6 2.8H2.8v14.4H6M14 2.8h3.2v14.4H14" />
      </symbol>
      <symbol id="mark-changed" {...box}>
        <path d="M10 2.6 17.4 10 10 17.4 2.6 10Z" />
      </symbol>
      <symbol id="mark-mended" {...box}>
        <path
          {...ring}
          stroke-width="2.3"
          stroke-linecap="round"
          stroke-linejoin="round"
          d="M15.8 8.2A6.2 6.2 0 1 0 16 12M16.6 3.6v4.8h-4.8"
        />
      </symbol>
      <symbol id="mark-moved" {...box}>
        <path {...ring} stroke-width="2.4" d="M3 5v10M3 10h12M10.6 5.6 15 10l-4.4 4.4" />
      </symbol>
      <symbol id="mark-note" {...box}>
        <circle cx="10" cy="10" r="7.4" {...ring} stroke-width="2" />
        <path d="M8.9 5.4h2.2v5.4H8.9zM8.9 12.3h2.2v2.2H8.9z" />
      </symbol>
    </svg>
  );
}
