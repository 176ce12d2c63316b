/**
 * corosync's tools, ours and Debian's 3.1.7, on a ring with one daemon of each kind: with either daemon, both print the same
 * text and return the same exit code. Then the ring's configuration is changed while it is running, on both kinds at once.
 */
import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { join } from "node:path";
import type { FloodResult } from "./ring-flood.ts";
import { Hosts, whyNoRing } from "./ring-hosts.ts";
import { retried } from "./wait.ts";

const skip = whyNoRing();
if (skip !== undefined) console.log(`skipped: the ring's tools: ${skip}`);

setDefaultTimeout(60_000);

const OURS = join(import.meta.dir, "../../dist");
const ORIGINAL = "/usr/sbin";
const [ourHost, theirHost] = [1, 2];

/** The commands that are compared; they change nothing, or the same each time. */
const commands = `
cfgtool -s
cfgtool -n -bs
cfgtool -s -n
cfgtool -s -a 2
cfgtool -a x
cfgtool -k 77
cfgtool --bogus
quorumtool -s
quorumtool -s -lp
quorumtool -lH -o n
quorumtool -o q
quorumtool -e 1
quorumtool -v 1 -n 9
cpgtool
cpgtool -z
cmapctl -g totem.token totem.nothing
cmapctl -g
cmapctl -s test.a u8 300
cmapctl -s test.i -- i16 -5
cmapctl -s test.b bin /etc/hostname
cmapctl -s ab u8 1
cmapctl -b test.
cmapctl -D test.
cmapctl nothing.
cmapctl -m stats -s stats.x u8 1
cmapctl -C all
cmapctl -q nodelist.
cmapctl runtime.config.
`
  .trim()
  .split("\n");

