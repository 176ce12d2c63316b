/** Faults of a floating address as a client sees them. keepalived meets each on the same hosts, at the same moment. */
import { OUTSIDE, until } from "../../e2e/hosts.ts";
import { programOf } from "../contenders.ts";
import { type Measure, median } from "../table.ts";
import type { Options } from "./options.ts";
import { Rivals, type RivalsLayout } from "./rivals.ts";
import { allEnded } from "./scratch.ts";

/** What is still down after this time counts with it. */
const GIVE_UP_MS = 30_000;
const MARGIN_S = 0.5;

interface ClientFault {
  readonly what: string;
  /** Another host must answer in the end. */
  readonly moves: boolean;
  readonly limit?: number;
  /** @param mark lets the outage count only from now on */
  strike(rivals: Rivals, host: string, mark: () => void): Promise<unknown>;
  mend?(rivals: Rivals, host: string): Promise<unknown> | unknown;
}

const leave = ({ lab }: Rivals, host: string) =>
  lab.must(host, "systemctl stop --no-block keepalived; crm_standby -v on");
const comeBack = ({ lab }: Rivals, host: string) => lab.must(host, "crm_standby -D");
const othersThan = ({ lab }: Rivals, host: string) => lab.hosts.filter((one) => one !== host);
const DAEMONS = "$(pgrep -f '^[^ ]*(quorate )?(corosync|pacemakerd|keepalived)( |$)')";

const page = (what: string, status: number): ClientFault => ({
  what: `the health page ${what} everywhere for 12 s`,
  moves: false,
  async strike(rivals) {
    rivals.setPage(status);
    await Bun.sleep(12_000);
    rivals.setPage(200);
  },
});

const SPLIT: ClientFault = {
  what: "a split of 10 s with the client in the minority, from its end",
  moves: false,
  async strike(rivals, host, mark) {
    rivals.lab.verb("partition", `${host}/${othersThan(rivals, host)}`);
    await Bun.sleep(10_000);
    rivals.lab.verb("heal");
    mark();
  },
};

const DEAF: ClientFault = {
  what: "a move whose announcements are lost for 3 s",
  moves: true,
  async strike(rivals, host) {
    const rules =
      "add table arp deaf; add chain arp deaf in { type filter hook input priority 0; policy drop; }";
    await rivals.lab.must(OUTSIDE, `nft '${rules}'`);
    await Promise.all([leave(rivals, host), Bun.sleep(3000)]);
    await rivals.lab.must(OUTSIDE, "nft delete table arp deaf");
  },
  mend: comeBack,
};

const PAUSE: ClientFault = {
  what: "a host that was paused for 8 s goes on, from then",
  moves: false,
  async strike(rivals, host, mark) {
    await rivals.lab.must(host, `kill -STOP ${DAEMONS}`);
    rivals.lab.verb("partition", `${othersThan(rivals, host)}/${host}`);
    await Bun.sleep(8000);
    rivals.lab.verb("heal");
    mark();
    await rivals.lab.must(host, `kill -CONT ${DAEMONS}; sleep 4`);
  },
};

const FROZEN: ClientFault = {
  what: "a frozen unit whose stop hangs",
  moves: true,
  strike: ({ lab }, host) => lab.must(host, "touch /run/frozen; pkill -STOP -x bun"),
  mend: ({ lab }, host) => lab.must(host, "rm /run/frozen; pkill -x sleep; pkill -CONT -x bun"),
};

const CABLE: ClientFault = {
  what: "the cable to the clients is pulled, with two networks",
  moves: true,
  strike: async ({ lab }, host) => lab.verb("cut", host),
  mend: ({ lab }, host) => lab.verb("mend", host),
};

const ALONE: ClientFault = {
  what: "one host of a pair boots alone, from power on",
  moves: false,
  async strike({ lab }, host, mark) {
    await Promise.all(lab.hosts.map((one) => lab.power("off", one)));
    await Bun.sleep(300);
    mark();
    await lab.power("on", host);
  },
};

