/** How a second cluster of the same hosts is noticed (docs/reference/nodes.md "Without a person"). */
import { expect, test } from "bun:test";
import { isHostUp } from "../../../../lib/features/join/system/reachable.ts";
import { senderTo, takesDatagrams } from "../../../../lib/features/join/system/ring-port.ts";

const address = "127.0.0.1";
const openPort = () => Bun.udpSocket({ hostname: address, port: 0 });

async function freePort() {
  const socket = await openPort();
  const { port } = socket;
  socket.close();
  return port;
}

test.each([
  ["a ring that keeps calling", Infinity, address],
  ["no stray datagram", 1, undefined],
])("a new host notices %s", async (_, count, sender) => {
  const [peer, port] = [await openPort(), await freePort()];
  const found = senderTo({ address, port }, 1000);
  let sent = 0;
  const pings = setInterval(() => sent++ < count && peer.send("ping", port, address), 100);
  expect(await found.finally(() => clearInterval(pings))).toBe(sender);
  peer.close();
});

test("a port that is in use has no sender, and takes datagrams; a closed one does not", async () => {
  const socket = await openPort();
  const { port } = socket;
  expect(await senderTo({ address, port }, 60_000)).toBeUndefined();
  expect(await takesDatagrams({ address, port })).toBe(true);
  socket.close();
  expect(await takesDatagrams({ address, port })).toBe(false);
});

test("a host is up whether it accepts a connection or refuses it", async () => {
  const server = Bun.listen({ hostname: address, port: 0, socket: { data() {} } });
  const { port } = server;
  expect(await isHostUp(address, port, 5000)).toBe(true);
  server.stop(true);
  expect(await isHostUp(address, port, 5000)).toBe(true);
});
