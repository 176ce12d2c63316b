/** Names the ports of the ring, for messages about a firewall. */
import { listText } from "../../base/list-text.ts";
import type { CorosyncConfig } from "./config.ts";

/** Returns "UDP port 5405", or "UDP ports 5405 and 5406" for two links. Without `link`, it names those of all links in use. */
export function ringPortsText({ totem, nodes }: CorosyncConfig, link?: number): string {
  const isUsed = (number: number): boolean =>
    totem.transport === "knet"
      ? nodes.some(({ links }) => links[number] !== undefined)
      : number === 0;
  const wanted = totem.interfaces.filter((one) =>
    link === undefined ? isUsed(one.link) : one.link === link,
  );
  const ports = [...new Set(wanted.map(({ mcastport }) => String(mcastport)))];
  return `UDP ${ports.length === 1 ? "port" : "ports"} ${listText(ports)}`;
}
