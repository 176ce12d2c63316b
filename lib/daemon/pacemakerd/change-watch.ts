/** Takes the lead in a change of the ring if nobody asks about it any more, because a terminal or a node was lost. */
import { exists } from "node:fs/promises";
import { selfCommand } from "../../runtime/command-line.ts";
import { type RunningProgram, runProgram } from "../../runtime/spawn.ts";
import { pendingChangePath } from "../../wire/ring-change.ts";

/** Whoever has the lead asks several times in this time. */
const QUIET_MS = 2000;
/** Nodes wait for different times, so that usually only one takes over. */
const STAGGER_MS = 400;
const STAGGERS = 8;
const LONGEST_PAUSE_MS = 60_000;
/** Longer than the program waits for anything. */
const RUN_MS = 20 * 60_000;

export class ChangeWatch {
  private timer: NodeJS.Timeout | undefined;
  private pauseMs = QUIET_MS;
  private running: RunningProgram | undefined;
  private lastSaid = "";
  private isClosed = false;

  constructor(
    private readonly options: {
      readonly nodeId: number;
      readonly confFile: string;
      readonly say: (text: string) => void;
    },
  ) {}

  /** Somebody has the lead. */
  postpone(): void {
    clearTimeout(this.timer);
    if (this.isClosed) return;
    const delayMs = this.pauseMs + STAGGER_MS * (this.options.nodeId % STAGGERS);
    this.timer = setTimeout(() => void this.takeOver(), delayMs).unref();
  }

  /** There is a new change, or a node has come for which one may be waiting. */
  hurry(): void {
    this.pauseMs = QUIET_MS;
    this.postpone();
  }

  close(): void {
    this.isClosed = true;
    clearTimeout(this.timer);
    this.running?.kill();
  }

  private async takeOver(): Promise<void> {
    const { confFile, say } = this.options;
    // This follows every new member, and must not make the manager wait for a disk.
    const hasNote = await exists(pendingChangePath(confFile));
    if (!hasNote || this.running !== undefined || this.isClosed) return;
    this.pauseMs = Math.min(2 * this.pauseMs, LONGEST_PAUSE_MS);
    this.running = runProgram({ argv: [...selfCommand(), "join", "--finish"], timeoutMs: RUN_MS });
    const { stdout, stderr } = await this.running.done;
    this.running = undefined;
    const text = (stdout || stderr).trim();
    if (text !== "" && text !== this.lastSaid) say(text);
    this.lastSaid = text;
    this.postpone();
  }
}
