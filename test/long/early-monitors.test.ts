/**
 * Monitors that run early, on a host with systemd. Their interval is an hour, so whatever is noticed here was noticed by a watcher.
 */
import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { dirname } from "node:path";
import { shellQuote } from "../../lib/base/shell-quote.ts";
import { BINARY, Lab, until, whyNotAsRoot } from "../e2e/hosts.ts";
import { debianSystem } from "../package/debian.ts";
import { whyNoPackages } from "../packages.ts";

const skip = whyNotAsRoot() ?? whyNoPackages(["debootstrap"]);
if (skip !== undefined) console.log(`e2e of early monitors skipped: ${skip}`);

setDefaultTimeout(120_000);

const HOST = "server6";
const LOG = "/var/log/pacemaker/pacemaker.log";
const FILES = {
  "/etc/systemd/system/db.service": `[Service]
Type=exec
ExecStartPre=/bin/sleep 0.3
ExecStartPre=/usr/bin/test ! -e /run/upgrading
ExecStart=/bin/sleep infinity
ExecReload=/bin/sleep 0.3
Restart=on-failure
[Install]
Alias=database.service`,
  "/etc/systemd/system/limited.service": `[Unit]
StartLimitIntervalSec=1h
StartLimitBurst=1
[Service]
Type=notify
NotifyAccess=all
ExecStart=/bin/sh -c "systemd-notify --ready; exec sleep infinity"`,
  "/etc/corosync/corosync.conf": `totem {\nversion: 2\ncluster_name: early\ntransport: knet\n}
quorum {\nprovider: corosync_votequorum\n}
nodelist {\nnode {\nname: server6\nnodeid: 6\nring0_addr: 172.25.12.6\n}\n}`,
};
const HOURLY = "op monitor interval=1h timeout=60s";
const CONFIGURATION = `property stonith-enabled=false load-threshold=10000%
primitive db systemd:database ${HOURLY}
primitive limited systemd:limited ${HOURLY}
primitive program ocf:heartbeat:anything params binfile=/bin/sleep cmdline_options=infinity pidfile=/run/program.pid ${HOURLY}
primitive page ocf:pacemaker:ClusterMon params pidfile=/run/page.pid ${HOURLY}
primitive four IPaddr2 params ip=192.0.2.10 nic=near cidr_netmask=24 iflabel=web ${HOURLY}
primitive six IPaddr2 params ip=2001:DB8:0::10 nic=near cidr_netmask=64 ${HOURLY}
primitive speed ocf:pacemaker:ifspeed params iface=near dampen=0 ${HOURLY}`;
const ADD_INTERFACE =
  "ip link add near type veth peer name far; ip link set near up; ip link set far up";
const BREAK = {
  db: "systemctl kill -s KILL db",
  program: "kill -KILL $(cat /run/program.pid)",
  page: "kill -KILL $(cat /run/page.pid)",
  four: "ip address del 192.0.2.10/24 dev near",
  six: "ip address del 2001:db8::10/64 dev near",
};

