/** Reads and checks the parameters of IPaddr and IPaddr2 that say which address is wanted, and where. */
import { Exit } from "../../../lib/base/exit.ts";
import type { AgentCall } from "../../agent.ts";
import { addressAfter, familyOf, prefixOf } from "./address.ts";

export const LOOPBACK = "lo";

export interface AddressParameters {
  readonly ip: string;
  readonly nic: string | undefined;
  /** What follows the name of the interface in the label: the "1" of "eth0:1". */
  readonly label: string | undefined;
  readonly prefix: number | undefined;
  readonly broadcast: string | undefined;
}

export const nicOf = (call: AgentCall): string | undefined =>
  call.parameter("nic").split(":")[0] || undefined;

/** Returns the address of this instance: with `unique_clone_address`, each has its own. */
export function ipOf(call: AgentCall): string {
  const ip = call.parameter("ip");
  return call.flag("unique_clone_address") ? addressAfter(ip, call.number("CRM_meta_clone")) : ip;
}

/** Returns why this address cannot belong to a clone, or needs one. */
function cloneProblem(call: AgentCall): string | undefined {
  if (call.flag("unique_clone_address")) {
    return call.flag("CRM_meta_globally_unique")
      ? undefined
      : "unique_clone_address needs a clone with globally-unique=true";
  }
  // Debian's agent shares such an address through CLUSTERIP, which Linux has dropped.
  const isShared = call.number("CRM_meta_clone_max") > 1 && nicOf(call) !== LOOPBACK;
  return isShared
    ? "all instances of the clone would have the same address: set unique_clone_address=true, or use nic=lo"
    : undefined;
}

/** Reads the parameters. Returns an exit code if one of them is wrong. */
export function readParameters(call: AgentCall): AddressParameters | number {
  const refuse = (why: string) => call.fail(Exit.notConfigured, why);
  const ip = ipOf(call);
  const family = familyOf(ip);
  if (family === undefined) return refuse(`ip="${ip}" is not an IP address`);
  const mask = call.parameter("cidr_netmask");
  const prefix = mask === "" ? undefined : prefixOf(mask, family);
  if (mask !== "" && prefix === undefined) {
    return refuse(`cidr_netmask="${mask}" is not a netmask; use a form like 24 or 255.255.255.0`);
  }
  const broadcast = call.parameter("broadcast");
  if (!["", "+", "-"].includes(broadcast) && familyOf(broadcast) !== 4) {
    return refuse(`broadcast="${broadcast}" is not an IPv4 address, + or -`);
  }
  if (family === 6 && call.flag("lvs_support"))
    return refuse("lvs_support is only for IPv4; IPv6 has lvs_ipv6_addrlabel");
  const problem = cloneProblem(call);
  if (problem !== undefined) return refuse(problem);
  const label = call.parameter("nic").split(":")[1] || call.parameter("iflabel") || undefined;
  return { ip, nic: nicOf(call), label, prefix, broadcast: broadcast || undefined };
}
