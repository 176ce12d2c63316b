/** Small simulated clusters for tests. */
import { rehearsedCluster } from "../../../lib/features/rehearse/cluster.ts";
import type { WorldOptions } from "../../../lib/simulator/configuration.ts";
import { World } from "../../../lib/simulator/world.ts";
import { cibOf, THREE_NODES } from "../features/rehearse/clusters.ts";

/** Returns three nodes without fencing that have been switched on. @param lines services, as `crm configure` shows them */
export function worldOf(
  lines: readonly string[],
  options: Pick<WorldOptions, "sharesWork" | "startsAtOnce">,
): World {
  const nodes = THREE_NODES.replace("stonith-enabled=true", "stonith-enabled=false");
  const cluster = rehearsedCluster(cibOf(`${nodes}${lines.join("\n")}\n`));
  const watch = {
    started: () => {},
    stopped: () => {},
    clientMessage: () => {},
    scheduled: () => {},
    stepped: () => {},
  };
  const world = new World(7, { cluster, nodes: 3, form: "nodelist", ...options }, watch);
  for (const sim of world.nodes) world.start(sim);
  return world;
}
