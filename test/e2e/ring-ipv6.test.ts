/**
 * Rings over IPv6: two of our daemons over multicast, and one of ours with Debian's corosync 3.1.7 over udpu and knet. Both
 * count all votes, and messages of up to 64 KiB arrive once, complete and in the same sequence.
 */
import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { join } from "node:path";
import { Hosts, whyNoRing } from "./ring-hosts.ts";

const skip = whyNoRing();
if (skip !== undefined) console.log(`skipped: rings over IPv6: ${skip}`);

setDefaultTimeout(60_000);

const bun = join(import.meta.dir, "../../node_modules/.bin/bun");
const peer = join(import.meta.dir, "ring-peer.ts");
const messages = 40;
const cases = [
  { transport: "udp", kinds: ["ours", "ours"], family: "ipv6" },
  { transport: "udpu", kinds: ["ours", "original"], family: "ipv6" },
  { transport: "knet", kinds: ["original", "ours"], family: "ipv6" },
  { transport: "udp", kinds: ["ours", "ours"], family: "link-local" },
  { transport: "udpu", kinds: ["ours", "original"], family: "link-local" },
  { transport: "knet", kinds: ["original", "ours"], family: "link-local" },
] as const;

for (const { transport, kinds, family } of cases) {
  describe.skipIf(skip !== undefined)(`${kinds.join(" and ")} over ${transport}, ${family}`, () => {
    let hosts: Hosts;

    beforeAll(async () => {
      hosts = new Hosts(kinds.length, transport, { token: 1000, family });
      for (const [index, kind] of kinds.entries()) hosts.start(index + 1, kind);
      await hosts.untilVotes(1, 2);
      await hosts.untilVotes(2, 2);
    });

    test("messages arrive once, complete and in the same sequence", async () => {
      const words = [bun, peer, "2", String(messages), "65532"];
      const results = await Promise.all(
        [1, 2].map(async (host) => {
          const child = Bun.spawn([...hosts.command(host, ...words)], { stderr: "inherit" });
          return JSON.parse(await new Response(child.stdout).text());
        }),
      );
      expect(results[0]).toMatchObject({ received: 2 * messages, inOrder: true });
      expect(results[1]).toEqual(results[0]);
    });

    test("both daemons report the nodes' addresses", async () => {
      for (const host of [1, 2]) {
        expect((await hosts.run(host, "corosync-cfgtool", "-a", "2")).text).toBe(
          family === "ipv6" ? "fd77::2\n" : "fe80::2\n",
        );
      }
    });

    test("ours returns to the ring when its interface is created again", async () => {
      const host = kinds.indexOf("ours") + 1;
      hosts.cut(host, true);
      await hosts.untilVotes(3 - host, 1);
      hosts.recreateInterface(host);
      await hosts.untilVotes(3 - host, 2);
    });

    afterAll(async () => {
      await hosts?.close();
    });
  });
}

test.skipIf(skip !== undefined)("a new ring takes the fixed address, not one that expires", () => {
  const lib = join(import.meta.dir, "../../lib");
  const choose = `import { ringAddresses } from "${lib}/features/join/command/init.ts"; console.log(ringAddresses().join())`;
  const script = `ip link add one type veth peer name two && ip link set one up && ip link set two up &&
    ip addr add fd77::6/64 dev one nodad && ip addr add fd77::aaaa/64 dev one nodad valid_lft 600 preferred_lft 500 &&
    exec "$0" -e "$1"`;
  const { stdout, stderr } = Bun.spawnSync(["unshare", "--net", "sh", "-c", script, bun, choose]);
  expect(`${stdout}${stderr}`).toBe("fd77::6\n");
});
