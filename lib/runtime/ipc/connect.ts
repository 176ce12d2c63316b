/** What all kinds of connections to local services do alike: their errors, waiting for a server that is not ready, Bun's event loop. */
import { Errno } from "../../base/errno.ts";
import { hasName } from "../../base/table.ts";
import { IpcError } from "../../wire/ipc/transport.ts";
import { services } from "../../wire/service.ts";
import { SystemError } from "../ffi/libc.ts";
import { closeFd } from "../ffi/socket.ts";

/** How to wait for answers: a tool can block its thread, a daemon never does. */
export type IpcWaiting = "blocking" | "polling";

export const FORCE_FILE_SOCKETS = "/etc/libqb/force-filesystem-sockets";
const SETUP_ATTEMPTS = 10;
const SETUP_RETRY_MS = 100;

/** Returns how long to wait for an answer. A daemon waits as long as its peer is alive, as a peer that hangs may recover. */
export function answerTimeoutMs(waiting: IpcWaiting): number {
  return waiting === "blocking" ? 30_000 : 2 ** 31 - 1;
}

export function serviceError(service: string, code: IpcError["code"], text: string): IpcError {
  return new IpcError(code, `IPC service ${service} ${text}`);
}

/** Returns the error for a service without a server, which names the missing daemon. */
export function missingServer(service: string): IpcError {
  const daemon = hasName(services, service) ? "corosync" : "pacemakerd";
  const text = `${daemon} is not running on this host (there is no IPC service ${service})`;
  return new IpcError("refused", text);
}

/** Returns the error for a failed connect. */
export function connectError(service: string, error: unknown): IpcError {
  const isFull = error instanceof SystemError && error.errno === Errno.EAGAIN;
  return isFull ? serviceError(service, "again", "has a full backlog") : missingServer(service);
}

/** Returns the error for a server's refusal. @param error a negative errno. */
export function refusalError(service: string, error: number): IpcError {
  if (error === -Errno.EAGAIN) return serviceError(service, "again", "is not ready yet");
  if (error === -Errno.EACCES || error === -Errno.EPERM) {
    const text = "refuses this user: use root or a member of group haclient";
    return serviceError(service, "denied", text);
  }
  if (error === -Errno.EREMOTEIO) {
    const text = "cannot be reached: no cluster is connected to this remote node";
    return serviceError(service, "refused", text);
  }
  return serviceError(service, "refused", `refused the connection: errno ${-error}`);
}

/** Calls `connect` again while the server is not ready, for a second. */
export async function whileBusy<Result>(connect: () => Promise<Result>): Promise<Result> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await connect();
    } catch (error) {
      const isBusy = error instanceof IpcError && error.code === "again";
      if (!isBusy || attempt === SETUP_ATTEMPTS) throw error;
      await Bun.sleep(SETUP_RETRY_MS);
    }
  }
}

export interface StreamSocket {
  terminate(): void;
}

/**
 * Passes a connected socket to Bun, which owns the file descriptor afterwards. (`fd` is
 * missing in the types of Bun.connect.)
 */
export async function adoptStream(
  fd: number,
  handlers: { data(data: Uint8Array): void; close(): void },
): Promise<StreamSocket> {
  const connect = Bun.connect as unknown as (options: {
    fd: number;
    socket: {
      data(socket: unknown, data: Uint8Array): void;
      close(): void;
      error(): void;
    };
  }) => Promise<StreamSocket>;
  try {
    return await connect({
      fd,
      socket: {
        data: (_socket, data) => handlers.data(data),
        close: handlers.close,
        error: handlers.close,
      },
    });
  } catch (error) {
    closeFd(fd);
    throw error;
  }
}
