/**
 * The server's end of a client's channels: over a stream, in shared memory, or over datagrams. With libqb's two kinds, each connection
 * has its own folder in /dev/shm, which belongs to the client.
 */

import { chmodSync, chownSync, mkdtempSync, readdirSync, rmdirSync, unlinkSync } from "node:fs";
import type { FlowLevel } from "../../wire/ipc/flow-control.ts";
import type { PeerCredentials } from "../ffi/socket.ts";

/** "again": the channel is full, try later. "broken": the client has damaged the channel and must be disconnected. */
export type ChannelResult = "written" | "again" | "broken";

export interface ServerChannel {
  /** Takes the next request. */
  take(): Uint8Array | "empty" | "broken";
  respond(message: Uint8Array): ChannelResult;
  sendEvent(message: Uint8Array): ChannelResult;
  setFlow(level: FlowLevel): void;
  close(): void;
}

/** One of libqb's two kinds. */
export interface FileChannel extends ServerChannel {
  /** The three path fields of the setup response. */
  readonly paths: readonly [string, string, string];
  /** True if each event needs a byte on the stream socket. */
  readonly wakesByStream: boolean;
}

/** Owner, group and mode of the files that a client opens. */
export interface ChannelAccess {
  readonly uid: number;
  readonly gid: number;
  readonly mode: number;
}

/** What is needed to create a channel. */
export interface ChannelRequest {
  readonly service: string;
  readonly folder: string;
  readonly maxMessageBytes: number;
  readonly access: ChannelAccess;
}

/** Prefix of the folders of all servers. The server's pid follows, by which folders of dead servers are recognised. */
export const CHANNEL_FOLDER_PREFIX = "qb-";
/** The files that can be in such a folder. Nothing else is ever removed. */
const CHANNEL_FILE = /^qb-(?:control-.*|(?:request|response|event)-.*-(?:header|data))$/;

/**
 * Creates the folder of a connection: PREFIX server-client-descriptor-random. It belongs to us until
 * `handOver`: the owner of a folder in /dev/shm can replace it with a link, and we would create files or
 * change owners wherever the link leads.
 */
export function makeChannelFolder(
  parent: string,
  client: PeerCredentials,
  descriptor: number,
): string {
  const name = `${CHANNEL_FOLDER_PREFIX}${process.pid}-${client.pid}-${descriptor}-`;
  return mkdtempSync(`${parent}/${name}`);
}

/** Gives the finished folder to the client. After that no path in it can be trusted. */
export function handOver(folder: string, access: ChannelAccess): void {
  chmodSync(folder, 0o770);
  if (access.uid !== process.geteuid!() || access.gid !== process.getegid!()) {
    chownSync(folder, access.uid, access.gid);
  }
}

/**
 * Removes a folder with the files we know; if it contains anything else it stays. Never
 * follows links made by the client.
 */
export function removeChannelFolder(folder: string): void {
  try {
    for (const name of readdirSync(folder)) {
      if (CHANNEL_FILE.test(name)) unlinkSync(`${folder}/${name}`);
    }
    rmdirSync(folder);
  } catch {
    // The client has removed or changed it; whatever is left belongs to the client.
  }
}
