import { expect, test } from "bun:test";
import { mkdtempSync, readdirSync, readlinkSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { isProcessRunning } from "../../../lib/runtime/pidfile.ts";
import { type RunOptions, runProgram } from "../../../lib/runtime/spawn.ts";

const shell = (script: string, options: Partial<RunOptions> = {}) =>
  runProgram({ argv: ["/bin/sh", "-c", script], ...options });

test("the result has the exit code and both outputs; stdin is the given text or empty", async () => {
  const result = await shell("cat; echo err >&2; exit 3", { stdin: "in" }).done;
  expect(result).toMatchObject({ exit: 3, stdout: "in", stderr: "err\n", timedOut: false });
  const nothing = await shell("cat; readlink /proc/self/fd/0").done;
  expect(nothing.stdout).toBe("/dev/null\n");
});

test("the standard streams can be opened by name, and take more than a pipe holds", async () => {
  const script = "set -e; wc -c /dev/stdin > /dev/stdout; echo err > /dev/stderr";
  const result = await shell(script, { stdin: "x".repeat(200_000) }).done;
  expect(result).toMatchObject({ exit: 0, stdout: "200000 /dev/stdin\n", stderr: "err\n" });
});

test("an agent gets its own umask and limit of open files, and we keep ours", async () => {
  const state = async (options) => (await shell("umask; ulimit -Sn", options).done).stdout;
  const ours = await state({});
  expect(await state({ isAgent: true, env: { QUORATE_OPEN_FILES: "777" } })).toBe("0026\n777\n");
  expect(await state({})).toBe(ours);
});

test("the program leads a process group and inherits none of our descriptors", async () => {
  const result = await shell("cut -d ' ' -f 5 /proc/$$/stat; echo $$; ls /proc/self/fd").done;
  const [group, pid, ...descriptors] = result.stdout.trim().split("\n");
  expect(group).toBe(pid!);
  // The last one is the folder that ls reads.
  expect(descriptors).toEqual(["0", "1", "2", "3"]);
});

test("the result is complete when the process has ended, even if a child keeps the pipes open", async () => {
  const run = shell("sleep 30 & echo $!");
  const result = await run.done;
  expect(result.exit).toBe(0);
  const child = Number(result.stdout);
  expect(isProcessRunning(child)).toBe(true);
  process.kill(child, "SIGKILL");
});

test("a timeout ends the whole group", async () => {
  const run = shell("sleep 1000 & echo $!; wait", { timeoutMs: 150 });
  const result = await run.done;
  expect(result).toMatchObject({ exit: undefined, signal: "SIGKILL", timedOut: true });
  while (isRunning(Number(result.stdout))) await Bun.sleep(5);
});

test("a timeout of years does not expire at once", async () => {
  expect(await shell("sleep 0.05", { timeoutMs: 1e12 }).done).toMatchObject({ exit: 0 });
});

test("with a grace period, SIGTERM comes first", async () => {
  const script = "trap 'echo term; exit 9' TERM; while :; do sleep 0.02; done";
  const result = await shell(script, { timeoutMs: 150, graceMs: 2000 }).done;
  expect(result).toMatchObject({ exit: 9, timedOut: true, stdout: "term\n" });
});

test("kill ends it at once", async () => {
  const run = shell("sleep 30");
  setTimeout(() => run.kill(), 20);
  expect(await run.done).toMatchObject({ signal: "SIGKILL", killed: true, timedOut: false });
});

test("output above the limit is dropped, and the program can still finish", async () => {
  const result = await shell("head -c 3000000 /dev/zero; echo end >&2", { outputBytes: 1000 }).done;
  expect([result.stdout.length, result.stderr]).toEqual([1000, "end\n"]);
});

test("an agent's output is whole: if it is short, more than a pipe holds, or left open", async () => {
  const outputs = async (script: string) => {
    const { exit, stdout, stderr } = await shell(script, { isAgent: true }).done;
    return [exit, stdout.length, stderr];
  };
  expect(await outputs("echo a; echo b >&2; exit 7")).toEqual([7, 2, "b\n"]);
  expect(await outputs("head -c 65536 /dev/zero")).toEqual([0, 65_536, ""]);
  expect(await outputs("head -c 300000 /dev/zero; echo b >&2")).toEqual([0, 300_000, "b\n"]);
  expect(await outputs("sleep 1 >/dev/null & echo a; echo b >&2")).toEqual([0, 2, "b\n"]);
});

test("a program that cannot be started gives a result with the error", async () => {
  expect(await runProgram({ argv: ["/nonexistent"] }).done).toMatchObject({ error: "ENOENT" });
  expect(await runProgram({ argv: ["/etc/passwd"] }).done).toMatchObject({ error: "EACCES" });
});

test("descriptors do not leak", async () => {
  const open = () => readdirSync("/proc/self/fd").length;
  await shell("true").done;
  const before = open();
  for (let i = 0; i < 20; i++) await shell("echo x; sleep 0.5 &").done;
  await Bun.sleep(100);
  expect(open() - before).toBeLessThan(5);
});

/** Returns whether a process is running; a zombie is not. */
function isRunning(pid: number): boolean {
  try {
    return readlinkSync(`/proc/${pid}/exe`) !== "";
  } catch {
    return false;
  }
}

test("of an agent's long output, the end is kept", async () => {
  const script = "seq 300000 >&2; echo the error >&2";
  const { stderr } = await shell(script, { isAgent: true, outputBytes: 600_000 }).done;
  expect(stderr).toEndWith("300000\nthe error\n");
  expect(stderr.length).toBeLessThanOrEqual(600_000);
});

test("a script without #! runs with sh, but neither an empty file nor a foreign binary does", async () => {
  const folder = mkdtempSync(`${tmpdir()}/spawn-`);
  const run = (content: string) => {
    writeFileSync(`${folder}/plain`, content, { mode: 0o755 });
    return runProgram({ argv: ["plain", "a b"], env: { PATH: folder } }).done;
  };
  expect(await run('echo "$1"; exit 3')).toMatchObject({ exit: 3, stdout: "a b\n" });
  for (const content of ["", "\x7fELF\0\0"]) expect((await run(content)).error).toBe("ENOEXEC");
  rmSync(folder, { recursive: true });
});

test("an agent's output is whole if our descriptors run out while it works", async () => {
  // The input comes once the start is complete. Without descriptors, the start itself would fail.
  const agent =
    "read go; prlimit -p $PPID --nofile=3:; sleep 1; head -c 100000 /dev/zero; echo err >&2; exit 7";
  const daemon = `
    import { runProgram } from "${import.meta.dir}/../../../lib/runtime/spawn.ts";
    const argv = ["/bin/sh", "-c", ${JSON.stringify(agent)}];
    const { exit, stdout, stderr } = await runProgram({ argv, stdin: "go", isAgent: true, outputBytes: 200_000 }).done;
    console.log(exit, stdout.length, stderr.trim());`;
  const result = await runProgram({ argv: [process.execPath, "-e", daemon], timeoutMs: 60_000 })
    .done;
  expect(result).toMatchObject({ exit: 0, stdout: "7 100000 err\n", stderr: "" });
});
