/**
 * Writes the number of the ring and the expected votes. A healthy disk has them before anything later is sent. The ring does not wait long for
 * one that is slow, as it does not stop for one that is full: a node without the file only begins with a lower number after a crash, and learns
 * the right one from its peers.
 */
import type { PersistEffect } from "../../base/core.ts";
import { messageOf } from "../../base/error.ts";
import { type DiskThread, openDiskThread } from "../../runtime/disk-thread.ts";

/** The part of the token timeout for which the ring may stand still. */
const TOKEN_SHARE = 0.1;
/** How long a daemon that ends waits for the disk. */
const LAST_WRITE_MS = 1000;

type Log = (level: "error" | "warning", text: string) => void;

export class StateFiles {
  private readonly log: Log;
  private readonly thread: DiskThread;
  /** The newest content of each file that waits for a slow write. */
  private readonly waiting = new Map<string, PersistEffect>();

  constructor(log: Log, thread = openDiskThread()) {
    this.log = log;
    this.thread = thread;
  }

  persist(effect: PersistEffect, tokenMs: number): void {
    if (!this.thread.finish(0)) {
      this.waiting.set(effect.path, effect);
      return;
    }
    this.waiting.delete(effect.path);
    this.write(effect);
    if (this.thread.finish(TOKEN_SHARE * tokenMs)) return;
    this.log(
      "warning",
      `The disk is slow: the ring keeps running while ${effect.path} is being written`,
    );
  }

  private write({ path, data, mode }: PersistEffect): void {
    const task = { path, data, options: mode === undefined ? {} : { mode } };
    void this.thread
      .run(task)
      .catch(messageOf)
      .then((reason) => {
        if (reason !== undefined) this.log("error", `Could not write ${path}: ${reason}`);
        this.writeWaiting();
      });
  }

  private writeWaiting(): void {
    for (const effect of this.waiting.values()) this.write(effect);
    this.waiting.clear();
  }

  /** The thread ends with the process. */
  close(): void {
    this.writeWaiting();
    this.thread.finish(LAST_WRITE_MS);
  }
}
