/** Follows the user's guide in docs/ on one lab, page after page, as a reader would. Commands that cannot run here are reported. */
import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { startBoard } from "../e2e/bmc.ts";
import { type Example, examplesOf } from "../e2e/examples.ts";
import { Lab, OUTSIDE, until, whyNotAsRoot } from "../e2e/hosts.ts";
import { pageText, sectionOf } from "../e2e/manual.ts";
import type { World } from "../e2e/story.ts";
import { whyNoPackages } from "../packages.ts";
import { asInstalled, installApache } from "./installed.ts";
import { followExample, followText } from "./pages.ts";

/** They let the hosts turn each other off through IPMI. */
const missing = ["fence_ipmilan", "ipmitool", "ipmi_sim"].find((name) => Bun.which(name) === null);
const skip =
  missing === undefined
    ? (whyNoPackages(["resource-agents"]) ?? whyNotAsRoot())
    : `${missing} is missing`;
if (skip !== undefined) console.log(`the guide is skipped: ${skip}`);

setDefaultTimeout(300_000);

/** The end of that page takes the cluster down, so it comes last. */
const [ROUTINE, LAST_CHANGES] = pageText("first-week").split("## Change the hosts' addresses");

const PAGES = {
  "first-cluster": sectionOf("first-cluster", "Connect the hosts"),
  // sbd-page.test.ts has the hosts for that section.
  fencing: pageText("fencing").replace(sectionOf("fencing", "Watchdogs and sbd"), ""),
  placing: pageText("placing"),
  "first-week": ROUTINE,
  "reference/timers": pageText("reference/timers"),
  migrate: pageText("migrate"),
};

/** The hosts that docs/placing.md pings. */
const ROUTERS = "for n in 1 2; do ip address add 172.25.12.$n/24 dev lab0; done";

describe.skipIf(skip !== undefined)("the guide", () => {
  let lab: Lab;

  beforeAll(async () => {
    lab = Lab.open(`guide${process.pid}`, "--bare", "--autostart", ...asInstalled());
    await installApache(lab);
    await lab.must(OUTSIDE, ROUTERS);
    await Promise.all(lab.spec.hosts.map((host) => startBoard(lab, host)));
  });

  afterAll(() => {
    if (process.env["KEEP_LAB"] === undefined) lab?.down();
  });

  for (const [at, [page, text]] of Object.entries(PAGES).entries()) {
    test(`docs/${page}.md does what it says`, async () => {
      const examples = examplesOf(text);
      expect(examples.length).toBeGreaterThan(0);
      const world: World = { lab, facts: {} };
      // What the last page did may still have consequences: with its short timers, a busy machine can lose a node for a moment.
      if (at > 1) await until("the web server runs", 30_000, () => settled(lab));
      for (const example of examples) await follow(example, world);
    });
  }

  test("the cluster gets other addresses and another name, and is then taken down", async () => {
    const events = {
      "the hosts get addresses in 10.1.0.0/24": () =>
        Promise.all(
          lab.hosts.map((host) =>
            lab.must(host, `ip address add 10.1.0.${host.at(-1)}/24 dev eth0`),
          ),
        ),
    };
    const [changes, ending] = LAST_CHANGES.split("## Take the cluster down for good");
    await followText(changes, { lab, facts: {} }, { events });
    await until("the web server runs", 90_000, () => settled(lab));
    expect(
      await lab.must("server8", "corosync-cmapctl totem.cluster_name; corosync-cfgtool -s"),
    ).toMatch(/= shop\n.*= 10\.1\.0\.8/s);
    await followText(ending, { lab, facts: {} }, {});
    expect(await lab.holders("172.25.12.200")).toEqual([]);
    for (const host of lab.hosts)
      await lab.must(host, "! pgrep -x 'corosync|apache2' && test ! -e /etc/corosync/authkey");
  });

  async function follow(example: Example, world: World): Promise<void> {
    await followExample(example, world, { translate });
    if (example.command.startsWith("quorate init"))
      await lab.must(example.host ?? "", QUICK_TIMERS);
  }
});

/** Returns true when the cluster has nothing left to do and its service runs, otherwise undefined. */
async function settled(lab: Lab): Promise<true | undefined> {
  const command = "crm_resource --wait --timeout=20s && crm_resource --locate --resource web";
  const { exit, text } = await lab.sh("server6", command);
  return exit === 0 && text.includes("is running on") ? true : undefined;
}

/** ipmi_sim does not list its ciphers, so that ipmitool cannot choose one, and it switches the power at once. */
function translate(command: string): string {
  return command
    .replace("lanplus=1", "lanplus=1 cipher=3 power_wait=0")
    .replace("--lanplus", "--lanplus --cipher=3");
}

/** With the default timers, the test would wait six seconds for each host that is turned off. */
const QUICK_TIMERS =
  "crm corosync set totem.token 1000 && crm corosync set totem.consensus 1200 && crm corosync reload";
