import { expect, test } from "bun:test";
import { isIpv4 } from "../../../../lib/base/ip-address.ts";
import { isUsableAddress, openUdp, type UdpSocket } from "../../../../lib/daemon/corosync/udp.ts";
import { interfaceAddresses } from "../../../../lib/runtime/ffi/interfaces.ts";

const GROUP = "239.192.77.77";

async function until(condition: () => boolean): Promise<void> {
  const deadline = performance.now() + 4000;
  while (!condition() && performance.now() < deadline) await Bun.sleep(2);
  expect(condition()).toBe(true);
}

async function open(
  received: string[],
  options: Partial<Parameters<typeof openUdp>[0]> = {},
): Promise<UdpSocket> {
  return openUdp({
    address: "127.0.0.1",
    port: 0,
    onMessage: (data, address) => received.push(`${address} ${Buffer.from(data).toString()}`),
    ...options,
  });
}

const bytes = (text: string) => new TextEncoder().encode(text);

test("unicast arrives with the sender's address", async () => {
  const received: string[] = [];
  const to = await open(received, { bufferBytes: 1 << 20 });
  const from = await open([]);
  expect(from.send(bytes("hello"), "127.0.0.1", to.port)).toBe(true);
  await until(() => received.length === 1);
  expect(received).toEqual(["127.0.0.1 hello"]);
  from.close();
  to.close();
});

const outside = interfaceAddresses().find((a) => isIpv4(a.address) && !a.loopback);

test("members of a group receive its datagrams, those on the sender's host only if `loop` is set", async () => {
  // The loopback interface returns every multicast, whatever the options are.
  const from = outside?.address ?? "127.0.0.1";
  const received: string[] = [];
  const member = await open(received, {
    address: GROUP,
    join: [{ group: GROUP, interfaceAddress: from }],
  });
  const sender = { address: from, multicastFrom: from };
  const silent = await open([], { ...sender, loop: false });
  const looping = await open([], { ...sender, loop: true, ttl: 1 });
  if (outside !== undefined) silent.send(bytes("not here"), GROUP, member.port);
  looping.send(bytes("here"), GROUP, member.port);
  await until(() => received.length > 0);
  expect(received).toEqual([`${from} here`]);
  // Joining again without a change neither fails nor duplicates anything.
  for (const socket of [member, looping]) socket.renewInterface();
  looping.send(bytes("again"), GROUP, member.port);
  await until(() => received.length > 1);
  expect(received).toEqual([`${from} here`, `${from} again`]);
  for (const socket of [member, silent, looping]) socket.close();
});

test("drain delivers waiting datagrams before the event loop does", async () => {
  const received: string[] = [];
  const to = await open(received);
  const from = await open([]);
  for (let i = 0; i < 5; i++) from.send(bytes(`${i}`), "127.0.0.1", to.port);
  to.drain();
  expect(received).toEqual([0, 1, 2, 3, 4].map((i) => `127.0.0.1 ${i}`));
  to.drain();
  await Bun.sleep(5);
  expect(received.length).toBe(5);
  from.close();
  to.close();
});

/** Opens a socket whose datagrams begin with their own size in two bytes. `received` collects them. */
async function openJoining() {
  const received: Uint8Array[] = [];
  const asked: number[] = [];
  const socket = await openUdp({
    address: "127.0.0.1",
    port: 0,
    bufferBytes: 1 << 20,
    onMessage: (data) => received.push(data.slice()),
    endOfFirst: (data) => {
      asked.push(data.length);
      return data[0]! | (data[1]! << 8);
    },
  });
  return { socket, received, asked };
}

function sized(size: number, bytes: number, fill: number): Uint8Array {
  const data = new Uint8Array(bytes).fill(fill);
  data.set([size & 0xff, size >> 8]);
  return data;
}

test("datagrams that the kernel has joined are delivered one by one, complete and in order", async () => {
  const { socket: to, received, asked } = await openJoining();
  const from = await open([]);
  const sizes = [1444, ...Array(100).fill(1444), 900, 7, 7, 7, 1444, 3];
  const sent = sizes.map((size, index) => sized(size, size, index));
  for (const data of sent) from.sendSoon(data, "127.0.0.1", to.port);
  await until(() => received.length === sent.length);
  expect(received).toEqual(sent);
  expect(asked.length).toBeLessThan(sent.length / 5);
  from.close();
  to.close();
});

test("a datagram whose size is missing or wrong is delivered unchanged", async () => {
  const { socket: to, received } = await openJoining();
  const from = await open([]);
  const sent = [sized(0, 40, 1), sized(41, 40, 2), sized(2, 1400, 3), new Uint8Array(0)];
  for (const data of sent) from.send(data, "127.0.0.1", to.port);
  await until(() => received.length === sent.length);
  expect(received).toEqual(sent);
  from.close();
  to.close();
});

test("a local address that is not ours is refused; a datagram to an unreachable address is lost", async () => {
  expect(await open([], { address: "192.0.2.1" }).catch(() => "refused")).toBe("refused");
  const errors: Error[] = [];
  const socket = await open([], { onError: (error) => errors.push(error) });
  expect(typeof socket.send(bytes("x"), "192.0.2.1", 9)).toBe("boolean");
  socket.close();
});

test("a peer whose port is closed does not affect the others", async () => {
  const received: string[] = [];
  const alive = await open(received);
  const closed = await open([]);
  const dead = closed.port;
  closed.close();
  const from = await open([]);
  for (let i = 0; i < 20; i++) {
    expect(from.send(bytes("x"), "127.0.0.1", dead)).toBe(true);
    await Bun.sleep(1);
    expect(from.send(bytes(String(i)), "127.0.0.1", alive.port)).toBe(true);
  }
  await until(() => received.length === 20);
  from.close();
  alive.close();
});

test("interfaces have an address and a netmask; an address without an interface cannot be used", async () => {
  const loopback = interfaceAddresses().find((a) => a.address === "127.0.0.1");
  expect(loopback).toEqual({
    interfaceName: "lo",
    address: "127.0.0.1",
    netmask: "255.0.0.0",
    loopback: true,
    carrier: true,
  });
  expect(await isUsableAddress("127.0.0.1")).toBe(true);
  expect(await isUsableAddress("192.0.2.77")).toBe(false);
});
