/** Tells which rows of the board make up a service of `quorate service`, and how healthy it is. */

import { nvpairValue } from "../../../pacemaker/cib/attributes.ts";
import { FITNESS_AGENT } from "../../../pacemaker/cib/service-agents.ts";
import { speaksForCluster } from "../../../pacemaker/status/holds.ts";
import {
  addedServices,
  isWatcher,
  restOfService,
  runsAgent,
  serviceHealth,
  serviceParts,
  shownCondition,
} from "../../../pacemaker/status/services.ts";
import type { ClusterStatus, ResourceState } from "../../../pacemaker/status/state.ts";
import { leavesOf } from "../../../pacemaker/status/tree.ts";
import type { ResourceRow } from "./snapshot-schema.ts";

type ServiceFields = Pick<ResourceRow, "service" | "purpose" | "health">;

/** Returns what a part is for, where the name of its agent does not tell. */
function purposeOf(part: ResourceState): Pick<ResourceRow, "purpose"> {
  const { config } = part;
  if (config.kind === "primitive" && config.standard === "systemd")
    return { purpose: config.agent };
  if (!runsAgent(part, FITNESS_AGENT)) return {};
  const has = (name: string): boolean =>
    nvpairValue(config.xml, "instance_attributes", name) !== undefined;
  if (has("once")) return { purpose: "hook" };
  return { purpose: has("url") || has("script") ? "health check" : "link check" };
}

/** Returns what the rows of services have beyond other rows, by their ids. */
export function serviceFields(status: ClusterStatus): ReadonlyMap<string, ServiceFields> {
  const fields = new Map<string, ServiceFields>();
  for (const service of addedServices(status)) {
    const group = status.resources.find(({ name }) => name === service);
    if (group?.variant !== "group") continue;
    const parts = serviceParts(status, service);
    for (const resource of [group, ...restOfService(status, service), ...parts.filter(isWatcher)]) {
      for (const one of [resource, ...leavesOf(resource)])
        fields.set(one.name, { service, ...purposeOf(one) });
    }
    const health = serviceHealth(status, parts);
    const [seen, node] = [shownCondition(health, parts), health.node];
    // The other side of a split may run it.
    const condition = seen === "down" && !speaksForCluster(status) ? "unknown" : seen;
    fields.set(service, { service, health: { condition, ...(node !== undefined && { node }) } });
  }
  return fields;
}
