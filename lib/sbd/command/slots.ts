/** `sbd create`, `dump`, `list` and `allocate`, with the texts of the original. Each returns whether it has succeeded. */

import { type DiskHeader, type DiskTimeouts, MAX_SLOTS, versionOf } from "../disk.ts";
import { SlotDisk } from "../system/slot-disk.ts";
import { timeoutProblem } from "../timing.ts";
import { explain, type SbdContext, withSlots } from "./disks.ts";

/** The original prints the descriptor of the open disk, which is always the same. */
const DESCRIPTOR = 3;

async function initialize(
  context: SbdContext,
  device: string,
  timeouts: DiskTimeouts,
): Promise<void> {
  const disk = await context.openDisk(device, true);
  try {
    const uuid = context.newUuid();
    context.print(`Creating version 2.1 header on device ${DESCRIPTOR} (uuid: ${uuid})`);
    context.print(`Initializing ${MAX_SLOTS} slots on device ${DESCRIPTOR}`);
    await SlotDisk.create(disk, timeouts, uuid);
  } finally {
    disk.close();
  }
}

/** Overwrites each disk with a new header and empty slots. Stops at the first one that fails. */
export async function createDisks(context: SbdContext, timeouts: DiskTimeouts): Promise<boolean> {
  const problem = timeoutProblem(timeouts);
  if (problem !== undefined) context.complain(`sbd: Warning: ${problem}`);
  for (const device of context.devices) {
    context.print(`Initializing device ${device}`);
    try {
      await initialize(context, device, timeouts);
    } catch (error) {
      context.complain(`Failed to init device ${device}`);
      explain(context, device, error);
      return false;
    }
    context.print(`Device ${device} is initialized.`);
  }
  context.print(
    "Did you check sbd service down on all nodes before? If not do so now and restart afterwards.",
  );
  return true;
}

/** Nodes of all versions compare their disks by this line when one joins. */
export function uuidLine({ uuid }: DiskHeader): string | undefined {
  return uuid === undefined ? undefined : `UUID               : ${uuid}`;
}

function headerLines(header: DiskHeader): readonly string[] {
  const { slots, sectorBytes, timeouts } = header;
  return [
    `Header version     : ${versionOf(header)}`,
    ...[uuidLine(header) ?? []].flat(),
    `Number of slots    : ${slots}`,
    `Sector size        : ${sectorBytes}`,
    `Timeout (watchdog) : ${timeouts.watchdog}`,
    `Timeout (allocate) : ${timeouts.allocate}`,
    `Timeout (loop)     : ${timeouts.loop}`,
    `Timeout (msgwait)  : ${timeouts.msgwait}`,
  ];
}

/** Prints the header of each disk. */
export async function dumpHeaders(context: SbdContext): Promise<boolean> {
  let isComplete = true;
  for (const device of context.devices) {
    context.print(`==Dumping header on disk ${device}`);
    const outcome = await withSlots(context, device, async ({ header }) => {
      for (const line of headerLines(header)) context.print(line);
      context.print(`==Header on disk ${device} is dumped`);
    });
    if (outcome === "done") continue;
    isComplete = false;
    if (outcome === "unreadable") context.complain(`== disk ${device} unreadable!`);
    context.complain(`==Header on disk ${device} NOT dumped`);
  }
  return isComplete;
}

/** Prints who owns the slots of each disk, and what is in the mailboxes. */
export async function listSlots(context: SbdContext): Promise<boolean> {
  let isComplete = true;
  for (const device of context.devices) {
    const outcome = await withSlots(context, device, async (disk) => {
      for (const { slot, name, mail } of await disk.slots()) {
        context.print([slot, name, mail.command ?? "undefined", mail.sender].join("\t"));
      }
    });
    if (outcome === "done") continue;
    isComplete = false;
    const isUnreadable = outcome === "unreadable";
    context.complain(
      isUnreadable ? `== disk ${device} unreadable!` : `== Slots on disk ${device} NOT dumped`,
    );
  }
  return isComplete;
}

/** Gives a node a slot on each disk. Stops at the first one that fails. */
export async function allocateSlots(context: SbdContext, name: string): Promise<boolean> {
  for (const device of context.devices) {
    context.print(`Trying to allocate slot for ${name} on device ${device}.`);
    const outcome = await withSlots(context, device, async (disk) => {
      await disk.allocate(name, {
        pause: (ms) => context.pause(ms),
        onFree: (slot) => context.print(`slot ${slot} is unused - trying to own`),
      });
    });
    if (outcome !== "done") return false;
    context.print(`Slot for ${name} has been allocated on ${device}.`);
  }
  return true;
}
