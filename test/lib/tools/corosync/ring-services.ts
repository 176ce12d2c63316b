/** Services of corosync in memory, for its tools. */
import { parseOptions } from "../../../../lib/cli/options.ts";
import { cmapService } from "../../client/memory-cmap.ts";
import { memoryIpc, memorySession, type Service } from "../../client/memory-ipc.ts";
import type { VotingNode } from "../../corosync/quorum/voting-node.ts";
import { SimulatedCluster } from "../../corosync/simulated-cluster.ts";

export const fine = (out = "") => ({ exit: 0, out, err: "" });
export const failed = (text: string, out = "", exit = 1) => ({ exit, out, err: `${text}\n` });

export async function runTool(tool, line: string, services, more = {}) {
  const session = memorySession(memoryIpc(services), { sleep: async () => {}, ...more });
  return {
    ...fine(),
    ...(await tool.run(parseOptions(tool.options, line.match(/\S+/g) ?? [], "getopt"), session)),
  };
}

export function cmapOf(keys: Record<string, string | number>): Service {
  return cmapService(
    new Map(
      Object.entries(keys).map(([key, value]) => [
        key,
        { type: typeof value === "string" ? "string" : "u32", value },
      ]),
    ),
  );
}

/** Returns the keys of a nodelist, in which node 1 is called n1. */
export const nodelist = (...ids: number[]) =>
  Object.fromEntries(
    ids.flatMap((nodeid, at) =>
      Object.entries({
        nodeid,
        name: `n${nodeid}`,
        ring1_addr: `10.1.0.${nodeid}`,
        ring0_addr: `10.0.0.${nodeid}`,
      }).map(([key, value]) => [`nodelist.node.${at}.${key}`, value]),
    ),
  );

export function voteServices(node: VotingNode): Record<string, Service> {
  const service = (step) => (message) => {
    const effects = step({ kind: "client-request", client: 9, message });
    const all = (kind) => effects.flatMap((one) => (one.kind === kind ? [one.message] : []));
    return { responses: all("respond"), events: all("send-event") };
  };
  return {
    quorum: service((event) => node.services.quorumStep(event)),
    votequorum: service((event) => node.fromNow().step(event).effects),
  };
}

/** Starts the core of node 6. Returns a function that connects a client to one of its services. */
export function loneCorosync(): (name: string) => Service {
  const cluster = new SimulatedCluster(1, [6]);
  cluster.start(6);
  cluster.run(500);
  return (name) => {
    const client = cluster.connect(6, name);
    return (message) => {
      cluster.request(6, client, message);
      cluster.run(1);
      return { responses: cluster.nodes.get(6).clients.get(client).answers.splice(0) };
    };
  };
}
