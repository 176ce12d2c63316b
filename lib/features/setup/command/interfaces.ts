/** The addresses that `-i` and `-I` choose for the ring. */
import { CrmError } from "../../../base/error.ts";
import {
  canonicalIp,
  ipText,
  isAddressOf,
  isIpv4,
  isIpv6,
  isLinkLocal,
  parseIp,
} from "../../../base/ip-address.ts";
import { type InterfaceNetwork, ringNetworks } from "../../join/command/networks.ts";

/** Older versions of crmsh ask for the address of the network. */
function namesOf({ interfaceName, address, netmask }: InterfaceNetwork): readonly string[] {
  const mask = parseIp(netmask);
  const network = mask && parseIp(address)?.map((byte, at) => byte & (mask[at] ?? 0));
  return [interfaceName, address, ...(network === undefined ? [] : [ipText(network)])];
}

/**
 * Returns an address for each interface, network or address that is named; undefined if the choice is left to the cluster.
 * @throws CrmError
 */
export function chosenAddresses(
  found: readonly InterfaceNetwork[],
  words: readonly string[],
  wantsIpv6: boolean,
): readonly string[] | undefined {
  const ofFamily = found.filter(
    ({ address, loopback }) => !loopback && (!wantsIpv6 || isIpv6(address)),
  );
  const usable = ofFamily.filter(({ address }) => !isLinkLocal(address));
  const what = wantsIpv6 ? "IPv6 address" : "address";
  if (words.length === 0) {
    if (!wantsIpv6) return undefined;
    if (usable.length > 0) return ringNetworks(usable).map(({ address }) => address);
    throw new CrmError(`this host has no ${what} that others could reach`);
  }
  const chosen = words.map((word) => {
    const isNamed = (one: InterfaceNetwork): boolean => namesOf(one).includes(canonicalIp(word));
    const named = usable.filter(isNamed);
    const first = named.find(({ address }) => isIpv4(address)) ?? named[0];
    if (first !== undefined) return first.address;
    // An interface has a link-local address before it is configured, so that one must be named itself.
    const onLink = ofFamily.find((one) => isAddressOf(canonicalIp(word), one));
    if (onLink !== undefined) return `${onLink.address}%${onLink.interfaceName}`;
    const known = usable.map((one) => `${one.interfaceName} (${one.address})`).join(", ") || "none";
    throw new CrmError(`-i ${word}: no such interface with an ${what}; this host has ${known}`);
  });
  if (new Set(chosen).size === chosen.length) return chosen;
  throw new CrmError("-i names the same address twice, but each link needs its own");
}
