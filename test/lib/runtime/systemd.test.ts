/** What services with `Type=notify` tell systemd, on a socket of ours. */
import { afterAll, expect, test } from "bun:test";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { reportReady, reportRunning } from "../../../lib/runtime/daemonize.ts";
import { datagramSocket } from "../../../lib/runtime/ffi/socket.ts";
import { adoptDatagram } from "../../../lib/runtime/ipc/datagram.ts";
import { reportAlive } from "../../../lib/runtime/systemd.ts";
import { encodeSocketAddress } from "../../../lib/wire/ipc/setup.ts";

const folder = mkdtempSync(join(tmpdir(), "quorate-notify-"));
afterAll(() => rmSync(folder, { recursive: true }));

test("systemd learns that a service runs, what it waits for, that it has it, and that it does not hang; programs that the service starts do not answer for it", async () => {
  const path = join(folder, "notify");
  const received: string[] = [];
  const socket = adoptDatagram(
    datagramSocket(encodeSocketAddress(path, "file")!, undefined, 4096),
    (message) => received.push(Buffer.from(message).toString()),
  );
  process.env["NOTIFY_SOCKET"] = path;
  reportRunning("waiting for\nits address");
  expect(process.env["NOTIFY_SOCKET"]).toBeUndefined();
  while (received.length < 1) await Bun.sleep(1);
  reportReady();
  while (received.length < 2) await Bun.sleep(1);
  expect(received).toEqual(["READY=1\nSTATUS=waiting for its address", "READY=1\nSTATUS="]);
  Object.assign(process.env, { WATCHDOG_USEC: "10000", WATCHDOG_PID: String(process.pid) });
  const stop = reportAlive();
  expect(process.env["WATCHDOG_USEC"]).toBeUndefined();
  while (received.length < 4) await Bun.sleep(1);
  stop();
  expect(received.slice(2, 4)).toEqual(["WATCHDOG=1", "WATCHDOG=1"]);
  socket.close();
});
