/** One cluster with fencing: what its nodes cost while it is idle, and how long it needs after a power cut and a boot. */
import { messageOf } from "../../../lib/base/error.ts";
import type { Stack } from "../../compare/systems.ts";
import { OUTSIDE, until } from "../../e2e/hosts.ts";
import { idleUsage } from "../daemons.ts";
import { type Instance, MarkerCluster, markerXml } from "../outage/markers.ts";
import { controllerOf, type Timers, writeTimers } from "../power-cut.ts";
import { median } from "../table.ts";

export interface Setup {
  readonly stack: Stack;
  readonly timers: Timers;
}

export interface Effort {
  readonly cuts: number;
  readonly idleSeconds: number;
  /** The deadline of each wait. */
  readonly limitSeconds: number;
}

export interface Outcome {
  /** The processor time of a node's daemons, in % of a core. */
  idle?: number;
  failover?: number;
  rejoin?: number;
  /** Stands for the figures that are missing. */
  failure?: string;
}

const RESOURCES_PER_HOST = 2;
const MONITOR_S = 10;
/** The resource that runs on every host. */
const CLONED = "each";
/** The daemons first collect the garbage of the start. */
const CALM_MS = 5000;
/** Each look starts a tool, which takes processor time from the nodes. */
const LOOK_MS = 2000;

/** As systemd does it. Debian's init script of Pacemaker sleeps, and so does a Pacemaker that finds no corosync yet. */
const START: Readonly<Record<Stack, string>> = {
  quorate: "corosync",
  original:
    "corosync && until corosync-cmapctl -g totem.version; do sleep 0.02; done && setsid -f pacemakerd",
};

/** Many daemons in the real-time class on a few cores can starve the whole machine. Neither manager uses that class. */
async function forgoRealtime({ lab }: MarkerCluster): Promise<void> {
  const line = "printf 'system {\\n    sched_rr: no\\n}\\n' >> /etc/corosync/corosync.conf";
  await Promise.all(lab.hosts.map((host) => lab.must(host, line)));
}

async function startDaemons({ lab, limitMs }: MarkerCluster, host: string): Promise<void> {
  await lab.must(host, `{ ${START[lab.spec.stack]}; } &> /var/log/boot.log`, limitMs);
}

async function form(cluster: MarkerCluster): Promise<void> {
  const { lab, limitMs } = cluster;
  await Promise.all(lab.hosts.map((host) => startDaemons(cluster, host)));
  const isWhole = async (): Promise<boolean> => {
    const { stdout } = await lab.sh(lab.hosts[0]!, "crm_mon --output-as=xml");
    return stdout.match(/ online="true"/g)?.length === lab.hosts.length;
  };
  await until("all hosts are online", limitMs, isWhole, undefined, LOOK_MS);
  await cluster.ignoreLoad();
  // The time that the lab needs to boot a host is not part of a failover.
  await cluster.run("crm_attribute --name stonith-action --update off");
  await cluster.run("crm_attribute --type rsc_defaults --name resource-stickiness --update 100");
  const count = RESOURCES_PER_HOST * lab.hosts.length;
  const resources = [
    '<primitive id="power" class="stonith" type="fence_lab"/>',
    `<clone id="everywhere">${markerXml(CLONED, MONITOR_S)}</clone>`,
    ...Array.from({ length: count }, (_, at) => markerXml(`r${at}`, MONITOR_S)),
  ];
  await cluster.startAll(resources, count + lab.hosts.length);
  await cluster.settle();
}

/** Returns a host with resources to lose. It is never the controller, which the stacks choose differently. */
async function chooseVictim(cluster: MarkerCluster): Promise<string> {
  const controller = await controllerOf(cluster.lab);
  const holders = cluster.running().flatMap(({ id, host }) => (id === CLONED ? [] : [host]));
  return cluster.lab.hosts.findLast((host) => host !== controller && holders.includes(host))!;
}

function failOver(cluster: MarkerCluster, victim: string): Promise<number> {
  const count = cluster.running().length - 1;
  const isDone = (running: readonly Instance[]): boolean => running.length === count;
  return cluster.timed(`the resources of ${victim} run`, () => cluster.cutPower(victim), isDone);
}

async function rejoin(cluster: MarkerCluster, victim: string): Promise<number> {
  await cluster.lab.power("on", victim);
  return await cluster.timed(
    `${victim} runs its instance of the clone`,
    () => startDaemons(cluster, victim),
    (running) => running.some(({ id, host }) => id === CLONED && host === victim),
  );
}

/** Returns the hosts that nodes have asked the power switch to turn off, once for each request. */
function fenced({ lab }: MarkerCluster): readonly string[] {
  const requests = lab.verb("log").matchAll(/^\S+ (\S+) (?:off|reboot) (\S+) \S+ asked$/gm);
  return [...requests].flatMap(([, from, host]) => (from === OUTSIDE ? [] : [host!]));
}

/** Notes each figure in `outcome` as soon as it is known, and before each step what its failure would mean. */
async function play(cluster: MarkerCluster, effort: Effort, outcome: Outcome): Promise<void> {
  outcome.failure = "did not start";
  await form(cluster);
  await Bun.sleep(CALM_MS);
  outcome.idle = 100 * (await idleUsage(cluster.lab, effort.idleSeconds)).cpuSeconds;
  const [failovers, rejoins]: [number[], number[]] = [[], []];
  for (let cut = 0; cut < effort.cuts; cut++) {
    const before = cut === 0 ? 0 : fenced(cluster).length;
    const checkFencing = (victim: string): void => {
      const hosts = [...new Set(fenced(cluster).slice(before))].join(" ");
      if (hosts === victim) return;
      outcome.failure = "fenced wrongly";
      throw new Error(`${victim} has lost its power, but the fenced hosts are: ${hosts || "none"}`);
    };
    outcome.failure = "did not fail over";
    await cluster.settle();
    const victim = await chooseVictim(cluster);
    failovers.push(await failOver(cluster, victim));
    await cluster.settle();
    checkFencing(victim);
    if (failovers.length === effort.cuts) outcome.failover = median(failovers);
    outcome.failure = "did not rejoin";
    rejoins.push(await rejoin(cluster, victim));
    checkFencing(victim);
  }
  outcome.rejoin = median(rejoins);
  delete outcome.failure;
}

/** A cluster that fails must not cost the figures of the others, so this only prints the reason. */
export function trial(setup: Setup, hosts: number, effort: Effort): Promise<Outcome> {
  return MarkerCluster.onHosts(setup.stack, hosts, async (cluster) => {
    const outcome: Outcome = {};
    cluster.limitMs = 1000 * effort.limitSeconds;
    await writeTimers(cluster.lab, setup.timers);
    await forgoRealtime(cluster);
    await play(cluster, effort, outcome).catch((error) => console.error(messageOf(error)));
    return outcome;
  });
}
