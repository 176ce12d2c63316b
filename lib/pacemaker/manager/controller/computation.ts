/**
 * The schedule that the controller waits for. If making or reading it fails, the next controller would fail on the same CIB. So this one
 * stays, and tries again after a pause (ARCHITECTURE.md "Safety rules" 26). No plan is ever made up.
 */
import { messageOf } from "../../../base/error.ts";
import { internalErrorText } from "../../../base/internal-error.ts";
import type { ScheduleResult } from "../../scheduler/api.ts";
import type { Context } from "../context.ts";
import type { Pacing } from "./pacing.ts";

export interface ComputationPort {
  /** Asks for the schedule with this id. */
  request(id: number): void;
  take(result: ScheduleResult): void;
  /** Drops what was made of a schedule before an error. */
  undo(): void;
}

export class Computation {
  /** No plan has been made since the last failure. */
  hasFailed = false;
  private awaited: number | undefined;
  private nextId = 1;

  constructor(
    private readonly context: Context,
    private readonly pacing: Pacing,
    private readonly port: ComputationPort,
  ) {}

  get isRunning(): boolean {
    return this.awaited !== undefined;
  }

  begin(): void {
    const id = this.nextId++;
    this.awaited = id;
    this.contain(() => this.port.request(id));
  }

  /** The schedule is outdated. */
  discard(): void {
    this.awaited = undefined;
  }

  finished(id: number, result: ScheduleResult): void {
    if (id !== this.awaited) return;
    this.discard();
    this.hasFailed = false;
    this.contain(() => this.port.take(result));
    if (!this.hasFailed) this.pacing.planned();
  }

  failed(id: number, reason: string): void {
    if (id === this.awaited) this.giveUp(reason);
  }

  private contain(work: () => void): void {
    try {
      work();
    } catch (error) {
      this.context.log("crit", internalErrorText("planning", error));
      this.port.undo();
      this.giveUp(messageOf(error));
    }
  }

  private giveUp(reason: string): void {
    this.discard();
    this.hasFailed = true;
    const seconds = this.pacing.failed() / 1000;
    this.context.log(
      "error",
      `No plan can be made (${reason}), so nothing is started, stopped or fenced: undo the last change of the configuration. Trying again in ${seconds} s`,
    );
  }
}
