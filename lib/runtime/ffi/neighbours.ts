/** Asks the kernel whether the hosts on this host's own networks answer ARP, or for IPv6 neighbour discovery (rtnetlink(7)). */
import { ipText } from "../../base/ip-address.ts";
import { attributesIn, dumpTable } from "./netlink.ts";

const GET_NEIGHBOURS = 30;
/** The size of struct ndmsg, and the offset of its state. */
const NEIGHBOUR_BYTES = 12;
const STATE = 8;
const NDA = { address: 1, times: 3 } as const;
/** NUD_INCOMPLETE and NUD_FAILED. */
const UNANSWERED = 0x21;
/** NUD_NOARP and NUD_PERMANENT, which nobody confirms. */
const FIXED = 0xc0;
/** The kernel counts these times in hundredths of a second. */
const TICK_MS = 10;

/** Returns by address the time since its last answer, or "none". An address behind a router has no entry. @throws SystemError */
export function neighbourAnswers(): ReadonlyMap<string, number | "none"> {
  const found = new Map<string, number | "none">();
  for (const message of dumpTable(GET_NEIGHBOURS, NEIGHBOUR_BYTES)) {
    const state = message.readUInt16LE(STATE);
    const values = new Map(attributesIn(message.subarray(NEIGHBOUR_BYTES)));
    const [address, times] = [values.get(NDA.address), values.get(NDA.times)];
    if (address === undefined || times === undefined || state === 0 || state & FIXED) continue;
    const key = ipText(address);
    // An address can have an entry on each interface, and one answer is enough.
    if (typeof found.get(key) !== "number")
      found.set(key, state & UNANSWERED ? "none" : times.readUInt32LE(0) * TICK_MS);
  }
  return found;
}
