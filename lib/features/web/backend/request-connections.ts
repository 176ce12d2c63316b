/**
 * Connections that end with the request that opened them. Tools leave theirs open, because their process ends soon, but the backend's
 * does not.
 */
import type { Session } from "../../../cli/tool.ts";
import type { IpcConnection } from "../../../wire/ipc/transport.ts";

/** Returns what `work` returns, and closes everything that it has opened with its session. */
export async function withConnections<T>(
  session: Session,
  work: (session: Session) => Promise<T>,
): Promise<T> {
  const opened: IpcConnection[] = [];
  const connect: Session["ipc"]["connect"] = async (service, options) => {
    const connection = await session.ipc.connect(service, options);
    opened.push(connection);
    return connection;
  };
  try {
    return await work({ ...session, ipc: { connect } });
  } finally {
    for (const connection of opened) connection.close();
  }
}
