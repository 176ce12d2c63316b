/** Cables behind a real Open vSwitch are pulled. The clients are in a network namespace, and a pair of veth is a cable. */
import { check } from "../package/run.ts";
import { carrierCause } from "./carrier.ts";
import { type Guest, type Model, say } from "./guest.ts";
import { AS_GUEST, installOursWith } from "./image.ts";
import type { Site } from "./site.ts";
import { switchSystem } from "./system.ts";

export const WITH_SWITCH: Model = {
  name: "switch",
  system: switchSystem,
  preparation: `${installOursWith("")}systemctl disable openvswitch-switch${AS_GUEST}`,
  megabytes: 768,
  kernelOptions: "audit=0",
};

/**
 * The guest's port always has a carrier, as that of a running virtual machine. `vpn` looks like one, and eth14 is never plugged in.
 * Without `arp_ignore`, each idle port would answer for the address too, and the clients' pings could go around the switch.
 */
const WIRING = `set -e
echo 1 > /proc/sys/net/ipv4/conf/all/arp_ignore
modprobe openvswitch
/usr/share/openvswitch/scripts/ovs-ctl --system-id=random start > /var/log/ovs-ctl 2>&1
ip netns add clients
ip -n clients link add lan up type bridge
ip -n clients address add 198.51.100.250/24 dev lan
for port in eth11 eth12 eth13 eth14 vpn; do
  ip link add $port up type veth peer name $port netns clients
done
ip -n clients link set vpn master lan up
ip link add guest up type veth peer name inside
ip link set inside up
ip -n clients link set eth13 master lan up
ip link add plain up type bridge
ip link add near up type veth peer name far
ip link set far master plain up
ip link set eth13 master plain`;

const RESET = `set -e
for bridge in $(ovs-vsctl list-br); do ovs-vsctl del-br $bridge; done
rm -f $(find /run -name '*interface*' -type f)
for port in eth11 eth12; do ip -n clients link set $port master lan up; done
ip -n clients neighbour flush all`;

const PING = "ip netns exec clients ping -c 1 -w 10 198.51.100.6";
const ONE_CABLE = "add-br br0 -- add-port br0 guest -- add-port br0 eth11";
const CUT_OFF = "is cut off: eth11 has no carrier";

interface Case {
  /** The commands for ovs-vsctl. */
  readonly switches: string;
  readonly nic?: string;
  /** The cause after eth11 has been pulled. */
  readonly why?: string;
  readonly isReached?: boolean;
}

const CASES: readonly Case[] = [
  { switches: ONE_CABLE, why: `br0 ${CUT_OFF}` },
  {
    switches: `${ONE_CABLE} -- add-port br0 host -- set interface host type=internal`,
    nic: "host",
    why: `host ${CUT_OFF}`,
  },
  { switches: "add-br br0 -- add-bond br0 both eth11 eth12", isReached: true },
  {
    switches: "add-br br0 -- add-port br0 eth12 -- add-br br1 -- add-port br1 eth11",
    isReached: true,
  },
  // The VLANs keep the two ways to the clients apart. As a trunk, `near` would bring the clients their own broadcasts back.
  {
    switches: "add-br br0 -- add-port br0 eth11 tag=7 -- add-port br0 near tag=0",
    isReached: true,
  },
  { switches: "add-br br0 -- add-port br0 eth14 -- add-port br0 vpn", isReached: true },
  { switches: `${ONE_CABLE} -- add-port br0 eth14`, why: `br0 ${CUT_OFF}` },
  // docs/reference/limits.md has these three.
  {
    switches: `${ONE_CABLE} -- add-port br0 tunnel -- set interface tunnel type=vxlan options:remote_ip=203.0.113.1`,
  },
  { switches: `${ONE_CABLE} -- add-br br1 -- add-port br1 eth12` },
  { switches: `${ONE_CABLE} -- set bridge br0 datapath_type=netdev` },
];

async function play(
  guest: Guest,
  { switches, nic = "br0", why, isReached = false }: Case,
): Promise<void> {
  await guest.must(`${RESET}
ovs-vsctl ${switches}
ip link set ${nic} up
ip address add 198.51.100.6/24 dev ${nic}`);
  await guest.until("the switch works", PING);
  check((await carrierCause(guest, nic)) === undefined, `${switches}: the whole switch is unfit`);
  await guest.must("ip -n clients link set eth11 down");
  const found = await carrierCause(guest, nic);
  check(found === why, `${switches}: without eth11, the cause is ${found}`);
  const hasAnswered = (await guest.sh(PING)).exit === 0;
  check(hasAnswered === isReached, `${switches}: without eth11, the ping's result is wrong`);
  await guest.must("ip -n clients link set eth11 up");
  check(
    (await carrierCause(guest, nic)) === undefined,
    `${switches}: it stays unfit with its cable`,
  );
  say(`${switches}: ${found ?? "fit"}`);
}

export async function openvswitch({ node1: guest }: Site): Promise<string> {
  await guest.power("on");
  await guest.booted();
  await guest.must(WIRING);
  for (const one of CASES) await play(guest, one);
  return "a pulled cable behind Open vSwitch makes the host unfit, and never one that its clients reach";
}
