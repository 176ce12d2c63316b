/**
 * The one answer to "which interface does an address belong on, and does that reach the clients?"
 * (docs/reference/services.md "Interfaces"). It does no I/O.
 */
import { isLinkLocal } from "../../../lib/base/ip-address.ts";
import type { NetworkLinks } from "../../../lib/base/network-links.ts";
import type { HostAddress, HostNetwork, InterfaceSettings } from "../heartbeat/address.ts";
import { familyOf, findAddress, placeAddress } from "../heartbeat/address.ts";
import { type AddressParameters, LOOPBACK } from "../heartbeat/address-parameters.ts";

export type WantedAddress = Partial<AddressParameters> & { readonly ip: string };

/** What earlier looks have shown. The carrier check keeps it, since it runs on every node. */
export interface InterfaceMemory {
  /** For an address: where it belongs. */
  readonly place?: HostNetwork | undefined;
  /** For an interface: its first address, and whether that is the host's and not the cluster's. */
  readonly first?: { readonly ip: string; readonly isOwn: boolean } | undefined;
  /** For an interface: the uptime since which it has had a carrier, but not that address. */
  readonly bareSince?: number | undefined;
  /** For an interface: the last uptime at which it did without an address of the host. */
  readonly withoutOwnAt?: number;
  /** For a bridge: it has had a port that leads outside. */
  readonly hadOuterPort?: boolean;
}

export interface InterfaceSources {
  readonly addresses: readonly HostAddress[];
  links(): NetworkLinks;
  /** Returns the networks around an address that the host reaches without a gateway. */
  routesTo(ip: string): readonly HostNetwork[];
  /** @param subject an address, or the real name of an interface */
  recall?(subject: string): InterfaceMemory;
}

export class HostInterfaces {
  /** By local network, since reading the routes costs a program. */
  private readonly routes = new Map<string, readonly HostNetwork[]>();

  constructor(readonly sources: InterfaceSources) {}

  /** Returns the name under which the kernel lists an interface. */
  realName(nic: string): string {
    const { addresses, links } = this.sources;
    return addresses.some((one) => one.nic === nic) ? nic : links().realName(nic);
  }

  /** Returns an address if the host has it; with `nic`, only there. */
  find(ip: string, nic?: string): HostAddress | undefined {
    return findAddress(this.sources.addresses, ip, nic && this.realName(nic));
  }

  /** Returns where an address would be added. */
  placeOf(wanted: WantedAddress): InterfaceSettings | undefined {
    const { ip } = wanted;
    if (familyOf(ip) === undefined) return undefined;
    const nic = wanted.nic ? this.realName(wanted.nic) : this.networkOf(ip)?.nic;
    if (nic === undefined) return undefined;
    const routes = wanted.prefix === undefined ? this.routesTo(ip) : [];
    return placeAddress(this.sources.addresses, ip, { ...wanted, nic }, routes);
  }

  /** Returns the local network of an address. A wider one does not replace the one that is remembered. */
  networkOf(ip: string): HostNetwork | undefined {
    if (familyOf(ip) === undefined) return undefined;
    const { addresses, links, recall } = this.sources;
    const own = placeAddress(addresses, ip, {});
    // The route of a VPN often covers the local network too.
    const routes = this.routesTo(ip).filter(
      ({ nic }) => nic === own?.nic || !links().isTunnel(nic),
    );
    const found = placeAddress(addresses, ip, {}, routes) ?? this.tunnelNetworkOf(ip);
    if (found === undefined) return undefined;
    const { place = found } = recall?.(ip) ?? {};
    const isNowPort = links().named(place.nic)?.master === found.nic;
    const fits = found.nic === place.nic || found.prefix >= place.prefix || isNowPort;
    return fits ? { nic: found.nic, prefix: found.prefix } : undefined;
  }

  /** Returns the interface that has an address, or else the one that would get it. */
  interfaceOf(ip: string): string | undefined {
    const others = this.sources.addresses.filter(({ nic }) => nic !== LOOPBACK);
    return (findAddress(others, ip, undefined) ?? this.networkOf(ip))?.nic;
  }

  /** Returns why clients cannot reach an interface. */
  whyCutOff(nic: string): string | undefined {
    const { links, recall } = this.sources;
    const hasLostPort =
      recall?.(this.realName(nic)).hadOuterPort && links().outerPorts(nic).length === 0;
    return (
      links().whyCutOff(nic) ?? (hasLostPort ? `${nic} has no port that leads outside` : undefined)
    );
  }

  /** Returns the addresses that somebody has given to an interface. */
  addressesOn(nic: string): readonly HostAddress[] {
    const name = this.realName(nic);
    return this.sources.addresses.filter((one) => one.nic === name && !isLinkLocal(one.address));
  }

  /**
   * Returns why no address may be added to an interface now. NetworkManager would take the interface
   * for configured by somebody else, and never restore it. And an IPv4 address that comes before the
   * host's own becomes the source of all its connections.
   */
  whyGivenUp(nic: string, family: 4 | 6 = 4): string | undefined {
    const { links, recall } = this.sources;
    const [link, present] = [links().named(nic), this.addressesOn(nic)];
    if (!link?.isUp) return `${nic} is down or missing`;
    if (present.length === 0 && !link.hasCarrier) return `${nic} has no carrier`;
    const { first } = recall?.(link.name) ?? {};
    if (!first?.isOwn || present.some((one) => [family, familyOf(first.ip)].includes(one.family)))
      return undefined;
    return `${nic} has lost its own address ${first.ip}`;
  }

  /** Hosts can also meet their clients in a tunnel, where each has a /32 and a route to the others. */
  private tunnelNetworkOf(ip: string): HostNetwork | undefined {
    const { place } = this.sources.recall?.(ip) ?? {};
    return this.routesTo(ip).find(({ nic, prefix }) => {
      const widened = this.addressesOn(nic).map((one) => ({ ...one, prefix }));
      return nic === (place?.nic ?? nic) && placeAddress(widened, ip, {}) !== undefined;
    });
  }

  private routesTo(ip: string): readonly HostNetwork[] {
    const network = JSON.stringify(placeAddress(this.sources.addresses, ip, {}) ?? ip);
    const routes = this.routes.get(network) ?? this.sources.routesTo(ip);
    this.routes.set(network, routes);
    return routes;
  }
}
