/**
 * ocf:quorate:ServiceIPaddr2: the addresses of a service, which come and go in one step. It has a name
 * of its own because an installed IPaddr2 takes the place of the built-in one.
 */

import { CrmError } from "../../../lib/base/error.ts";
import { Exit } from "../../../lib/base/exit.ts";
import { parseJson } from "../../../lib/base/json.ts";
import { lazy } from "../../../lib/base/lazy.ts";
import { wordsIn } from "../../../lib/base/words.ts";
import type { AgentCall } from "../../agent.ts";
import { defineAgent } from "../../agent.ts";
import type { HostAddress, InterfaceSettings } from "../heartbeat/address.ts";
import { familyOf, findAddress, prefixOf } from "../heartbeat/address.ts";
import { LOOPBACK, nicOf } from "../heartbeat/address-parameters.ts";
import IPaddr2 from "../heartbeat/IPaddr2.ts";
import { hostAddresses, keepOtherAddresses } from "../heartbeat/virtual-address.ts";
import type { AddressHost } from "./address-host.ts";
import { addressHost } from "./address-host.ts";
import type { WantedAddress } from "./address-places.ts";
import { addressesState, addressPlacer } from "./address-places.ts";
import { onHost } from "./service-host.ts";
import type { Steps } from "./steps.ts";

/** Counts and pauses in ms. A switch that is still settling loses the first announcements. */
const LATER_ANNOUNCEMENTS = ["4", "200", "10", "1000"];
const SHARED = ["ip", "cidr_netmask", "nic", "broadcast", "iflabel", "noprefixroute"];
const RELOADABLE = ["ip", "cidr_netmask"];

/** What a start has done. A stop finds the addresses by it even if the parameters have changed. */
interface AddressRecord {
  readonly added: readonly HostAddress[];
  /** The kernel has not taken these, so another start would not help. */
  readonly refused: readonly string[];
}

function recordOf(call: AgentCall, host: AddressHost): AddressRecord | undefined {
  const text = host.readState(addressesState(call.instance));
  return text === undefined
    ? undefined
    : { added: [], refused: [], ...(parseJson(text) as object) };
}

function remember(call: AgentCall, host: AddressHost, record: AddressRecord): void {
  try {
    host.writeState(addressesState(call.instance), JSON.stringify(record));
  } catch (error) {
    // A full /run must not take the addresses away.
    call.log(`could not record the addresses: ${String(error)}`);
  }
}

/** One with a wrong prefix keeps its whole text, and so is no address. */
function wantedAddresses(call: AgentCall): readonly WantedAddress[] {
  const nic = nicOf(call);
  const read = (ip: string, mask = ""): WantedAddress => {
    const prefix = prefixOf(mask, familyOf(ip) ?? 4);
    return { ip: mask !== "" && prefix === undefined ? `${ip}/${mask}` : ip, prefix, nic };
  };
  const first = read(call.parameter("ip"), call.parameter("cidr_netmask"));
  const further = wordsIn(call.parameter("further_addresses")).map((word) => word.split("/"));
  return [
    {
      ...first,
      broadcast: call.parameter("broadcast") || undefined,
      label: call.parameter("iflabel") || undefined,
    },
    ...further.map(([ip = "", mask]) => read(ip, mask)),
  ];
}

/** A copy on the loopback interface, as behind a load balancer, is not ours. */
function addressesHere(call: AgentCall, host: AddressHost): readonly HostAddress[] {
  const all = hostAddresses(call);
  // Without a usable `ip`, no start can have added an address.
  if (all === Exit.notInstalled && call.action !== "start" && recordOf(call, host) === undefined)
    return [];
  if (typeof all === "number")
    throw new CrmError("the addresses of this host cannot be listed with `ip` (package iproute2)");
  return all.filter(({ nic }) => nic !== LOOPBACK || nicOf(call) === LOOPBACK);
}

const presentAmong = (
  all: readonly HostAddress[],
  wanted: readonly WantedAddress[],
): readonly HostAddress[] => wanted.flatMap(({ ip, nic }) => findAddress(all, ip, nic) ?? []);

