/** A pair with a quorum device loses its way to fail over, and every reader hears of it in time. */
import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { Lab, whyNotAsRoot } from "../e2e/hosts.ts";
import { joinLine, SLOW_MS } from "./changing-hosts.ts";

const skip = whyNotAsRoot();
if (skip !== undefined) console.log(`the forecast on hosts is skipped: ${skip}`);
setDefaultTimeout(2 * SLOW_MS);

const ALERT = `#!/bin/sh
echo "$CRM_alert_kind $CRM_alert_task: $CRM_alert_desc" >> /run/alerts`;
const CURL = "curl --noproxy '*' -sk -m 15 https://server6:7630";

describe.skipIf(skip !== undefined)("if a node were lost now", () => {
  let lab: Lab;
  const output = async (line: string): Promise<string> => (await lab.sh("server6", line)).text;
  const alerted = (text: string) =>
    lab.until("server6", `tail -n 1 /run/alerts | grep '^takeover ${text}'`, SLOW_MS);
  const survives = (value: number) =>
    lab.until("server6", `${CURL}/metrics | grep '^quorate_service_survives.*www.* ${value}$'`);

  beforeAll(async () => {
    lab = Lab.open(`survival${process.pid}`, "3", "--bare");
    await lab.must("server8", "corosync-qnetd");
    await lab.must("server6", "quorate init --name web --failover 15s");
    await lab.must("server7", await joinLine(lab, "server6"));
    await lab.sh("server6", "cat > /run/alert", ALERT);
    for (const line of [
      "chmod 755 /run/alert; install -m 666 /dev/null /run/alerts",
      "quorate qdevice server8",
      "quorate service add www --address 172.25.12.200 --stateless",
      "crm -w configure location home www 500: server6",
      "crm -F configure alert tell /run/alert meta select-services=true",
      "setsid quorate web > /run/web.log 2>&1 < /dev/null &",
    ])
      await lab.must("server6", line, SLOW_MS);
    await survives(1);
  });
  afterAll(() => lab?.down());

  test("a ban of the standby is reported, and so is its end", async () => {
    await lab.must("server6", "crm resource ban www server7");
    await alerted("at-risk: www runs, but .*cli-ban");
    await survives(0);
    const token = /\S{20,}/.exec(await output("quorate web token add t --user hacluster"))?.[0];
    const state = `${CURL}/api/state -H 'Authorization: Bearer ${token}'`;
    for (const line of ["quorate check state", "quorate service list", state]) {
      expect(await output(line)).toMatch(/www would not run again if server6 were lost: .*cli-ban/);
    }
    expect(await output("quorate check state")).toContain("# crm resource clear www");
    expect(await output("quorate maintain -- true")).toMatch(/could run nowhere.*cli-ban/);
    await lab.must("server6", "crm resource clear www");
    await alerted("safe");
  });

  test("a service in maintenance is not called healthy", async () => {
    await lab.must("server6", "crm -w maintenance on");
    expect(await output("quorate service list")).toMatch(/www +server6 +maintenance/);
    expect(await output("quorate check state")).not.toContain("no-takeover");
    await lab.must("server6", "crm -w maintenance off");
  });

  test("the loss of the quorum device is reported, although the CIB stays the same", async () => {
    await lab.must("server8", "ip link set eth0 down");
    await alerted("at-risk: .*quorum device");
    await survives(0);
    expect(await output("cut -d: -f1 /run/alerts")).toBe(
      "takeover at-risk\ntakeover safe\ntakeover at-risk\n",
    );
  });
});
