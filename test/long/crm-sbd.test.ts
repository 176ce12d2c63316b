/** `crm cluster init` with sbd, and `crm sbd`, on hosts with watchdogs and shared disks. */
import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import type { Lab } from "../e2e/hosts.ts";
import { whyNoLoopDevices, whyNoWatchdogs } from "../e2e/rights.ts";
import { SharedDisk } from "../e2e/shared-disk.ts";
import { SLOW_MS } from "./changing-hosts.ts";
import { BLOCKED_RESOURCE, NOTING_AGENT, noted, sshLab, whyNoSsh } from "./ssh-hosts.ts";

const skip = whyNoSsh() ?? whyNoWatchdogs() ?? whyNoLoopDevices();
if (skip !== undefined) console.log(`crm sbd skipped: ${skip}`);
setDefaultTimeout(SLOW_MS);

const IS_PAUSED = "crm configure show | grep -q 'maintenance-mode=.\\?true'";
const HAS_NO_MANAGER = "! test -e /run/pacemakerd.pid";

describe.skipIf(skip !== undefined)("sbd through crm", () => {
  let lab: Lab;
  let disks: SharedDisk[];
  let pids: (number | undefined)[];
  const run = (line, host = "server6") => lab.must(host, line, SLOW_MS);
  const refusal = async (line) => {
    const { exit, stderr } = await lab.sh("server6", line, undefined, SLOW_MS);
    expect(exit).toBe(1);
    return stderr;
  };
  /** The service has not been touched, no host was reset, and all are guarded. */
  const expectCalm = async () => {
    await lab.until("server7", "crm sbd status && crm_mon -1 | grep -q 'web.*Started server8$'");
    expect(await noted(lab)).toEqual([]);
    expect(lab.hosts.map((host) => lab.pidOf(host))).toEqual(pids);
  };

  /** Sends a signal to a command when a condition holds. Returns the commands that it has advised. */
  const interrupt = async (command: string, signal: string, isDue: string): Promise<string[]> => {
    const printed = await run(`env --default-signal=INT ${command} > /run/printed 2>&1 &
      until ${isDue}; do sleep 0.02; done; kill -${signal} $!; ! wait $! && cat /run/printed`);
    expect(printed).toContain("maintenance mode stays on");
    return printed.match(/(?<=^ {4}).+/gm) ?? [];
  };
  const finishByHand = async (steps: readonly string[]): Promise<void> => {
    const isOnline = "crm_mon -1 | grep -q ' Online:.*server6'";
    await run(`${isOnline} || crm cluster restart`);
    await lab.until("server6", "crm_mon -1 | grep -q 'Online:.*server6 server7 server8'", SLOW_MS);
    await run(IS_PAUSED);
    for (const step of steps) await run(step);
    await run(`! ${IS_PAUSED}`);
    await expectCalm();
  };

  beforeAll(async () => {
    disks = [new SharedDisk(), new SharedDisk()];
    lab = await sshLab(
      "crmsbd",
      undefined,
      "--bare",
      ...disks.flatMap(({ folder }) => ["--bind", folder]),
    );
    for (const host of lab.hosts) await run(NOTING_AGENT, host);
    pids = lab.hosts.map((host) => lab.pidOf(host));
  });
  afterAll(() => {
    lab.down();
    for (const disk of disks) disk.remove();
  });

  test("init -S guards the first node, and those that join", async () => {
    await run("crm cluster init -S -y");
    const second = await lab.sh("server7", "crm cluster join -c server6 -y");
    expect(second).toMatchObject({ exit: 0, stderr: expect.stringContaining("with two nodes") });
    await run("crm cluster join -c server7 -y", "server8");
    await run(`crm configure <<END
      primitive web lsb:noting op monitor interval=10s
      location near web 100: server8
END`);
    await lab.until("server8", "test -e /run/noting");
    await noted(lab);
    await expectCalm();
  });

  test("another timeout needs maintenance mode, and is then what the nodes state", async () => {
    expect(await refusal("crm sbd configure watchdog-timeout=20")).toContain("would stop web");
    expect(await refusal("crm -F sbd configure watchdog-device=/etc/passwd")).toContain(
      "has no watchdog",
    );
    await run("crm -F sbd configure watchdog-timeout=20");
    await expectCalm();
    expect(await run("crm sbd configure show", "server8")).toMatch(
      /TIMEOUT=20\n.*watchdog-timeout=40\n/s,
    );
    for (const host of lab.hosts) {
      const stated = await run(`crm node attribute ${host} show '#watchdog'`);
      expect(stated).toMatch(/value=20/);
    }
    const { stderr } = await lab.sh("server6", "quorate failover 30s");
    expect(stderr).toContain("with the watchdog; the least time is 43.4s");
  });

  test.each([
    ["INT", "maintenance mode has begun", IS_PAUSED, 15],
    ["KILL", "the manager here has left", HAS_NO_MANAGER, 21],
    ["KILL", "corosync here has left", "! test -e /run/corosync.pid", 22],
  ])(
    "after SIG%s when %s, the printed commands finish the change",
    async (signal, _when, isDue, seconds) => {
      const command = `crm -F sbd configure watchdog-timeout=${seconds}`;
      await finishByHand(await interrupt(command, signal, isDue));
      expect(await run("crm sbd configure show", "server8")).toMatch(
        new RegExp(`TIMEOUT=${seconds}\n.*watchdog-timeout=${2 * seconds}\n`, "s"),
      );
    },
  );

  test("a blocked resource needs maintenance mode too, since it would hold up the restart", async () => {
    await run(`crm -w resource stop web; ${BLOCKED_RESOURCE}`);
    const change = "sbd configure watchdog-timeout=23";
    expect(await refusal(`crm ${change}`)).toMatch(/nothing was changed.*bad would hold up/);
    await run(`crm -F ${change} && crm -w resource stop bad && crm configure delete bad`);
    await run("crm -w resource start web");
    expect(await noted(lab)).toEqual(["start", "stop"]);
    await expectCalm();
  });

  test("a second command waits for the first", async () => {
    const printed = await run(`crm -F sbd configure watchdog-timeout=23 > /dev/null 2>&1 &
      until ${IS_PAUSED}; do sleep 0.02; done
      crm -F sbd configure watchdog-timeout=24 2>&1 && wait $!`);
    expect(printed).toContain("waiting for an earlier change of sbd");
    await run(`! ${IS_PAUSED}`);
    await expectCalm();
  });

  test("disks replace the watchdogs, and can be added, retimed and removed", async () => {
    const [one, two] = disks.map(({ path }) => path);
    expect(await refusal(`crm cluster init sbd -s ${one} -y`)).toContain("set up already");
    await run(`crm -F cluster init sbd -s ${one} -y`);
    await expectCalm();
    await run(`mkswap ${two}`);
    expect(await refusal(`crm -F sbd device add ${two}`)).toContain("contains data (swap)");
    await run(`wipefs -a ${two}; crm -F sbd device add ${two}`);
    expect(await refusal("crm -F sbd configure watchdog-timeout=10 msgwait-timeout=11")).toContain(
      "too early",
    );
    await run("crm -F sbd configure watchdog-timeout=10");
    const dump = await run("crm sbd configure show disk_metadata", "server7");
    expect(dump.match(/msgwait\) +: 20\n/g)).toHaveLength(2);
    const { stderr } = await lab.sh("server6", "quorate failover 3s");
    expect(stderr).toContain("with sbd; the least time is 23.4s");
    expect(await run("quorate failover 23.4s")).toContain("20.00 s  sbd resets it");
    await run(`crm -F sbd device remove ${one}`);
    await expectCalm();
    expect(await run("crm configure show stonith-sbd")).not.toMatch(/target-role|\/disk/);
  });

  test("the printed commands finish a change of the disks and of their timeouts", async () => {
    const [one] = disks.map(({ path }) => path);
    await finishByHand(await interrupt(`crm -F sbd device add ${one}`, "KILL", HAS_NO_MANAGER));
    const retime = "crm -F sbd configure watchdog-timeout=9";
    await finishByHand(await interrupt(retime, "INT", HAS_NO_MANAGER));
    const dump = await run("crm sbd configure show disk_metadata", "server7");
    expect(dump.match(/msgwait\) +: 18\n/g)).toHaveLength(2);
    expect(await run("crm configure show stonith-sbd")).not.toContain("target-role");
  });

  test("the disk then fences a node, and no change is made without it", async () => {
    await run("stonith_admin --reboot server7 --timeout 100");
    expect(lab.pidOf("server7")).not.toBe(pids[1]);
    await lab.until("server6", "crm_mon -1 | grep -q 'OFFLINE.*server7'");
    expect(await refusal("crm -F sbd purge")).toContain("server7 is not online");
    expect(await refusal("crm cluster start --all")).toContain("server7 cannot be reached");
    await run(`${NOTING_AGENT}; crm cluster start`, "server7");
    pids = lab.hosts.map((host) => lab.pidOf(host));
    await expectCalm();
  });

  test("purge leaves nothing that relies on sbd", async () => {
    await run("crm -F sbd purge");
    await expectCalm();
    expect(await run("crm configure show")).toMatch(/^(?!.*stonith-sbd).*stonith-enabled="?false/s);
    for (const host of lab.hosts)
      await run("test ! -e /run/sbd.pid -a -e /etc/default/sbd.bak", host);
  });
});

