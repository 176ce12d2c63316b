/**
 * What comes back when daemons restart under running services: on two members with init scripts, a
 * manager that is a service of its own, and a third host that is quorum device and remote node.
 */
import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { Lab, whyNotAsRoot } from "../e2e/hosts.ts";
import { SLOW_MS } from "./changing-hosts.ts";
import { NOTING_AGENT, noted } from "./ssh-hosts.ts";

const skip = whyNotAsRoot();
if (skip !== undefined) console.log(`restarts skipped: ${skip}`);
setDefaultTimeout(SLOW_MS);

const MEMBERS = ["server6", "server7"];
const DEVICE =
  "device {\\nmodel: net\\nvotes: 1\\nnet {\\nhost: 172.25.12.8\\nalgorithm: ffsplit\\ntls: off\\n}\\n}";
const EDITS = [
  "s/^service \\{.*?^\\}\\n//ms",
  "s/ *node \\{\\s*name: server8.*?\\}\\n//s",
  `s/(provider: .*\\n)/$1${DEVICE}\\n/`,
];
const KILL_COROSYNC = "kill -KILL $(cat /run/corosync.pid)";

describe.skipIf(skip !== undefined)("restarts", () => {
  let lab: Lab;
  const run = (line: string, host = "server6") => lab.must(host, line, SLOW_MS);
  const managerOf7 = () => run("cat /run/pacemakerd.pid", "server7");
  /** Waits until server7 has another manager than this one, and the vote of the device. */
  const returns = async (manager: string) => {
    const isNew = `test $(cat /run/pacemakerd.pid) != ${manager.trim()}`;
    const isOnline = "crm_mon -1 | grep -F 'Online: [ server6 server7 ]'";
    const hasVote = "corosync-qdevice-tool -s | grep Connected";
    await lab.until("server7", `${isNew} && ${isOnline} && ${hasVote}`);
  };

  beforeAll(async () => {
    const form = ["--form=nodelist", "--transport=knet", "--secauth"];
    lab = Lab.open(`restarts${process.pid}`, "3", ...form);
    const key = "mkdir -p /etc/pacemaker; printf %4000s lab > /etc/pacemaker/authkey";
    for (const host of lab.hosts) await run(`${key}; ${NOTING_AGENT}`, host);
    await run(
      "printf 'SBD_WATCHDOG_DEV=/dev/watchdog\\nSBD_WATCHDOG_TIMEOUT=15\\n' > /etc/default/pacemaker",
      "server8",
    );
    await run("corosync-qnetd -s off; service pacemaker_remote start", "server8");
    const edit = `perl -0pi -e '${EDITS.join("; ")}' /etc/corosync/corosync.conf`;
    await Promise.all(MEMBERS.map((host) => run(`${edit}; crm cluster start`, host)));
    await returns("0");
    await run("crm configure property stonith-enabled=false");
  });
  afterAll(() => {
    lab?.down();
  });

  test.each([
    ["a crash", KILL_COROSYNC],
    ["its init script", "service corosync restart"],
  ])("manager and device client come back when corosync is restarted by %s", async (_, line) => {
    const manager = await managerOf7();
    await run(line, "server7");
    await returns(manager);
  });

  test("a manager that is told to stop meanwhile stays away", async () => {
    const manager = await managerOf7();
    await run(`${KILL_COROSYNC}; sleep 1; service pacemaker stop`, "server7");
    await lab.until("server7", "corosync-qdevice-tool -s | grep Connected");
    await run("sleep 2; ! test -e /run/pacemakerd.pid && service pacemaker start", "server7");
    await returns(manager);
  });

  test("a change of sbd stops no service that needs an attribute, also on a remote node", async () => {
    await run("crm cluster init sbd -S -y");
    await run("crm configure primitive far ocf:pacemaker:remote params server=172.25.12.8");
    await lab.until("server6", "crm_mon -1 | grep 'RemoteOnline.*far'");
    for (const node of [...MEMBERS, "far"])
      await run(`crm_attribute -N ${node} -l reboot -n link -v 1`);
    await run(`crm configure <<END
      primitive web lsb:noting op monitor interval=10s
      clone webs web
      location linked webs rule -inf: not_defined link
END`);
    await run("crm_resource --wait");
    expect(await noted(lab)).toEqual(["start", "start", "start"]);
    const before = await run("cibadmin -Q -o resources");
    await run("crm -F sbd configure watchdog-timeout=20 && crm_resource --wait");
    expect(await noted(lab)).toEqual([]);
    expect(await run("cibadmin -Q -o resources")).toBe(before);
    expect(await run("crm_mon -1")).not.toMatch(/maintenance|unmanaged|DISABLED/);
  });

  test("a restart that has stopped the services restores no attribute", async () => {
    await run("crm cluster restart server7 && crm_resource --wait");
    expect(
      (await lab.sh("server6", "crm_attribute -N server7 -l reboot -n link -G")).exit,
    ).not.toBe(0);
  });

  test("a restart of all in maintenance mode keeps them", async () => {
    await run("crm maintenance on && crm cluster restart --all");
    expect(await run("crm_attribute -N server6 -l reboot -n link -Gq")).toBe("1\n");
  });
});
