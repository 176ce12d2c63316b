/**
 * The quorum device on real hosts: a node with our corosync, one with Debian's, and a third host with the server. Our corosync-qdevice works with
 * Debian's corosync-qnetd and the other way round, with and without TLS, and a split leaves quorum on exactly one node.
 */
import { afterAll, afterEach, beforeAll, expect, setDefaultTimeout, test } from "bun:test";
import { Lab, until, whyNotAsRoot } from "../e2e/hosts.ts";

const ORIGINALS = ["/usr/sbin/corosync-qdevice", "/usr/bin/corosync-qnetd", "/usr/bin/pk12util"];

function whyNoDevice(): string | undefined {
  const missing = ORIGINALS.filter((path) => Bun.which(path) === null);
  return missing.length > 0 ? `${missing.join(" and ")} missing` : whyNotAsRoot();
}

const skip = whyNoDevice();
if (skip !== undefined) console.log(`e2e of the quorum device skipped: ${skip}`);
setDefaultTimeout(180_000);

/** pk12util and openssl compute for 8 s to read one key from a database, and two hosts do that at once. */
const WITH_DATABASE_MS = 60_000;

const NODES = ["server6", "server7"] as const;
const SERVER = "server8";
const CERTIFICATE = "/etc/corosync/qdevice/net/certificate.pem";

const CONFIGURATION = `totem {
  version: 2
  cluster_name: lab
  transport: udpu
  token: 1000
}
nodelist {
${[6, 7].map((id) => `  node {\n    ring0_addr: 172.25.12.${id}\n    nodeid: ${id}\n    name: server${id}\n  }`).join("\n")}
}
quorum {
  provider: corosync_votequorum
  device {
    model: net
    votes: 1
    net {
      host: 172.25.12.8
    }
  }
}
logging {
  to_logfile: yes
  logfile: /var/log/cluster/corosync.log
  to_syslog: no
}
`;

let lab: Lab;

/** Starts a program in the background of a host. */
const launch = (host: string, line: string) =>
  lab.must(host, `nohup ${line} -f -d </dev/null >>/tmp/device.log 2>&1 & sleep 0.2`);

/** Returns the total votes that a node counts. */
async function votesOf(host: string): Promise<number> {
  const { text } = await lab.sh(host, "corosync-quorumtool -s");
  return Number(/Total votes: +(\d+)/.exec(text)?.[1]);
}

const logs = async () =>
  (await Promise.all(lab.hosts.map((host) => lab.sh(host, "tail -n 20 /tmp/device.log"))))
    .map(({ text }) => text)
    .join("\n---\n");

/** Cuts the connection between the nodes in both directions, or heals it. Both still reach the server. */
async function cut(verb: "add" | "del"): Promise<void> {
  const routes = [6, 7].map((id) => `ip route ${verb} blackhole 172.25.12.${13 - id}/32`);
  await Promise.all(NODES.map((host, at) => lab.must(host, routes[at]!)));
}

const votes = (host: string, count: number, limitMs = 20_000) =>
  until(
    `${count} votes on ${host}`,
    limitMs,
    async () => ((await votesOf(host)) === count ? true : undefined),
    logs,
  );

/** Copies a file from one host to another. */
async function copy(from: string, source: string, to: string, target: string): Promise<void> {
  await lab.sh(to, `base64 -d > ${target}`, await lab.must(from, `base64 ${source}`));
}

const TOOLS = {
  "Debian's": ["/usr/bin/corosync-qnetd-certutil", "/usr/sbin/corosync-qdevice-net-certutil"],
  our: ["corosync-qnetd-certutil", "corosync-qdevice-net-certutil"],
} as const;
const MAKERS = ["Debian's", "our"] as const;

/** Makes new databases of certificates on all hosts. */
async function certify(maker: keyof typeof TOOLS): Promise<void> {
  const [server, client] = ["/etc/corosync/qnetd/nssdb", "/etc/corosync/qdevice/net/nssdb"];
  const [signer, util] = TOOLS[maker];
  for (const host of lab.hosts) await lab.must(host, `rm -rf ${server} ${client}`);
  const [first, second] = NODES;
  await lab.must(SERVER, `mkdir -p /etc/corosync/qnetd; ${signer} -i`);
  for (const host of NODES) {
    await copy(SERVER, `${server}/qnetd-cacert.crt`, host, "/tmp/ca.crt");
    await lab.must(host, `${util} -i -c /tmp/ca.crt`);
  }
  await lab.must(first, `${util} -r -n lab`);
  await copy(first, `${client}/qdevice-net-node.crq`, SERVER, "/tmp/node.crq");
  await lab.must(SERVER, `${signer} -s -c /tmp/node.crq -n lab`);
  await copy(SERVER, `${server}/cluster-lab.crt`, first, "/tmp/cluster-lab.crt");
  await lab.must(first, `${util} -M -c /tmp/cluster-lab.crt`);
  await copy(first, `${client}/qdevice-net-node.p12`, second, "/tmp/node.p12");
  await lab.must(second, `${util} -m -c /tmp/node.p12`);
}

