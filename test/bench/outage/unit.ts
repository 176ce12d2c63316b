/** A systemd service that is killed again and again, as a client sees it. */
import { labHosts } from "../../../lib/features/lab/spec.ts";
import { Cluster } from "../../compare/cluster.ts";
import { systemFor } from "../../compare/systems.ts";
import { online } from "../address.ts";
import { type Contender, programOf, stackOf } from "../contenders.ts";
import type { Measure } from "../table.ts";
import { Client, installService, MONITOR_S, spreadMean } from "./client.ts";
import type { Options } from "./options.ts";
import { allEnded } from "./scratch.ts";

const HOME = labHosts(2)[1]!;

async function meanOutage(who: Contender, kills: number): Promise<number> {
  const stack = stackOf(who);
  const cluster = await Cluster.open(`unit-${stack}${process.pid}`, {
    system: systemFor(12, stack),
    ...(stack === "quorate" ? { program: programOf(who) } : {}),
  });
  const { lab } = cluster;
  try {
    const { program, words } = installService(cluster.shared);
    // Without the limit, systemd would refuse a unit that is started too often.
    const text = `[Unit]\nStartLimitIntervalSec=0\n[Service]\nExecStart=${program} ${words}`;
    const install = `echo '${text}' > /etc/systemd/system/echo.service; systemctl daemon-reload`;
    await cluster.renew();
    await Promise.all(lab.hosts.map((host) => lab.must(host, install)));
    await online(lab);
    await lab.must(
      HOME.name,
      `crm configure load update - <<END
primitive echo systemd:echo op monitor interval=${MONITOR_S}s timeout=100s op start timeout=100s op stop timeout=100s
location home echo inf: ${HOME.name}
END`,
    );
    const client = new Client(lab, HOME.address);
    await client.server();
    const kill = (host: string) => lab.must(host, "systemctl kill --signal=KILL echo");
    return await spreadMean(kills, MONITOR_S, async () => {
      // A start lasts longer than the service needs to answer. A kill during it would ban the service from its host.
      await lab.must(HOME.name, "crm_resource --wait");
      return await client.outage(kill, false);
    });
  } finally {
    cluster.close();
  }
}

export async function unit({ stacks: all, build, kills }: Options): Promise<readonly Measure[]> {
  const stacks = all.filter((who) => who === "original" || who === build);
  const outages = await allEnded(stacks.map((stack) => meanOutage(stack, kills)));
  return [
    {
      what: `killed systemd service, monitor every ${MONITOR_S} s, mean of ${kills}`,
      unit: "s",
      original: outages[stacks.indexOf("original")],
      ours: outages[stacks.indexOf(build)],
      goal: 0.1,
    },
  ];
}
