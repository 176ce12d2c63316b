/** Three nodes with nginx and PostgreSQL with PAF are patched and rebooted, while this process is their client. */
import { SQL } from "bun";
import { PAF_SETUP } from "../long/paf-setup.ts";
import { check } from "../package/run.ts";
import { boot, checkEnds, settled, startCluster } from "./cluster.ts";
import { eventually, type Line, type Model, say, seconds } from "./guest.ts";
import { AS_GUEST, installOursWith } from "./image.ts";
import type { Site } from "./site.ts";
import { databaseSystem } from "./system.ts";
import { longestPause } from "./writer.ts";

const [WEB, DATABASE] = ["192.0.2.200", "192.0.2.210"];
const REQUEST_MS = 20_000;
const PAUSE_MS = 500;

/** What the guests install in their turns. */
const UPDATE = `mkdir -p /tmp/update/DEBIAN /tmp/update/var/www/html
echo patched > /tmp/update/var/www/html/index.html
printf '%s\\n' 'Package: page' 'Version: 2' 'Architecture: all' 'Maintainer: test' 'Description: new page' > /tmp/update/DEBIAN/control
dpkg-deb --build /tmp/update /root/page.deb`;

export const WITH_DATABASE: Model = {
  name: "database",
  system: databaseSystem,
  preparation: `${installOursWith("resource-agents-paf")}systemctl disable cron logd nginx\n${UPDATE}${AS_GUEST}`,
  megabytes: 1024,
  kernelOptions: "audit=0",
};

const CONFIGURATION = `primitive power stonith:fence_machines params pcmk_host_list="node1 node2 node3"
primitive web-address IPaddr2 params ip=${WEB} op monitor interval=120s
primitive web systemd:nginx op monitor interval=120s
group site web-address web`;

const TABLE = `su - postgres -c psql <<END
create role app login password 'app';
create table entries (id uuid primary key default gen_random_uuid());
grant all on entries to app;
END`;

/** Returns a text of the lab's setup, with the names of the guests and times for emulated processors. */
function forGuests(text: string): string {
  return text
    .replace(/server([678])/g, (_, number) => `node${number - 5}`)
    .replaceAll("172.25.12.", "192.0.2.")
    .replace(/timeout=\d+s/g, "timeout=300s")
    .replace(/interval=(\d+)s/g, (_, interval) => `interval=${Number(interval) + 30}s`);
}

/** Repeats a request until it is stopped, and keeps the answers. */
class Client {
  readonly answers: Line[] = [];
  private isStopped = false;
  private readonly ended: Promise<void>;

  /** @param ask resolves to undefined without an answer */
  constructor(ask: () => Promise<string | undefined>) {
    this.ended = this.repeat(ask);
  }

  private async repeat(ask: () => Promise<string | undefined>): Promise<void> {
    while (!this.isStopped) {
      const text = await ask();
      if (text !== undefined) this.answers.push({ at: seconds(), text });
      await Bun.sleep(PAUSE_MS);
    }
  }

  progress(): Promise<void> {
    const goal = this.answers.length + 5;
    return eventually("the client gets answers", () => this.answers.length >= goal);
  }

  stop(): Promise<void> {
    this.isStopped = true;
    return this.ended;
  }
}

function databaseClient(): Client {
  const connect = () => new SQL(`postgres://app:app@${DATABASE}/postgres`, { max: 1 });
  let sql = connect();
  return new Client(async () => {
    const insert = sql`insert into entries default values returning id`.catch(() => undefined);
    const rows = await Promise.race([insert, Bun.sleep(REQUEST_MS)]);
    if (rows !== undefined) return rows[0].id;
    void sql.close({ timeout: 0 });
    sql = connect();
    return undefined;
  });
}

function webClient(): Client {
  return new Client(async () => {
    const response = fetch(`http://${WEB}/`, {
      signal: AbortSignal.timeout(REQUEST_MS),
      keepalive: false,
    });
    return response.then((one) => (one.ok ? one.text() : undefined)).catch(() => undefined);
  });
}

async function setUp(site: Site): Promise<void> {
  const { node1, guests } = site;
  await boot(guests);
  await startCluster(site, CONFIGURATION, guests);
  for (const { hosts, script } of PAF_SETUP) {
    const chosen = guests.filter(({ name }) => hosts.map(forGuests).includes(name));
    await Promise.all(chosen.map((guest) => guest.must(forGuests(script))));
  }
  say("the database is set up");
  await node1.until(
    "the standbys can be promoted",
    "sleep 10; test $(crm_mon -1A | grep -cE 'pgsqld\\s+: [0-9]{3}') = 3",
  );
  await settled(node1, guests.length);
  await node1.must(TABLE);
}

async function patchAll({ guests }: Site): Promise<void> {
  const turns = guests.map(async (node) => {
    const command = "quorate maintain --reboot -- dpkg --install /root/page.deb";
    const exit = await node.follow(command, (text) => text && say(`${node.name}: ${text}`));
    // The reboot can end the shell before it has told the exit code.
    check(!exit, `${node.name}: quorate maintain has ended with ${exit}`);
    const ending = /maintain: (node\d is back|the rolling update has stopped.*)/;
    await eventually(`${node.name} ends its turn`, () => node.said(ending).length > 0);
    const { text } = node.said(ending)[0]!;
    check(text.includes("is back"), text);
    say(`${node.name} is back`);
  });
  await Promise.all(turns);
}

export async function patch(site: Site): Promise<string> {
  const { node1, guests } = site;
  await setUp(site);
  const [writer, reader] = [databaseClient(), webClient()];
  const since = seconds();
  try {
    await Promise.all([writer.progress(), reader.progress()]);
    await patchAll(site);
    await Promise.all([writer.progress(), reader.progress()]);
  } finally {
    await Promise.all([writer.stop(), reader.stop()]);
  }
  await settled(node1, guests.length);
  check(site.fenced.length === 0, `fenced: ${site.fenced.join(", ")}`);
  checkEnds(site, guests);
  for (const node of guests) {
    const kept = await node.must(`su - postgres -c "psql -Atc 'select id from entries'"`);
    const lost = writer.answers.filter(({ text }) => !kept.includes(text));
    check(lost.length === 0, `${node.name} lacks ${lost.length} acknowledged rows`);
    await node.must("grep patched /var/www/html/index.html");
  }
  check(reader.answers.at(-1)?.text === "patched\n", "the web server has the old page");
  const [rows, pages] = [writer, reader].map(({ answers }) => longestPause(answers, since));
  return `all ${writer.answers.length} rows are on all nodes, and nobody is fenced; the longest pause was ${rows} s for rows, ${pages} s for pages`;
}
