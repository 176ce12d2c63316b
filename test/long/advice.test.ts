/** Types the advice of `quorate check` into a running cluster with Debian's agents and services. */
import {
  afterAll,
  afterEach,
  beforeAll,
  describe,
  expect,
  setDefaultTimeout,
  test,
} from "bun:test";
import { allOnline, startNodes } from "../e2e/cluster.ts";
import { Lab, whyNotAsRoot } from "../e2e/hosts.ts";
import { whyNoLoopDevices } from "../e2e/rights.ts";
import { SharedDisk } from "../e2e/shared-disk.ts";
import { whyNoPackages } from "../packages.ts";
import { ADVICE_PLAYS } from "./advice-plays.ts";

const skip =
  whyNotAsRoot() ??
  whyNoPackages(["resource-agents", "redis-server", "e2fsprogs", "kmod", "psmisc"]) ??
  whyNoLoopDevices();
if (skip !== undefined) console.log(`advice in a running cluster skipped: ${skip}`);

setDefaultTimeout(300_000);
const STEP_MS = 120_000;
const REDIS = "protected-mode no\ndir /var/lib/cache\nrepl-diskless-sync-delay 0\n";

describe.skipIf(skip !== undefined)("advice in a running cluster", () => {
  let disk: SharedDisk;
  let lab: Lab;
  const run = (line: string) => lab.must("server6", line, STEP_MS);
  const finding = async (wanted: string) => {
    const { stdout } = await lab.sh(
      "server6",
      "quorate check resources --output-as=json",
      "",
      STEP_MS,
    );
    return JSON.parse(stdout).findings.find(({ id }) => id === wanted);
  };

  beforeAll(async () => {
    disk = new SharedDisk();
    lab = Lab.open(`advice${process.pid}`, "2", "--resource-agents", "--bind", disk.folder);
    for (const host of lab.hosts)
      await lab.must(host, `install -d -o redis /var/lib/cache; echo '${REDIS}' > /etc/cache.conf`);
    await run(`mke2fs -q -t ext4 ${disk.path}`);
    await startNodes(lab);
    await allOnline(lab, "server6");
    // Without fencing, a stop that fails stays in the status.
    await run("crm configure property stonith-enabled=false");
    await run("crm configure op_defaults timeout=60s");
  });

  afterEach(async () => {
    await run("crm -w resource stop it && crm -w -F configure delete it && crm resource cleanup");
  });

  afterAll(() => {
    lab?.down();
    disk?.remove();
  });

  test("a commit says that a rule will stop a service", async () => {
    await run("crm -w configure primitive it ocf:pacemaker:Dummy");
    const said = await run("crm configure location end it rule -inf: date gt 2999-01-01 2>&1");
    expect(said).toContain("will stop it on all nodes");
  });

  test.each([...ADVICE_PLAYS])("$id with $agent", async ({ id, lines, before, after }) => {
    await run(
      `echo '${lines.join("\n").replace("DISK", disk.path)}' | crm -w -F configure load update -`,
    );
    await lab.until("server6", before, STEP_MS);
    const { remedies } = await finding(id);
    for (const { command } of remedies) await run(command.replace("INTERFACE", "eth0"));
    await run("crm_resource --wait");
    await lab.until("server6", after, STEP_MS);
    expect(await finding(id)).toBeUndefined();
    expect(await run("crm_mon -1")).not.toMatch(/failed/i);
  });
});
