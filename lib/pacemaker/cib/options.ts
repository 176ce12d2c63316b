/**
 * All cluster options as one table: name, older names, type, default and help text. Help, completion and checks use it;
 * lib/pacemaker/status/options.ts reads the options that the scheduler needs.
 */

/** The type of an option's value. */
export type OptionType =
  | "boolean"
  | "string"
  | "version"
  | "duration"
  | "timeout"
  | "integer"
  | "count"
  | "score"
  | "percentage"
  | "select";

/** One cluster option. */
export interface ClusterOption {
  readonly name: string;
  /** Older names that still work. */
  readonly aliases: readonly string[];
  readonly type: OptionType;
  /** The allowed values of type "select". */
  readonly values?: readonly string[];
  /** Undefined if there is no default. */
  readonly default: string | undefined;
  readonly help: string;
  /** "generated": set by the cluster itself; "advanced": wrong values are dangerous; "deprecated": not to be used any more. */
  readonly note?: "generated" | "advanced" | "deprecated";
}

type Row = readonly [string, OptionType, string | undefined, string, Partial<ClusterOption>?];

const rows: readonly Row[] = [
  [
    "dc-version",
    "version",
    undefined,
    "Version of the manager on the controller's node",
    { note: "generated" },
  ],
  [
    "cluster-infrastructure",
    "string",
    undefined,
    "The membership layer below the manager",
    { note: "generated" },
  ],
  ["cluster-name", "string", undefined, "Name of the cluster; rules can use it as #cluster-name"],
  ["dc-deadtime", "duration", "20s", "How long a starting node waits for answers from the others"],
  [
    "cluster-recheck-interval",
    "duration",
    "15min",
    "How often to check the cluster even if nothing has happened; 0 for never",
  ],
  [
    "no-quorum-policy",
    "select",
    "stop",
    "What happens to resources in a partition without quorum",
    { values: ["stop", "freeze", "ignore", "demote", "fence", "suicide"] },
  ],
  [
    "shutdown-lock",
    "boolean",
    "false",
    "Keep resources bound to a node that was shut down cleanly",
  ],
  [
    "shutdown-lock-limit",
    "duration",
    "0",
    "How long shutdown-lock lasts; 0 for until the node is back",
  ],
  ["enable-acl", "boolean", "false", "Apply the access rules in the acls section"],
  [
    "symmetric-cluster",
    "boolean",
    "true",
    "Resources can run on every node that no constraint forbids",
  ],
  ["maintenance-mode", "boolean", "false", "Leave all resources alone: no start, stop or monitor"],
  [
    "start-failure-is-fatal",
    "boolean",
    "true",
    "Ban a resource from a node after one failed start; otherwise migration-threshold applies",
  ],
  [
    "enable-startup-probes",
    "boolean",
    "true",
    "Check what is already running on nodes that join",
    { note: "deprecated" },
  ],
  [
    "fence-remote-without-quorum",
    "boolean",
    "false",
    "Let a partition without quorum fence remote nodes",
    { note: "advanced" },
  ],
  [
    "fencing-enabled",
    "boolean",
    "true",
    "Fence nodes that do not respond or cannot stop a resource; needs a fence device",
    { aliases: ["stonith-enabled"], note: "advanced" },
  ],
  [
    "fencing-action",
    "select",
    "reboot",
    "What fencing does to a node",
    { aliases: ["stonith-action"], values: ["reboot", "off"] },
  ],
  [
    "fencing-reaction",
    "select",
    "stop",
    "What a node does if it was fenced but is still running",
    { aliases: ["fence-reaction"], values: ["stop", "panic"] },
  ],
  [
    "fencing-timeout",
    "duration",
    "60s",
    "How long fencing can take",
    { aliases: ["stonith-timeout"] },
  ],
  [
    "have-watchdog",
    "boolean",
    "false",
    "Whether a watchdog daemon guards the nodes",
    { note: "generated" },
  ],
  [
    "fencing-watchdog-timeout",
    "timeout",
    "0",
    "How long until a lost node counts as stopped by its watchdog; 0 for never",
    { aliases: ["stonith-watchdog-timeout"] },
  ],
  [
    "fencing-max-attempts",
    "score",
    "10",
    "How many times failed fencing of a node is retried immediately",
    { aliases: ["stonith-max-attempts"] },
  ],
  [
    "concurrent-fencing",
    "boolean",
    "true",
    "Fence several nodes at the same time",
    { note: "deprecated" },
  ],
  [
    "startup-fencing",
    "boolean",
    "true",
    "Fence nodes that have not been seen since the cluster started",
    { note: "advanced" },
  ],
  [
    "priority-fencing-delay",
    "duration",
    "0",
    "Extra delay before fencing the nodes with the most important resources",
  ],
  [
    "node-pending-timeout",
    "duration",
    "0",
    "How long a node can be in the ring without its manager before it is fenced; 0 for no limit",
  ],
  ["cluster-delay", "duration", "60s", "How long a message between nodes can take"],
  ["load-threshold", "percentage", "80%", "Load above which a node is given less work"],
  [
    "node-action-limit",
    "integer",
    "0",
    "Maximum number of parallel actions on one node; 0 for twice its number of processors",
  ],
  [
    "batch-limit",
    "integer",
    "0",
    "Maximum number of parallel actions in the whole cluster; 0 to let the load decide",
  ],
  [
    "migration-limit",
    "integer",
    "-1",
    "Maximum number of parallel live migrations on one node; -1 for no limit",
  ],
  ["cluster-ipc-limit", "integer", "500", "No longer used", { note: "deprecated" }],
  ["stop-all-resources", "boolean", "false", "Stop every resource"],
  [
    "stop-removed-resources",
    "boolean",
    "true",
    "Stop resources that were deleted from the configuration",
    { aliases: ["stop-orphan-resources"], note: "deprecated" },
  ],
  [
    "cancel-removed-actions",
    "boolean",
    "true",
    "Cancel monitors that were deleted from the configuration",
    { aliases: ["stop-orphan-actions"], note: "deprecated" },
  ],
  [
    "pe-error-series-max",
    "integer",
    "-1",
    "How many scheduler inputs with errors to keep; -1 for all",
  ],
  [
    "pe-warn-series-max",
    "integer",
    "5000",
    "How many scheduler inputs with warnings to keep; -1 for all",
  ],
  [
    "pe-input-series-max",
    "integer",
    "4000",
    "How many scheduler inputs without errors or warnings to keep; -1 for all",
  ],
  [
    "node-health-strategy",
    "select",
    "none",
    "What the cluster does with node attributes whose names start with #health",
    { values: ["none", "migrate-on-red", "only-green", "progressive", "custom"] },
  ],
  ["node-health-base", "score", "0", "Health score that every node starts with (progressive)"],
  ["node-health-green", "score", "0", "Score for the health value green"],
  ["node-health-yellow", "score", "0", "Score for the health value yellow"],
  ["node-health-red", "score", "-INFINITY", "Score for the health value red"],
  [
    "placement-strategy",
    "select",
    "default",
    "Whether utilization and load decide where resources go",
    { values: ["default", "utilization", "minimal", "balanced"] },
  ],
  [
    "join-integration-timeout",
    "duration",
    "3min",
    "How long other nodes can take to answer an invitation to join",
    { note: "advanced" },
  ],
  [
    "join-finalization-timeout",
    "duration",
    "30min",
    "How long a joining node can take to finish",
    { note: "advanced" },
  ],
  [
    "election-timeout",
    "duration",
    "2min",
    "How long choosing a controller can take",
    { note: "advanced" },
  ],
  [
    "shutdown-escalation",
    "duration",
    "20min",
    "How long a node can take to shut down",
    { note: "advanced" },
  ],
  [
    "transition-delay",
    "duration",
    "0s",
    "How long to wait for further events before acting on one",
    { aliases: ["crmd-transition-delay"], note: "advanced" },
  ],
  [
    "concurrent-transitions",
    "boolean",
    "true",
    "While operations are running, start whatever is not related to them; false for one plan at a time",
    { note: "advanced" },
  ],
  [
    "takeover-delay",
    "duration",
    undefined,
    "Without fencing, and for stateless resources: how long a majority waits before it takes over from a lost node, so that they can stop there; " +
      "default: derived from the timers of the ring, about 1.2 token timeouts; 0 for no wait",
    { note: "advanced" },
  ],
  [
    "expected-quorum-votes",
    "integer",
    "2",
    "Total number of votes in the cluster (plugin stack only)",
  ],
];

/** All options, in the order in which help lists them. */
export const clusterOptions: readonly ClusterOption[] = rows.map(
  ([name, type, fallback, help, more]) => ({
    name,
    aliases: [],
    type,
    default: fallback,
    help,
    ...more,
  }),
);

const byName: ReadonlyMap<string, ClusterOption> = new Map(
  clusterOptions.flatMap((option) =>
    [option.name, ...option.aliases].map((name) => [name, option] as const),
  ),
);

/** Finds an option by its name or an older one. */
export function clusterOption(name: string): ClusterOption | undefined {
  return byName.get(name);
}

/** Returns the name that Pacemaker 2 has for an option. Those that begin with "crmd-" are from Pacemaker 1. */
export function nameInVersion2({ name, aliases }: ClusterOption): string {
  return aliases.find((alias) => !alias.startsWith("crmd-")) ?? name;
}
