/** Says which nodes lack the vote of the quorum device, in the same words for every reader. */
import { listText } from "../../base/list-text.ts";
import type { ClusterStatus } from "./state.ts";

/** A member of the ring that does not get the vote of the quorum device. */
export interface NodeWithoutVote {
  readonly id: number;
  /** Its name in corosync.conf, or else its address. */
  readonly name: string;
  /** Whether its corosync-qdevice has registered with corosync, and still reports to it. */
  readonly client: "stopped" | "silent" | "running";
}

/** The quorum device as corosync sees it now. The CIB knows nothing about it. */
export interface QuorumDeviceState {
  readonly host: string;
  readonly port: number;
  readonly withoutVote: readonly NodeWithoutVote[];
  /** Set if the device takes this host for one that was removed from the cluster: sentences that say so, and what to do. */
  readonly unlisted?: string | undefined;
}

export interface MissingVote {
  /** The nodes have the names that the manager uses. */
  readonly nodes: readonly NodeWithoutVote[];
  /** A clause that names the device and the nodes. */
  readonly what: string;
  /** Sentences about the cause. */
  readonly hint: string;
  /** The real cluster is probably elsewhere, so this host must not be advised to go on alone. */
  readonly isUnlisted: boolean;
}

/** This command shows the connection to the server, and the result of the heuristics. */
export const DEVICE_STATUS: readonly string[] = ["crm", "corosync", "status", "qdevice"];

/** Returns undefined if there is no quorum device, or if it votes for every member. */
export function missingVote(
  status: ClusterStatus,
  device: QuorumDeviceState | undefined,
): MissingVote | undefined {
  if (device === undefined || device.withoutVote.length === 0) return undefined;
  const { host, port, unlisted } = device;
  const nodes = device.withoutVote.map((one) => ({
    ...one,
    name: status.nodes.find(({ id }) => id === String(one.id))?.name ?? one.name,
  }));
  const namesOf = (some: readonly NodeWithoutVote[]): string =>
    listText(some.map(({ name }) => name));
  const { stopped, silent, running } = Object.groupBy(nodes, ({ client }) => client);
  const hints = [
    stopped && `corosync-qdevice does not run on ${namesOf(stopped)}.`,
    silent && `corosync-qdevice does not report to corosync on ${namesOf(silent)}.`,
    (silent ?? running) &&
      `Check that corosync-qnetd runs on ${host}, and that firewalls allow TCP port ${port}.`,
    !status.quorate && "The device may be voting for other nodes, which then run the services.",
  ];
  return {
    nodes,
    what: `the quorum device at ${host} (TCP port ${port}) gives no vote to ${namesOf(nodes)}`,
    hint: unlisted ?? hints.filter(Boolean).join(" "),
    isUnlisted: unlisted !== undefined,
  };
}
