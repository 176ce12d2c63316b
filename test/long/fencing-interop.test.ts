/**
 * Debian's stonith_admin, crm_mon, pcs and crm with our manager: they get the answers they expect, they create the same
 * configuration as our tools, and the hosts they fence really lose power. Our tools run the same commands for comparison.
 */
import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { existsSync } from "node:fs";
import { allOnline } from "../e2e/cluster.ts";
import { Lab, until, whyNotAsRoot } from "../e2e/hosts.ts";
import { TYPED, typeConfiguration } from "../e2e/typed-configuration.ts";

const originals = ["/usr/sbin/stonith_admin", "/usr/sbin/crm", "/usr/sbin/pcs"];

function reason(): string | undefined {
  const absent = originals.find((path) => !existsSync(path));
  return absent === undefined ? whyNotAsRoot() : `${absent} is missing`;
}

const skip = reason();
if (skip !== undefined) console.log(`e2e of Debian's tools on our fencer skipped: ${skip}`);
setDefaultTimeout(90_000);

const [host, first, second] = ["server6", "server7", "server8"] as const;

describe.skipIf(skip !== undefined)("Debian's tools on our fencer", () => {
  let lab: Lab;

  /**
   * Returns what these commands print, each with its exit code. stderr is left out, because our tools may report more there.
   */
  async function outputOf(folder: string, lines: readonly string[]): Promise<string> {
    const script = lines.map(
      (line) => `echo "# ${line}"; ${folder}/${line} 2> /dev/null; echo "exit $?"`,
    );
    return await lab.must(host, script.join("\n"));
  }

  /** Checks that our tools and Debian's print the same, and returns it. */
  async function compare(...lines: readonly string[]): Promise<string> {
    const [original, ours] = await Promise.all([
      outputOf("/usr/sbin", lines),
      outputOf("/opt/quorate/bin", lines),
    ]);
    expect(ours).toBe(original);
    return original;
  }

  const lostPower = (name: string) =>
    until(`${name} was rebooted by the switch`, 30_000, async () =>
      lab.verb("log").includes(` reboot ${name} power done`) ? true : undefined,
    );

  beforeAll(async () => {
    const words = ["--originals", "--form", "nodelist", "--transport", "udpu", "--autostart"];
    lab = Lab.open(`fi${process.pid}`, "3", ...words);
    await allOnline(lab, host);
    await lab.must(
      host,
      "mkdir -p /var/log/crmsh; /usr/sbin/crm configure primitive F stonith:fence_lab",
    );
    await until("the device is started", 20_000, async () =>
      (await lab.sh(host, "crm_mon -1")).stdout.includes("Started") ? true : undefined,
    );
  });

  test("Debian's crm writes the same configuration as ours", async () => {
    expect(await typeConfiguration(lab, host, "/usr/sbin/crm")).toBe(TYPED);
  });

  test("pcs can create, move, ban, clear, tag and push", async () => {
    // Most messages of pcs go to stderr.
    const pcs = (line: string) => lab.must(host, `/usr/sbin/pcs ${line} 2>&1`);
    await pcs("resource create page ocf:heartbeat:Dummy meta resource-stickiness=1");
    expect(await pcs(`resource move page ${first}`)).toContain(`is running on node '${first}'`);
    await pcs(`resource ban page ${first}`);
    expect(await pcs("constraint")).toContain(`Node: ${first} (score:-INFINITY)`);
    expect(await pcs("resource clear page")).toContain(`cli-ban-page-on-${first}`);
    await pcs("tag create pages page");
    expect(await pcs("tag config")).toBe("pages\n  page\n");
    await pcs("cluster cib /tmp/before.xml");
    await lab.must(host, "cp /tmp/before.xml /tmp/after.xml");
    await pcs("-f /tmp/after.xml resource meta page priority=3");
    await pcs("cluster cib-push /tmp/after.xml diff-against=/tmp/before.xml");
    expect(await pcs("resource config page")).toContain("priority=3");
    await pcs("tag delete pages");
    await pcs("resource delete page");
  });

  test("stonith_admin answers the same about devices, agents, and nodes that nobody can fence", async () => {
    const text = await compare(
      "stonith_admin -L",
      "stonith_admin -l server7",
      "stonith_admin -l nosuch",
      "stonith_admin -Q F",
      "stonith_admin -Q nosuch",
      "stonith_admin -M -a fence_lab",
      "stonith_admin -I | sort",
      "stonith_admin -H server7 -V",
      "stonith_admin -h server7",
      "stonith_admin -B nosuch",
      "stonith_admin -C nosuch",
      "stonith_admin -C server7",
    );
    expect(text).toContain("# stonith_admin -l server7\nF\n1 fence device found\nexit 0\n");
    expect(text).toContain("# stonith_admin -B nosuch\nexit 105\n");
  });

  test("pcs can fence and confirm, and shows status and history", async () => {
    expect(await lab.must(host, `/usr/sbin/pcs stonith fence ${first}`)).toBe("");
    await lostPower(first);
    expect(await lab.must(host, "/usr/sbin/pcs stonith status")).toMatch(
      /F\s+\(stonith:fence_lab\)/,
    );
    await lab.must(host, "/usr/sbin/pcs stonith confirm server9 --force");
    const history = await lab.must(host, "/usr/sbin/pcs stonith history");
    expect(history).toMatch(/^turning off of server9 successful: delegate=a human, client=/m);
    expect(history).toMatch(/^reboot of server7 successful: delegate=server[68], client=/m);
  });

  test("crm can fence a node, and shows the status", async () => {
    await lab.must(host, `/usr/sbin/crm --force node fence ${second}`);
    await lostPower(second);
    await allOnline(lab, host);
    const { stdout } = await lab.sh(host, "/usr/sbin/crm status");
    expect(stdout).toContain("Online: [ server6 server7 server8 ]");
  });

  test("crm_mon and stonith_admin show the same history as ours", async () => {
    const fencing = "grep -A 99 Fencing";
    const text = await compare(
      "stonith_admin -H '*' -V",
      `crm_mon -1 -m3 | ${fencing}`,
      `crm_mon -1 | ${fencing}`,
    );
    expect(text).toMatch(
      /reboot of server8 by server[67] for pacemaker-controld\.\d+@server\d successful/,
    );
  });

  afterAll(() => {
    lab?.down();
  });
});
