/** Decides how the ring's packets travel, also for files of corosync 1 and 2, which know no knet. */
import { valuesOf } from "./entry.ts";
import { hasNodelist, listedNodes, type NodeConfig } from "./nodes.ts";
import { totemEntries } from "./schema.ts";
import { merged, sections } from "./sections.ts";
import { type ConfNode, entryOf } from "./tree.ts";

export type TransportName = "udp" | "udpu" | "knet";

/** Returns the transport that the file asks for. Before corosync 3, the default was multicast, which needs neither a nodelist nor ids. */
export function askedTransport(children: readonly ConfNode[]): TransportName {
  const totem = merged(children, "totem");
  const { transport } = valuesOf({ transport: totemEntries.transport }, totem);
  if (transport !== undefined) return transport;
  if (!hasNodelist(children)) return "udp";
  const hasNetwork = sections(totem, "interface").some((one) =>
    entryOf(one.children, "bindnetaddr"),
  );
  const hasIds = listedNodes(children).some(({ nodeId }) => nodeId !== undefined);
  return hasNetwork && !hasIds ? "udp" : "knet";
}

function hasSecondRing(nodes: readonly NodeConfig[]): boolean {
  return nodes.length > 0 && nodes.every(({ links }) => links[1] !== undefined);
}

/** Returns `rrp_mode` if the file has redundant rings that can be links of knet: every node has an address on both. */
export function redundancyOf(children: readonly ConfNode[]): "active" | "passive" | undefined {
  const mode = entryOf(merged(children, "totem"), "rrp_mode")?.value;
  if ((mode !== "active" && mode !== "passive") || askedTransport(children) === "knet")
    return undefined;
  return hasSecondRing(listedNodes(children)) ? mode : undefined;
}

/** Returns the transport in use. */
export function transportOf(children: readonly ConfNode[]): TransportName {
  return redundancyOf(children) === undefined ? askedTransport(children) : "knet";
}

/**
 * Returns whether this can only be a file of corosync 1 or 2. corosync 3 does not start without a nodelist, without node ids unless the
 * file names udp or udpu, or with two rings on those transports. It ignores all other old entries, so they prove nothing.
 */
export function isBeforeCorosync3(children: readonly ConfNode[]): boolean {
  if (!hasNodelist(children) || redundancyOf(children) !== undefined) return true;
  const isNamed = entryOf(merged(children, "totem"), "transport") !== undefined;
  return !isNamed && askedTransport(children) === "udp";
}

/** Returns what a file with a second ring lacks, as lines to write. */
export function secondRingAdvice(children: readonly ConfNode[]): string {
  const nodes = listedNodes(children);
  if (hasSecondRing(nodes)) {
    return "add this line to the totem section:\n    rrp_mode: passive";
  }
  const addresses = nodes.length > 0 ? nodes.map(({ links }) => links) : [[], []];
  const lines = addresses.flatMap((links, at) => [
    "    node {",
    `        nodeid: ${nodes[at]?.nodeId ?? at + 1}`,
    `        name: ${nodes[at]?.name ?? `HOST${at + 1}`}`,
    ...[0, 1].map(
      (ring) => `        ring${ring}_addr: ${links[ring] ?? `ADDRESS_ON_RING_${ring}`}`,
    ),
    "    }",
  ]);
  const mode = entryOf(merged(children, "totem"), "rrp_mode")?.value ?? "none";
  const text = `it needs ${mode === "none" ? "rrp_mode: passive, and " : ""}both addresses of every node:`;
  return [text, "nodelist {", ...lines, "}"].join("\n");
}
