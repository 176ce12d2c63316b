/** Each way to stop the cluster ends the services, also if the manager dies or hangs. Only the host's own files tell what runs. */
import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { dirname } from "node:path";
import { BINARY, Lab, whyNotAsRoot } from "../e2e/hosts.ts";
import { debianSystem } from "../package/debian.ts";
import { whyNoPackages } from "../packages.ts";

const skip = whyNotAsRoot();
if (skip !== undefined) console.log(`skipped: interrupted stops: ${skip}`);
setDefaultTimeout(600_000);

const STOP_MS = 120_000;
/** Its stop lasts as long as /run/hold exists. */
const AGENT = `mkdir -p /usr/lib/ocf/resource.d/test; cat > /usr/lib/ocf/resource.d/test/held <<'END'
#!/bin/sh
case $1 in
  meta-data) echo '<resource-agent name="held"><parameters/><actions/></resource-agent>' ;;
  start) touch /run/d ;;
  stop) test ! -e /run/fail || exit 1; touch /run/stopping; while test -e /run/hold; do sleep 0.1; done; rm -f /run/d ;;
  *) test -e /run/d || exit 7 ;;
esac
END
chmod +x /usr/lib/ocf/resource.d/test/held`;
const MANAGER = "$(cat /run/pacemakerd.pid)";
const COROSYNC = "$(cat /run/corosync.pid)";
/** systemd sends SIGCONT with its SIGTERM, so one SIGSTOP would not last. */
const HANG = `kill -STOP ${MANAGER}; setsid sh -c "while kill -STOP ${MANAGER}; do sleep 0.005; done" > /dev/null 2>&1 &`;
const KILL_DURING_STOP = `touch /run/hold; rm -f /run/stopping
  (until test -e /run/stopping; do sleep 0.1; done; kill -9 ${MANAGER}; sleep 0.5; rm /run/hold) > /dev/null 2>&1 &`;

