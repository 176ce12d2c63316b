/**
 * Starts pacemakerd and keeps it running, under `service { name: pacemaker ver: 0 }` (lib/SAFETY.md "Safety rules"
 * 9). If it dies, it is restarted: immediately the first time, then after increasing delays. If it hangs, it is killed: nobody else
 * would notice, as its node stays in the ring. On shutdown it is stopped before the node leaves the ring, so that its resources can
 * move away. The same goes for a manager that somebody else has started in its place. With systemd, the start and the restarts are left
 * to pacemaker.service. A manager that hangs there is killed here too, whoever has started the unit: `WatchdogSec` cannot tell a pause from a hang.
 */

import type { CancelTimer, LogEffect, Millis, SetTimer } from "../base/core.ts";
import { durationText } from "../base/duration-text.ts";
import { limits } from "../base/limits.ts";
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
  /** The manager that pacemaker.service runs has made this connection. */
  | { readonly kind: "unit-connected"; readonly pid: number; readonly client: number }
  | { readonly kind: "client-gone"; readonly client: number }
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
const ESCALATE = "supervisor.escalate";
const REMIND = "supervisor.remind";
const REMIND_MS = 30_000;
const WATCH = "supervisor.watch";
/**
 * pacemakerd asks corosync something several times a second. If it has not done so in this many looks in a row, it hangs. The looks are
 * counted, not the time, which also passes while the whole machine is paused. It is killed before the other nodes would fence this one.
 */
const SILENT_LOOKS = 4;
const LOOK_MS = 10_000;
const FIRST_BACKOFF_MS = 1000;
/** After running this long, its next failure is treated as the first. */
const STABLE_MS = 60_000;
/**
 * Exit code of pacemakerd if another instance is running: one that has outlived the previous corosync and is still
 * stopping its resources.
 */
const EXIT_RUNNING = 100;
/** With this option, pacemakerd stops the running manager, if there is one, and ends after it. */
export const STOP_OTHER = "--shutdown";

export class Supervisor {
  private readonly env: Readonly<Record<string, string>>;
  private readonly waitsFor: () => string | undefined;
  private state: "idle" | "starting" | "running" | "waiting" | "stopping" | "done" = "idle";
  private pid = 0;
  private startedAt: Millis = 0;
  private backoffMs = 0;
  private hasSpoken = false;
  private silentLooks = 0;
  private lastReason: string | undefined;
  /** A manager that is not corosync's child may be running, as after `service pacemaker restart`. */
  private mayHaveOther = false;
  /** The child only asks systemd for the manager. */
  private isDelegated = false;
  /** The pid of the manager of pacemaker.service, by each of its open connections. */
  private readonly unitClients = new Map<number, number>();
  private out: SupervisorEffect[] = [];

