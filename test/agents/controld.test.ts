/** ocf:pacemaker:controld, with a folder for the kernel's state and a real process for the daemon. The exit codes are the original's. */
import { afterEach, beforeEach, expect, test } from "bun:test";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { controldAgent } from "../../agents/ocf/pacemaker/controld.ts";
import { type Answer, act } from "./stand-ins.ts";

let kernel = "";
let daemon = "";
let child: Bun.Subprocess | undefined;

beforeEach(() => {
  kernel = mkdtempSync(join(tmpdir(), "controld-"));
  daemon = join(kernel, `dlm${process.pid}`);
  symlinkSync("/bin/sh", daemon);
  mkdirSync(`${kernel}/config/dlm/cluster/comms/1`, { recursive: true });
});
afterEach(async () => {
  child?.kill("SIGKILL");
  await child?.exited;
  rmSync(kernel, { recursive: true });
});

async function runDaemon(first = ":"): Promise<void> {
  const argv = [daemon, "-c", `${first}; echo; read line`];
  const started = Bun.spawn(argv, { stdin: "pipe", stdout: "pipe" });
  child = started;
  await started.stdout.getReader().read();
}
const addLockspace = () => mkdirSync(`${kernel}/dlm/data`, { recursive: true });
const call = (action: string, more: Record<string, string> = {}, answer?: Answer) =>
  act(controldAgent(kernel), action, { daemon, CRM_meta_on_node: "n1", ...more }, answer);

/** The kernel lets the parent go on a moment before the child has its new name, by which the agent finds it. */
function awaitName(pid: number): void {
  for (let look = 0; look < 2000; look++) {
    if (readFileSync(`/proc/${pid}/comm`, "utf8").startsWith("dlm")) return;
    Bun.sleepSync(1);
  }
}

/** A cluster with these options, and a daemon that starts. */
function cluster(options: Record<string, string>, joins = true): Answer {
  return (line) => {
    const option = /--name=(\S+).*--default=(.*)/.exec(line);
    if (option !== null) return { stdout: options[option[1]] ?? option[2] };
    if (!line.startsWith(daemon)) return undefined;
    child = Bun.spawn([daemon, "-c", "read line"], { stdin: "pipe" });
    awaitName(child.pid);
    if (joins) writeFileSync(`${kernel}/config/dlm/cluster/comms/1/addr_list`, "10.0.0.1\n");
    return undefined;
  };
}

test("starts the daemon once, and stops it", async () => {
  expect((await call("monitor")).exit).toBe(7);
  const started = await call("start", {}, cluster({}));
  expect([started.exit, started.ran]).toEqual([0, expect.arrayContaining([`${daemon} -s 0`])]);
  expect((await call("start")).ran.filter((line) => line.startsWith(daemon))).toEqual([]);
  expect([(await call("stop")).exit, (await call("monitor")).exit]).toEqual([0, 7]);
});

test("has not started before the kernel knows the members", async () => {
  const { exit, reason } = await call("start", { CRM_meta_timeout: "40" }, cluster({}, false));
  expect([exit, reason]).toEqual([1, expect.stringContaining("has not joined")]);
});

test.each(["stonith-enabled", "fencing-enabled"])("does not start with %s=false", async (name) => {
  const answer = cluster({ [name]: "false" });
  expect((await call("start", {}, answer)).exit).toBe(6);
  expect((await call("start", { allow_stonith_disabled: "true" }, answer)).exit).toBe(0);
});

test("does not start if it cannot learn whether there is fencing, or without the kernel's part", async () => {
  const silent = await call("start", {}, () => ({ exit: 102 }));
  expect([silent.exit, silent.ran.length]).toEqual([1, 1]);
  expect((await call("start", { CRM_meta_globally_unique: "true" })).exit).toBe(6);
  rmSync(`${kernel}/config`, { recursive: true });
  expect((await call("start")).exit).toBe(5);
});

test.each(["monitor", "start", "stop"])(
  "%s has a node with abandoned lockspaces fenced",
  async (action) => {
    addLockspace();
    expect(await call(action)).toMatchObject({
      exit: 1,
      ran: ["stonith_admin --reboot=n1 --tag controld"],
    });
  },
);

test("never kills a daemon that holds on to its lockspaces", async () => {
  await runDaemon("trap '' TERM");
  addLockspace();
  const { exit, reason } = await call("stop", { CRM_meta_timeout: "40" });
  expect([exit, reason, (await call("monitor")).exit]).toEqual([
    1,
    expect.stringContaining("data"),
    0,
  ]);
});

test.each([
  ["stateful_merge_wait=1", "", "", 1],
  ["stateful_merge_wait=0", "wait fencing", "", 0],
  ["", "wait fencing", '<fence_event status="success"/>', 1],
  ["", "wait fencing", '<fence_event status="pending"/>', 0],
])(
  "monitor with status '%s', lockspaces '%s' and history '%s'",
  async (status, ls, history, exit) => {
    await runDaemon();
    const texts: Record<string, string> = { "dlm_tool status -v": status, "dlm_tool ls": ls };
    expect((await call("monitor", {}, (line) => ({ stdout: texts[line] ?? history }))).exit).toBe(
      exit,
    );
  },
);
