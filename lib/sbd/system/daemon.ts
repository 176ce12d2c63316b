/** Runs the core of sbd on a real machine: disks, watchdog, cluster and log. */
import type { LogEffect } from "../../base/core.ts";
import { CrmError, messageOf } from "../../base/error.ts";
import { sleepMs } from "../../runtime/clock.ts";
import { reportFailure, reportReady } from "../../runtime/daemonize.ts";
import { type Host, runCore } from "../../runtime/host.ts";
import { isSbdClaimLeft } from "../../runtime/sbd-claim.ts";
import type { Variables } from "../../runtime/service-settings.ts";
import { onSignals } from "../../runtime/signals.ts";
import { runProgram } from "../../runtime/spawn.ts";
import { openSyslog } from "../../runtime/syslog.ts";
import {
  armWatchdog,
  canResetMachine,
  prepareReset,
  resetMachine,
  type WatchdogDevice,
} from "../../runtime/watchdog.ts";
import type { InquisitorEffect, InquisitorEvent, StopAction } from "../api.ts";
import { Inquisitor } from "../inquisitor.ts";
import { defaultTimeouts } from "../timing.ts";
import { ClusterCheck } from "./cluster-check.ts";
import { DiskWatch } from "./disk-watch.ts";
import type { DaemonSettings } from "./settings.ts";
import { becomeUrgent } from "./urgent.ts";

/** Unsaved data is worth this much time, but a lost disk would block it forever. */
const FLUSH_MS = 1000;

type Log = (level: LogEffect["level"], text: string) => void;

/** The watchdog of this machine, and the other ways to stop it. */
class MachineStop {
  private watchdog: WatchdogDevice | undefined;

  constructor(
    private readonly settings: DaemonSettings,
    private readonly log: Log,
  ) {}

  /** Starts the watchdog. Throws CrmError if nothing could stop this machine. */
  arm(timeoutMs: number): void {
    const { watchdog } = this.settings;
    if (watchdog !== undefined) {
      this.watchdog = armWatchdog(watchdog, timeoutMs / 1000);
      this.log("notice", `Using watchdog device '${watchdog}'`);
    } else if (canResetMachine()) {
      this.log("warning", "There is no watchdog: if this machine hangs, nothing stops it");
      prepareReset();
    } else {
      throw new CrmError("nothing could stop this machine: it has neither a watchdog nor sysrq");
    }
  }

  feed(): void {
    this.watchdog?.feed();
  }

  release(): void {
    this.watchdog?.release();
  }

  async stop(action: StopAction): Promise<void> {
    if (this.settings.isFlushed) {
      await Promise.race([runProgram({ argv: ["sync"] }).done, sleepMs(FLUSH_MS)]);
    }
    if (resetMachine(action)) return;
    this.log("error", "The kernel cannot stop the machine (sysrq): leaving it to the watchdog");
    // Before the start was over, it was not armed yet.
    if (this.watchdog === undefined) this.arm(1000 * defaultTimeouts.watchdog);
  }
}

/** Runs until it is stopped, or has to stop the machine. Returns the exit code. */
export async function runInquisitor(
  settings: DaemonSettings,
  nodeName: string,
  variables: Variables,
): Promise<number> {
  const { config } = settings;
  const syslog = openSyslog("sbd", "daemon");
  const log: Log = (level, text) => syslog.write(level, text);
  for (const text of becomeUrgent(variables)) log("warning", text);
  const cluster = new ClusterCheck(nodeName);
  const post = (event: InquisitorEvent) => host.post(event);
  const disks = new Map(
    config.devices.map((device) => [device, new DiskWatch(device, nodeName, post)]),
  );
  const machine = new MachineStop(settings, log);
  const host: Host<InquisitorEvent> = runCore<InquisitorEvent, InquisitorEffect>(
    new Inquisitor(config),
    {
      log: ({ level, text }) => log(level, text),
      "open-disk": ({ device }) => disks.get(device)?.open(),
      "read-mail": ({ device }) => disks.get(device)?.read(),
      "discard-mail": ({ device, command }) => disks.get(device)?.discard(command),
      "check-cluster": () => {
        const answer = settings.asksCluster
          ? cluster.problem()
          : Promise.resolve("SBD_PACEMAKER is no");
        answer.then((problem) => post({ kind: "cluster-checked", problem }));
      },
      "arm-watchdog": ({ timeoutMs }) => machine.arm(timeoutMs),
      "feed-watchdog": () => machine.feed(),
      "release-watchdog": () => machine.release(),
      "stop-machine": ({ action }) => machine.stop(action),
      "report-start": ({ problem }) => {
        if (problem === undefined) reportReady();
        else reportFailure(problem);
      },
    },
    {
      onError: (error) => {
        const text = messageOf(error);
        log("crit", text);
        reportFailure(text);
      },
    },
  );
  const stop = () => post({ kind: "stop", isNeeded: isSbdClaimLeft() });
  const dropSignals = onSignals({ SIGTERM: stop, SIGINT: stop, SIGHUP: () => {} });
  post({ kind: "start" });
  const exit = await host.done;
  dropSignals();
  cluster.close();
  for (const disk of disks.values()) disk.close();
  syslog.close();
  return exit;
}
