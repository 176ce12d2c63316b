/** Finds out on which node a tool should work. */
import type { Session } from "../../cli/tool.ts";

/**
 * Returns the node that --node names or, in a resource agent, the node for which the agent runs, which for a bundle or a remote
 * node is not this host. Undefined if neither is known.
 */
export function selectedNode(
  named: string | undefined,
  { env }: Pick<Session, "env">,
): string | undefined {
  const meta = (name: string) => env[`OCF_RESKEY_CRM_meta_${name}`] || undefined;
  const usesHost = meta("container_attribute_target") === "host";
  const host = usesHost ? meta("physical_host") : undefined;
  return named ?? host ?? meta("on_node");
}
