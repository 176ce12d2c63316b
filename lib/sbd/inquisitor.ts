/**
 * Decides whether this node may go on. It looks into its mailbox on each disk every second and obeys what it finds. It keeps the
 * watchdog alive as long as it can read enough disks. If it cannot, the cluster decides: a node that has quorum and that
 * nobody fences goes on, so lost disks alone harm nobody. In all other cases, the watchdog resets the machine.
 *
 * A look counts from the moment at which it was requested, since a message may have arrived right after that (timing.ts).
 */

import type { Core, LogLevel, Millis } from "../base/core.ts";
import { durationText } from "../base/duration-text.ts";
import {
  type InquisitorConfig,
  type InquisitorEffect,
  type InquisitorEvent,
  STILL_NEEDED,
  type StopAction,
} from "./api.ts";
import type { DiskTimeouts, Mail, SbdCommand } from "./disk.ts";
import { defaultTimeouts, proofLimit, timeoutProblem } from "./timing.ts";

/** Keep-alives within the watchdog's timeout. */
const BEATS = 10;
const LATE_SHARE = 3 / 5;
/** Pause before a lost disk is opened again, and the same while the watchdog's time is running out. */
const REOPEN_MS = 5000;
const URGENT_REOPEN_MS = 250;
/** How often the cluster is asked while disks are missing, and how long its answer counts. */
const CHECK_MS = 1000;
const CLUSTER_PROOF_MS = 3000;
const NEVER = Number.NEGATIVE_INFINITY;
/** Precedes the path of a disk in the name of its timer. */
const DISK_TIMER = "disk ";

/** What these messages do to the machine. */
const stopActions: ReadonlyMap<SbdCommand | undefined, StopAction> = new Map([
  ["reset", "reboot"],
  ["off", "off"],
  ["crashdump", "crashdump"],
]);

interface Disk {
  readonly device: string;
  /** Undefined until it was opened for the first time. */
  timeouts: DiskTimeouts | undefined;
  isOpen: boolean;
  askedAt: Millis;
  /** When the last successful look was requested. */
  provenAt: Millis;
  /** Why it cannot be used, as logged. */
  trouble: string | undefined;
}

/** What permits this node to go on. */
type Support = "disks" | "cluster" | "nothing";

export class Inquisitor implements Core<InquisitorEvent, InquisitorEffect> {
  private readonly config: InquisitorConfig;
  private readonly disks: readonly Disk[];
  private phase: "opening" | "delayed" | "guarding" | "over" = "opening";
  private effects: InquisitorEffect[] = [];
  private now: Millis = 0;
  private watchdogMs: Millis = 0;
  private fedAt: Millis = 0;
  private support: Support = "disks";
  /** Since when nothing has permitted this node to go on. */
  private unsupportedAt: Millis = 0;
  private readonly cluster = { askedAt: NEVER, provenAt: NEVER, problem: "it has not answered" };

  constructor(config: InquisitorConfig) {
    this.config = config;
    this.disks = config.devices.map((device) => ({
      device,
      timeouts: undefined,
      isOpen: false,
      askedAt: NEVER,
      provenAt: NEVER,
      trouble: undefined,
    }));
  }

  step(now: Millis, event: InquisitorEvent): readonly InquisitorEffect[] {
    this.now = now;
    this.effects = [];
    if (this.phase !== "over") this.handle(event);
    return this.effects;
  }

  private handle(event: InquisitorEvent): void {
    switch (event.kind) {
      case "start":
        for (const { device } of this.disks) this.effect({ kind: "open-disk", device });
        this.timer("give-up", this.config.startLimitMs);
        break;
      case "timer":
        this.onTimer(event.name);
        break;
      case "disk-opened":
        this.withDisk(event.device, (disk) => this.onOpened(disk, event));
        break;
      case "mail-read":
        this.withDisk(event.device, (disk) => this.onMail(disk, event.mail));
        break;
      case "disk-lost":
        this.withDisk(event.device, (disk) => this.onLost(disk, event.reason));
        break;
      case "cluster-checked":
        this.cluster.provenAt = event.problem === undefined ? this.cluster.askedAt : NEVER;
        this.cluster.problem = event.problem ?? "it has not answered";
        break;
      case "stop":
        if (event.isNeeded && this.phase === "guarding") this.log("warning", STILL_NEEDED);
        else this.leave();
    }
  }

