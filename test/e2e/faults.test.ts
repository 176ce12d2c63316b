/**
 * Faults on real hosts: standby, a power failure, a cut link, loss of quorum, and a killed corosync or pacemakerd
 * (lib/SAFETY.md "Safety rules" 9 and 10). The cluster recovers from each by itself, and the address is never on two hosts.
 */
import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { VIRTUAL_ADDRESS } from "../../lib/features/lab/spec.ts";
import { isMissing, isNotRoot } from "../missing.ts";
import { AddressWatch } from "./address-watch.ts";
import { allOnline, makeService, servedBy, settledHolder, startNodes, status } from "./cluster.ts";
import { Lab, until, whyNot } from "./hosts.ts";
import { retried } from "./wait.ts";

const skip = whyNot(["iproute2"]);
if (skip !== undefined) console.log(`skipped: faults on lab hosts: ${skip}`);
const cannotSearch =
  skip !== undefined ||
  ["pgrep", "pidof"].some((name) => isMissing(name, "finding daemons by name"));
const noAlerts = skip !== undefined || isNotRoot("running alert agents as hacluster");

setDefaultTimeout(90_000);

/** Commands that change the configuration; each warns if there is no quorum. */
const WRITERS = [
  "crm_attribute -n cluster-delay -v 77s",
  "crm configure property migration-limit=7",
  'cibadmin -M -o crm_config -X \'<nvpair id="cib-bootstrap-options-migration-limit" value="8"/>\'',
  "crm_resource -r webip -m -p resource-stickiness -v 5",
  "crm_standby -v on -N server8",
  "crm_standby -D -N server8",
  "crm node maintenance server8",
  "crm node ready server8",
];

