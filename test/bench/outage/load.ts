/** Clusters that keep the processor busy: many resources, ten times as many, and many failovers. Only one of them runs at a time. */
import { until } from "../../e2e/wait.ts";
import { type Contender, columns } from "../contenders.ts";
import { daemonUsage, idleUsage, type Usage } from "../daemons.ts";
import { type Measure, mean, onlyOurs } from "../table.ts";
import { MARKERS, MarkerCluster, markerXml, SLOW_START_S } from "./markers.ts";
import type { Options } from "./options.ts";

const HOSTS = 4;
const MONITOR_S = 10;
/** Two rounds of monitors. */
const STEADY_S = 2 * MONITOR_S;
const GROWTH = 10;
const SAMPLES = 10;

const usages = ({ lab }: MarkerCluster): readonly Usage[] =>
  lab.hosts.map((host) => daemonUsage(lab, host));

const largest = (cluster: MarkerCluster, figure: keyof Usage): number =>
  Math.max(...usages(cluster).map((usage) => usage[figure]));

/** Returns the seconds that no cluster can beat: the agent runs as often as for all probes, starts and first monitors, and nothing else does. */
async function agentsAlone(cluster: MarkerCluster, count: number): Promise<number> {
  const from = performance.now();
  const probe =
    "OCF_RESOURCE_INSTANCE=none xargs -P 16 -n 1 /usr/lib/ocf/resource.d/bench/Marker monitor";
  // xargs exits with 123 if the agent finds nothing running.
  await cluster.run(`seq ${(HOSTS + 2) * count} | ${probe}; test $? = 123`);
  return (performance.now() - from) / 1000;
}

async function loadFigures(cluster: MarkerCluster, count: number) {
  const last = cluster.lab.hosts.at(-1)!;
  const agents = await agentsAlone(cluster, count);
  const start = await cluster.startAll(
    Array.from({ length: count }, (_, at) => markerXml(`r${at}`, at === 0 ? 1 : MONITOR_S)),
  );
  await cluster.settle();
  // The daemons first collect the garbage of the start.
  await Bun.sleep(1000 * MONITOR_S);
  const idle = await idleUsage(cluster.lab, STEADY_S);
  const [steady, withAgents] = [100 * idle.cpuSeconds, 100 * idle.withAgentsSeconds];
  const standby = await cluster.timed(
    `all resources have left ${last}`,
    () => cluster.run(`crm_standby --node ${last} --update on`),
    (running) => running.length === count && running.every(({ host }) => host !== last),
  );
  await cluster.settle();
  // Otherwise the next two changes would move other resources too.
  await cluster.run("crm_attribute --type rsc_defaults --name resource-stickiness --update 100");
  await cluster.settle();
  const stop = await cluster.timed(
    "r1 has stopped",
    () => cluster.run("crm_resource -r r1 --meta -p target-role -v Stopped"),
    (running) => running.every(({ id }) => id !== "r1"),
  );
  await cluster.settle();
  await cluster.beginSlowStart(cluster.lab.hosts[1]!);
  const blocked = await cluster.timed(
    "r0 runs again",
    () => cluster.end("r0"),
    (running) => running.some(({ id }) => id === "r0"),
  );
  const [resident, unshared] = [largest(cluster, "residentMb"), largest(cluster, "privateMb")];
  return { agents, start, steady, withAgents, standby, stop, blocked, resident, unshared };
}

type Figures = Awaited<ReturnType<typeof loadFigures>>;

export async function load({ stacks, resources }: Options): Promise<readonly Measure[]> {
  const figures: Partial<Record<Contender, Figures>> = {};
  for (const stack of stacks) {
    figures[stack] = await MarkerCluster.use(stack, HOSTS, (one) => loadFigures(one, resources));
  }
  const row = (name: keyof Figures, what: string, unit: Measure["unit"], goal?: number) => ({
    what,
    unit,
    ...columns((who) => figures[who]?.[name]),
    ...(goal === undefined ? {} : { goal }),
  });
  return [
    row("start", `${HOSTS} nodes, ${resources} resources: all started`, "s", 0.05),
    row("agents", "as many runs of the agent without a cluster", "s"),
    row("steady", `a node's daemons with monitors every ${MONITOR_S} s, share of a core`, "%", 0.7),
    row("withAgents", "the same with the agents", "%"),
    row("standby", "standby of one node", "s", 0.05),
    row("stop", "stop of one resource", "s"),
    row(
      "blocked",
      `failed service while an unrelated one takes ${SLOW_START_S} s to start`,
      "s",
      0.06,
    ),
    row("resident", "resident memory of the largest node", "MB", 0.5),
    row("unshared", "the part of it that no file backs", "MB"),
  ];
}

/** Returns the rows for some work and ten times as much of it, which the originals are spared. */
export async function tenfold(
  stacks: readonly Contender[],
  least: number,
  what: string,
  secondsOf: (who: Contender, count: number) => Promise<number>,
): Promise<readonly Measure[]> {
  const times = new Map<Contender, { few: number; many: number; growth: number }>();
  for (const who of stacks.filter((one) => one !== "original")) {
    const [few, many] = [await secondsOf(who, least), await secondsOf(who, GROWTH * least)];
    times.set(who, { few, many, growth: many / few });
  }
  return [
    { what: `${least} ${what}`, unit: "s", ...columns((who) => times.get(who)?.few) },
    { what: `${GROWTH * least} ${what}`, unit: "s", ...columns((who) => times.get(who)?.many) },
    { what: "growth", unit: "times", ...columns((who) => times.get(who)?.growth), limit: 12 },
  ];
}

