/** A lab that is set up as a user would for a quick failover: one stateless address on three votes. */
import { VIRTUAL_ADDRESS } from "../../lib/features/lab/spec.ts";
import { BINARY, Lab } from "../e2e/hosts.ts";
import { joinLine } from "./changing-hosts.ts";

export const FAILOVER_S = 3;
export const LAYOUTS = [
  { title: "three nodes", nodes: ["server6", "server7", "server8"] },
  { title: "two nodes and a quorum device", nodes: ["server6", "server7"] },
] as const;

/** Waits until each node has all three votes, and nothing is left to do. */
export async function whole(lab: Lab, nodes: readonly string[]): Promise<void> {
  const online = `crm_mon -1 | grep -q ' Online: . ${nodes.join(" ")} .$'`;
  for (const host of nodes) {
    await lab.until(host, `corosync-quorumtool | grep -q 'Total votes: *3' && ${online}`, 180_000);
  }
  await lab.must(nodes[0]!, "crm_resource --wait --timeout=30s");
}

/** Runs `work` in such a lab. The third host is the device, unless it is a node. */
export async function withFailoverLab<T>(
  nodes: readonly string[],
  work: (lab: Lab) => Promise<T>,
  { program = BINARY, words = [] as readonly string[], failoverS = FAILOVER_S } = {},
): Promise<T> {
  const lab = Lab.openWith(
    program,
    `fo${nodes.length}${failoverS}-${process.pid}`,
    "3",
    "--bare",
    "--autostart",
    ...words,
  );
  try {
    await lab.must("server6", `quorate init --name web --failover ${failoverS}s`);
    for (const host of nodes.slice(1)) await lab.must(host, await joinLine(lab, "server6"));
    if (!nodes.includes("server8")) {
      await lab.must("server8", "corosync-qnetd");
      await lab.must("server6", "quorate qdevice server8");
    }
    await lab.must("server6", `quorate service add www --address ${VIRTUAL_ADDRESS} --stateless`);
    await whole(lab, nodes);
    return await work(lab);
  } finally {
    lab.down();
  }
}
