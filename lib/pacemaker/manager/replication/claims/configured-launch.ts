/** What an operation of a resource gets from the configuration, where neither the scheduler nor an earlier operation can say that. */
import { OUR_FEATURE_SET } from "../../../cib/schema.ts";
import { addResourceMeta, metaName } from "../../../scheduler/graph/meta.ts";
import { defineOperation } from "../../../status/operations.ts";
import type { ResourceState } from "../../../status/state.ts";
import type { Settings } from "../../values/settings.ts";
import type { NodeName } from "../../values/status-section.ts";
import type { Launch } from "./things.ts";

export function configuredAttributes(
  settings: Settings,
  leaf: ResourceState,
  { id }: NodeName,
  task: string,
): Map<string, string> {
  const node = settings.configured.status.nodes.find((one) => one.id === id);
  const attributes = new Map(settings.parameters(leaf.config.id, node));
  const { meta } = defineOperation(settings.surroundings, leaf, node, task, 0);
  for (const [name, value] of meta) attributes.set(metaName(name), value);
  addResourceMeta(leaf, attributes);
  return attributes;
}

/** Returns how a resource would be started on a node; undefined if these settings do not tell. */
export function configuredLaunch(
  settings: Settings,
  resource: string,
  node: NodeName,
): Launch | undefined {
  try {
    const leaf = settings.primitive(resource);
    if (leaf?.config.kind !== "primitive") return undefined;
    const { standard, provider, agent } = leaf.config;
    const attributes = configuredAttributes(settings, leaf, node, "start");
    attributes.set("crm_feature_set", OUR_FEATURE_SET);
    return { standard, provider, agent, attributes };
  } catch {
    // No plan could be made either, which the log has said.
    return undefined;
  }
}