export function size({ stacks, resources }: Options): Promise<readonly Measure[]> {
  const what = `resources without monitors on ${HOSTS} nodes: all started`;
  return tenfold(stacks, resources, what, (who, count) => {
    const all = Array.from({ length: count }, (_, at) => markerXml(`r${at}`, undefined));
    return MarkerCluster.use(who, HOSTS, (cluster) => cluster.startAll(all));
  });
}

async function maintenanceFigures(cluster: MarkerCluster, count: number) {
  const untilRest = async (line: string, stdin?: string): Promise<number> => {
    const from = performance.now();
    await cluster.run(line, stdin);
    await cluster.settle();
    return (performance.now() - from) / 1000;
  };
  const set = (name: string, value: boolean) =>
    untilRest(`crm_attribute --name ${name} --update ${value}`);
  await set("stop-all-resources", true);
  const all = Array.from({ length: count }, (_, at) => markerXml(`r${at}`, MONITOR_S));
  const probes = await untilRest(
    "cibadmin --replace --scope resources --xml-pipe",
    `<resources>${all.join("")}</resources>`,
  );
  await set("stop-all-resources", false);
  await set("maintenance-mode", true);
  return { probes, end: await set("maintenance-mode", false) };
}

export async function maintenance({ stacks, resources }: Options): Promise<readonly Measure[]> {
  const figures = new Map<Contender, { probes: number; end: number }>();
  for (const who of stacks.filter((one) => one !== "original"))
    figures.set(who, await MarkerCluster.use(who, HOSTS, (c) => maintenanceFigures(c, resources)));
  const { probes, end } = figures.get("quorate")!;
  const what = `${HOSTS} nodes, ${resources} resources: the first probes`;
  return [
    { what, unit: "s", ...columns((who) => figures.get(who)?.probes) },
    { what: "the end of maintenance", unit: "s", ...columns((who) => figures.get(who)?.end) },
    { ...onlyOurs("its ratio to the first probes", "times", end / probes), limit: 1 },
  ];
}

/** Returns how long a resource stays on two hosts after one of them has paused until it was taken over. */
async function secondCopySeconds(cluster: MarkerCluster, count: number): Promise<number> {
  const { lab } = cluster;
  const last = lab.hosts.at(-1)!;
  await cluster.startAll(Array.from({ length: count }, (_, at) => markerXml(`r${at}`, MONITOR_S)));
  await cluster.run(
    "crm configure rsc_defaults resource-stickiness=100 multiple-active=stop_unexpected",
  );
  await cluster.settle();
  const held = cluster.running().filter(({ host }) => host === last).length;
  const pids = await lab.must(last, "pgrep -d ' ' -f '^[^ ]*(quorate )?(corosync|pacemakerd)'");
  await cluster.timed(
    `all resources of ${last} are taken over`,
    async () => void (await lab.must(last, `kill -STOP ${pids}`)),
    (running) => running.length === count + held,
  );
  await cluster.settle();
  const from = performance.now();
  await lab.must(last, `kill -CONT ${pids}`);
  const hasEnded = () => cluster.running().length < count + held;
  await until("a second copy has ended", 60_000, hasEnded, undefined, 10);
  return (performance.now() - from) / 1000;
}

export async function copies({ stacks, resources }: Options): Promise<readonly Measure[]> {
  const times: Partial<Record<Contender, number>> = {};
  for (const who of stacks.filter((one) => one !== "original"))
    times[who] = await MarkerCluster.use(who, HOSTS, (one) => secondCopySeconds(one, resources));
  const what = `${HOSTS} nodes, ${resources} resources: from the end of a pause to the first stop of a second copy`;
  return [{ what, unit: "s", ...columns((who) => times[who]) }];
}

/** Returns the memory of the largest node after each tenth of the failovers. Each is a plan of its own, which moves one resource. */
async function memorySamples(
  cluster: MarkerCluster,
  failovers: number,
): Promise<readonly number[]> {
  const [home, refuge] = cluster.lab.hosts;
  await cluster.startAll([markerXml("r", MONITOR_S)]);
  await cluster.run(`crm configure location home r 200: ${home}`);
  await cluster.run(`crm configure location refuge r 100: ${refuge}`);
  const move = (standby: string, to: string | undefined) =>
    `crm_standby --node ${home} --update ${standby}; until [ -e ${MARKERS}/r@${to} ]; do sleep 0.01; done`;
  const rounds = Math.ceil(failovers / SAMPLES / 2);
  const samples: number[] = [];
  while (samples.length < SAMPLES) {
    await cluster.run(
      `set -e; for round in $(seq ${rounds}); do ${move("on", refuge)}; ${move("off", home)}; done`,
    );
    samples.push(largest(cluster, "privateMb"));
  }
  return samples;
}

export async function memory({ failovers }: Options): Promise<readonly Measure[]> {
  const samples = await MarkerCluster.use("quorate", 3, (one) => memorySamples(one, failovers));
  console.log(`MB after each tenth of the failovers: ${samples.map(Math.round).join(" ")}`);
  // At first the daemons compile their code, and a single sample depends on when garbage was last collected.
  const [early, late] = [mean(samples.slice(2, 5)), mean(samples.slice(-3))];
  return [
    onlyOurs(`${failovers} failovers: memory that no file backs, tenths 3 to 5`, "MB", early),
    onlyOurs("tenths 8 to 10", "MB", late),
    { ...onlyOurs("growth", "times", late / early), limit: 1.1 },
  ];
}