  /**
   * @param env pacemakerd's environment: log file and form.
   * @param waitsFor returns what pacemakerd is waiting for before it can end.
   */
  constructor(env: Readonly<Record<string, string>>, waitsFor: () => string | undefined) {
    this.env = env;
    this.waitsFor = waitsFor;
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
        if (this.state === "starting") this.state = "running";
        this.silentLooks = 0;
        this.isDelegated = event.isDelegated === true;
        this.mayHaveOther ||= this.isDelegated;
        this.out.push({ kind: "set-timer", name: WATCH, delayMs: LOOK_MS });
        this.log(
          "info",
          "spawn_child",
          this.isDelegated
            ? "Starting pacemaker.service"
            : `Forked child ${event.pid} for process ${NAME}`,
        );
        break;
      case "process-exited":
        this.onExit(now, event);
        break;
      case "unit-connected":
        this.unitClients.set(event.client, event.pid);
        this.silentLooks = 0;
        this.out.push({ kind: "set-timer", name: WATCH, delayMs: LOOK_MS });
        break;
      case "client-gone":
        this.unitClients.delete(event.client);
        break;
      case "timer":
        this.onTimer(now, event.name);
        break;
    }
    return this.out;
  }

  private get unitPid(): number | undefined {
    return this.unitClients.values().next().value;
  }

  /** A client of corosync has sent a request. */
  heard(pid: number): void {
    if (pid === this.pid || pid === this.unitPid) this.hasSpoken = true;
    if (pid === this.pid) this.mayHaveOther = false;
  }

  /** Kills pacemakerd if it hangs; its end lets it start again. */
  private look(): void {
    this.silentLooks = this.hasSpoken ? 0 : this.silentLooks + 1;
    this.hasSpoken = false;
    this.out.push({ kind: "set-timer", name: WATCH, delayMs: LOOK_MS });
    if (this.silentLooks < SILENT_LOOKS) return;
    this.silentLooks = 0;
    const pid = this.unitPid;
    const text = `${pid ? "Process" : "Child process"} ${NAME} (pid=${pid ?? this.pid}) has not responded for ${durationText(SILENT_LOOKS * LOOK_MS, "seconds")}, sending SIGKILL`;
    this.log("error", "pcmk_wait_dispatch", text);
    this.out.push({ kind: "stop-process", name: NAME, signal: "SIGKILL", ...(pid && { pid }) });
  }

  private log(level: LogEffect["level"], origin: string, text: string): void {
    this.out.push(pluginLine(level, origin, text));
  }

  private start(now: Millis): void {
    this.state = "starting";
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
    this.out.push({ kind: "cancel-timer", name: RESPAWN });
    if (this.state === "stopping") return;
    const hasChild = this.state === "running" || this.state === "starting";
    if (!hasChild && !this.mayHaveOther) {
      this.state = "done";
      this.out.push({ kind: "stopped" });
      return;
    }
    this.state = "stopping";
    this.log("notice", "pcmk_shutdown", "Shuting down Pacemaker");
    if (hasChild) {
      this.log("notice", "stop_child", `Sent -15 to ${NAME}: [${this.pid}]`);
      this.out.push({ kind: "stop-process", name: NAME, signal: "SIGTERM" });
    } else this.stopOther();
    this.out.push(
      { kind: "set-timer", name: ESCALATE, delayMs: limits.managerStopMs },
      { kind: "set-timer", name: REMIND, delayMs: REMIND_MS },
    );
  }

  private stopOther(): void {
    this.mayHaveOther = false;
    this.out.push({ kind: "start-process", name: NAME, args: [STOP_OTHER], env: this.env });
  }

  private onExit(now: Millis, event: Extract<SupervisorEvent, { kind: "process-exited" }>): void {
    const { exit, signal, pid } = event;
    if (this.state === "stopping") {
      if (this.mayHaveOther) {
        this.stopOther();
        return;
      }
      this.state = "done";
      this.out.push(
        { kind: "cancel-timer", name: ESCALATE },
        { kind: "cancel-timer", name: REMIND },
      );
      this.log("notice", "pcmk_shutdown", `${NAME} confirmed stopped`);
      this.log("notice", "pcmk_shutdown", "Shutdown complete");
      this.out.push({ kind: "stopped" });
      return;
    }
    if (this.state === "done" || this.state === "idle") return;
    const how =
      exit === undefined
        ? `terminated with signal ${signal ?? "unknown"} (pid=${pid})`
        : `exited (pid=${pid}, rc=${exit})`;
    this.mayHaveOther = exit === 0 || exit === EXIT_RUNNING || this.isDelegated;
    const level = this.mayHaveOther ? "notice" : "error";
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
    const delayMs = this.backoffMs;
    this.backoffMs = Math.min(limits.managerBackoffMs, Math.max(FIRST_BACKOFF_MS, delayMs * 2));
    const text = `Respawning failed child process: ${NAME}`;
    this.log("notice", "pcmk_wait_dispatch", text);
    if (delayMs === 0) this.start(now);
    else this.scheduleRestart(delayMs);
  }

  private scheduleRestart(delayMs: Millis): void {
    this.state = "waiting";
    this.out.push({ kind: "set-timer", name: RESPAWN, delayMs });
  }

  private onTimer(now: Millis, name: string): void {
    if (name === RESPAWN && this.state === "waiting") this.start(now);
    if (name === WATCH && (this.state === "running" || this.unitPid !== undefined)) this.look();
    if (this.state !== "stopping") return;
    if (name === REMIND) {
      const reason = this.waitsFor();
      const text = `Still waiting for ${NAME} (pid=${this.pid}) to terminate...`;
      const why = reason === undefined ? "" : ` It is waiting for ${reason}`;
      this.log("notice", "pcmk_shutdown", text + why);
      this.out.push({ kind: "set-timer", name: REMIND, delayMs: REMIND_MS });
      this.spareWorkingManager(reason);
    } else if (name === ESCALATE) {
      const text = `Child ${NAME} taking too long to terminate, sending SIGKILL`;
      this.log("error", "pcmk_shutdown", text);
      this.out.push({ kind: "stop-process", name: NAME, signal: "SIGKILL" });
    }
  }

  /**
   * A manager that works has its own deadlines: `shutdown-escalation` and the timeouts of its stops. One that is not our child shows that
   * it works by what it waits for.
   */
  private spareWorkingManager(reason: string | undefined): void {
    if (this.hasSpoken || reason !== this.lastReason) {
      this.out.push({ kind: "set-timer", name: ESCALATE, delayMs: limits.managerStopMs });
    }
    this.hasSpoken = false;
    this.lastReason = reason;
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
