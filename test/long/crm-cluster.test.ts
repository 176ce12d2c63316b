/** `crm cluster` and `crm corosync link` on hosts with sshd, typed as in SUSE's guides. */
import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import type { Lab } from "../e2e/hosts.ts";
import { CONF, SLOW_MS, settled } from "./changing-hosts.ts";
import { BLOCKED_RESOURCE, NOTING_AGENT, noted, sshLab, whyNoSsh } from "./ssh-hosts.ts";

const skip = whyNoSsh();
if (skip !== undefined) console.log(`crm cluster skipped: ${skip}`);
setDefaultTimeout(SLOW_MS);

const ALL = ["server6", "server7", "server8"];
const NOTHING_RUNS = "! corosync --pid && ! crmadmin --pacemakerd";
const STARTED = "crm_mon -1 | grep -q 'web.*Started'";

describe.skipIf(skip !== undefined)("a cluster that crm sets up", () => {
  let lab: Lab;
  const run = (line, host = "server6") => lab.must(host, line, SLOW_MS);
  const refusal = async (line, host = "server6") => {
    const { exit, stderr } = await lab.sh(host, line, undefined, SLOW_MS);
    expect(exit).toBe(1);
    return stderr;
  };

  beforeAll(async () => {
    lab = await sshLab("crm", ["server6"], "--bare");
    for (const host of ALL) await run(NOTING_AGENT, host);
  });
  afterAll(() => lab.down());

  test("init changes nothing if a part of it cannot work", async () => {
    await run("sed -i 's/^ssh/#ssh/' .ssh/authorized_keys", "server8");
    expect(await refusal("crm cluster init -y -N server8")).toContain("ssh root@server8 failed");
    await run("sed -i 's/^#ssh/ssh/' .ssh/authorized_keys", "server8");
    expect(await refusal("crm cluster init -y -i eth9")).toContain("this host has eth0");
    expect(await refusal("crm cluster init -y -A 172.25.12.7")).toContain("has this address");
    expect(await refusal("crm cluster init -y -s /dev/nodisk")).toContain("server6 cannot read");
    await run(`test ! -e ${CONF}`);
  });

  test("init creates the cluster with a further node and its address", async () => {
    await run("crm cluster init -y -n web -i eth0 -N server6 -N server7 -A 172.25.12.200");
    await settled(lab, ["server6", "server7"]);
    expect(await lab.holders("172.25.12.200")).toHaveLength(1);
    expect(await refusal("crm cluster init -y")).toContain("already belongs to a cluster");
  });

  test("the quorum device is started through ssh, and its connections are encrypted", async () => {
    await run(
      "crm cluster init qdevice --qnetd-hostname server8 --qdevice-tls required --qdevice-tie-breaker highest --qdevice-heuristics /bin/true -y",
    );
    const status = await run("crm corosync status qnetd");
    expect(status.match(/TLS active:\s+Yes/g)).toHaveLength(2);
    expect(status).toMatch(/highest/);
    expect(status).toMatch(/Heuristics:\s+Pass/);
    await run("crm cluster restart --all");
    await lab.until("server7", "corosync-quorumtool -s | grep -c ' A,V,' | grep -qx 2");
    await run("crm cluster remove --qdevice -y");
    await run("kill $(cat /run/corosync-qnetd/corosync-qnetd.pid)", "server8");
  });

  test("rename reaches all nodes and the CIB, or says that it has changed only this host", async () => {
    await run("crm cluster rename shop; crm cluster restart --all");
    await run("corosync-cmapctl totem.cluster_name | grep -w shop", "server7");
    expect(await run("crm_attribute -Gq -n cluster-name", "server7")).toBe("shop\n");
    await run("crm cluster stop --all");
    expect(await run("crm cluster rename web 2>&1")).toContain("only on this host");
    await run(`crm cluster copy ${CONF}; crm cluster start --all`);
    await settled(lab, ["server6", "server7"]);
  });

  test("join asks for the password once, and then all nodes can log in to each other", async () => {
    await run("echo root:in-the-lab | chpasswd -c SHA512", "server7");
    expect(await refusal("crm cluster join -c server7 -y", "server8")).toContain("quorate invite");
    const talk = lab.talk("server8", "crm", "cluster", "join", "-c", "server7", "-y");
    await talk.expect(/password: /);
    talk.press("in-the-lab\n");
    await talk.expect(/Online: server6, server7, server8\s*/);
    expect(await talk.ended()).toBe(0);
    await settled(lab, ALL);
    for (const host of ALL) {
      expect(await run("crm cluster run hostname", host)).toBe(
        ALL.map((one) => `[${one}]\n${one}\n`).join(""),
      );
    }
  });

  test("copy and diff", async () => {
    await run(
      "printf 'a\\n\\377\\n' > '/etc/it is'; chmod 640 '/etc/it is'; crm cluster copy '/etc/it is' server7",
    );
    expect(await run("stat -c %a '/etc/it is'", "server7")).toBe("640\n");
    const sums = await run("crm cluster diff '/etc/it is' --checksum server6 server7");
    expect(new Set(sums.match(/\w{64}/g)).size).toBe(1);
    await run("echo a > /etc/one; crm cluster copy /etc/one; ssh server8 'echo b > /etc/one'");
    expect(await run("crm cluster diff /etc/one")).toBe(
      "server7: no difference\nserver8:\n-a\n+b\n",
    );
  });

  test("stop --all moves no service, and start --all brings it back", async () => {
    await run("crm configure primitive web lsb:noting op monitor interval=10s");
    await run("crm configure location near web 100: server6");
    for (const host of ["server6", "server8"]) {
      await lab.until(host, "crm_mon -1 | grep -q 'web.*Started server6'");
      await noted(lab);
      await run("crm cluster stop --all", host);
      expect(await noted(lab)).toEqual(["stop"]);
      for (const one of ALL) await lab.until(one, NOTHING_RUNS, 10_000);
      await run("crm cluster start --all", host);
      await run(`crm_mon -1 | grep -q 'Online: . ${ALL.join(" ")} '`, host);
    }
  });

  test("named nodes stop and start, also as seen from a node that is stopped", async () => {
    await run("crm cluster stop server7");
    await run("crm cluster stop --all", "server7");
    for (const one of ALL) await lab.until(one, NOTHING_RUNS, 10_000);
    await run("crm cluster start server6 server7 172.25.12.8", "server7");
    await run("crm cluster disable --all; ! crm cluster run 'ls /etc/rc2.d' | grep S..corosync");
    await run("crm cluster enable server8; ssh server8 ls /etc/rc2.d | grep S..corosync");
    expect(await refusal("crm cluster stop server9")).toContain("there is no node server9");
  });

  test("no node is stopped under a DLM in maintenance", async () => {
    // The agent takes a process of this name for DLM.
    await run(
      "cp /bin/sleep dlm_controld; setsid ./dlm_controld 600 >/dev/null 2>&1 & echo $! > dlm.pid",
      "server7",
    );
    await run("crm configure primitive dlm ocf:pacemaker:controld meta maintenance=true");
    await lab.until("server6", "crm_mon -1 | grep -q 'dlm.*Started server7'");
    for (const words of ["stop server7", "stop --all", "restart --all"])
      expect(await refusal(`crm cluster ${words}`)).toContain("maintenance on server7");
    expect(await refusal("crm cluster stop", "server7")).toContain("maintenance on server7");
    await run("crm cluster restart server8");
    await run("kill $(cat dlm.pid); crm -F cluster restart", "server7");
    await lab.until("server6", "crm_mon -1r | grep -q 'dlm.*Stopped'");
    await run("crm configure delete dlm");
    await settled(lab, ALL);
  });

  test("a restart of all refuses if a blocked resource would hold it up, unless it is forced", async () => {
    await run(BLOCKED_RESOURCE);
    await lab.until("server6", STARTED);
    await noted(lab);
    expect(await refusal("crm cluster restart --all")).toContain(
      "nothing was stopped: bad would hold up the restart of server6",
    );
    await settled(lab, ALL);
    expect(await noted(lab)).toEqual([]);
    const printed = await run(`crm -F cluster restart --all > /run/printed 2>&1 &
      while test -e /run/noting; do sleep 0.2; done
      crm resource cleanup bad && wait $! && cat /run/printed`);
    expect(printed).toContain("WARNING: bad would hold up");
    await run("crm -w resource stop bad && crm configure delete bad");
    await settled(lab, ALL);
  });

  test("links are added, moved and removed without a new membership", async () => {
    for (const host of ALL) {
      await run(`for net in 1 2; do ip addr add 10.$net.0.${host.at(-1)}/24 dev eth0; done`, host);
    }
    await lab.until("server6", STARTED);
    const ringId = () => run("corosync-quorumtool -s | grep 'Ring ID'");
    const before = await ringId();
    const on = (net) => ALL.map((host) => `${host}=10.${net}.0.${host.at(-1)}`).join(" ");
    const block =
      "nft 'add table inet f; add chain inet f in { type filter hook input priority 0; }; add rule inet f in ip daddr 10.1.0.7 drop'";
    expect(await refusal("crm corosync link remove 0")).toContain("the only one");
    expect(await refusal(`crm corosync link add ${on(3)}`)).toContain("does not have the address");
    await run(block, "server7");
    expect(await refusal(`crm corosync link add ${on(1)}`)).toContain("taken back");
    await run(`crm -F corosync link add ${on(1)}`);
    expect(await refusal("crm corosync link remove 0")).toContain("would split");
    await run("nft delete table inet f", "server7");
    await run("crm corosync link update 1 options knet_link_priority=9");
    expect(await run("corosync-cmapctl | grep knet_link_priority", "server8")).toContain("= 9");
    await run(`crm corosync link update 1 ${on(2)}`);
    await run("crm corosync link remove 0");
    expect(await run("corosync-cfgtool -s", "server8")).toMatch(
      /^(?!.*LINK ID 0).*LINK ID 1.*10\.2\.0\.8/s,
    );
    expect(await ringId()).toBe(before);
    await settled(lab, ALL);
  });

  test("remove takes nodes out with their keys, down to the last one", async () => {
    await run("crm cluster remove -c server8 -y");
    await run("! grep crm-cluster:server8 .ssh/authorized_keys", "server7");
    await run("! grep crm-cluster: .ssh/authorized_keys; cat .ssh/id_ed25519.pub", "server8");
    await run("crm cluster init ssh -N server8");
    await run("crm cluster join -c server6 -i 10.2.0.8 -y", "server8");
    await settled(lab, ALL);
    await run("crm cluster stop server8; crm cluster remove server8 -y");
    await run(`test ! -e ${CONF}; test ! -e /etc/corosync/authkey`, "server8");
    await run("crm cluster init ssh -N server8");
    await run("crm cluster join -c server6 -i 10.2.0.8 -y", "server8");
    await settled(lab, ALL);
    expect(await refusal("crm cluster remove server8 -y", "server8")).toContain("Add -F");
    await run("crm cluster remove -F server8", "server8");
    await run("crm cluster remove -F server6 10.2.0.7");
    for (const one of ALL) await lab.until(one, `${NOTHING_RUNS} && test ! -e ${CONF}`, 10_000);
    expect(await lab.holders("172.25.12.200")).toEqual([]);
  });
});

test.skipIf(skip !== undefined)("on a ring without encryption, stop --all uses ssh", async () => {
  const lab = await sshLab("plain", undefined, "--form=nodelist");
  const run = (line) => lab.must("server8", line, SLOW_MS);
  try {
    for (const host of ALL) await lab.must(host, NOTING_AGENT);
    await run("crm cluster start --all; crm configure primitive power stonith:fence_lab");
    await run(
      "crm configure property no-quorum-policy=suicide; crm configure primitive web lsb:noting",
    );
    await lab.until("server8", STARTED);
    await noted(lab);
    expect(await run("crm cluster rename shop 2>&1")).toContain("only on this host");
    await run("crm cluster stop --all");
    expect(await noted(lab)).toEqual(["stop"]);
    for (const one of ALL) await lab.must(one, NOTHING_RUNS);
    expect(lab.verb("log")).not.toMatch(/reboot|off/);
  } finally {
    lab.down();
  }
});
