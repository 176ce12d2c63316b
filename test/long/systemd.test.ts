/**
 * Resources of the class systemd, on hosts with a real one. There are two clusters of one node: on server6 corosync starts the manager, and
 * on server7 that is a service of its own, with server8 as its remote node.
 */
import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { dirname } from "node:path";
import { shellQuote } from "../../lib/base/shell-quote.ts";
import { BINARY, Lab, until, whyNotAsRoot } from "../e2e/hosts.ts";
import { debianSystem } from "../package/debian.ts";
import { whyNoPackages } from "../packages.ts";

const skip = whyNotAsRoot() ?? whyNoPackages(["debootstrap"]);
if (skip !== undefined) console.log(`e2e of systemd units skipped: ${skip}`);

setDefaultTimeout(180_000);

const SLEEPS = "[Service]\nExecStart=/bin/sleep infinity\n";
const noting = (name, seconds = 0) =>
  `${SLEEPS}ExecStop=/bin/sh -c "sleep ${seconds}; echo ${name} >> /root/stopped"\n`;
const UNITS = {
  "plain@.service": `${SLEEPS}Restart=always`,
  "plain@edited.service.d/override.conf": "[Service]\nRestart=always",
  "held@.service": `${SLEEPS}ExecStartPost=/bin/sh -c "until [ -e /root/go-%i ]; do sleep 0.2; done"`,
  "unmet.service": `[Unit]\nConditionPathExists=/nowhere\n${SLEEPS}`,
  "asserted.service": `[Unit]\nAssertPathExists=/nowhere\n${SLEEPS}`,
  "ends.service": "[Service]\nExecStart=/bin/false\nRestart=always",
  "stubborn.service": `[Service]\nExecStart=/bin/sh -c "trap '' TERM; exec sleep infinity"\nTimeoutStopSec=1\nSendSIGKILL=no`,
  "tick.timer": "[Timer]\nOnCalendar=yearly\nUnit=unmet.service",
  "door.socket": "[Socket]\nListenStream=/run/door\nService=unmet.service",
  "drop.path": "[Path]\nPathExists=/nowhere\nUnit=unmet.service",
  "srv.mount": "[Mount]\nWhat=none\nWhere=/srv\nType=tmpfs",
  "storage.service": noting("storage"),
  "db.service": noting("db"),
  "app.service": noting("app", 2),
  "resource-agents-deps.target": "[Unit]\nRequires=storage.service\nAfter=storage.service",
};

const CONF = "/etc/corosync/corosync.conf";
const MANAGER = "service {\nname: pacemaker\nver: 0\n}";
const conf = (number, more) => `totem {\nversion: 2\ncluster_name: c${number}\ntransport: knet\n}
quorum {\nprovider: corosync_votequorum\n}
nodelist {\nnode {\nname: server${number}\nnodeid: ${number}\nring0_addr: 172.25.12.${number}\n}\n}
${more}`;

