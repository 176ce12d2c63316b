/**
 * A bundle on real containers: a web server with two replicas, each with an address of its own. It is reached from outside the cluster,
 * and comes back after the loss of the server, of its container, and of the host.
 */
import { afterAll, beforeAll, expect, setDefaultTimeout, test } from "bun:test";
import { allOnline, clusterOf, startNodes } from "../e2e/cluster.ts";
import { IMAGE, prepareContainers, REMOTE_DAEMON, whyNoContainers } from "../e2e/containers.ts";
import { Lab, OUTSIDE, until, whyNot } from "../e2e/hosts.ts";

const skip = whyNoContainers() ?? whyNot();
if (skip !== undefined) console.log(`e2e of bundles skipped: ${skip}`);
setDefaultTimeout(60_000);

const FIRST = "172.25.12.201";
const SECOND = "172.25.12.202";
const BUNDLE = `property stonith-enabled=false
primitive apache ocf:heartbeat:apache \\
  params configfile=/etc/httpd/httpd.conf statusurl=http://127.0.0.1/ op monitor interval=1s
bundle web podman image=${IMAGE} replicas=2 run-command=${REMOTE_DAEMON} \\
  network ip-range-start=${FIRST} host-interface=eth0 host-netmask=24 port-mapping port=80 \\
  storage storage-mapping source-dir=/var/www/html target-dir=/var/www/html \\
  primitive apache
`;

let lab: Lab;
/** A host without the first replica, on which commands run. */
let other: string;

/** Waits until the page of a replica can be fetched from outside, and returns the host that it comes from. */
const pageOf = (address: string, isWanted: (host: string) => boolean = () => true) =>
  until(
    `a page from ${address}`,
    30_000,
    async () => {
      const { stdout } = await lab.sh(OUTSIDE, `curl -s --max-time 1 http://${address}/`);
      const host = /comes from (server\d+)/.exec(stdout)?.[1];
      return host !== undefined && isWanted(host) ? host : undefined;
    },
    () => clusterOf(lab),
  );

const containerOn = (host: string) => lab.must(host, "podman ps -q --no-trunc");

beforeAll(async () => {
  if (skip !== undefined) return;
  lab = Lab.open(`bu${process.pid}`, "3", "--form", "nodelist");
  const key = "mkdir -p /etc/pacemaker; printf %4000s secret > /etc/pacemaker/authkey";
  // A lost host is noticed sooner than with the default.
  const timers = "sed -i '/consensus:/d' /etc/corosync/corosync.conf";
  const prepare = lab.hosts.map((host) => lab.must(host, `${key}; ${timers}`));
  await Promise.all([prepareContainers(lab), ...prepare]);
  await startNodes(lab);
  await allOnline(lab, "server6");
  await lab.must("server6", `crm configure load update - <<'END'\n${BUNDLE}END`);
});

afterAll(() => {
  lab?.down();
});

const bundleTest = test.skipIf(skip !== undefined);

bundleTest("each replica is a node with its own address, and serves a page", async () => {
  const hosts = await Promise.all([FIRST, SECOND].map((address) => pageOf(address)));
  expect(new Set(hosts).size).toBe(2);
  const [host = ""] = hosts;
  other = hosts[1] ?? "";
  expect(await lab.must(host, `podman exec web-podman-0 ${REMOTE_DAEMON} --version`)).toContain(
    "Pacemaker",
  );
  const status = await lab.must(host, "crm_mon -1");
  expect(status).toContain("GuestOnline: [ web-0 web-1 ]");
  expect(status).toMatch(new RegExp(`web-0 \\(${FIRST}\\).*Started ${host}`));
});

bundleTest("a web server that dies is started again in its container", async () => {
  const host = await pageOf(FIRST);
  const before = await containerOn(host);
  await lab.must(host, "podman exec web-podman-0 pkill -x apache2");
  await until("the failure is noticed", 20_000, async () => {
    const { stdout } = await lab.sh(host, "crm_failcount -r apache -N web-0 -G");
    return stdout.includes("value=1") ? true : undefined;
  });
  expect(await pageOf(FIRST)).toBe(host);
  expect(await containerOn(host)).toBe(before);
});

bundleTest("a container that dies is replaced", async () => {
  const host = await pageOf(FIRST);
  const before = await containerOn(host);
  await lab.must(host, "podman kill web-podman-0");
  expect(await pageOf(FIRST)).toBe(host);
  expect(await containerOn(host)).not.toBe(before);
});

bundleTest("if a host is lost, another one gets the container and its address", async () => {
  const lost = await pageOf(FIRST);
  lab.verb("kill", lost);
  const host = await pageOf(FIRST, (name) => name !== lost);
  expect(host).not.toBe(other);
});

bundleTest("a bundle that is stopped leaves nothing behind", async () => {
  await lab.must(other, "crm resource stop web");
  await until("the container and its address are gone", 20_000, async () => {
    const left = [await containerOn(other), ...(await lab.holders(SECOND))].join("");
    return left === "" ? true : undefined;
  });
});
