/** One event of the history and one version of the configuration, as the page gets them. */
import type { DifferenceLine } from "../difference.ts";

export interface StoryStep {
  /** Milliseconds since the event. */
  readonly after: number;
  readonly text: string;
}

/** A change of the configuration: its versions, and what is different. */
export interface VersionChange {
  readonly before: string;
  readonly after: string;
  readonly lines: readonly DifferenceLine[];
  /** The same in words. */
  readonly words: readonly string[];
}

export interface EventDetail {
  readonly id: string;
  readonly at: number;
  readonly title: string;
  readonly steps: readonly StoryStep[];
  /** Undefined if nobody changed anything. */
  readonly change?: VersionChange;
  /** Why the diff cannot be shown. */
  readonly trouble?: string;
  /** How often the configuration was changed since then. */
  readonly changesSince: number;
  /** The version now. */
  readonly current: string;
  /** Commands that show the same. */
  readonly commands: readonly string[];
}

export interface VersionRow {
  readonly version: string;
  readonly at: number;
  readonly text: string;
}

/** A whole version, in crm syntax. */
export interface VersionText {
  readonly version: string;
  readonly at: number;
  /** Who made it, with which program, on which node. */
  readonly user: string;
  readonly client: string;
  readonly node: string;
  readonly text: string;
}