const powerCut = (what: string): ClientFault => ({
  what,
  moves: true,
  strike: ({ lab }, host) => lab.power("off", host),
});

const REBOOT: ClientFault = {
  what: "a reboot",
  moves: true,
  async strike({ lab }, host) {
    await lab.sh(host, "systemctl poweroff");
    await until(`${host} is off`, 60_000, async () => (lab.pidOf(host) ? undefined : true));
    await lab.power("on", host);
    await lab.until(host, "crm_resource --wait");
  },
};

const MOVE: ClientFault = {
  what: "a planned move",
  moves: true,
  limit: 0.2,
  strike: leave,
  mend: comeBack,
};
const withUnit = (fault: ClientFault): ClientFault => ({
  ...fault,
  what: `${fault.what}; our unit moves too`,
});
/** As with keepalived, the service already runs on the host that takes over. */
const EVERYWHERE: RivalsLayout = { hosts: 3, options: "--everywhere" };

/** The labs of one row follow each other. */
const LANES: readonly (readonly (readonly [RivalsLayout, ...ClientFault[]])[])[] = [
  [[EVERYWHERE, SPLIT, DEAF, PAUSE, page("fails", 503)]],
  [
    [{ ...EVERYWHERE, hasSecondNetwork: true }, FROZEN, CABLE],
    [
      { hosts: 3, options: "", hasSecondNetwork: true },
      withUnit(FROZEN),
      withUnit(CABLE),
      page("redirects", 301),
    ],
  ],
  [
    [{ ...EVERYWHERE, addresses: 20 }, powerCut("a power cut with 20 addresses")],
    [EVERYWHERE, powerCut("a power cut"), REBOOT],
    [{ hosts: 2, options: "--accept-split" }, ALONE],
  ],
];

async function measure(rivals: Rivals, fault: ClientFault, turns: number): Promise<Measure> {
  const outages: number[][] = [];
  for (let turn = 0; turn < turns; turn++) {
    const host = await rivals.atRest();
    // The fault comes at another point of the checks' interval each time.
    await Bun.sleep((2000 * (turn + 0.5)) / turns);
    let from = Date.now();
    await fault.strike(rivals, host, () => {
      from = Date.now();
    });
    const isOver = () =>
      rivals.clients.every(({ answering }) => answering && !(fault.moves && answering === host));
    do await Bun.sleep(2000);
    while (!isOver() && Date.now() < from + GIVE_UP_MS);
    outages.push(rivals.clients.map((client) => client.silenceSince(from)));
    await fault.mend?.(rivals, host);
  }
  console.log(`${fault.what}, keepalived/ours: ${outages.map((pair) => pair.join("/")).join(" ")}`);
  const [original, ours] = [0, 1].map((side) => median(outages.map((pair) => pair[side])));
  return {
    what: fault.what,
    unit: "s",
    original,
    ours,
    limit: fault.limit ?? Number((original + MARGIN_S).toFixed(2)),
  };
}

/** `FAULTS=PATTERN` plays only the rows that match. */
export async function clients({ build, strikes }: Options): Promise<readonly Measure[]> {
  const wanted = new RegExp(process.env["FAULTS"] ?? "");
  const play = async (labs: (typeof LANES)[number], at: number) => {
    const measures: Measure[] = [];
    for (const [layout, ...all] of labs) {
      const faults = all.filter(({ what }) => wanted.test(what));
      if (faults.length === 0) continue;
      await Rivals.use(programOf(build), `clients${at}`, layout, async (rivals) => {
        for (const fault of faults) measures.push(await measure(rivals, fault, strikes));
      });
    }
    return measures;
  };
  // A tenth of a second cannot be measured while other labs boot.
  const alone = await play([[EVERYWHERE, MOVE]], 0);
  return [...alone, ...(await allEnded(LANES.map(play))).flat()];
}
