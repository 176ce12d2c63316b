/**
 * CIB_server and CIB_port send the originals' tools to another cluster over TCP. Ours cannot go there, and what is meant for that cluster
 * must never reach the local one.
 */
import { CrmError } from "../base/error.ts";
import { Exit } from "../base/exit.ts";
import type { IpcTransport } from "../wire/ipc/transport.ts";

type Environment = Readonly<Record<string, string | undefined>>;

export const OTHER_CLUSTER_VARIABLES = ["CIB_server", "CIB_port"] as const;

/** Returns the transport for a tool: `local`, or one that rejects with CrmError if the environment names another cluster. */
export function unlessOtherCluster(local: IpcTransport, env: Environment): IpcTransport {
  const names = OTHER_CLUSTER_VARIABLES.filter((name) => env[name]).join(" and ");
  if (names === "") return local;
  const text =
    `cannot connect to the cluster named by ${names}: Quorate has no access to a CIB over TCP. ` +
    `Run the command on a node of that cluster, or unset ${names} to use the local one`;
  return { connect: () => Promise.reject(new CrmError(text, Exit.disconnected)) };
}
