/** The carrier check of ocf:quorate:Fitness. It also keeps this node's memory of the interfaces. */

import { wordsIn } from "../../../lib/base/words.ts";
import { type AgentCall, reasonOf } from "../../agent.ts";
import type { HostInterfaces, InterfaceMemory } from "../network/interfaces.ts";
import { hostAddresses } from "../network/listing.ts";
import { memoryState, recalled, serviceInterfaces } from "./address-places.ts";
import type { CheckProblem } from "./checks.ts";
import type { FitnessHost } from "./fitness-host.ts";
import type { Steps } from "./steps.ts";

/** An own address that stays away for this long, despite a carrier, was removed on purpose. */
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
  const was = recalled(host, interfaces.realName(nic));
  const present = interfaces.addressesOn(nic).filter(({ family }) => family === 4);
  const ip = present[0]?.address;
  if (ip === undefined) {
    if (!was.first?.isOwn || interfaces.whyCutOff(nic)) return { bareSince: undefined };
    const { bareSince = host.uptimeMs() } = was;
    return host.uptimeMs() - bareSince < OWN_ADDRESS_MS ? { bareSince } : { first: undefined };
  }
  if (ip === was.first?.ip) return { bareSince: undefined };
  const configured = yield* host.addressParameters();
  if (configured === undefined) return {};
  // An interface that gets no address from the cluster is only watched for its carrier.
  const isOwn = configured.includes(nic) && !configured.includes(ip);
  return { first: { ip, isOwn }, bareSince: undefined };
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
    const place = interfaces.networkOf(ip);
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
    return interfaces.whyCutOff(nic) ?? `${nic} is no longer in the network of ${ip}`;
  };
  const cutOff = nics.flatMap((nic) => interfaces.whyCutOff(nic) ?? []);
  const [text] = [
    ...cutOff,
    ...found.flatMap(({ ip, nic }) => (nic === undefined ? whyStray(ip) : [])),
    ...named.flatMap((nic) => interfaces.whyGivenUp(nic) ?? []),
  ];
  return text === undefined ? undefined : { text, isDead: cutOff.length === nics.length };
}

/** After a restart of the check, the interfaces are chosen anew. */
export function forgetInterfaces(call: AgentCall, host: FitnessHost): void {
  const addresses = wordsIn(call.parameter("addresses"));
  const placed = addresses.flatMap((ip) => recalled(host, ip).place?.nic ?? []);
  const named = wordsIn(call.parameter("interfaces")).map(
    (nic) => host.links().named(nic)?.name ?? nic,
  );
  for (const subject of [...addresses, ...placed, ...named]) host.removeState(memoryState(subject));
}
