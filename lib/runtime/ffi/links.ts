/** Asks the kernel for its network links. Only netlink has their kinds and alternative names (rtnetlink(7)). */
import { type NetworkLink, NetworkLinks } from "../../base/network-links.ts";
import { attributesIn, dumpTable } from "./netlink.ts";

export const IFF = {
  up: 0x1,
  loopback: 0x8,
  pointToPoint: 0x10,
  running: 0x40,
  noArp: 0x80,
} as const;

const GET_LINKS = 18;
/** The size of struct ifinfomsg. */
const LINK_BYTES = 16;
const IFLA = {
  name: 3,
  link: 5,
  master: 10,
  info: 18,
  linkNamespace: 37,
  carrierUpCount: 47,
  properties: 52,
} as const;
const INFO = { kind: 1, data: 2, masterKind: 4, portData: 5 } as const;
const PORT_STATE = 1;
/** By the kind of its master, the state of a port that is in use: BR_STATE_FORWARDING and BOND_STATE_ACTIVE. */
const IN_USE = new Map([
  ["bridge", 3],
  ["bond", 0],
]);
/** IFLA_BOND_MIIMON and IFLA_BOND_ARP_INTERVAL. */
const BOND_MONITORS = [3, 7];

const textIn = (value: Buffer | undefined): string | undefined => value?.toString().split("\0")[0];

export function linksIn(messages: readonly Buffer[]): readonly NetworkLink[] {
  const rows = messages.map((message) => {
    const values = new Map(attributesIn(message.subarray(LINK_BYTES)));
    const name = textIn(values.get(IFLA.name)) ?? "";
    return { index: message.readInt32LE(4), flags: message.readUInt32LE(8), name, values };
  });
  const names = new Map(rows.map(({ index, name }) => [index, name]));
  return rows.map(({ flags, name, values }) => {
    const other = (type: number): string | undefined =>
      names.get(values.get(type)?.readInt32LE(0) ?? 0);
    const info = new Map(attributesIn(values.get(IFLA.info)));
    const kind = textIn(info.get(INFO.kind));
    const inUse = IN_USE.get(textIn(info.get(INFO.masterKind)) ?? "");
    const state = new Map(attributesIn(info.get(INFO.portData))).get(PORT_STATE)?.[0] ?? inUse;
    const bond = new Map(attributesIn(kind === "bond" ? info.get(INFO.data) : undefined));
    const hasCarrier = (flags & IFF.running) !== 0;
    return {
      name,
      alternativeNames: attributesIn(values.get(IFLA.properties)).flatMap(
        ([, value]) => textIn(value) ?? [],
      ),
      kind,
      isUp: (flags & IFF.up) !== 0,
      hasCarrier,
      neverHadCarrier: !hasCarrier && values.get(IFLA.carrierUpCount)?.readUInt32LE(0) === 0,
      hasNoNeighbours: (flags & (IFF.noArp | IFF.pointToPoint)) !== 0,
      master: other(IFLA.master),
      // An index in another namespace says nothing here.
      parent: values.has(IFLA.linkNamespace) ? undefined : other(IFLA.link),
      isBlocked: inUse !== undefined && state !== inUse,
      hasMonitor: BOND_MONITORS.some((type) => bond.get(type)?.readUInt32LE(0)),
    };
  });
}

/** @throws SystemError */
export function hostLinks(): NetworkLinks {
  return new NetworkLinks(linksIn(dumpTable(GET_LINKS, LINK_BYTES)));
}
