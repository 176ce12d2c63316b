/** corosync.service and pacemaker.service say what runs, and act on it, whoever starts the manager. */
import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { dirname } from "node:path";
import { BINARY, Lab, whyNotAsRoot } from "../e2e/hosts.ts";
import { debianSystem } from "../package/debian.ts";

const skip = whyNotAsRoot();
if (skip !== undefined) console.log(`skipped: the cluster's own units: ${skip}`);
setDefaultTimeout(600_000);

const RUNS = "crm_mon -1 | grep 'Started server6'";
const IN_UNIT = 'test "$(pgrep -ox pacemakerd)" = "$(systemctl show --value -p MainPID pacemaker)"';

describe.skipIf(skip !== undefined)("after crm cluster init", () => {
  let lab: Lab;
  const must = (line) => lab.must("server6", line);
  const until = (line) => lab.until("server6", line);
  const states = async () =>
    (await must("systemctl is-active corosync pacemaker sbd | xargs")).trim();

  beforeAll(async () => {
    lab = Lab.open(`own${process.pid}`, "1", "--root", debianSystem(), "--bind", dirname(BINARY));
    await until("systemctl is-active multi-user.target");
    await must(`set -e; ${BINARY} install --systemd; cd /etc/systemd/system; mkdir corosync.service.d
      printf '[Service]\\nEnvironment=OF_DROP_IN=1\\n' > corosync.service.d/own.conf; systemctl daemon-reload
      ha-cluster-init -y -u --no-overwrite-sshkey; crm -w configure primitive d ocf:pacemaker:Dummy params state=/run/d`);
  });
  afterAll(() => lab?.down());

  test("the manager runs in its unit, with corosync's log and environment", async () => {
    expect(await states()).toBe("active active inactive");
    await must(`${IN_UNIT} && grep -z OF_DROP_IN /proc/$(pgrep -ox pacemakerd)/environ`);
    await must("grep -z QUORATE_LOGFORM /proc/$(pgrep -ox pacemakerd)/environ");
    await must("test -S /run/crm/cib_ro && test -s /etc/pacemaker/authkey");
  });

  test.each(["systemctl start pacemaker", "crm cluster start", "systemctl restart corosync"])(
    "a stop of the unit ends the services, and %s brings them back",
    async (start) => {
      await must("systemctl stop pacemaker && test ! -e /run/d");
      expect(await states()).toBe("active inactive inactive");
      await must(start);
      await until(`${RUNS} && ${IN_UNIT}`);
    },
  );

  test("a manager that is killed again and again always returns", async () => {
    for (let kills = 0; kills < 6; kills++) {
      await must("pkill -9 -x pacemakerd; sleep 0.2");
      await until(`${RUNS} && ${IN_UNIT}`);
    }
    await must("rm /run/pacemaker.failures");
  });

  test("a manager that hangs is killed and returns, but a pause of the cluster's daemons kills none", async () => {
    const before = (await must("pgrep -ox pacemakerd")).trim();
    const both = `$(pgrep -ox corosync) ${before}`;
    await must(`kill -STOP ${both}; sleep 45; kill -CONT ${both}; sleep 3`);
    await until(`${RUNS} && test "$(pgrep -ox pacemakerd)" = ${before}`);
    await must(`kill -STOP ${before}; sleep 38; test -e /proc/${before}`);
    await until(`test ! -e /proc/${before} && ${RUNS} && ${IN_UNIT}`);
    await must("rm /run/pacemaker.failures");
  });

  test("both return after a crash of corosync", async () => {
    const before = await must("pgrep -ox pacemakerd; pkill -9 -x corosync");
    await until(`test ! -e /proc/${before.trim()} && ${RUNS} && ${IN_UNIT}`);
  });

  test.each(["systemctl stop corosync", "corosync-cfgtool -H", "corosync-cfgtool -k 1"])(
    "after %s, both stay down",
    async (stop) => {
      await must(`${stop}; sleep 7; test ! -e /run/d`);
      expect(await states()).not.toMatch(/\bactiv/);
      await must("systemctl start corosync");
      await until(`${RUNS} && ${IN_UNIT}`);
    },
  );

  test("no number of starts by hand locks the node out, not even of those that fail", async () => {
    await must(`cd /etc/corosync; cp corosync.conf good; echo '}' >> corosync.conf
      for n in 1 2 3 4 5 6; do systemctl restart corosync && exit 1; done; mv good corosync.conf`);
    for (let starts = 0; starts < 6; starts++) await must("systemctl restart corosync");
    await until(`${RUNS} && ${IN_UNIT}`);
  });

  test("corosync stays down after its fifth crash, until it is started by hand", async () => {
    for (let crashes = 0; crashes < 5; crashes++) {
      await until("systemctl is-active corosync");
      await must("systemctl kill --kill-who=main -s KILL corosync; sleep 1");
    }
    await until("journalctl -u corosync | grep 'crashed five times'");
    await until("quorate check | grep 'The service corosync has failed'");
    await must("sleep 12; systemctl is-failed corosync && systemctl start corosync");
    await until(`${RUNS} && ${IN_UNIT}`);
  });

  test("a corosync in the root control group still uses the manager's unit", async () => {
    await must(`set -e; systemctl stop corosync; cd /etc/corosync; cp corosync.conf good
      printf 'system {\\nmove_to_root_cgroup: yes\\n}\\n' >> corosync.conf; systemctl start corosync`);
    await until(`${RUNS} && ${IN_UNIT} && ! grep ^0::.*service /proc/$(pgrep -ox corosync)/cgroup`);
    await must("cd /etc/corosync; mv good corosync.conf; systemctl restart corosync");
    await until(RUNS);
  });

  test("check says when the cluster would not return, and either unit is enough for that", async () => {
    expect(await must("crm cluster disable; quorate check; true")).toContain(
      "does not start at boot",
    );
    expect(await must("systemctl enable pacemaker; quorate check; true")).not.toContain("at boot");
    await must("sync");
    await lab.power("off", "server6");
    await lab.power("on", "server6");
    await until(`${RUNS} && ${IN_UNIT}`);
  });

  test("sbd is active while the watchdog is in use", async () => {
    await must("echo SBD_WATCHDOG_DEV=/dev/watchdog > /etc/default/pacemaker; crm cluster restart");
    await until("systemctl is-active sbd");
  });

  test("check says that corosync was stopped, or that its unit is masked", async () => {
    await must("crm cluster stop; quorate check | grep 'Corosync was stopped in order'");
    await must(
      "mv /etc/systemd/system/corosync.service /lib/systemd/system; systemctl mask --runtime corosync",
    );
    const { stdout } = await lab.sh("server6", "quorate check");
    expect(stdout).toContain("The unit corosync.service is masked");
    await must(`${/systemctl unmask.*/.exec(stdout)![0]} && crm cluster start`);
    await until(RUNS);
  });

  test("if pacemaker.service is masked, corosync starts the manager itself", async () => {
    await must("crm cluster stop && ln -sf /dev/null /etc/systemd/system/pacemaker.service");
    await must("systemctl daemon-reload && crm cluster start");
    await until(RUNS);
  });
});
