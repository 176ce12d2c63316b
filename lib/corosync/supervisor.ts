/**
 * Starts pacemakerd and keeps it running, under `service { name: pacemaker ver: 0 }` (lib/SAFETY.md "Safety rules" 9). If it dies, it is
 * restarted: immediately the first time, then after increasing delays. With systemd, the start and the restarts are left to
 * pacemaker.service. On shutdown, the node stays in the ring until a manager has stopped its resources, whoever has started that manager:
 * the other nodes take over what a node without a ring has run.
 */

import type { CancelTimer, LogEffect, Millis, SetTimer } from "../base/core.ts";
import { limits } from "../base/limits.ts";
import { AWAITING_STOPS } from "../base/manager-environment.ts";
import type { CorosyncOptions, StartProcess, StopProcess } from "./api.ts";
import { pluginLine } from "./log-lines.ts";

export type SupervisorEvent =
  /** The node is a member of a ring, and the services accept clients. */
  | { readonly kind: "ready" }
  | { readonly kind: "stop" }
  | { readonly kind: "process-started"; readonly pid: number; readonly isDelegated?: boolean }
  | {
      readonly kind: "process-exited";
      readonly pid: number;
      readonly exit: number | undefined;
      readonly signal: string | undefined;
    }
  | { readonly kind: "timer"; readonly name: string };

export type SupervisorEffect =
  | StartProcess
  | StopProcess
  /** pacemakerd has ended after `stop`. */
  | { readonly kind: "stopped" }
  | SetTimer
  | CancelTimer
  | LogEffect;

const NAME = "pacemakerd";
const RESPAWN = "supervisor.respawn";
const REMIND = "supervisor.remind";
const REMIND_MS = 30_000;
const FIRST_BACKOFF_MS = 1000;
/** After running this long, its next failure is treated as the first. */
const STABLE_MS = 60_000;
/**
 * Exit code of pacemakerd if another instance is running: one that has outlived the previous corosync and is still
 * stopping its resources.
 */
const EXIT_RUNNING = 100;
/** With this option, pacemakerd stops the running manager, or what a dead one has left running. */
export const STOP_OTHER = "--shutdown";

/** What the supervisor knows about a manager on this host, whether or not that is its child. */
export interface ManagerFacts {
  /** Returns whether a manager runs, or has died without stopping its resources. */
  readonly needsStop: () => boolean;
  /** Returns what the manager is waiting for before it can end. */
  readonly waitsFor: () => string | undefined;
}

export class Supervisor {
  private readonly env: Readonly<Record<string, string>>;
  private readonly manager: ManagerFacts;
  private state: "idle" | "running" | "waiting" | "stopping" | "done" = "idle";
  private pid = 0;
  private startedAt: Millis = 0;
  private backoffMs = 0;
  /** The child only asks systemd for the manager. */
  private isDelegated = false;
  private out: SupervisorEffect[] = [];

  /** @param env pacemakerd's environment: log file and form. */
  constructor(env: Readonly<Record<string, string>>, manager: ManagerFacts) {
    this.env = env;
    this.manager = manager;
  }

  step(now: Millis, event: SupervisorEvent): readonly SupervisorEffect[] {
    this.out = [];
    switch (event.kind) {
      case "ready":
        if (this.state === "idle") this.start(now);
        break;
      case "stop":
        this.onStop();
        break;
      case "process-started":
        this.pid = event.pid;
        this.isDelegated = event.isDelegated === true;
        this.log(
          "info",
          "spawn_child",
          this.isDelegated
            ? "Starting pacemaker.service"
            : `Forked child ${event.pid} for process ${NAME}`,
        );
        break;
      case "process-exited":
        if (this.state === "stopping") this.continueStop();
        else if (this.state === "running") this.onExit(now, event);
        break;
      case "timer":
        this.onTimer(now, event.name);
        break;
    }
    return this.out;
  }

  private log(level: LogEffect["level"], origin: string, text: string): void {
    this.out.push(pluginLine(level, origin, text));
  }

  private start(now: Millis): void {
    this.state = "running";
    this.startedAt = now;
    this.out.push({
      kind: "start-process",
      name: NAME,
      args: ["-f"],
      env: this.env,
      mayDelegate: true,
    });
  }

