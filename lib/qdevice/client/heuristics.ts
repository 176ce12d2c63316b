/** When the heuristics run: whenever the ring changes or the server is reached, and in between at an interval. */
import type { Heuristics } from "../../corosync/conf/device.ts";
import type { HeuristicsResult } from "../../wire/qnetd.ts";
import type { QdeviceEffect } from "./api.ts";

/** Splits a command line as a shell does: at blanks, except within double quotes or after a backslash. */
export function commandWords(line: string): readonly string[] {
  return [...line.matchAll(/(?:"(?:[^"\\]|\\.)*"|\\.|[^\s"\\])+/g)].map(([word]) =>
    word.replaceAll(/\\(.)|"/g, "$1"),
  );
}

type Purpose = "ring" | "regular";

const INTERVAL_TIMER = "heuristics";

export class HeuristicsRuns {
  /** The last result for a ring, and of the last regular run since then. */
  forRing: HeuristicsResult | undefined;
  regular: HeuristicsResult | undefined;
  private count = 0;
  private current: { readonly run: number; readonly purpose: Purpose } | undefined;

  constructor(
    private readonly settings: () => Heuristics,
    private readonly emit: (effect: QdeviceEffect) => void,
  ) {}

  get result(): HeuristicsResult | undefined {
    return this.regular ?? this.forRing;
  }

  /** The server gets to know the ring only after this run. */
  get isRingRun(): boolean {
    return this.current?.purpose === "ring";
  }

  /** Runs them because of a new ring. Returns false if there are none. */
  runForRing(): boolean {
    const { mode, commands, syncTimeoutMs } = this.settings();
    if (mode === "off" || commands.length === 0) return false;
    this.start("ring", syncTimeoutMs);
    return true;
  }

  private start(purpose: Purpose, timeoutMs: number): void {
    this.current = { run: ++this.count, purpose };
    this.emit({ kind: "run-heuristics", run: this.count, timeoutMs });
  }

  /** Takes a result. Returns why they ran; undefined if the run is outdated. */
  done(run: number, result: HeuristicsResult): Purpose | undefined {
    if (this.current?.run !== run) return undefined;
    const { purpose } = this.current;
    this.current = undefined;
    if (purpose === "ring") {
      this.forRing = result;
      this.regular = undefined;
    } else this.regular = result;
    const { mode, intervalMs: delayMs } = this.settings();
    if (mode === "on") this.emit({ kind: "set-timer", name: INTERVAL_TIMER, delayMs });
    return purpose;
  }

  onTimer(name: string): void {
    if (name === INTERVAL_TIMER && this.current === undefined) {
      this.start("regular", this.settings().timeoutMs);
    }
  }

  /** Without a server, nobody needs a result. */
  stop(): void {
    this.current = undefined;
    this.emit({ kind: "cancel-timer", name: INTERVAL_TIMER });
  }
}
