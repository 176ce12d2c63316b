/** `quorate web` starts although its predecessor has left something behind. */
import { afterAll, expect, test } from "bun:test";
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { whenFree } from "../../../../../lib/features/web/system/free-address.ts";

const folder = mkdtempSync(join(tmpdir(), "quorate-"));
afterAll(() => rmSync(folder, { recursive: true }));

const listenOn = (socket: string, text: string) =>
  whenFree({ socket }, () => Bun.serve({ unix: socket, fetch: () => new Response(text) }), 0);
const ask = async (unix: string) => await (await fetch("http://localhost/", { unix })).text();

test("a socket that a killed process has left is replaced", async () => {
  const path = join(folder, "dead");
  const script = `Bun.serve({ unix: ${JSON.stringify(path)}, fetch: () => new Response("") }); process.kill(process.pid, "SIGKILL")`;
  Bun.spawnSync([process.execPath, "-e", script]);
  expect(existsSync(path)).toBe(true);
  const server = await listenOn(path, "new");
  expect(await ask(path)).toBe("new");
  await server.stop(true);
});

test("a socket that is in use, and any other file, stays", async () => {
  const path = join(folder, "used");
  const first = await listenOn(path, "first");
  await expect(listenOn(path, "second")).rejects.toThrow("EADDRINUSE");
  expect(await ask(path)).toBe("first");
  await first.stop(true);
  const file = join(folder, "file");
  writeFileSync(file, "text");
  await expect(listenOn(file, "third")).rejects.toThrow("EADDRINUSE");
  expect(await Bun.file(file).text()).toBe("text");
});

test("the port of a process that is just ending is taken over", async () => {
  const fetch = () => new Response("");
  const first = Bun.serve({ hostname: "127.0.0.1", port: 0, fetch });
  const port = first.port ?? 0;
  setTimeout(() => void first.stop(true), 300);
  const place = { address: "127.0.0.1", port };
  const second = await whenFree(place, () => Bun.serve({ hostname: "127.0.0.1", port, fetch }));
  expect(second.port).toBe(port);
  await second.stop(true);
});
