/** The daemon's access to one disk: opens it, owns a slot on it, and reads and empties the mailbox of this node. */
import { CrmError, messageOf } from "../../base/error.ts";
import { sleepMs } from "../../runtime/clock.ts";
import type { InquisitorEvent } from "../api.ts";
import type { Mail, SbdCommand } from "../disk.ts";
import { accessLimit } from "../timing.ts";
import { DiskProcess } from "./disk-process.ts";
import { type Slot, SlotDisk } from "./slot-disk.ts";

export class DiskWatch {
  private readonly device: string;
  private readonly nodeName: string;
  private readonly post: (event: InquisitorEvent) => void;
  private process: DiskProcess | undefined;
  private opened: { readonly disk: SlotDisk; readonly slot: Slot } | undefined;

  constructor(device: string, nodeName: string, post: (event: InquisitorEvent) => void) {
    this.device = device;
    this.nodeName = nodeName;
    this.post = post;
  }

  open(): void {
    const { device } = this;
    this.attempt(async () => {
      // A process that waits for a lost disk cannot be killed, and more of them would not help.
      if (this.process?.isRunning === true) throw new CrmError("it still does not answer");
      const process = new DiskProcess(device);
      this.process = process;
      await process.open({ path: device, isUnused: false, isUrgent: true });
      const disk = await SlotDisk.open(process);
      process.limitMs = accessLimit(disk.header.timeouts);
      const slot = await disk.allocate(this.nodeName, { pause: sleepMs, onFree: () => {} });
      this.opened = { disk, slot };
      return { kind: "disk-opened", device, slot: slot.slot, header: disk.header, mail: slot.mail };
    });
  }

  read(): void {
    this.withMail(({ disk, slot }) => disk.mail(slot));
  }

  discard(command: SbdCommand | undefined): void {
    this.withMail(({ disk, slot }) => disk.discard(slot, command));
  }

  close(): void {
    this.process?.close();
  }

  private withMail(
    get: (opened: { readonly disk: SlotDisk; readonly slot: Slot }) => Promise<Mail>,
  ): void {
    const { device, opened } = this;
    if (opened === undefined) return;
    this.attempt(async () => ({ kind: "mail-read", device, mail: await get(opened) }));
  }

  /** Posts the event that `act` resolves with, or, if it fails, that the disk is lost. */
  private attempt(act: () => Promise<InquisitorEvent>): void {
    act().then(this.post, (error: unknown) => {
      this.close();
      const reason = messageOf(error);
      this.post({ kind: "disk-lost", device: this.device, reason });
    });
  }
}