describe.skipIf(skip !== undefined)("faults", () => {
  let lab: Lab;
  let watch: AddressWatch;
  let holder = "";
  const others = () => lab.hosts.filter((h) => h !== holder);
  const managerPid = async () => (await lab.sh(holder, "cat /run/pacemakerd.pid")).stdout.trim();

  beforeAll(async () => {
    lab = Lab.open(`faults${process.pid}`);
    holder = await makeService(lab);
    watch = await AddressWatch.start(lab);
  });

  /** Waits until all nodes are online and the cluster has nothing left to do. */
  async function atRest(): Promise<void> {
    for (const host of lab.hosts) await allOnline(lab, host);
    await lab.must(holder, "crm_resource --wait");
  }

  const withoutQuorum = (host: string) =>
    until(`${host} has no quorum`, 30_000, async () =>
      (await status(lab, host)).includes("partition WITHOUT quorum") ? true : undefined,
    );

  test("the service leaves a node in standby, and does not move back when the node is online again", async () => {
    await watch.step("standby");
    const was = holder;
    await lab.must(was, "crm node standby");
    holder = await settledHolder(lab, (h) => h !== was);
    await lab.must(was, `crm node online ${was}`);
    await atRest();
    expect(await watch.holdersInStep()).toEqual([was, holder]);
  });

  test("when the service's host loses power, another host takes over, and the lost host can rejoin", async () => {
    await watch.step("power cut");
    const was = holder;
    lab.verb("kill", was);
    holder = await settledHolder(lab, (h) => h !== was);
    lab.verb("start", was);
    await startNodes(lab, [was]);
    await atRest();
    expect(await watch.holdersInStep()).toEqual([was, holder]);
  });

  test("a node that is cut off stops its resources and the majority starts them; after healing they run once", async () => {
    await watch.step("split");
    const was = holder;
    lab.verb("partition", `${others().join(",")}/${was}`);
    holder = await settledHolder(lab, (h) => h !== was);
    await withoutQuorum(was);
    for (const line of WRITERS) {
      const done = await lab.sh(was, line);
      expect({ line, exit: done.exit, lines: done.stderr.split("\n").length }).toEqual({
        line,
        exit: 0,
        lines: 2,
      });
      expect(done.stderr).toMatch(/^\w+: changed without quorum: /);
    }
    const agreed = await lab.sh(holder, "crm_attribute -n migration-limit -v 3");
    expect(agreed).toMatchObject({ exit: 0, stderr: "" });
    lab.verb("heal");
    await atRest();
    expect(await settledHolder(lab)).toBe(holder);
    // Changes that lost the merge are not in the configuration, but the log names them and the history keeps them.
    const properties = await lab.must(was, "crm configure show");
    expect(properties).toContain(`migration-limit="3"`);
    expect(properties).not.toContain(`cluster-delay="77s"`);
    const log = await lab.must(was, "cat /var/log/cluster/corosync.log");
    expect(log).toMatch(
      /changed without quorum, lost the merge against .*\/var\/lib\/pacemaker\/cib/,
    );
    const kept = await lab.must(was, "grep -l 77s /var/lib/pacemaker/cib/cib-*.raw");
    expect(kept).toContain("cib-");
  });

  test("when two of three nodes lose power, the last one stops its resources", async () => {
    await watch.step("loss of quorum");
    const [first, second] = others();
    const alone = holder;
    lab.verb("kill", first!);
    lab.verb("kill", second!);
    await withoutQuorum(alone);
    await until("the address is gone", 30_000, async () =>
      (await lab.holders(VIRTUAL_ADDRESS)).length === 0 ? true : undefined,
    );
    expect(await servedBy(lab)).toBeUndefined();
  });

  test("when all nodes are back, the service runs on one of them", async () => {
    await watch.step("return of quorum");
    const back = others();
    for (const host of back) lab.verb("start", host);
    await startNodes(lab, back);
    await atRest();
    holder = await settledHolder(lab);
  });

  test("a killed pacemakerd is restarted and adopts running resources; the address never leaves", async () => {
    await watch.step("killed pacemakerd");
    const pid = await managerPid();
    await lab.must(holder, `kill -9 ${pid}`);
    await until("another pacemakerd runs", 30_000, async () =>
      ["", pid].includes(await managerPid()) ? undefined : true,
    );
    await atRest();
    expect(await settledHolder(lab)).toBe(holder);
    expect(await watch.holdersInStep()).toEqual([holder]);
  });

  test.skipIf(cannotSearch)("monitoring finds the daemons by their names", async () => {
    const again = await managerPid();
    const found = "pgrep -x pacemakerd && pidof pacemakerd && pidof corosync && pgrep -x corosync";
    // The process of an agent has the daemon's name from its fork until its exec.
    await retried(2000, async () => {
      const [first, second, ring, same] = (await lab.must(holder, found)).split("\n");
      expect([first, second, ring]).toEqual([again, again, same]);
    });
  });

  test("when corosync is killed, its node stops its resources, another takes over, and corosync is restarted", async () => {
    await watch.step("killed corosync");
    const was = holder;
    await lab.must(was, "kill -9 $(cat /run/corosync.pid)");
    holder = await settledHolder(lab, (h) => h !== was);
    await atRest();
    expect(await watch.holdersInStep()).toEqual([was, holder]);
  });

  test("`service corosync restart` first stops a manager that `service pacemaker restart` has started", async () => {
    await watch.step("restart of corosync");
    const [host] = others();
    await lab.must(host, "service pacemaker restart");
    await allOnline(lab, host);
    await lab.must(host, "service corosync restart");
    await allOnline(lab, host);
    const log = await lab.must(host, "grep -rh 'Corosync is gone\\|confirmed stopped' /var/log");
    expect(log.trim().split("\n").at(-1)).toContain("pacemakerd confirmed stopped");
    holder = await settledHolder(lab);
  });

  test("`service corosync stop` moves resources away before the node leaves", async () => {
    await watch.step("stop of corosync");
    const was = holder;
    await lab.must(was, "service corosync stop");
    expect(await lab.holders(VIRTUAL_ADDRESS)).not.toContain(was);
    holder = await settledHolder(lab, (h) => h !== was);
    await until(`${was} is offline`, 30_000, async () =>
      (await status(lab, holder)).includes(`OFFLINE: [ ${was} ]`) ? true : undefined,
    );
  });

  test.skipIf(noAlerts)(
    "a reloadable parameter is reloaded, any other restarts the resource, and alerts report it",
    async () => {
      await watch.step("reload and restart");
      const host = holder;
      const alertLog = "/var/lib/pacemaker/alerts.log";
      const script = `printf '#!/bin/sh\\necho "$(id -un) $CRM_alert_task $CRM_alert_desc" >> ${alertLog}\\n'`;
      for (const one of lab.hosts) {
        await lab.must(
          one,
          `${script} > /var/lib/pacemaker/alert; chmod 755 /var/lib/pacemaker/alert`,
        );
        await lab.must(one, `touch ${alertLog}; chmod 666 ${alertLog}`);
      }
      const alerts = '<alerts><alert id="file" path="/var/lib/pacemaker/alert"/></alerts>';
      await lab.must(host, `cibadmin -M --allow-create -o configuration -X '${alerts}'`);
      const made =
        "primitive d ocf:pacemaker:Dummy params fake=one state=/run/d.state op monitor interval=10s timeout=20s";
      await lab.must(host, `crm configure ${made}`);
      const ran = (line: string) => lab.must(host, `crm_resource -r d -W; ${line}`);
      await until("d runs", 20_000, async () =>
        (await ran("true")).includes("is running on") ? true : undefined,
      );
      const log = async () =>
        (
          await Promise.all(lab.hosts.map((h) => lab.must(h, "cat /var/log/cluster/corosync.log")))
        ).join("");
      const count = async (word: string) => (await log()).split(` ${word} operation d_`).length - 1;
      await lab.must(host, "crm_resource -r d -p fake -v two");
      await until("d is reloaded", 20_000, async () =>
        (await count("Initiating reload-agent")) === 1 ? true : undefined,
      );
      expect(await count("Initiating stop")).toBe(0);
      await lab.must(host, "crm_resource -r d -p state -v /run/d2.state");
      await until("d is restarted", 20_000, async () =>
        (await count("Initiating stop")) === 1 && (await count("Initiating start")) === 2
          ? true
          : undefined,
      );
      // Alerts report each operation, and run as the manager's user.
      await until("the alerts have arrived", 10_000, async () => {
        const all = await Promise.all(lab.hosts.map((one) => lab.must(one, `cat ${alertLog}`)));
        const lines = all.join("").split("\n");
        const words = ["start ok", "reload-agent ok", "stop ok"];
        return words.every((word) => lines.includes(`hacluster ${word}`)) ? true : undefined;
      });
      await lab.must(host, "crm configure property stop-all-resources=true");
    },
  );

  test("the address was never on two hosts at once", async () => {
    expect(await watch.stop()).toEqual([]);
  });

  afterAll(() => {
    if (process.env["KEEP_LAB"] === undefined) lab?.down();
  });
});
