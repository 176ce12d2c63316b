import { expect, test } from "bun:test";
import { readFileSync, realpathSync } from "node:fs";
import { join } from "node:path";
import { lockProgram, programMappings } from "../../../lib/runtime/ffi/memory-lock.ts";

const CAP_IPC_LOCK = 1n << 14n;

test("programs and libraries are found, shared memory and the heap are not", () => {
  const maps = `55d0a000-55d0c000 r-xp 00000000 fe:00 123 /usr/bin/program
6f0000000000-6f000d000000 r--p 00000000 fe:00 5 /usr/lib/locale/locale-archive
7f0000000000-7f0000001000 rw-p 00000000 00:00 0
7f0000002000-7f0000004000 r-xp 00001000 fe:00 77 /usr/lib/a library.so
7f0000004000-7f0000005000 ---p 00003000 fe:00 77 /usr/lib/a library.so
7f0000009000-7f000000a000 rw-p 00004000 fe:00 77 /usr/lib/a library.so
7f0000005000-7f0000006000 rw-s 00000000 00:1b 9 /dev/shm/qb-1-2/qb-request-cmap-data
7f0000007000-7f0000008000 r-xp 00000000 00:1b 9 /tmp/gone (deleted)
7ffd00000000-7ffd00021000 rw-p 00000000 00:00 0 [stack]
`;
  expect(programMappings(maps)).toEqual([
    { from: 0x55d0a000n, bytes: 0x2000n, isWritable: false },
    { from: 0x7f0000002000n, bytes: 0x2000n, isWritable: false },
    { from: 0x7f0000009000n, bytes: 0x1000n, isWritable: true },
  ]);
});

/** Asks the kernel and not `lockProgram`, so that a fault of that function cannot turn into a skip. */
function mayLock(): boolean {
  const own = (file: string) => readFileSync(`/proc/self/${file}`, "utf8");
  if (/^Max locked memory +unlimited/m.test(own("limits"))) return true;
  const capabilities = BigInt(`0x${/^CapEff:\t(\w+)/m.exec(own("status"))?.[1]}`);
  // In a user namespace, the capability does not lift the limit.
  return (capabilities & CAP_IPC_LOCK) !== 0n && /^ *0 +0 +4294967295$/m.test(own("uid_map"));
}

if (!mayLock()) console.log("skipped: locking memory, which needs CAP_IPC_LOCK or no limit");
test.skipIf(!mayLock())(
  "locking keeps the code in memory, but not the address space that the heap has reserved",
  () => {
    expect(lockProgram()).toBe(true);
    const status = readFileSync("/proc/self/status", "utf8");
    const kilobytes = (name: string) => Number(new RegExp(`${name}:\\s+(\\d+)`).exec(status)?.[1]);
    expect(kilobytes("VmLck")).toBeGreaterThan(0);
    expect(kilobytes("VmLck")).toBeLessThan(400_000);
    // Also code that has never run.
    const mappings = readFileSync("/proc/self/smaps", "utf8").split(/(?<=VmFlags.*)\n/);
    const own = mappings.filter((one) => one.includes(` ${realpathSync(process.execPath)}\n`));
    const sizes = (name) => own.map((one) => new RegExp(`^${name}: +(\\d+)`, "m").exec(one)[1]);
    expect(own).not.toBeEmpty();
    expect(sizes("Rss")).toEqual(sizes("Size"));
  },
);

test.skipIf(!mayLock())(
  "a locked process has all its memory locked, and new buffers are empty although the kernel no longer clears freed pages",
  () => {
    const module = join(import.meta.dir, "../../../lib/runtime/ffi/memory-lock.ts");
    const script = `
      const isLocked = (await import("${module}")).lockProcess();
      let isDirty = false;
      for (let round = 0; round < 12; round++) {
        for (const bytes of [5000, 100_000, 1 << 20, 20 << 20]) {
          const buffer = Buffer.from(new ArrayBuffer(bytes));
          isDirty ||= buffer.includes(7);
          buffer.fill(7);
        }
        Bun.gc(true);
      }
      const mappings = (await Bun.file("/proc/self/smaps").text()).split(/(?<=VmFlags.*)\\n/);
      const free = mappings.filter((one) => /^Anonymous: +[1-9]/m.test(one) && !/VmFlags.* lo/.test(one));
      console.log(JSON.stringify({ isLocked, isDirty, free }));`;
    const { stdout } = Bun.spawnSync([process.execPath, "-e", script]);
    expect(JSON.parse(stdout.toString())).toEqual({ isLocked: true, isDirty: false, free: [] });
  },
  30_000,
);
