/**
 * What hosts answer to `quorate check standby`, and the summary that each keeps of the last one.
 * The question names no file: each host reads from its own configuration what it has to look at.
 */
import * as v from "valibot";
import { type Checked, integer, tableOf, texts } from "../base/json.ts";

/** A host that takes longer is unknown. It covers an agent's timeout after that of a device. */
export const STANDBY_MS = 60_000;
export const STANDBY_RESULT_FILE = "/var/lib/pacemaker/standby-check.json";

const text = v.string();
const level = v.picklist(["error", "warning", "notice"]);

/** Something that a service needs on its host. */
const prerequisite = v.object({
  kind: text,
  /** A digest of kind and name, by which the hosts are compared. */
  key: text,
  /** Absent if it was read in a file and the host has no such thing: it could be any text. */
  name: v.optional(text),
  /** What names it: a parameter, a unit, a file or a directory. */
  by: text,
  /** It is only an entry of the directory, or a drop-in of the unit, with this key. */
  within: v.optional(text),
  /** What is wrong with it, as the rest of a sentence, and what that means for a start. */
  flaw: v.optional(text),
  level,
  /** The service makes it, unless it is a directory. */
  isMade: v.optional(v.boolean()),
  /** It lies on storage that the cluster mounts. A user owns files there, a failure names it. */
  isStored: v.optional(v.boolean()),
  /** Such as type, owner and mode. */
  traits: v.optional(tableOf(text)),
  /** Of the content: as it is, and without what is peculiar to a host. One must be equal. */
  digests: v.optional(texts),
});

const standbyFacts = v.object({
  services: tableOf(v.array(prerequisite)),
  /** For each fence device that the host may use, and each other node that it is meant for. */
  fencing: v.array(v.object({ device: text, target: text, failure: v.optional(text) })),
});

/** It names no file, because users who cannot read files see it. */
export const standbyResult = v.object({
  /** In epoch milliseconds. */
  at: integer,
  findings: v.array(v.object({ id: text, level, resource: text, node: text })),
  /** For what this check could not look at: when one last could, and the ids of its errors. */
  earlier: v.exactOptional(
    v.array(v.object({ resource: text, node: text, at: integer, errors: v.array(text) })),
  ),
});

export type Prerequisite = Checked<typeof prerequisite>;
export type StandbyFacts = Checked<typeof standbyFacts>;
export type StandbyResult = Checked<typeof standbyResult>;

export const isStandbyFacts = (value: unknown): value is StandbyFacts => v.is(standbyFacts, value);
export const isStandbyResult = (value: unknown): value is StandbyResult =>
  v.is(standbyResult, value);
