/** The guide's playbook, and then Debian's services as their packages set them up. */
import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { dirname, join } from "node:path";
import { shellQuote } from "../../lib/base/shell-quote.ts";
import { BINARY, Lab, OUTSIDE, ROOT, whyNotAsRoot } from "../e2e/hosts.ts";
import { systemWithStockServices } from "../package/debian.ts";
import { whyNoPackages } from "../packages.ts";

const skip = whyNotAsRoot() ?? whyNoPackages(["debootstrap"]);
if (skip !== undefined) console.log(`Debian's services skipped: ${skip}`);

setDefaultTimeout(240_000);

const ADDRESS = "172.25.12.200";
const EXAMPLES = join(ROOT, "docs/examples");
const TOKEN = /\b(?:[\dA-Z]{4}-){3}[\dA-Z]{4}\b/g;
const GET = "GET / HTTP/1.0\\r\\n\\r\\n";
const HAPROXY =
  "printf 'frontend f\\n bind :80\\n http-request return status 200\\n' >> /etc/haproxy/haproxy.cfg";
const MARIADB =
  "printf '[mysqld]\\nbind-address=0.0.0.0\\nskip-name-resolve\\n' > /etc/mysql/mariadb.conf.d/99.cnf";
const POSTGRES = "pg_conftool set listen_addresses '*'";

/** Unit, package, process, port, a request that gets an answer, and what lets it listen on the network. */
const STOCK = [
  ["nginx", "nginx", "nginx", 80, GET, ":"],
  ["haproxy", "haproxy", "haproxy", 80, GET, HAPROXY],
  ["apache2", "apache2", "apache2", 80, GET, ":"],
  ["postgresql", "postgresql-15", "postgres", 5432, "\\0\\0\\0\\10\\4\\322\\26\\57", POSTGRES],
  ["mysql", "mariadb-server", "mariadbd", 3306, "", MARIADB],
  [
    "redis-server",
    "redis-server",
    "redis-server",
    6379,
    "PING\\r\\n",
    "sed -i '/^bind /d' /etc/redis/redis.conf",
  ],
  [
    "postfix",
    "postfix",
    "master",
    25,
    "",
    "postconf inet_protocols=ipv4 smtpd_peername_lookup=no myhostname=$HOSTNAME",
  ],
  [
    "memcached",
    "memcached",
    "memcached",
    11211,
    "version\\r\\n",
    "sed -i '/^-l /d' /etc/memcached.conf",
  ],
];

// Hosts with systemd need root and debootstrap. The reason for a skip is printed above.
describe.skipIf(skip !== undefined)("on Debian", () => {
  let lab: Lab;
  const onAll = (line: string) =>
    Promise.all(lab.hosts.map((host) => lab.must(host, line, 200_000)));

  beforeAll(async () => {
    lab = Lab.open(
      `stock${process.pid}`,
      "3",
      "--root",
      systemWithStockServices(),
      "--bind",
      dirname(BINARY),
      "--bind",
      EXAMPLES,
    );
    for (const host of lab.hosts) await lab.until(host, "systemctl is-active multi-user.target");
    const key = await lab.must(
      "server6",
      "ssh-keygen -qt ed25519 -N '' -f ~/.ssh/id_ed25519; cat ~/.ssh/id_ed25519.pub",
    );
    await onAll(
      `${shellQuote(BINARY)} install --systemd; mkdir -p ~/.ssh; echo '${key}' > ~/.ssh/authorized_keys; systemctl enable --now nginx ssh`,
    );
    // The first run makes the system.
  }, 900_000);
  afterAll(() => {
    if (process.env["KEEP_LAB"] === undefined) lab?.down();
  });

  test("the playbook builds the cluster, and its second run changes nothing, and no log has a token", async () => {
    const line = `LC_ALL=C.UTF-8 ANSIBLE_HOST_KEY_CHECKING=0 ansible-playbook -vvv --become-method su -i ${lab.hosts} ${shellQuote(EXAMPLES)}/cluster.yml < /dev/null 2>&1 | cat`;
    const play = () => lab.must("server6", `set -o pipefail; ${line}`, 200_000);
    const printed = await play();
    expect(printed).not.toContain("changed=0");
    // Ansible's modules write their arguments to the journal of each host.
    const journals = await onAll("journalctl");
    for (const journal of journals) expect(journal).toContain("Invoked with");
    expect([printed, ...journals].join("\n").match(TOKEN)).toBeNull();
    expect((await play()).match(/changed=0/g)).toHaveLength(3);
    await lab.must("server8", `curl -fs http://${ADDRESS}/ && quorate service list | grep healthy`);
    await lab.must(
      "server8",
      "quorate service remove www && crm configure property stonith-enabled=false",
    );
  });

  test.each(STOCK)(
    "%s survives a kill, a move and its package under a client",
    async (unit, name, program, port, request, prepare) => {
      const add = (units: string) =>
        lab.sh("server6", `quorate service add it --address ${ADDRESS} ${units}`);
      const ask = (seconds: number) =>
        `timeout ${seconds} bash -c "exec 3<> /dev/tcp/${ADDRESS}/${port}; printf '${request}' >&3; read -rn 1 <&3"`;
      const servesOnce = async () => {
        await lab.until(OUTSIDE, ask(3), 90_000);
        await lab.until(
          "server6",
          "crm_resource --wait && quorate service list | grep ' healthy'",
          90_000,
        );
        const counts = await onAll(`pgrep -cx ${program} || true`);
        const holders = await lab.holders(ADDRESS);
        expect(lab.hosts.filter((_, at) => Number(counts[at]) > 0)).toEqual(holders);
        return holders[0];
      };
      await onAll(prepare);
      const client = await lab.must(
        OUTSIDE,
        `while sleep 0.2; do ${ask(0.5)}; done > /dev/null 2>&1 & echo $!`,
      );
      try {
        const { text } = await add(`--unit ${unit} --dry-run`);
        await onAll(/Run there: (.*)/.exec(text)?.[1] ?? ":");
        // These hosts have no fence device. Nothing else may need the force.
        const added = await add(`${/--unit .*/.exec(text)?.[0] ?? `--unit ${unit}`} --force`);
        expect([added.exit, added.text.match(/^warning: .*/gm)]).toEqual([
          0,
          [expect.stringContaining("fencing is off")],
        ]);
        await lab.must(await servesOnce(), `pkill -KILL -x ${program}; sleep 1`);
        const former = await servesOnce();
        await lab.must(former, `crm -w resource ban it ${former}; crm resource clear it`);
        expect(await servesOnce()).not.toBe(former);
        for (const host of [former, await servesOnce()]) {
          await lab.must(
            host,
            `DEBIAN_FRONTEND=noninteractive dpkg -i /var/cache/apt/archives/${name}_*.deb`,
            200_000,
          );
          await servesOnce();
        }
      } finally {
        await lab.must(OUTSIDE, `kill ${client}`);
        await lab.sh("server6", "quorate service remove it");
      }
    },
  );
});
