/** Follows docs/recipes.md "PostgreSQL" with Debian's PostgreSQL and PAF, while a client writes. */
import { expect, test } from "bun:test";
import { shellQuote } from "../../lib/base/shell-quote.ts";
import { FENCE_PROGRAM } from "../../lib/features/lab/fence-agent.ts";
import { BINARY_FOLDER } from "../../lib/features/lab/spec.ts";
import { clusterOf } from "../e2e/cluster.ts";
import { BINARY, type Lab, until } from "../e2e/hosts.ts";
import { sectionOf } from "../e2e/manual.ts";
import { joinLine } from "./changing-hosts.ts";
import { LIMIT_MS, onHosts, skip } from "./other-programs.ts";
import { followText } from "./pages.ts";

const WAIT_MS = 120_000;
const TABLE = `su - postgres -c psql <<END
create role app login password 'app';
create table entries (id uuid primary key default gen_random_uuid());
grant all on entries to app;
END`;
const PSQL = "/usr/lib/postgresql/15/bin/psql -XAtq";
const INSERT = `timeout 5 ${PSQL} postgresql://app:app@172.25.12.210/postgres -c 'insert into entries default values returning id'`;
const sql = (statement: string): string => `su - postgres -c "${PSQL} -c '${statement}'"`;

async function formCluster(lab: Lab): Promise<void> {
  for (const host of lab.hosts) {
    await lab.sh(host, "install /dev/stdin /usr/sbin/fence_lab", FENCE_PROGRAM);
    await lab.must(host, `mkdir -p ${BINARY_FOLDER}; ln -s ${shellQuote(BINARY)} ${BINARY_FOLDER}`);
  }
  await lab.must("server6", "quorate init");
  for (const host of lab.hosts.slice(1)) await lab.must(host, await joinLine(lab, "server6"));
  await lab.must(
    "server6",
    "crm configure primitive power stonith:fence_lab op monitor interval=60s",
  );
}

async function raisesNoAlarm(lab: Lab): Promise<void> {
  for (const command of ["quorate check --quiet", "quorate check standby --quiet"]) {
    expect(await lab.sh("server8", command)).toMatchObject({ exit: 0, text: "" });
  }
}

test.skipIf(skip !== undefined)(
  "the recipe for PostgreSQL loses no acknowledged row in moves and power cuts",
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
        await lab.until(host, "test $(crm_mon -1A | grep -cE 'pgsqld\\s+: [0-9]{3}') = 3");
        await lab.must(host, "crm_resource --wait", WAIT_MS);
        await writesGoOn();
      };
      const cutPower = async (host: string) => {
        lab.verb("kill", host);
        await lab.until("server8", `crm_mon -1 | grep -F 'OFFLINE: [ ${host} ]'`, WAIT_MS);
        await writesGoOn();
        await lab.until(host, "systemctl is-active multi-user.target");
      };
      const events = {
        "a client writes": async () => {
          await lab.must("server6", TABLE);
          // Only server8 never loses its power.
          void lab.follow("server8", `while sleep 0.1; do ${INSERT} 2> /dev/null; done`, (id) =>
            written.push(id),
          );
          await writesGoOn();
          await raisesNoAlarm(lab);
        },
        "the primary moves back, and loses its power": async () => {
          await replicates("server7");
          await raisesNoAlarm(lab);
          await lab.must(
            "server8",
            `crm_resource --move --promoted -r database --node server6 &&
            crm_resource --wait && crm_resource --clear -r database`,
            WAIT_MS,
          );
          await replicates("server6");
          expect(await lab.must("server8", "crm_mon -1")).not.toContain("Failed");
          await cutPower("server6");
        },
      };

      await formCluster(lab);
      const places = { "all hosts": lab.hosts, "server7 and server8": lab.hosts.slice(1) };
      await followText(sectionOf("recipes", "PostgreSQL"), { lab, facts: {} }, { events, places });

      const where = await lab.must("server8", "crm_resource --locate -Q -r database-address");
      const primary = where.trim();
      await replicates(primary);
      await raisesNoAlarm(lab);
      await cutPower("server6");
      await lab.must("server6", "crm cluster start");
      await replicates(primary);
      const fenced = lab.verb("log").match(/(?<=reboot )\w+(?= power done)/g);
      expect(fenced).toEqual(["server6", "server6"]);

      const acknowledged = [...written];
      for (const host of lab.hosts) {
        await until(`${host} has all acknowledged rows`, 30_000, async () => {
          const kept = await lab.must(host, sql("select id from entries"));
          return acknowledged.every((id) => kept.includes(id)) ? true : undefined;
        });
      }
    }),
  LIMIT_MS,
);
