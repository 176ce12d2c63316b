/** Sets up a cluster of three nodes for fault tests, with an address and a web server on the same node, and observes it. */
import { VIRTUAL_ADDRESS } from "../../lib/features/lab/spec.ts";
import { type Lab, OUTSIDE, until } from "./hosts.ts";

/** Batch commands that create the final configuration of the walkthrough. */
const SERVICE = [
  "property stonith-enabled=false",
  "primitive webip IPaddr params ip=172.25.12.200 op monitor interval=10s timeout=20s",
  "primitive webserver lsb:httpd op monitor interval=30s timeout=15s",
  "colocation apache inf: webserver webip",
  "order webip_before_webserver mandatory: webip webserver",
];

const START_MS = 60_000;

/** Starts corosync on these hosts in parallel. */
export async function startNodes(lab: Lab, hosts: readonly string[] = lab.hosts): Promise<void> {
  await Promise.all(hosts.map((host) => lab.must(host, "service corosync start")));
}

/** Returns the output of `crm_mon -1` on a host; "" while there is no cluster to show. */
export async function status(lab: Lab, host: string): Promise<string> {
  return (await lab.sh(host, "crm_mon -1")).stdout;
}

/** Returns status and logs of all hosts that are powered on, to explain why a test timed out. */
export async function clusterOf(lab: Lab): Promise<string> {
  const line =
    "crm_mon -1; corosync-quorumtool -s; cat /var/log/boot.log; tail -n 8 /var/log/cluster/corosync.log; " +
    "grep -hE 'notice|warning|error' /var/log/pacemaker/pacemaker.log | tail -n 30";
  const reports = lab.hosts.map(async (host) => {
    const done = await lab.host(host).attempt(line);
    return `== ${host}\n${done.text}`;
  });
  return (await Promise.all(reports)).join("\n");
}

/** Waits until `host` sees exactly these nodes online, with a controller. */
export async function allOnline(
  lab: Lab,
  host: string,
  nodes: readonly string[] = lab.hosts,
  limitMs = START_MS,
): Promise<void> {
  const line = `Online: [ ${nodes.join(" ")} ]`;
  await until(
    `${host} sees ${line}`,
    limitMs,
    async () => {
      const text = await status(lab, host);
      return text.includes(line) && !text.includes("Current DC: NONE") ? true : undefined;
    },
    () => clusterOf(lab),
  );
}

/** Starts the nodes and configures the service; returns the host that runs it. */
export async function makeService(lab: Lab): Promise<string> {
  await startNodes(lab);
  await allOnline(lab, lab.hosts[0]!);
  for (const line of SERVICE) await lab.must(lab.hosts[0]!, `crm configure ${line}`);
  return await settledHolder(lab);
}

/** Fetches the page from outside and returns the host that it names; undefined while nobody answers. */
export async function servedBy(lab: Lab): Promise<string | undefined> {
  // bash is the client, so that a machine without curl can test a failover too.
  const get = `exec 3<> /dev/tcp/${VIRTUAL_ADDRESS}/80 && printf "GET / HTTP/1.1\\r\\nHost: lab\\r\\nConnection: close\\r\\n\\r\\n" >&3 && cat <&3`;
  const done = await lab.sh(OUTSIDE, `timeout 2 bash -c '${get}'`);
  return /comes from (server\d+)/.exec(done.stdout)?.[1];
}

/** Waits until exactly one host has the address and serves the page, and returns that host. */
export async function settledHolder(
  lab: Lab,
  wanted: (host: string) => boolean = () => true,
  limitMs = 30_000,
): Promise<string> {
  return await until(
    "one holder serves the page",
    limitMs,
    async () => {
      const [holder, second] = await lab.holders(VIRTUAL_ADDRESS);
      if (holder === undefined || second !== undefined || !wanted(holder)) return undefined;
      return (await servedBy(lab)) === holder ? holder : undefined;
    },
    async () => {
      const holders = (await lab.holders(VIRTUAL_ADDRESS)).join(" ") || "nobody";
      const views = await Promise.all(
        lab.hosts.map(async (h) => `--- ${h}\n${await status(lab, h).catch(() => "no power")}`),
      );
      return `the address is on: ${holders}\n${views.join("\n")}`;
    },
  );
}
