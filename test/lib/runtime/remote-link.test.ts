/** Links to remote nodes: TLS with the system's GnuTLS on loopback. */
import { afterAll, expect } from "bun:test";
import { connect, createServer, type Server, type Socket } from "node:net";
import {
  acceptMember,
  connectRemote,
  type LinkFailure,
  type LinkOwner,
  type RemoteLink,
} from "../../../lib/runtime/remote-link.ts";
import { tlsTest } from "../support/tls-test.ts";

const servers: Server[] = [];
afterAll(() => {
  for (const server of servers) server.close();
});

const key = new Uint8Array(4096).fill(7);
const otherKey = new Uint8Array(4096).fill(8);

/** What happened to one end, in sequence. */
class Witness implements LinkOwner {
  readonly seen: string[] = [];
  private wake: () => void = () => {};
  onOpen = () => this.note("open");
  onMessage = (text: string) => this.note(text);
  onEnd = (failure: LinkFailure) => this.note(failure);

  private note(text: string): void {
    this.seen.push(text);
    this.wake();
  }

  /** Waits for this event. */
  async until(text: string): Promise<void> {
    while (!this.seen.includes(text)) {
      await new Promise<void>((resolve) => {
        this.wake = resolve;
      });
    }
  }
}

async function listen(accept: (socket: Socket) => void): Promise<number> {
  const server = createServer(accept);
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const address = server.address();
  return typeof address === "object" && address !== null ? address.port : 0;
}

/** Connects two ends with these keys. */
async function pair(clientKey: Uint8Array, serverKey: Uint8Array) {
  const client = new Witness();
  const server = new Witness();
  let remote: RemoteLink | undefined;
  const port = await listen((socket) => {
    remote = acceptMember(socket, { proof: serverKey }, server);
  });
  const target = { host: "127.0.0.1", port, credentials: { proof: clientKey }, timeoutMs: 5000 };
  const link = connectRemote(target, client);
  return { client, server, link, remote: () => remote };
}

tlsTest("messages of any size arrive complete and in sequence, in both directions", async () => {
  const { client, server, link, remote } = await pair(key, key);
  await Promise.all([client.until("open"), server.until("open")]);
  const texts = ["<a/>", `<b>${"x".repeat(300_000)}</b>`, "<c/>"];
  for (const text of texts) link.send(text);
  remote()?.send("<answer/>");
  await Promise.all([server.until("<c/>"), client.until("<answer/>")]);
  expect(server.seen).toEqual(["open", ...texts]);
  link.close();
  await server.until("closed");
  expect(client.seen).toEqual(["open", "<answer/>"]);
});

tlsTest("with different keys, both ends learn that this is the reason", async () => {
  const { client, server } = await pair(key, otherKey);
  await Promise.all([client.until("wrong-key"), server.until("wrong-key")]);
  expect([client.seen, server.seen]).toEqual([["wrong-key"], ["wrong-key"]]);
});

tlsTest("a host on which nothing listens refuses", async () => {
  const port = await listen(() => {});
  await new Promise((resolve) => servers.pop()?.close(resolve));
  const client = new Witness();
  connectRemote({ host: "127.0.0.1", port, credentials: { proof: key }, timeoutMs: 5000 }, client);
  await client.until("refused");
});

tlsTest("whoever is silent or speaks another language gets no further", async () => {
  const silent = new Witness();
  const port = await listen(() => {});
  connectRemote({ host: "127.0.0.1", port, credentials: { proof: key }, timeoutMs: 50 }, silent);
  await silent.until("unreachable");

  const server = new Witness();
  const open = await listen((socket) => {
    acceptMember(socket, { proof: key }, server);
  });
  connect(open, "127.0.0.1").end("GET / HTTP/1.1\r\n\r\n");
  await server.until("invalid");
  expect(server.seen).toEqual(["invalid"]);
});
