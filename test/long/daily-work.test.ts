/** Follows the pages about daily work and security on one lab, whose cluster is like that of docs/first-cluster.md. */
import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { allOnline, startNodes } from "../e2e/cluster.ts";
import { examplesOf } from "../e2e/examples.ts";
import { Lab, whyNotAsRoot } from "../e2e/hosts.ts";
import { whyNoPackages } from "../packages.ts";
import { followExample, pageText, type Setting } from "./pages.ts";

const skip = whyNoPackages(["apache2-bin"]) ?? whyNotAsRoot();
if (skip !== undefined) console.log(`the pages about daily work are skipped: ${skip}`);

setDefaultTimeout(120_000);

/** The preferences make the hosts in the pages' output certain. */
const CLUSTER = `crm configure <<END
primitive power stonith:fence_lab op monitor interval=60s
primitive address IPaddr2 params ip=172.25.12.200 op monitor interval=10s
primitive web apache op monitor interval=10s
group site address web
location first site 100: server6
location second site 50: server7
default-timeouts address web
rsc_defaults migration-threshold=3 failure-timeout=10min resource-stickiness=10
commit
END`;

describe.skipIf(skip !== undefined)("daily work", () => {
  let lab: Lab;

  const setting: Setting = {
    events: {
      "web loses its monitor": () =>
        lab.must(
          "server6",
          `cibadmin --delete --xpath "//primitive[@id='web']//op[@name='monitor']"`,
        ),
    },
    // Whether another user is refused shows in the output, which is compared.
    translate: (command) => (command.startsWith("runuser") ? `${command} || true` : command),
  };

  beforeAll(async () => {
    lab = Lab.open(`daily${process.pid}`, "--form=nodelist", "--transport=knet", "--secauth");
    await startNodes(lab);
    await allOnline(lab, "server6");
    await lab.must("server6", CLUSTER);
  });

  afterAll(() => {
    if (process.env["KEEP_LAB"] === undefined) lab?.down();
  });

  test.each(["security", "explain", "history", "access", "check"])(
    "docs/%s.md does what it says",
    async (page) => {
      const onHosts = examplesOf(pageText(page)).filter(({ host }) => host !== undefined);
      expect(onHosts.length).toBeGreaterThan(0);
      await lab.must("server6", "crm_resource --wait");
      const world = { lab, facts: {} };
      for (const example of onHosts) await followExample(example, world, setting);
    },
  );
});
