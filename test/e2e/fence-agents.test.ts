/** Debian's fence_redfish with a simulated board, and the environment of fence agents. */
import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { LAB } from "../packages.ts";
import { allOnline, startNodes } from "./cluster.ts";
import { Lab, whyNot } from "./hosts.ts";
import { startRedfishBoard } from "./redfish-board.ts";

const skip = whyNot([...LAB, "fence-agents", "openssl", "python3"]);
if (skip !== undefined) console.log(`skipped: fence agents: ${skip}`);
setDefaultTimeout(90_000);

const HOST = "server6";
const BOARD = "172.25.12.107";

/** Stands in for fence_sbd of fence-agents 4.17, which takes its disks from SBD_DEVICE. Debian's is older. */
const SBD_AGENT = `#!/bin/sh
if [ "$1" = -o ] || grep -q '^action=metadata'; then
  echo '<resource-agent name="fence_sbd"><parameters/><actions><action name="off"/><action name="list"/></actions></resource-agent>'
elif [ "$SBD_DEVICE" = /dev/shared ] && [ -z "$OTHER" ]; then echo server7
else echo "ERROR: No SBD devices specified." >&2; exit 1; fi
`;

describe.skipIf(skip !== undefined)("a cluster of two", () => {
  let lab: Lab;
  const configure = (line: string): Promise<string> =>
    lab.must(HOST, `echo '${line}' | crm -F configure load update -`);
  const fenceWith = async (login: string) => {
    const common = `ip=${BOARD} password=secret pcmk_host_list=server7 pcmk_reboot_retries=1`;
    await configure(`primitive board stonith:fence_redfish params ${common} ${login}`);
    return await lab.sh(HOST, "stonith_admin --reboot server7 --timeout 30");
  };

  beforeAll(async () => {
    lab = Lab.open(`agents${process.pid}`, "2");
    await Promise.all([startRedfishBoard(lab, "server7", BOARD), startNodes(lab)]);
    await allOnline(lab, HOST);
    await configure("property stonith-enabled=true");
  });
  afterAll(() => lab?.down());

  test("gives the settings of sbd to fence agents, wherever they are run", async () => {
    await lab.sh(HOST, "cat > /run/fence_sbd; chmod +x /run/fence_sbd", SBD_AGENT);
    await lab.must(HOST, "mount --bind /run/fence_sbd /usr/sbin/fence_sbd");
    await lab.must(HOST, "stonith_admin --register disks --agent fence_sbd");
    const calls = ["--query disks", "--list-targets disks", "--validate --agent fence_sbd"];
    const successes = () =>
      Promise.all(
        calls.map(async (call) => (await lab.sh(HOST, `stonith_admin ${call}`)).exit === 0),
      );
    expect(await successes()).toEqual([false, false, false]);
    await lab.sh(
      HOST,
      "mkdir -p /etc/default; cat > /etc/default/sbd",
      "SBD_DEVICE=/dev/shared\nOTHER=1\n",
    );
    expect(await successes()).toEqual([true, true, true]);
    await lab.must(HOST, "stonith_admin --deregister disks; rm /etc/default/sbd");
  });

  test("names the board's certificate as the reason of a failed start and a failed fencing", async () => {
    const reason = `${BOARD}: certificate verify failed: self-signed certificate`;
    const { exit, text } = await fenceWith("username=admin");
    expect(exit).not.toBe(0);
    expect(text).toContain(reason);
    await lab.until(HOST, `crm_mon -1 | grep -A1 'board.*start' | grep -q '${reason}'`);
    expect(await lab.must(HOST, "crm_mon -1")).not.toContain("Please use");
  });

  test("does not count a node as fenced if the board refuses the command", async () => {
    // The agent overlooks the refusal, and under a cluster it would wait for the power to go until it is killed.
    const patience = "disable_timeout=false power_timeout=1";
    const { exit, text } = await fenceWith(`username=viewer ssl_insecure=1 ${patience}`);
    expect(exit).not.toBe(0);
    expect(text).toContain("Failed: Timed out waiting to power OFF");
    await allOnline(lab, HOST);
    expect(lab.verb("log")).not.toContain("off server7");
  });

  test("fences a node through the board, and leaves it off with action=off", async () => {
    expect(await fenceWith("username=admin ssl_insecure=1 action=off")).toMatchObject({ exit: 0 });
    expect(lab.verb("log").match(/bmc (off|on) server7 power done/g)).toEqual([
      "bmc off server7 power done",
    ]);
    expect(lab.pidOf("server7")).toBeUndefined();
    await lab.until(HOST, "crm_mon -1 | grep -q 'OFFLINE.*server7'");
  });
});
