/**
 * Lists the network interfaces and their addresses. The engine's own function leaves out interfaces without a carrier,
 * and a host that boots before its switch has only those.
 */
import { CString, type Pointer, ptr, read, toArrayBuffer } from "bun:ffi";
import { ipText } from "../../base/ip-address.ts";
import { kernelText } from "./file.ts";
import { checked, openLibc } from "./libc.ts";
import { hostLinks, IFF } from "./links.ts";

const libc = openLibc({
  getifaddrs: { args: ["ptr"], returns: "i32" },
  freeifaddrs: { args: ["ptr"], returns: "void" },
});

/** Offsets in struct ifaddrs on 64-bit Linux. */
const NEXT = 0;
const NAME = 8;
const FLAGS = 16;
const ADDRESS = 24;
const NETMASK = 32;

/** Offset and length of the address in sockaddr_in and sockaddr_in6. */
const addressFamilies: Readonly<Record<number, { readonly at: number; readonly bytes: number }>> = {
  2: { at: 4, bytes: 4 },
  10: { at: 8, bytes: 16 },
};

interface InterfaceAddress {
  readonly interfaceName: string;
  readonly address: string;
  readonly netmask: string;
  readonly loopback: boolean;
  /** False if the cable is unplugged or the switch is off. */
  readonly carrier: boolean;
}

/** Returns the address in a sockaddr; undefined if it is not an IP address. */
function addressAt(socketAddress: number): string | undefined {
  if (socketAddress === 0) return undefined;
  const family = addressFamilies[read.u16(socketAddress as Pointer, 0)];
  if (family === undefined) return undefined;
  return ipText(new Uint8Array(toArrayBuffer(socketAddress as Pointer, family.at, family.bytes)));
}

/** One address of an interface, or without `address` the interface itself. */
interface Entry {
  /** With the label, as in eth0:1. */
  readonly name: string;
  readonly flags: number;
  readonly address: string | undefined;
  readonly netmask: string | undefined;
}

function entries(): readonly Entry[] {
  const head = new BigUint64Array(1);
  checked("getifaddrs", libc.getifaddrs(ptr(head)));
  const first = Number(head[0]);
  const found: Entry[] = [];
  try {
    for (let entry = first; entry !== 0; entry = read.ptr(entry as Pointer, NEXT)) {
      found.push({
        name: new CString(read.ptr(entry as Pointer, NAME) as Pointer).toString(),
        flags: read.u32(entry as Pointer, FLAGS),
        address: addressAt(read.ptr(entry as Pointer, ADDRESS)),
        netmask: addressAt(read.ptr(entry as Pointer, NETMASK)),
      });
    }
  } finally {
    if (first !== 0) libc.freeifaddrs(first as Pointer);
  }
  return found;
}

const IFA_F_TEMPORARY = 0x01;
const IFA_F_PERMANENT = 0x80;

/** Returns how short-lived each IPv6 address is: 0 if it is fixed, 1 if it is leased, 2 if it is for privacy. */
function transience(): ReadonlyMap<string, number> {
  const lines = kernelText("/proc/net/if_inet6").split("\n");
  return new Map(
    lines.filter(Boolean).map((line) => {
      const [address = "", , , , hex = ""] = line.split(/ +/);
      const flags = Number.parseInt(hex, 16);
      const rank = flags & IFA_F_PERMANENT ? 0 : flags & IFA_F_TEMPORARY ? 2 : 1;
      return [ipText(Buffer.from(address, "hex")), rank];
    }),
  );
}

/** The system lists the newest IPv6 address first. Here those that expire come last: a ring must not use them. */
export function interfaceAddresses(): readonly InterfaceAddress[] {
  const ranks = transience();
  const rankOf = ({ address }: InterfaceAddress): number => ranks.get(address) ?? 0;
  return unsortedAddresses().toSorted((a, b) => rankOf(a) - rankOf(b));
}

/** Returns all IP addresses of all interfaces that are up, with or without a carrier. */
export function unsortedAddresses(): readonly InterfaceAddress[] {
  return entries().flatMap(({ name, flags, address, netmask }) => {
    if ((flags & IFF.up) === 0 || address === undefined || netmask === undefined) return [];
    const [loopback, carrier] = [(flags & IFF.loopback) !== 0, (flags & IFF.running) !== 0];
    return [{ interfaceName: name, address, netmask, loopback, carrier }];
  });
}

/** Returns the addresses that neighbours can find, even on interfaces that are down. */
export function neighbourAddresses(): readonly Entry[] {
  return entries().filter(({ flags }) => (flags & (IFF.loopback | IFF.noArp)) === 0);
}

/** Returns by address the interfaces that have it, even if they are down. */
export function addressHolders(): ReadonlyMap<string, readonly string[]> {
  const holders = new Map<string, readonly string[]>();
  for (const { name, address } of entries()) {
    const [nic = name] = name.split(":");
    if (address !== undefined) holders.set(address, [...(holders.get(address) ?? []), nic]);
  }
  return holders;
}

/** Returns the interfaces that are up, those that lead out of the host, and the holders of each address. */
export function networkState(): {
  readonly up: ReadonlySet<string>;
  readonly carriers: ReadonlySet<string>;
  readonly holders: ReadonlyMap<string, readonly string[]>;
} {
  const links = hostLinks();
  const up = links.names.filter((name) => links.named(name)?.isUp);
  const carriers = up.filter((name) => links.whyCutOff(name) === undefined);
  return { up: new Set(up), carriers: new Set(carriers), holders: addressHolders() };
}
