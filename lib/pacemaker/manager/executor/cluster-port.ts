/** Connects executors to the cluster: multicasts their results, and has the fencer monitor fence devices. */
import { writeXml } from "../../../base/xml/write.ts";
import type { CibDoc } from "../../cib/document.ts";
import { missText } from "../../history/sentences.ts";
import type { Alerts } from "../alerts.ts";
import type { Context } from "../context.ts";
import type { Controller } from "../controller/controller.ts";
import { deviceOfOperation } from "../fencer/devices.ts";
import type { Fencer } from "../fencer/fencer.ts";
import type { Remotes } from "../remote/remotes.ts";
import type { Timekeeper } from "../timekeeper.ts";
import { hasMigrationThreshold } from "./migration-thresholds.ts";
import { thresholdOf } from "./miss-thresholds.ts";
import type { ExecutorPort } from "./port.ts";
import { resultLine } from "./result-log.ts";
import { isDisabled, isUnmanaged, markedIfUnmanaged } from "./unmanaged.ts";

export interface ClusterParts {
  readonly context: Context;
  readonly doc: CibDoc;
  readonly alerts: Alerts;
  readonly controller: Controller;
  readonly fencer: Fencer;
  readonly remotes: Remotes;
  readonly timekeeper: Timekeeper;
}

/** @param remote the remote node that its results belong to; missing = this node */
export function executorPort(parts: ClusterParts, remote?: string): ExecutorPort {
  const { context, timekeeper } = parts;
  const owner = remote === undefined ? {} : { node: remote };
  return {
    isLocal: remote === undefined,
    isUnmanaged: (resource) =>
      isUnmanaged(resource, parts.doc, remote ?? context.config.nodeName, context.epoch()),
    isDisabled: (resource) => isDisabled(resource, parts.doc, context.epoch()),
    movesAfterFailures: (resource) => hasMigrationThreshold(resource, parts.doc, context.epoch()),
    effect: (effect) => context.effect(effect),
    timers: (kind, expired) => context.timers(kind, expired),
    log: (level, text) => context.log(level, text),
    newJob: () => context.newJob(),
    run: (effect) => context.effect(effect),
    marked: (operation) =>
      markedIfUnmanaged(operation, parts.doc, remote ?? context.config.nodeName, context.epoch()),
    connect: (operation, timeoutMs, then) => parts.remotes.connect(operation, timeoutMs, then),
    monitorDevice: (operation, timeoutMs, then) =>
      parts.fencer.monitor(deviceOfOperation(operation), timeoutMs, then),
    epoch: () => context.epoch(),
    now: () => context.now,
    // Only this node's own processes can be killed.
    mustStop: () => remote === undefined && parts.controller.mustStop,
    ack: (key, rc, status) => {
      if (key !== "") context.multicast({ kind: "ack", key, rc, status });
    },
    missThreshold: (operation) => thresholdOf(operation, parts.doc, context.epoch()),
    missed: (operation, outcome, count, threshold) => {
      const { resource, intervalMs } = operation;
      const { rc, status, exitReason: reason } = outcome;
      const node = remote ?? context.config.nodeName;
      const miss = { node, resource, intervalMs, rc, status, count, threshold, reason };
      context.log("warning", missText(miss));
      context.multicast({ kind: "ack", key: "", ...miss });
    },
    deleted: (resource, entry, key) =>
      context.multicast({ kind: "history-deleted", ...owner, resource, entry, key }),
    result: (operation, outcome, onFail, update) => {
      const where = { ...operation, nodeName: remote ?? operation.nodeName };
      const { level, text } = resultLine(where, outcome, context.config.form === "legacy");
      context.log(level, text);
      parts.alerts.result(where, outcome);
      if (operation.key === "") return;
      context.multicast({
        kind: "result",
        ...owner,
        key: operation.key,
        resource: operation.resource,
        operation: operation.operation,
        intervalMs: operation.intervalMs,
        rc: outcome.rc,
        status: outcome.status,
        targetRc: operation.targetRc,
        onFail,
        now: context.epoch(),
        era: timekeeper.era,
        clockZero: context.clock.agreed(0),
        body: writeXml(update, { indent: false }),
      });
    },
  };
}
