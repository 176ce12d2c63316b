/**
 * The slots and mailboxes of one shared disk (lib/sbd/disk.ts). There are no locks: a node takes a free slot by writing its name,
 * and looks again later whether another node has done the same.
 */
import { CrmError, isRejection } from "../../base/error.ts";
import {
  DISK_SECTORS,
  type DiskHeader,
  type DiskTimeouts,
  decodeHeader,
  decodeMail,
  decodeSlot,
  encodeHeader,
  encodeMail,
  encodeSlot,
  isSameName,
  type Mail,
  mailboxSector,
  nameProblem,
  newHeader,
  type SbdCommand,
  slotSector,
} from "../disk.ts";

/** A disk as sectors. All its methods reject with CrmError if it does not work. */
export interface SharedDisk {
  readonly sectorBytes: number;
  /** Returns fewer sectors at the end of the disk. */
  read(first: number, count: number): Promise<Uint8Array>;
  write(first: number, data: Uint8Array): Promise<void>;
}

export interface Slot {
  readonly slot: number;
  readonly name: string;
  readonly mail: Mail;
}

/** What `allocate` needs, and what it reports on the way. */
interface AllocationPort {
  pause(ms: number): Promise<void>;
  onFree(slot: number): void;
}

/** Reads sectors, and fails if the disk ends before them. */
async function readAll(disk: SharedDisk, first: number, count: number): Promise<Uint8Array> {
  const data = await disk.read(first, count);
  if (data.length === count * disk.sectorBytes) return data;
  throw new CrmError("it is too small");
}

async function readHeader(disk: SharedDisk): Promise<DiskHeader> {
  const header = decodeHeader(await readAll(disk, 0, 1));
  if (isRejection(header)) throw new CrmError(header.text);
  return header;
}

export class SlotDisk {
  private constructor(
    readonly header: DiskHeader,
    private readonly disk: SharedDisk,
  ) {}

  /** Reads the header. Rejects with CrmError if there is no valid one. */
  static async open(disk: SharedDisk): Promise<SlotDisk> {
    return new SlotDisk(await readHeader(disk), disk);
  }

  /** Writes a new header and empty slots. The header comes last, so a disk is complete or not usable at all. */
  static async create(disk: SharedDisk, timeouts: DiskTimeouts, uuid: string): Promise<void> {
    const { sectorBytes } = disk;
    await disk.write(0, new Uint8Array(DISK_SECTORS * sectorBytes));
    await disk.write(0, encodeHeader(newHeader(sectorBytes, timeouts, uuid)));
  }

  /** Returns the slots in use. */
  async slots(): Promise<readonly Slot[]> {
    const { sectorBytes } = this.disk;
    const { slots } = this.header;
    const data = await readAll(this.disk, 0, mailboxSector(slots - 1) + 1);
    const sector = (at: number) => data.subarray(at * sectorBytes, (at + 1) * sectorBytes);
    return Array.from({ length: slots }, (_, slot) => slot).flatMap((slot) => {
      const name = decodeSlot(sector(slotSector(slot)));
      if (name === undefined) return [];
      return [{ slot, name, mail: decodeMail(sector(mailboxSector(slot))) }];
    });
  }

  async slotOf(name: string): Promise<Slot | undefined> {
    return (await this.slots()).find((slot) => isSameName(slot.name, name));
  }

  /** Returns the slot of a node, and gives it a free one if it has none. */
  async allocate(name: string, port: AllocationPort): Promise<Slot> {
    const problem = nameProblem(name);
    if (problem !== undefined) throw new CrmError(problem);
    for (;;) {
      const slots = await this.slots();
      const own = slots.find((slot) => isSameName(slot.name, name));
      if (own !== undefined) return own;
      const used = new Set(slots.map(({ slot }) => slot));
      const free = Array.from({ length: this.header.slots }, (_, at) => at).find(
        (at) => !used.has(at),
      );
      if (free === undefined) throw new CrmError("all its slots are in use");
      port.onFree(free);
      await this.disk.write(slotSector(free), encodeSlot(name, this.disk.sectorBytes));
      // Whoever writes last owns the slot. The others find their name missing, and take another one.
      await port.pause(1000 * this.header.timeouts.allocate);
    }
  }

  /** Writes a message and checks that it is on the disk. */
  async send(slot: number, command: SbdCommand, sender: string): Promise<void> {
    const mail = encodeMail(command, sender, this.disk.sectorBytes);
    await this.disk.write(mailboxSector(slot), mail);
    const stored = await readAll(this.disk, mailboxSector(slot), 1);
    if (Buffer.compare(stored, mail) !== 0) throw new CrmError("it has not stored the message");
  }

  /**
   * Reads the mailbox of a node. Rejects if the disk was created again in the meantime, or if the slot belongs to another
   * node now.
   */
  async mail({ slot, name }: Pick<Slot, "slot" | "name">): Promise<Mail> {
    const { uuid } = await readHeader(this.disk);
    if (uuid !== this.header.uuid) throw new CrmError("it was created again");
    const { sectorBytes } = this.disk;
    const data = await readAll(this.disk, slotSector(slot), 2);
    const owner = decodeSlot(data.subarray(0, sectorBytes));
    if (owner !== undefined && isSameName(owner, name))
      return decodeMail(data.subarray(sectorBytes));
    throw new CrmError(`its slot ${slot} belongs to ${owner ?? "nobody"} now`);
  }

  /** Empties a mailbox unless it contains another message by now. Returns its contents after that. */
  async discard(slot: Pick<Slot, "slot" | "name">, command: SbdCommand | undefined): Promise<Mail> {
    if ((await this.mail(slot)).command === command) await this.send(slot.slot, "clear", "");
    return await this.mail(slot);
  }
}
