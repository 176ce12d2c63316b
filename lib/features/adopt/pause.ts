/**
 * The pause of a cluster: maintenance mode is on and fencing is off. The same change of the CIB stores the settings and services from
 * before in a set of its own, so that every node has them on disk, and each of the two stacks can read them.
 */

import * as v from "valibot";
import { CrmError } from "../../base/error.ts";
import { Exit } from "../../base/exit.ts";
import { formatOfJson, whyNewer } from "../../base/formats.ts";
import { parseJson } from "../../base/json.ts";
import { attr, element, idOf, withChild, type XmlElement } from "../../base/xml/node.ts";
import type { KeptAttribute } from "../../control/kept-attributes.ts";
import { hasRecord, PAUSE_ID } from "../../pacemaker/cib/adoption-mark.ts";
import { sectionOf, withSection } from "../../pacemaker/cib/document.ts";
import { withNvpair } from "../../pacemaker/cib/properties.ts";
import type { ClusterStatus } from "../../pacemaker/status/state.ts";
import { type ReachedNode, withHolds, withoutHolds } from "./hold.ts";
import type { NodeBoot } from "./model.ts";
import type { RunningService } from "./running.ts";

/** The attributes of a `ticket_state`. */
export type TicketAttributes = Readonly<Record<string, string>>;

export interface PauseRecord {
  readonly services: readonly RunningService[];
  readonly attributes: readonly KeptAttribute[];
  /** Missing in a record of release 0.1.0. */
  readonly boots?: readonly NodeBoot[];
  readonly connected?: readonly ReachedNode[];
  /** Only to compare with, and missing if there were none; tickets.ts hands them over. `at` is in seconds since the epoch. */
  readonly tickets?: { readonly at: number; readonly states: readonly TicketAttributes[] };
}

const OPTIONS_ID = "cib-bootstrap-options";
const RECORD = `${PAUSE_ID}-record`;
const HELD = "held";
const MAINTENANCE = "maintenance-mode";
/** The options that make a pause, with their values in it. */
const settings = [
  [MAINTENANCE, "true"],
  ["stonith-enabled", "false"],
] as const;
/** The newer name of stonith-enabled wins over it, so it is part of the pause in a cluster that sets it. */
const NEWER_NAME = "fencing-enabled";

const withId = (id: string) => (node: XmlElement) => idOf(node) === id;

function settingOf(set: XmlElement | undefined, name: string): string | undefined {
  const pair = set?.children.find((c) => c.name === "nvpair" && attr(c, "name") === name);
  return pair && attr(pair, "value");
}

function settingsIn(options: XmlElement | undefined): readonly (readonly [string, string])[] {
  return settingOf(options, NEWER_NAME) === undefined
    ? settings
    : [...settings, [NEWER_NAME, "false"]];
}

function findSet(root: XmlElement, id: string): XmlElement | undefined {
  return sectionOf(root, "crm_config")?.children.find(withId(id));
}

function editSet(
  root: XmlElement,
  id: string,
  edit: (set: XmlElement) => XmlElement | undefined,
): XmlElement {
  return withSection(root, "crm_config", (config = element("crm_config")) =>
    withChild(config, withId(id), (set = element("cluster_property_set", { id })) => edit(set)),
  );
}

/** Returns a value that is kept beside the record, and ends with it. */
export function pauseValue(root: XmlElement, name: string): string | undefined {
  return settingOf(findSet(root, PAUSE_ID), `${PAUSE_ID}-${name}`);
}

export function withPauseValue(
  root: XmlElement,
  name: string,
  value: string | undefined,
): XmlElement {
  const key = `${PAUSE_ID}-${name}`;
  return editSet(root, PAUSE_ID, (set) => withNvpair(set, key, key, value));
}

/** Returns whether the cluster with this CIB leaves all services alone because of a change. */
export function isPaused(root: XmlElement): boolean {
  const options = findSet(root, OPTIONS_ID);
  const isInEffect = settingsIn(options).every(
    ([name, paused]) => settingOf(options, name) === paused,
  );
  return isInEffect && hasRecord(root);
}

