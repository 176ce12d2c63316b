/** Changes of the ring that lose their terminal or a node, while a service runs. */
import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { Lab, whyNotAsRoot } from "../e2e/hosts.ts";
import {
  CLOSE_RING_PORT,
  CONF,
  interrupt,
  joinLine,
  KEY,
  NOTE,
  SLOW_MS,
  settled,
} from "./changing-hosts.ts";

const skip = whyNotAsRoot();
if (skip !== undefined) console.log(`interrupted changes of the ring skipped: ${skip}`);
setDefaultTimeout(2 * SLOW_MS);

const THREE = ["server6", "server7", "server8"];

describe.skipIf(skip !== undefined)("a change of the ring", () => {
  let lab: Lab;

  beforeAll(async () => {
    lab = Lab.open(`changes${process.pid}`, "4", "--bare");
    await lab.must("server6", "quorate init --name web");
    await lab.must(
      "server6",
      "crm configure property stonith-enabled=false; crm configure primitive d ocf:pacemaker:Dummy",
    );
    await lab.must("server7", await joinLine(lab, "server6"));
  });
  afterAll(() => lab.down());

  /** A folder with this name keeps the manager from writing the file, which nothing shows before. */
  const temporary = (file) => `${file}.$(pgrep -x pacemakerd).tmp`;

  /** server8 takes part, but cannot replace a file until it has lost its power. */
  async function loseNodeHalfway(file, line) {
    await lab.must("server8", `mkdir ${temporary(file)}`);
    await interrupt(lab, "server6", line, `[ ${file} -nt /run/before ]`);
    lab.verb("kill", "server8");
    await settled(lab, ["server6", "server7"]);
    lab.verb("start", "server8");
    await lab.must("server8", `rmdir ${file}.*.tmp; test -e ${NOTE} && crm cluster start`);
  }

  test("a join goes on without its terminal", async () => {
    await interrupt(lab, "server8", await joinLine(lab, "server6"), `[ -e ${CONF}.joining ]`);
    await settled(lab, THREE);
    await lab.must("server6", "quorate remove --force server8");
    await lab.until("server8", "test ! -e /run/quorate-leave.pid");
    await interrupt(lab, "server8", await joinLine(lab, "server6"), `[ -e ${CONF} ]`);
    await settled(lab, THREE);
    await lab.until("server8", `test ! -e ${CONF}.joining`);
  });

  test.each([`[ -e ${KEY}.next ]`, `[ ${KEY} -nt /run/before ]`])(
    "a new key is in use although its command was killed at %s",
    async (condition) => {
      const before = await settled(lab, THREE);
      const ring = await lab.must("server7", "corosync-quorumtool | grep 'Ring ID'");
      await interrupt(lab, "server6", "quorate rekey", condition);
      expect(await settled(lab, THREE)).not.toBe(before);
      expect(await lab.must("server7", "corosync-quorumtool | grep 'Ring ID'")).toBe(ring);
    },
  );

  test("a node that has missed the change of the key returns with the old one", async () => {
    const before = await settled(lab, THREE);
    await loseNodeHalfway(KEY, "quorate rekey");
    expect(await settled(lab, THREE)).not.toBe(before);
  });

  test("a node that is cut off while the key changes finds the others again", async () => {
    const before = await settled(lab, THREE);
    await lab.must("server8", `mkdir ${temporary(KEY)}`);
    await interrupt(lab, "server6", "quorate rekey", `[ ${KEY} -nt /run/before ]`);
    lab.verb("cut", "server8");
    await settled(lab, ["server6", "server7"]);
    await lab.must("server8", `rmdir ${KEY}.*.tmp`);
    lab.verb("mend", "server8");
    expect(await settled(lab, THREE)).not.toBe(before);
  });

  test("a node that cannot store a key keeps all at the old one", async () => {
    const before = await settled(lab, THREE);
    await lab.must("server8", "mount --bind -o ro /etc/corosync /etc/corosync");
    const refused = await lab.sh("server6", "quorate rekey");
    await lab.must("server8", "umount /etc/corosync");
    expect(refused.stderr).toContain("nothing was changed, because of server8: /etc/corosync");
    expect(await settled(lab, THREE)).toBe(before);
  });

  test("a node whose corosync.conf is a mount point keeps all at the old file", async () => {
    const before = await settled(lab, THREE);
    await lab.must("server8", `mount --bind ${CONF} ${CONF}`);
    const refused = await lab.sh("server6", "quorate failover 5s");
    await lab.must("server8", `umount ${CONF}`);
    expect(refused.stderr).toContain("cannot be replaced: it is a mount point");
    expect(await settled(lab, THREE)).toBe(before);
  });

  test("a key file that is not in use is reported, and keeps changes from reloading it", async () => {
    await lab.must("server7", `cp -p ${KEY} /run/key; head -c 256 /dev/urandom > ${KEY}`);
    const [check, rekey] = [
      await lab.sh("server6", "quorate check"),
      await lab.sh("server6", "quorate rekey"),
    ];
    await lab.must("server7", `cp -p /run/key ${KEY}`);
    expect(check.stdout).toContain("the key file on server7 is not the key that the ring uses");
    expect(rekey.stderr).toContain("the key files of the nodes differ");
  });

  test("a node that has missed a new corosync.conf returns with the old one", async () => {
    await lab.must("server9", "corosync-qnetd");
    await lab.must("server6", "quorate qdevice server9");
    await loseNodeHalfway(CONF, "quorate qdevice --remove");
    await settled(lab, THREE);
    await lab.must("server8", `! grep -q device ${CONF}`);
    expect((await lab.sh("server7", "service corosync-qdevice status")).exit).toBe(3);
  });

  test("a quorum device gets its clients without the terminal", async () => {
    await interrupt(lab, "server7", "quorate qdevice server9", `[ -e ${NOTE} ]`);
    await settled(lab, THREE);
    expect(await lab.must("server8", "corosync-quorumtool -s")).toMatch(/Total votes: +4\n/);
    await lab.must("server6", "quorate qdevice --remove");
  });

  test("a host that cannot reach the ring is taken out again, and can join later", async () => {
    const before = await settled(lab, THREE);
    await lab.must("server9", CLOSE_RING_PORT);
    const failed = await lab.sh("server9", await joinLine(lab, "server6"), undefined, SLOW_MS);
    expect(failed.stderr).toMatch(/UDP port 5405.*\nThis host has left again/);
    expect(await settled(lab, THREE, SLOW_MS)).toBe(before);
    expect(await lab.must("server7", "crm_node -l")).not.toContain("server9");
    await lab.must("server9", `nft flush ruleset; ${await joinLine(lab, "server6")}`);
  });

  test("a removal is finished by the others when its terminal is lost", async () => {
    await settled(lab, [...THREE, "server9"]);
    await interrupt(lab, "server7", "quorate remove server9", `[ -e ${NOTE} ]`);
    await settled(lab, THREE);
    expect(await lab.must("server8", `cat ${CONF}; cibadmin -Q`)).not.toContain("server9");
    await lab.until("server9", `test ! -e ${KEY}`);
  });

  test("the service has never stopped, not even when its node is the last", async () => {
    await lab.must(
      "server6",
      "quorate remove --force server8 && quorate remove server7 && crm_resource --wait",
    );
    const history = await lab.must("server6", "quorate history --resource d --kind operation");
    expect(history).toContain("d started on server6");
    expect(history).not.toContain("stopped");
  });
});