  private onTimer(name: string): void {
    if (name === "give-up") this.giveUp();
    else if (name === "beat") this.onBeat();
    else if (name === "delay") {
      if (this.hasEnoughDisks()) this.arm();
      else this.timer("delay", CHECK_MS);
    } else {
      this.withDisk(name.slice(DISK_TIMER.length), (disk) => {
        if (disk.isOpen) this.look(disk);
        else this.effect({ kind: "open-disk", device: disk.device });
      });
    }
  }

  private withDisk(device: string, act: (disk: Disk) => void): void {
    const disk = this.disks.find((one) => one.device === device);
    if (disk !== undefined) act(disk);
  }

  private onOpened(
    disk: Disk,
    { header, slot, mail }: Extract<InquisitorEvent, { kind: "disk-opened" }>,
  ): void {
    const { device } = disk;
    const isFirst = disk.timeouts === undefined;
    const problem = timeoutProblem(header.timeouts);
    if (problem !== undefined) this.log("warning", `${device}: ${problem}`);
    Object.assign(disk, { timeouts: header.timeouts, isOpen: true, trouble: undefined });
    this.log("notice", `Monitoring slot ${slot} on disk ${device}`);
    // A message from before the start has done its work. A message that arrived while the disk was lost has not.
    if (!isFirst || mail.command === "clear") this.look(disk);
    else if (mail.command === "exit" || !this.config.isCleanStart || this.phase !== "opening") {
      this.discard(disk, mail);
    } else {
      this.refuse(
        "Found fencing message - aborting start-up. Manual intervention required! " +
          `"${mail.command}" from ${mail.sender} is still on ${device}; \`sbd message LOCAL clear\` removes it`,
      );
    }
  }

  private look(disk: Disk): void {
    disk.askedAt = this.now;
    this.effect({ kind: "read-mail", device: disk.device });
  }

  /** Empties the mailbox and looks again. */
  private discard(disk: Disk, { command }: Mail): void {
    disk.askedAt = this.now;
    this.effect({ kind: "discard-mail", device: disk.device, command });
  }

  private onMail(disk: Disk, mail: Mail): void {
    if (!disk.isOpen) return;
    if (mail.command !== "clear") {
      this.obey(disk, mail);
      return;
    }
    disk.provenAt = disk.askedAt;
    const loopMs = 1000 * Math.max(1, disk.timeouts?.loop ?? 1);
    this.timer(DISK_TIMER + disk.device, disk.askedAt + loopMs - this.now);
    if (this.phase === "opening" && this.hasEnoughDisks()) this.prepare();
  }

  private obey(disk: Disk, mail: Mail): void {
    const { device } = disk;
    const command = mail.command ?? "undefined";
    this.log("notice", `Received command ${command} from ${mail.sender} on disk ${device}`);
    const action = stopActions.get(mail.command);
    if (action !== undefined) {
      this.log("warning", `${device} requested a ${command}`);
      this.stopMachine(action);
    } else if (mail.command === "exit") {
      this.leave();
    } else {
      if (mail.command === undefined) this.log("error", `Unknown message on disk ${device}`);
      this.discard(disk, mail);
    }
  }

  private onLost(disk: Disk, reason: string): void {
    if (disk.trouble !== reason) this.log("error", `${disk.device} cannot be used: ${reason}`);
    Object.assign(disk, { isOpen: false, trouble: reason });
    const resetAt = disk.provenAt + proofLimit(disk.timeouts ?? defaultTimeouts) + this.watchdogMs;
    const isUrgent =
      this.phase === "guarding" && (this.now < resetAt || this.support === "nothing");
    this.timer(DISK_TIMER + disk.device, isUrgent ? URGENT_REOPEN_MS : REOPEN_MS);
  }

  /**
   * Returns whether this node can rely on its disks. One of two is enough, since a message must be on both; of more, it
   * takes a majority.
   * @param share 1/2 to find out early that a disk may be lost.
   */
  private hasEnoughDisks(share = 1): boolean {
    const count = this.disks.length;
    const needed = count <= 2 ? 1 : Math.floor(count / 2) + 1;
    const proven = this.disks.filter(({ provenAt, timeouts }) => {
      return timeouts !== undefined && this.now - provenAt <= share * proofLimit(timeouts);
    });
    return proven.length >= needed;
  }

