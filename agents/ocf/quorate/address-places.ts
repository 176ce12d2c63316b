/** What the agents for a service's addresses and for its fitness must agree on. */

import { canonicalIp } from "../../../lib/base/ip-address.ts";
import { parseJson } from "../../../lib/base/json.ts";
import type { AgentCall } from "../../agent.ts";
import type { HostAddress } from "../heartbeat/address.ts";
import type { HostInterfaces, InterfaceMemory } from "../network/interfaces.ts";
import { interfacesWith } from "../network/listing.ts";
import { usualStatePath } from "../state-file.ts";
import type { ServiceHost } from "./service-host.ts";

/** This file exists on the node that runs the resource. */
export const addressesState = (resource: string): string =>
  usualStatePath("ServiceIPaddr2", resource);

/** @param subject an address, or the real name of an interface */
export const memoryState = (subject: string): string =>
  usualStatePath("interface", canonicalIp(subject));

export const recalled = (host: ServiceHost, subject: string): InterfaceMemory => ({
  ...(parseJson(host.readState(memoryState(subject)) ?? "{}") as object),
});

export function serviceInterfaces(
  call: AgentCall,
  host: ServiceHost,
  addresses: readonly HostAddress[],
): HostInterfaces {
  return interfacesWith(call, addresses, {
    links: host.links,
    recall: (subject) => recalled(host, subject),
  });
}
