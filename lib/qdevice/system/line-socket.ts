/** UNIX sockets on which a daemon answers one line of a tool with a text, and then closes the connection. */
import { chmodSync } from "node:fs";
import { createConnection, createServer, type Socket } from "node:net";
import { dirname } from "node:path";
import { makeFolder, removeFile } from "../../runtime/disk.ts";

/** Tools that are connected at the same time; more have to wait. */
const MAX_TOOLS = 10;
/** Time for a tool to send its line and read the answer. */
const TOOL_MS = 10_000;

export interface LineServer {
  close(): void;
}

/**
 * Answers each line with the text that `answer` returns. Only the daemon's own user and root can connect. Rejects if the socket
 * cannot be created.
 */
export async function serveLines(
  path: string,
  maxBytes: number,
  answer: (line: string) => string,
): Promise<LineServer> {
  makeFolder(dirname(path));
  removeFile(path);
  const server = createServer((socket) => {
    let line = "";
    socket.setTimeout(TOOL_MS, () => socket.destroy());
    socket.on("error", () => socket.destroy());
    socket.on("data", (bytes) => {
      line += bytes.toString();
      const end = line.indexOf("\n");
      if (end >= 0) socket.end(answer(line.slice(0, end)));
      else if (line.length > maxBytes) socket.destroy();
    });
  });
  server.maxConnections = MAX_TOOLS;
  await new Promise<void>((resolve, reject) => {
    server.once("error", reject);
    server.listen(path, resolve);
  });
  chmodSync(path, 0o600);
  return {
    close: () => {
      server.close();
      removeFile(path);
    },
  };
}

/** Sends a line and returns the whole answer. Rejects if nobody listens. */
export function askLine(path: string, line: string): Promise<string> {
  return new Promise((resolve, reject) => {
    const socket: Socket = createConnection({ path });
    const parts: Uint8Array[] = [];
    socket.setTimeout(TOOL_MS, () => socket.destroy(new Error("no answer")));
    socket.on("connect", () => socket.write(line));
    socket.on("data", (bytes: Uint8Array) => parts.push(bytes));
    socket.on("error", reject);
    socket.on("end", () => resolve(Buffer.concat(parts).toString()));
  });
}
