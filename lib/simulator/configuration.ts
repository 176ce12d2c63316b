/** What is simulated: the nodes of a cluster, and the corosync.conf that they share, in the legacy form or with a nodelist. */
import type { Millis } from "../base/core.ts";
import type { LocalInstant } from "../base/time/instant.ts";
import type { DeviceConfig } from "../corosync/conf/device.ts";

const FIRST_ADDRESS = 6;

export interface SimulatedNode {
  readonly id: number;
  readonly name: string;
  readonly address: string;
}

/** A cluster to be simulated, instead of a made-up one. */
export interface KnownCluster {
  readonly nodes: readonly SimulatedNode[];
  /** Its corosync.conf, with a nodelist. */
  readonly conf: string;
  /** Its CIB, which all nodes have on their disks when they start. */
  readonly cib: string;
  /** What its clocks show when it starts, and their time zone. */
  readonly startsAt?: LocalInstant | undefined;
  /** The settings of its quorum device. */
  readonly device?: DeviceConfig | undefined;
}

export interface WorldOptions {
  readonly cluster?: KnownCluster;
  readonly nodes: number;
  readonly form: "legacy" | "nodelist";
  /** Each node has a watchdog with this timeout. */
  readonly watchdogMs?: Millis;
  /** The token timeout of a ring with a nodelist; by default 1000. */
  readonly tokenMs?: Millis;
  /** Further lines for its section `totem`. */
  readonly totem?: readonly string[];
  /** Instead, the timers of the ring and the device are those of `quorate failover`. */
  readonly failoverMs?: Millis;
  /** Of a ring with a nodelist; by default udpu. The world only names knet in corosync.conf: its packets are up to `installedCorosync`. */
  readonly transport?: "udpu" | "knet";
  /** With knet, each node has a second link. */
  readonly hasSecondLink?: boolean;
  /** By default "sim". */
  readonly clusterName?: string;
  /** An internal error that a daemon survives does not end the simulation. */
  readonly survivesBugs?: boolean;
  readonly keepLogs?: boolean;
  /** Each of two nodes keeps quorum without the other. */
  readonly isTwoNode?: boolean;
  /** They do so only once they have seen each other. */
  readonly waitsForAll?: boolean;
  /** `expected_votes`, if it is not the number of nodes. */
  readonly expectedVotes?: number;
  /** Names of remote hosts. */
  readonly remoteHosts?: readonly string[];
  /** There is a quorum device; with the algorithm ffsplit, unless `cluster` has settings for it. */
  readonly hasDevice?: boolean;
  /** Further lines of the section `device`. */
  readonly deviceLines?: readonly string[];
  /** Resources of the class `systemd` are units of a simulated systemd. Otherwise `Agents` plays them like any other agent. */
  readonly hasSystemd?: boolean;
  /** Managers share work that all of them do alike. Nothing else changes, but then a mistake that only one of them makes does not show. */
  readonly sharesWork?: boolean;
  /** All resources are probed and started at once (first-plan.ts). */
  readonly startsAtOnce?: boolean;
}

/** Returns the nodes of the cluster; made-up ones if it does not exist anywhere. */
export function nodesOf({ cluster, nodes }: WorldOptions): readonly SimulatedNode[] {
  if (cluster !== undefined) return cluster.nodes;
  return Array.from({ length: nodes }, (_, at) => {
    const id = FIRST_ADDRESS + at;
    return { id, name: `server${id}`, address: `172.25.12.${id}` };
  });
}

/** Returns the text of corosync.conf for made-up nodes. */
export function configurationText(
  options: Omit<WorldOptions, "nodes">,
  nodes: readonly SimulatedNode[],
): string {
  const { form, isTwoNode, hasDevice, tokenMs = 1000, clusterName = "sim" } = options;
  const manager = ["service {", "  ver: 0", "  name: pacemaker", "}"];
  const logging = ["logging {", "  to_syslog: no", "  to_logfile: no", "}"];
  if (form === "legacy") {
    const ring = ["  interface {", "    ringnumber: 0", "    bindnetaddr: 172.25.12.0"];
    const group = ["    mcastaddr: 226.94.1.1", "    mcastport: 5405", "    ttl: 1", "  }"];
    return [
      "totem {",
      "  version: 2",
      "  secauth: off",
      ...ring,
      ...group,
      "}",
      ...logging,
      ...manager,
    ].join("\n");
  }
  const listed = nodes.flatMap((n) => [
    "  node {",
    `    ring0_addr: ${n.address}`,
    ...(options.hasSecondLink === true ? [`    ring1_addr: 172.25.13.${n.id}`] : []),
    `    nodeid: ${n.id}`,
    `    name: ${n.name}`,
    "  }",
  ]);
  const totem = [
    "totem {",
    "  version: 2",
    `  cluster_name: ${clusterName}`,
    `  transport: ${options.transport ?? "udpu"}`,
    `  token: ${tokenMs}`,
    ...(options.totem ?? []),
    "}",
  ];
  const waits = `  wait_for_all: ${options.waitsForAll === true ? 1 : 0}`;
  const two = isTwoNode === true ? ["  two_node: 1", waits] : [];
  const device =
    hasDevice === true
      ? ["  device {", "    model: net", "    votes: 1", ...(options.deviceLines ?? []), "  }"]
      : [];
  const expected = options.expectedVotes ? [`  expected_votes: ${options.expectedVotes}`] : [];
  const quorum = [
    "quorum {",
    "  provider: corosync_votequorum",
    ...expected,
    ...two,
    ...device,
    "}",
  ];
  return [...totem, "nodelist {", ...listed, "}", ...quorum, ...logging, ...manager].join("\n");
}