/** Returns what the resource has on this host, by its parameters or by its record. */
function ownAmong(
  call: AgentCall,
  host: AddressHost,
  all: readonly HostAddress[],
): readonly HostAddress[] {
  const recorded = (recordOf(call, host)?.added ?? []).map(({ address, nic }) => ({
    ip: address,
    nic,
  }));
  return [...new Set(presentAmong(all, [...wantedAddresses(call), ...recorded]))];
}

function removeAll(
  call: AgentCall,
  host: AddressHost,
  addresses: readonly HostAddress[],
): Steps<string> {
  keepOtherAddresses(call, addresses);
  return host.runIp(
    addresses.map(({ address, prefix, nic }) => [
      "address",
      "del",
      `${address}/${prefix}`,
      "dev",
      nic,
    ]),
  );
}

function addition(
  call: AgentCall,
  { ip, label }: WantedAddress,
  { nic, prefix, broadcast }: InterfaceSettings,
): readonly string[] {
  return [
    "address",
    "add",
    `${ip}/${prefix}`,
    "dev",
    nic,
    ...(broadcast ? ["broadcast", broadcast] : []),
    ...(label ? ["label", `${nic}:${label}`] : []),
    ...(familyOf(ip) === 6 ? ["nodad", "preferred_lft", call.parameter("preferred_lft")] : []),
    ...(call.flag("noprefixroute") ? ["noprefixroute"] : []),
  ];
}

function announceAll(
  host: AddressHost,
  present: readonly HostAddress[],
  later: readonly string[] = [],
): void {
  for (const [nic, some] of Map.groupBy(present, (one) => one.nic)) {
    const addresses = some.map(({ address }) => address);
    host.announce(nic, addresses, later);
  }
}

/** Returns the wanted addresses that this host lacks, each with its place if it has one. */
function missingAmong(
  call: AgentCall,
  host: AddressHost,
  all: readonly HostAddress[],
): readonly { wanted: WantedAddress; place: InterfaceSettings | undefined }[] {
  const placeOf = addressPlacer(call, all);
  const network = lazy(host.networkState);
  return wantedAddresses(call)
    .filter(({ ip, nic }) => findAddress(all, ip, nic) === undefined)
    .map((wanted) => {
      const place = placeOf(wanted);
      return { wanted, place: place && network().up.has(place.nic) ? place : undefined };
    });
}

function whyMissing({ ip, nic }: WantedAddress): string {
  if (familyOf(ip) === undefined) return `${ip} is not an IP address`;
  return nic === undefined
    ? `no interface that is up is in the network of ${ip}`
    : `${nic}, for ${ip}, is down or missing`;
}

