/**
 * Both processes of a node as one core for the simulator, with IPC between them in memory. Each process can be started
 * and killed separately; messages between them arrive within the same step.
 */
import type { CommonEffect, LogEffect, Millis, PersistEffect } from "../base/core.ts";
import { Exit } from "../base/exit.ts";
import type { CorosyncEffect, CorosyncEvent, CorosyncOptions } from "../corosync/api.ts";
import { Corosync } from "../corosync/corosync.ts";
import { STOP_OTHER } from "../corosync/supervisor.ts";
import type { SendEffect } from "../corosync/totem/api.ts";
import type { RemoteEffect } from "../pacemaker/manager/values/api/remote.ts";
import type { WatchEffect } from "../pacemaker/manager/values/api/watching.ts";
import type {
  ComputeEffect,
  EndProcessesEffect,
  FeedWatchdogEffect,
  HurryEffect,
  KillEffect,
  PacemakerdConfig,
  PacemakerdEffect,
  PacemakerdEvent,
  RecordEffect,
  ReleaseWatchdogEffect,
  ResetMachineEffect,
  RunEffect,
} from "../pacemaker/manager/values/api.ts";
import { Pacemakerd } from "../pacemaker/manager/wiring/pacemakerd.ts";
import { type ClientEffect, FIRST_DEVICE_CLIENT } from "./quorum-device.ts";
import { CLIENTS_PER_START, RingWire } from "./wiring.ts";

export type ProcessName = "corosync" | "pacemakerd";

export type NodeEffect =
  /** `link` is that of knet, if `installedCorosync` has it. */
  | (SendEffect & { readonly link?: number })
  | PersistEffect
  | {
      readonly kind: "set-timer";
      readonly process: ProcessName;
      readonly name: string;
      readonly delayMs: Millis;
      readonly afterWrites?: boolean;
    }
  | { readonly kind: "cancel-timer"; readonly process: ProcessName; readonly name: string }
  | { readonly kind: "log"; readonly process: ProcessName; readonly record: LogEffect }
  | RunEffect
  | KillEffect
  | HurryEffect
  | EndProcessesEffect
  | RemoteEffect
  | ComputeEffect
  | FeedWatchdogEffect
  | ReleaseWatchdogEffect
  | ResetMachineEffect
  | RecordEffect
  | WatchEffect
  /** A message of corosync for the program of a quorum device. */
  | { readonly kind: "device-message"; readonly effect: ClientEffect }
  /** A message for a client of pacemakerd. */
  | { readonly kind: "client-message"; readonly client: number; readonly message: Uint8Array }
  /** Corosync's supervisor wants pacemakerd to run. */
  | { readonly kind: "start-manager" }
  | { readonly kind: "exited"; readonly process: ProcessName; readonly code: number };

export class SimulatedHost {
  corosync: Corosync | undefined;
  manager: Pacemakerd | undefined;
  /** Makes the core of the next manager; it can be that of another release. */
  installed = (config: PacemakerdConfig): Pacemakerd => new Pacemakerd(config);
  /** Makes the core of the next corosync; it can have a transport around it. */
  installedCorosync = (options: CorosyncOptions): Corosync => new Corosync(options);
  /** The manager waits in the kernel, where not even SIGKILL ends it. */
  isManagerStuck = false;
  /**
   * The first membership that the manager hears of has this many members, as if all had joined at once. Otherwise each join begins a round,
   * in which all send to all.
   */
  firstMembers = 0;
  private wire: RingWire | undefined;
  private nextClient = 1;
  private handover: string | undefined;
  private managerPid = 0;
  /** As in lib/runtime/resources-mark.ts. */
  mayRunResources = false;
  /** The manager was asked to end before it began. */
  private isManagerLeaving = false;
  private now: Millis = 0;
  private out: NodeEffect[] = [];
  /** Events for a process that is suspended. */
  private heldForManager: PacemakerdEvent[] | undefined;
  private heldForCorosync: CorosyncEvent[] | undefined;
  private readonly inbox: (
    | { readonly to: "corosync"; readonly event: CorosyncEvent }
    | { readonly to: "pacemakerd"; readonly event: PacemakerdEvent }
  )[] = [];

  /** Starts the first process, with its interface up. */
  startCorosync(now: Millis, options: CorosyncOptions): readonly NodeEffect[] {
    this.corosync = this.installedCorosync({
      ...options,
      managerNeedsStop: () => this.mayRunResources || this.manager !== undefined,
    });
    this.heldForCorosync = undefined;
    this.isManagerLeaving = false;
    this.inbox.push(
      { to: "corosync", event: { kind: "start" } },
      { to: "corosync", event: { kind: "interface", up: true, address: options.address } },
    );
    return this.drain(now);
  }

