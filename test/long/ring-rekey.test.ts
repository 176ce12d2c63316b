/**
 * Changes the ring's encryption while it is running (corosync-cfgtool -R): another hash, another cipher, another key in the
 * same file, and none. With our daemons alone, the membership does not change. One of Debian's sometimes drops a message during
 * the change, but all nodes are in one ring again afterwards.
 */
import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { Hosts, type Kind, whyNoRing } from "../e2e/ring-hosts.ts";
import { until } from "../e2e/wait.ts";

const skip = whyNoRing();
if (skip !== undefined) console.log(`e2e of a change of encryption skipped: ${skip}`);

setDefaultTimeout(60_000);

const nodes = [1, 2, 3];
/**
 * A node that is missing for a moment, because the machine is busy, does not get the new key, and stays out. So the token timeout is longer
 * than in other tests.
 */
const tokenMs = 2000;
/** Longer than the token timeout (and 650 more), after which a node would notice that others are missing or new. */
const tokenLossMs = 3500;
const rings: readonly (readonly Kind[])[] = [
  ["ours", "ours", "ours"],
  ["ours", "original", "ours"],
];

describe.skipIf(skip !== undefined).each(rings)("%s, %s, %s over encrypted knet", (...kinds) => {
  let hosts: Hosts;
  let text: string;

  beforeAll(async () => {
    hosts = new Hosts(3, "secure", { token: tokenMs });
    text = hosts.configuration;
    for (const [index, kind] of kinds.entries()) hosts.start(index + 1, kind);
    await allTogether();
  });
  afterAll(async () => {
    await hosts?.close();
  });

  const ofOurs = nodes.filter((node) => kinds[node - 1] === "ours");
  const changes = (node: number) => hosts.log(node).split("crypto reconfigured").length - 1;
  const memberships = (node: number) => hosts.log(node).split("A new membership").length - 1;

  async function allTogether(): Promise<void> {
    for (const node of nodes) await hosts.untilVotes(node, 3);
  }

  /** Starts a reload on this node, and checks that every node of ours has changed its encryption once. */
  async function reloadOn(node: number): Promise<void> {
    const before = ofOurs.map((ours) => [changes(ours), memberships(ours)] as const);
    expect((await hosts.run(node, "corosync-cfgtool", "-R")).exit).toBe(0);
    await Bun.sleep(tokenLossMs);
    await allTogether();
    for (const [index, ours] of ofOurs.entries()) {
      const [changed, formed] = before[index] ?? [0, 0];
      expect(changes(ours)).toBe(changed + 1);
      if (!kinds.includes("original")) expect(memberships(ours)).toBe(formed);
    }
  }

  test("changes to another hash and another cipher", async () => {
    text = text.replace("sha256", "sha512");
    hosts.configure(text);
    await reloadOn(1);
    text = text.replace("aes256", "aes128");
    hosts.configure(text);
    await reloadOn(2);
  });

  test("changes to another key; a node that has only the old one cannot join", async () => {
    const newKey = "head -c 256 /dev/zero | tr '\\0' k > /etc/corosync/authkey";
    for (const node of nodes) expect((await hosts.run(node, "sh", "-c", newKey)).exit).toBe(0);
    await reloadOn(3);
    await hosts.host(3).power("off");
    hosts.start(3, "ours");
    await hosts.untilVotes(1, 2);
    await Bun.sleep(tokenLossMs);
    expect(hosts.votes(1)).toBe(2);
    expect(hosts.log(1)).toContain("datagrams so far did not match our key");
  });

  test("changes to no encryption when all nodes have the same file", async () => {
    const clear = text.replace(/ {2}crypto_.*\n/g, "");
    hosts.configure(clear);
    const changed = changes(1);
    expect((await hosts.run(1, "corosync-cfgtool", "-R")).exit).toBe(0);
    await hosts.untilVotes(1, 2);
    await until("node 1 has changed its encryption", 30_000, () => changes(1) > changed);
    expect(changes(1)).toBe(changed + 1);
  });
});
