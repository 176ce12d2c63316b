/** What the agents of a cluster's services say about the host that has its turn. */

import { Exit } from "../../../base/exit.ts";
import type { AgentTrials } from "../../../host/agents/trials.ts";
import { OpStatus } from "../../../pacemaker/status/history.ts";
import { contextOf } from "../../../pacemaker/status/nvsets.ts";
import { parametersOf } from "../../../pacemaker/status/parameters.ts";
import type { ClusterStatus, NodeState } from "../../../pacemaker/status/state.ts";
import { leavesOf } from "../../../pacemaker/status/tree.ts";

/** Asks the agents of the services that run elsewhere whether they could run on this host. */
export async function complaintsOn(
  trials: AgentTrials,
  status: ClusterStatus,
  node: NodeState,
): Promise<ReadonlyMap<string, string>> {
  const found = new Map<string, string>();
  const own = new Set(node.running.map(({ name }) => name));
  for (const leaf of status.resources.flatMap(leavesOf)) {
    const { name, config, active } = leaf;
    if (config.kind !== "primitive" || config.standard !== "ocf" || leaf.remoteConnection) continue;
    if (found.has(name) || own.has(name) || active.every(({ isRemote }) => isRemote)) continue;
    const parameters = parametersOf(contextOf(status), leaf, node);
    const { rc, exit = rc, status: end } = await trials.validate(leaf, config, parameters);
    // A timeout or a signal says nothing about the host.
    if (end !== OpStatus.done && rc === Exit.error) continue;
    // Its output can have secrets, and the turn is stored in the configuration.
    if (exit <= Exit.notConfigured) found.set(name, rc === 0 ? "" : `exit code ${rc}`);
  }
  return found;
}
