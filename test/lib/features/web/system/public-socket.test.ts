/** Tests the socket that one process makes and another one moves to where clients look for it. */
import { expect, test } from "bun:test";
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { PublicSocket } from "../../../../../lib/features/web/system/public-socket.ts";

test("clients reach the socket at its public path, also after a restart; nothing remains at the end", async () => {
  const folder = mkdtempSync(join(tmpdir(), "public-socket-"));
  try {
    const path = join(folder, "web.sock");
    const place = await PublicSocket.open(path, undefined);
    for (const answer of ["first", "second"]) {
      const server = Bun.serve({ unix: place.ownPath, fetch: () => new Response(answer) });
      place.publish();
      expect(await (await fetch("http://localhost/", { unix: path })).text()).toBe(answer);
      await server.stop(true);
    }
    place.close();
    expect(readdirSync(folder)).toEqual([]);
  } finally {
    rmSync(folder, { recursive: true });
  }
});

test("a file that is not a socket is not replaced", async () => {
  const folder = mkdtempSync(join(tmpdir(), "public-socket-"));
  try {
    writeFileSync(join(folder, "file"), "");
    await expect(PublicSocket.open(join(folder, "file"), undefined)).rejects.toThrow("is in use");
    expect(readdirSync(folder)).toEqual(["file"]);
  } finally {
    rmSync(folder, { recursive: true });
  }
});
