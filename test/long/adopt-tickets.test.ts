/** `quorate adopt` hands a ticket over, also if it is interrupted, and does not undo a revocation. */
import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { existsSync } from "node:fs";
import { BINARY_FOLDER } from "../../lib/features/lab/spec.ts";
import { allOnline } from "../e2e/cluster.ts";
import { Lab, whyNotAsRoot } from "../e2e/hosts.ts";
import { adoptEverywhere, useLocalPrograms } from "../e2e/original-cluster.ts";
import { interrupt, SLOW_MS } from "./changing-hosts.ts";

const skip =
  whyNotAsRoot() ?? (existsSync("/usr/sbin/pacemakerd") ? undefined : "it needs Pacemaker");
if (skip !== undefined) console.log(`tickets in quorate adopt skipped: ${skip}`);
setDefaultTimeout(4 * SLOW_MS);

const STATE = "/run/Dummy-db.state";
const LOG = "/var/log/quorate-adopt.log";
const CONFIGURATION = `property stonith-enabled=false dc-deadtime=2s
primitive db ocf:pacemaker:Dummy op monitor interval=5s
location home db 100: server7
rsc_ticket needs T: db loss-policy=stop`;

describe.skipIf(skip !== undefined)("a granted ticket", () => {
  let lab: Lab;
  const since = () => lab.must("server7", `stat -c %y ${STATE}`);
  const ticket = () =>
    lab.must("server6", "cibadmin -Q | grep -o '<ticket_state .*' | tr ' /' '\\n' | sort");
  const emptyLogs = () => Promise.all(lab.hosts.map((host) => lab.must(host, `: > ${LOG}`)));

  async function grant(): Promise<void> {
    await lab.until("server6", "crm_ticket -t T --grant --force");
    await lab.until("server7", `test -e ${STATE} && crm_resource --wait`);
  }

  async function adopt(option: string): Promise<void> {
    const outputs = await adoptEverywhere(lab, `--yes ${option}`);
    expect(outputs.map(({ exit, text }) => (exit === 0 ? "" : text))).toEqual(["", ""]);
  }

  beforeAll(async () => {
    lab = Lab.open(`tick${process.pid}`, "2", "--stack=original", "--transport=knet", "--secauth");
    await useLocalPrograms(lab);
    await Promise.all(
      lab.hosts.map((host) => lab.must(host, "service corosync start; service pacemaker start")),
    );
    await lab.until("server6", "crm_attribute -n stonith-enabled -v false");
    await allOnline(lab, "server6");
    await lab.must("server6", `crm -F configure load update - <<'END'\n${CONFIGURATION}\nEND`);
    await lab.must("server6", "crm_ticket -t T -S owner -v 7");
    await grant();
  });
  afterAll(() => lab?.down());

  test("outlasts the change, and a way back that is killed while no manager runs", async () => {
    const before = [await since(), await ticket()];
    await adopt("");
    expect([await since(), await ticket()]).toEqual(before);
    await emptyLogs();
    const back = `${BINARY_FOLDER}/quorate adopt --yes --back`;
    const [other] = await Promise.all([
      lab.sh("server7", back, undefined, SLOW_MS),
      interrupt(lab, "server6", back, `grep -qs 'Replacing corosync' ${LOG}`),
    ]);
    expect(other.exit === 0 ? "" : other.text).toBe("");
    expect([await since(), await ticket()]).toEqual(before);
    expect(await lab.must("server6", "cibadmin -Q")).not.toContain("quorate-adopt");
  });

  test.each([
    ["the old manager", "", "Stopping Pacemaker"],
    ["the old manager", "--back", "Stopping Pacemaker"],
    ["the new manager", "", "Starting .* Pacemaker"],
    ["the new manager", "--back", "Starting .* Pacemaker"],
  ])("that %s revokes during adopt %s (%s) stays revoked", async (_, option, line) => {
    await grant();
    await emptyLogs();
    const revoke = `until grep -qs '${line}' ${LOG} && crm_ticket -t T --revoke --force; do sleep 0.05; done`;
    await Promise.all([adopt(option), lab.sh("server7", revoke, undefined, SLOW_MS)]);
    expect(await ticket()).toContain('granted="false"');
    await lab.until("server7", `test ! -e ${STATE}`);
  });
});
