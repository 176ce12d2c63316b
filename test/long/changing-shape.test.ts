/** A pair on lab hosts gets a third vote and loses it again, and its first host is installed anew. */
import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { Lab, whyNotAsRoot } from "../e2e/hosts.ts";
import { CONF, joinLine, SLOW_MS, settled } from "./changing-hosts.ts";

const skip = whyNotAsRoot();
if (skip !== undefined) console.log(`changing shape skipped: ${skip}`);
setDefaultTimeout(2 * SLOW_MS);

const ADDRESS = "172.25.12.200";
const INIT = "quorate init --name web --failover 6s --token-file /run/token --if-needed";
const JOIN = "quorate join server6 --token-file /run/token --if-needed";
const ADD = `quorate service add www --address ${ADDRESS} --stateless --accept-split --if-needed`;
const ADVICE = "quorate service set www --remove --accept-split";
const SERVES_ALONE = "crm configure show www-address | grep -q 'requires=.\\?nothing'";

describe.skipIf(skip !== undefined)("a pair that accepts a split", () => {
  let lab: Lab;

  beforeAll(async () => {
    lab = Lab.open(`shape${process.pid}`, "3", "--bare");
    const token = (await lab.must("server6", "quorate invite --new-token")).trim();
    for (const host of lab.hosts) await lab.must(host, `echo ${token} > /run/token`);
    await lab.must("server6", INIT);
    await lab.must("server7", JOIN);
    await lab.must("server6", `${ADD} && ${SERVES_ALONE}`);
  });
  afterAll(() => lab.down());

  test("needs quorum while it has a quorum device", async () => {
    await lab.must("server8", "corosync-qnetd");
    expect((await lab.sh("server6", "quorate qdevice server8")).stderr).toContain(ADVICE);
    await lab.until("server6", `! ${SERVES_ALONE}`);
    await lab.must("server6", "quorate qdevice --remove");
    await lab.until("server6", SERVES_ALONE);
  });

  test("has its address once in a split while it has a third host", async () => {
    expect((await lab.sh("server8", await joinLine(lab, "server6"))).stderr).toContain(ADVICE);
    expect((await lab.sh("server6", "quorate check")).stdout).toContain(ADVICE);
    expect(await lab.must("server6", ADD)).toContain("Nothing was changed");
    const [holder] = await lab.holders(ADDRESS);
    const others = lab.hosts.filter((host) => host !== holder);
    lab.verb("partition", `${holder}/${others}`);
    await lab.until(others[0], `crm_mon -1 | grep -E 'www-address.*Started (${others.join("|")})'`);
    expect(await lab.holders(ADDRESS)).toHaveLength(1);
    lab.verb("heal");
    await settled(lab, lab.hosts);
    await lab.must("server6", "quorate remove server8");
    await lab.until("server6", SERVES_ALONE);
  });

  test("is already so, also while a node is stopped", async () => {
    expect(await lab.must("server6", INIT)).toContain("Nothing was changed");
    await lab.must("server6", "crm cluster stop");
    expect(await lab.must("server7", JOIN)).toContain("Nothing was changed");
  });

  test("gets no second cluster from a first host that is installed anew", async () => {
    await lab.must("server6", "rm -rf /etc/corosync/* /var/lib/corosync/* /var/lib/pacemaker/*/*");
    for (const line of [INIT, "quorate init --name web", "crm cluster init -y -n web"])
      expect((await lab.sh("server6", line)).text).toContain("keeps calling this host");
    await lab.must("server6", `test ! -e ${CONF}`);
  });

  test("notices one that was founded while it was down, and takes the host back", async () => {
    await lab.must("server7", "crm cluster stop");
    await lab.must("server6", `${INIT} && quorate invite --cancel`);
    await lab.must("server7", "crm cluster start");
    await lab.until("server7", "crm_mon -1");
    expect((await lab.sh("server7", JOIN)).text).toContain("server6 runs corosync and is not on");
    await lab.must("server6", "quorate remove --this-host");
    await lab.must(
      "server7",
      "quorate remove --force server6 && quorate invite --token-file /run/token",
    );
    await lab.must("server6", JOIN.replace("server6", "server7"));
    await settled(lab, ["server6", "server7"]);
    expect(await lab.holders(ADDRESS)).toHaveLength(1);
  });
});
