/**
 * The interface between code that makes decisions and code that carries them out.
 *
 * A core is a state machine without clock, I/O or randomness: it takes the time and one event, and returns a list of
 * effects. The same core runs in production (lib/runtime/host.ts) and in the simulator (test/sim).
 *
 * THE ORDER OF EFFECTS COUNTS: they are carried out in list order. Only a `persist` may end later, though before the next one
 * begins: what depends on it must wait for a timer with `afterWrites`. Timers are identified by name: setting one again replaces it, and
 * events of a replaced timer never arrive.
 */

/** Milliseconds of a monotonic clock; only differences are meaningful. */
export type Millis = number;

/** A state machine. `step` always runs to completion: no callbacks, no re-entry, no exceptions on bad input. */
export interface Core<Event, Effect> {
  step(now: Millis, event: Event): readonly Effect[];
}

/** The timer of this name has expired. */
export interface TimerEvent {
  readonly kind: "timer";
  readonly name: string;
}

export interface SetTimer {
  readonly kind: "set-timer";
  readonly name: string;
  readonly delayMs: Millis;
  /** The delay begins when every earlier `persist` is on disk, or the core has been told that it failed. */
  readonly afterWrites?: true;
}

export interface CancelTimer {
  readonly kind: "cancel-timer";
  readonly name: string;
}

/** syslog's levels, under the names that appear in log lines. */
export type LogLevel = "crit" | "error" | "warning" | "notice" | "info" | "debug" | "trace";

/** Writes a log line; `subsystem` is the word in brackets (MAIN, TOTEM, pcmk) or the daemon's name. */
export interface LogEffect {
  readonly kind: "log";
  readonly level: LogLevel;
  readonly subsystem: string;
  readonly text: string;
  /** Only for syslog: more users can read the daemon's own file than may see this. */
  readonly isPrivate?: boolean;
}

/**
 * Writes a whole file durably: write to a temporary file, fsync, rename, fsync of the folder.
 * `data: undefined` removes it.
 */
export interface PersistEffect {
  readonly kind: "persist";
  readonly path: string;
  readonly data: Uint8Array | undefined;
  readonly mode?: number;
}

/** Ends the process with this exit code once all earlier effects are done. */
export interface ExitEffect {
  readonly kind: "exit";
  readonly code: number;
}

/** Effects every core may return. */
export type CommonEffect = SetTimer | CancelTimer | LogEffect | PersistEffect | ExitEffect;
