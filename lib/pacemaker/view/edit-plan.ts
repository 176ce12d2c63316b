/**
 * What an edit of the configuration would cause on the running cluster: what the cluster would do with the edited configuration,
 * compared with what it is going to do anyway.
 */

import { isRejection, type Rejection } from "../../base/error.ts";
import { lazy } from "../../base/lazy.ts";
import type { Instant } from "../../base/time/instant.ts";
import { attr, withAttr, type XmlElement } from "../../base/xml/node.ts";
import { type CibDoc, cibDoc, sectionOf, withSection } from "../cib/document.ts";
import { withWholeStarts } from "../cib/service-stops.ts";
import { upgradeRoot } from "../cib/upgrade.ts";
import { predictedPlan } from "../manager/decisions/controller/loops.ts";
import type { Schedule } from "../scheduler/schedule.ts";
import { type Consequence, consequences, type PredictedChanges } from "../simulate/consequences.ts";
import { isEmptyPlan } from "../simulate/settle.ts";
import type { DurationOf, Outage } from "../simulate/timetable.ts";

export interface EditPlan {
  /**
   * `admin_epoch.epoch` of the configuration that was edited, and a digest of the changes: with another configuration, state or
   * edit, the plan has another id.
   */
  readonly id: string;
  /** What happens because of the edit. */
  readonly changes: readonly Consequence[];
  /** What would happen without the edit, to resources that it does not change. */
  readonly prevented: readonly Consequence[];
  /** How many changes happen with or without the edit. */
  readonly others: number;
  /** The longest interruption of a service that returns; undefined if there is none. */
  readonly longestOutage: Outage | undefined;
  /** The resources that are then left in the best state of a loop. */
  readonly loop: readonly string[];
}

const DIGEST_LENGTH = 4;
const NO_CHANGES: PredictedChanges = { changes: [], loop: [] };

/** Returns what two plans share if they have the same changes, whatever their versions are. */
export const digestOfPlan = ({ id }: EditPlan): string => id.replace(/.*-/, "");

function keyOf({ kind, resource = "", from = "", to = "" }: Consequence): string {
  return [kind, resource, from, to].join(" ");
}

/** Returns the resource that a change is about, or the node that is fenced. */
function subjectOf({ resource, from }: Consequence): string {
  return resource === undefined ? `node ${from}` : resource;
}

/** Returns the members of `all` that are not in `others`. */
function without(
  all: readonly Consequence[],
  others: readonly Consequence[],
): readonly Consequence[] {
  const known = new Set(others.map(keyOf));
  return all.filter((change) => !known.has(keyOf(change)));
}

function longest(changes: readonly Consequence[]): Outage | undefined {
  const outages = changes.flatMap(({ outage }) => outage ?? []);
  if (outages.length === 0) return undefined;
  return {
    ms: Math.max(...outages.map(({ ms }) => ms)),
    isComplete: outages.every(({ isComplete }) => isComplete),
  };
}

/** Returns the live CIB with the edited configuration and its schema. */
function withConfiguration(live: XmlElement, edited: XmlElement): XmlElement {
  const configuration = sectionOf(edited, "configuration");
  const root = withSection(live, "configuration", () => configuration);
  return withAttr(root, "validate-with", attr(edited, "validate-with"));
}

/**
 * Returns the plan for an edit.
 * @param live the CIB with the present status
 * @param edited a CIB with the edited configuration; its status does not matter
 * @param recorded durations of operations that the status no longer has
 */
export function planEdit(
  live: CibDoc,
  edited: CibDoc,
  now: Instant,
  recorded?: DurationOf,
): EditPlan | Rejection {
  return planChange(live, withConfiguration(live.root, edited.root), now, recorded);
}

/** Returns the plan for a change that can be in the status too, such as that of a ticket. @param changed the whole CIB afterwards */
export function planChange(
  live: CibDoc,
  changed: XmlElement,
  now: Instant,
  recorded?: DurationOf,
): EditPlan | Rejection {
  return changePlanner(live, now, recorded)(changed);
}

/**
 * Returns `planChange` for several changes of one CIB. What the cluster does without them is predicted only once.
 * @param present the schedule of that CIB, if it has been made already
 */
export function changePlanner(
  live: CibDoc,
  now: Instant,
  recorded?: DurationOf,
  present?: Schedule,
): (changed: XmlElement) => EditPlan | Rejection {
  const predict = (root: XmlElement): PredictedChanges | Rejection => {
    const upgraded = upgradeRoot(root);
    if (isRejection(upgraded)) return upgraded;
    return consequences(cibDoc(upgraded.root), now, predictedPlan, recorded);
  };
  const unchanged = lazy(() => (present && isEmptyPlan(present) ? NO_CHANGES : predict(live.root)));
  return (changed) => {
    const before = unchanged();
    if (isRejection(before)) return before;
    const after = predict(withWholeStarts(live.root, changed));
    return isRejection(after) ? after : planOf(live, before, after);
  };
}

function planOf(
  live: CibDoc,
  { changes: anyway }: PredictedChanges,
  { changes: then, loop }: PredictedChanges,
): EditPlan {
  const changes = without(then, anyway);
  const subjects = new Set(changes.map(subjectOf));
  const prevented = without(anyway, then).filter((change) => !subjects.has(subjectOf(change)));
  const keys = [changes, prevented].map((list) => list.map(keyOf).sort().join("\n"));
  const digest = Bun.CryptoHasher.hash("md5", keys.join("\n\n"), "hex").slice(0, DIGEST_LENGTH);
  const { adminEpoch, epoch } = live.version;
  return {
    id: `${adminEpoch}.${epoch}-${digest}`,
    changes,
    prevented,
    others: then.length - changes.length,
    longestOutage: longest(changes),
    loop,
  };
}
