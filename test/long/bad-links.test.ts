/** Beside Debian's corosync, too, one host with a bad link does not cost the others their quorum. The simulator has the rings of ours alone. */
import { describe, expect, setDefaultTimeout, test } from "bun:test";
import { join } from "node:path";
import { newClusterTimerLines } from "../../lib/corosync/conf/new-cluster.ts";
import { Hosts, whyNoRing } from "../e2e/ring-hosts.ts";
import { whyNoPackages } from "../packages.ts";

const skip = whyNoRing() ?? whyNoPackages(["nftables"]);
if (skip !== undefined) console.log(`skipped: bad links: ${skip}`);
setDefaultTimeout(120_000);

const FLAWS = {
  "is slow": "limit rate over 50 kbytes/second burst 100 kbytes",
  "loses large packets": "meta length > 1000",
  "loses a fifth": "numgen random mod 100 < 20",
};
/** The lowest node is the ring's representative. */
const RINGS = [
  [["ours", "ours", "original"], 3],
  [["original", "ours", "ours"], 2],
  [["ours", "original", "original"], 3],
  [["original", "original", "ours"], 2],
] as const;
const TIMERS = { new: newClusterTimerLines().join("\n"), old: "" };
const WATCH_MS = 30_000;

/** Lets every host send 100 messages of up to 64 KiB. They need not arrive. */
function load(hosts: Hosts): Bun.Subprocess[] {
  const words = [
    process.execPath,
    join(import.meta.dir, "../e2e/ring-peer.ts"),
    "3",
    "100",
    "65532",
  ];
  return [1, 2, 3].map((host) =>
    Bun.spawn([...hosts.command(host, ...words)], { stdout: "ignore", stderr: "ignore" }),
  );
}

/** Returns the logs of the healthy hosts that have lost their quorum. */
async function stopped(
  kinds,
  bad: number,
  [flaw, transport, age]: readonly string[],
): Promise<string[]> {
  const hosts = new Hosts(3, transport, { patient: false });
  let peers: Bun.Subprocess[] = [];
  try {
    // A ring that spins at real-time priority would leave no processor for the others.
    const system = "system {\n  sched_rr: no\n}\n";
    hosts.prepare(hosts.configuration.replace(/ *token: \d+/, TIMERS[age]) + system);
    for (const [at, kind] of kinds.entries()) hosts.start(at + 1, kind);
    for (const host of [1, 2, 3]) await hosts.untilVotes(host, 3);
    const healthy = [1, 2, 3].filter((host) => host !== bad);
    const before = healthy.map((host) => hosts.log(host).length);
    hosts.impair(bad, FLAWS[flaw]);
    peers = load(hosts);
    await Bun.sleep(WATCH_MS);
    const logs = healthy.map((host, at) => hosts.log(host).slice(before[at]));
    return logs.filter((log) => log.includes("non-primary"));
  } finally {
    for (const peer of peers) peer.kill();
    await hosts.close();
  }
}

/** They run side by side. With more rings at once, two processors leave a daemon waiting for longer than the token timeout. */
const SETTINGS = ["secure", "udpu"].flatMap((transport) =>
  Object.keys(TIMERS).map((age) => [transport, age]),
);

// It needs namespaces, nftables and Debian's corosync. What is missing has been printed above.
describe.skipIf(skip !== undefined)("one bad link", () => {
  describe.each(RINGS)("%j, of which node %d has it", (kinds, bad) => {
    test.each(Object.keys(FLAWS))("it %s", async (flaw) => {
      const outcomes = await Promise.all(
        SETTINGS.map(async (one) => [...one, await stopped(kinds, bad, [flaw, ...one])]),
      );
      expect(outcomes).toEqual(SETTINGS.map((one) => [...one, []]));
    });
  });
});
