/**
 * What the loss of a host and its return cost in the simulator, by the size of the cluster (../sim/round-cost.ts). The times are those of
 * one node's cores, without the scheduler. `KINDS=1` also lists the messages by kind.
 */
import { type Cost, MeteredCluster } from "../sim/round-cost.ts";

const SIZES = [3, 8, 16, 32];

function row(cost: Cost, members: number): Record<string, number> {
  const { messages, bytes } = cost.total;
  return {
    messages,
    kB: Math.round(bytes / 1000),
    plans: cost.plans,
    "manager, ms": Math.round(cost.ms.manager / members),
    "corosync, ms": Math.round(cost.ms.corosync / members),
  };
}

export async function run(): Promise<void> {
  // Otherwise the smallest cluster pays for compiling the code.
  new MeteredCluster(8).loseAndJoin();
  const rows: Record<string, Record<string, number>> = {};
  for (const nodes of SIZES) {
    const { loss, join, fencingAfter } = new MeteredCluster(nodes).loseAndJoin();
    const fencing = { "fencing after, s": Number(fencingAfter.toFixed(2)) };
    rows[`loss, ${nodes} nodes`] = { ...row(loss, nodes - 1), ...fencing };
    rows[`join, ${nodes} nodes`] = row(join, nodes);
    if (process.env["KINDS"] === undefined) continue;
    for (const { sent } of [loss, join]) console.table(Object.fromEntries(sent));
  }
  console.table(rows);
}
