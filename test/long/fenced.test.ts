/** Hosts that are still running after their fencing: the lab's switch reports success and does nothing. */
import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { allOnline, startNodes, status } from "../e2e/cluster.ts";
import { Lab, until, whyNot } from "../e2e/hosts.ts";
import { whyNoWatchdogs } from "../e2e/rights.ts";

const skip = whyNot() ?? whyNoWatchdogs();
if (skip !== undefined) console.log(`e2e of fenced hosts skipped: ${skip}`);

setDefaultTimeout(150_000);

describe.skipIf(skip !== undefined)("a host that hears of its own fencing", () => {
  let lab: Lab;
  const crm = (line: string) => lab.must("server6", `crm -F ${line}`);
  const resets = () => lab.verb("log").split("server8 reboot server8 sysrq done").length - 1;
  const runsOn = (host: RegExp) =>
    until(
      `db runs on ${host}`,
      60_000,
      async () =>
        host.exec(/db\s.*Started (\S+)/.exec(await status(lab, "server6"))?.[1] ?? "")?.[0],
    );

  async function fence(): Promise<void> {
    await startNodes(lab, ["server8"]);
    await allOnline(lab, "server6");
    await runsOn(/server8/);
    await lab.must("server6", "stonith_admin --reboot server8");
  }

  beforeAll(async () => {
    lab = Lab.open(`fenced${process.pid}`, "3", "--form=nodelist");
    await startNodes(lab);
    await allOnline(lab, "server6");
    await crm("configure primitive power stonith:fence_lab params mode=record");
    await crm("configure primitive db ocf:pacemaker:Dummy");
    await crm("configure location home db 100: server8");
  });

  test("stops its resources and corosync, and stays out", async () => {
    await fence();
    await runsOn(/server[67]/);
    // Longer than any supervisor waits before a restart.
    await Bun.sleep(8000);
    expect((await lab.sh("server8", "service corosync status")).exit).toBe(3);
    expect((await lab.sh("server8", "crmadmin --pacemakerd")).exit).not.toBe(0);
    expect(resets()).toBe(0);
  });

  test("resets itself with fence-reaction=panic", async () => {
    await crm("configure property fence-reaction=panic");
    await fence();
    await runsOn(/server[67]/);
    expect(resets()).toBe(1);
  });

  afterAll(() => lab?.down());
});
