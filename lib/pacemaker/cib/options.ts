/**
 * The type and description of each cluster option, for help, completion and checks. Defaults and
 * former names are in option-defaults.ts.
 */

import { aliasesOf, type ClusterOptionName, defaultOf, optionNames } from "./option-defaults.ts";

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

type Description = Omit<ClusterOption, "name" | "aliases" | "default">;

const descriptions: Readonly<Record<ClusterOptionName, Description>> = {
  "dc-version": {
    type: "version",
    help: "Version of the manager on the controller's node",
    note: "generated",
  },
  "cluster-infrastructure": {
    type: "string",
    help: "The membership layer below the manager",
    note: "generated",
  },
  "cluster-name": {
    type: "string",
    help: "Name of the cluster; rules can use it as #cluster-name",
  },
  "dc-deadtime": {
    type: "duration",
    help: "How long a starting node waits for answers from the others",
  },
  "cluster-recheck-interval": {
    type: "duration",
    help: "How often to check the cluster even if nothing has happened; 0 for never",
  },
  "no-quorum-policy": {
    type: "select",
    values: ["stop", "freeze", "ignore", "demote", "fence", "suicide"],
    help: "What happens to resources in a partition without quorum",
  },
  "shutdown-lock": {
    type: "boolean",
    help: "Keep resources bound to a node that was shut down cleanly",
  },
  "shutdown-lock-limit": {
    type: "duration",
    help: "How long shutdown-lock lasts; 0 for until the node is back",
  },
  "enable-acl": { type: "boolean", help: "Apply the access rules in the acls section" },
  "symmetric-cluster": {
    type: "boolean",
    help: "Resources can run on every node that no constraint forbids",
  },
  "maintenance-mode": {
    type: "boolean",
    help: "Leave all resources alone: no start, stop or monitor",
  },
  "start-failure-is-fatal": {
    type: "boolean",
    help: "Ban a resource from a node after one failed start; otherwise migration-threshold applies",
  },
  "enable-startup-probes": {
    type: "boolean",
    help: "Check what is already running on nodes that join",
    note: "deprecated",
  },
  "fence-remote-without-quorum": {
    type: "boolean",
    help: "Let a partition without quorum fence remote nodes",
    note: "advanced",
  },
  "fencing-enabled": {
    type: "boolean",
    help: "Fence nodes that do not respond or cannot stop a resource; needs a fence device",
    note: "advanced",
  },
  "fencing-action": {
    type: "select",
    values: ["reboot", "off"],
    help: "What fencing does to a node",
  },
  "fencing-reaction": {
    type: "select",
    values: ["stop", "panic"],
    help: "What a node does if it was fenced but is still running",
  },
  "fencing-timeout": { type: "duration", help: "How long fencing can take" },
  "have-watchdog": {
    type: "boolean",
    help: "Whether a watchdog daemon guards the nodes",
    note: "generated",
  },
  "fencing-watchdog-timeout": {
    type: "timeout",
    help: "How long until a lost node counts as stopped by its watchdog; 0 for never",
  },
  "fencing-max-attempts": {
    type: "score",
    help: "How many times failed fencing of a node is retried immediately",
  },
  "concurrent-fencing": {
    type: "boolean",
    help: "Fence several nodes at the same time",
    note: "deprecated",
  },
  "startup-fencing": {
    type: "boolean",
    help: "Fence nodes that have not been seen since the cluster started",
    note: "advanced",
  },
  "priority-fencing-delay": {
    type: "duration",
    help: "Extra delay before fencing the nodes with the most important resources",
  },
  "node-pending-timeout": {
    type: "duration",
    help: "How long a node can be in the ring without its manager before it is fenced; 0 for no limit",
  },
  "cluster-delay": { type: "duration", help: "How long a message between nodes can take" },
  "load-threshold": { type: "percentage", help: "Load above which a node is given less work" },
  "node-action-limit": {
    type: "integer",
    help: "Maximum number of parallel actions on one node; 0 for twice its number of processors",
  },
  "batch-limit": {
    type: "integer",
    help: "Maximum number of parallel actions in the whole cluster; 0 to let the load decide",
  },
  "migration-limit": {
    type: "integer",
    help: "Maximum number of parallel live migrations on one node; -1 for no limit",
  },
  "cluster-ipc-limit": { type: "integer", help: "No longer used", note: "deprecated" },
  "stop-all-resources": { type: "boolean", help: "Stop every resource" },
  "stop-removed-resources": {
    type: "boolean",
    help: "Stop resources that were deleted from the configuration",
    note: "deprecated",
  },
  "cancel-removed-actions": {
    type: "boolean",
    help: "Cancel monitors that were deleted from the configuration",
    note: "deprecated",
  },
  "pe-error-series-max": {
    type: "integer",
    help: "How many scheduler inputs with errors to keep; -1 for all",
  },
  "pe-warn-series-max": {
    type: "integer",
    help: "How many scheduler inputs with warnings to keep; -1 for all",
  },
  "pe-input-series-max": {
    type: "integer",
    help: "How many scheduler inputs without errors or warnings to keep; -1 for all",
  },
  "node-health-strategy": {
    type: "select",
    values: ["none", "migrate-on-red", "only-green", "progressive", "custom"],
    help: "What the cluster does with node attributes whose names start with #health",
  },
  "node-health-base": {
    type: "score",
    help: "Health score that every node starts with (progressive)",
  },
  "node-health-green": { type: "score", help: "Score for the health value green" },
  "node-health-yellow": { type: "score", help: "Score for the health value yellow" },
  "node-health-red": { type: "score", help: "Score for the health value red" },
  "placement-strategy": {
    type: "select",
    values: ["default", "utilization", "minimal", "balanced"],
    help: "Whether utilization and load decide where resources go",
  },
  "join-integration-timeout": {
    type: "duration",
    help: "How long other nodes can take to answer an invitation to join",
    note: "advanced",
  },
  "join-finalization-timeout": {
    type: "duration",
    help: "How long a joining node can take to finish",
    note: "advanced",
  },
  "election-timeout": {
    type: "duration",
    help: "How long choosing a controller can take",
    note: "advanced",
  },
  "shutdown-escalation": {
    type: "duration",
    help: "How long a node can take to shut down",
    note: "advanced",
  },
  "transition-delay": {
    type: "duration",
    help: "How long to wait for further events before acting on one",
    note: "advanced",
  },
  "concurrent-transitions": {
    type: "boolean",
    help: "While operations are running, start whatever is not related to them; false for one plan at a time",
    note: "advanced",
  },
  "takeover-delay": {
    type: "duration",
    help:
      "Without fencing, and for stateless resources: how long a majority waits before it takes over from a lost node, so that they can stop there; " +
      "default: derived from the timers of the ring, about 1.2 token timeouts; 0 for no wait",
    note: "advanced",
  },
  "expected-quorum-votes": {
    type: "integer",
    help: "Total number of votes in the cluster (plugin stack only)",
  },
};

/** All options, in the order in which help lists them. */
export const clusterOptions: readonly ClusterOption[] = optionNames.map((name) => ({
  name,
  aliases: aliasesOf(name),
  default: defaultOf(name),
  ...descriptions[name],
}));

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
