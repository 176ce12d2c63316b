/** Health checks wait for no other work, and those without a login get little room. */
import { afterAll, beforeAll, describe, expect, test } from "bun:test";
import { connect } from "node:net";
import { machineMs } from "../../../../../lib/runtime/ffi/machine-clock.ts";
import { isUserMissing } from "../../../../missing.ts";
import { processesOf, readToken, startServer, type TestServer } from "./server.ts";

let server: TestServer;
let backend: number;
let tell: (news: object) => void;
const state = { node: "n1", ready: { status: 200, text: "" }, resources: { db: ["any"] } };
const news = (more) => tell({ daemon: "manager", host: "n1", at: machineMs(), ...more });
const headers = { authorization: `Bearer ${readToken}` };

describe.skipIf(isUserMissing("hacluster", "the server of the web UI"))("a real server", () => {
  beforeAll(async () => {
    const others = processesOf("backend");
    const watch = (_, given) => {
      tell = given;
      news({ state });
    };
    server = await startServer(undefined, { watch, stop() {} });
    backend = processesOf("backend").find((pid) => !others.includes(pid));
  }, 60_000);
  afterAll(() => server?.stop());

  async function statusAfter(more) {
    news(more);
    // This answer follows the news on the same channel.
    await server.fetch("/api/session");
    return (await server.fetch("/resource/db")).status;
  }

  test("checks are answered while the backend answers nothing", async () => {
    process.kill(backend, "SIGSTOP");
    try {
      const answer = await server.fetch("/resource/db", { signal: AbortSignal.timeout(3000) });
      expect(answer.status).toBe(200);
    } finally {
      process.kill(backend, "SIGCONT");
    }
  });

  test("a state counts for ten seconds after the manager has confirmed it", async () => {
    expect(await statusAfter({ at: machineMs() - 10_001 })).toBe(503);
    expect(await statusAfter({ doubt: "cut off" })).toBe(503);
    expect(await statusAfter({})).toBe(200);
    expect(await statusAfter({ trouble: "it restarts" })).toBe(200);
    expect((await server.fetch("/ready")).status).toBe(503);
  });

  test("only users can send a large body, in one piece or in chunks", async () => {
    const text = `${" ".repeat(100_000)}{"command":"x"}`;
    for (const body of [
      () => text,
      () => new Response(text).body.pipeThrough(new TransformStream()),
    ]) {
      const post = async (path, more) =>
        (await server.fetch(path, { method: "POST", body: body(), ...more })).status;
      expect(await post("/api/logout")).toBe(400);
      expect(await post("/api/run", { headers: { authorization: "Bearer guess" } })).toBe(401);
      expect(await post("/api/run", { headers })).toBe(403);
    }
  });

  test("idle connections give way, and those of users and new ones do not", async () => {
    const events = (await server.fetch("/api/events", { headers })).body.getReader();
    const idle = Array.from({ length: 900 }, () =>
      connect(server.port, "127.0.0.1")
        .on("error", () => {})
        .resume(),
    );
    const open = () => idle.filter(({ destroyed }) => !destroyed).length;
    for (let i = 0; i < 70 && open() > 64; i++) await Bun.sleep(100);
    expect(open()).toBeLessThanOrEqual(64);
    expect((await server.fetch("/api/session", { keepalive: false })).status).toBe(200);
    for (let i = 0; i < 2; i++) expect((await events.read()).done).toBe(false);
    await events.cancel();
    for (const socket of idle) socket.destroy();
  }, 30_000);
});
