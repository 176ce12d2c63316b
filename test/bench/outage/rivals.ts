/** Hosts on which Quorate and keepalived each hold an address for the same kind of service, with the same check. */
import { writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { shellQuote } from "../../../lib/base/shell-quote.ts";
import { Lab, OUTSIDE, until } from "../../e2e/hosts.ts";
import { joinLine } from "../../long/changing-hosts.ts";
import { systemWithStockServices } from "../../package/debian.ts";
import { Client, installService, PORT } from "./client.ts";
import { inDirectory } from "./scratch.ts";

export interface RivalsLayout {
  readonly hosts: number;
  /** Further options of `quorate service add`. */
  readonly options: string;
  readonly addresses?: number;
  readonly hasSecondNetwork?: boolean;
}

const THEIR_PORT = PORT + 1;
const addressesFrom = (first: number, count = 1) =>
  Array.from({ length: count }, (_, at) => `172.25.12.${first + at}`);

/** Like ours, its check asks every 2 s, takes a redirection, and counts at the third miss. */
const keepalivedConf = (priority: number, addresses: readonly string[]) => `global_defs {
  script_user root
}
vrrp_script page {
  script "/usr/bin/curl -fs -m 2 http://127.0.0.1:${THEIR_PORT}/"
  interval 2
  fall 3
}
vrrp_instance www {
  interface eth0
  virtual_router_id 1
  priority ${priority}
  nopreempt
  virtual_ipaddress {
${addresses.join("\n")}
  }
  track_script {
    page
  }
}`;

export class Rivals {
  /** keepalived's, and ours. Each asks at the last address. */
  clients: readonly Client[] = [];

  constructor(
    readonly lab: Lab,
    private readonly directory: string,
  ) {}

  static use<T>(
    binary: string,
    name: string,
    layout: RivalsLayout,
    work: (rivals: Rivals) => Promise<T>,
  ): Promise<T> {
    return inDirectory(async (directory) => {
      const words = [
        "--root",
        systemWithStockServices(),
        "--bind",
        dirname(binary),
        "--bind",
        directory,
      ];
      const rivals = new Rivals(
        Lab.openWith(binary, `${name}-${process.pid}`, `${layout.hosts}`, ...words),
        directory,
      );
      try {
        await rivals.setUp(binary, layout);
        return await work(rivals);
      } finally {
        rivals.lab.down();
      }
    });
  }

  setPage(status: number): void {
    writeFileSync(join(this.directory, "status"), `${status}`);
  }

  private async setUp(
    binary: string,
    { options, addresses, hasSecondNetwork }: RivalsLayout,
  ): Promise<void> {
    const { lab, directory } = this;
    const [theirs, ours] = [addressesFrom(130, addresses), addressesFrom(100, addresses)];
    const { program } = installService(directory);
    this.setPage(200);
    const unit = `[Unit]\nBefore=keepalived.service\n[Service]\nExecStart=${program} ${directory}/echo.ts %i ${directory}/status %H
ExecStop=/bin/sh -c "test ! -e /run/frozen || sleep 15"\n[Install]\nWantedBy=multi-user.target`;
    for (const [at, host] of lab.hosts.entries()) {
      await lab.until(host, "systemctl is-active multi-user.target");
      await lab.must(
        host,
        `${shellQuote(binary)} install --systemd; echo '${unit}' > /etc/systemd/system/echo@.service
echo '${keepalivedConf(200 - 50 * at, theirs)}' > /etc/keepalived/keepalived.conf; systemctl enable --now echo@${THEIR_PORT} keepalived`,
      );
      if (!hasSecondNetwork) continue;
      await lab.must(
        OUTSIDE,
        `ip link add second type bridge; ip link set second up
ip link add ${host}b up master second type veth peer name eth1 netns $(pgrep -f '^[^ ]*bun .* ${host}$')`,
      );
      await lab.must(host, `ip link set eth1 up; ip address add 192.0.2.${at + 1}/24 dev eth1`);
    }
    await lab.must("server6", "quorate init --name web --failover 3s");
    for (const host of lab.hosts.slice(1)) await lab.must(host, await joinLine(lab, "server6"));
    const parts = `${ours.map((ip) => `--address ${ip}`).join(" ")} --unit echo@${PORT} --check http://127.0.0.1:${PORT}/`;
    await lab.must("server6", `quorate service add www --stateless ${parts} ${options}`);
    // A router keeps what it has learnt for many minutes.
    await lab.must(OUTSIDE, "ip ntable change name arp_cache dev lab0 base_reachable 3600000");
    this.clients = [new Client(lab, theirs.at(-1), THEIR_PORT), new Client(lab, ours.at(-1))];
  }

  /** Waits until all is well, and both have their addresses on one host. Returns that host. */
  async atRest(): Promise<string> {
    const { lab } = this;
    for (const host of lab.hosts) {
      if (lab.pidOf(host) === undefined) await lab.power("on", host);
      await lab.until(host, "systemctl is-active multi-user.target && systemctl start keepalived");
    }
    await lab.until("server6", `crm_mon -1 | grep -q ' Online: . ${lab.hosts.join(" ")} .$'`);
    await lab.must("server6", "crm -w resource cleanup www");
    await Bun.sleep(4000);
    await lab.must(OUTSIDE, "ip neighbour flush dev lab0");
    const host = await this.clients[0].server();
    await lab.sh(host, `crm -w resource move www ${host}`);
    // A node that has failed repeatedly counts as fit only from its next check on.
    for (const name of ["www-carrier", "www-check"])
      await lab.until(host, `attrd_updater -Q -n ${name} | grep -q 30000`);
    await lab.must(host, "crm -w resource clear www");
    await until(
      "both are on one host",
      30_000,
      async () => this.clients.every(({ answering }) => answering === host) || undefined,
    );
    return host;
  }
}
