/** Services that the latest release has added, in a cluster that still has one of its nodes: their exports, and a changed address. */
import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { VIRTUAL_ADDRESS } from "../../lib/features/lab/spec.ts";
import { Lab, whyNotAsRoot } from "../e2e/hosts.ts";
import { MAIN, Programs } from "../e2e/programs.ts";
import { LATEST_RELEASE, whyNoRelease } from "../releases/build.ts";

const skip = whyNotAsRoot() ?? whyNoRelease();
if (skip !== undefined) console.log(`skipped: services of the latest release in files: ${skip}`);
setDefaultTimeout(300_000);

const [NEW, OLD] = ["server6", "server7"];
const COMMAND_MS = 120_000;

describe.skipIf(skip !== undefined)("a service of the latest release", () => {
  let lab: Lab;
  let folder: string;
  const must = (host: string, line: string): Promise<string> => lab.must(host, line, COMMAND_MS);

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), "programs-"));
    lab = Lab.open(`files${process.pid}`, "2", "--bare", `--bind=${folder}`);
    const programs = new Programs(lab, folder);
    for (const [at, host] of lab.hosts.entries()) {
      await programs.install(host, LATEST_RELEASE);
      await must(host, `ip address add 10.1.0.${at + 1}/24 dev eth0`);
    }
    await must(NEW, "quorate init --name web");
    await must(OLD, await must(NEW, "quorate invite | grep 'quorate join'"));
    await must(NEW, "quorate service add www --address 10.1.0.200 --stateless --accept-split");
    await programs.install(NEW, MAIN);
    await must(NEW, "crm cluster restart");
    await lab.until(NEW, "test $(crm_mon -1 | grep -c 'Started.*server6 server7') = 1");
    // The first run builds the release.
  }, 900_000);
  afterAll(() => {
    lab?.down();
    rmSync(folder, { recursive: true, force: true });
  });

  test("is one statement, and neither export changes anything", async () => {
    const files = [await must(OLD, "quorate export"), await must(NEW, "quorate export")];
    for (const file of files) {
      expect(file).toStartWith("service www address=10.1.0.200 stateless accept-split\n");
      for (const host of lab.hosts) {
        const { exit, text } = await lab.sh(host, "quorate apply --check -", file);
        expect([exit, text.trim()]).toEqual([0, "Nothing differs."]);
      }
    }
  });

  test("leaves its network by an ip= that is changed on the old node, and both stay fit", async () => {
    await must(OLD, `crm --wait resource param www-address set ip ${VIRTUAL_ADDRESS}`);
    await lab.until(OLD, `crm configure show www-carrier | grep -F ${VIRTUAL_ADDRESS}`);
    for (const host of lab.hosts) await must(host, "ip address flush dev eth0 to 10.1.0.0/24");
    // A restart makes each node judge at once.
    await must(OLD, "crm --wait resource restart www-carrier-clone");
    await lab.until(OLD, "test $(attrd_updater -Q -A -n www-carrier | grep -c '[23]0000') = 2");
    expect(await lab.holders(VIRTUAL_ADDRESS)).toHaveLength(1);
  });
});