test.skipIf(skip !== undefined)("one init sets up nodes, a disk and a quorum device", async () => {
  const disk = new SharedDisk();
  const lab = await sshLab("crmall", ["server6"], "--bare", "--bind", disk.folder);
  const run = (line) => lab.must("server6", line, SLOW_MS);
  try {
    // With sbd at its usual path, as from a package, the device gets the agent fence_sbd.
    const usual = `printf '#!/bin/sh\\nexec %s "$@"' "$(which sbd)" > /etc/sbd; chmod +x /etc/sbd`;
    for (const host of lab.hosts)
      await lab.must(host, `${usual}; mount --bind /etc/sbd /usr/sbin/sbd`);
    await run(
      `crm cluster init -y -N server7 -s ${disk.path} --qnetd-hostname server8 --qdevice-algo lms`,
    );
    await lab.until("server7", "crm sbd status");
    expect(await run("crm configure show stonith-sbd")).toContain("stonith:fence_sbd");
    expect(await run("corosync-quorumtool -s")).toMatch(/Total votes: +3\n/);
    await run("crm cluster remove -F server7 server6");
    await run("crm cluster init -y --qnetd-hostname server8");
    expect(await run("corosync-quorumtool -s")).toMatch(/Quorate: +Yes/);
  } finally {
    lab.down();
    disk.remove();
  }
});
