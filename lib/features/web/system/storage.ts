/**
 * Reads what monitoring wants to know about the disks of sbd and DRBD. Only root can, so the supervisor does it, but it does not interpret
 * what it reads: the backend does, without root's rights. A disk that has failed can keep whoever reads it waiting forever. So each is
 * read by a process of its own, of which there is never a second one, and an answer does not wait for it for long.
 */
import { readdirSync } from "node:fs";
import { monotonicMs } from "../../../runtime/clock.ts";
import { serviceVariables } from "../../../runtime/service-settings.ts";
import type { StorageReading, StorageReadings } from "../messages.ts";

/** How old an answer can be, however many people ask. Starting a program costs more than the rest of a scrape, and sbd's devices only break. */
const STATUS_AGE_MS = 3000;
const DEVICE_AGE_MS = 30_000;
const PATIENCE_MS = 2000;
const MOST_BYTES = 1024 * 1024;
/** sbd uses no more. */
const MOST_DEVICES = 3;
/** Read from the disk itself, because the kernel remembers what was on a disk that has failed. */
const headerCommand = (device: string) => [
  "dd",
  `if=${device}`,
  "iflag=direct",
  "bs=4096",
  "count=1",
  "status=none",
];
/** Where the split-brain handler for ha_cluster_exporter leaves a file for each volume. */
const SPLIT_BRAINS = "/run/drbd/splitbrain";

/** A program that prints something about a disk, and what it has printed last. */
export class StorageSource {
  private readonly command: readonly string[];
  private readonly maxAgeMs: number;
  private reading: StorageReading = { isDone: false, seconds: 0 };
  private readAt = Number.NEGATIVE_INFINITY;
  private pending: Promise<void> | undefined;

  constructor(command: readonly string[], maxAgeMs: number) {
    this.command = command;
    this.maxAgeMs = maxAgeMs;
  }

  /** @param patienceMs how long this waits for the program */
  async read(patienceMs = PATIENCE_MS): Promise<StorageReading> {
    const begin = monotonicMs();
    if (begin - this.readAt > this.maxAgeMs) {
      this.pending ??= this.update(begin).finally(() => {
        this.pending = undefined;
      });
    }
    await Promise.race([this.pending, Bun.sleep(patienceMs)]);
    if (this.pending === undefined) return this.reading;
    return { ...this.reading, isDone: false, seconds: (monotonicMs() - begin) / 1000 };
  }

  private async update(begin: number): Promise<void> {
    const output = await outputOf(this.command);
    this.readAt = monotonicMs();
    const seconds = (this.readAt - begin) / 1000;
    this.reading =
      output === undefined
        ? { ...this.reading, isDone: false, seconds }
        : { output: output.toBase64(), isDone: true, seconds };
  }
}

/** Returns what a program prints; undefined if it fails. */
async function outputOf(command: readonly string[]): Promise<Uint8Array | undefined> {
  try {
    const program = Bun.spawn([...command], {
      stdio: ["ignore", "pipe", "ignore"],
      maxBuffer: MOST_BYTES,
    });
    const output = await program.stdout.bytes();
    return (await program.exited) === 0 ? output : undefined;
  } catch {
    // It was removed a moment ago.
    return undefined;
  }
}

function splitBrains(): readonly string[] {
  try {
    return readdirSync(SPLIT_BRAINS);
  } catch {
    // Without the handler, or before the first split brain, there is no folder.
    return [];
  }
}

export class StorageWatcher {
  private readonly sources = new Map<string, StorageSource>();

  /** Returns what there is to read. Without sbd and DRBD, nothing is read. */
  async readings(): Promise<StorageReadings> {
    const variables = serviceVariables("sbd");
    const devices = (variables["SBD_DEVICE"] ?? "").split(";").map((device) => device.trim());
    const used = devices.filter((device) => device.startsWith("/")).slice(0, MOST_DEVICES);
    const program = Bun.which("drbdsetup");
    const [sbd, status] = await Promise.all([
      Promise.all(
        used.map(async (device) => ({
          device,
          ...(await this.read(headerCommand(device), DEVICE_AGE_MS)),
        })),
      ),
      program === null ? undefined : this.read([program, "status", "--json"], STATUS_AGE_MS),
    ]);
    return {
      ...(Object.keys(variables).length === 0 ? {} : { sbd }),
      ...(status === undefined ? {} : { drbd: { status, splitBrains: splitBrains() } }),
    };
  }

  private async read(command: readonly string[], maxAgeMs: number): Promise<StorageReading> {
    const name = command.join(" ");
    const source = this.sources.get(name) ?? new StorageSource(command, maxAgeMs);
    this.sources.set(name, source);
    return await source.read();
  }
}
