/**
 * Breaks real services in ordinary ways, as units and with the agents of resource-agents, and asks
 * the other node why they do not run.
 */
import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { dirname } from "node:path";
import { shellQuote } from "../../lib/base/shell-quote.ts";
import { BINARY, Lab, until, whyNotAsRoot } from "../e2e/hosts.ts";
import { systemWithServices } from "../package/debian.ts";
import { whyNoPackages } from "../packages.ts";

const skip = whyNoPackages(["debootstrap"]) ?? whyNotAsRoot();
if (skip !== undefined) console.log(`the causes of real failures are skipped: ${skip}`);
setDefaultTimeout(120_000);

const DATA = "/var/lib/postgresql/15/main";
const SETTINGS = "/etc/postgresql/15/main/postgresql.conf";
const PGSQL = `pgsql params pgctl=/usr/lib/postgresql/15/bin/pg_ctl pgdata=${DATA} config=${SETTINGS} socketdir=/run/postgresql logfile=/var/log/postgresql/own.log`;
const SILENT = PGSQL.replace(/ logfile=.*/, "");
const TAKE_PORT = `systemd-run --unit=taker systemd-socket-activate --listen=0.0.0.0:80 true
until ss -Hltn sport = 80 | grep -q .; do sleep 0.1; done`;
const MOUNT = `printf '[Mount]\\nWhat=none\\nWhere=/mnt\\nType=tmpfs\\nOptions=sise=1\\n' > /etc/systemd/system/mnt.mount`;
const TALKATIVE = `printf '[Service]\\nType=oneshot\\nExecStart=sh -c "seq 150; echo FATAL: the last word; false"\\n' > /etc/systemd/system/talkative.service`;
const ALIAS = `${TALKATIVE}; ln -s talkative.service /etc/systemd/system/chatty.service`;
/** Before systemd 245, --reverse with --lines skips the newest lines, and before 254, so does --since. */
const OLD_JOURNALCTL = `printf '#!/bin/sh\\ncase "$*" in *--reverse*|*--since*) exit;; esac\\nexec /bin/journalctl "$@"\\n' > /usr/local/bin/journalctl; chmod +x /usr/local/bin/journalctl`;
const OWN_LOG = `mkdir -p /home/data/log; printf '[Service]\\nType=oneshot\\nEnvironment=DATA=/home/data\\nExecStart=sh -c "cd $$DATA; echo FATAL: no rules > log/today.log; false"\\n' > /etc/systemd/system/reticent.service`;
const MEND = `rm -f /usr/local/bin/journalctl; systemctl stop taker; cp -a /root/etc/* /etc; mkdir -p /var/log/nginx; chown postgres ${DATA}; chmod 700 ${DATA}`;

const nginxTypo = "echo 'lisen 8080;' >> /etc/nginx/nginx.conf";
const postgresTypo = `echo 'shared_bufers = 1' >> ${SETTINGS}`;
const haproxy = (line: string) => `printf 'frontend f\\n ${line}\\n' >> /etc/haproxy/haproxy.cfg`;

const CASES: readonly (readonly [agent: string, cause: string, breakage: string])[] = [
  ["nginx", 'unknown directive "lisen"', nginxTypo],
  ["nginx", "Address already in use", TAKE_PORT],
  ["nginx", 'error.log" failed (2: No such file', "rm -r /var/log/nginx"],
  [PGSQL, 'parameter "shared_bufers"', postgresTypo],
  [PGSQL, "is not writable by postgres", `chown root ${DATA}`],
  [SILENT, 'parameter "shared_buffers"', `echo 'shared_buffers = 128mb' >> ${SETTINGS}`],
  [SILENT, "has invalid permissions", `chmod 777 ${DATA}`],
  ["Filesystem params device=/no directory=/mnt fstype=none options=bind", "does not exist", ":"],
  ["systemd:nginx", 'unknown directive "lisen"', nginxTypo],
  ["systemd:haproxy", "unknown keyword 'bnd'", haproxy("bnd :80")],
  ["systemd:haproxy", "Address already in use", `${haproxy("bind :80")}; ${TAKE_PORT}`],
  ["systemd:postgresql@15-main", 'parameter "shared_bufers"', postgresTypo],
  ["systemd:postgresql@15-main", "must not be owned by root", `chown root ${DATA}`],
  ["systemd:mnt.mount", "wrong fs type", MOUNT],
  ["systemd:talkative", "FATAL: the last word", TALKATIVE],
  ["systemd:chatty", "FATAL: the last word", ALIAS],
  ["systemd:talkative", "the last word", `${TALKATIVE}; ${OLD_JOURNALCTL}`],
];

describe.skipIf(skip !== undefined)("the cause of a failure", () => {
  let lab: Lab;

  beforeAll(async () => {
    const root = systemWithServices();
    lab = Lab.open(`causes${process.pid}`, "2", "--root", root, "--bind", dirname(BINARY));
    for (const host of lab.hosts) {
      await until(`${host} has booted`, 60_000, async () => {
        const { exit } = await lab.sh(host, "systemctl is-active multi-user.target");
        return exit === 0 ? true : undefined;
      });
      await lab.must(host, `${shellQuote(BINARY)} install --systemd`);
    }
    await lab.must("server6", "quorate init --name causes");
    await lab.must(
      "server7",
      await lab.must("server6", "quorate invite | grep -o 'quorate join.*'"),
    );
    await lab.must("server7", "mkdir etc; cp -a /etc/nginx /etc/haproxy /etc/postgresql etc");
    await lab.must(
      "server6",
      "crm configure property stonith-enabled=false symmetric-cluster=false",
    );
    // The first run makes the system.
  }, 900_000);

  afterAll(() => lab?.down());

  test.each(CASES)("%s: %s", async (agent, cause, breakage) => {
    await lab.must("server7", breakage);
    const resource = `primitive r ${agent} op start timeout=8s\nlocation l r 0: server7`;
    try {
      await lab.must("server6", `crm -F configure <<END\n${resource}\nEND\ncrm_resource --wait`);
      const explained = await lab.must("server6", "quorate explain r");
      expect(explained).toContain(cause);
      const history = "quorate history --resource r --kind operation --number 2";
      expect(await lab.must("server6", history)).toContain(cause);
      // An agent logs its own lines, but all members of haclient can read that file.
      const log = await lab.must("server7", "cat /var/log/pacemaker/pacemaker.log");
      expect(log).toContain("For the cause of this failure, run: quorate explain r");
      if (agent.startsWith("systemd:"))
        expect(log.split("For the cause").at(-2)).not.toContain(cause);
      const [, line = "no cause"] = /cause: (.{20})/.exec(explained) ?? [];
      expect(await lab.must("server6", "crm_mon -1; crm_mon --output-as=xml")).not.toContain(line);
    } finally {
      await lab.must(
        "server6",
        "crm -F configure delete r; crm resource cleanup; crm_resource --wait",
      );
      await lab.must("server7", MEND);
    }
  });

  test("the log of a unit is found by a path in its environment", async () => {
    await lab.must("server7", OWN_LOG);
    const resource = "primitive r systemd:reticent\nlocation l r 0: server7";
    await lab.must("server6", `crm -F configure <<END\n${resource}\nEND\ncrm_resource --wait`);
    const explained = await until("the evidence is kept", 20_000, async () => {
      const text = await lab.must("server6", "quorate explain r");
      return text.includes("Written on server7") ? text : undefined;
    });
    expect(explained).toMatch(/ \/home\/data\/log\/today.log:\n +[\d:]{8} FATAL: no rules\n/);
  });
});
