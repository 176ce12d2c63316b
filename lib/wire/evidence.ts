/** What a service has written during a failure, as hosts store it and tell it to each other (docs/reference/status.md "Evidence"). */
import * as v from "valibot";
import { type Checked, integer, texts } from "../base/json.ts";

const text = v.string();

/** What it takes to find the logs and the processes of a resource. */
const service = v.object({
  resource: text,
  agent: text,
  unit: v.optional(text),
  /** The absolute paths in its parameters. */
  paths: texts,
  secrets: texts,
});

/** Times are in epoch milliseconds, by the clock of the host. */
const line = v.object({ at: integer, source: text, text });

export const keptEvidence = v.object({
  at: integer,
  lines: v.array(line),
  /** Where the host has looked, if it has neither a line nor a cause. */
  searched: v.optional(texts),
  /** The sources that did not answer in time. */
  late: v.optional(texts),
});

export const evidenceQuestion = v.object({
  wanted: v.array(
    v.union([
      // The last failure of one of these actions.
      v.object({ resource: text, actions: texts }),
      // What a service that has not failed has written lately.
      service,
    ]),
  ),
});

/** `found` has the order of `wanted`. */
export const evidenceAnswer = v.object({ now: integer, found: v.array(v.nullable(keptEvidence)) });

export type WatchedService = Checked<typeof service>;
export type EvidenceLine = Checked<typeof line>;
export type KeptEvidence = Checked<typeof keptEvidence>;
export type EvidenceQuestion = Checked<typeof evidenceQuestion>;
export type EvidenceAnswer = Checked<typeof evidenceAnswer>;
