/** Breaks a cluster as docs/troubleshooting.md and docs/recovery.md describe, runs their commands, and checks that it has recovered. */
import { afterAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { AddressWatch } from "../e2e/address-watch.ts";
import { clusterOf } from "../e2e/cluster.ts";
import type { Lab } from "../e2e/hosts.ts";
import { sectionsOf } from "../e2e/manual.ts";
import { whyNoPackages } from "../packages.ts";
import { breakages, expectHealthy, openCluster, reset } from "./broken-cluster.ts";
import { followText } from "./pages.ts";
import { whyNoSsh } from "./ssh-hosts.ts";

const skip =
  whyNoSsh() ??
  whyNoPackages([
    "apache2-bin",
    "fence-agents",
    "ipmitool",
    "openipmi",
    "nftables",
    "resource-agents",
  ]);
if (skip !== undefined) console.log(`troubleshooting and recovery are skipped: ${skip}`);
setDefaultTimeout(300_000);

/** sbd-page.test.ts and postgresql.test.ts have the clusters for these. */
const ELSEWHERE = ["An sbd disk is lost", "PostgreSQL with PAF after a power cut"];

/** Types the password that `read` asks for. */
const translate = (command: string): string =>
  command.replace(/^read .* new(?= &&)/, "$& <<< changed");

describe.skipIf(skip !== undefined).each(["troubleshooting", "recovery"])("docs/%s.md", (page) => {
  /** A cluster that has recovered serves the next section too. */
  let healthy: Lab | undefined;
  afterAll(() => healthy?.down());

  const sections = sectionsOf(page);
  const ending = sections.get("Back to normal") ?? "";
  const procedures = [...sections].filter(
    ([title, text]) => !ELSEWHERE.includes(title) && text !== ending,
  );
  test.each(procedures)("%s", async (title, text) => {
    const lab = healthy ?? (await openCluster("broken"));
    healthy = undefined;
    try {
      const watch = await AddressWatch.start(lab);
      await watch.step(title);
      await reset(lab);
      await followText(
        `${text}\n${ending}`,
        { lab, facts: {} },
        { events: breakages(lab), places: { "each host": lab.hosts }, translate },
      );
      await expectHealthy(lab);
      expect(await watch.stop()).toEqual([]);
      healthy = lab;
    } catch (cause) {
      console.log(await clusterOf(lab));
      throw cause;
    } finally {
      if (healthy === undefined) lab.down();
    }
  });
});
