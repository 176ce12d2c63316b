/** The probes that wait on this node for a free place (BEHAVIOUR.md "Probes in advance"). */
import { probes } from "../operations/history.ts";
import { type ExecutorPort, timerOf } from "./port.ts";
import type { ExecutorCommand, LocalResource } from "./resource.ts";

/** After this time without a free place, a probe is given back to the controller. */
export const QUEUE_MS = 2000;

export interface ProbeQueuePort {
  /** Starts the next command of a resource, if it may. */
  advance(resource: LocalResource): void;
  giveBack(resource: LocalResource, probe: ExecutorCommand): void;
}

export class ProbeQueue {
  /** The oldest comes first. */
  private readonly waiting = new Map<LocalResource, ExecutorCommand>();
  private readonly running = new Set<LocalResource>();

  constructor(
    private readonly port: ExecutorPort,
    private readonly executor: ProbeQueuePort,
  ) {}

  get isEmpty(): boolean {
    return this.waiting.size === 0;
  }

  /** Returns whether the next command of a resource begins now. If not, it waits here. */
  admits(resource: LocalResource, command: ExecutorCommand): boolean {
    const { operation } = command;
    const isFull = this.running.size >= (operation.jobLimit ?? Infinity);
    // No other operation may have to wait behind the probe, nor may a node that must stop.
    if (isFull && resource.queue.length === 1 && !this.port.mustStop()) {
      this.waiting.set(resource, command);
      return false;
    }
    this.waiting.delete(resource);
    if (probes(operation) && operation.standard !== "stonith") this.running.add(resource);
    return true;
  }

  ended(resource: LocalResource): void {
    this.running.delete(resource);
  }

  /** Starts the probes that have a place now, and gives back those that have waited too long. */
  consider(): void {
    const { context } = this.port;
    let dueAt = Infinity;
    for (const [resource, probe] of this.waiting) {
      this.executor.advance(resource);
      if (resource.queue[0] === probe) {
        if (context.now < probe.queuedAt + QUEUE_MS) {
          dueAt = probe.queuedAt + QUEUE_MS;
          break;
        }
        this.executor.giveBack(resource, probe);
      }
      this.waiting.delete(resource);
    }
    context.at(timerOf(this.port, "probe-queue"), dueAt);
  }
}
