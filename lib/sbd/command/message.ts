/**
 * `sbd message`: writes a message into the mailbox of a node on each disk. The sender does not learn whether the node has obeyed. But
 * after msgwait, the node has either read the message, or has been reset by its watchdog because it could not read it.
 */
import { CrmError } from "../../base/error.ts";
import type { SbdCommand } from "../disk.ts";
import type { SlotDisk } from "../system/slot-disk.ts";
import { type SbdContext, withSlots } from "./disks.ts";

/** The messages that stop a machine: whoever sends one relies on it. */
const fencingCommands: ReadonlySet<SbdCommand> = new Set(["reset", "off", "crashdump"]);

/** Waits until the node has read a test message and emptied its mailbox. Returns whether it did. */
async function isRead(context: SbdContext, disk: SlotDisk, name: string): Promise<boolean> {
  const { loop, msgwait } = disk.header.timeouts;
  for (let seconds = 0; seconds < msgwait; seconds += Math.max(1, loop)) {
    await context.pause(1000 * Math.max(1, loop));
    if ((await disk.slotOf(name))?.mail.command !== "test") return true;
  }
  return false;
}

async function send(
  context: SbdContext,
  disk: SlotDisk,
  name: string,
  command: SbdCommand,
): Promise<boolean> {
  const target = await disk.slotOf(name);
  if (target === undefined) throw new CrmError(`there is no slot for "${name}"; see \`sbd list\``);
  await disk.send(target.slot, command, context.nodeName);
  if (command === "test") return await isRead(context, disk, name);
  if (fencingCommands.has(command)) await context.pause(1000 * disk.header.timeouts.msgwait);
  return true;
}

/** Sends a message. Returns whether it is on more than half of the disks, which is what the node relies on. */
export async function sendMessage(
  context: SbdContext,
  name: string,
  command: SbdCommand,
): Promise<boolean> {
  let unread = 0;
  // All at the same time, since each of them may take a while to fail.
  const outcomes = await Promise.all(
    context.devices.map((device) =>
      withSlots(context, device, async (disk) => {
        if (!(await send(context, disk, name, command))) unread++;
      }),
    ),
  );
  const sent = outcomes.filter((outcome) => outcome === "done").length;
  if (2 * sent <= outcomes.length) {
    context.complain(
      `sbd: ${name} may not get the message: it is not on more than half of the disks`,
    );
    return false;
  }
  if (unread === sent) {
    context.complain(`sbd: ${name} has not read the message. Is sbd running there?`);
  }
  return true;
}
