/**
 * Resets a remote host when its lease ends. A process of its own does that, because resources outlive the daemon: its death, or a hang,
 * must not keep the host up. A machine that is too stuck even for this process is reset by its watchdog. sbd feeds that, or
 * else the keeper does for as long as there is a lease.
 */

import { existsSync } from "node:fs";
import { messageOf } from "../../base/error.ts";
import { runningSbd, sbdMode } from "../../host/sbd-watch.ts";
import { sbdTimeoutMs, spareSettings, watchdogSettings } from "../../host/watchdog-settings.ts";
import { monotonicMs } from "../../runtime/clock.ts";
import { selfCommand } from "../../runtime/command-line.ts";
import { machineMs } from "../../runtime/ffi/machine-clock.ts";
import { serviceVariables, type Variables } from "../../runtime/service-settings.ts";
import { canResetMachine, resetMachine, WatchdogDevice } from "../../runtime/watchdog.ts";
import { NO_LEASE, type RemoteGuard } from "../../wire/remote/lease.ts";

/** The command of the tool sbd that runs this process. */
const KEEPER = "serve-lease";
/** Several times within the shortest timeout of a watchdog. */
const FEED_MS = 250;

/** Feeds a watchdog while it is armed. A failure is reported once, and leaves the reset at the end of the lease to the keeper alone. */
class Feeder {
  private timer: NodeJS.Timeout | undefined;
  private hasFailed = false;

  constructor(
    private readonly device: Pick<WatchdogDevice, "feed" | "release">,
    private readonly report: (problem: string) => void,
  ) {}

  start(): void {
    if (this.timer !== undefined) return;
    this.timer = setInterval(() => this.feed(), FEED_MS);
    this.feed();
  }

  private feed(): void {
    try {
      if (!this.hasFailed) this.device.feed();
    } catch (error) {
      this.hasFailed = true;
      this.report(messageOf(error));
    }
  }

  starve(): void {
    clearInterval(this.timer);
  }

  release(): void {
    this.starve();
    this.timer = undefined;
    this.device.release();
  }
}

/** The keeper's side: each line is the end of the lease on the machine's clock. Returns when the daemon has gone and no lease is left. */
export async function keepLease(
  lines: AsyncIterable<string>,
  reset = () => resetMachine("reboot"),
  watchdog?: Pick<WatchdogDevice, "feed" | "release">,
  report = (problem: string) => console.log(problem),
): Promise<void> {
  const feeder = watchdog && new Feeder(watchdog, report);
  let timer: NodeJS.Timeout | undefined;
  let over = Promise.resolve();
  for await (const line of lines) {
    if (line === "") continue;
    clearTimeout(timer);
    const until = Number(line);
    if (until === NO_LEASE) feeder?.release();
    else feeder?.start();
    over = new Promise((resolve) => {
      const end = () => {
        feeder?.starve();
        reset();
        resolve();
      };
      if (until === NO_LEASE) resolve();
      else timer = setTimeout(end, Math.max(1, until - machineMs()));
    });
  }
  await over;
}

/** The daemon's side. */
export class LeaseKeeper {
  private child: Bun.Subprocess<"pipe", "pipe", "ignore"> | undefined;
  private hasFailed = false;
  /** The watchdog that the settings name, on a host where sbd has no disks and so does not run. */
  private readonly own: { readonly device: string; readonly timeoutMs: number } | undefined;
  private readonly complain: (text: string) => void;

  constructor(env: Variables, complain: (text: string) => void) {
    this.complain = complain;
    const sbd = serviceVariables("sbd");
    const device = (watchdogSettings(env) ?? spareSettings(env, sbd))?.device;
    const timeoutMs = sbdTimeoutMs({ ...sbd, ...env });
    const isUsable = runningSbd() === undefined && device !== undefined && existsSync(device);
    this.own = isUsable ? { device, timeoutMs } : undefined;
  }

  /** Returns the time after which the watchdog resets this host; undefined if none is known to. */
  watchdogMs(hasLeases: boolean): number | undefined {
    return runningSbd()?.timeoutMs ?? (hasLeases ? this.own?.timeoutMs : undefined);
  }

  /** Returns what guards this host. */
  guard(): Omit<RemoteGuard, "now"> {
    const canReset = this.watchdogMs(true) !== undefined && !this.hasFailed && canResetMachine();
    return { hasDisks: sbdMode() === "disks", canReset };
  }

  /** @param until on this process's clock */
  hold(until: number): void {
    if (until === NO_LEASE && this.child === undefined) return;
    // In this order, a pause between the two readings makes the lease shorter.
    const end = until === NO_LEASE ? NO_LEASE : machineMs() + (until - monotonicMs());
    try {
      this.child ??= this.start();
      this.child.stdin.write(`${end}\n`);
      Promise.resolve(this.child.stdin.flush()).catch(() => {});
    } catch {
      this.hasFailed = this.child === undefined;
    }
  }

  private start(): Bun.Subprocess<"pipe", "pipe", "ignore"> {
    const { own } = this;
    const words = own === undefined ? [] : [own.device, String(own.timeoutMs / 1000)];
    const child = Bun.spawn([...selfCommand(), "sbd", KEEPER, ...words], {
      stdio: ["pipe", "pipe", "ignore"],
      detached: true,
      onExit: () => {
        this.child = undefined;
      },
    });
    child.unref();
    void this.listen(child.stdout);
    return child;
  }

  /** The keeper speaks only if its watchdog has failed. The cluster then hears that it cannot rely on this host's reset. */
  private async listen(output: ReadableStream<Uint8Array>): Promise<void> {
    for await (const data of output) {
      this.hasFailed = true;
      this.complain(`The watchdog cannot be used: ${Buffer.from(data).toString().trim()}`);
    }
  }
}

/** The helper process: keeps the lease that stdin renews, with the watchdog at `path` if there is one. */
export function serveLease(path: string | undefined, seconds: number): Promise<void> {
  return keepLease(
    console,
    undefined,
    path === undefined ? undefined : new WatchdogDevice(path, seconds),
  );
}