describe.skipIf(skip !== undefined)("a monitor runs early", () => {
  let lab: Lab;
  const sh = (line: string) => lab.must(HOST, line);
  const succeeds = (line: string) =>
    until(
      line,
      60_000,
      async () => ((await lab.sh(HOST, line)).exit === 0 ? true : undefined),
      async () => (await lab.sh(HOST, `crm_mon -1rf; tail -n 30 ${LOG}`)).text,
    );
  const settle = () => sh("crm_resource --wait");
  const failures = async (id: string) => Number(await sh(`crm_failcount -qG -r ${id}`));
  const earlyRuns = async (id: string) =>
    Number((await lab.sh(HOST, `grep -c 'Monitoring ${id} early' ${LOG}`)).stdout);
  const recovers = async (id: string, fault = BREAK[id]) => {
    const before = await failures(id);
    await sh(fault);
    await succeeds(`test $(crm_failcount -qG -r ${id}) -gt ${before}`);
    await settle();
    expect(await sh(`crm_resource --locate -r ${id}`)).toContain(`is running on: ${HOST}`);
    expect(await failures(id)).toBe(before + 1);
  };
  /** Expects that a command, with two seconds after it, causes no monitor and no failure. */
  const passesUnnoticed = async (ids: readonly string[], line: string) => {
    const counts = () => Promise.all(ids.flatMap((id) => [earlyRuns(id), failures(id)]));
    const before = await counts();
    await sh(`set -e; ${line}; sleep 2`);
    expect(await counts()).toEqual(before);
  };
  /** Counts the manager's descriptors for the program or for dead processes, and the sockets for changes of the network. */
  const watchers = () =>
    sh(`pid=$(systemctl show --value -p MainPID pacemaker)
      echo $(cat /proc/$pid/fdinfo/* | grep -cE "^Pid:.(-1|$(cat /run/program.pid))$") $(grep -c ' 00000111 ' /proc/net/netlink)`);

  beforeAll(async () => {
    lab = Lab.open(`early${process.pid}`, "1", "--root", debianSystem(), "--bind", dirname(BINARY));
    await succeeds("systemctl is-active multi-user.target");
    for (const [path, text] of Object.entries(FILES)) {
      await lab.sh(HOST, `mkdir -p ${dirname(path)}; cat > ${path}`, `${text}\n`);
    }
    await sh(ADD_INTERFACE);
    await sh(
      `${shellQuote(BINARY)} install --systemd; systemctl enable db; systemctl start pacemaker`,
    );
    await succeeds("crm_mon -1 | grep Online");
    expect((await lab.sh(HOST, "crm -F configure load update -", CONFIGURATION)).exit).toBe(0);
    await settle();
  }, 900_000);

  afterAll(() => {
    lab?.down();
  });

  test.each([
    ["db", "db.service is failed"],
    ["program", "process [0-9]+ has ended"],
    ["page", "process [0-9]+ has ended"],
    ["four", "the address 192.0.2.10 is gone"],
    ["six", "the address 2001:db8::10 is gone"],
  ])("each time that %s fails, and the log says why", async (id, why) => {
    await recovers(id);
    await recovers(id);
    expect(await sh(`grep -cE 'Monitoring ${id} early: ${why}' ${LOG}`)).toBe("2\n");
  });

  test("more often than systemd would start a unit", async () => {
    for (let count = 0; count < 2; count++) await recovers("limited", "systemctl kill limited");
  });

  test("not while a package replaces a unit's program", async () => {
    await passesUnnoticed(["db"], "systemctl stop db; sleep 2; systemctl start db");
    await sh(`grep 'Leaving db to its regular monitor: db.service is inactive' ${LOG}`);
    await recovers("db");
  });

  test("without a ban if a script ends a unit by a signal, and it cannot start for a while", async () => {
    // On a busy host, the first start can come seconds after the signal.
    const failedStart = `timeout 20 sh -c "until grep -q 'Starting db again' ${LOG}; do sleep 0.1; done"`;
    await recovers(
      "db",
      `touch /run/upgrading; systemctl kill db; ${failedStart}; sleep 2; rm /run/upgrading`,
    );
    await sh(`grep 'Starting db again' ${LOG}`);
  });

  test("not while a script restarts a daemon, but when its successor is killed", async () => {
    // An older kernel does not say how a process has ended.
    const forget = "printf '6.15\\n%s' $(uname -r) | sort -CV || rm /run/program.pid";
    const start = "setsid sleep infinity <&- >&- 2>&- & echo $! > /run/program.pid";
    await passesUnnoticed(
      ["program"],
      `kill $(cat /run/program.pid); ${forget}; sleep 2; ${start}`,
    );
    await recovers("program");
  });

  test("not before an interface that was removed is back", async () => {
    const before = await failures("four");
    await passesUnnoticed(["four", "six", "speed"], "ip link del near");
    await sh(ADD_INTERFACE);
    await succeeds("ip address | grep 192.0.2.10 && ip address | grep 2001:db8::10");
    await settle();
    expect(await failures("four")).toBe(before + 1);
  });

  test("when somebody starts a unit that the cluster has taken away", async () => {
    // A lasting ban lifts the guard, which would keep the unit from starting.
    await sh(`crm -F configure location away db -inf: ${HOST}; crm_resource --wait`);
    await sh("crm resource refresh db; sleep 1");
    await settle();
    await sh("systemctl start db");
    await succeeds(`grep 'Monitoring db early: db.service is active' ${LOG}`);
    await succeeds("! systemctl is-active db");
    await sh("crm configure delete away; crm_resource --wait");
  });

  test("not when a unit is restarted or reloaded", () =>
    passesUnnoticed(
      ["db"],
      "systemctl restart db; systemctl reload db; systemctl daemon-reload; systemctl stop db; systemctl start db",
    ));

  test("also after a unit with an alias was stopped by hand for a while", async () => {
    // Unused overrides are removed every ten seconds. Without its own, systemd would restart db.
    await passesUnnoticed(["db"], "systemctl stop db; sleep 12; systemctl start db");
    await recovers("db");
  });

  test("also after systemd has restarted, and for what happened meanwhile", async () => {
    await passesUnnoticed(["db"], "systemctl daemon-reexec");
    await recovers("db");
    const kill = "kill -KILL $pid";
    await recovers(
      "db",
      `pid=$(systemctl show --value -p MainPID db); systemctl daemon-reexec & ${kill}; wait`,
    );
  });

  test("when a carrier is lost and when it is back, but not for a flap", async () => {
    await passesUnnoticed(["speed", "four"], "ip link set far down; sleep 0.2; ip link set far up");
    const before = await failures("four");
    await sh("ip link set far down");
    await succeeds("attrd_updater -Q -n ifspeed | grep 'value=.0.$'");
    await sh("ip link set far up");
    await succeeds("attrd_updater -Q -n ifspeed | grep 'value=.[1-9]'");
    expect(await failures("four")).toBe(before);
  });

  test("only a few times in a storm, and still for the failure after it", async () => {
    // A second copy on another interface comes and goes, so each monitor succeeds.
    const copy = (verb: string) => `ip address ${verb} 192.0.2.10/32 dev far; sleep 0.1`;
    const [runs, failed] = [await earlyRuns("four"), await failures("four")];
    const seconds = Number(
      await sh(`for n in $(seq 25); do ${copy("add")}; ${copy("del")}; done; echo $SECONDS`),
    );
    const more = (await earlyRuns("four")) - runs;
    expect(more).toBeGreaterThan(0);
    expect(more).toBeLessThanOrEqual(3 * Math.ceil((seconds + 2) / 10));
    expect(await failures("four")).toBe(failed);
    await recovers("four");
  });

  test("for what the previous manager has started", async () => {
    const pid = await sh("cat /run/program.pid");
    await sh("kill -KILL $(systemctl show --value -p MainPID pacemaker); sleep 1");
    await succeeds("crm_mon -1 | grep 'program.*Started' && crm_resource --wait");
    expect(await sh("cat /run/program.pid")).toBe(pid);
    for (const id of ["program", "db", "four"]) await recovers(id);
  });

  test("not for a resource that is unmanaged", async () => {
    await sh("crm resource unmanage db");
    await settle();
    await passesUnnoticed(["db"], "systemctl stop db; sleep 1; systemctl start db");
    await sh("crm resource manage db");
    await settle();
    await recovers("db");
  });

  test("not in maintenance, when nothing is held open for that either", async () => {
    expect(await watchers()).toBe("1 1\n");
    await sh("crm configure property maintenance-mode=true");
    await settle();
    expect(await watchers()).toBe("0 0\n");
    await passesUnnoticed(Object.keys(BREAK), Object.values(BREAK).join("; "));
    expect(await sh(`grep -c 'Cannot watch' ${LOG} || true`)).toBe("0\n");
  });
});
