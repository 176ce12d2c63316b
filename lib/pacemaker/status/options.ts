/** The cluster options that the scheduler needs, as typed values (RULES.md "Options"). */

import { INFINITY, parseScore, type Score } from "../../base/score.ts";
import type { LocalInstant } from "../../base/time/instant.ts";
import { parseIntervalMs, parseTimeoutMs } from "../../base/time/interval.ts";
import type { XmlElement } from "../../base/xml/node.ts";
import {
  type ClusterOptionName,
  type DefaultOf,
  defaultOf,
  type FlagOption,
  type NumericOption,
  type OptionWith,
  optionFlag,
  optionMs,
  writtenOption,
} from "../cib/option-defaults.ts";
import { unpackBlocks } from "../rules/nvset.ts";

export type NoQuorumPolicy = "stop" | "freeze" | "ignore" | "demote" | "fence";
export type PlacementStrategy = "default" | "utilization" | "minimal" | "balanced";
export type HealthStrategy = "none" | "migrate-on-red" | "only-green" | "progressive" | "custom";

export interface ClusterOptions {
  /** All options as text, including unknown ones. */
  readonly texts: ReadonlyMap<string, string>;
  readonly noQuorumPolicy: NoQuorumPolicy;
  readonly shutdownLock: boolean;
  readonly shutdownLockLimitMs: number;
  readonly symmetric: boolean;
  readonly maintenanceMode: boolean;
  /** The controller that has written this CIB is Quorate's. */
  readonly isOurCluster: boolean;
  readonly startFailureIsFatal: boolean;
  readonly startupProbes: boolean;
  readonly fenceRemoteWithoutQuorum: boolean;
  readonly fencingEnabled: boolean;
  /** Fencing is on, but counts as off: all services are stateless, and nothing could fence. */
  readonly isFencingIdle?: boolean;
  readonly fencingAction: "reboot" | "off";
  readonly fencingTimeoutText: string;
  readonly haveWatchdog: boolean;
  /** Undefined: no node fences itself. "twice": twice the timeout of each node's own watchdog. */
  readonly watchdogTimeout: number | "twice" | undefined;
  readonly concurrentFencing: boolean;
  readonly startupFencing: boolean;
  readonly priorityFencingDelayMs: number;
  readonly nodePendingTimeoutMs: number;
  readonly clusterDelayText: string;
  readonly batchLimitText: string;
  readonly migrationLimit: number;
  readonly stopAllResources: boolean;
  readonly stopRemovedResources: boolean;
  readonly cancelRemovedActions: boolean;
  readonly healthStrategy: HealthStrategy;
  readonly healthBase: Score;
  readonly healthGreen: Score;
  readonly healthYellow: Score;
  readonly healthRed: Score;
  readonly placementStrategy: PlacementStrategy;
  readonly clusterName: string | undefined;
}

type ScoreOption = OptionWith<`${number}` | "-INFINITY">;

function oneOf<Name extends ClusterOptionName, Word extends string>(
  texts: ReadonlyMap<string, string>,
  name: Name,
  words: readonly Word[],
): Word | DefaultOf<Name> {
  const lower = writtenOption(texts, name)?.toLowerCase();
  return words.find((word) => word === lower) ?? defaultOf(name);
}

/** Returns the scores for red, yellow and green health and the base score, which depend on the strategy. */
function healthScores(strategy: HealthStrategy, score: (name: ScoreOption) => Score) {
  switch (strategy) {
    case "none":
      return { healthRed: 0, healthYellow: 0, healthGreen: 0, healthBase: 0 };
    case "migrate-on-red":
      return { healthRed: -INFINITY, healthYellow: 0, healthGreen: 0, healthBase: 0 };
    case "only-green":
      return { healthRed: -INFINITY, healthYellow: -INFINITY, healthGreen: 0, healthBase: 0 };
    case "progressive":
    case "custom":
      return {
        healthRed: score("node-health-red"),
        healthYellow: score("node-health-yellow"),
        healthGreen: score("node-health-green"),
        healthBase: strategy === "progressive" ? score("node-health-base") : 0,
      };
  }
}

