/** Our own tools' connections to our own servers, over real sockets. */

import { afterEach, expect, test } from "bun:test";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { limits } from "../../../../lib/base/limits.ts";
import {
  closeFd,
  connectStream,
  listenStream,
  sendSome,
} from "../../../../lib/runtime/ffi/socket.ts";
import { ipcTransport } from "../../../../lib/runtime/ipc/client.ts";
import type { IpcWaiting } from "../../../../lib/runtime/ipc/connect.ts";
import { adoptListener } from "../../../../lib/runtime/ipc/listener.ts";
import {
  type IpcServer,
  type IpcServerOptions,
  serveIpc,
} from "../../../../lib/runtime/ipc/server.ts";
import { connectOwnService } from "../../../../lib/runtime/ipc/stream-client.ts";
import { newRequest, newResponse } from "../../../../lib/wire/ipc/header.ts";
import { encodeSocketAddress } from "../../../../lib/wire/ipc/setup.ts";
import {
  encodeAdmission,
  encodeStreamFrame,
  FrameKind,
  streamName,
} from "../../../../lib/wire/ipc/stream.ts";
import type { IpcConnection, IpcError } from "../../../../lib/wire/ipc/transport.ts";
import { isNotRoot, isUserMissing } from "../../../missing.ts";

const SERVICE = `quorate-stream-${process.pid}`;
/** Request ids: sends five events first, gets no answer, is answered before the server disconnects the client. */
const EVENTS = 9;
const SILENT = 8;
const LAST = 7;

let server: IpcServer | undefined;
let dropped: string[] = [];
let seen: string[] = [];

/** Starts a server in this process that answers with the request's own bytes after a response header. */
function serve(options: Partial<IpcServerOptions> = {}): void {
  dropped = [];
  seen = [];
  server = serveIpc({
    services: [SERVICE],
    log: (text) => dropped.push(text),
    onEvent: (event) => {
      seen.push(event.kind);
      if (event.kind !== "client-request") return;
      const { client, message } = event;
      const id = message[0]!;
      if (id === SILENT) return;
      const { bytes } = newResponse(id, 24 + message.length, 0);
      bytes.set(message, 24);
      for (let i = 0; id === EVENTS && i < 5; i++) {
        server!.perform({ kind: "send-event", client, message: newResponse(i, 24, 0).bytes });
      }
      server!.perform({ kind: "respond", client, message: bytes });
      if (id === LAST) server!.perform({ kind: "drop-client", client });
    },
    ...options,
  });
}

afterEach(() => {
  server?.close();
  server = undefined;
});

const LARGEST = 3_000_000;

async function connect(waiting: IpcWaiting = "polling"): Promise<IpcConnection> {
  const connection = await connectOwnService(SERVICE, waiting, LARGEST);
  if (connection === undefined) throw new Error("nobody serves it");
  return connection;
}

async function until(condition: () => boolean): Promise<void> {
  const deadline = performance.now() + 4000;
  while (!condition() && performance.now() < deadline) await Bun.sleep(2);
  expect(condition()).toBe(true);
}

async function codeOf(action: Promise<unknown>): Promise<string> {
  return await action.then(
    () => "none",
    (error: IpcError) => error.code,
  );
}

test("batched messages keep their order with requests, and the last batch is sent at the end", async () => {
  const sizes: number[] = [];
  serve({
    onEvent: (event) => {
      if (event.kind === "client-request") sizes.push(event.message.length);
    },
  });
  const client = await connect();
  const of = (size: number) => newRequest(SILENT, size).bytes;
  // The socket takes only a part of the large one at first.
  const sent = [client.sendBatched!(of(16)), client.send(of(LARGEST)), client.send(of(17))];
  await Promise.all(sent);
  await until(() => sizes.length === 3);
  await client.sendBatched!(of(18));
  await client.sendBatched!(of(19));
  client.close();
  await until(() => sizes.length === 5);
  expect(sizes).toEqual([16, LARGEST, 17, 18, 19]);
});

test.each(["blocking", "polling"] as const)(
  "%s: requests, responses and events arrive complete and in order",
  async (waiting) => {
    serve();
    const client = await connect(waiting);
    expect(client.server.pid).toBe(process.pid);
    const events: number[] = [];
    client.onEvent = (message) => events.push(message[0]!);
    for (const size of [16, 17, 5000, 70_000, LARGEST]) {
      const { bytes } = newRequest(1, size);
      bytes.fill(size & 0xff, 16);
      expect(Buffer.compare((await client.request(bytes)).subarray(24), bytes)).toBe(0);
    }
    const answers = await Promise.all(
      [3, 4, 5].map((id) => client.request(newRequest(id, 16).bytes)),
    );
    expect(answers.map((answer) => answer[0]!)).toEqual([3, 4, 5]);
    await client.request(newRequest(EVENTS, 16).bytes);
    // These arrive while the client is not waiting for an answer.
    server!.perform({ kind: "send-event", client: 1, message: newResponse(6, 24, 0).bytes });
    await until(() => events.length === 6);
    expect(events).toEqual([0, 1, 2, 3, 4, 6]);
    client.close();
    await until(() => server!.clients === 0);
    expect([seen.at(0), seen.at(-1)]).toEqual(["client-connected", "client-gone"]);
  },
);

test("an answer that is sent just before the end arrives; then the client notices the end", async () => {
  serve();
  const client = await connect();
  let closed = 0;
  client.onClose = () => closed++;
  expect((await client.request(newRequest(LAST, 16).bytes))[0]).toBe(LAST);
  await until(() => closed === 1);
  expect(await codeOf(client.request(newRequest(1, 16).bytes))).toBe("closed");
});

