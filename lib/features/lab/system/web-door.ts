/** A port on this machine that leads to a socket on a lab host, since the lab's network cannot be reached from outside. */
import { createConnection, createServer, type Socket } from "node:net";
import { CrmError } from "../../../base/error.ts";
import { Exit } from "../../../base/exit.ts";

/** Passes on what arrives. If one side fails, the other one is closed; that is all there is to do. */
function passOn(from: Socket, to: Socket): void {
  from.on("error", () => undefined);
  from.on("close", () => to.end());
  from.pipe(to);
}

/**
 * Opens the port. Returns a function that closes it.
 * @param socketPath returns where the socket is now @throws CrmError if the port is taken
 */
export async function openWebDoor(port: number, socketPath: () => string): Promise<() => void> {
  const door = createServer((browser) => {
    const host = createConnection(socketPath());
    passOn(browser, host);
    passOn(host, browser);
  });
  const isOpen = await new Promise<boolean>((resolve) => {
    door.once("error", () => resolve(false));
    door.listen(port, "127.0.0.1", () => resolve(true));
  });
  if (isOpen) return () => void door.close();
  throw new CrmError(
    `port ${port} of 127.0.0.1 is in use; choose another with --port`,
    Exit.exists,
  );
}

/** Returns whether somebody listens on a socket. */
export function isAnswering(socketPath: string): Promise<boolean> {
  return new Promise((resolve) => {
    const trial = createConnection(socketPath, () => {
      trial.destroy();
      resolve(true);
    });
    trial.once("error", () => resolve(false));
  });
}
