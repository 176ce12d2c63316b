/** Ctrl-C while a command waits for the cluster: the command ends there, and does not take its next step. */
import { expect, test } from "bun:test";
import { existsSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Interrupted } from "../../../lib/base/error.ts";
import type { Session } from "../../../lib/cli/tool.ts";
import { realSession } from "../../../lib/runtime/session.ts";
import { Interruption } from "../../../lib/runtime/typing/interruption.ts";

/** Returns a session with a cluster that accepts requests and never answers. */
function silentCluster(requests: string[]): Session {
  const never = () => new Promise<never>(() => {});
  const connection = {
    server: { pid: 1, uid: 0, gid: 0 },
    maxMessageBytes: 1000,
    send: async () => {},
    request: never,
    onEvent: undefined,
    onClose: undefined,
    close: () => {},
  };
  const tools = { linked: [], load: never };
  const connect = async (service: string) => {
    requests.push(service);
    return connection;
  };
  return { ...realSession("crm", tools), ipc: { connect } };
}

test("a command stops waiting, and nothing follows", async () => {
  const interruption = new Interruption();
  const requests: string[] = [];
  const session = interruption.session(silentCluster(requests));
  const outcomes: unknown[] = [];
  const command = interruption.during(async () => {
    const connection = await session.ipc.connect("cib_rw");
    outcomes.push(await connection.request(new Uint8Array()).catch((error) => error));
    // A command that continues anyway gets no further either.
    outcomes.push(await session.ipc.connect("attrd").catch((error) => error));
    outcomes.push(await session.sleep(10_000).catch((error) => error));
  });
  setTimeout(() => process.emit("SIGINT", "SIGINT"), 10);
  expect(await command).toBe(true);
  expect(outcomes).toEqual([new Interrupted(), new Interrupted(), new Interrupted()]);
  expect(requests).toEqual(["cib_rw"]);
});

test("a running program is stopped", async () => {
  const interruption = new Interruption();
  const session = interruption.session(silentCluster([]));
  const file = join(tmpdir(), `quorate-interrupted-${process.pid}`);
  const argv = ["sh", "-c", `echo $$ > ${file}.new; mv ${file}.new ${file}; exec sleep 1000`];
  const command = interruption.during(() => session.runProgram(argv).catch(() => {}));
  while (!existsSync(file)) await Bun.sleep(5);
  const pid = Number(readFileSync(file, "utf8"));
  rmSync(file);
  process.emit("SIGINT", "SIGINT");
  expect(await command).toBe(true);
  while (existsSync(`/proc/${pid}`)) await Bun.sleep(5);
  // The interruption does not affect the next command.
  expect(await interruption.during(() => session.sleep(1))).toBe(false);
});

test("Ctrl-C between typing a command and its start stops the command; one before that does not", async () => {
  const interruption = new Interruption();
  const session = interruption.session(silentCluster([]));
  const endGuard = interruption.guard();
  const press = () => process.emit("SIGINT", "SIGINT");
  const pause = () => interruption.during(() => session.sleep(1).catch(() => {}));
  interruption.announce();
  press();
  expect(await pause()).toBe(true);
  expect(await pause()).toBe(false);
  press();
  interruption.announce();
  expect(await pause()).toBe(false);
  endGuard();
});
