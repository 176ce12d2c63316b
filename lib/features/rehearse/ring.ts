/** The ring of a rehearsed cluster: its nodes, and a corosync.conf for the simulator with the same timers, votes and rules for quorum. */
import { CrmError } from "../../base/error.ts";
import { Exit } from "../../base/exit.ts";
import { isIpv4 } from "../../base/ip-address.ts";
import { attr, childrenOf, type XmlElement } from "../../base/xml/node.ts";
import { type CorosyncConfig, problemText, readConfig } from "../../corosync/conf/config.ts";
import type { DeviceConfig } from "../../corosync/conf/device.ts";
import { NEW_CLUSTER_TIMERS } from "../../corosync/conf/new-cluster.ts";
import { printConf } from "../../corosync/conf/print.ts";
import { type ConfNode, entryOf, sectionsOf } from "../../corosync/conf/tree.ts";
import { timersOf } from "../../corosync/settings.ts";
import { sectionOf } from "../../pacemaker/cib/document.ts";
import type { SimulatedNode } from "../../simulator/configuration.ts";

const MOST_NODE_ID = 0x7fffffff;

/** A node of the ring. */
export interface RehearsedNode extends SimulatedNode {
  readonly votes: number;
}

/** Returns the parsed corosync.conf; undefined without one. @throws CrmError if it is invalid */
export function ringConfig(text: string | undefined, file: string): CorosyncConfig | undefined {
  if (text === undefined) return undefined;
  const { config, problems } = readConfig(text, file);
  if (config !== undefined) return config;
  const texts = problems.map((problem) => problemText(file, problem));
  throw new CrmError(texts.join("\n"), Exit.configError);
}

/**
 * Returns the nodes: those of the CIB, with the ids, addresses and votes that corosync.conf gives them. With multicast, corosync.conf
 * lists none, and ids are made of addresses; with the plugin of corosync 1.4, ids in the CIB are names.
 */
export function ringNodes(
  root: XmlElement,
  config: CorosyncConfig | undefined,
): readonly RehearsedNode[] {
  const members = childrenOf(sectionOf(root, "nodes") ?? root, "node")
    .filter((node) => (attr(node, "type") ?? "member") === "member")
    .map((node) => ({ id: attr(node, "id") ?? "", name: attr(node, "uname") ?? "" }));
  const listed = config?.nodes ?? [];
  const byName = ({ id, name }: (typeof members)[number]) =>
    listed.find((one) => one.name === name) ?? listed.find((one) => String(one.nodeId) === id);
  // Without names and ids in corosync.conf, only the sequence is left.
  const isNameless = members.length === listed.length && !members.some(byName);
  const listedAs = (member: (typeof members)[number]) =>
    isNameless ? listed[members.indexOf(member)] : byName(member);
  const unknown = listed.filter((one) => !members.some((member) => listedAs(member) === one));
  const found = [
    ...members.map((member) => ({ ...member, ring: listedAs(member) })),
    ...unknown.map((ring) => ({ id: "", name: ring.name ?? ring.address, ring })),
  ];
  const ids = found.map(({ id, ring }) => ring?.nodeId ?? (/^\d+$/.test(id) ? Number(id) : 0));
  const areUsable =
    new Set(ids).size === ids.length && ids.every((id) => id > 0 && id <= MOST_NODE_ID);
  return found.map(({ name, ring }, at) => ({
    id: areUsable ? (ids[at] ?? 0) : at + 1,
    name,
    address:
      ring && isIpv4(ring.address) ? ring.address : `10.99.${(at + 1) >> 8}.${(at + 1) & 255}`,
    votes: ring?.votes ?? 1,
  }));
}

const entry = (key: string, value: string | number): ConfNode => ({
  kind: "entry",
  line: 0,
  comment: "",
  key,
  value: String(value),
});

const section = (name: string, inside: readonly ConfNode[]): ConfNode => ({
  kind: "section",
  line: 0,
  comment: "",
  endComment: "",
  name,
  children: inside,
});

/** Each of two nodes keeps quorum without the other, even if the other was never there. */
const TWO_NODES = [entry("two_node", 1), entry("wait_for_all", 0)];

/** Returns the entries about quorum. Without a corosync.conf, two nodes get the usual ones. */
function quorumRules(config: CorosyncConfig | undefined, count: number): readonly ConfNode[] {
  if (config === undefined) return count === 2 ? TWO_NODES : [];
  const inside = sectionsOf(config.children, "quorum").flatMap((one) => one.children);
  const rules = inside.filter((one) => one.kind === "entry" && one.key !== "provider");
  return [...rules, ...sectionsOf(inside, "device")];
}

/** Returns the settings of the quorum device, which runs without certificates and heuristics here; undefined if there is none. */
export function quorumDevice(config: CorosyncConfig | undefined): DeviceConfig | undefined {
  const device = config?.quorum?.device;
  return device && { ...device, tls: "off", heuristics: { ...device.heuristics, mode: "off" } };
}

/** Returns a corosync.conf for the simulator. */
export function simulatedConf(
  nodes: readonly RehearsedNode[],
  config: CorosyncConfig | undefined,
): string {
  const totem = sectionsOf(config?.children ?? [], "totem").flatMap((one) => one.children);
  const constant = (key: string) => {
    const found = entryOf(totem, key);
    return found === undefined ? [] : [entry(key, found.value)];
  };
  // Their defaults depend on the form of the file and on the transport, so they are written out.
  const timers = config === undefined ? undefined : timersOf(config);
  const times = timers
    ? { token: timers.tokenMs, token_coefficient: 0, consensus: timers.consensusMs }
    : NEW_CLUSTER_TIMERS;
  return printConf([
    section("totem", [
      entry("version", 2),
      entry("transport", "udpu"),
      ...Object.entries(times).map(([key, ms]) => entry(key, ms)),
      ...[
        "join",
        "merge",
        "downcheck",
        "hold",
        "token_retransmit",
        "token_retransmits_before_loss_const",
      ].flatMap(constant),
    ]),
    section(
      "nodelist",
      nodes.map(({ id, name, address, votes }) =>
        section("node", [
          entry("ring0_addr", address),
          entry("nodeid", id),
          entry("name", name),
          entry("quorum_votes", votes),
        ]),
      ),
    ),
    section("quorum", [
      entry("provider", "corosync_votequorum"),
      ...quorumRules(config, nodes.length),
    ]),
    section("service", [entry("name", "pacemaker"), entry("ver", 0)]),
  ]);
}
