/** The daemons outlast a host that can make no further thread or process, as when an application has used up the process numbers. */
import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { existsSync, mkdirSync, readFileSync, rmdirSync, writeFileSync } from "node:fs";
import { allOnline, startNodes } from "../e2e/cluster.ts";
import { Lab, whyNotAsRoot } from "../e2e/hosts.ts";
import { whyNoWatchdogs } from "../e2e/rights.ts";
import { retried } from "../e2e/wait.ts";

const GROUPS = existsSync("/sys/fs/cgroup/pids") ? "/sys/fs/cgroup/pids" : "/sys/fs/cgroup";
const GROUP = `${GROUPS}/quorate-troubles${process.pid}`;

function whyNoLimit() {
  try {
    mkdirSync(GROUP);
    const hasLimit = existsSync(`${GROUP}/pids.max`);
    rmdirSync(GROUP);
    return hasLimit ? undefined : "control groups cannot limit the number of processes here";
  } catch (error) {
    return `no control group can be made (${error.code})`;
  }
}

const skip = whyNotAsRoot() ?? whyNoWatchdogs() ?? whyNoLimit();
if (skip !== undefined) console.log(`hosts without new threads are skipped: ${skip}`);
setDefaultTimeout(180_000);

/** The engine's helper threads would end after 10 s without work. */
const IDLE_MS = 12_000;
const OTHERS = `corosync-qnetd
crm_mon --daemonize --output-to /run/status
setsid quorate web --without-tls --everyone-is hacluster > /dev/null 2>&1 < /dev/null &`;
const REMOTED = `service pacemaker stop; service corosync stop
PCMK_authkey_location=/etc/corosync/authkey pacemaker-remoted --background`;
const MONITORED = `primitive app ocf:pacemaker:Dummy op monitor interval=2s on-fail=ignore
location there app inf: server6`;
const SCRAPE = "curl -fs --noproxy '*' localhost:7630/metrics";

// Only root can limit the processes of a lab host; the reason for a skip is printed above.
describe.skipIf(skip !== undefined)("a host without new threads and processes", () => {
  let lab: Lab;

  /** Returns our processes on server6 and server8, by their numbers on this machine. */
  async function daemons() {
    const spaces = await Promise.all(
      ["server6", "server8"].map((host) => lab.must(host, "readlink /proc/self/ns/pid")),
    );
    const space = `(?:${spaces.join().match(/\d+/g).join("|")})`;
    const rows = Bun.spawnSync(["ps", "-e", "-o", "pidns=,pid=,args="]).stdout.toString();
    const own = rows.matchAll(
      new RegExp(`^ *${space} +(\\d+) (\\S*(?:corosync|pacemaker|quorate|crm_mon).*)`, "gm"),
    );
    return new Map([...own].map(([, pid, words]) => [pid, words]));
  }

  beforeAll(async () => {
    lab = Lab.open(
      `troubles${process.pid}`,
      "3",
      "--form=nodelist",
      "--transport=knet",
      "--secauth",
    );
    for (const host of lab.hosts) {
      await lab.must(
        host,
        "mkdir -p /etc/default; echo SBD_WATCHDOG_DEV=/dev/watchdog > /etc/default/pacemaker",
      );
    }
    await startNodes(lab);
    await allOnline(lab, "server6");
    await lab.must("server6", `crm configure property stonith-watchdog-timeout=20\n${OTHERS}`);
    await lab.until("server6", `${SCRAPE} && pgrep -f 'sbd serve-watchdo[g]'`);
    await lab.must("server8", REMOTED);
    await lab.must("server6", `crm configure <<END\n${MONITORED}\nEND`);
    await lab.until("server7", "crm_mon -1 | grep 'app.*Started server6'");
    mkdirSync(GROUP);
  });

  afterAll(async () => {
    lab?.down();
    if (existsSync(GROUP)) await retried(20_000, () => rmdirSync(GROUP));
  });

  test("keeps its daemons, its place in the ring and its watchdog fed", async () => {
    await Bun.sleep(IDLE_MS);
    const before = await daemons();
    expect(before.size).toBeGreaterThanOrEqual(9);
    for (const pid of before.keys()) writeFileSync(`${GROUP}/cgroup.procs`, pid);
    writeFileSync(`${GROUP}/pids.max`, "0");
    const work = `crm_attribute -n rack -v $n; corosync-quorumtool -s; corosync-qnetd-tool -s; ${SCRAPE}`;
    await lab.must("server6", `set -e; for n in $(seq 15); do ${work}; sleep 1; done`, 150_000);
    // Monitors need no new process while the one that serves them lives.
    expect(await lab.must("server7", "crm_mon -1")).not.toContain("EAGAIN");
    for (const [pid, words] of before) if (words.includes(" agent")) process.kill(Number(pid));
    await lab.until("server7", "crm_mon -1 | grep 'cannot be started: EAGAIN'");
    await lab.must("server6", `set -e; for n in $(seq 10); do ${work}; sleep 1; done`, 150_000);
    expect(readFileSync(`${GROUP}/pids.events`, "utf8")).toMatch(/^max [1-9]/m);
    // An agent that was ready for the next monitor may have ended.
    const lasting = (all) => [...all].filter(([, words]) => !words.includes(" agent"));
    expect(lasting(await daemons())).toEqual(lasting(before));
    expect(lab.verb("log")).not.toMatch(/watchdog|sysrq/);
    await lab.must("server7", "crm_mon -1 | grep 'Online: . server6 server7 '");
  });

  test("runs resources again afterwards", async () => {
    writeFileSync(`${GROUP}/pids.max`, "max");
    const lines = "primitive db ocf:pacemaker:Dummy\nlocation here db inf: server6";
    await lab.must("server6", `crm configure <<END\n${lines}\nEND`);
    await lab.until("server7", "crm_mon -1 | grep 'db.*Started server6'", 90_000);
  });
});
