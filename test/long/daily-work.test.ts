/** Follows the pages about daily work and security on one lab, whose cluster is like that of docs/fencing.md. */
import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { allOnline, startNodes } from "../e2e/cluster.ts";
import { examplesOf } from "../e2e/examples.ts";
import { Lab, until, whyNotAsRoot } from "../e2e/hosts.ts";
import { pageText } from "../e2e/manual.ts";
import { whyNoPackages } from "../packages.ts";
import { asInstalled, installApache } from "./installed.ts";
import { followExample, type Setting } from "./pages.ts";

const skip = whyNoPackages(["apache2-bin", "resource-agents"]) ?? whyNotAsRoot();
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
    // These refusals have exit codes of their own. Their text is compared.
    translate: (command) =>
      /^runuser .* (stonith_admin|corosync-cmapctl)/.test(command) ? `! ${command}` : command,
  };

  beforeAll(async () => {
    const ring = ["--form=nodelist", "--transport=knet", "--secauth"];
    lab = Lab.open(`daily${process.pid}`, ...ring, ...asInstalled());
    await installApache(lab);
    await startNodes(lab);
    await allOnline(lab, "server6");
    await lab.must("server6", CLUSTER);
    // A plan knows an outage only for services that have been stopped before.
    await lab.must("server6", "crm_resource --wait && crm resource restart site");
  });

  afterAll(() => {
    if (process.env["KEEP_LAB"] === undefined) lab?.down();
  });

  test.each(["reference/check", "security", "reference/security"])(
    "docs/%s.md does what it says",
    async (page) => {
      const onHosts = examplesOf(pageText(page)).filter(({ host }) => host !== undefined);
      expect(onHosts.length).toBeGreaterThan(0);
      await lab.must("server6", "crm_resource --wait");
      const world = { lab, facts: {} };
      for (const example of onHosts) await followExample(example, world, setting);
    },
  );

  test("crm_mon --external-agent runs the program for each operation", async () => {
    await lab.must(
      "server7",
      `echo '#!/bin/sh' > /root/note; chmod +x /root/note
      echo 'echo $CRM_notify_recipient $CRM_notify_task $CRM_notify_rsc >> /root/notes' >> /root/note
      crm_mon --daemonize --output-to=/root/status --external-agent=/root/note --external-recipient=anna`,
    );
    await until("the restart is noted", 60_000, async () => {
      const { stdout } = await lab.sh("server7", "crm resource restart web; cat /root/notes");
      return /^anna stop web\n(.*\n)*anna start web$/m.test(stdout) ? true : undefined;
    });
  });

  test("a tool refuses code that BUN_OPTIONS preloads, as docs/reference/limits.md says", async () => {
    await lab.must("server6", `echo 'console.log("foreign " + "code")' > /root/foreign.js`);
    const { exit, text } = await lab.sh(
      "server6",
      "BUN_OPTIONS=--preload=/root/foreign.js crm_mon -1",
    );
    expect(text).not.toContain("foreign code");
    expect(exit).toBe(1);
  });
});
