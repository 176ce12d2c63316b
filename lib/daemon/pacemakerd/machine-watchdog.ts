/** The manager's watchdog on a real machine: its settings, the device, and the messages if the device fails. */
import { existsSync } from "node:fs";
import { messageOf } from "../../base/error.ts";
import { runningSbd } from "../../host/sbd-watch.ts";
import {
  spareSettings,
  type WatchdogSettings,
  watchdogSettings,
} from "../../host/watchdog-settings.ts";
import { serviceVariables, type Variables } from "../../runtime/service-settings.ts";
import { prepareReset, WatchdogDevice } from "../../runtime/watchdog.ts";
import { WatchdogKeeper } from "../../runtime/watchdog-keeper.ts";
import { type PanicAction, panic, panicAction } from "./panic.ts";

type Log = (level: "crit" | "error" | "warning", text: string) => void;

export class MachineWatchdog {
  readonly settings: WatchdogSettings | undefined;
  /** For a cluster that relies on watchdogs, if there are no `settings`. */
  readonly spare: WatchdogSettings | undefined;
  private readonly panicAction: PanicAction;
  /** The spare whose device does not exist so far. */
  private readonly missing: WatchdogSettings | undefined;
  private readonly keeper: WatchdogKeeper | undefined;
  private readonly log: Log;

  constructor(env: Variables, log: Log) {
    this.log = log;
    this.panicAction = panicAction(env, (text) => log("warning", text));
    prepareReset();
    const sbd = serviceVariables("sbd");
    const running = runningSbd();
    const isRunning = running !== undefined;
    if (!isRunning && (sbd["SBD_DEVICE"] ?? "") !== "") {
      log(
        "error",
        "Other nodes cannot fence this one through its disks (SBD_DEVICE), because sbd is not running; `service corosync restart` starts it",
      );
    }
    if (running?.mode === "watchdog" && running.timeoutMs === undefined) {
      log(
        "error",
        "Other nodes cannot rely on this one's watchdog, because sbd has none open, or runs with other settings than those in its file; `crm cluster restart` starts it again",
      );
    }
    this.settings = watchdogSettings(env, running);
    const spare = isRunning ? undefined : spareSettings(env, sbd);
    // Packages name a device whether or not it exists. Without one, this node tells the others that nothing guards it.
    this.spare = spare?.device !== undefined && existsSync(spare.device) ? spare : undefined;
    this.missing = this.spare === undefined ? spare : undefined;
    const { device, timeoutMs } = this.settings ?? spare ?? { device: undefined, timeoutMs: 0 };
    if (device === undefined) return;
    const warn = (text: string) => log("error", text);
    const watchdog = new WatchdogDevice(device, timeoutMs / 1000);
    watchdog.reserve();
    this.keeper = new WatchdogKeeper(watchdog, warn);
  }

  /** The timeout of the spare, once a device that was missing is there. */
  get foundMs(): number | undefined {
    const { device, timeoutMs } = this.missing ?? {};
    return device !== undefined && existsSync(device) ? timeoutMs : undefined;
  }

  /** Has the watchdog fed. Other nodes rely on it, so the manager must not continue without it; the error ensures that. */
  feed(until: number | undefined): void {
    try {
      this.keeper?.lease(until);
    } catch (error) {
      const why = messageOf(error);
      this.log(
        "crit",
        `The watchdog cannot be used, so this node will not run any resources: ${why}`,
      );
      throw error;
    }
  }

  async release(): Promise<void> {
    await this.keeper?.release();
  }

  reset(action: "reboot" | "off"): void {
    if (panic({ ...this.panicAction, ...(action === "off" && { action }) })) return;
    this.log(
      "error",
      "The kernel cannot reset the machine (/proc/sysrq-trigger): leaving it to the watchdog",
    );
  }
}
