/** Clusters that keep the processor busy: many resources, ten times as many, and many failovers. Only one of them runs at a time. */
import type { Stack } from "../../compare/systems.ts";
import { daemonUsage, type Usage } from "../daemons.ts";
import { type Measure, mean } from "../table.ts";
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

/** Returns the share of a core that a node's daemons use while nothing happens, in percent. */
async function steadyLoad(cluster: MarkerCluster): Promise<number> {
  const used = () => mean(usages(cluster).map((usage) => usage.cpuSeconds));
  const before = used();
  await Bun.sleep(1000 * STEADY_S);
  return (100 * (used() - before)) / STEADY_S;
}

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
  const steady = await steadyLoad(cluster);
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
  return { agents, start, steady, standby, stop, blocked, resident, unshared };
}

type Figures = Awaited<ReturnType<typeof loadFigures>>;

export async function load({ stacks, resources }: Options): Promise<readonly Measure[]> {
  const figures: Partial<Record<Stack, Figures>> = {};
  for (const stack of stacks) {
    figures[stack] = await MarkerCluster.use(stack, HOSTS, (one) => loadFigures(one, resources));
  }
  const row = (name: keyof Figures, what: string, unit: Measure["unit"], goal?: number) => ({
    what,
    unit,
    original: figures.original?.[name],
    ours: figures.quorate?.[name],
    ...(goal === undefined ? {} : { goal }),
  });
  return [
    row("start", `${HOSTS} nodes, ${resources} resources: all started`, "s", 0.025),
    row("agents", "as many runs of the agent without a cluster", "s"),
    row("steady", `a node's daemons with monitors every ${MONITOR_S} s, share of a core`, "%"),
    row("standby", "standby of one node", "s", 0.04),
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

const onlyOurs = (what: string, unit: Measure["unit"], ours: number): Measure => ({
  what,
  unit,
  original: undefined,
  ours,
});

export async function size({ resources }: Options): Promise<readonly Measure[]> {
  const start = async (count: number) => {
    const all = Array.from({ length: count }, (_, at) => markerXml(`r${at}`, undefined));
    const seconds = await MarkerCluster.use("quorate", HOSTS, (cluster) => cluster.startAll(all));
    return onlyOurs(
      `${HOSTS} nodes, ${count} resources without monitors: all started`,
      "s",
      seconds,
    );
  };
  const [few, many] = [await start(resources), await start(GROWTH * resources)];
  return [few, many, { ...onlyOurs("growth", "times", many.ours! / few.ours!), limit: 12 }];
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
