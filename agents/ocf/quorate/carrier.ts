/** The carrier check of ocf:quorate:Fitness. It also keeps this node's memory of the interfaces. */

import { canonicalIp, isIpv4 } from "../../../lib/base/ip-address.ts";
import { wordsIn } from "../../../lib/base/words.ts";
import { type AgentCall, reasonOf } from "../../agent.ts";
import { type HostNetwork, placeAddress } from "../heartbeat/address.ts";
import type { HostInterfaces, InterfaceMemory } from "../network/interfaces.ts";
import { hostAddresses } from "../network/listing.ts";
import { memoryState, recalled, serviceInterfaces } from "./address-places.ts";
import type { CheckProblem } from "./checks.ts";
import type { FitnessHost } from "./fitness-host.ts";
import type { Steps } from "./steps.ts";

/** An own address that has gone or come for this long, despite a carrier, has done so for good. */
const OWN_ADDRESS_MS = 5 * 60_000;

function note(call: AgentCall, host: FitnessHost, subject: string, news: InterfaceMemory): void {
  const was = recalled(host, subject);
  const text = JSON.stringify({ ...was, ...news });
  try {
    if (text !== JSON.stringify(was)) host.writeState(memoryState(subject), text);
  } catch (error) {
    // A full /run must not make the node unfit.
    call.log(reasonOf(error));
  }
}

/** Returns what is new about the host's own address on an interface that the configuration names. */
function* ownAddressNews(
  host: FitnessHost,
  interfaces: HostInterfaces,
  nic: string,
): Steps<InterfaceMemory> {
  if (interfaces.whyCutOff(nic)) return { bareSince: undefined };
  const now = host.uptimeMs();
  const {
    first,
    bareSince = now,
    withoutOwnAt = -Infinity,
  } = recalled(host, interfaces.realName(nic));
  if (interfaces.whyGivenUp(nic))
    return now - bareSince < OWN_ADDRESS_MS ? { bareSince } : { first: undefined };
  const all = interfaces.addressesOn(nic).map(({ address }) => address);
  const present = all.some(isIpv4) ? all.filter(isIpv4) : all;
  if (first?.isOwn && present.includes(first.ip)) return { bareSince: undefined };
  const [ip] = present;
  if (ip === undefined || ip === first?.ip) return { withoutOwnAt: now };
  // Somebody may only be trying something on an interface that needs no address.
  if (now - withoutOwnAt < OWN_ADDRESS_MS) return {};
  const configured = (yield* host.addressParameters())?.map(canonicalIp);
  if (configured === undefined) return {};
  // An interface that gets no address from the cluster is only watched for its carrier.
  const isOwn = configured.includes(nic) && !configured.includes(canonicalIp(ip));
  return { first: { ip, isOwn }, bareSince: undefined };
}

/** A narrower network that comes and goes, such as that of containers, is not worth remembering. */
function placeToKeep(
  host: FitnessHost,
  interfaces: HostInterfaces,
  ip: string,
): HostNetwork | undefined {
  const nic = recalled(host, ip).place?.nic;
  const same = nic === undefined ? undefined : placeAddress(interfaces.addressesOn(nic), ip, {});
  return same ? { nic: same.nic, prefix: same.prefix } : interfaces.networkOf(ip);
}

export function* carrierProblem(
  call: AgentCall,
  host: FitnessHost,
): Steps<CheckProblem | undefined> {
  const all = hostAddresses(call);
  if (typeof all === "number") return { text: "the addresses of this host cannot be listed" };
  const interfaces = serviceInterfaces(call, host, all);
  const named = wordsIn(call.parameter("interfaces"));
  const found = wordsIn(call.parameter("addresses")).map((ip) => {
    const place = placeToKeep(host, interfaces, ip);
    if (place !== undefined) note(call, host, ip, { place });
    return { ip, nic: interfaces.interfaceOf(ip) };
  });
  const nics = [...new Set([...named, ...found.flatMap(({ nic }) => nic ?? [])])];
  for (const nic of nics) {
    const hadOuterPort = interfaces.sources.links().outerPorts(nic).length > 0;
    const news = named.includes(nic) ? yield* ownAddressNews(host, interfaces, nic) : {};
    note(call, host, interfaces.realName(nic), { ...news, ...(hadOuterPort && { hadOuterPort }) });
  }
  const whyStray = (ip: string): string => {
    const nic = recalled(host, ip).place?.nic;
    if (nic === undefined) return `no interface is in the network of ${ip}`;
    const why = interfaces.whyCutOff(nic) ?? `${nic} is no longer in the network of ${ip}`;
    const other = placeAddress(all, ip, {})?.nic;
    return other ? `${why}; a restart of ${call.instance} would choose ${other}` : why;
  };
  const cutOff = nics.flatMap((nic) => interfaces.whyCutOff(nic) ?? []);
  const [text] = [
    ...cutOff,
    ...found.flatMap(({ ip, nic }) => (nic === undefined ? whyStray(ip) : [])),
    ...named.flatMap((nic) => interfaces.whyGivenUp(nic) ?? []),
  ];
  return text === undefined ? undefined : { text, isDead: cutOff.length === nics.length };
}

/** After a restart of the check, a network of any width will do, and a bridge needs no outer port. */
export function forgetInterfaces(call: AgentCall, host: FitnessHost): void {
  const nics = wordsIn(call.parameter("interfaces")).map((nic) => host.links().realName(nic));
  for (const ip of wordsIn(call.parameter("addresses"))) {
    const { place } = recalled(host, ip);
    if (place === undefined) continue;
    note(call, host, ip, { place: { ...place, prefix: 0 } });
    nics.push(place.nic);
  }
  for (const nic of nics) note(call, host, nic, { hadOuterPort: false });
}
