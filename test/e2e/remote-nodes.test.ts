/**
 * Our cluster with remote nodes: three members run an address on each of two hosts outside their ring, one with our pacemaker-remoted and one
 * with Debian's. The addresses stay there when the member that is connected is lost, and move when such a host is lost.
 */
import { afterAll, beforeAll, expect, setDefaultTimeout, test } from "bun:test";
import { shellQuote } from "../../lib/base/shell-quote.ts";
import { unpackedPackages } from "../packages.ts";
import { allOnline, clusterOf, startNodes } from "./cluster.ts";
import { Lab, until, whyNot } from "./hosts.ts";

const skip = whyNot();
if (skip !== undefined) console.log(`skipped: remote nodes: ${skip}`);
setDefaultTimeout(60_000);

const debian =
  skip === undefined && process.getuid?.() === 0
    ? unpackedPackages(["pacemaker-remote"])
    : undefined;
if (debian === undefined) {
  console.log("skipped: a remote node with Debian's pacemaker-remoted, which needs root and apt");
  test.skip("Debian's pacemaker-remoted is a remote node of our cluster", () => {});
}

const NODES = ["server6", "server7", "server8"] as const;
interface Remote {
  /** Also the name of the remote node, so that the lab's fence agent finds it. */
  readonly host: string;
  readonly address: string;
  readonly start: string;
}
const remotes: readonly Remote[] = [
  { host: "server9", address: "172.25.12.209", start: "service pacemaker_remote start" },
  {
    host: "server10",
    address: "172.25.12.210",
    start: `cd /; mkdir -p /var/log/pacemaker; setsid ${shellQuote(`${debian}/usr/sbin/pacemaker-remoted`)} < /dev/null > /tmp/log 2>&1 &`,
  },
].slice(0, debian === undefined ? 1 : 2);

const service = `property stonith-enabled=true
primitive power stonith:fence_lab
${remotes
  .map(
    ({ host, address }) => `primitive ${host} ocf:pacemaker:remote op monitor interval=2s timeout=5s
primitive ip-${host} ocf:heartbeat:IPaddr2 params ip=${address} op monitor interval=1s timeout=10s
location far-${host} ip-${host} 100: ${host}
`,
  )
  .join("")}`;

let lab: Lab;
/** A member that is running. */
let member: string = NODES[0];

/** Does something for each remote node at once. */
const onAll = (act: (remote: Remote) => Promise<unknown>) => Promise.all(remotes.map(act));

/** Waits until exactly one host has the address, and it is one of these. */
const holder = (address: string, hosts: readonly string[]) =>
  until(
    `${address} is on ${hosts.join(" or ")}`,
    30_000,
    async () => {
      const [host, other] = await lab.holders(address);
      return host !== undefined && other === undefined && hosts.includes(host) ? host : undefined;
    },
    () => clusterOf(lab),
  );

/** Returns the member that is connected to a remote node. */
const connectedTo = async ({ host }: Remote) => {
  const text = await lab.must(member, "crm_mon -1");
  return new RegExp(`${host}\\s.*Started (\\S+)`).exec(text)?.[1] ?? "";
};

beforeAll(async () => {
  if (skip !== undefined) return;
  const folder = debian === undefined ? [] : ["--originals", "--bind", debian];
  lab = Lab.open(`rn${process.pid}`, "5", ...folder);
  const key = "mkdir -p /etc/pacemaker; printf %4000s secret > /etc/pacemaker/authkey";
  await Promise.all(lab.hosts.map((host) => lab.must(host, key)));
  await onAll(({ host, start }) => lab.must(host, start));
  await startNodes(lab, NODES);
  await allOnline(lab, member, NODES);
  await lab.must(member, `crm configure load update - <<'END'\n${service}END`);
});

afterAll(() => {
  lab?.down();
});

const remoteTest = test.skipIf(skip !== undefined);

remoteTest("addresses run on the remote nodes, and tools there belong to the cluster", () =>
  onAll(async ({ host, address }) => {
    await holder(address, [host]);
    expect(await lab.must(host, "crm_node -n")).toBe(`${host}\n`);
    expect(await lab.must(host, "crm_mon -1")).toMatch(
      new RegExp(`ip-${host}\\s.*Started ${host}`),
    );
    await lab.must(host, "attrd_updater -n colour -U red");
    const query = `attrd_updater -n colour -Q -N ${host}`;
    expect(await lab.must(member, query)).toContain('value="red"');
  }),
);

remoteTest("an address that disappears there is noticed and returns", () =>
  onAll(async ({ host, address }) => {
    await lab.must(host, `ip addr del ${address}/24 dev eth0`);
    await holder(address, [host]);
    const count = `crm_failcount -r ip-${host} -N ${host} -G`;
    expect(await lab.must(member, count)).toContain("value=1");
  }),
);

remoteTest("if the connected member is lost, another one connects, and nothing moves", async () => {
  await onAll(({ host }) =>
    lab.must(host, "setsid ip -o monitor address > /tmp/changes 2>&1 < /dev/null &"),
  );
  const lost = await connectedTo(remotes[0]!);
  lab.verb("kill", lost);
  const others = NODES.filter((name) => name !== lost);
  member = others[0]!;
  await onAll(async (remote) => {
    await until("another member is connected", 30_000, async () => {
      const host = await connectedTo(remote);
      return others.some((name) => name === host) ? host : undefined;
    });
    expect(await lab.must(remote.host, "cat /tmp/changes")).not.toContain(remote.address);
    expect(await lab.holders(remote.address)).toEqual([remote.host]);
  });
});

remoteTest(
  "if a remote host is lost, it is fenced, and then a member gets its address",
  async () => {
    for (const { host } of remotes) lab.verb("kill", host);
    await onAll(async ({ host, address }) => {
      await holder(address, NODES);
      expect(lab.verb("log")).toMatch(new RegExp(`(off|reboot) ${host} power done`));
    });
  },
);
