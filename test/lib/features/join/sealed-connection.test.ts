/** The connection of an invitation, between two sockets in memory. */
import { expect } from "bun:test";
import { EventEmitter } from "node:events";
import { SealedConnection } from "../../../../lib/features/join/system/sealed-connection.ts";
import { TlsChannel } from "../../../../lib/runtime/tls-channel.ts";
import { tlsTest } from "../../support/tls-test.ts";

/** Returns both ends after the handshake, and what the called one says about it. */
async function pair(secret: number) {
  const sockets = [new EventEmitter(), new EventEmitter()];
  const opened = sockets.map(() => Promise.withResolvers());
  const end = () =>
    queueMicrotask(() => {
      for (const one of sockets) one.emit("close");
    });
  const [caller, called] = sockets.map((socket, at) => {
    const write = (data: Uint8Array) => queueMicrotask(() => sockets[1 - at].emit("data", data));
    const channel = new TlsChannel(
      new Uint8Array(10).fill(at || secret),
      at ? "called" : "caller",
      100,
    );
    return new SealedConnection(
      Object.assign(socket, { write, end, destroySoon: end }),
      channel,
      opened[at].resolve,
    );
  });
  caller.flush();
  const [, error] = await Promise.all(opened.map(({ promise }) => promise));
  return { caller, called, error };
}

tlsTest("a message proves the caller, and all arrive in order before the end does", async () => {
  const { caller, called, error } = await pair(1);
  expect([error, called.isProven]).toEqual([undefined, false]);
  for (const byte of [1, 2, 3]) caller.send(Uint8Array.of(byte));
  caller.close();
  for (const byte of [1, 2, 3]) expect([...(await called.receive(60_000))]).toEqual([byte]);
  expect(called.isProven).toBe(true);
  await expect(called.receive(60_000)).rejects.toMatchObject({ reason: "closed" });
});

tlsTest.each([
  [1, "timeout"],
  [2, "wrong-secret"],
])("a silent caller with the secret %i ends with %s", async (secret, reason) => {
  const { called } = await pair(secret);
  await expect(called.receive(0)).rejects.toMatchObject({ reason });
  expect(called.isProven).toBe(false);
});
