import { expect, test } from "bun:test";
import { join } from "node:path";

const library = join(import.meta.dir, "../../../../lib/runtime/engine/restart.ts");

test("the program restarts itself once, as the same process with the same arguments; children do not inherit the setting", async () => {
  const script = `
    const { restartWith } = await import(${JSON.stringify(library)});
    const asked = process.env.SETTING;
    console.log(process.pid, asked, process.argv.slice(-2).join());
    restartWith({ SETTING: "-1" });
    const name = await Bun.file("/proc/self/comm").text();
    console.log(process.env.SETTING, process.env.KEPT, name.trim());
    Bun.gc(true);
    console.log(Object.keys(process.env).sort().join());`;
  const child = Bun.spawn([process.execPath, "-e", script, "one", "two ü"], {
    env: { KEPT: "kept ü", PATH: process.env["PATH"] },
    stdin: "ignore",
    stderr: "pipe",
  });
  const lines = (await new Response(child.stdout).text()).trim().split("\n");
  expect(await child.exited).toBe(0);
  const first = `${child.pid} undefined one,two ü`;
  const name = process.execPath.slice(process.execPath.lastIndexOf("/") + 1);
  expect(lines).toEqual([
    first,
    first.replace("undefined", "-1"),
    `undefined kept ü ${name}`,
    "KEPT,PATH",
  ]);
  expect(await new Response(child.stderr).text()).toBe("");
});

/** Runs a script that has `restartWith`, and `signals()` for those that its main thread blocks, ignores and handles. */
function runWithRestart(body: string) {
  const script = `
    const { restartWith } = await import(${JSON.stringify(library)});
    const status = () => require("node:fs").readFileSync("/proc/self/status", "utf8");
    const signals = () => status().match(/^Sig(Blk|Ign|Cgt):.*/gm).join();
    ${body}`;
  const done = Bun.spawnSync([process.execPath, "-e", script], { stdin: "ignore" });
  return { exit: done.exitCode, out: `${done.stdout}${done.stderr}` };
}

test("a program that cannot restart goes on with its signals as they were", () => {
  // The kernel refuses a variable of more than 128 kB.
  const done = runWithRestart(`
    const before = signals();
    const isRestarted = restartWith({ LONG: "x".repeat(200_000) });
    console.log(isRestarted, signals() === before, process.env.LONG, process.env.JSC_SIGNAL_FOR_GC);
    for (let i = 0; i < 3; i++) Bun.gc(true);`);
  expect(done).toEqual({ exit: 0, out: "false true undefined undefined\n" });
});

test("after a restart, the collector's former signal does no harm, and children get no blocked or ignored signals", () => {
  const done = runWithRestart(`
    restartWith({ SETTING: "1" });
    process.kill(process.pid, 30);
    const child = Bun.spawn(["grep", "-E", "Sig(Blk|Ign)", "/proc/self/status"]);
    console.log((await child.stdout.text()).trim());`);
  expect(done).toEqual({
    exit: 0,
    out: `SigBlk:\t${"0".repeat(16)}\nSigIgn:\t${"0".repeat(16)}\n`,
  });
});
