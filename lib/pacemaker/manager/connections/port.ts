/** What connections/remotes.ts needs of the manager, and what it keeps for each remote node. */
import type { CibDoc } from "../../cib/document.ts";
import type { Executor } from "../executor/executor.ts";
import type { ExecutorPort } from "../executor/port.ts";
import type { Fencer } from "../fencer/fencer.ts";
import type { AgentOperation } from "../operations/history.ts";
import type { Connection } from "./connection.ts";
import type { RemoteLeases } from "./leases.ts";

export interface RemotesPort {
  readonly leases: RemoteLeases;
  readonly fencer: Pick<Fencer, "ask" | "deaths">;
  doc(): CibDoc;
  /** Returns the port of an executor whose results belong to this remote node. */
  executorPort(node: string): ExecutorPort;
  /** Reports that an open connection was lost. */
  onTrouble(resource: string, reason: string): void;
  /** Deletes the history of a connection on this node, as if it had never been opened here. */
  forget(resource: string): void;
  /** Records that a resource on this node has failed. */
  markFailed(resource: string, reason: string): void;
  /** Returns whether a resource is running on this node, or may be. */
  isActive(resource: string): boolean;
  hasQuorum(): boolean;
  /** This member has to stop its resources, because others may soon start them. */
  mustStop(): boolean;
}

export interface Remote {
  readonly name: string;
  readonly connection: Connection;
  /** The resource whose container or virtual machine it is, if it is a guest. */
  container: string | undefined;
  /** Exists while the connection is open. */
  executor: Executor | undefined;
  /** The plan has another member take over the connection. */
  isHandedOver: boolean;
  /** The host wants to shut down. */
  isLeaving: boolean;
  /** The last `stonith-watchdog-timeout` that the host has been told. */
  watchdogTimeout: string | undefined;
  /** Operations that the host has not answered yet, by call. */
  readonly calls: Map<number, AgentOperation>;
  /** Without quorum, the host is asked for signs of life all the time. */
  sign: "not wanted" | "awaited" | "received";
  /** This member will fence itself, and the host's time for stopping its resources is running. */
  isGivenTime: boolean;
}