describe.skipIf(skip !== undefined).each([
  ["with systemd", "systemctl stop corosync", "systemctl stop pacemaker"],
  ["without systemd", "service corosync stop", "service pacemaker stop"],
])("%s", (init, stopCorosync, stopManager) => {
  const hasSystemd = init === "with systemd";
  let lab: Lab;
  const must = (line) => lab.must("server6", line, STOP_MS);
  const until = (line) => lab.until("server6", line, STOP_MS);

  async function startWith(version: number): Promise<void> {
    await must(`crm cluster stop && rm -f /run/pacemaker.failures
      sed -i 's/ver: [01]/ver: ${version}/' /etc/corosync/corosync.conf && crm cluster start`);
    await until("test -e /run/d && crm_resource --wait");
  }

  beforeAll(async () => {
    const system = hasSystemd ? ["--root", debianSystem(), "--bind", dirname(BINARY)] : ["--bare"];
    lab = Lab.open(`stops${process.pid}`, "1", ...system);
    if (hasSystemd) await until("systemctl is-active multi-user.target");
    const install = hasSystemd
      ? `${BINARY} install --systemd`
      : "cp -a /usr/lib/ocf/resource.d /run/ocf; mount --bind /run/ocf /usr/lib/ocf/resource.d";
    await must(`set -e; ${install}; ${AGENT}
      crm cluster init -y; crm -w configure primitive d ocf:test:held op stop timeout=60s`);
  });
  afterAll(() => lab?.down());

  describe.each([0, 1])("and ver: %d", (version) => {
    test.each(["crm cluster stop", "crm cluster stop --all", stopCorosync, stopManager])(
      "%s ends the service, although the manager is killed meanwhile",
      async (stop) => {
        await startWith(version);
        expect(await must(`${KILL_DURING_STOP}\n${stop} > /dev/null && ls /run`)).not.toMatch(
          /^d$/m,
        );
      },
    );

    test.each(["crm cluster stop", stopCorosync])(
      "%s ends the service, although both daemons have just been killed",
      async (stop) => {
        await startWith(version);
        const files = await must(`kill -9 ${MANAGER} ${COROSYNC}; ${stop} > /dev/null && ls /run`);
        expect(files).not.toMatch(/^d$/m);
      },
    );
  });

  test("a stop waits for the service, although corosync is killed meanwhile", async () => {
    await startWith(0);
    const kill = KILL_DURING_STOP.replace(`${MANAGER}; sleep 0.5`, `${COROSYNC}; sleep 3`);
    expect(await must(`${kill}\n${stopCorosync} > /dev/null && ls /run`)).not.toMatch(/^d$/m);
  });

  test("a stop ends the service of a manager that hangs", async () => {
    await startWith(hasSystemd ? 1 : 0);
    expect(await must(`${HANG}\ncrm cluster stop && ls /run`)).not.toMatch(/^d$/m);
  });

  test("a manager that hangs is replaced, although corosync has crashed", async () => {
    await startWith(hasSystemd ? 0 : 1);
    const before = (await must(`echo ${MANAGER}; ${HANG}\nkill -9 ${COROSYNC}`)).trim();
    await until(`test ! -e /proc/${before} && crm_mon -1 | grep 'Started server6'`);
    await until("{ journalctl; cat /var/log/*/*.log; } | grep 'was ended with SIGKILL'");
  });

  test("a stop fails if the service does not stop", async () => {
    await startWith(0);
    await must("crm -w configure property shutdown-escalation=3s; touch /run/fail");
    const { exit, stderr } = await lab.sh("server6", "crm cluster stop", undefined, STOP_MS);
    expect([exit, stderr]).toEqual([1, expect.stringContaining("d could not be stopped")]);
    await must("rm /run/fail; crm cluster start");
    await until("crm resource cleanup && crm -w configure property shutdown-escalation=20min");
  });

  test.each([
    ["crm cluster restart", 0],
    ["crm cluster restart", 1],
    ["crm cluster stop || crm cluster restart --all", 0],
    ["service corosync restart", 1],
    ["service pacemaker restart", 1],
  ])("%s goes on if the service does not stop (ver: %d)", async (restart, version) => {
    await startWith(version);
    await must("crm -w configure property shutdown-escalation=1s; touch /run/fail");
    const before = (await must(`echo ${MANAGER}; (${restart}) > /dev/null`)).trim();
    await until(`test ! -e /proc/${before} && crmadmin --pacemakerd`);
    await must("rm /run/fail");
    await until("crm resource cleanup && crm -w configure property shutdown-escalation=20min");
  });

  test("a stop says why it waits if no manager can start", async () => {
    await startWith(0);
    const advice = "stop them by hand and remove /run/pacemakerd.has-resources";
    await must(`mv /var/lib/pacemaker/pengine /run/pengine; touch /var/lib/pacemaker/pengine
      kill -9 ${MANAGER}; (crm cluster stop; echo "exit $?") > /run/printed 2>&1 &`);
    await until(`grep '${advice}' /run/printed`);
    await until(`{ journalctl; cat /var/log/*/*.log; } | grep '${advice}'`);
    await must("rm /run/d /run/pacemakerd.has-resources");
    await until("grep 'exit 0' /run/printed");
    await must("rm /var/lib/pacemaker/pengine; mv /run/pengine /var/lib/pacemaker");
  });

  test("in maintenance mode, the service stays", async () => {
    await startWith(0);
    await must(`crm -w configure property maintenance-mode=true; kill -9 ${MANAGER}`);
    expect(await must("crm cluster stop && ls /run")).toMatch(/^d$/m);
  });
});

