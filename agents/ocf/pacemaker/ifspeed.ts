/** ocf:pacemaker:ifspeed: publishes the speed of a network interface in a node attribute; 0 if it has no link. */
import { Exit } from "../../../lib/base/exit.ts";
import { parseIp } from "../../../lib/base/ip-address.ts";
import { wordsIn } from "../../../lib/base/words.ts";
import { kernelText } from "../../../lib/runtime/ffi/file.ts";
import { type AgentCall, defineAgent } from "../../agent.ts";
import { deleteAttribute, setAttribute } from "../cluster.ts";
import { delayParameter, measuringActions } from "../measuring.ts";
import { hostAddresses, interfacesWith } from "../network/listing.ts";
import { namesIn } from "../state-file.ts";

/** A bond that spreads its traffic counts with this share of its members' speeds. */
const BALANCED_PERCENT = 80;
/** The state of a bridge's port that carries traffic. */
const FORWARDING = "3";

const sum = (speeds: readonly number[]): number => speeds.reduce((a, b) => a + b, 0);

/**
 * Returns the speed of an interface in Mbit/s; as in the kernel, -1 for a link that does not tell.
 * @param net the kernel's folder of interfaces.
 * @param ports those that count if it is a bridge; by default, those that lead to the root of the spanning tree.
 */
export function speedOf(net: string, name: string, ports?: readonly string[]): number {
  const read = (file: string) => kernelText(`${net}/${name}/${file}`).trim();
  const below = (lower: string) => Math.max(0, speedOf(net, lower));
  if (read("carrier") !== "1") return 0;
  const root = read("bridge/root_id");
  if (root !== "") {
    const upstream = (port: string) => read(`brif/${port}/designated_bridge`) === root;
    const chosen = ports ?? namesIn(`${net}/${name}/brif`).filter(upstream);
    return sum(chosen.filter((port) => read(`brif/${port}/state`) === FORWARDING).map(below));
  }
  if (read("operstate") !== "up") return 0;
  const [mode] = wordsIn(read("bonding/mode"));
  if (mode !== undefined) {
    const members = wordsIn(read("bonding/slaves"));
    if (mode !== "active-backup" && mode !== "broadcast") {
      return Math.floor((sum(members.map(below)) * BALANCED_PERCENT) / 100);
    }
    // Only a bond with a backup names an active member.
    const active = wordsIn(read("bonding/active_slave"));
    return Math.max(
      0,
      ...(active.length > 0 || mode !== "broadcast" ? active : members).map(below),
    );
  }
  const lower = namesIn(`${net}/${name}`).find((file) => file.startsWith("lower_"));
  if (lower !== undefined && /^DEVTYPE=vlan$/m.test(read("uevent"))) {
    return speedOf(net, lower.slice("lower_".length));
  }
  return Number(read("speed")) || 0;
}

/** Returns the interface to measure, by the name that it has in /sys. */
function measuredInterface(call: AgentCall): string | undefined {
  const all = call.isSet("iface") ? [] : hostAddresses(call);
  const interfaces = interfacesWith(call, typeof all === "number" ? [] : all);
  if (call.isSet("iface")) return interfaces.realName(call.parameter("iface"));
  return interfaces.interfaceOf(call.parameter("ip")) ?? interfaces.find(call.parameter("ip"))?.nic;
}

async function measure(call: AgentCall): Promise<number> {
  const name = measuredInterface(call);
  const ports = call.parameter("bridge_ports");
  const speed =
    name === undefined
      ? 0
      : speedOf("/sys/class/net", name, ports === "detect" ? undefined : wordsIn(ports));
  const value = Math.trunc((speed * call.number("weight_base")) / 1000);
  if (call.flag("debug")) call.log(`${name} has ${speed} Mbit/s`);
  await setAttribute(call, call.parameter("name"), String(value), call.parameter("dampen"));
  if (name !== undefined) return Exit.ok;
  return call.fail(Exit.error, `no interface is in the network of ${call.parameter("ip")}`);
}

function problem(call: AgentCall): string | undefined {
  if (call.isSet("iface")) return undefined;
  if (!call.isSet("ip")) return "one of the parameters iface and ip is required";
  const ip = call.parameter("ip");
  return parseIp(ip) === undefined ? `ip="${ip}" is not an IP address` : undefined;
}

export default defineAgent({
  provider: "pacemaker",
  name: "ifspeed",
  version: "1.1",
  short: "Speed of a network interface",
  long:
    "Sets a node attribute to the speed of an interface, so that rules can prefer fast nodes. A bridge has the sum of its forwarding ports, " +
    "a bond with a backup the speed of its active member, and a balancing bond 80% of the sum of its members.",
  parameters: [
    {
      name: "name",
      type: "string",
      default: "ifspeed",
      uniqueGroup: "name",
      short: "Attribute name",
      long: "The node attribute that holds the speed.",
    },
    {
      name: "iface",
      type: "string",
      default: "",
      uniqueGroup: "iface",
      short: "Interface",
      long: "The interface to measure. Either this or ip is required.",
    },
    {
      name: "ip",
      type: "string",
      default: "",
      uniqueGroup: "ip",
      short: "Address",
      long: "Without iface, the interface in the network of this address is measured.",
    },
    {
      name: "bridge_ports",
      type: "string",
      default: "detect",
      uniqueGroup: "iface",
      short: "Ports of a bridge",
      long: "The ports that count, separated by spaces. With detect, those that lead to the root bridge.",
    },
    {
      name: "weight_base",
      type: "integer",
      default: "1000",
      short: "Value of 1 Gbit/s",
      long: "The value of the attribute for each Gbit/s.",
    },
    delayParameter("dampen", "5"),
    {
      name: "debug",
      type: "string",
      default: "false",
      short: "Log each measurement",
      long: "If true, the speed is logged each time.",
    },
  ],
  actions: measuringActions({
    state: (call) => `/run/resource-agents/ifspeed-${call.instance}`,
    delay: "dampen",
    problem,
    measure,
    begin: measure,
    end: (call) => deleteAttribute(call, call.parameter("name")),
    timeoutS: 30,
    monitor: { intervalS: 10, depth: 0 },
  }),
});
