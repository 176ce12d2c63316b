import { expect, test } from "bun:test";
import { createServer } from "node:net";
import { callSealed } from "../../../../../lib/features/join/system/sealed-connection.ts";

test.each([
  [0, "closed"],
  [10_000, "timeout"],
])(
  "a handshake that the other side ends after %d ms counts as %s",
  async (ms, reason) => {
    const server = createServer((socket) => {
      socket.on("error", () => {});
      setTimeout(() => socket.destroy(), ms);
    });
    await new Promise((resolve) => server.listen(0, "127.0.0.1", resolve));
    try {
      const lost = await callSealed("127.0.0.1", server.address().port, new Uint8Array(16)).catch(
        (error) => error,
      );
      expect(lost.reason).toBe(reason);
    } finally {
      server.close();
    }
  },
  30_000,
);
