/**
 * This machine's watchdog device. Whoever opens it must keep writing to it, otherwise the machine is reset; only
 * writing "V" before closing it prevents that. It is not opened before it is needed, as another process that opens
 * it would also keep the machine alive.
 */
import { closeSync, constants, existsSync, openSync, statSync, writeSync } from "node:fs";
import { CrmError } from "../base/error.ts";
import { explainError } from "./disk-error.ts";
import { setWatchdogSeconds } from "./ffi/watchdog-timer.ts";

const ALIVE = Buffer.from([0]);
const DISARM = Buffer.from("V");
/** The kernel's file, or the one that stands in for it on a lab host (lib/features/lab/spec.ts). */
const TRIGGER =
  ["/proc/sysrq-trigger", "/dev/sysrq-trigger"].find((path) => existsSync(path)) ?? "";

export function feedWatchdog(fd: number): void {
  writeSync(fd, ALIVE);
}

export class WatchdogDevice {
  private readonly path: string;
  private readonly seconds: number;
  private readonly setSeconds: typeof setWatchdogSeconds;
  private fd: number | undefined;
  private reserved: number | undefined;

  /** @param setSeconds sets the timeout; replaced for a pipe or file that stands in for the device. */
  constructor(path: string, seconds: number, setSeconds = setWatchdogSeconds) {
    this.path = path;
    this.seconds = seconds;
    this.setSeconds = setSeconds;
  }

  /**
   * Keeps the machine alive for another period. Throws if the device cannot be opened, or if its timeout would be
   * longer than configured, which other nodes rely on.
   */
  feed(): void {
    feedWatchdog(this.descriptor());
  }

  /** Returns the open device, which is armed from then on. Throws like `feed`. */
  descriptor(): number {
    this.fd ??= this.open();
    return this.fd;
  }

  /** Keeps a descriptor free for the device, which may be opened much later. */
  reserve(): void {
    this.reserved ??= openSync("/dev/null", "r");
  }

  private open(): number {
    if (this.reserved !== undefined) closeSync(this.reserved);
    this.reserved = undefined;
    // A file at its path would keep the kernel from making the device.
    const fd = openSync(this.path, constants.O_WRONLY);
    const seconds = this.setSeconds(fd, this.seconds);
    if (seconds !== undefined && seconds <= this.seconds) return fd;
    writeSync(fd, DISARM);
    closeSync(fd);
    const instead =
      seconds === undefined ? "does not support a timeout" : `requires a timeout of ${seconds} s`;
    throw new Error(`${this.path} ${instead}, but ${this.seconds} s are configured`);
  }

  /** Disarms the watchdog and closes the device. */
  release(): void {
    if (this.fd === undefined) return;
    writeSync(this.fd, DISARM);
    closeSync(this.fd);
    this.fd = undefined;
  }
}

/** Returns whether a plain file in /dev stands where a device belongs. */
export function isStrayFile(path: string): boolean {
  const found = statSync(path, { throwIfNoEntry: false });
  return found?.isFile() === true && found.dev === statSync("/dev").dev && path.startsWith("/dev/");
}

/** Opens a watchdog and starts it. Throws CrmError if it cannot be used. */
export function armWatchdog(path: string, seconds: number): WatchdogDevice {
  const device = new WatchdogDevice(path, seconds);
  try {
    device.feed();
    return device;
  } catch (error) {
    const isRefusal = error instanceof Error && !("syscall" in error);
    const why = isRefusal ? error.message : explainError(error).text;
    const load = "load its driver, or softdog if there is no hardware";
    if (isStrayFile(path))
      throw new CrmError(`${path} is a plain file: remove it, and then ${load}`);
    const advice = existsSync(path) ? "" : `; ${load}`;
    throw new CrmError(`the watchdog cannot be used: ${why}${advice}`);
  }
}

/** Returns whether the kernel can reset this machine. */
export function canResetMachine(): boolean {
  return existsSync(TRIGGER);
}

/** What to write to the kernel's trigger file. */
const triggerLetters = { reboot: "b", off: "o", crashdump: "c" } as const;

export type ResetAction = keyof typeof triggerLetters;

/** Returns a shell command that does the same as `resetMachine`; undefined if the kernel does not support that. */
export function resetScript(action: ResetAction, trigger = TRIGGER): string | undefined {
  return existsSync(trigger) ? `printf ${triggerLetters[action]} > '${trigger}'` : undefined;
}

const heldTriggers = new Map<string, number>();

/** Opens the trigger in advance, so that `resetMachine` works when descriptors have run out. */
export function prepareReset(trigger = TRIGGER): void {
  try {
    if (!heldTriggers.has(trigger))
      heldTriggers.set(trigger, openSync(trigger, constants.O_WRONLY));
  } catch {
    // The reset tries again.
  }
}

/** Resets the machine, switches it off, or lets it write a crash dump, immediately; false if the kernel does not support that. */
export function resetMachine(action: ResetAction, trigger = TRIGGER): boolean {
  if (!existsSync(trigger)) return false;
  const fd = heldTriggers.get(trigger) ?? openSync(trigger, "w");
  heldTriggers.delete(trigger);
  try {
    writeSync(fd, triggerLetters[action]);
    return true;
  } finally {
    closeSync(fd);
  }
}