describe.skipIf(skip !== undefined)("systemd units", () => {
  let lab: Lab;
  const on6 = (line: string) => lab.must("server6", line);
  const succeeds = (host: string, line: string) =>
    until(
      `${host}# ${line}`,
      90_000,
      async () => ((await lab.sh(host, line)).exit === 0 ? true : undefined),
      async () => (await lab.sh(host, "crm_mon -1rf")).text,
    );
  const shows = (pattern: string, host = "server6") =>
    succeeds(host, `crm_mon -1rf | grep -E '${pattern}'`);
  const put = (host: string, path: string, text: string) =>
    lab.sh(host, `mkdir -p ${dirname(path)}; cat > ${path}`, `${text}\n`);
  const add = (id: string, agent: string, more = "", host = "server6") =>
    lab.must(
      host,
      `crm configure primitive ${id} ${agent} op monitor interval=1s timeout=100s op start timeout=100s op stop timeout=100s ${more}`,
    );
  const force = (action: string, unit: string, more = "") =>
    lab.sh("server6", `crm_resource --${action} --class systemd --agent ${unit} ${more}`);
  const property = async (unit: string, name: string, host = "server6") =>
    (await lab.must(host, `systemctl show --value -p ${name} ${unit}`)).trim();
  const failures = async (id: string) => Number(await on6(`crm_failcount -qG -r ${id}`));

  beforeAll(async () => {
    lab = Lab.open(`units${process.pid}`, "3", "--root", debianSystem(), "--bind", dirname(BINARY));
    const prepare = async (host: string) => {
      await succeeds(host, "systemctl is-active multi-user.target");
      for (const [name, text] of Object.entries(UNITS)) {
        await put(host, `/etc/systemd/system/${name}`, text);
      }
      await put(host, "/etc/pacemaker/authkey", "the same key on all hosts");
      await lab.must(host, `${shellQuote(BINARY)} install --systemd; systemctl daemon-reload`);
    };
    await Promise.all(lab.hosts.map(prepare));
    await put("server6", CONF, conf(6, MANAGER));
    await put("server7", CONF, conf(7, ""));
    await on6("systemctl enable --now corosync");
    await lab.must("server7", "systemctl enable --now pacemaker");
    await lab.must("server8", "systemctl enable --now pacemaker_remote");
    for (const host of ["server6", "server7"]) {
      await shows("Online", host);
      await lab.must(host, "crm configure property stonith-enabled=false load-threshold=10000%");
    }
  }, 900_000);

  afterAll(() => {
    lab?.down();
  });

  test("of all types are listed, started, found and stopped, and leave no override", async () => {
    const types = ["tick.timer", "door.socket", "drop.path", "srv.mount"];
    const listed = (await on6("crm_resource --list-agents systemd")).split("\n");
    expect(listed).toEqual(expect.arrayContaining([...types, "plain@", "db"]));
    expect(await on6("crm ra info systemd:plain@x")).toContain("timeout=100");
    for (const unit of [...types, "plain@x"]) {
      const exits = [];
      for (const action of ["start", "check", "stop", "check"]) {
        exits.push((await force(`force-${action}`, unit)).exit);
      }
      expect([unit, exits]).toEqual([unit, [0, 0, 0, 7]]);
    }
    expect(await on6("find /run/systemd/system -name '*pacemaker*'")).toBe("");
  });

  test.each([
    ["unmet", 1, "a condition is not met"],
    ["asserted", 1, "one of its assertions failed"],
    ["ends", 1, "failed with result 'exit-code'"],
    ["missing", 5, "missing.service not found"],
  ])("do not start if they are like %s, but stop", async (unit, exit, reason) => {
    const started = await force("force-start", unit);
    expect([started.exit, started.text]).toEqual([exit, expect.stringContaining(reason)]);
    expect((await force("force-stop", unit)).exit).toBe(0);
  });

  test("are not stopped while they have a process that systemd has given up on", async () => {
    expect((await force("force-start", "stubborn")).exit).toBe(0);
    const stopped = await force("force-stop", "stubborn", "--timeout 8s");
    expect([stopped.exit, stopped.text]).toEqual([1, expect.stringContaining("could not end 1")]);
    expect((await force("force-check", "stubborn")).exit).toBe(1);
    await on6("systemctl kill -s KILL stubborn");
    expect((await force("force-stop", "stubborn")).exit).toBe(0);
  });

  test("that were found running are restarted by the cluster alone, unless they are unmanaged", async () => {
    await on6("systemctl start plain@edited plain@watched");
    await add("watched", "systemd:plain@watched", "meta is-managed=false");
    await add("edited", "service:plain@edited", "meta migration-threshold=1");
    await on6("crm_resource --wait");
    expect(await property("plain@watched", "Restart")).toBe("always");
    await on6("systemctl kill -s KILL plain@edited; crm resource manage watched");
    await shows("edited.*Stopped");
    expect(await failures("edited")).toBe(1);
    await on6("crm_resource --wait");
    await succeeds("server6", "systemctl show -p Restart plain@edited | grep =always");
    await succeeds("server6", "systemctl show -p Restart plain@watched | grep =no");
  });

  test("do not fail when systemd or dbus restarts, also during a start", async () => {
    await add("reexec", "systemd:held@reexec");
    await succeeds("server6", "systemctl is-active held@reexec | grep activating");
    await on6("for n in 1 2 3 4 5; do systemctl daemon-reexec; sleep 0.7; done");
    await on6("systemctl restart dbus; touch /root/go-reexec");
    await on6(
      "systemctl stop dbus.socket dbus; crm_resource --wait; sleep 2; systemctl start dbus",
    );
    await shows("reexec.*Started");
    expect(await on6("crm_mon -1")).not.toMatch(/(reexec|watched)[_ ](start|.*monitor)/);
  });

  test("are taken over by the next manager, if one dies during their start", async () => {
    await add("orphan", "systemd:held@orphan");
    await succeeds("server6", "systemctl is-active held@orphan | grep activating");
    const pid = await property("held@orphan", "MainPID");
    await on6("kill -KILL $(cat /run/pacemakerd.pid)");
    await succeeds("server6", "cibadmin -Q | grep 'orphan_monitor_0.*op-status=.-1'");
    await on6("touch /root/go-orphan");
    await shows("orphan.*Started");
    expect([await property("held@orphan", "MainPID"), await failures("orphan")]).toEqual([pid, 0]);
  });

  test("stand in for init scripts that only call systemctl", async () => {
    const check = async (script: string) => {
      await put("server6", "/etc/init.d/ends", `#!/bin/sh\n${script}`);
      await on6("chmod +x /etc/init.d/ends");
      return (await lab.sh("server6", "crm_resource --force-check --class service --agent ends"))
        .exit;
    };
    expect(await check("exit 0")).toBe(0);
    expect(await check(". /lib/lsb/init-functions")).toBe(7);
  });

  test("are stopped when their resource gets another type", async () => {
    await add("changed", "systemd:plain@old");
    await shows("changed.*Started");
    await on6(`cibadmin -M -X '<primitive id="changed" class="systemd" type="plain@new"/>'`);
    await succeeds("server6", "systemctl is-active plain@new && crm_resource --wait");
    expect(await property("plain@old", "ActiveState")).toBe("inactive");
    expect(await failures("changed")).toBe(0);
  });

  test("get no notification from a program that the cluster has started", async () => {
    expect(await on6("journalctl -b")).not.toContain("Got notification message");
  });

  test("of the quorum device get COROSYNC_QNETD_OPTIONS and COROSYNC_QDEVICE_OPTIONS", async () => {
    await put("server8", "/etc/default/corosync-qnetd", 'COROSYNC_QNETD_OPTIONS="-s off -p 5999"');
    await lab.must("server8", "systemctl start corosync-qnetd");
    const options = 'COROSYNC_QDEVICE_OPTIONS="-S votequorum_device_name=Referee"';
    await put("server6", "/etc/default/corosync-qdevice", options);
    const device =
      "device {\nmodel: net\nvotes: 1\nnet {\nhost: 172.25.12.8\nport: 5999\ntls: off\n}\n}";
    await on6("systemctl stop corosync");
    await put("server6", CONF, conf(6, MANAGER).replace("votequorum", `votequorum\n${device}`));
    await on6("systemctl start corosync-qdevice && corosync-qdevice-tool -s");
    await succeeds("server6", "corosync-quorumtool -s | grep -E '^ +0 +1 +Referee'");
    await on6("systemctl stop corosync");
    await put("server6", CONF, conf(6, MANAGER));
    await on6("systemctl start corosync");
    await shows("Online");
  });

  test("the client of the quorum device fails to start in a cluster without one", async () => {
    const { exit } = await lab.sh("server6", "systemctl start corosync-qdevice");
    await on6("systemctl stop corosync-qdevice");
    expect(exit).toBe(1);
  });

  test("a stop says that it has not reached a corosync that was started by hand", async () => {
    const stop = "crm cluster stop 2>&1";
    expect(await lab.must("server7", stop)).toContain("stopped the cluster");
    await lab.must("server7", "corosync");
    const said = await lab.must("server7", stop);
    await succeeds("server7", "! kill $(corosync --pid)");
    await lab.must("server7", "crm cluster start");
    await shows("Online", "server7");
    expect(said).toContain("corosync still runs");
  });

  describe.each([
    ["corosync starts the manager", "server6", "server6"],
    ["it is a remote node", "server8", "server7"],
    ["the manager is a service of its own", "server7", "server7"],
  ])("on a host where %s", (_, host, node) => {
    const site = `primitive db systemd:db op monitor interval=1s timeout=100s
primitive app systemd:app
group site db app
location home site 100: ${host}`;
    const remote = "primitive server8 ocf:pacemaker:remote params server=172.25.12.8";

    test.each(["reboot", "poweroff"])("stop in the cluster's order at %s", async (command) => {
      await lab.sh(
        node,
        "crm -F configure load update -",
        `${site}\n${host === node ? "" : remote}`,
      );
      await shows(`app.*Started ${host}`, node);
      await lab.must(node, "crm_resource --wait");
      await lab.sh(host, `rm -f /root/stopped; ${command}`);
      // A lab host ends with its process 1, also after `reboot`.
      await until(`${host} is off`, 90_000, async () => (lab.pidOf(host) ? undefined : true));
      await lab.power("off", host);
      await lab.power("on", host);
      expect(await lab.must(host, "cat /root/stopped")).toBe("app\ndb\nstorage\n");
      await shows(`app.*Started ${host}`, node);
      expect(await lab.must(node, "crm_mon -1")).not.toMatch(
        /(app|db|server8)[_ ](start|stop|.*monitor)/,
      );
    });
  });
});
