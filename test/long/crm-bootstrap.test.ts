/** `crm cluster init` and `join` as SUSE's and Microsoft's guides and playbooks use them. */
import { afterEach, beforeEach, describe, expect, setDefaultTimeout, test } from "bun:test";
import type { Lab } from "../e2e/hosts.ts";
import { whyNoLoopDevices, whyNoWatchdogs } from "../e2e/rights.ts";
import { SharedDisk } from "../e2e/shared-disk.ts";
import { CONF, SLOW_MS, settled } from "./changing-hosts.ts";
import { sshLab, whyNoSsh } from "./ssh-hosts.ts";

const skip = whyNoSsh() ?? whyNoWatchdogs() ?? whyNoLoopDevices();
if (skip !== undefined) console.log(`skipped: the guides' init and join: ${skip}`);
setDefaultTimeout(SLOW_MS);

describe.skipIf(skip !== undefined)("init and join", () => {
  let lab: Lab;
  let disk: SharedDisk;
  const run = (line, host = "server6") => lab.must(host, line, SLOW_MS);
  const converse = async (host, line, dialogue, end) => {
    const talk = lab.talk(host, ...line.split(" "));
    for (const [question, answer] of dialogue) {
      await talk.expect(question);
      talk.press(`${answer}\r`);
    }
    await talk.expect(end);
    expect(await talk.ended()).toBe(0);
  };

  beforeEach(async () => {
    disk = new SharedDisk();
    lab = await sshLab("guides", undefined, "--bare", "--bind", disk.folder);
  });
  afterEach(() => {
    lab.down();
    disk.remove();
  });

  test("ask on a terminal, and keep the disk of SBD_DEVICE", async () => {
    await run(
      `sbd -d ${disk.path} -1 20 -4 40 create; echo SBD_DEVICE=${disk.path} > /etc/default/sbd`,
    );
    const header = await run(`sbd -d ${disk.path} dump`);
    await converse(
      "server6",
      "crm cluster init --name web -u",
      [
        [/Address for ring0 \[172.25.12.6\]/, ""],
        [/Port for ring0 \[5405\]/, "5415"],
        [/SBD is already configured .*\? /, "n"],
        [/virtual IP address .*\? /, "y"],
        [/Virtual IP \[\]/, "172.25.12.200"],
        [/QDevice .*\? /, "n"],
      ],
      /\(admin-ip\)\s*/,
    );
    await converse(
      "server7",
      "ha-cluster-join -w /dev/watchdog",
      [[/existing node .*\[\]/, "server6"]],
      /Online: server6, server7\s*/,
    );
    expect(await run(`sbd -d ${disk.path} dump`)).toBe(header);
    await run(`grep 'mcastport: 5415' ${CONF} && crm sbd status`, "server7");
    expect(await run("crm configure show")).toMatch(
      /stonith-sbd.*stonith-enabled="?true.*migration-threshold="?3.*op-options.*timeout="?600/s,
    );
  });

  test("the stage sbd comes before the stage cluster", async () => {
    await run(
      `set -e; crm cluster init corosync -y; crm cluster init sbd -s ${disk.path} -y; crm cluster init cluster -y`,
    );
    await lab.until("server6", "crm sbd status && crm_mon -1 | grep 'stonith-sbd.*Started'");
  });

  test("-i takes link-local addresses", async () => {
    for (const host of lab.hosts)
      await run(`ip addr add fe80::${host.at(-1)}/64 dev eth0 nodad`, host);
    await run("crm cluster init -y -i fe80::6");
    await run("crm cluster join -y -c server6 -i fe80::7%eth0", "server7");
    await settled(lab, ["server6", "server7"]);
    expect(await run(`cat ${CONF}`)).toMatch(/fe80::6%eth0.*fe80::7%eth0/s);
  });

  test("two hosts join a ring on IPv6 at once, and rsctest reaches them", async () => {
    for (const host of lab.hosts)
      await run(`ip addr add fd00::${host.at(-1)}/64 dev eth0 nodad`, host);
    expect((await lab.sh("server6", "crm cluster init -y -M")).stderr).toContain(
      "a second network",
    );
    await run("crm cluster init -y -I");
    await Promise.all([
      run("crm cluster join -y -c server6 -i eth0", "server7"),
      run("crm cluster join -y -c server6", "server8"),
    ]);
    await settled(lab, lab.hosts);
    await run("crm -w configure primitive d ocf:pacemaker:Dummy meta target-role=Stopped");
    expect((await run("crm configure rsctest d")).match(/d check: ok/g)).toHaveLength(3);
    expect(await run("ha-cluster-remove -y -c SERVER8 2>&1")).toContain("server8 is no longer");
  });
});
