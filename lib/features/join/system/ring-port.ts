/** What a ring's UDP port tells a host that does not have the ring's key. */

import { createSocket, type Socket } from "node:dgram";
import { isIpv6 } from "../../../base/ip-address.ts";
import { errorOfPort } from "../../../runtime/knock.ts";

export interface RingPort {
  readonly address: string;
  readonly port: number;
}

const KNOCKING_MS = 4000;

const socketFor = (address: string): Socket => createSocket(isIpv6(address) ? "udp6" : "udp4");

/**
 * Returns the address of a host that keeps sending to this host's port; undefined if there is none, or the port is in use.
 * @param withinMs longer than the pause between two pings
 */
export function senderTo(
  { address, port }: RingPort,
  withinMs: number,
): Promise<string | undefined> {
  return new Promise((resolve) => {
    const [socket, senders] = [socketFor(address), new Set<string>()];
    const end = (sender?: string): void => {
      clearTimeout(timer);
      socket.removeAllListeners("message").close();
      resolve(sender);
    };
    const timer = setTimeout(end, withinMs);
    socket.once("error", () => end());
    socket.on("message", (_, { address: sender }) => {
      if (senders.has(sender)) return end(sender);
      // One datagram can be anybody's. The next one gets its own time.
      if (senders.size === 0) timer.refresh();
      senders.add(sender);
    });
    socket.bind(port, address);
  });
}

/** Returns whether datagrams to a port get no error: a program has it open, or they do not arrive. */
export async function takesDatagrams(port: RingPort): Promise<boolean> {
  return (await errorOfPort(port, KNOCKING_MS)) === undefined;
}