  /** Starts the second process. Without corosync, it only stops what runs here. */
  startManager(now: Millis, config: PacemakerdConfig, epochMs: number): readonly NodeEffect[] {
    this.manager = this.installed({ ...config, handover: this.handover });
    this.managerPid = config.processId;
    this.wire = new RingWire(this.nextClient, config.processId, config.ringTimers, {
      toManager: (event) => this.fromRing(event),
      toCorosync: (event) => this.inbox.push({ to: "corosync", event }),
    });
    this.nextClient += CLIENTS_PER_START;
    this.inbox.push(
      { to: "pacemakerd", event: { kind: "start", epochMs } },
      {
        to: "corosync",
        event: { kind: "process-started", name: "pacemakerd", pid: config.processId },
      },
    );
    if (this.corosync === undefined) this.onCorosyncGone(now);
    else this.wire.connect(now);
    return this.drain(now);
  }

  private fromRing(event: PacemakerdEvent): void {
    if (event.kind === "cpg-configuration") {
      if (event.members.length < this.firstMembers) return;
      this.firstMembers = 0;
    }
    this.inbox.push({ to: "pacemakerd", event });
  }

  /** Kills the first process with SIGKILL: the second one sees its connections close. */
  killCorosync(now: Millis): readonly NodeEffect[] {
    this.onCorosyncGone(now);
    return this.drain(now);
  }

  private onCorosyncGone(now: Millis): void {
    this.corosync = undefined;
    this.wire?.step(now, { kind: "closed", service: "cpg" });
    this.wire = undefined;
  }

  /** Kills the second process with SIGKILL; its agents continue, as each has its own process group. */
  killManager(now: Millis): readonly NodeEffect[] {
    this.onManagerGone(undefined, "SIGKILL");
    return this.drain(now);
  }

  /** Suspends the second process, as if by a slow write or SIGSTOP; its events are queued. */
  holdManager(): void {
    this.heldForManager ??= [];
  }

  get isManagerHeld(): boolean {
    return this.heldForManager !== undefined;
  }

  /** Resumes the second process with the queued events. */
  releaseManager(now: Millis): readonly NodeEffect[] {
    for (const event of this.heldForManager ?? []) this.inbox.push({ to: "pacemakerd", event });
    this.heldForManager = undefined;
    return this.drain(now);
  }

  /** Suspends the first process, as if by SIGSTOP; datagrams, timers and client requests are queued. */
  holdCorosync(): void {
    this.heldForCorosync ??= [];
  }

  get isCorosyncHeld(): boolean {
    return this.heldForCorosync !== undefined;
  }

  /** Resumes the first process, as if by SIGCONT. */
  releaseCorosync(now: Millis): readonly NodeEffect[] {
    for (const event of this.heldForCorosync ?? []) this.inbox.push({ to: "corosync", event });
    this.heldForCorosync = undefined;
    return this.drain(now);
  }

  private onManagerGone(exit: number | undefined, signal: string | undefined): void {
    if (this.manager === undefined) return;
    this.manager = undefined;
    this.heldForManager = undefined;
    this.isManagerStuck = false;
    this.isManagerLeaving = false;
    if (exit !== undefined && exit !== Exit.software) this.mayRunResources = false;
    this.wire?.disconnect();
    this.wire = undefined;
    this.reportExit(exit, signal);
  }

  private reportExit(exit: number | undefined, signal: string | undefined): void {
    const pid = this.managerPid;
    this.inbox.push({
      to: "corosync",
      event: { kind: "process-exited", name: "pacemakerd", pid, exit, signal },
    });
  }

  /** Passes an event to the first process. */
  toCorosync(now: Millis, event: CorosyncEvent): readonly NodeEffect[] {
    this.inbox.push({ to: "corosync", event });
    return this.drain(now);
  }

  /** Passes an event to the second process. */
  toManager(now: Millis, event: PacemakerdEvent): readonly NodeEffect[] {
    this.inbox.push({ to: "pacemakerd", event });
    return this.drain(now);
  }

  /** Returns an unused client number for a tool. */
  toolClient(): number {
    return this.nextClient++;
  }

  /** Lets the second process tell the other members what runs here, although their membership has not changed. */
  publish(now: Millis): readonly NodeEffect[] {
    if (this.manager === undefined) return [];
    const { replica } = this.manager;
    replica.context.begin(now);
    replica.publish();
    return this.drain(now, replica.context.end());
  }

