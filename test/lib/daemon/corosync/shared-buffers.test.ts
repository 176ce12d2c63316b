/** Which files the daemon takes as buffers. test/libraries has the calls of the real library. */
import { afterEach, expect, test } from "bun:test";
import { existsSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { open } from "node:fs/promises";
import { SharedBuffers } from "../../../../lib/daemon/corosync/shared-buffers.ts";
import { FieldWriter } from "../../../../lib/wire/fields.ts";
import {
  type CpgRequest,
  decodeCpgRequest,
  encodeCpgRequest,
} from "../../../../lib/wire/ipc/services-cpg.ts";

const PATH = `/dev/shm/corosync_zerocopy-${process.pid.toString(36).padStart(6, "0")}`;
const OTHER = `/dev/shm/other-${process.pid}`;
const UID = process.getuid!();
const CONTENT = new FieldWriter(60).u32(48, 4).text(56, "data", 4).bytes;

afterEach(() => {
  for (const path of [PATH, OTHER]) rmSync(path, { force: true });
});

/** Returns a function that passes a request of a new client, and returns what the core gets. */
function connect(buffers: SharedBuffers, client: number, uid = UID) {
  buffers.pass({ kind: "client-connected", service: "cpg", client, uid, gid: 0, pid: 1 });
  return (request: CpgRequest) => {
    const event = buffers.pass({
      kind: "client-request",
      client,
      message: encodeCpgRequest(request),
    });
    return event.kind === "client-request" ? decodeCpgRequest(event.message) : undefined;
  };
}

test("only the client that has allocated a buffer sends from it, and only until it is freed", async () => {
  const buffers = new SharedBuffers();
  const [owner, stranger] = [connect(buffers, 1), connect(buffers, 2)];
  writeFileSync(PATH, CONTENT);
  await using file = await open(PATH);
  owner({ op: "allocate-buffer", path: PATH });
  expect(existsSync(PATH)).toBe(false);
  const buffer = (await file.readFile()).readBigUInt64LE(8);
  const send = { op: "multicast-buffer", buffer, data: new Uint8Array() } as const;
  expect(owner(send)).toEqual({ ...send, data: CONTENT.slice(56) });
  expect(stranger(send)).toBeUndefined();
  owner({ op: "free-buffer", buffer });
  expect(owner(send)).toBeUndefined();
});

test("a file with another name, of another user or behind a link is left as it is", () => {
  const buffers = new SharedBuffers();
  writeFileSync(OTHER, CONTENT);
  symlinkSync(OTHER, PATH);
  for (const path of [OTHER, PATH]) connect(buffers, 1)({ op: "allocate-buffer", path });
  rmSync(PATH);
  writeFileSync(PATH, CONTENT);
  connect(buffers, 2, UID + 1)({ op: "allocate-buffer", path: PATH });
  for (const path of [OTHER, PATH]) expect(new Uint8Array(readFileSync(path))).toEqual(CONTENT);
});