  private giveUp(): void {
    const troubles = this.disks
      .filter(({ provenAt }) => provenAt === NEVER)
      .map(({ device, trouble }) => `${device}: ${trouble ?? "it does not answer"}`);
    this.refuse(`too few disks can be used; ${troubles.join("; ")}`);
  }

  private prepare(): void {
    this.effect({ kind: "cancel-timer", name: "give-up" });
    const { startDelay } = this.config;
    const waits = this.disks.map(({ timeouts }) => timeouts?.msgwait ?? 0);
    const delayMs = startDelay === "msgwait" ? 1000 * Math.max(...waits) : startDelay;
    if (delayMs === 0) {
      this.arm();
      return;
    }
    this.phase = "delayed";
    this.log(
      "notice",
      `The cluster can start in ${durationText(Math.ceil(delayMs / 1000) * 1000, "exact")}`,
    );
    this.timer("delay", delayMs);
  }

  private arm(): void {
    const seconds = this.disks.flatMap(({ timeouts }) => timeouts?.watchdog ?? []);
    this.watchdogMs = 1000 * Math.max(1, Math.min(...seconds));
    this.phase = "guarding";
    this.fedAt = this.now;
    this.effect({ kind: "arm-watchdog", timeoutMs: this.watchdogMs });
    this.effect({ kind: "report-start" });
    this.timer("beat", this.watchdogMs / BEATS);
  }

  private onBeat(): void {
    this.timer("beat", this.watchdogMs / BEATS);
    if (!this.hasEnoughDisks(1 / 2)) this.checkCluster();
    const isVouchedFor = this.now - this.cluster.provenAt <= CLUSTER_PROOF_MS;
    this.changeSupport(this.hasEnoughDisks() ? "disks" : isVouchedFor ? "cluster" : "nothing");
    if (this.support !== "nothing") {
      this.feed();
    } else if (this.now - this.unsupportedAt > this.watchdogMs + CHECK_MS) {
      this.log("crit", "The watchdog has not reset this machine in time");
      this.stopMachine(this.config.lastResort);
    }
  }

  private checkCluster(): void {
    if (this.now - this.cluster.askedAt < CHECK_MS) return;
    this.cluster.askedAt = this.now;
    this.effect({ kind: "check-cluster" });
  }

  private changeSupport(support: Support): void {
    if (support === this.support) return;
    this.support = support;
    if (support === "disks") {
      this.log("notice", "Enough disks can be read again");
    } else if (support === "cluster") {
      this.log("warning", "Majority of devices lost - surviving on pacemaker");
    } else {
      this.unsupportedAt = this.now;
      this.log(
        "crit",
        `The watchdog resets this machine in ${durationText(this.watchdogMs, "exact")}: too few disks can be read, ` +
          `and the cluster does not vouch for this node (${this.cluster.problem})`,
      );
    }
  }

  private feed(): void {
    const pauseMs = this.now - this.fedAt;
    this.fedAt = this.now;
    this.effect({ kind: "feed-watchdog" });
    if (pauseMs <= LATE_SHARE * this.watchdogMs) return;
    const [pause, limit] = [pauseMs, this.watchdogMs].map((ms) => durationText(ms, "tenths"));
    this.log(
      "warning",
      `The watchdog was not kept alive for ${pause}; after ${limit} it resets this machine`,
    );
  }

  private stopMachine(action: StopAction): void {
    this.phase = "over";
    this.log("crit", `Rebooting system: ${action}`);
    this.effect({ kind: "stop-machine", action });
  }

  /** Ends regularly; the watchdog does not reset the machine any more. */
  private leave(): void {
    this.phase = "over";
    this.log("notice", "Stopped: from now on, other nodes cannot fence this one through its disks");
    this.effect({ kind: "release-watchdog" });
    this.effect({ kind: "report-start", problem: "it was stopped" });
    this.effect({ kind: "exit", code: 0 });
  }

  private refuse(problem: string): void {
    this.phase = "over";
    this.log("error", problem);
    this.effect({ kind: "report-start", problem });
    this.effect({ kind: "exit", code: 1 });
  }

  private effect(effect: InquisitorEffect): void {
    this.effects.push(effect);
  }

  private timer(name: string, delayMs: Millis): void {
    this.effect({ kind: "set-timer", name, delayMs: Math.max(0, delayMs) });
  }

  private log(level: LogLevel, text: string): void {
    this.effect({ kind: "log", level, subsystem: "sbd", text });
  }
}
