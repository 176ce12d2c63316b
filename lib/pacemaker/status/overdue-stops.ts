/**
 * A stop that outlasts its `stop-wait` is recorded as done, so that the scheduler starts the unit elsewhere. A mark in that entry says
 * that the unit has not stopped here yet, and everything but the scheduler goes by the mark.
 */
import { attr, type XmlElement } from "../../base/xml/node.ts";
import { lastEntry } from "./activity.ts";
import type { StatusReader } from "./reader.ts";
import { withoutInstance } from "./tree.ts";

/** Its value is the number of seconds after `last-rc-change` by which the unit will have been killed; 0 once it has ended. */
export const STILL_STOPPING = "quorate-stopping";

/** Returns the epoch second by which the stop in a history ends; undefined if it has no such mark. */
export function stoppingUntil(history: XmlElement | undefined): number | undefined {
  const entry = history && lastEntry(history);
  const seconds = Number(entry && attr(entry, STILL_STOPPING));
  return entry && seconds > 0 ? (Number(attr(entry, "last-rc-change")) || 0) + seconds : undefined;
}

/** To be called after all histories are read. A unit that runs nowhere else shows as stopping. */
export function readOverdueStops(reader: StatusReader): void {
  for (const { id, node, xml } of reader.histories) {
    const until = stoppingUntil(xml);
    if (until === undefined) continue;
    const host = reader.nodesByIndex[node.index]!;
    host.stopping.push({ name: withoutInstance(id), ...(until >= reader.now && { until }) });
    const resource = reader.findResource(id);
    if (resource?.active.length !== 0 || resource.pendingAction !== undefined) continue;
    resource.pendingAction = "stop";
    resource.pendingNode = host;
  }
}
