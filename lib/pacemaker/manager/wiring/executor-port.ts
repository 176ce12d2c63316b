/** Connects executors to the cluster: multicasts their results, and has the fencer monitor fence devices. */

import { Exit } from "../../../base/exit.ts";
import { writeXml } from "../../../base/xml/write.ts";
import { heldUpRecovery } from "../decisions/controller/held-up-recovery.ts";
import type { Parts } from "../decisions/parts.ts";
import type { AgentOperation, Outcome } from "../members/operations/history.ts";
import type { ExecutorPort } from "../node/executor/port.ts";
import { resultLine } from "../node/executor/result-log.ts";
import { deviceOfOperation } from "../node/fencer/devices.ts";
import type { Result } from "../values/messages.ts";
import type { Remotes } from "./connections/remotes.ts";

/** Passes a true result to the log and the alerts. */
function announce({ context, alerts }: Parts, where: AgentOperation, outcome: Outcome): void {
  const { level, text } = resultLine(where, outcome, context.config.form === "legacy");
  context.log(level, text);
  // All members of haclient can read the log, also after access rules are turned on.
  if (level !== "notice" && outcome.cause)
    context.log("error", `For the cause of this failure, run: quorate explain ${where.resource}`);
  alerts.result(where, outcome);
}

/** @param remote the remote node that its results belong to; missing = this node */
export function executorPort(
  parts: Parts & { readonly remotes: Remotes },
  remote?: string,
): ExecutorPort {
  const { context, timekeeper } = parts;
  return {
    context,
    remote,
    run: (effect, then) => context.run(effect, then),
    kill: (job) => context.effect({ kind: "kill", job }),
    hurry: (job) => context.effect({ kind: "hurry", job }),
    startsRemoteTimer: (name) => parts.executor.timers.startsRemotely(name),
    connect: (operation, timeoutMs, then) => parts.remotes.connect(operation, timeoutMs, then),
    monitorDevice: (operation, timeoutMs, then) =>
      parts.fencer.monitor(deviceOfOperation(operation), timeoutMs, then),
    mustStop: () => parts.controller.mustStop,
    heldUpRecovery: (resource) =>
      heldUpRecovery(
        context.doc,
        context.instant(),
        resource,
        remote ?? context.self.uname,
        !context.options.concurrentTransitions,
      ),
    mayExcuse: (resource) =>
      parts.controller.doubts.unmanaged.mayExcuse(resource, remote ?? context.self.id),
    publish: () => parts.publish(),
    result: (operation, outcome, onFail, update) => {
      if (!outcome.endsWithinMs && !outcome.isExcused)
        announce(parts, { ...operation, nodeName: remote ?? operation.nodeName }, outcome);
      if (operation.key === "") return;
      const result: Result = {
        kind: "result",
        ...(remote !== undefined && { node: remote }),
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
        ...(outcome.aheadMs !== undefined && { aheadMs: outcome.aheadMs }),
        ...(outcome.endsWithinMs === 0 && outcome.rc === Exit.ok && { isForeseen: true }),
        ...(outcome.isExcused && { isExcused: true }),
        body: writeXml(update, { indent: false }),
      };
      context.multicast(result);
    },
  };
}
