/** A stop or a commit can take minutes, also behind a proxy that connects through `--socket`. */
import { expect, test } from "bun:test";
import { chmodSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { isUserMissing } from "../../../../missing.ts";
import { processesOf, startServer } from "./server.ts";

/** Bun's default is 10 s, and it looks every 4 s. */
const SLOW_MS = 15_000;

const hasNoBackend = isUserMissing("hacluster", "a slow answer of the web UI");

test.skipIf(hasNoBackend)(
  "an answer that takes long arrives through a socket",
  async () => {
    const folder = mkdtempSync(join(tmpdir(), "slow-"));
    // The process that speaks HTTP runs as another user.
    chmodSync(folder, 0o777);
    const server = await startServer("root", undefined, join(folder, "socket"));
    try {
      expect((await server.fetch("/api/session")).status).toBe(200);
      const [backend] = processesOf("backend");
      process.kill(backend, "SIGSTOP");
      const init = { method: "POST", body: JSON.stringify({ command: "unknown" }) };
      const answer = server.fetch("/api/preview", init).then(({ status }) => status, String);
      await Bun.sleep(SLOW_MS);
      process.kill(backend, "SIGCONT");
      expect(await answer).toBe(422);
    } finally {
      server.stop();
      rmSync(folder, { recursive: true });
    }
  },
  90_000,
);
