/** Clusters whose corosync.conf is one of corosync 1, with encryption, unicast or two rings. */
import { afterEach, describe, expect, setDefaultTimeout, test } from "bun:test";
import { LAB } from "../packages.ts";
import { Lab, whyNot } from "./hosts.ts";
import { playBlock, silent } from "./story.ts";
import { walkthrough } from "./walkthrough.ts";

const skip = whyNot([...LAB, "python3"]);
if (skip !== undefined) console.log(`skipped: files of corosync 1: ${skip}`);
setDefaultTimeout(300_000);

const CONF = "/etc/corosync/corosync.conf";
const ENCRYPT = `sed -i 's/secauth: off/secauth: on/' ${CONF}`;
const UNSET = `sed -i /secauth/d ${CONF}`;
const SAME_KEY = "yes key | head -c 128 | install -m 400 /dev/stdin /etc/corosync/authkey";
const BOTH_ONLINE = "crm_mon -1 | grep 'Online: . server6 server7 .$'";

/** Writes all UDP packets that a host receives to /root/capture. */
const CAPTURE = `setsid -f /usr/bin/python3 -c '
import socket
packets, file = socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_UDP), open("/root/capture", "wb", 0)
while True: file.write(packets.recv(65536))' > /dev/null 2>&1`;

const members = (network) =>
  [6, 7].map((host) => `member {\\nmemberaddr: ${network}.${host}\\n}\\n`).join("");
const UNICAST = `sed -i '/mcastaddr/d; s/^totem {/&\\ntransport: udpu/; s/interface {/&\\n${members("172.25.12")}/' ${CONF}`;

describe.skipIf(skip !== undefined)("files of corosync 1", () => {
  let lab: Lab;
  afterEach(() => lab.down());
  const onAll = (line) => Promise.all(lab.hosts.map((host) => lab.must(host, line)));

  test("the walkthrough passes with secauth: on, and a capture shows no resource", async () => {
    lab = Lab.open(`secauth${process.pid}`, "--bare");
    const [configure, ...rest] = walkthrough;
    const world = { lab, facts: {} };
    await playBlock(configure, world, silent);
    await onAll(ENCRYPT);
    await lab.must("server8", CAPTURE);
    for (const block of rest) await playBlock(block, world, silent);
    expect(Number(await lab.must("server8", "wc -c < /root/capture"))).toBeGreaterThan(100_000);
    expect((await lab.sh("server8", "grep -acE 'webip|webserver' /root/capture")).stdout).toBe(
      "0\n",
    );
  });

  test("members find each other by unicast, and with secauth: off a capture shows their resources", async () => {
    lab = Lab.open(`members${process.pid}`, "2");
    await onAll(`${CAPTURE}; ${UNICAST}; service corosync start`);
    await lab.until("server6", BOTH_ONLINE);
    await lab.must("server6", "crm -F configure primitive webip ocf:pacemaker:Dummy");
    await lab.until("server7", "grep -aq webip /root/capture");
  });

  test("without secauth, the ring is encrypted, and a host without the key does not start", async () => {
    lab = Lab.open(`unset${process.pid}`, "2");
    await onAll(`${UNSET}; rm /etc/corosync/authkey`);
    expect((await lab.sh("server6", "service corosync start")).text).toContain("does not exist");
    await onAll(`${CAPTURE}; ${SAME_KEY}; service corosync start`);
    await lab.until("server6", BOTH_ONLINE);
    await lab.must("server6", "crm -F configure primitive webip ocf:pacemaker:Dummy");
    await lab.must("server6", "cibsecret set webip fake hidden && corosync-cfgtool -R");
    await lab.must("server7", "service corosync restart");
    await lab.until("server7", `${BOTH_ONLINE} && cibadmin -Q | grep webip`);
    await lab.must("server7", "test -s /root/capture && ! grep -aq webip /root/capture");
    await lab.must("server6", "quorate protocol lower 9");
  });

  test("a ring that has run in clear text stays whole without secauth, and maintain does not split it", async () => {
    lab = Lab.open(`kept${process.pid}`, "2");
    await onAll("service corosync start");
    await lab.until("server6", BOTH_ONLINE);
    await onAll(UNSET);
    await lab.must("server6", "corosync-cfgtool -R");
    expect((await lab.sh("server7", "service corosync restart")).text).toContain("secauth: off");
    await lab.until("server7", BOTH_ONLINE);
    expect((await lab.sh("server7", "quorate check --output-as=json")).text).toContain(
      "add secauth: off",
    );
    await lab.must("server7", "crm corosync set totem.secauth on");
    const { exit, text } = await lab.sh("server7", "quorate maintain --force -- true");
    expect([exit, text]).toEqual([107, expect.stringContaining("would split the ring")]);
  });

  test("a node with another key stays out until it has ours, and the key can be changed", async () => {
    lab = Lab.open(`otherkey${process.pid}`, "2");
    await onAll(`${UNICAST}; ${ENCRYPT}; ${SAME_KEY}`);
    await lab.must("server7", "rm /etc/corosync/authkey; corosync-keygen");
    await onAll("service corosync start");
    await lab.until(
      "server7",
      "grep 'did not match our key.*172.25.12.6' /var/log/cluster/corosync.log",
    );
    expect(await lab.must("server6", "corosync-quorumtool -l; true")).not.toContain("12.7");
    await lab.must("server7", `${SAME_KEY}; service corosync restart`);
    await lab.until("server6", BOTH_ONLINE);
    await lab.must("server6", "quorate rekey");
    await lab.must("server7", "! grep -q ^key /etc/corosync/authkey && service corosync restart");
    await lab.until("server7", BOTH_ONLINE);
  });

  test("with two rings, the cluster outlasts the first", async () => {
    lab = Lab.open(`tworings${process.pid}`, "2");
    const second = `interface {\\nringnumber: 1\\nmcastport: 5405\\n${members("172.25.13")}}`;
    await onAll(`ip addr add 172.25.13.\${HOSTNAME#server}/24 dev eth0; ${UNICAST}; ${ENCRYPT}; ${SAME_KEY}
      sed -i 's/^totem {/&\\nrrp_mode: passive\\n${second}/' ${CONF}; service corosync start`);
    await lab.until("server6", BOTH_ONLINE);
    await lab.must("server6", "ip route add blackhole 172.25.12.7");
    await lab.until("server6", "corosync-cfgtool -s | grep disconnected");
    const found = await lab.must("server6", "quorate check --output-as=json; true");
    expect(found).toContain("link-down");
    expect(found).not.toContain("corosync-conf-not-in-use");
    await lab.must("server6", "crm configure property stonith-enabled=false");
    await lab.until("server7", `${BOTH_ONLINE} && cibadmin -Q | grep stonith-enabled`);
  });
});