  private onStop(): void {
    if (this.state === "stopping") return;
    this.out.push({ kind: "cancel-timer", name: RESPAWN });
    const hasChild = this.state === "running";
    if (!hasChild && !this.manager.needsStop()) {
      this.state = "done";
      this.out.push({ kind: "stopped" });
      return;
    }
    this.state = "stopping";
    this.backoffMs = 0;
    this.log("notice", "pcmk_shutdown", "Shuting down Pacemaker");
    if (hasChild) {
      this.log("notice", "stop_child", `Sent -15 to ${NAME}: [${this.pid}]`);
      this.out.push({ kind: "stop-process", name: NAME });
    } else this.stopOther();
    this.out.push({ kind: "set-timer", name: REMIND, delayMs: REMIND_MS });
  }

  private stopOther(): void {
    this.out.push({ kind: "start-process", name: NAME, args: [STOP_OTHER], env: this.env });
  }

  /** The child has ended during the shutdown. Its exit code does not tell whether the resources have stopped. */
  private continueStop(): void {
    if (this.manager.needsStop()) {
      this.log("warning", "pcmk_shutdown", AWAITING_STOPS);
      this.out.push({ kind: "set-timer", name: RESPAWN, delayMs: this.nextBackoff() });
      return;
    }
    this.state = "done";
    this.out.push({ kind: "cancel-timer", name: REMIND });
    this.log("notice", "pcmk_shutdown", `${NAME} confirmed stopped`);
    this.log("notice", "pcmk_shutdown", "Shutdown complete");
    this.out.push({ kind: "stopped" });
  }

  private onExit(now: Millis, event: Extract<SupervisorEvent, { kind: "process-exited" }>): void {
    const { exit, signal, pid } = event;
    const how =
      exit === undefined
        ? `terminated with signal ${signal ?? "unknown"} (pid=${pid})`
        : `exited (pid=${pid}, rc=${exit})`;
    const level = exit === 0 || exit === EXIT_RUNNING ? "notice" : "error";
    if (!this.isDelegated) this.log(level, "pcmk_wait_dispatch", `Child process ${NAME} ${how}`);
    else if (exit !== 0)
      this.log("error", "pcmk_wait_dispatch", `systemctl start pacemaker ${how}`);
    // systemd runs it now. Or it was stopped on purpose (pacemakerd -S); whoever did that also starts it again.
    if (exit === 0) {
      this.state = "done";
      return;
    }
    if (exit === EXIT_RUNNING) {
      this.scheduleRestart(FIRST_BACKOFF_MS);
      return;
    }
    if (now - this.startedAt >= STABLE_MS) this.backoffMs = 0;
    const delayMs = this.nextBackoff();
    const text = `Respawning failed child process: ${NAME}`;
    this.log("notice", "pcmk_wait_dispatch", text);
    if (delayMs === 0) this.start(now);
    else this.scheduleRestart(delayMs);
  }

  private nextBackoff(): Millis {
    const delayMs = this.backoffMs;
    this.backoffMs = Math.min(limits.managerBackoffMs, Math.max(FIRST_BACKOFF_MS, delayMs * 2));
    return delayMs;
  }

  private scheduleRestart(delayMs: Millis): void {
    this.state = "waiting";
    this.out.push({ kind: "set-timer", name: RESPAWN, delayMs });
  }

  private onTimer(now: Millis, name: string): void {
    if (name === RESPAWN && this.state === "waiting") this.start(now);
    if (this.state !== "stopping") return;
    if (name === RESPAWN) this.stopOther();
    if (name !== REMIND) return;
    const reason = this.manager.waitsFor();
    const text = `Still waiting for ${NAME} (pid=${this.pid}) to terminate...`;
    const why = reason === undefined ? "" : ` It is waiting for ${reason}`;
    this.log("notice", "pcmk_shutdown", text + why);
    this.out.push({ kind: "set-timer", name: REMIND, delayMs: REMIND_MS });
  }
}

/** Returns the environment that makes pacemakerd write to the same log in the same form. */
export function supervisedEnvironment({
  config,
}: Pick<CorosyncOptions, "config">): Readonly<Record<string, string>> {
  const { debug, logfile, to_logfile, to_syslog, syslog_facility } = config.logging;
  return {
    QUORATE_LOGFORM: config.form,
    QUORATE_LOGFACILITY: to_syslog ? syslog_facility : "none",
    ...(debug ? { PCMK_debug: "yes" } : {}),
    ...(to_logfile && logfile !== undefined ? { QUORATE_LOGFILE: logfile } : {}),
  };
}
