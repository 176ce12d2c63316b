/**
 * The power of lab hosts. No host can reset the machine, with either stack; the switch, the watchdog and the reset trigger each
 * affect only one host; and Debian's Pacemaker can fence with fence_lab. The machine's own devices are only looked at.
 */
import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { existsSync, readdirSync } from "node:fs";
import { allOnline, clusterOf } from "./cluster.ts";
import { Lab, until, whyNot } from "./hosts.ts";
import { processesIn, processOf } from "./machine.ts";
import { whyNoWatchdogs } from "./rights.ts";
import { retried } from "./wait.ts";

const skip = whyNot();
if (skip !== undefined) console.log(`skipped: power: ${skip}`);
const trigger = "/proc/sysrq-trigger";
if (!existsSync(trigger))
  console.log(`skipped: the check of ${trigger}, which this machine does not have`);
const noFuse = whyNoWatchdogs();
const hasFuse = noFuse === undefined;
if (!hasFuse) console.log(`skipped: the watchdogs of hosts: ${noFuse}`);

setDefaultTimeout(90_000);

/** Fails if a host could reach anything that resets the machine. */
async function expectHarmless(lab: Lab): Promise<void> {
  for (const host of lab.hosts) {
    const same = (path: string) => lab.must(host, `stat -c '%d %i %F' ${path}`);
    if (existsSync(trigger)) expect(await same(trigger)).toBe(await same("/dev/sysrq-trigger"));
    const dogs = readdirSync("/dev").filter((name) => name.startsWith("watchdog"));
    for (const name of new Set(["watchdog", "watchdog0", "sysrq-trigger", ...dogs])) {
      const kind = await lab.sh(host, `stat -c %F /dev/${name}`);
      expect(kind.stdout).toMatch(/^(regular (empty )?file\n)?$/);
    }
    const writable = "find /sys /proc/sys/kernel /proc/sys/vm -maxdepth 2 -writable | head -n 3";
    expect(await lab.must(host, writable)).toBe("");
    expect((await lab.sh(host, "mknod /tmp/watchdog c 10 130")).exit).not.toBe(0);
    expect((await lab.sh(host, "mknod /tmp/memory c 1 1")).exit).not.toBe(0);
  }
}

/** Waits until the power log has this line, and returns it. */
async function logged(lab: Lab, line: RegExp, limitMs: number): Promise<string> {
  return await until(
    `the power log has ${line}`,
    limitMs,
    async () => line.exec(lab.verb("log"))?.[0],
    async () => `${lab.verb("log")}\n${await clusterOf(lab)}`,
  );
}