beforeAll(async () => {
  if (skip !== undefined) return;
  lab = Lab.open("device", "3", "--transport", "udpu", "--originals");
  for (const host of NODES) {
    await lab.sh(host, "cat > /etc/corosync/corosync.conf", CONFIGURATION);
    const corosync = host === NODES[0] ? "corosync" : "/usr/sbin/corosync";
    await lab.must(host, `mkdir -p /run/corosync-qdevice; ${corosync} </dev/null >/dev/null`);
  }
  await lab.must(SERVER, "mkdir -p /run/corosync-qnetd");
});

afterEach(async () => {
  if (skip !== undefined) return;
  for (const host of NODES) await lab.sh(host, "corosync-qdevice-tool -H");
  await lab.sh(SERVER, "corosync-qnetd-tool -H; sleep 0.3");
});

afterAll(() => {
  if (skip === undefined) lab.down();
});

test.skipIf(skip !== undefined).each(MAKERS)(
  "Debian's corosync-qdevice has a vote from our server, with %s databases",
  async (maker) => {
    await certify(maker);
    await launch(SERVER, "corosync-qnetd -s req");
    for (const host of NODES) await launch(host, "/usr/sbin/corosync-qdevice");
    for (const host of NODES) await votes(host, 3, WITH_DATABASE_MS);
    const list = await lab.must(SERVER, "/usr/bin/corosync-qnetd-tool -lv");
    expect(list).toMatch(/Node ID 6:.*TLS active:\t\tYes.*\(ACK\).*Node ID 7:.*\(ACK\)/s);
  },
);

test.skipIf(skip !== undefined).each(MAKERS)(
  "our corosync-qdevice has a vote from Debian's server, with %s databases",
  async (maker) => {
    await certify(maker);
    await launch(SERVER, "/usr/bin/corosync-qnetd -s req");
    for (const host of NODES) await launch(host, "corosync-qdevice");
    for (const host of NODES) await votes(host, 3, WITH_DATABASE_MS);
    expect(await lab.must(NODES[0], "corosync-qdevice-tool -sv")).toMatch(/TLS active:\t\tYes/);
  },
);

test.skipIf(skip !== undefined)(
  "a PEM file from the server's database works beside a node with a database",
  async () => {
    await certify("our");
    const pem = await lab.must(SERVER, "corosync-qnetd --certificate=lab");
    expect(pem.match(/BEGIN PRIVATE KEY/g)).toHaveLength(1);
    await lab.sh(NODES[0], `cat > ${CERTIFICATE}`, pem);
    await launch(SERVER, "corosync-qnetd -s req");
    for (const host of NODES) await launch(host, "corosync-qdevice");
    for (const host of NODES) await votes(host, 3, WITH_DATABASE_MS);
  },
);

test.skipIf(skip !== undefined)("a failed step says why, and leaves no half result", async () => {
  await certify("our");
  const signed = await lab.sh(
    SERVER,
    "corosync-qnetd-certutil -s -c /etc/hosts -n bad; echo $?; ls /etc/corosync/qnetd/nssdb",
  );
  expect(signed.text).toMatch(/^certutil ended with.*\n1\n/);
  expect(signed.text).not.toContain("cluster-bad");
  const init = "corosync-qdevice-net-certutil -i -c";
  const { text } = await lab.sh(
    NODES[0],
    `rm -r /etc/corosync/qdevice; ${init} /etc/hosts; echo $?; ${init} /tmp/ca.crt`,
  );
  expect(text).toMatch(/^certutil ended with.*\n1\n.*\nImporting CA/);
});

test.skipIf(skip !== undefined)(
  "a node with the certificate of another cluster gets no vote",
  async () => {
    await lab.must(SERVER, "rm -rf /etc/corosync/qnetd");
    for (const [host, cluster] of [
      [NODES[0], "lab"],
      [NODES[1], "other"],
    ] as const) {
      const pem = await lab.must(SERVER, `corosync-qnetd --certificate=${cluster}`);
      await lab.sh(host, `cat > ${CERTIFICATE}`, pem);
    }
    await launch(SERVER, "corosync-qnetd -s req");
    for (const host of NODES) await launch(host, "corosync-qdevice");
    await votes(NODES[0], 3);
    expect(await votesOf(NODES[1])).toBe(2);
    expect(await lab.must(SERVER, "tail -n 30 /tmp/device.log")).toContain(
      "Client doesn't sent certificate with valid CN. Disconnecting client",
    );
    const pem = await lab.must(NODES[0], `cat ${CERTIFICATE}`);
    await lab.sh(NODES[1], `cat > ${CERTIFICATE}; corosync-qdevice-tool -H`, pem);
    await launch(NODES[1], "corosync-qdevice");
    await votes(NODES[1], 3);
  },
);

test.skipIf(skip !== undefined)(
  "after a split, the node with the lowest id keeps quorum without a pause",
  async () => {
    await launch(SERVER, "corosync-qnetd -s req");
    await launch(NODES[0], "corosync-qdevice");
    // From here on, both nodes have our corosync.
    await lab.must(NODES[1], "corosync-cfgtool -H; sleep 1; corosync </dev/null");
    await launch(NODES[1], "corosync-qdevice");
    await votes(NODES[1], 3);
    await cut("add");
    await votes(NODES[1], 1);
    await votes(NODES[0], 2);
    const log = await lab.must(NODES[0], "cat /var/log/cluster/corosync.log");
    expect(log.slice(log.lastIndexOf("within the primary"))).not.toContain("non-primary");
    await cut("del");
    for (const host of NODES) await votes(host, 3);
  },
);
