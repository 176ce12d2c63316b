/**
 * Four faults, as a client sees them. On three hosts, the service runs everywhere and an address moves, as keepalived would have it. The
 * clusters fence, and the faults spare their controller, whose loss would cost each stack extra time.
 */
import { VIRTUAL_ADDRESS } from "../../../lib/features/lab/spec.ts";
import { Lab } from "../../e2e/hosts.ts";
import { online } from "../address.ts";
import type { Contender } from "../contenders.ts";
import { besideController, controllerOf, fenceAddress, switched } from "../power-cut.ts";
import type { Measure } from "../table.ts";
import { Client, installService, MONITOR_S, spreadMean } from "./client.ts";
import { MarkerCluster, SLOW_START_S } from "./markers.ts";
import type { Options } from "./options.ts";
import { allEnded, inDirectory } from "./scratch.ts";

const HOSTS = 3;
/** keepalived's default. */
const ADVERTISEMENT_S = 1;
const REMOVE_ADDRESS = `ip -4 address flush dev eth0 to ${VIRTUAL_ADDRESS}`;

interface Fault {
  readonly what: string;
  /** Whether a monitor has to notice it. */
  readonly isSilent: boolean;
  /** Returns the seconds of the outage. */
  play(lab: Lab, client: Client): Promise<number>;
  mend?(lab: Lab, host: string): Promise<unknown>;
  /** The same with keepalived, which only looks after the address. */
  readonly keepalived?: {
    readonly moves: boolean;
    strike(lab: Lab, host: string): Promise<unknown>;
  };
}

const FAULTS: readonly Fault[] = [
  {
    what: "killed process",
    isSilent: true,
    play: (lab, client) =>
      client.outage((host) => lab.must(host, "kill -KILL $(cat /run/echo.pid)"), false),
  },
  {
    what: "lost address",
    isSilent: true,
    play: (lab, client) => client.outage((host) => lab.must(host, REMOVE_ADDRESS), false),
    keepalived: { moves: false, strike: (lab, host) => lab.must(host, REMOVE_ADDRESS) },
  },
  {
    what: "standby",
    isSilent: false,
    play: (lab, client) =>
      client.outage((host) => lab.must(host, `crm_standby --node ${host} --update on`), true),
    mend: (lab, host) => lab.must(host, `crm_standby --node ${host} --delete`),
    keepalived: {
      moves: true,
      strike: (lab, host) => lab.must(host, "kill -TERM $(cat /run/keepalived.pid)"),
    },
  },
  {
    what: "power cut",
    isSilent: false,
    play: async (lab, client) => {
      const [lost, from] = [await client.server(), Date.now() / 1000];
      const seconds = await client.outage((host) => lab.power("off", host), true);
      return seconds - switched("reboot", lost, from, lab.verb("log")).seconds;
    },
    mend: (lab) => online(lab),
    keepalived: { moves: true, strike: (lab, host) => lab.power("off", host) },
  },
];

const besideSlowStart = ({ what }: Fault) => `${what}, while a start takes ${SLOW_START_S} s`;

/** Seconds by the name of their row. */
type Outages = ReadonlyMap<string, number>;

async function playAll(cluster: MarkerCluster, directory: string, turns: number): Promise<Outages> {
  const { lab } = cluster;
  const { program, words } = installService(directory);
  await fenceAddress(lab);
  const parameters = `binfile=${program} cmdline_options="${words}" pidfile=/run/echo.pid`;
  await cluster.run(
    "crm configure load update -",
    `primitive echo ocf:heartbeat:anything params ${parameters} op monitor interval=${MONITOR_S}s
clone everywhere echo
property stonith-enabled=true\n`,
  );
  const client = new Client(lab, VIRTUAL_ADDRESS);
  const prepare = async () => {
    await cluster.settle();
    await besideController(lab);
    await cluster.settle();
  };
  const play = async (fault: Fault) => {
    const host = await client.server();
    const seconds = await fault.play(lab, client);
    await fault.mend?.(lab, host);
    return seconds;
  };
  const outages = new Map<string, number>();
  for (const fault of FAULTS) {
    await prepare();
    const turn = async () => {
      if (!fault.isSilent) await prepare();
      return await play(fault);
    };
    outages.set(fault.what, await spreadMean(turns, fault.isSilent ? MONITOR_S : 0, turn));
    await prepare();
    await cluster.beginSlowStart(await controllerOf(lab));
    outages.set(besideSlowStart(fault), await play(fault));
    await cluster.removeSlowStart();
  }
  return outages;
}

/** Only VRRP 3 has intervals below a second. */
const keepalivedConf = (intervalS: number): string => `vrrp_instance bench {
    version ${intervalS < 1 ? 3 : 2}
    interface eth0
    virtual_router_id 1
    advert_int ${intervalS}
    nopreempt
    virtual_ipaddress {
        ${VIRTUAL_ADDRESS}/24
    }
}`;
/** By then, every keepalived has heard of the others. */
const ELECTION_MS = 5000 * ADVERTISEMENT_S;

export async function playKeepalived(
  directory: string,
  turns: number,
  names: readonly string[],
  intervalS = ADVERTISEMENT_S,
): Promise<Outages> {
  const { program, words } = installService(directory);
  const lab = Lab.open(
    `keepalived${process.pid}-${names.length}-${10 * intervalS}`,
    String(HOSTS),
    "--bare",
    "--bind",
    directory,
  );
  const start = async (host: string) => {
    await lab.power("on", host);
    await lab.must(
      host,
      `echo '${keepalivedConf(intervalS)}' > /etc/keepalived.conf
pgrep -x bun || setsid -f ${program} ${words} > /dev/null 2>&1
pgrep -x keepalived || keepalived --use-file /etc/keepalived.conf`,
    );
  };
  try {
    const client = new Client(lab, VIRTUAL_ADDRESS);
    const outages = new Map<string, number>();
    const mend = async () => {
      // One that was told to end takes a second.
      await Bun.sleep(2000);
      for (const host of lab.hosts) await start(host);
      await Bun.sleep(ELECTION_MS);
    };
    await mend();
    for (const { what, keepalived } of FAULTS) {
      if (keepalived === undefined || !names.includes(what)) continue;
      const turn = async () => {
        const seconds = await client.outage(
          (host) => keepalived.strike(lab, host),
          keepalived.moves,
        );
        await mend();
        return seconds;
      };
      outages.set(what, await spreadMean(turns, intervalS, turn));
    }
    return outages;
  } finally {
    lab.down();
  }
}

export async function faults({ stacks, build, turns }: Options): Promise<readonly Measure[]> {
  const onStack = (stack: Contender) =>
    inDirectory((shared) =>
      MarkerCluster.use(stack, HOSTS, (one) => playAll(one, shared, turns), "--bind", shared),
    );
  const hasOthers = stacks.includes("original");
  const [ours, original, keepalived] = await allEnded([
    onStack(build),
    ...(hasOthers
      ? [
          onStack("original"),
          inDirectory((one) => playKeepalived(one, turns, ["lost address", "standby"])),
        ]
      : []),
  ]);
  const rows = (theirs: Outages | undefined, names: Iterable<string>, suffix = "") =>
    [...names].map(
      (name): Measure => ({
        what: name + suffix,
        unit: "s",
        original: theirs?.get(name),
        ours: ours!.get(name),
      }),
    );
  return [
    ...rows(original, ours!.keys()),
    ...rows(keepalived, keepalived?.keys() ?? [], ", with keepalived as the original"),
  ];
}
