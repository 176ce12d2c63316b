/** A client that sends faster than it can be asked to wait, over real channels. */
import { expect, test } from "bun:test";
import { ipcTransport } from "../../../../lib/runtime/ipc/client.ts";
import { serveIpc } from "../../../../lib/runtime/ipc/server.ts";
import { newRequest } from "../../../../lib/wire/ipc/header.ts";

const service = `quorate-pressure-${process.pid}`;
const COUNT = 500;
/** How many requests there is room for at a time. */
const ROOM = 10;

async function until(condition: () => boolean): Promise<void> {
  const deadline = performance.now() + 4000;
  while (!condition() && performance.now() < deadline) await Bun.sleep(2);
  expect(condition()).toBe(true);
}

for (const type of ["shm", "socket"] as const) {
  test(`${type}: requests for which there is no room stay in the channel, and none is lost`, async () => {
    const numbers: number[] = [];
    let room = ROOM;
    const server = serveIpc({
      services: [service],
      type,
      onEvent: (event) => {
        if (event.kind !== "client-request") return;
        numbers.push(new DataView(event.message.slice().buffer).getUint32(16, true));
        if (--room === 0) server.perform({ kind: "flow-control", service, level: 1 });
      },
    });
    const transport = ipcTransport({ waiting: "polling" });
    const client = await transport.connect(service, { maxMessageBytes: 65_536 });
    const send = (number: number) => {
      const { bytes, view } = newRequest(1, 24);
      view.setUint32(16, number, true);
      return client.send(bytes);
    };
    const sent = Array.from({ length: COUNT }, (_, number) => send(number));
    await until(() => room === 0);
    await Bun.sleep(20);
    expect(numbers.length).toBe(ROOM);
    while (numbers.length < COUNT) {
      const before = numbers.length;
      room = ROOM;
      server.perform({ kind: "flow-control", service, level: 0 });
      await until(() => room === 0);
      expect(numbers.length).toBe(before + ROOM);
    }
    await Promise.all(sent);
    // Over sockets, some had to be sent again, which changes the order of those sent at the same time.
    if (type === "shm") expect(numbers).toEqual([...numbers.keys()]);
    expect(new Set(numbers).size).toBe(COUNT);
    // A client that disconnects while it is held back leaves nothing behind.
    const last = send(0).catch(() => {});
    client.close();
    await last;
    await until(() => server.clients === 0);
    server.close();
  });
}
