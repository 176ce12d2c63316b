/**
 * Disturbances that pass between two regular monitors. Without early monitors they would cost
 * nothing, so they may cost no node and make no second copy. Each adds its service to the cluster.
 */
import type { SimNode } from "../../../lib/simulator/sim-node.ts";
import { Violation } from "../audits/violation.ts";
import type { Cluster } from "./cluster.ts";
import type { Episode } from "./episodes.ts";
import { ADDRESS, IP, UNIT } from "./watchers.ts";

const MONITOR_MS = 30_000;
const MONITOR = `op monitor interval=${MONITOR_MS / 1000}s`;
/** For a plan, a stop and a start. */
const REACTION_MS = 3000;

/** Adds a service that prefers one node. Returns that node, just after the first monitor there. */
function add(cluster: Cluster, id: string, definition: string): SimNode {
  const { world, prng } = cluster;
  const sim = prng.pick(world.nodes);
  const lines = [
    `primitive ${id} ${definition} ${MONITOR}`,
    `location home-${id} ${id} 50: ${sim.name}`,
    ...world.remotes.hosts.map(({ name }) => `location near-${id} ${id} -inf: ${name}`),
  ];
  cluster.configure(sim, lines.join("\n"));
  runsOn(cluster, "a new service starts", id, sim, MONITOR_MS);
  cluster.pass(1000);
  return sim;
}

function runsOn(cluster: Cluster, what: string, id: string, sim: SimNode, limitMs: number): void {
  const where = () => cluster.world.agents.nodesOf(id).join(" ");
  const complaint = () => (where() === `${sim.id}` ? undefined : `${id} runs on [${where()}]`);
  cluster.until(`${what} on ${sim.name}`, complaint, 0, limitMs);
}

/** A package stops its unit, has no program for a moment, and starts the unit again. */
function packageHook(cluster: Cluster): void {
  const { world, prng, watchers } = cluster;
  const sim = add(cluster, UNIT, "systemd:app");
  cluster.pass(prng.between(0, 10_000));
  cluster.report(`a package stops ${UNIT} on ${sim.name}`);
  watchers.runJob(sim, "stop");
  world.agents.broken.add(`${sim.id} ${UNIT} start`);
  cluster.pass(prng.between(200, 10_000));
  world.agents.broken.clear();
  cluster.report("the package starts it");
  cluster.isEverythingKnown = true;
  watchers.runJob(sim, "start");
  cluster.harmless("a package has only restarted a unit", () => cluster.pass(MONITOR_MS + 3000));
  cluster.isEverythingKnown = false;
  cluster.report(`${UNIT} is killed`);
  watchers.killUnit(sim);
  runsOn(cluster, "a killed process is recovered at once", UNIT, sim, REACTION_MS);
  cluster.heal();
}

function networkRestart(cluster: Cluster): void {
  const { prng, watchers } = cluster;
  const sim = add(cluster, ADDRESS, `ocf:heartbeat:IPaddr2 params ip=${IP}`);
  cluster.pass(prng.between(0, 10_000));
  const forMs = prng.between(200, 8000);
  cluster.report(`the network of ${sim.name} is restarted, for ${forMs} ms`);
  watchers.restartNetwork(sim, forMs, prng.chance(0.5));
  cluster.pass(forMs);
  runsOn(cluster, "the address returns", ADDRESS, sim, MONITOR_MS + REACTION_MS);
  cluster.heal();
}

/** A date rule makes a unit unmanaged for a while. Its monitors must be told, or systemd leaves the restarts to nobody. */
function maintenanceWindow(cluster: Cluster): void {
  const { world } = cluster;
  const controller = world.nodes.find((sim) => world.view(sim)!.membership.isController)!;
  const from = world.now + 1.5 * MONITOR_MS;
  const dateOf = (now: number) =>
    `${new Date(controller.epochMs(now)).toISOString().slice(0, 19)}Z`;
  const rule = `rule date in start=${dateOf(from)} end=${dateOf(from + MONITOR_MS)}`;
  const sim = add(cluster, UNIT, `systemd:app meta ${rule} is-managed=false`);
  const { agents } = world;
  const told: boolean[] = [];
  agents.durationOf = ({ resource, action, isUnmanaged }, nodeId) => {
    const isMonitor = resource === UNIT && action === "monitor" && nodeId === sim.id;
    if (isMonitor) told.push(isUnmanaged === true);
    return undefined;
  };
  cluster.harmless("only a date has come", () => cluster.pass(3.3 * MONITOR_MS));
  if (told.join() !== "false,true,false") {
    throw new Violation(`before, in and after its window, ${UNIT} counts as unmanaged: ${told}`);
  }
  cluster.heal();
}

const lacks = (id: string) => (cluster: Cluster) => !cluster.world.agents.running.has(id);

export const disturbances: readonly Episode[] = [
  { name: "a package restarts a unit", weight: 2, applies: lacks(UNIT), play: packageHook },
  { name: "the network is restarted", weight: 2, applies: lacks(ADDRESS), play: networkRestart },
  { name: "a maintenance window", weight: 1, applies: lacks(UNIT), play: maintenanceWindow },
];
