/** Slow is not dead: hosts with a watchdog stay up while their manager is slow or their disks hang. */
import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { allOnline, startNodes } from "../e2e/cluster.ts";
import { Lab, until, whyNot } from "../e2e/hosts.ts";
import { whyNoWatchdogs } from "../e2e/rights.ts";

const skip = whyNot() ?? whyNoWatchdogs();
if (skip !== undefined) console.log(`e2e of slow hosts skipped: ${skip}`);

setDefaultTimeout(180_000);

const MANAGER = "$(cat /run/pacemakerd.pid)";
const COROSYNC = "$(corosync --pid)";
/** Longer than the watchdog allows. */
const HANG_MS = 14_000;

describe.skipIf(skip !== undefined)("hosts with a watchdog", () => {
  let lab: Lab;
  const each = (line: string) => Promise.all(lab.hosts.map((host) => lab.must(host, line)));
  const resets = () => lab.verb("log").match(/watchdog|sysrq/g) ?? [];
  const succeeds = (host: string, line: string) =>
    until(line, 90_000, async () => ((await lab.sh(host, line)).exit === 0 ? true : undefined));
  /** A durable write begins with a temporary file, and opening a FIFO waits for its reader. */
  const hang = (path: string, pid: string) => `mkfifo ${path}.${pid}.tmp`;
  const release = (path: string, pid: string) =>
    `f=${path}.${pid}.tmp; exec 3<> $f; rm -f $f; sleep 1`;

  beforeAll(async () => {
    lab = Lab.open(`slow${process.pid}`, "3", "--form=nodelist", "--transport=knet", "--secauth");
    await each(
      "mkdir -p /etc/default; echo SBD_WATCHDOG_DEV=/dev/watchdog > /etc/default/pacemaker",
    );
    await startNodes(lab);
    await allOnline(lab, "server6");
    await lab.must(
      "server6",
      "crm configure property stonith-watchdog-timeout=20 load-threshold=10000%",
    );
    await lab.must(
      "server6",
      "crm configure primitive db ocf:pacemaker:Dummy op monitor interval=5s",
    );
    await succeeds("server6", "crm_mon -1 | grep 'db.*Started'");
  });

  afterAll(() => {
    lab?.down();
  });

  test("stay up while the manager runs for 0.3 s in every 3 s", async () => {
    const turn = `kill -STOP ${MANAGER}; sleep 2.7; kill -CONT ${MANAGER}; sleep 0.3`;
    await each(`for n in 1 2 3 4 5 6; do ${turn}; done`);
    expect(resets()).toEqual([]);
  });

  test("stay up while no disk takes the configuration, and acknowledge a change only afterwards", async () => {
    const path = "/var/lib/pacemaker/cib/quorate.seq";
    await each(hang(path, MANAGER));
    let isAnswered = false;
    const change = lab.sh("server6", "crm_attribute -n rack -v 7").then(() => {
      isAnswered = true;
    });
    await Bun.sleep(HANG_MS);
    expect(await lab.must("server7", "crm_attribute -n rack -G -q")).toBe("7\n");
    expect(isAnswered).toBe(false);
    await each(release(path, MANAGER));
    await change;
    for (const host of lab.hosts) await succeeds(host, `grep 'name="rack"' ${path}`);
    expect(resets()).toEqual([]);
  });

  test("form a new ring while their disks do not take its number", async () => {
    const path = "$(ls /var/lib/corosync/ringid_* | head -1)";
    const staying = ["server6", "server7"];
    for (const host of staying) await lab.must(host, hang(path, COROSYNC));
    await lab.must("server8", "service corosync stop");
    await lab.must("server8", "service corosync start");
    await allOnline(lab, "server8");
    for (const host of staying) await lab.must(host, release(path, COROSYNC));
    expect(resets()).toEqual([]);
  });

  test("stay up while corosync.conf cannot be replaced", async () => {
    const path = "/etc/corosync/corosync.conf";
    await lab.must("server7", hang(path, MANAGER));
    const push = lab.sh("server6", "crm corosync set totem.token_warning 70; crm corosync push");
    await Bun.sleep(HANG_MS);
    await lab.must("server7", release(path, MANAGER));
    expect((await push).text).toContain("server7 does not respond");
    expect(resets()).toEqual([]);
  });

  test("are reset if the manager hangs for good", async () => {
    await lab.must("server8", `kill -STOP ${MANAGER}`);
    await until("server8 is reset", 60_000, async () => (resets().length > 0 ? true : undefined));
    expect(lab.verb("log")).toContain("server8 watchdog");
  });
});
