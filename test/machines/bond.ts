/** Cables of real bonds are pulled. The carrier check runs alone, in a network namespace whose switch is a second one. */
import { check } from "../package/run.ts";
import { carrierCause } from "./carrier.ts";
import { say } from "./guest.ts";
import type { Site } from "./site.ts";

const wiring = (options: string): string => `
ip -all netns delete
ip netns add host; ip netns add switch
ip -n host link add bond0 type bond ${options}
ip -n switch link add lan up type bridge
ip -n switch address add 192.0.2.250/24 dev lan
for port in eth1 eth2; do
  ip -n host link add $port type veth peer name $port netns switch
  ip -n switch link set $port master lan up
  ip -n host link set $port master bond0
done
ip -n host link set bond0 up
ip -n host address add 192.0.2.6/24 dev bond0`;

const PING = "ip netns exec switch ping -c 1 -w 10 192.0.2.6";

const CASES = [
  {
    options: "mode active-backup",
    pulled: "eth1",
    isReached: false,
    why: "bond0 is cut off: eth1 has no carrier, eth2 is a backup, but the bond has no link monitor",
  },
  { options: "mode active-backup", pulled: "eth2", isReached: true },
  { options: "mode active-backup miimon 100", pulled: "eth1", isReached: true },
  // These two are still switching.
  { options: "mode active-backup miimon 100 downdelay 600000", pulled: "eth1", isReached: false },
  {
    options: "mode active-backup arp_interval 600000 arp_ip_target 192.0.2.250",
    pulled: "eth1",
    isReached: false,
  },
  // The switch speaks no LACP, so the second port waits in an aggregator of its own.
  { options: "mode 802.3ad", pulled: "eth1", isReached: true },
  { options: "mode balance-rr", pulled: "eth1", isReached: true },
  { options: "mode balance-xor", pulled: "eth1", isReached: true },
];

export async function bond({ node1: guest }: Site): Promise<string> {
  await guest.power("on");
  await guest.booted();
  for (const { options, pulled, isReached, why } of CASES) {
    await guest.must(wiring(options));
    await guest.until("the bond works", PING);
    check(
      (await carrierCause(guest, "bond0", "ip netns exec host")) === undefined,
      `${options}: the whole bond is unfit`,
    );
    await guest.must(`ip -n switch link set ${pulled} down`);
    const found = await carrierCause(guest, "bond0", "ip netns exec host");
    check(found === why, `${options}: without ${pulled}, the cause is ${found}`);
    const hasAnswered = (await guest.sh(PING)).exit === 0;
    check(hasAnswered === isReached, `${options}: without ${pulled}, the ping's result is wrong`);
    say(`${options}, without ${pulled}: ${found ?? "fit"}`);
  }
  return "only a bond that keeps its dead port for good makes the host unfit";
}
