/** What goes into and comes out of the core that keeps a node alive only as long as nobody has fenced it. */
import type {
  CancelTimer,
  ExitEffect,
  LogEffect,
  Millis,
  SetTimer,
  TimerEvent,
} from "../base/core.ts";
import type { DiskHeader, Mail, SbdCommand } from "./disk.ts";

/** How a machine is stopped. */
export type StopAction = "reboot" | "off" | "crashdump";

export interface InquisitorConfig {
  readonly devices: readonly string[];
  /** Do not start if a fencing message is still waiting (SBD_STARTMODE=clean). */
  readonly isCleanStart: boolean;
  /** How long to wait before the cluster may start. "msgwait": until the fencing of this node is over on all others. */
  readonly startDelay: Millis | "msgwait";
  /** How long to wait for enough disks at the start. */
  readonly startLimitMs: Millis;
  /** What to do if the watchdog should have reset this machine, but has not. */
  readonly lastResort: StopAction;
}

export type InquisitorEvent =
  | { readonly kind: "start" }
  | TimerEvent
  /** A disk can be used, and this node owns a slot on it. */
  | {
      readonly kind: "disk-opened";
      readonly device: string;
      readonly slot: number;
      readonly header: DiskHeader;
      readonly mail: Mail;
    }
  | { readonly kind: "mail-read"; readonly device: string; readonly mail: Mail }
  /** A disk cannot be used, or does not answer. */
  | { readonly kind: "disk-lost"; readonly device: string; readonly reason: string }
  /** Answer to `check-cluster`; `problem` is undefined if this node can go on without its disks. */
  | { readonly kind: "cluster-checked"; readonly problem: string | undefined }
  /** An administrator or the init system stops the daemon. `isNeeded`: the manager has ended, and may have left services running. */
  | { readonly kind: "stop"; readonly isNeeded: boolean };

/** Why the daemon does not stop. */
export const STILL_NEEDED =
  "staying on, because services may still run here and other nodes count on fencing this one. " +
  "Start the cluster again, or stop the services by hand and run `sbd message LOCAL exit`";

export type InquisitorEffect =
  | SetTimer
  | CancelTimer
  | LogEffect
  | ExitEffect
  | { readonly kind: "open-disk"; readonly device: string }
  | { readonly kind: "read-mail"; readonly device: string }
  /** Empties the mailbox, unless it contains something else than `command` by now. */
  | {
      readonly kind: "discard-mail";
      readonly device: string;
      readonly command: SbdCommand | undefined;
    }
  | { readonly kind: "check-cluster" }
  | { readonly kind: "arm-watchdog"; readonly timeoutMs: Millis }
  | { readonly kind: "feed-watchdog" }
  | { readonly kind: "release-watchdog" }
  | { readonly kind: "stop-machine"; readonly action: StopAction }
  /** The cluster may start, or, with a problem, must not. */
  | { readonly kind: "report-start"; readonly problem?: string };
