/** ocf:heartbeat:IPaddr: a virtual IP address that moves with the resource. */
import { type AgentParameter, defineAgent } from "../../agent.ts";
import { addressActions } from "./virtual-address.ts";

/** Parameters shared by IPaddr and IPaddr2. */
export const ADDRESS_PARAMETERS: readonly AgentParameter[] = [
  {
    name: "ip",
    type: "string",
    required: true,
    unique: true,
    default: "",
    short: "The address",
    long: "The address to manage: IPv4 in dotted form (192.168.1.1) or IPv6 (2001:db8::1).",
  },
  {
    name: "nic",
    type: "string",
    default: "",
    short: "Network interface",
    long:
      "The interface for the address, for example eth0. Default: the interface that already has an address in the same " +
      "network. eth0:1 means eth0 with the label eth0:1.",
  },
  {
    name: "cidr_netmask",
    type: "string",
    default: "",
    short: "Netmask",
    long:
      "The netmask as a number of bits (24) or in dotted form (255.255.255.0). Default: the netmask that the interface " +
      "already uses in that network.",
  },
  {
    name: "broadcast",
    type: "string",
    default: "",
    short: "Broadcast address",
    long: "The broadcast address; + and - set or clear all bits of the host. Default: derived from the address and the netmask.",
  },
  {
    name: "iflabel",
    type: "string",
    default: "",
    short: "Label of the address",
    long: "A label for the address, appended to the interface name (eth0:LABEL). A label in nic overrides it.",
  },
  {
    name: "lvs_support",
    type: "boolean",
    default: "false",
    short: "Direct routing of LVS",
    long: "If true, start takes an IPv4 address from the loopback interface if it is there, and stop returns it.",
  },
];

export default defineAgent({
  provider: "heartbeat",
  name: "IPaddr",
  version: "1.0",
  short: "A virtual IPv4 or IPv6 address",
  long:
    "Adds an address to a network interface on start and removes it on stop. Announces the address with gratuitous ARP " +
    "(or an IPv6 neighbour advertisement), so that other hosts notice that it has moved.",
  parameters: [
    ...ADDRESS_PARAMETERS,
    {
      name: "ARP_INTERVAL_MS",
      type: "integer",
      default: "500",
      short: "Interval between announcements (ms)",
      long: "Milliseconds between two gratuitous ARP packets.",
    },
    {
      name: "ARP_REPEAT",
      type: "integer",
      default: "5",
      short: "Number of announcements",
      long: "How many gratuitous ARP packets to send. The first is sent immediately, the others in the background.",
    },
    {
      name: "ARP_BACKGROUND",
      type: "boolean",
      default: "yes",
      short: "Announce in the background",
      long: "If false, start waits until all packets are sent.",
    },
    {
      name: "local_start_script",
      type: "string",
      default: "",
      short: "Command after a start",
      long: "A shell command to run when the address has been added.",
    },
    {
      name: "local_stop_script",
      type: "string",
      default: "",
      short: "Command after a stop",
      long: "A shell command to run when the address has been removed.",
    },
  ],
  lacking: { ARP_NETMASK: "ffffffffffff" },
  actions: addressActions({
    announce: (call) => ({
      count: call.number("ARP_REPEAT"),
      intervalMs: call.number("ARP_INTERVAL_MS"),
      isBackground: call.flag("ARP_BACKGROUND"),
    }),
    addOptions: () => [],
  }),
});
