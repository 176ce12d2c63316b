/** ocf:heartbeat:IPaddr2: like IPaddr, with additional parameters of Linux's `ip`. */
import { defineAgent } from "../../agent.ts";
import { ADDRESS_PARAMETERS } from "./IPaddr.ts";
import { addressActions } from "./virtual-address.ts";

export default defineAgent({
  provider: "heartbeat",
  name: "IPaddr2",
  version: "1.0",
  short: "A virtual IPv4 or IPv6 address (Linux)",
  long:
    "Adds an address to a network interface on start and removes it on stop. Announces the address with gratuitous ARP " +
    "(or an IPv6 neighbour advertisement), so that other hosts notice that it has moved.",
  parameters: [
    ...ADDRESS_PARAMETERS,
    {
      name: "arp_interval",
      type: "integer",
      default: "200",
      short: "Interval between announcements (ms)",
      long: "Milliseconds between two announcements.",
    },
    {
      name: "arp_count",
      type: "integer",
      default: "5",
      short: "Number of announcements",
      long: "How many announcements to send. The first is sent immediately, the others in the background.",
    },
    {
      name: "arp_count_refresh",
      type: "integer",
      default: "0",
      short: "Announcements at each monitor",
      long: "How many announcements of an IPv4 address each recurring monitor sends.",
    },
    {
      name: "arp_bg",
      type: "boolean",
      default: "true",
      short: "Announce in the background",
      long: "If false, an action waits until all its announcements are sent.",
    },
    {
      name: "run_arping",
      type: "boolean",
      default: "false",
      short: "Check for duplicates (IPv4)",
      long: "If true, start fails when another host answers for the address. Needs arping of iputils.",
    },
    {
      name: "nodad",
      type: "boolean",
      default: "true",
      short: "No check for duplicates (IPv6)",
      long: "If false, start waits for duplicate address detection, and fails when another host has the address. The kernel skips the detection if the sysctl accept_dad is 0.",
    },
    {
      name: "unique_clone_address",
      type: "boolean",
      default: "false",
      short: "An address for each instance",
      long: "If true, the number of the instance is added to the address. Needs a clone with globally-unique=true.",
    },
    {
      name: "flush_routes",
      type: "boolean",
      default: "false",
      short: "Flush routes on stop",
      long: "If true, stop flushes the routing cache, so that local programs no longer reach the address on this host.",
    },
    {
      name: "lvs_ipv6_addrlabel",
      type: "boolean",
      default: "false",
      short: "Direct routing of LVS (IPv6)",
      long: "If true, the address gets a label in the policy table, so that this host does not choose it as a source.",
    },
    {
      name: "lvs_ipv6_addrlabel_value",
      type: "integer",
      default: "99",
      short: "Label for LVS",
      long: "The label for lvs_ipv6_addrlabel: one that `ip addrlabel list` does not show yet.",
    },
    {
      name: "preferred_lft",
      type: "string",
      default: "forever",
      short: "Preferred lifetime",
      long: "The preferred lifetime of an IPv6 address in seconds, or forever. With 0 it is not used as a source address.",
    },
    {
      name: "noprefixroute",
      type: "boolean",
      default: "false",
      short: "No network route",
      long: "If true, adding the address does not create a route to its network.",
    },
  ],
  lacking: {
    arp_sender: "send_arp",
    send_arp_opts: "",
    clusterip_hash: "sourceip-sourceport",
    mac: "",
    network_namespace: "",
    proto: "",
  },
  indispensable: ["network_namespace"],
  actions: addressActions({
    announce: (call) => ({
      count: call.number("arp_count"),
      intervalMs: call.number("arp_interval"),
      isBackground: call.flag("arp_bg"),
    }),
    addOptions: (call) => [
      ...(call.isSet("preferred_lft") && call.parameter("ip").includes(":")
        ? ["preferred_lft", call.parameter("preferred_lft")]
        : []),
      ...(call.flag("noprefixroute") ? ["noprefixroute"] : []),
    ],
  }),
});
