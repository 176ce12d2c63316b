/**
 * The default and the former names of each cluster option, for manager, scheduler and commands.
 * The descriptions are in options.ts, so that a tool that only reads a status does not load them.
 */

import { parseIntervalMs } from "../../base/time/interval.ts";
import { isTrue } from "../../base/truth.ts";

interface Row {
  readonly default: string | undefined;
  /** Former names, which apply if the present one is not set. */
  readonly aliases?: readonly string[];
}

const OPTIONS = {
  "dc-version": { default: undefined },
  "cluster-infrastructure": { default: undefined },
  "cluster-name": { default: undefined },
  "dc-deadtime": { default: "20s" },
  "cluster-recheck-interval": { default: "15min" },
  "no-quorum-policy": { default: "stop" },
  "shutdown-lock": { default: "false" },
  "shutdown-lock-limit": { default: "0" },
  "enable-acl": { default: "false" },
  "symmetric-cluster": { default: "true" },
  "maintenance-mode": { default: "false" },
  "start-failure-is-fatal": { default: "true" },
  "enable-startup-probes": { default: "true" },
  "fence-remote-without-quorum": { default: "false" },
  "fencing-enabled": { default: "true", aliases: ["stonith-enabled"] },
  "fencing-action": { default: "reboot", aliases: ["stonith-action"] },
  "fencing-reaction": { default: "stop", aliases: ["fence-reaction"] },
  "fencing-timeout": { default: "60s", aliases: ["stonith-timeout"] },
  "have-watchdog": { default: "false" },
  "fencing-watchdog-timeout": { default: "0", aliases: ["stonith-watchdog-timeout"] },
  "fencing-max-attempts": { default: "10", aliases: ["stonith-max-attempts"] },
  "concurrent-fencing": { default: "true" },
  "startup-fencing": { default: "true" },
  "priority-fencing-delay": { default: "0" },
  "node-pending-timeout": { default: "0" },
  "cluster-delay": { default: "60s" },
  "load-threshold": { default: "80%" },
  "node-action-limit": { default: "0" },
  "batch-limit": { default: "0" },
  "migration-limit": { default: "-1" },
  "cluster-ipc-limit": { default: "500" },
  "stop-all-resources": { default: "false" },
  "stop-removed-resources": { default: "true", aliases: ["stop-orphan-resources"] },
  "cancel-removed-actions": { default: "true", aliases: ["stop-orphan-actions"] },
  "pe-error-series-max": { default: "-1" },
  "pe-warn-series-max": { default: "5000" },
  "pe-input-series-max": { default: "4000" },
  "node-health-strategy": { default: "none" },
  "node-health-base": { default: "0" },
  "node-health-green": { default: "0" },
  "node-health-yellow": { default: "0" },
  "node-health-red": { default: "-INFINITY" },
  "placement-strategy": { default: "default" },
  "join-integration-timeout": { default: "3min" },
  "join-finalization-timeout": { default: "30min" },
  "election-timeout": { default: "2min" },
  "shutdown-escalation": { default: "20min" },
  "transition-delay": { default: "0s", aliases: ["crmd-transition-delay"] },
  "concurrent-transitions": { default: "true" },
  "takeover-delay": { default: undefined },
  "expected-quorum-votes": { default: "2" },
} as const satisfies Record<string, Row>;

/** The present name of a cluster option. */
export type ClusterOptionName = keyof typeof OPTIONS;
export type DefaultOf<Name extends ClusterOptionName> = (typeof OPTIONS)[Name]["default"];
/** The names of the options whose default has this type. */
export type OptionWith<Default> = {
  [Name in ClusterOptionName]: DefaultOf<Name> extends Default ? Name : never;
}[ClusterOptionName];
export type FlagOption = OptionWith<"true" | "false">;
export type NumericOption = OptionWith<`${number}${string}`>;

/** The options that a configuration sets, by the names that it uses. */
type Texts = ReadonlyMap<string, string>;

/** All options, in the order in which help lists them. */
export const optionNames = Object.keys(OPTIONS) as readonly ClusterOptionName[];

export function defaultOf<Name extends ClusterOptionName>(name: Name): DefaultOf<Name> {
  return OPTIONS[name].default;
}

/** Returns the default of an option that is a time. */
export function defaultMs(name: NumericOption): number {
  return parseIntervalMs(defaultOf(name))!;
}

export function aliasesOf(name: ClusterOptionName): readonly string[] {
  const row: Row = OPTIONS[name];
  return row.aliases ?? [];
}

/** Returns an option as it is written, under the name that wins; undefined if it is not set. */
export function writtenOption(texts: Texts, name: ClusterOptionName): string | undefined {
  return aliasesOf(name).reduce((text, alias) => text ?? texts.get(alias), texts.get(name));
}

/** Returns a boolean option, or its default if it is missing or invalid. */
export function optionFlag(texts: Texts, name: FlagOption): boolean {
  return isTrue(writtenOption(texts, name), defaultOf(name) === "true");
}

/** Returns an option that is a time, or its default if it is missing or invalid. */
export function optionMs(texts: Texts, name: NumericOption): number {
  return parseIntervalMs(writtenOption(texts, name) ?? "") ?? defaultMs(name);
}
