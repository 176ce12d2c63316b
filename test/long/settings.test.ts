/** Environment variables of the daemons and the tools, on a real host. */
import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { existsSync } from "node:fs";
import { allOnline } from "../e2e/cluster.ts";
import { Lab, until, whyNot } from "../e2e/hosts.ts";

const hasFuse = existsSync("/dev/fuse") && process.getuid?.() === 0;
const skip = whyNot() ?? (hasFuse ? undefined : "resets need root and /dev/fuse");
if (skip !== undefined) console.log(`e2e of settings skipped: ${skip}`);

setDefaultTimeout(150_000);

describe.skipIf(skip !== undefined)("settings of a host", () => {
  const HOST = "server6";
  const OTHER = "CIB_server=127.0.0.1 CIB_port=1234";
  let lab: Lab;
  const run = (line) => lab.must(HOST, line);
  const shows = (line, text) =>
    until(`${line} shows ${text}`, 30_000, async () =>
      (await lab.sh(HOST, line)).text.includes(text) ? true : undefined,
    );

  async function restartWith(settings) {
    await run(`service corosync stop; mkdir -p /etc/default
      printf '%s\\n' ${settings} > /etc/default/pacemaker; service corosync start`);
    await allOnline(lab, HOST);
  }

  beforeAll(() => {
    lab = Lab.open(`settings${process.pid}`, "1", "--form=nodelist");
  });

  test("PCMK_logfile=none writes no log, and a daemon's CIB_server does not reach its agents", async () => {
    await restartWith(`PCMK_logfile=none ${OTHER}`);
    await run(`crm -F configure property stonith-enabled=false
      crm configure primitive mark ocf:pacemaker:Stateful
      crm configure clone marks mark meta promotable=true`);
    await shows("crm_mon -1", "Promoted: [ server6 ]");
    await run("test ! -e /none -a ! -e /var/log/pacemaker/pacemaker.log");
  });

  test("with CIB_server and CIB_port, no tool changes the local cluster", async () => {
    await run("crm_resource --wait; cibadmin -Q > /tmp/cib.xml; crm_shadow -b -f -c copy");
    const before = await run("cibadmin -Q");
    for (const line of [
      "cibadmin -E --force",
      "crm_attribute -n maintenance-mode -v true",
      "crm_resource -r mark --refresh",
      "crm_standby -v on",
      "crm_ticket -t a -g --force",
      "crm_shadow -C copy --force",
      "crm_mon -1",
      "attrd_updater -n a -U 1",
      "stonith_admin --confirm server6",
      "crm configure property maintenance-mode=true",
      "crm resource stop marks",
      "crm node standby",
      "crm cib commit copy",
      "quorate check",
    ]) {
      const { exit, text } = await lab.sh(HOST, `${OTHER} ${line}`);
      expect([line, exit === 0, text]).toEqual([
        line,
        false,
        expect.stringContaining("cannot connect to the cluster named by CIB_server and CIB_port"),
      ]);
    }
    expect(await run("cibadmin -Q")).toBe(before);
    expect(await run(`${OTHER} CIB_file=/tmp/cib.xml cibadmin -Q`)).toStartWith("<cib ");
    expect(await run(`${OTHER} corosync-quorumtool -s`)).toContain("Quorate");
  });

  test("PCMK_fail_fast resets the host if the manager crashes, but not if it is stopped", async () => {
    await restartWith("PCMK_fail_fast=yes PCMK_panic_action=sync-reboot");
    await restartWith("PCMK_fail_fast=yes PCMK_panic_action=sync-reboot");
    expect(lab.verb("log")).not.toContain("sysrq");
    await lab.sh(HOST, "kill -9 $(cat /run/pacemakerd.pid)");
    await until(
      "the host is reset",
      20_000,
      async () => /reboot.*sysrq/.exec(lab.verb("log"))?.[0],
    );
  });

  afterAll(() => lab?.down());
});
