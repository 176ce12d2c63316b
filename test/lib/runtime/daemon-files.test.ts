/** Pid files, log files, syslog, and daemons that report whether they have started. */
import { afterAll, expect, test } from "bun:test";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { startDaemon, withRestarts } from "../../../lib/runtime/daemonize.ts";
import { openLogFile } from "../../../lib/runtime/logfile.ts";
import {
  isProcessRunning,
  lockPidFile,
  pidOfDaemon,
  signalDaemon,
} from "../../../lib/runtime/pidfile.ts";
import { openSyslog, traditionalStamp } from "../../../lib/runtime/syslog.ts";

const folder = mkdtempSync(join(tmpdir(), "quorate-daemon-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** Starts another process, which holds a pid file until it is killed. */
async function holder(path: string): Promise<Bun.Subprocess> {
  const module = join(import.meta.dir, "../../../lib/runtime/pidfile.ts");
  const program = `const { lockPidFile } = await import("${module}");
    console.log(typeof lockPidFile("${path}")); setInterval(() => {}, 1000);`;
  const child = Bun.spawn([process.execPath, "-e", program], { stdout: "pipe" });
  await child.stdout.getReader().read();
  return child;
}

test("a pid file prevents a second daemon only while the first one is running", async () => {
  const path = join(folder, "run", "d.pid");
  const first = await holder(path);
  expect(pidOfDaemon(path)).toBe(first.pid);
  expect(lockPidFile(path)).toBe(first.pid);
  expect(readFileSync(path, "utf8")).toBe(`${first.pid}\n`);
  first.kill("SIGKILL");
  await first.exited;
  expect(existsSync(path)).toBe(true);
  expect(pidOfDaemon(path)).toBeUndefined();
  const ours = lockPidFile(path);
  expect(readFileSync(path, "utf8")).toBe(`${process.pid}\n`);
  if (typeof ours !== "number") ours.drop();
  expect(existsSync(path)).toBe(false);
  expect(isProcessRunning(process.pid)).toBe(true);
});

test("another process whose id is in the file is not mistaken for the daemon, and gets no signal", async () => {
  const path = join(folder, "stale.pid");
  const other = Bun.spawn(["sleep", "60"]);
  for (const text of ["", "abc", "-5", "0", "99999999", `${other.pid}\n`]) {
    writeFileSync(path, text);
    expect(pidOfDaemon(path)).toBeUndefined();
    signalDaemon(path, "SIGTERM");
    const ours = lockPidFile(path);
    expect(typeof ours).toBe("object");
    if (typeof ours !== "number") ours.drop();
  }
  expect(isProcessRunning(other.pid)).toBe(true);
  other.kill();
  expect(await other.exited).toBe(143);
});

test("a log file gets formatted lines, and continues after a rotation", () => {
  const path = join(folder, "log", "c.log");
  const log = openLogFile(path);
  log.write("one");
  renameSync(path, `${path}.1`);
  log.write("two");
  log.reopen();
  log.write("three");
  log.close();
  log.write("never");
  expect(readFileSync(`${path}.1`, "utf8")).toBe("one\ntwo\n");
  expect(readFileSync(path, "utf8")).toBe("three\n");
});

test("a log file whose folder is missing is created as soon as possible", () => {
  const home = join(folder, "log2");
  const path = join(home, "c.log");
  const log = openLogFile(path);
  rmSync(home, { recursive: true });
  log.reopen();
  log.write("one");
  expect(readFileSync(path, "utf8")).toBe("one\n");
  rmSync(home, { recursive: true });
  writeFileSync(home, "in the way");
  log.reopen();
  expect(log.trouble()).toContain(path);
  log.write("lost");
  rmSync(home);
  mkdirSync(home);
  log.reopen();
  expect(log.trouble()).toBeUndefined();
  log.write("two");
  expect(readFileSync(path, "utf8")).toBe("two\n");
  log.close();
});

test("syslog's time stamp pads the day with a space; without a syslog daemon, lines are dropped", () => {
  expect(traditionalStamp(new Date(2026, 10, 4, 3, 2, 1).getTime())).toBe("Nov  4 03:02:01");
  const syslog = openSyslog("test", "daemon", join(folder, "no-such-socket"));
  syslog.write("info", "text");
  syslog.close();
});

/** Starts a daemon that is a shell script and reports through descriptor 3. */
const daemon = (script: string) => startDaemon(["/bin/sh", "-c", script], 2000);

test("a daemon that waits for something has started, and reports what it is waiting for", async () => {
  const waits = await daemon("echo ready: its address >&3; exec 3>&-; sleep 0.2");
  expect(waits).toMatchObject({ exit: 0, message: "its address" });
});

test("a daemon that crashes is restarted, unless it was stopped on purpose or its pid file is gone", async () => {
  const pidFile = join(folder, "kept.pid");
  const runs = join(folder, "runs");
  /** Runs a script with restarts. Returns its last exit code and how often it ran. */
  const run = async (script: string) => {
    rmSync(runs, { force: true });
    writeFileSync(pidFile, "");
    const line = `echo run >> ${runs}; n=$(wc -l < ${runs}); ${script}`;
    const [shell = "", option = "", keeper = "", ...words] = withRestarts(
      ["/bin/sh", "-c", line],
      pidFile,
    );
    const quick = keeper.replace(/sleep .*/, "sleep 0");
    const child = Bun.spawn([shell, option, quick, ...words], { stderr: "ignore" });
    return { exit: await child.exited, runs: readFileSync(runs, "utf8").split("\n").length - 1 };
  };
  expect(await run("exit 0")).toEqual({ exit: 0, runs: 1 });
  expect(await run("exit 8")).toEqual({ exit: 8, runs: 1 });
  expect(await run("kill -TERM $$")).toEqual({ exit: 143, runs: 1 });
  expect(await run("[ $n = 3 ] && exit 0; kill -KILL $$")).toEqual({ exit: 0, runs: 3 });
  expect(await run("[ $n = 2 ] && exit 0; exit 70")).toEqual({ exit: 0, runs: 2 });
  expect(await run("kill -SEGV $$")).toEqual({ exit: 139, runs: 5 });
  expect(await run(`rm ${pidFile}; kill -KILL $$`)).toEqual({ exit: 137, runs: 1 });
});

test("starting a daemon ends with its report, its exit or a timeout", async () => {
  expect(await daemon("echo ready >&3; exec 3>&-; sleep 0.2")).toMatchObject({ exit: 0 });
  expect(await daemon("echo cannot bind >&3; exit 1")).toMatchObject({
    exit: 1,
    message: "cannot bind",
  });
  expect(await daemon("exit 7")).toMatchObject({ exit: 7, message: "exited with 7" });
  const slow = await startDaemon(["/bin/sh", "-c", "sleep 1"], 50);
  expect(slow).toMatchObject({ exit: 1, message: "not ready after 0.05 s" });
  const missing = await startDaemon(["/nonexistent"], 1000);
  expect(missing.exit).toBe(1);
});
