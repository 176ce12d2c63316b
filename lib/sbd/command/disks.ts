/** What the commands of `sbd` need from their environment, and how they open disks. */
import { CrmError } from "../../base/error.ts";
import { type SharedDisk, SlotDisk } from "../system/slot-disk.ts";
import { accessLimit } from "../timing.ts";

export interface ToolDisk extends SharedDisk {
  /** How long each access may take, in milliseconds. */
  limitMs: number;
  close(): void;
}

export interface SbdContext {
  readonly devices: readonly string[];
  readonly nodeName: string;
  /** Opens a disk. With `isUnused`, one that the kernel is using is refused. Rejects with CrmError. */
  openDisk(device: string, isUnused: boolean): Promise<ToolDisk>;
  newUuid(): string;
  pause(ms: number): Promise<void>;
  print(line: string): void;
  /** Prints an error, which also goes to the system's log. */
  complain(line: string): void;
}

/** Reports why a disk cannot be used. Throws unexpected errors. */
export function explain(context: SbdContext, device: string, error: unknown): void {
  if (!(error instanceof CrmError)) throw error;
  context.complain(`sbd: ${device}: ${error.message}`);
}

/** Reads the header of an open disk, whose time limit applies from then on. */
async function slotsOf(disk: ToolDisk): Promise<SlotDisk> {
  const slots = await SlotDisk.open(disk);
  disk.limitMs = accessLimit(slots.header.timeouts);
  return slots;
}

/**
 * Runs `act` with the slots of a disk and reports what fails. Returns "unreadable" if the disk cannot be opened at all, and
 * "failed" if its contents are not as they should be.
 */
export async function withSlots(
  context: SbdContext,
  device: string,
  act: (slots: SlotDisk) => Promise<void>,
): Promise<"done" | "unreadable" | "failed"> {
  let disk: ToolDisk;
  try {
    disk = await context.openDisk(device, false);
  } catch (error) {
    explain(context, device, error);
    return "unreadable";
  }
  try {
    await act(await slotsOf(disk));
    return "done";
  } catch (error) {
    explain(context, device, error);
    return "failed";
  } finally {
    disk.close();
  }
}
