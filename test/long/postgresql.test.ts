/** PAF's agent runs PostgreSQL while a client writes. After a power cut of all hosts, the test follows docs/recovery.md. */
import { expect, test } from "bun:test";
import { clusterOf } from "../e2e/cluster.ts";
import { type Lab, OUTSIDE, until } from "../e2e/hosts.ts";
import { blocksOf, sectionOf } from "../e2e/manual.ts";
import { ADDRESS, formCluster, PSQL, sql } from "./database-hosts.ts";
import { LIMIT_MS, onHosts, skip } from "./other-programs.ts";
import { copyFrom, PAF_SETUP } from "./paf-setup.ts";
import { followText } from "./pages.ts";

const WAIT_MS = 120_000;
const TABLE = `su - postgres -c psql <<END
create role app login password 'app';
create table entries (id uuid primary key default gen_random_uuid());
grant all on entries to app;
END`;
const INSERT = `${PSQL} -XAtq postgresql://app:app@${ADDRESS}/postgres -c 'insert into entries default values returning id'`;
const PAGE = sectionOf("recovery", "PostgreSQL with PAF after a power cut");

const HAS_SCORES = "test $(crm_mon -1A | grep -cE 'pgsqld\\s+: [0-9]{3}') = 3";

async function raisesNoAlarm(lab: Lab): Promise<void> {
  for (const command of ["quorate check --quiet", "quorate check standby --quiet"]) {
    expect(await lab.sh("server8", command)).toMatchObject({ exit: 0, text: "" });
  }
  // Notices give advice too. The hosts of a lab have one network.
  expect((await lab.must("server8", "quorate check")).match(/id: .*/g)).toEqual([
    "id: single-link",
  ]);
}

/** The replica that PAF prefers goes first, so it lacks rows that the other one has confirmed. */
async function cutPowerUnevenly(lab: Lab, primary: string): Promise<void> {
  const scores = await lab.must(primary, "crm_mon -1A");
  const first = /Node: (\w+):\s+\* master-pgsqld\s+: 1000/.exec(scores)![1];
  await lab.power("off", first);
  await Bun.sleep(3000);
  await Promise.all(lab.hosts.map((host) => lab.power("off", host)));
  for (const host of lab.hosts) await lab.power("on", host);
  for (const host of lab.hosts) await lab.until(host, "systemctl is-active multi-user.target");
}

async function comesBackFromPowerCut(lab: Lab, primary: string): Promise<void> {
  const places = {
    "all hosts": lab.hosts,
    "the last primary": [primary],
    "the replicas": lab.hosts.filter((host) => host !== primary),
  };
  const events = {
    "all hosts lose their power, one replica first": async () => {
      await cutPowerUnevenly(lab, primary);
      for (const host of lab.hosts) {
        const state = await lab.must(host, blocksOf(PAGE)[0].text);
        expect(state.includes("in production")).toBe(host === primary);
      }
    },
  };
  await followText(PAGE, { lab, facts: {} }, { events, places });
}

async function keepsAll(lab: Lab, acknowledged: readonly string[]): Promise<void> {
  for (const host of lab.hosts) {
    await until(`${host} has all acknowledged rows`, 30_000, async () => {
      const kept = await lab.must(host, sql("select id from entries"));
      return acknowledged.every((id) => kept.includes(id)) ? true : undefined;
    });
  }
}

test.skipIf(skip !== undefined)(
  "PostgreSQL with PAF loses no acknowledged row in moves and power cuts",
  () =>
    onHosts(12, 3, async (lab) => {
      const written: string[] = [];
      const writesGoOn = (count = written.length + 10) =>
        until(
          "rows are written",
          WAIT_MS,
          async () => (written.length > count ? true : undefined),
          () => clusterOf(lab),
        );
      const replicates = async (host: string) => {
        const standbys = sql("select state from pg_stat_replication");
        await lab.until(host, `test $(${standbys} | grep -c streaming) = 2`, WAIT_MS);
        await lab.until(host, HAS_SCORES);
        await lab.must(host, "crm_resource --wait", WAIT_MS);
        await writesGoOn();
      };
      const cutPower = async (host: string) => {
        lab.verb("kill", host);
        await lab.until("server8", `crm_mon -1 | grep -F 'OFFLINE: [ ${host} ]'`, WAIT_MS);
        await writesGoOn();
        await lab.until(host, "systemctl is-active multi-user.target");
      };
      const moveTo = async (host: string) => {
        const move = `crm_resource --move --promoted -r database --node ${host}`;
        const line = `${move} && crm_resource --wait && crm resource clear database`;
        await lab.must("server8", line, WAIT_MS);
        await replicates(host);
      };

      await formCluster(lab);
      for (const { hosts, script } of PAF_SETUP)
        for (const host of hosts) await lab.must(host, `set -e\n${script}`, WAIT_MS);
      await lab.until("server6", HAS_SCORES, WAIT_MS);
      await lab.must("server6", TABLE);
      const client = `while sleep 0.1; do timeout 5 chroot ${lab.spec.root} ${INSERT}; done`;
      void lab.follow(OUTSIDE, client, (id) => written.push(id));
      await writesGoOn();
      await raisesNoAlarm(lab);

      await moveTo("server7");
      await raisesNoAlarm(lab);
      await moveTo("server6");
      expect(await lab.must("server8", "crm_mon -1")).not.toContain("Failed");
      await cutPower("server6");
      // PAF fails the promotion of the replica that is behind, and a crashed primary can have rows that no replica got.
      await lab.must("server8", "crm resource cleanup database");
      await lab.must("server6", `set -e\n${copyFrom(ADDRESS)}\ncrm cluster start`, WAIT_MS);

      const where = await lab.must("server8", "crm_resource --locate -Q -r database-address");
      const primary = where.trim();
      await replicates(primary);
      await raisesNoAlarm(lab);
      await cutPower("server6");
      await lab.must("server6", "crm cluster start");
      await replicates(primary);
      const fenced = lab.verb("log").match(/(?<=reboot )\w+(?= power done)/g);
      expect(fenced).toEqual(["server6", "server6"]);

      await comesBackFromPowerCut(lab, primary);
      await writesGoOn();
      await replicates(primary);
      await keepsAll(lab, [...written]);
    }),
  LIMIT_MS,
);