describe.skipIf(skip !== undefined)("hosts with our programs", () => {
  let lab: Lab;
  beforeAll(() => {
    lab = Lab.open(`pow${process.pid}`, "2");
  });

  test("cannot reset the machine", () => expectHarmless(lab));

  test("fence_lab reports, cuts and restores power, even while the network is cut", async () => {
    const fence = (words: string) => lab.sh("server6", `/usr/sbin/fence_lab ${words}`);
    lab.verb("cut", "server6");
    expect((await fence("-o list")).stdout).toBe("server6,\nserver7,\n");
    expect((await fence("-o status -n server7")).exit).toBe(0);
    expect((await fence("-o off -n server7")).exit).toBe(0);
    expect((await fence("-o status -n server7")).exit).toBe(2);
    expect((await fence("-o on -n server7")).exit).toBe(0);
    expect(await lab.must("server7", "uname -n")).toBe("server7\n");
    // A host that is cut off when it is fenced is still cut off after it has booted.
    await lab.must("server7", "fence_lab -o reboot -n server6");
    const carrier = () => lab.must("server6", "cat /sys/class/net/eth0/carrier");
    expect(await carrier()).toBe("0\n");
    expect((await fence("-o off -n server9")).stderr).toContain("it has server6, server7");
    lab.verb("mend", "server6");
    expect(await carrier()).toBe("1\n");
  });

  test("the power switch can fail, or report success without doing anything", async () => {
    const fence = (mode: string) =>
      lab.sh("server6", "fence_lab", `action=off\nplug=server7\nmode=${mode}\n`);
    const failed = await fence("fail");
    expect(failed.exit).toBe(1);
    expect(failed.stderr).toBe("Failed: Unable to connect to the power switch\n");
    expect((await fence("record")).exit).toBe(0);
    expect(await lab.must("server7", "uname -n")).toBe("server7\n");
    await logged(lab, /server6 off server7 record recorded/, 1000);
  });

  test.skipIf(!hasFuse)("a reset request resets only the host that makes it", async () => {
    await lab.must("server6", "touch /run/before");
    await lab.sh("server7", "touch /run/before; echo b > /dev/sysrq-trigger; sleep 5");
    await logged(lab, /server7 reboot server7 sysrq done/, 10_000);
    expect((await lab.sh("server7", "ls /run/before")).exit).not.toBe(0);
    await lab.must("server6", "ls /run/before");
  });

  test.skipIf(!hasFuse)("a watchdog that is no longer fed resets its host", async () => {
    // Sets a timeout of 2 s, with the request that watchdog programs use.
    const program =
      "import fcntl, os, struct, time\n" +
      'dog = os.open("/dev/watchdog", os.O_WRONLY)\n' +
      'fcntl.ioctl(dog, 0xC0045706, struct.pack("i", 2))\n' +
      'for _ in range(5): os.write(dog, b"x"); time.sleep(0.6)\n' +
      'print("fed", flush=True); time.sleep(20)\n';
    const done = await lab.sh("server7", "python3 -", program);
    expect(done.stdout).toBe("fed\n");
    await logged(lab, /server7 reboot server7 watchdog done/, 10_000);
  });

  test.skipIf(!hasFuse)(
    "a power cut is reported only when no process of the host is left",
    async () => {
      await lab.must("server7", "(exec 3> /dev/watchdog; sleep 1000) > /dev/null 2>&1 & sleep 0.2");
      const space = (await lab.must("server7", "readlink /proc/self/ns/pid")).trim();
      // A process that has the watchdog open cannot end before the switch has been notified.
      const served = processOf(["lab", "switch", `${lab.spec.home}/lab.json`, "3"]);
      process.kill(Number(served), "SIGSTOP");
      Bun.spawn(["sh", "-c", `sleep 1.5; kill -CONT ${served}`]);
      lab.verb("kill", "server7");
      expect(processesIn(space)).toEqual([]);
    },
  );

  afterAll(() => {
    lab?.down();
  });
});

const originals = ["/usr/sbin/corosync", "/usr/sbin/pacemakerd", "/usr/sbin/crm"];
const absent = originals.find((path) => !existsSync(path));
if (absent !== undefined)
  console.log(`skipped: fencing by Debian's Pacemaker: ${absent} is missing`);
const hasOriginals = absent === undefined && process.getuid?.() === 0;

describe.skipIf(skip !== undefined || !hasOriginals)("hosts with Debian's programs", () => {
  let lab: Lab;
  beforeAll(() => {
    lab = Lab.open(`pod${process.pid}`, "--stack", "original", "--autostart");
  });

  test("cannot reset the machine", () => expectHarmless(lab));

  test("stonith_admin reboots a host with fence_lab", async () => {
    await allOnline(lab, "server6");
    await lab.must("server6", "crm configure primitive power stonith:fence_lab");
    await lab.must("server7", "touch /run/before");
    await until("the device is there", 20_000, async () =>
      (await lab.sh("server6", "stonith_admin -l server7")).stdout.includes("power")
        ? true
        : undefined,
    );
    await lab.must("server6", "stonith_admin -B server7");
    await logged(lab, /server\d reboot server7 power done/, 1000);
    expect((await lab.sh("server7", "ls /run/before")).exit).not.toBe(0);
  });

  test("a host that loses power is fenced and boots again", async () => {
    // Until server7 is back, losing server8 would leave no quorum, and nobody could fence.
    // It can be off again for a moment, if their controller has fenced it too.
    await retried(30_000, () => lab.must("server7", "crm_mon -1 | grep 'partition with quorum'"));
    await allOnline(lab, "server6");
    lab.verb("kill", "server8");
    await logged(lab, /server\d reboot server8 power done/, 60_000);
    await until("corosync runs on server8", 10_000, async () =>
      (await lab.sh("server8", "pgrep -x corosync")).exit === 0 ? true : undefined,
    );
  });

  afterAll(() => {
    lab?.down();
  });
});
