/** A cluster that begins with `quorate init` on bare hosts and grows and shrinks with `quorate join` and `quorate remove`. */
import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { Lab, until, whyNot } from "../e2e/hosts.ts";

const skip = whyNot();
if (skip !== undefined) console.log(`e2e skipped: ${skip}`);
setDefaultTimeout(90_000);

const tokenIn = (text: string) => /join \S+ (\S+)/.exec(text)?.[1] ?? "";

describe.skipIf(skip !== undefined)("hosts without any configuration", () => {
  let lab: Lab;
  let first: string;

  beforeAll(() => {
    lab = Lab.open(`join${process.pid}`, "--bare");
  });
  afterAll(() => lab.down());

  test("`init` starts a cluster that asks for fencing", async () => {
    const said = await lab.must("server6", "quorate init --name web");
    first = tokenIn(said);
    const shown = await lab.must(
      "server6",
      "crm configure show; corosync-cmapctl totem.crypto_cipher",
    );
    expect(shown).toContain('stonith-enabled="true"');
    expect(shown).toContain("aes256");
    expect(await lab.must("server6", "ls /etc/rc2.d")).toMatch(/^S\d\dcorosync$/m);
    const again = await lab.sh("server6", "quorate init");
    expect(again.stderr).toContain("already belongs to a cluster");
  });

  test("a host joins with the token, which works once; a wrong one changes nothing", async () => {
    const guess = await lab.sh("server7", "quorate join server6 0000-0000-0000-0000");
    expect(guess.stderr).toContain("did not accept the token");
    expect((await lab.sh("server7", "ls /etc/corosync/corosync.conf")).exit).not.toBe(0);
    expect(await lab.must("server7", `quorate join server6 ${first}`)).toContain(
      "Online: server6, server7\n",
    );
    const late = await lab.sh("server8", `quorate join server6 ${first}`);
    expect(late.stderr).toContain("no invitation is open");
  });

  test("a host outside the cluster gets a vote on all nodes, and gives it back", async () => {
    const refused = await lab.sh("server7", "quorate qdevice server8");
    expect(refused.stderr).toContain("Start corosync-qnetd there");
    const inside = await lab.sh("server7", "quorate qdevice server6");
    expect(inside.stderr).toContain("is a node of this cluster");
    await lab.must("server8", "corosync-qnetd");
    await lab.must("server7", "quorate qdevice server8");
    const votes = await lab.must("server6", "corosync-quorumtool -s");
    expect(votes).toMatch(/Total votes: +3\n/);
    expect(votes.match(/ A,V,NMW server[67]/g)).toHaveLength(2);
    await lab.must("server6", "quorate qdevice --remove");
    expect((await lab.sh("server6", "service corosync-qdevice status")).exit).toBe(3);
    expect(await lab.must("server7", "corosync-quorumtool -s")).toMatch(/Total votes: +2\n/);
  });

  test("any node can invite the next host, and all nodes have the same configuration", async () => {
    const token = tokenIn(await lab.must("server7", "quorate invite"));
    await lab.must("server8", `quorate join server7 ${token}`);
    const sums = await Promise.all(
      lab.hosts.map((host) => lab.must(host, "md5sum /etc/corosync/corosync.conf")),
    );
    expect(new Set(sums).size).toBe(1);
    expect(await lab.must("server6", "corosync-quorumtool -s")).toMatch(/Quorum: +2 /);
  });

  test("the ring gets a new key while a service runs", async () => {
    await lab.must(
      "server6",
      "crm configure property stonith-enabled=false; crm configure primitive d ocf:pacemaker:Dummy",
    );
    const before = await lab.must("server8", "md5sum /etc/corosync/authkey");
    await lab.must("server6", "quorate rekey");
    expect(await lab.must("server8", "md5sum /etc/corosync/authkey")).not.toBe(before);
    expect(await lab.must("server8", "crm_node -p")).toBe("server6 server7 server8 \n");
  });

  test("a node is not removed while its service would go on, not even by force", async () => {
    await lab.must(
      "server7",
      "crm_resource --wait && crm configure property maintenance-mode=true",
    );
    const host = (await lab.must("server7", "crm_resource --locate -Q -r d")).trim();
    const other = host === "server7" ? "server8" : "server7";
    const refused = await lab.sh(other, `quorate remove --force ${host}`);
    expect(refused.stderr).toContain(`d would stay active on ${host}`);
    expect((await lab.sh(host, "quorate remove --this-host")).stderr).toBe(refused.stderr);
    await lab.must(host, "test -e /etc/corosync/authkey");
    await lab.must("server7", "crm configure property maintenance-mode=false");
  });

  test("a node that was removed has stopped, no longer has the key, and can join again", async () => {
    const isTrue = async (host: string, command: string) =>
      (await lab.sh(host, command)).exit === 0 || undefined;
    await until("d is running", 10_000, () => isTrue("server7", "crm_mon -1 | grep Started"));
    const refused = await lab.sh("server7", "quorate remove server6");
    expect(refused.stderr).toContain("two nodes that lose each other would both run d.");
    expect(await lab.must("server7", "quorate remove --force server6")).toContain(
      "Online: server7, server8\n",
    );
    expect(await lab.must("server7", "crm_mon -1")).toMatch(/d\s.*Started server[78]/);
    await until("server6 has no key", 10_000, () =>
      isTrue("server6", "test ! -e /etc/corosync/authkey"),
    );
    const token = tokenIn(await lab.must("server7", "quorate invite"));
    expect(await lab.must("server6", `quorate join server7 ${token}`)).toContain("Online: server6");
  });

  test("while a node is off, no host can join, and the reason is said", async () => {
    lab.verb("kill", "server8");
    const refused = await lab.sh("server7", "quorate rekey");
    expect(refused.stderr).toContain("server8 does not answer");
  });

  test("while a node is off, no other one is removed, but that one can be", async () => {
    const refused = await lab.sh("server7", "quorate remove server6");
    expect(refused.stderr).toContain("server8 does not answer");
    await lab.must("server6", "test -e /etc/corosync/authkey");
    expect(await lab.must("server7", "quorate remove --force server8")).toContain(
      "Online: server6, server7\n",
    );
  });

  test("a host that clears itself without a manager is warned of its resources", async () => {
    await lab.must("server6", "pacemakerd --shutdown");
    expect(await lab.must("server6", "quorate remove --this-host 2>&1")).toContain(
      "Pacemaker does not answer here",
    );
  });
});

test.skipIf(skip !== undefined)("on a terminal, the commands show their steps", async () => {
  const lab = Lab.open(`steps${process.pid}`, "2", "--bare");
  const shown = async (host: string, ...words: readonly string[]) => {
    const talk = lab.talk(host, "quorate", ...words);
    await talk.ended();
    return talk.screen();
  };
  try {
    const first = await shown("server6", "init");
    expect(first).toMatch(/^✔ Wrote .*\n◐ Starting .*\n◐ Waiting .*\n✔ The cluster cluster runs/);
    expect(await shown("server7", "join", "server6", tokenIn(first))).toMatch(
      /^◐ Asking server6 .*\n✔ server6 has accepted [\s\S]*\n✔ Online: server6, server7\n$/,
    );
    expect(await shown("server7", "init")).toMatch(/^✖ init: .*already belongs to a cluster/);
    expect(await shown("server7", "rekey")).toMatch(/^◐ Giving .*\n✔ All nodes use the new key/);
    expect(await shown("server6", "remove", "server7")).toMatch(
      /^◐ server7 moves .*\n✔ server7 is/,
    );
  } finally {
    lab.down();
  }
});
