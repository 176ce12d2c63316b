/** What all parts of pacemakerd share within one step: time, the list of effects, timers, names. It makes no decisions. */

import { assert } from "../../base/assert.ts";
import type { CancelTimer, LogLevel, Millis, SetTimer } from "../../base/core.ts";
import type { LocalInstant } from "../../base/time/instant.ts";
import { uuidOf } from "../../base/uuid.ts";
import type { CibDoc } from "../cib/document.ts";
import { emptyCib } from "../cib/empty.ts";
import type { PacemakerdConfig, PacemakerdEffect, RingTimers, WatchdogConfig } from "./api.ts";
import { ClusterClock } from "./clock.ts";
import { isUnderstood } from "./gates.ts";
import type { GroupPort } from "./group-port.ts";
import { encodeMessage } from "./message-codec.ts";
import type { Message } from "./messages.ts";
import { type Options, Settings } from "./settings.ts";
import { ownWork, type SharedWork } from "./shared-work.ts";
import type { NodeName } from "./status-section.ts";

/** Setting a timer that is already set replaces it. */
export interface Timer {
  set(delayMs: Millis): void;
  /** Expires when every earlier `persist` is on disk, or has been reported as failed. */
  setAfterWrites(): void;
  cancel(): void;
}

/** Timers of one kind, one for each key. */
export interface KeyedTimers {
  set(key: string, delayMs: Millis): void;
  cancel(key: string): void;
}

/** Timers are set only by the parts that declare them. */
export type Effect = Exclude<PacemakerdEffect, SetTimer | CancelTimer>;

export class Context {
  readonly config: PacemakerdConfig;
  readonly clock = new ClusterClock();
  /** The replicated CIB; only ReplicatedState changes it. */
  doc: CibDoc = emptyCib({ epoch: 0 });
  readonly settings = new Settings(this);
  now: Millis = 0;
  /** This host's present offset. Members can have different ones, so replicated state must not depend on it. */
  utcOffsetSeconds: number;
  private out: PacemakerdEffect[] = [];
  /** What to call when a timer expires, by the name that its owner declared. */
  private readonly expiries = new Map<string, (key: string) => void>();
  private counter = 0;
  private jobs = 0;
  /** The ring's timers as currently in effect. */
  ringTimers: RingTimers;
  /** The watchdog that guards this node. */
  watchdog: WatchdogConfig | undefined;
  /** The protocol level of this membership (protocol/negotiation.ts). Whatever changes messages or replicated state depends on it. */
  level: number;
  /** This node is isolated: its messages are delivered only to itself (isolation.ts). */
  isIsolated = false;
  private readonly ownMessages: Uint8Array[] = [];
  private readonly port: GroupPort;
  /** Results that other managers in this process may have computed already. */
  readonly shared: SharedWork;

  constructor(config: PacemakerdConfig, port: GroupPort) {
    this.config = config;
    this.shared = config.sharedWork ?? ownWork;
    this.port = port;
    this.utcOffsetSeconds = config.utcOffsetSeconds;
    this.ringTimers = config.ringTimers;
    this.watchdog = config.watchdog;
    // A cluster that was stopped at an earlier level has kept nothing that depends on it.
    this.level = Math.max(config.stored.level ?? 0, config.program.lowest);
  }

  get options(): Options {
    return this.settings.options;
  }

  /** Begins a step. */
  begin(now: Millis): void {
    this.now = now;
    this.out = [];
  }

  /** Returns the effects of this step, in order. */
  end(): readonly PacemakerdEffect[] {
    return this.out;
  }

  /** Returns epoch milliseconds by the controller's clock, for all times that are written to the CIB or compared with it. */
  epochMs(): number {
    return this.clock.agreed(this.now);
  }

  /** The same in seconds. */
  epoch(): number {
    return Math.floor(this.epochMs() / 1000);
  }

  /** Returns the epoch second by which a deadline has passed. */
  epochAt(deadline: Millis): number {
    return Math.ceil(this.clock.agreed(deadline) / 1000);
  }

  /** The time in this host's time zone, for rules. */
  instant(): LocalInstant {
    return { now: this.epoch(), offset: this.utcOffsetSeconds };
  }

  effect(effect: Effect): void {
    this.out.push(effect);
  }

  log(level: LogLevel, text: string): void {
    this.out.push({ kind: "log", level, subsystem: "pacemakerd", text });
  }

  /** Declares a timer of the calling part, which is called back when it expires. */
  timer(name: string, expired: () => void): Timer {
    this.declare(name, expired);
    return {
      set: (delayMs) => this.out.push({ kind: "set-timer", name, delayMs }),
      setAfterWrites: () =>
        this.out.push({ kind: "set-timer", name, delayMs: 0, afterWrites: true }),
      cancel: () => this.out.push({ kind: "cancel-timer", name }),
    };
  }

  /** Declares a kind of timer of which there is one for each key. */
  timers(kind: string, expired: (key: string) => void): KeyedTimers {
    this.declare(kind, expired);
    const nameOf = (key: string) => `${kind}:${key}`;
    return {
      set: (key, delayMs) => this.out.push({ kind: "set-timer", name: nameOf(key), delayMs }),
      cancel: (key) => this.out.push({ kind: "cancel-timer", name: nameOf(key) }),
    };
  }

  private declare(name: string, expired: (key: string) => void): void {
    if (this.expiries.has(name)) throw new Error(`two parts declare the timer ${name}`);
    this.expiries.set(name, expired);
  }

  /** Calls the part whose timer has expired. */
  timerExpired(name: string): void {
    const [kind = ""] = name.split(":", 1);
    const expired = this.expiries.get(kind);
    if (expired === undefined) throw new Error(`no part declares the timer ${name}`);
    expired(name.slice(kind.length + 1));
  }

  /** Multicasts a message to all members; it is delivered back to us, too. */
  multicast(message: Message): void {
    assert(isUnderstood(message.kind, this.level), "a message needs a higher protocol level");
    const bytes = encodeMessage(message);
    // These can be huge, and other managers in this process need not decode them.
    if (message.kind === "publish" || message.kind === "state")
      this.shared.message(bytes, () => message);
    for (const body of this.port.send(bytes)) this.multicastPart(body);
  }

  /** Multicasts one part of a message that is already split. */
  multicastPart(body: Uint8Array): void {
    if (this.isIsolated) this.ownMessages.push(body);
    else this.out.push({ kind: "multicast", body });
  }

  /** Sends a message on the ring even while this node is isolated. */
  multicastOnRing(message: Message): void {
    for (const body of this.port.send(encodeMessage(message))) {
      this.out.push({ kind: "multicast", body });
    }
  }

  /** Returns the next message that an isolated node sent to itself. */
  nextOwnMessage(): Uint8Array | undefined {
    return this.ownMessages.shift();
  }

  /** Returns a new job number; the `job-done` of the job carries it. */
  newJob(): number {
    return ++this.jobs;
  }

  /** Returns a new UUID that cannot be guessed without the seed. */
  uuid(): string {
    return uuidOf(`${this.config.seed}:${this.config.nodeId}:${++this.counter}`);
  }

  /** Returns how the CIB identifies a node: by uname with the plugin stack, otherwise by ring node id. */
  cibName(nodeId: number, uname: string): NodeName {
    return { id: this.config.form === "legacy" ? uname : String(nodeId), uname };
  }

  get self(): NodeName {
    return this.cibName(this.config.nodeId, this.config.nodeName);
  }
}