/** Returns the value of a setting without the pause. If somebody has changed it during the pause, that is what they want. */
function ownValue(root: XmlElement, name: string, paused: string): string | undefined {
  const value = settingOf(findSet(root, OPTIONS_ID), name);
  const kept = findSet(root, PAUSE_ID);
  if (kept === undefined || value !== paused) return value;
  const before = settingOf(kept, `${PAUSE_ID}-${name}`);
  // A pause never adds the newer name, so without a record it is the administrator's.
  return name === NEWER_NAME ? (before ?? value) : before;
}

/** Sets each setting to the value that `newValue` returns, or removes it. */
function withSettings(
  set: XmlElement,
  newValue: (name: string, paused: string) => string | undefined,
): XmlElement {
  return settingsIn(set).reduce(
    (changed, [name, paused]) =>
      withNvpair(changed, `${OPTIONS_ID}-${name}`, name, newValue(name, paused)),
    set,
  );
}

/** Returns whether the services are left alone one by one, while the cluster connects to its remote nodes (hold.ts). */
export function isHeld(root: XmlElement): boolean {
  return pauseValue(root, HELD) !== undefined;
}

/** Returns a paused CIB as a held one. */
export function hold(root: XmlElement, status: ClusterStatus): XmlElement {
  const options = editSet(root, OPTIONS_ID, (set) =>
    withSettings(set, (name, paused) =>
      name === MAINTENANCE ? "false" : ownValue(root, name, paused),
    ),
  );
  const marked = withPauseValue(options, HELD, "true");
  return withHolds(marked, status);
}

/** Returns a held CIB with maintenance mode for the whole cluster again, and any other as it is. */
function unheld(root: XmlElement): XmlElement {
  if (!isHeld(root)) return root;
  const unmarked = withPauseValue(root, HELD, undefined);
  return editSet(withoutHolds(unmarked), OPTIONS_ID, (set) =>
    withNvpair(set, `${OPTIONS_ID}-${MAINTENANCE}`, MAINTENANCE, "true"),
  );
}

/**
 * Returns a paused CIB with this record. If the cluster has left its services alone since an earlier record, that one is kept: it says
 * what ran before the change began.
 */
export function pause(given: XmlElement, record: PauseRecord): XmlElement {
  const root = unheld(given);
  const isUnchanged = settingOf(findSet(root, OPTIONS_ID), MAINTENANCE) === "true";
  const found = pauseRecord(root);
  const earlier = isUnchanged ? found : undefined;
  const stored = editSet(root, PAUSE_ID, (set) =>
    settingsIn(findSet(root, OPTIONS_ID)).reduce(
      (kept, [name, paused]) => {
        const key = `${PAUSE_ID}-${name}`;
        return withNvpair(kept, key, key, ownValue(root, name, paused));
      },
      withNvpair(set, RECORD, RECORD, JSON.stringify(earlier ?? record)),
    ),
  );
  return editSet(stored, OPTIONS_ID, (set) => withSettings(set, (_name, paused) => paused));
}

/** Returns a CIB with the settings from before the pause, and without the record. */
export function resume(given: XmlElement): XmlElement {
  const root = unheld(given);
  const restored = editSet(root, OPTIONS_ID, (set) =>
    withSettings(set, (name, paused) => ownValue(root, name, paused)),
  );
  return editSet(restored, PAUSE_ID, () => undefined);
}

const recordLists = v.object({ services: v.array(v.unknown()), attributes: v.array(v.unknown()) });

function storedRecord(root: XmlElement): unknown {
  return parseJson(settingOf(findSet(root, PAUSE_ID), RECORD) ?? "");
}

/** @throws CrmError if a newer version has begun the change */
export function refuseNewerRecord(root: XmlElement): void {
  const what = `the record of the change (${RECORD} in the configuration)`;
  const why = whyNewer("adoptionRecord", formatOfJson(storedRecord(root)), what);
  if (why === undefined) return;
  const advice = "It is left as it is: finish the change with the newer version";
  throw new CrmError(`${why}. ${advice}`, Exit.configError);
}

/**
 * Returns what was recorded at the beginning of the pause; undefined if somebody has changed or removed it.
 * @throws CrmError if it is from a newer version
 */
export function pauseRecord(root: XmlElement): PauseRecord | undefined {
  refuseNewerRecord(root);
  const value = storedRecord(root);
  return v.is(recordLists, value) ? (value as PauseRecord) : undefined;
}