/**
 * Returns the options that these property sets give at a time, and the epoch second from which a rule may change them.
 * @param document in which references are looked up
 */
export function readOptions(
  sets: readonly XmlElement[],
  document: XmlElement,
  time: LocalInstant,
): { readonly options: ClusterOptions; readonly changesAt: number | undefined } {
  const texts = new Map<string, string>();
  const changesAt = unpackBlocks(sets, { ...time, document }, texts);
  return { options: parseClusterOptions(texts), changesAt };
}

/** Turns options from text into typed values. */
export function parseClusterOptions(texts: ReadonlyMap<string, string>): ClusterOptions {
  const text = (name: ClusterOptionName): string | undefined => writtenOption(texts, name);
  const flag = (name: FlagOption): boolean => optionFlag(texts, name);
  const duration = (name: NumericOption): number => optionMs(texts, name);
  const durationText = (name: NumericOption): string => {
    const value = text(name);
    return value !== undefined && parseIntervalMs(value) !== undefined ? value : defaultOf(name);
  };
  const integer = (name: OptionWith<`${number}`>): number => {
    const value = Number.parseInt(text(name) ?? "", 10);
    return Number.isNaN(value) ? Number(defaultOf(name)) : value;
  };
  const score = (name: ScoreOption): Score =>
    parseScore(text(name) ?? "") ?? parseScore(defaultOf(name))!;
  const healthStrategy = oneOf(texts, "node-health-strategy", [
    "none",
    "migrate-on-red",
    "only-green",
    "progressive",
    "custom",
  ]);
  const policy = oneOf(texts, "no-quorum-policy", [
    "stop",
    "freeze",
    "ignore",
    "demote",
    "fence",
    "suicide",
  ]);
  const watchdog = text("fencing-watchdog-timeout") ?? defaultOf("fencing-watchdog-timeout");
  const isRelative = watchdog.trimStart().startsWith("-");
  return {
    texts,
    noQuorumPolicy: policy === "suicide" ? "fence" : policy,
    shutdownLock: flag("shutdown-lock"),
    shutdownLockLimitMs: duration("shutdown-lock-limit"),
    symmetric: flag("symmetric-cluster"),
    maintenanceMode: flag("maintenance-mode"),
    isOurCluster: texts.get("dc-version")?.includes("-quorate-") === true,
    startFailureIsFatal: flag("start-failure-is-fatal"),
    startupProbes: flag("enable-startup-probes"),
    fenceRemoteWithoutQuorum: flag("fence-remote-without-quorum"),
    fencingEnabled: flag("fencing-enabled"),
    fencingAction: oneOf(texts, "fencing-action", ["reboot", "off"]),
    fencingTimeoutText: durationText("fencing-timeout"),
    haveWatchdog: flag("have-watchdog"),
    watchdogTimeout: isRelative ? "twice" : parseTimeoutMs(watchdog) || undefined,
    concurrentFencing: flag("concurrent-fencing"),
    startupFencing: flag("startup-fencing"),
    priorityFencingDelayMs: duration("priority-fencing-delay"),
    nodePendingTimeoutMs: duration("node-pending-timeout"),
    clusterDelayText: durationText("cluster-delay"),
    batchLimitText: text("batch-limit") ?? defaultOf("batch-limit"),
    migrationLimit: integer("migration-limit"),
    stopAllResources: flag("stop-all-resources"),
    stopRemovedResources: flag("stop-removed-resources"),
    cancelRemovedActions: flag("cancel-removed-actions"),
    healthStrategy,
    ...healthScores(healthStrategy, score),
    placementStrategy: oneOf(texts, "placement-strategy", [
      "default",
      "utilization",
      "minimal",
      "balanced",
    ]),
    clusterName: text("cluster-name"),
  };
}
