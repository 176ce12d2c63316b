import { expect, test } from "bun:test";
import { mkdtempSync, readdirSync, readlinkSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { Watchers } from "../../../../lib/daemon/pacemakerd/watching/watchers.ts";
import { until } from "../../../e2e/hosts.ts";

function descriptors(): number {
  const targetOf = (fd: string) => {
    try {
      return readlinkSync(`/proc/self/fd/${fd}`);
    } catch {
      return "";
    }
  };
  return readdirSync("/proc/self/fd").filter((fd) => /pidfd|eventpoll|socket/.test(targetOf(fd)))
    .length;
}

function watchers(withCause = false) {
  const heard: string[] = [];
  const all = new Watchers(
    ({ resource, what, cause }) => heard.push(`${resource}: ${withCause ? cause : what}`),
    (text) => heard.push(text),
  );
  const watch = (resource, ...subjects) => all.set({ kind: "watch", resource, subjects });
  const hears = (count: number) =>
    until(`${count} reports`, 20_000, async () => (heard.length >= count ? heard : undefined));
  return { all, watch, hears };
}

test("the end of a process is reported, also if it came first, and nothing stays open", async () => {
  const { all, watch, hears } = watchers();
  const before = descriptors();
  const child = Bun.spawn(["sleep", "100"], { stdio: ["ignore", "ignore", "ignore"] });
  const { pid } = child;
  watch("alive", { kind: "process", pid: process.pid });
  watch("given up", { kind: "process", pid });
  watch("given up");
  watch("first", { kind: "process", pid });
  child.kill();
  await Promise.all([child.exited, hears(1)]);
  watch("late", { kind: "process", pid });
  expect(await hears(2)).toEqual(["first", "late"].map((id) => `${id}: process ${pid} has ended`));
  all.close();
  await until("all are closed", 20_000, async () => descriptors() <= before || undefined);
});

test.each([
  ["SIGKILL", "accident"],
  ["SIGUSR1", "accident"],
  ["SIGTERM", "request"],
])("an end by %s counts as: %s", async (signal, cause) => {
  const { all, watch, hears } = watchers(true);
  // This parent never collects its child, so the status can be read on any kernel.
  const parent = Bun.spawn(["sh", "-c", "sleep 100 & echo $!; exec sleep 100"]);
  const pid = Number(Buffer.from((await parent.stdout.getReader().read()).value));
  await until(
    "the shell is gone",
    20_000,
    async () => readlinkSync(`/proc/${parent.pid}/exe`).endsWith("sleep") || undefined,
  );
  watch("r", { kind: "process", pid });
  process.kill(pid, signal);
  expect(await hears(1).finally(() => parent.kill())).toEqual([`r: ${cause}`]);
  all.close();
});

test("without a status the pid file tells, and it names the successor", async () => {
  const { all, watch, hears } = watchers(true);
  const folder = mkdtempSync(`${tmpdir()}/watchers`);
  const { pid } = Bun.spawnSync(["true"]);
  writeFileSync(`${folder}/left`, `${pid}\n`);
  watch("crashed", { kind: "process", pid, pidFile: `${folder}/left` });
  await hears(1);
  watch("restarted", { kind: "process", pid, pidFile: `${folder}/removed` });
  await hears(2);
  writeFileSync(`${folder}/removed`, `${Bun.spawnSync(["true"]).pid}\n`);
  expect(await hears(3)).toEqual([
    "crashed: accident",
    "restarted: request",
    "restarted: accident",
  ]);
  all.close();
  rmSync(folder, { recursive: true });
});

test("an address that the host lacks is reported", async () => {
  const { all, watch, hears } = watchers();
  watch("here", { kind: "address", ip: "127.0.0.0", offset: 1 });
  watch("away", { kind: "address", ip: "2001:DB8:0::1", offset: 0 });
  expect(await hears(1)).toEqual(["away: the address 2001:db8::1 is gone"]);
  all.close();
});

test("what cannot be watched causes one warning", async () => {
  const { all, watch, hears } = watchers();
  for (const id of ["a", "b"]) watch(id, { kind: "process", pid: -1 });
  expect(await hears(1)).toEqual([expect.stringMatching(/^Cannot watch processes \(Invalid arg/)]);
  all.close();
});