test("no server, no permission and a server that is not ready are different", async () => {
  expect(await connectOwnService(SERVICE, "polling")).toBeUndefined();
  let decision = -13;
  serve({ authorize: () => Promise.resolve(decision) });
  expect(await codeOf(connect())).toBe("denied");
  decision = -11;
  setTimeout(() => {
    decision = 0;
  }, 120);
  (await connect()).close();
  expect(dropped.length).toBeGreaterThan(1);
});

const NOBODY = 65534;
const SQUATTER = `
  const { listenStream } = await import("${import.meta.dir}/../../../../lib/runtime/ffi/socket.ts");
  const { encodeSocketAddress } = await import("${import.meta.dir}/../../../../lib/wire/ipc/setup.ts");
  listenStream(encodeSocketAddress("${streamName(SERVICE)}", "abstract"), 5);
  console.log("ready");
  setInterval(() => {}, 1000);`;

const cannotChangeUser =
  isNotRoot("a server of another user") || isUserMissing("nobody", "a server of another user");
test.skipIf(cannotChangeUser)("a server of another user does not count", async () => {
  const ids = { uid: NOBODY, gid: NOBODY };
  const squatter = spawn(process.execPath, ["-e", SQUATTER], { ...ids, cwd: "/", env: {} });
  try {
    const [line] = await once(squatter.stdout, "data");
    expect(String(line)).toBe("ready\n");
    expect(await connectOwnService(SERVICE, "polling")).toBeUndefined();
    // It keeps nobody from starting a server either, whose tools then use libqb's channels.
    serve();
    expect(dropped).toEqual([`${SERVICE}: cannot serve streams: EADDRINUSE`]);
    expect(await connectOwnService(SERVICE, "polling")).toBeUndefined();
    const client = await ipcTransport({ waiting: "polling" }).connect(SERVICE);
    await client.request(newRequest(1, 16).bytes);
    client.close();
  } finally {
    squatter.kill();
    await once(squatter, "exit");
  }
});

test("flow control holds requests back until it is lifted", async () => {
  serve();
  const client = await connect();
  server!.perform({ kind: "flow-control", service: SERVICE, level: 1 });
  let isAnswered = false;
  const answer = client.request(newRequest(1, 16).bytes).then(() => {
    isAnswered = true;
  });
  await Bun.sleep(50);
  expect(isAnswered).toBe(false);
  server!.perform({ kind: "flow-control", service: SERVICE, level: 0 });
  await answer;
  client.close();
});

test.each(["blocking", "polling"] as const)(
  "%s: a request without an answer ends in time, and with it the connection",
  async (waiting) => {
    serve();
    const client = await connect(waiting);
    expect(await codeOf(client.request(newRequest(SILENT, 16).bytes, 60))).toBe("timeout");
    expect(await codeOf(client.request(newRequest(1, 16).bytes))).toBe("closed");
  },
);

test("a frame of a kind that a client does not know is no event, and ends the connection", async () => {
  const fd = listenStream(encodeSocketAddress(streamName(SERVICE), "abstract")!, 1);
  const newer = adoptListener(fd, {
    open: (socket) => void socket.write(encodeAdmission(0)),
    data: (socket) => void socket.write(encodeStreamFrame(4, new Uint8Array(24))),
  });
  try {
    const client = await connect();
    const events: Uint8Array[] = [];
    client.onEvent = (event) => events.push(event);
    expect(await codeOf(client.request(newRequest(1, 16).bytes))).toBe("closed");
    expect(events).toEqual([]);
  } finally {
    newer.stop(true);
  }
});

/** What a hostile client sends; each is disconnected, and the server goes on. */
const hostile: readonly (readonly [string, Uint8Array])[] = [
  ["a response", encodeStreamFrame(FrameKind.response, newRequest(1, 16).bytes)],
  ["a message that is too short", encodeStreamFrame(FrameKind.request, new Uint8Array(3))],
  [
    "a length beyond the limit",
    new Uint8Array(new Int32Array([1, limits.ipcMessageBytes + 1]).buffer),
  ],
  ["an admission", new Uint8Array(8)],
  ["libqb's setup request", new Uint8Array(new Int32Array([-1, 0, 24, 0, 4096, 0]).buffer)],
];
for (const [what, bytes] of hostile) {
  test(`${what} ends the connection, and the server goes on`, async () => {
    serve();
    const fd = connectStream(encodeSocketAddress(streamName(SERVICE), "abstract")!);
    await until(() => server!.clients === 1);
    sendSome(fd, bytes);
    await until(() => server!.clients === 0);
    closeFd(fd);
    expect(dropped.length).toBe(1);
    const client = await connect();
    await client.request(newRequest(1, 16).bytes);
    client.close();
  });
}

test("what a client sends without reading answers stays in its socket", async () => {
  serve();
  const fd = connectStream(encodeSocketAddress(streamName(SERVICE), "abstract")!);
  await until(() => server!.clients === 1);
  server!.perform({ kind: "flow-control", service: SERVICE, level: 1 });
  const frame = encodeStreamFrame(FrameKind.request, newRequest(1, 100_000).bytes);
  let sent = 0;
  for (let turn = 0; turn < 300; turn++) {
    const { length } = frame;
    sent += sendSome(fd, frame.subarray(sent % length));
    await Bun.sleep(0);
  }
  // The server's buffer, the socket's, and one piece in between.
  expect(sent).toBeLessThan(8 * 1024 * 1024);
  closeFd(fd);
  await until(() => server!.clients === 0);
});