/** Also for a reload, which leaves the addresses alone that stay. */
function* start(call: AgentCall, host: AddressHost): Steps<number> {
  const odd = ["nic", "broadcast", "iflabel", "preferred_lft"].find((name) =>
    /[\s"'#\\]/.test(call.parameter(name)),
  );
  if (odd !== undefined) return call.fail(Exit.notConfigured, `${odd} must be one word`);
  const wanted = wantedAddresses(call);
  let all = addressesHere(call, host);
  const stays = (one: HostAddress): boolean =>
    wanted.some(
      ({ ip, nic, prefix = one.prefix }) => prefix === one.prefix && findAddress([one], ip, nic),
    );
  const leaving = ownAmong(call, host, all).filter((one) => !stays(one));
  yield* removeAll(call, host, leaving);
  if (leaving.length > 0) all = addressesHere(call, host);
  const placed = missingAmong(call, host, all).flatMap(({ wanted, place }) =>
    place ? { wanted, place } : [],
  );
  const complaint = yield* host.runIp(placed.map((one) => addition(call, one.wanted, one.place)));
  const added = ownAmong(call, host, addressesHere(call, host));
  if (added.length === 0 && !call.flag("optional"))
    return call.fail(Exit.error, complaint || whyMissing(wanted[0]!));
  if (complaint !== "") call.log(complaint);
  const refused = placed
    .map((one) => one.wanted.ip)
    .filter((ip) => !findAddress(added, ip, undefined));
  remember(call, host, { added, refused });
  announceAll(host, added, LATER_ANNOUNCEMENTS);
  return Exit.ok;
}

function* stop(call: AgentCall, host: AddressHost): Steps<number> {
  const complaint = yield* removeAll(call, host, ownAmong(call, host, addressesHere(call, host)));
  const [left] = complaint === "" ? [] : ownAmong(call, host, addressesHere(call, host));
  if (left !== undefined)
    return call.fail(Exit.error, `could not remove ${left.address} from ${left.nic}: ${complaint}`);
  host.removeState(addressesState(call.instance));
  return Exit.ok;
}

/** It adds nothing: while the resource is unmanaged, somebody may have moved an address by hand. */
function monitor(call: AgentCall, host: AddressHost): number {
  const [all, record] = [addressesHere(call, host), recordOf(call, host)];
  const present = ownAmong(call, host, all);
  const missing = call.isProbe ? [] : missingAmong(call, host, all);
  // While its interface is gone, a restart would only ban the node. Fitness moves it if another does better.
  const awaitsInterface = !call.isProbe && missing.every(({ place }) => place === undefined);
  if (present.length === 0 && !(record && (awaitsInterface || call.flag("optional")))) {
    host.removeState(addressesState(call.instance));
    return Exit.notRunning;
  }
  if (record === undefined) remember(call, host, { added: present, refused: [] });
  if (call.isProbe) return Exit.ok;
  announceAll(host, present);
  const gone = missing.find(({ wanted, place }) => place && !record?.refused.includes(wanted.ip));
  if (gone !== undefined) return call.fail(Exit.error, `${gone.wanted.ip} is gone`);
  const [bad] = missing;
  if (bad === undefined) return Exit.ok;
  return call.fail(
    Exit.degraded,
    bad.place ? `${bad.place.nic} does not take ${bad.wanted.ip}` : whyMissing(bad.wanted),
  );
}

function validate(call: AgentCall): number {
  const wrong = wantedAddresses(call).find(({ ip }) => familyOf(ip) === undefined);
  return wrong === undefined ? Exit.ok : call.fail(Exit.notConfigured, whyMissing(wrong));
}

/** For the simulator, which gives them another host. */
export const ADDRESS_ACTIONS = { start, stop, monitor, "reload-agent": start };

export default defineAgent({
  provider: "quorate",
  name: "ServiceIPaddr2",
  version: "1.0",
  short: "The floating addresses of a service",
  long:
    "Like IPaddr2, for several addresses that move in one step. They are announced for ten seconds after a start, at each monitor, and when the " +
    "membership changes or a carrier returns. If only some cannot be added, the resource is degraded, and keeps the others.",
  parameters: [
    ...IPaddr2.definition.parameters
      .filter(({ name }) => SHARED.includes(name))
      .map((one) => ({ ...one, reloadable: RELOADABLE.includes(one.name) })),
    {
      name: "further_addresses",
      type: "string",
      reloadable: true,
      short: "Further addresses",
      long: "Each as IP or IP/PREFIX, separated by spaces. nic applies to them too.",
    },
    {
      name: "preferred_lft",
      type: "string",
      default: "0",
      short: "Preferred lifetime",
      long: "Of IPv6 addresses, in seconds, or forever. With 0, the host does not use them as the source of its own connections.",
    },
    {
      name: "optional",
      type: "boolean",
      default: "false",
      short: "Never fail for a bad address",
      long: "If true, the resource is only degraded even if it can add none of its addresses, so that the rest of its group runs.",
    },
  ],
  actions: [
    { name: "start", timeoutS: 20, run: onHost(addressHost, start) },
    { name: "stop", timeoutS: 20, run: onHost(addressHost, stop) },
    { name: "monitor", timeoutS: 20, intervalS: 10, run: onHost(addressHost, monitor) },
    { name: "reload-agent", timeoutS: 20, run: onHost(addressHost, start) },
    { name: "validate-all", timeoutS: 20, run: validate },
  ],
});