// Skipped where no lab can run; the top of this file prints why.
describe.skipIf(skip !== undefined)("among three nodes without fencing", () => {
  let lab: Lab;
  const must = (line, host = "server6") => lab.must(host, line, STOP_MS);
  const until = (line, host = "server6") => lab.until(host, line, STOP_MS);
  const isWhole = "crm_mon -1 | grep 'Online:.*server6 server7 server8' && crm_resource --wait";
  const IS_BASE_HERE = "ls /run/*/Dummy-a.state";

  beforeAll(async () => {
    lab = Lab.open(`stops${process.pid}`, "3", "--form", "nodelist");
    const agents =
      "cp -a /usr/lib/ocf/resource.d /run/ocf; mount --bind /run/ocf /usr/lib/ocf/resource.d";
    for (const host of lab.hosts) await must(`${agents}; ${AGENT}\ncrm cluster start`, host);
    await until(isWhole);
    await must(`crm -w configure <<END
      property stonith-enabled=false shutdown-escalation=3s
      primitive a ocf:pacemaker:Dummy
      primitive d ocf:test:held
      group g a d
      location near g 100: server8
END`);
    await until(`${IS_BASE_HERE} && test -e /run/d`, "server8");
  });
  afterAll(() => lab?.down());

  test.each([
    ["does not stop", "touch /run/fail", "rm /run/fail", "d could not"],
    ["is unmanaged", "crm -w resource unmanage d", "crm resource manage d", "a could not"],
    ["is on a node in maintenance", "crm_attribute -l reboot -n maintenance -v true", "true", ""],
  ])("the last member of a group %s, and nobody takes over", async (_, trouble, repair, text) => {
    await must(trouble, "server8");
    const { exit, stderr } = await lab.sh("server8", "crm cluster stop", undefined, STOP_MS);
    expect([exit, stderr]).toEqual([text === "" ? 0 : 1, expect.stringContaining(text)]);
    await must("test -e /run/d", "server8");
    // Longer than the others wait for the stops of a lost node.
    await must("sleep 15");
    for (const host of ["server6", "server7"])
      await must(`! ${IS_BASE_HERE} && test ! -e /run/d`, host);
    await must("crm cluster start", "server8");
    await until(`crm_mon -1 | grep 'Online:.*server8'`);
    await must(`${repair}; crm resource cleanup`, "server8");
    await until(isWhole);
  });

  test("pacemakerd --shutdown just after a crash of the manager leaves the node clean", async () => {
    // The next manager answers clients, but cannot join before this one goes on.
    await must(
      `kill -STOP ${MANAGER}; (sleep 4; kill -CONT ${MANAGER}) > /dev/null 2>&1 &`,
      "server7",
    );
    await must(
      `kill -9 ${MANAGER}; until crmadmin --pacemakerd; do :; done; pacemakerd --shutdown`,
      "server8",
    );
    await until("crm_mon -1 | grep -E 'd.*Started server[67]'");
    expect(await must("crm_mon -1")).not.toContain("UNCLEAN");
  });
});

const noOriginal = skip ?? whyNoPackages(["corosync"]);
if (noOriginal !== undefined) console.log(`skipped: beside the original corosync: ${noOriginal}`);

test.skipIf(noOriginal !== undefined)(
  "a manager that hangs is replaced beside the original corosync",
  async () => {
    const lab = Lab.open(`stops${process.pid}`, "1", "--bare", "--originals");
    try {
      const host = lab.host("server6");
      await host.must(`set -e; crm cluster init -y; crm cluster stop
        sed -i '/^service {/,/^}/d' /etc/corosync/corosync.conf; /usr/sbin/corosync; service pacemaker start`);
      await host.until("it answers", "crm -w configure primitive d ocf:pacemaker:Dummy");
      expect(await host.must(`readlink /proc/${COROSYNC}/exe`)).toBe("/usr/sbin/corosync\n");
      const before = (await host.must(`echo ${MANAGER}; kill -STOP ${MANAGER}`)).trim();
      await host.until("it is killed", `test ! -e /proc/${before}`);
      await host.until("the next one runs", "crm_mon -1 | grep 'Started server6'");
    } finally {
      lab.down();
    }
  },
);
