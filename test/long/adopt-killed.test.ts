/** `quorate adopt` is killed on one node while the cluster is paused. */
import { expect, test } from "bun:test";
import { existsSync } from "node:fs";
import { BINARY_FOLDER } from "../../lib/features/lab/spec.ts";
import { allOnline } from "../e2e/cluster.ts";
import { Lab, whyNotAsRoot } from "../e2e/hosts.ts";
import { useLocalPrograms } from "../e2e/original-cluster.ts";
import { interrupt, SLOW_MS } from "./changing-hosts.ts";

const skip =
  whyNotAsRoot() ?? (existsSync("/usr/sbin/pacemakerd") ? undefined : "it needs Pacemaker");
if (skip !== undefined) console.log(`a killed quorate adopt skipped: ${skip}`);

test.skipIf(skip !== undefined)(
  "another process takes its place, and the maintenance ends",
  async () => {
    const lab = Lab.open(
      `killed${process.pid}`,
      "2",
      "--stack=original",
      "--transport=knet",
      "--secauth",
    );
    try {
      await useLocalPrograms(lab);
      await Promise.all(
        lab.hosts.map((host) => lab.must(host, "service corosync start; service pacemaker start")),
      );
      await lab.until("server6", "crm_attribute -n stonith-enabled -v false");
      await allOnline(lab, "server6");
      const adopt = `${BINARY_FOLDER}/quorate adopt --yes`;
      const [other] = await Promise.all([
        lab.sh("server7", adopt, undefined, SLOW_MS),
        interrupt(
          lab,
          "server6",
          adopt,
          "grep -qs 'Replacing corosync' /var/log/quorate-adopt.log",
        ),
      ]);
      expect(other.text).toContain("Quorate manages the cluster");
      expect(await lab.must("server6", "crm_mon -1")).not.toContain("DISABLED");
    } finally {
      lab.down();
    }
  },
  2 * SLOW_MS,
);
