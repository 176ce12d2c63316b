/** A machine in simulated time: the core of sbd with its disks, its watchdog, and a cluster that vouches for it or does not. */
import type { InquisitorConfig, InquisitorEffect, InquisitorEvent } from "../../../lib/sbd/api.ts";
import { type Mail, newHeader, type SbdCommand } from "../../../lib/sbd/disk.ts";
import { Inquisitor } from "../../../lib/sbd/inquisitor.ts";
import { accessLimit, defaultTimeouts } from "../../../lib/sbd/timing.ts";

const EMPTY: Mail = { command: "clear", sender: "" };
/** From a call of the system to the event with its result. */
const OPEN_MS = 100;
const CHECK_MS = 200;

export class SimulatedDisk {
  mail: Mail = EMPTY;
  isLost = false;
  /** How long an access takes. */
  latencyMs = 5;

  send(command: SbdCommand | undefined): void {
    this.mail = { command, sender: "server7" };
  }
}

interface Entry {
  readonly at: number;
  readonly run: () => void;
}

export const settings: InquisitorConfig = {
  devices: ["/dev/a"],
  isCleanStart: false,
  startDelay: 0,
  startLimitMs: 120_000,
  lastResort: "reboot",
};

export class SimulatedMachine {
  now = 0;
  /** Why the cluster does not vouch for this node. */
  problem: string | undefined;
  /** The watchdog does nothing. */
  isWatchdogBroken = false;
  /** "ready", or why the cluster must not start. */
  start: string | undefined;
  /** How the machine has ended: "watchdog", "reboot", …, or "exit N". */
  end: string | undefined;
  endedAt = 0;
  readonly log: string[] = [];
  readonly disks: ReadonlyMap<string, SimulatedDisk>;
  private readonly core: Inquisitor;
  private readonly timers = new Map<string, Entry>();
  private queue: Entry[] = [];
  private watchdog: { readonly timeoutMs: number; fedAt: number } | undefined;
  private suspendedUntil = 0;

  constructor(config: Partial<InquisitorConfig> = {}) {
    const all = { ...settings, ...config };
    this.disks = new Map(all.devices.map((device) => [device, new SimulatedDisk()]));
    this.core = new Inquisitor(all);
  }

  begin(): this {
    this.step({ kind: "start" });
    return this;
  }

  disk(device = "/dev/a"): SimulatedDisk {
    return this.disks.get(device)!;
  }

  /** Lets something happen at this time. */
  at(ms: number, run: () => void): void {
    this.queue.push({ at: ms, run });
  }

  /** The process does not run for this long, while the machine goes on. */
  suspend(ms: number): void {
    this.suspendedUntil = this.now + ms;
  }

  stop(isNeeded = false): void {
    this.step({ kind: "stop", isNeeded });
  }

  runUntil(ms: number): this {
    while (this.end === undefined) {
      const next = this.queue.reduce<Entry | undefined>(
        (first, entry) => (first === undefined || entry.at < first.at ? entry : first),
        undefined,
      );
      const fires = this.watchdogFires();
      if (Math.min(next?.at ?? Infinity, fires) > ms) break;
      if (next === undefined || fires < next.at) {
        this.finish("watchdog", fires);
        break;
      }
      this.queue.splice(this.queue.indexOf(next), 1);
      this.now = Math.max(this.now, next.at);
      next.run();
    }
    if (this.end === undefined) this.now = ms;
    return this;
  }

  private watchdogFires(): number {
    if (this.watchdog === undefined || this.isWatchdogBroken) return Infinity;
    return this.watchdog.fedAt + this.watchdog.timeoutMs;
  }

  private finish(how: string, at = this.now): void {
    this.end ??= how;
    this.endedAt = at;
  }

  private step(event: InquisitorEvent): void {
    if (this.end !== undefined) return;
    if (this.now < this.suspendedUntil) {
      this.at(this.suspendedUntil, () => this.step(event));
      return;
    }
    for (const effect of this.core.step(this.now, event)) this.carryOut(effect);
  }

  private carryOut(effect: InquisitorEffect): void {
    switch (effect.kind) {
      case "set-timer": {
        const { name } = effect;
        const entry = { at: this.now + effect.delayMs, run: () => this.expire(name, entry) };
        this.timers.set(name, entry);
        this.queue.push(entry);
        break;
      }
      case "cancel-timer":
        this.timers.delete(effect.name);
        break;
      case "log":
        this.log.push(effect.text);
        break;
      case "exit":
        this.finish(`exit ${effect.code}`);
        break;
      case "open-disk":
        this.open(effect.device);
        break;
      case "read-mail":
        this.access(effect.device, () => {});
        break;
      case "discard-mail":
        this.access(effect.device, (disk) => {
          if (disk.mail.command === effect.command) disk.mail = EMPTY;
        });
        break;
      case "check-cluster": {
        const { problem } = this;
        this.at(this.now + CHECK_MS, () => this.step({ kind: "cluster-checked", problem }));
        break;
      }
      case "arm-watchdog":
        this.watchdog = { timeoutMs: effect.timeoutMs, fedAt: this.now };
        break;
      case "feed-watchdog":
        if (this.watchdog !== undefined) this.watchdog.fedAt = this.now;
        break;
      case "release-watchdog":
        this.watchdog = undefined;
        break;
      case "stop-machine":
        this.finish(effect.action);
        break;
      case "report-start":
        this.start ??= effect.problem ?? "ready";
    }
  }

  private expire(name: string, entry: Entry): void {
    if (this.now < this.suspendedUntil)
      this.at(this.suspendedUntil, () => this.expire(name, entry));
    else if (this.timers.get(name) === entry) {
      this.timers.delete(name);
      this.step({ kind: "timer", name });
    }
  }

  private open(device: string): void {
    const disk = this.disk(device);
    if (disk.isLost) {
      this.lose(device, this.now + OPEN_MS, "it does not exist");
      return;
    }
    this.at(this.now + OPEN_MS, () => {
      const header = newHeader(512, defaultTimeouts, "u");
      this.step({ kind: "disk-opened", device, slot: 0, header, mail: disk.mail });
    });
  }

  /** Reads the mailbox after half of the latency, as a real disk would. */
  private access(device: string, change: (disk: SimulatedDisk) => void): void {
    const disk = this.disk(device);
    const limitMs = accessLimit(defaultTimeouts);
    const isLate = disk.latencyMs > limitMs;
    if (disk.isLost || isLate) {
      this.lose(device, this.now + (isLate ? limitMs : disk.latencyMs), "no answer");
      return;
    }
    const { latencyMs } = disk;
    this.at(this.now + latencyMs / 2, () => {
      change(disk);
      const { mail } = disk;
      this.at(this.now + latencyMs / 2, () => this.step({ kind: "mail-read", device, mail }));
    });
  }

  private lose(device: string, at: number, reason: string): void {
    this.at(at, () => this.step({ kind: "disk-lost", device, reason }));
  }
}
