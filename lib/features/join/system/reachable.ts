/** Whether a program listens at a TCP port. */
import { connect } from "node:net";

/** Returns whether a host is up: it accepts a connection at this port, or refuses it. */
export async function isHostUp(host: string, port: number, limitMs: number): Promise<boolean> {
  return (await whyUnreachable(host, port, limitMs))?.includes("ECONNREFUSED") ?? true;
}

/** Returns why no connection can be made within this time; undefined if one can. */
export function whyUnreachable(
  host: string,
  port: number,
  limitMs: number,
): Promise<string | undefined> {
  return new Promise((resolve) => {
    const socket = connect({ host, port, timeout: limitMs });
    const end = (text?: string) => {
      socket.destroy();
      resolve(text);
    };
    socket.once("connect", () => end());
    socket.once("timeout", () => end("it does not answer"));
    socket.once("error", ({ message }) => end(message));
  });
}
