/** Chooses how to connect to a service on this machine: over a stream to our own daemons, otherwise in libqb's way. */
import type { IpcTransport } from "../../wire/ipc/transport.ts";
import type { IpcWaiting } from "./connect.ts";

/** Returns the transport. Its code is only loaded when it is needed: many tools just read a file, and finish sooner without it. */
export function localTransport(waiting: IpcWaiting): IpcTransport {
  return {
    async connect(service, wanted) {
      const { connectOwnService } = await import("./stream-client.ts");
      const own = await connectOwnService(service, waiting, wanted?.maxMessageBytes);
      if (own !== undefined) return own;
      const { ipcTransport } = await import("./client.ts");
      return await ipcTransport({ waiting }).connect(service, wanted);
    },
  };
}
