/** Chooses the addresses that a host uses for the ring: one for each network that the cluster shares. */
import { isIpv4, isIpv6, isLinkLocal, isSameNetwork } from "../../../base/ip-address.ts";
import type { HostNetwork } from "../invitation.ts";

/** An address of an interface, as lib/runtime/ffi/interfaces.ts finds it. */
export interface InterfaceNetwork extends HostNetwork {
  readonly interfaceName: string;
  readonly loopback: boolean;
}

/** Interfaces of containers, virtual machines and tunnels: other hosts are not behind them. */
const INNER =
  /^(docker|br-|virbr|veth|vnet|cni|podman|flannel|cali|lxc|lxdbr|tun|tap|wg|ppp|tailscale)/;
/** As many as knet has. */
const MOST_LINKS = 8;

/** Returns the addresses that other hosts could reach: one for each interface and network, IPv4 if the host has it. */
export function ringNetworks(found: readonly InterfaceNetwork[]): readonly HostNetwork[] {
  const usable = found.filter(
    ({ interfaceName, loopback, address }) =>
      !loopback && !isLinkLocal(address) && !INNER.test(interfaceName),
  );
  // No other host is in a network of one address. Some clouds give no other kind, though.
  const isAlone = ({ netmask }: HostNetwork): boolean =>
    /^(255\.){3}255$|^(ffff:){7}ffff$/.test(netmask);
  const outer = usable.filter(
    (one) =>
      !isAlone(one) ||
      !usable.some((other) => !isAlone(other) && isIpv4(other.address) === isIpv4(one.address)),
  );
  const ipv4 = outer.filter(({ address }) => isIpv4(address));
  const chosen: InterfaceNetwork[] = [];
  for (const one of ipv4.length > 0 ? ipv4 : outer) {
    const isKnown = chosen.some(
      (other) =>
        other.interfaceName === one.interfaceName ||
        isSameNetwork(other.address, one.address, one.netmask),
    );
    if (!isKnown) chosen.push(one);
  }
  return chosen.slice(0, MOST_LINKS).map(({ address, netmask }) => ({ address, netmask }));
}

/** Returns all addresses with which a new host could match a link of the ring, the usual ones first. */
export function offeredNetworks(found: readonly InterfaceNetwork[]): readonly HostNetwork[] {
  const usual = [isIpv4, isIpv6].flatMap((isOfFamily) =>
    ringNetworks(found.filter(({ address }) => isOfFamily(address))),
  );
  const others = found.filter(
    ({ loopback, address, netmask }) =>
      !loopback &&
      !isLinkLocal(address) &&
      !usual.some((one) => isSameNetwork(one.address, address, netmask)),
  );
  return [...usual, ...others.map(({ address, netmask }) => ({ address, netmask }))];
}

/**
 * Returns the new host's address for each link of a member.
 * @param links the member's own addresses
 * @param theirs all addresses of the new host
 * @returns or the address of a link in whose network the new host has none
 */
export function matchingAddresses(
  links: readonly string[],
  theirs: readonly HostNetwork[],
): readonly string[] | { readonly missing: string } {
  const found: string[] = [];
  for (const link of links) {
    const match = theirs.find(({ address, netmask }) => isSameNetwork(address, link, netmask));
    if (match === undefined) return { missing: link };
    found.push(match.address);
  }
  return found;
}