describe.skipIf(skip !== undefined)("the tools of corosync", () => {
  let hosts: Hosts;

  beforeAll(async () => {
    hosts = new Hosts(2, "knet", { token: 1000, patient: false });
    hosts.start(ourHost, "ours");
    hosts.start(theirHost, "original");
    await hosts.untilVotes(ourHost, 2);
    await hosts.untilVotes(theirHost, 2);
    for (const host of [ourHost, theirHost]) {
      await hosts
        .host(host)
        .until(
          "path MTU discovery has finished",
          `${ORIGINAL}/corosync-cfgtool -n | grep -E "mtu: [0-9]{4}"`,
        );
    }
  });

  /** Returns a command's output and exit code, without what always differs: folder and date. */
  async function run(host: number, folder: string, command: string): Promise<string> {
    const [tool = "", ...words] = command.split(" ");
    const { stdout, stderr, exit } = await hosts.run(host, `${folder}/corosync-${tool}`, ...words);
    const same = (stdout + stderr).replaceAll(`${folder}/`, "").replace(/^Date:.*$/m, "Date:");
    return `${command}\n${same}exit ${exit}`;
  }

  for (const [host, daemon] of [
    [ourHost, "our"],
    [theirHost, "Debian's"],
  ] as const) {
    test(`ours and Debian's print the same with ${daemon} daemon`, async () => {
      const all = (folder: string) =>
        Array.fromAsync(commands, (command) => run(host, folder, command));
      expect(await all(OURS)).toEqual(await all(ORIGINAL));
    });
  }

  test("both daemons have the same statistics keys, with the same types", async () => {
    const keys = async (host: number) =>
      (await hosts.run(host, `${ORIGINAL}/corosync-cmapctl`, "-m", "stats")).text
        .replace(/ = .*/g, "")
        .replace(/service0\.\d+\.0x[0-9a-f]+/g, "service0.PID.ID")
        .split("\n");
    expect(await keys(ourHost)).toEqual(await keys(theirHost));
  });

  test("while three clients send as fast as they can, no message is lost, all see the same sequence, and tools work", async () => {
    const bun = join(import.meta.dir, "../../node_modules/.bin/bun");
    const words = [bun, join(import.meta.dir, "ring-flood.ts"), "2", "3", "64"];
    const clients = [1, 2, 3].map(() =>
      Bun.spawn([...hosts.command(ourHost, ...words)], { stderr: "inherit" }),
    );
    await hosts
      .host(ourHost)
      .until("the group is listed", `${ORIGINAL}/corosync-cpgtool | grep flood`);
    const results = await Promise.all(
      clients.map(async (client) => {
        const text = await new Response(client.stdout).text();
        expect(await client.exited).toBe(0);
        return JSON.parse(text) as FloodResult;
      }),
    );
    const sent = results.reduce((sum, result) => sum + result.sent, 0);
    expect(results.map((result) => result.received)).toEqual([sent, sent, sent]);
    expect(new Set(results.map((result) => result.digest)).size).toBe(1);
  });

  const value = async (host: number, key: string) =>
    (await hosts.run(host, `${OURS}/corosync-cmapctl`, "-q", "-g", key)).text.trim();

  /** Reloads a file, and waits until both daemons pass a check. */
  async function reload(text: string, check: (host: number) => Promise<void>): Promise<void> {
    hosts.configure(text);
    expect((await hosts.run(theirHost, `${ORIGINAL}/corosync-cfgtool`, "-R")).exit).toBe(0);
    for (const host of [ourHost, theirHost]) await retried(15_000, () => check(host));
  }

  test("a reload changes token timeout and quorum, and names what needs a restart", async () => {
    const text = hosts.configuration
      .replace("token: 1000", "token: 1600")
      .replace("cluster_name: rings", "cluster_name: others")
      .replace("provider: corosync_votequorum", "provider: corosync_votequorum\n  two_node: 1");
    await reload(text, async (host) => {
      expect(await value(host, "runtime.config.totem.token")).toBe("1600");
      expect(await value(host, "totem.cluster_name")).toBe("rings");
      expect((await hosts.run(host, "corosync-quorumtool", "-s")).text).toContain(
        "2Node Quorate WaitForAll",
      );
      expect(hosts.log(host)).toContain(
        "Modified entry 'totem.cluster_name' in corosync.conf cannot be changed at run-time",
      );
    });
    await reload(hosts.configuration, async (host) => {
      expect(await value(host, "runtime.config.totem.token")).toBe("1000");
      expect(await value(ourHost, "runtime.votequorum.two_node")).toBe("0");
    });
  });

  test("a reload can add a second link and remove it", async () => {
    const second = hosts.configuration.replace(
      /(ring0_addr: 10\.77\.0\.(\d))/g,
      "$1\n    ring1_addr: 10.78.0.$2",
    );
    const links = async (host: number) =>
      (await hosts.run(host, `${OURS}/corosync-cfgtool`, "-n")).text;
    await reload(second, async (host) =>
      expect((await links(host)).match(/enabled connected/g)).toHaveLength(2),
    );
    await reload(hosts.configuration, async (host) =>
      expect(await links(host)).not.toContain("10.78.0."),
    );
    expect(hosts.votes(ourHost)).toBe(2);
  });

  test("an invalid file changes nothing, and the reload fails with its error code", async () => {
    hosts.configure(hosts.configuration.replace("token: 1000", "token: abc"));
    for (const folder of [OURS, ORIGINAL]) {
      expect(await run(ourHost, folder, "cfgtool -R")).toBe(
        "cfgtool -R\nReloading corosync.conf...\nCould not reload configuration. Error CS_ERR_INVALID_PARAM\nexit 7",
      );
    }
    expect(await value(ourHost, "runtime.config.totem.token")).toBe("1000");
    hosts.configure(hosts.configuration);
  });

  test("a node leaves the ring when corosync-cfgtool shuts it down", async () => {
    expect(await run(ourHost, OURS, "cfgtool -H")).toContain("exit 0");
    await hosts.untilVotes(theirHost, 1);
  });

  afterAll(async () => {
    await hosts?.close();
  });
});
