/** Error handling for tools that talk to a single daemon. */
import { Errno } from "../../base/errno.ts";
import { exitOfResult, resultText } from "../../base/result-code.ts";
import { resultCodeOf } from "../../client/cib-error.ts";
import { ManagerError } from "../../client/pacemaker.ts";
import { IpcError } from "../../wire/ipc/transport.ts";
import { PlainError } from "../output/tool-output.ts";

/** Returns the result code for an error from a daemon's client; undefined for any other error. */
export function daemonResult(error: unknown): number | undefined {
  if (error instanceof ManagerError) return error.rc;
  if (error instanceof IpcError && error.code === "refused") return Errno.ECONNREFUSED;
  return resultCodeOf(error);
}

/** Waits for a connection. If it fails, throws an error that names the daemon and the reason. */
export async function reach<T>(daemon: string, connection: Promise<T>): Promise<T> {
  try {
    return await connection;
  } catch (error) {
    const rc = daemonResult(error);
    if (rc === undefined) throw error;
    const text = `error: Could not connect to ${daemon}: ${resultText(rc)}`;
    throw new PlainError(text, exitOfResult(rc));
  }
}
