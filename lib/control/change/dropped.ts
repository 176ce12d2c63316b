/**
 * Running resources that a change drops. The cluster stops them, but nothing waits for that: under a new name, the same service would
 * start elsewhere meanwhile.
 */

import type { Instant } from "../../base/time/instant.ts";
import type { XmlElement } from "../../base/xml/node.ts";
import { attr, idOf } from "../../base/xml/node.ts";
import { agentOf, agentText } from "../../crm/agent-name.ts";
import type { EditMessage } from "../../crm/message.ts";
import { findObject, servicesIn } from "../../crm/objects.ts";
import { nvpairValue } from "../../pacemaker/cib/attributes.ts";
import type { CibDoc } from "../../pacemaker/cib/document.ts";
import { interfaceAddresses } from "../../pacemaker/cib/service-agents.ts";
import { upgradedIfPossible } from "../../pacemaker/cib/upgrade.ts";
import { optionsIn } from "../../pacemaker/status/option-values.ts";
import { targetRoleOf } from "../../pacemaker/status/resources.ts";
import { Role } from "../../pacemaker/status/roles.ts";
import type { ResourceState } from "../../pacemaker/status/state.ts";
import { configuredPrimitives, readStatus } from "../../pacemaker/status/status.ts";
import { leavesOf, rootOf } from "../../pacemaker/status/tree.ts";
import { awaitingProbes } from "./unprobed.ts";

export function stillRunningText(resource: string, deleted = resource): string {
  const what = deleted === resource ? "it" : deleted;
  return `resource ${resource} is running, can't delete ${what}; stop it first (resource stop ${resource})`;
}

/** Returns the ids of the primitives and bundles that `wanted` no longer has. */
export function leavingServices(now: XmlElement, wanted: XmlElement): readonly string[] {
  return servicesIn(now)
    .filter((el) => findObject(wanted, idOf(el))?.element.name !== el.name)
    .map(idOf);
}

/** Returns the messages about running resources that the configuration `after` lacks. */
export function dropMessages(
  ids: readonly string[],
  after: XmlElement,
  now: Instant,
  isRefused: boolean,
): readonly EditMessage[] {
  if (ids.length === 0) return [];
  // Scripts replace whole configurations in maintenance mode, where nothing starts.
  const { maintenanceMode } = optionsIn(after, now).options;
  if (isRefused && !maintenanceMode)
    return ids.map((id) => ({ level: "error", text: stillRunningText(id) }));
  const effect = maintenanceMode
    ? "it is stopped after the maintenance, and nothing waits for that"
    : "nothing waits for its stop, so under a new name the service can run twice";
  return ids.map((id) => ({
    level: "warning",
    text: `this deletes ${id} while it is running; ${effect}`,
  }));
}

function typeIn(root: XmlElement, id: string): string {
  const { element } = findObject(root, id)!;
  const agent = agentOf(root, element);
  return agent === undefined ? element.name : agentText(agent);
}

/** Returns the ids of these primitives, and of their bundles. */
const idsOf = (leaves: readonly ResourceState[]): readonly string[] =>
  leaves.flatMap((leaf) => [leaf.config.id, rootOf(leaf).config.id]);

/**
 * Returns a message for each running resource that is dropped while another one of its agent is added or enabled. This is for changes
 * whose plan is shown, and so may delete what runs.
 */
export function possibleRenames(
  live: CibDoc,
  after: XmlElement,
  now: Instant,
): readonly EditMessage[] {
  const dropped = leavingServices(live.root, after);
  if (dropped.length === 0) return [];
  const status = readStatus(upgradedIfPossible(live), now);
  const [present, unknown] = [status.resources.flatMap(leavesOf), awaitingProbes(status)];
  const running = new Set(
    idsOf(present.filter(({ active, name }) => active.length > 0 || unknown.has(name))),
  );
  const enabledIn = (leaves: readonly ResourceState[]): ReadonlySet<string> =>
    new Set(idsOf(leaves.filter((one) => !one.removed && targetRoleOf(one) !== Role.stopped)));
  const [was, is] = [enabledIn(present), enabledIn(configuredPrimitives(after, now))];
  const starting = servicesIn(after)
    .map(idOf)
    .filter((id) => is.has(id) && !was.has(id));
  const types = new Set(starting.map((one) => typeIn(after, one)));
  const renamed = dropped.filter((id) => running.has(id) && types.has(typeIn(live.root, id)));
  return dropMessages(renamed, after, now, true);
}

/** Returns the resources that stay, but lose an address to another one. Nothing orders their stop before its start. */
export function handingOver(before: XmlElement, after: XmlElement): readonly string[] {
  const addressesOf = (el: XmlElement | undefined): readonly string[] =>
    el === undefined
      ? []
      : interfaceAddresses(attr(el, "type") ?? "", (name) =>
          nvpairValue(el, "instance_attributes", name),
        );
  const changes = servicesIn(after).flatMap((el) => {
    const has = new Set(addressesOf(el));
    return has.size === 0
      ? []
      : { id: idOf(el), has, had: new Set(addressesOf(findObject(before, idOf(el))?.element)) };
  });
  const gained = new Set(changes.flatMap(({ has, had }) => [...has.difference(had)]));
  return changes.flatMap(({ id, has, had }) =>
    had.difference(has).isDisjointFrom(gained) ? [] : id,
  );
}
