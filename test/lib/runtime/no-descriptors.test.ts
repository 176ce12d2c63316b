/** What the daemons rely on while they can open nothing. Each case runs in a process of its own, which uses up its descriptors. */
import { expect, test } from "bun:test";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { runProgram } from "../../../lib/runtime/spawn.ts";
import { whyNoNamespaces } from "../../e2e/rights.ts";

const LIB = join(import.meta.dir, "../../../lib");
const PRELUDE = `import * as fs from "node:fs";
  const taken = [];
  const useUp = () => {
    try {
      for (;;) taken.push(fs.openSync("/dev/null"));
    } catch {}
  };
  const giveBack = () => taken.splice(0).forEach((fd) => fs.closeSync(fd));`;
const WITH_OWN_RUN = [
  "unshare",
  "--mount",
  "sh",
  "-c",
  'mount -t tmpfs run /run && exec "$@"',
  "sh",
];

const skip = whyNoNamespaces();
if (skip !== undefined) console.log(`skipped: sbd's files without descriptors: ${skip}`);

async function outputOf(script, before = []) {
  const argv = [
    ...before,
    "prlimit",
    "--nofile=200",
    process.execPath,
    "-e",
    `${PRELUDE}\n${script}`,
  ];
  const { exit, stdout, stderr } = await runProgram({ argv, timeoutMs: 60_000 }).done;
  expect({ exit, stderr }).toEqual({ exit: 0, stderr: "" });
  return stdout;
}

test("a worker's task is rejected, and the next one works", async () => {
  const output = await outputOf(`import { openWorker } from "${LIB}/runtime/worker.ts";
    useUp();
    const worker = openWorker("test/lib/runtime/worker-echo.ts");
    worker.prepare();
    console.log(await worker.run(1).catch((error) => error.message));
    giveBack();
    console.log(await worker.run(2));
    worker.close();`);
  expect(output).toMatch(/^worker: .*EMFILE.*\n4\n$/);
});

test("a reset that was prepared reaches the trigger", async () => {
  const folder = mkdtempSync(join(tmpdir(), "trigger-"));
  const trigger = join(folder, "trigger");
  try {
    writeFileSync(trigger, "");
    const output =
      await outputOf(`import { prepareReset, resetMachine } from "${LIB}/runtime/watchdog.ts";
      prepareReset("${trigger}");
      useUp();
      console.log(resetMachine("reboot", "${trigger}"));`);
    expect([output, readFileSync(trigger, "utf8")]).toEqual(["true\n", "b"]);
  } finally {
    rmSync(folder, { recursive: true });
  }
});

test("a watchdog for which a descriptor was reserved is opened", async () => {
  const output = await outputOf(`import { WatchdogDevice } from "${LIB}/runtime/watchdog.ts";
    const device = new WatchdogDevice("/dev/zero", 5, (_fd, seconds) => seconds);
    device.reserve();
    useUp();
    device.feed();
    giveBack();
    console.log(fs.readlinkSync("/proc/self/fd/" + device.descriptor()));`);
  expect(output).toBe("/dev/zero\n");
});

test.skipIf(skip !== undefined)("sbd counts as running until its process ends", async () => {
  const script = `import { sbdMode } from "${LIB}/host/sbd-watch.ts";
    import { LeaseKeeper } from "${LIB}/daemon/remoted/lease-keeper.ts";
    // Like the original before it has opened the watchdog: a daemon below the command that has started it.
    const daemon = "(exec -a sbd sleep 60) & echo $! > /run/sbd.pid; echo; wait";
    const sbd = Bun.spawn(["bash", "-c", daemon], { argv0: "sbd" });
    await sbd.stdout.getReader().read();
    const pid = Number(fs.readFileSync("/run/sbd.pid", "utf8"));
    const keeper = new LeaseKeeper({}, console.log);
    const [mode, ms] = [sbdMode(), keeper.watchdogMs(false)];
    useUp();
    console.log(mode !== "none" && sbdMode() === mode, ms > 0 && keeper.watchdogMs(false) === ms);
    process.kill(pid);
    await sbd.exited;
    useUp();
    console.log(sbdMode(), keeper.watchdogMs(false));`;
  expect(await outputOf(script, WITH_OWN_RUN)).toBe("true true\nnone undefined\n");
});

test.skipIf(skip !== undefined)(
  "the claim on sbd can be made, made again and released",
  async () => {
    const script = `import { claimSbd, isSbdClaimLeft, releaseSbd } from "${LIB}/runtime/sbd-claim.ts";
    useUp();
    claimSbd();
    claimSbd();
    giveBack();
    console.log(isSbdClaimLeft());
    claimSbd();
    releaseSbd();
    console.log(isSbdClaimLeft(), fs.existsSync("/dev/null"));`;
    expect(await outputOf(script, WITH_OWN_RUN)).toBe("true\nfalse true\n");
  },
);