  /** @param first effects of the second process that come before everything else */
  private drain(now: Millis, first: readonly PacemakerdEffect[] = []): readonly NodeEffect[] {
    this.now = now;
    this.out = [];
    for (const effect of first) this.onManagerEffect(effect);
    for (let next = this.inbox.shift(); next !== undefined; next = this.inbox.shift()) {
      if (next.to === "corosync" && this.heldForCorosync !== undefined) {
        this.heldForCorosync.push(next.event);
      } else if (next.to === "corosync") {
        for (const effect of this.corosync?.step(now, next.event) ?? [])
          this.onCorosyncEffect(effect);
      } else if (this.heldForManager !== undefined) {
        this.heldForManager.push(next.event);
      } else {
        for (const effect of this.manager?.step(now, next.event) ?? [])
          this.onManagerEffect(effect);
        this.leaveIfDue();
      }
    }
    return this.out;
  }

  /** As in the daemon, a manager that follows one that has died joins the others before it leaves. */
  private leaveIfDue(): void {
    if (!this.isManagerLeaving || this.manager === undefined) return;
    if (this.mayRunResources && !this.manager.replica.canLeaveCleanly) return;
    this.isManagerLeaving = false;
    this.inbox.push({ to: "pacemakerd", event: { kind: "terminate" } });
  }

  private onCommonEffect(process: ProcessName, effect: CommonEffect): void {
    switch (effect.kind) {
      case "set-timer":
      case "cancel-timer":
        this.dropExpiry(process, effect.name);
        this.out.push({ ...effect, process });
        break;
      case "log":
        this.out.push({ kind: "log", process, record: effect });
        break;
      case "persist":
        this.out.push(effect);
        break;
      case "exit":
        if (process === "pacemakerd") this.handover = undefined;
        this.exited(process, effect.code);
    }
  }

  /** As in the runtime, a timer that expired during a pause does not fire after it was set or cancelled. */
  private dropExpiry(process: ProcessName, name: string): void {
    const at = this.inbox.findIndex(
      ({ to, event }) => to === process && event.kind === "timer" && event.name === name,
    );
    if (at >= 0) this.inbox.splice(at, 1);
  }

  private exited(process: ProcessName, code: number): void {
    if (process === "corosync") this.onCorosyncGone(this.now);
    else this.onManagerGone(code, undefined);
    this.out.push({ kind: "exited", process, code });
  }

  private onCorosyncEffect(effect: CorosyncEffect): void {
    switch (effect.kind) {
      case "send":
        this.out.push(effect);
        break;
      case "respond":
      case "send-event":
      case "drop-client":
        if (effect.client >= FIRST_DEVICE_CLIENT) this.out.push({ kind: "device-message", effect });
        else this.wire?.onCorosyncEffect(this.now, effect);
        break;
      case "flow-control":
        this.wire?.onCorosyncEffect(this.now, effect);
        break;
      case "start-process":
        if (!effect.args.includes(STOP_OTHER)) this.out.push({ kind: "start-manager" });
        else if (this.manager === undefined) {
          this.isManagerLeaving = true;
          this.out.push({ kind: "start-manager" });
        } else this.inbox.push({ to: "pacemakerd", event: { kind: "terminate" } });
        break;
      case "stop-process":
        // A manager that has been started, and does not run yet, gets the signal when it does.
        if (this.manager === undefined) this.isManagerLeaving = true;
        else this.inbox.push({ to: "pacemakerd", event: { kind: "terminate" } });
        break;
      case "read-configuration":
      case "use-configuration":
      case "use-logging":
      case "crypto-phase":
      case "reopen-logs":
        break; // a simulated node keeps the configuration it started with
      default:
        this.onCommonEffect("corosync", effect);
    }
  }

  private onManagerEffect(effect: PacemakerdEffect): void {
    switch (effect.kind) {
      case "multicast":
      case "ask-ring":
      case "takeover-kind":
      case "leave-group":
        this.wire?.step(this.now, effect);
        break;
      case "leave-ring":
        this.inbox.push({ to: "corosync", event: { kind: "terminate", reason: "fenced" } });
        break;
      case "run":
        this.mayRunResources = true;
        this.out.push(effect);
        break;
      case "kill":
      case "hurry":
      case "end-processes":
      case "remote-open":
      case "remote-send":
      case "remote-close":
      case "compute":
      case "feed-watchdog":
      case "release-watchdog":
      case "reset-machine":
      case "record":
      case "watch":
        this.out.push(effect);
        break;
      case "respond":
      case "send-event":
        this.out.push({
          kind: "client-message",
          client: effect.client,
          message: effect.message,
        });
        break;
      case "handover":
        this.handover = effect.text;
        break;
      case "drop-client":
      case "flow-control":
      case "alert":
      case "forecast":
      case "shutdown-waits":
      case "keep-input":
      case "read-history":
      case "ring-access":
      case "release-sbd":
        break;
      default:
        this.onCommonEffect("pacemakerd", effect);
    }
  }
}
