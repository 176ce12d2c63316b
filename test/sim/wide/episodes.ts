/** What can happen to a cluster that is at rest. Each episode audits what it promises; the caller heals the cluster afterwards. */
import { element, withAttr } from "../../../lib/base/xml/node.ts";
import { CIB_ACCEPT } from "../../../lib/pacemaker/cib/request.ts";
import type { SimNode } from "../../../lib/simulator/sim-node.ts";
import { auditRecovery } from "../audits/recovery.ts";
import { Violation } from "../audits/violation.ts";
import type { Cluster } from "./cluster.ts";
import { editByHand, foreignDisk, restore, type Snapshot } from "./disks.ts";
import { disturbances } from "./disturbances.ts";
import { hostEvents } from "./host-events.ts";
import { drawVictim, lastingFault, lastingRemoteFault } from "./lasting.ts";
import { cutOff, replaceNodes, storm } from "./storm.ts";

/** What was saved after the cluster had been set up. */
export type Backups = ReadonlyMap<SimNode, Snapshot>;

export interface Episode {
  readonly name: string;
  /** How often it is drawn, relative to the others. */
  readonly weight: number;
  readonly applies?: (cluster: Cluster) => boolean;
  readonly play: (cluster: Cluster, backups: Backups) => void;
}

/** Takes a node down, in good order or not, and starts it again after a change. */
function whileDown(cluster: Cluster, change: (sim: SimNode) => void): SimNode {
  const { world, prng } = cluster;
  const sim = prng.pick(world.nodes);
  cluster.report(`${sim.name} goes down`);
  if (prng.chance(0.5)) cluster.shutDown([sim]);
  world.crash(sim);
  change(sim);
  cluster.pass(prng.between(0, 10_000));
  world.start(sim);
  return sim;
}

/** No storm follows: if the others failed before the node has met them, nobody would have the configuration. */
function otherDisk(name: string, disk: (cluster: Cluster, backup: Snapshot) => Snapshot): Episode {
  return {
    name,
    weight: 1,
    play: (cluster, backups) => {
      whileDown(cluster, (sim) => restore(sim, disk(cluster, backups.get(sim)!)));
      cluster.heal();
    },
  };
}

/** The node stays out until `quorate accept`. If it has been fenced meanwhile, it gets a new disk instead. */
function foreignNode(cluster: Cluster): void {
  const sim = whileDown(cluster, (one) => restore(one, foreignDisk(cluster, true)));
  cluster.pass(5000);
  cluster.beforeHealing = () => {
    const accept = element("cib_command", { cib_op: CIB_ACCEPT });
    if (sim.node.manager !== undefined) cluster.workload.send(sim, "cib_rw", accept);
    else restore(sim, []);
  };
  auditRecovery(cluster, [sim], new Map());
}

/** A node is reinstalled without its watchdog or sbd, and then cut off: nothing that runs there may start elsewhere. */
function unguardedNode(cluster: Cluster): void {
  const sim = whileDown(cluster, (one) => cluster.setGuard(one, false));
  cluster.awaitMembers();
  const busy = drawVictim(cluster);
  if (busy !== sim && cluster.prng.chance(0.5)) cluster.workload.standby(busy, busy, true);
  cluster.pass(3000);
  cutOff(cluster, sim.id);
  cluster.pass(45_000);
  cluster.world.crash(sim);
  cluster.setGuard(sim, true);
  cluster.heal();
}

function typingMistake(cluster: Cluster): void {
  const { world, prng } = cluster;
  cluster.shutDown(world.nodes);
  const sim = prng.pick(world.nodes);
  editByHand(sim, (text) =>
    text.replace(' id="r1"', ' idd="r1"').replace(/ epoch="\d+"/, ' epoch="900"'),
  );
  cluster.heal();
}

function rename(cluster: Cluster): void {
  const { world } = cluster;
  const sim = cluster.prng.pick(world.nodes);
  cluster.shutDown([sim]);
  sim.name = `${sim.name}x`;
  cluster.setGuard(sim, true);
  world.startOptions.nodesChanged();
  world.start(sim);
  cluster.heal();
}

function renumber(cluster: Cluster): void {
  const { world, prng } = cluster;
  cluster.shutDown(world.nodes);
  for (const sim of world.nodes) world.crash(sim);
  const [a, b] = [prng.pick(world.nodes), prng.pick(world.nodes)];
  if (a === b) a.id += 20;
  else [a.id, b.id] = [b.id, a.id];
  world.startOptions.nodesChanged();
  cluster.heal();
}

/** `cibadmin --replace` with a copy of the whole CIB, whose status has become wrong since. */
function replaceAll(cluster: Cluster): void {
  const { world, prng, workload } = cluster;
  const sim = prng.pick(world.nodes);
  const saved = cluster.cibOf(sim);
  workload.standby(sim, prng.pick(world.nodes), true);
  cluster.pass(prng.between(0, 3000));
  const adminEpoch = String(Number(saved.attrs.get("admin_epoch")) + 1);
  workload.request(sim, "cib_replace", "", withAttr(saved, "admin_epoch", adminEpoch), "");
  if (prng.chance(0.5)) replaceNodes(cluster, sim);
  cluster.pass(1000);
  if (prng.chance(0.25)) storm(cluster);
  cluster.heal();
}

function sickDisks(cluster: Cluster): void {
  const { world, prng, workload } = cluster;
  cluster.harmless("only disks are slow or full", () => {
    for (const { disk } of world.nodes) {
      if (prng.chance(0.7)) disk.slowMs = prng.pick([3000, 15_000]);
      else disk.fullness = 1;
    }
    workload.mark(prng.pick(world.nodes));
    cluster.pass(25_000);
  });
  cluster.heal();
}

function maintenance(cluster: Cluster): void {
  const { world, prng, workload } = cluster;
  const [first] = world.nodes;
  workload.option(first!, "maintenance-mode", "true");
  cluster.pass(1000);
  cluster.untouchable = "the cluster is in maintenance mode";
  const sim = prng.pick(world.nodes);
  if (prng.chance(0.5)) world.killManager(sim);
  else cluster.shutDown(prng.chance(0.5) ? [sim] : world.nodes);
  cluster.awaitMembers();
  cluster.pass(2000);
  cluster.untouchable = undefined;
  workload.option(first!, "maintenance-mode", "false");
  cluster.heal();
}

/** A node is stopped in good order: its resources move, or with `shutdown-lock` wait for it. */
function cleanStop(cluster: Cluster): void {
  const { world, prng, features } = cluster;
  const sim = prng.pick(world.nodes);
  const own = cluster.resources.filter((resource) => world.agents.isRunning(sim.id, resource));
  cluster.shutDown([sim]);
  if (features.properties.has("shutdown-lock")) {
    cluster.pass(8000);
    const moved = own.find((resource) => world.agents.nodesOf(resource).length > 0);
    if (moved !== undefined) throw new Violation(`${moved} has left ${sim.name} despite its lock`);
    cluster.heal();
  } else auditRecovery(cluster, [sim]);
}

function stopAll(cluster: Cluster): void {
  const { world, prng, features } = cluster;
  cluster.shutDown(prng.chance(0.5) ? world.nodes : world.nodes.toReversed());
  const left = cluster.resources.find((resource) => world.agents.nodesOf(resource).length > 0);
  // With this, the last nodes stop nothing on a remote host.
  const isLeftAlone = features.properties.get("no-quorum-policy") === "suicide";
  if (left !== undefined && !isLeftAlone) {
    throw new Violation(`${left} still runs after all nodes were stopped`);
  }
  cluster.heal();
}

const hasNodelist = ({ features }: Cluster) => features.world.form === "nodelist";
const hasRemote = ({ world }: Cluster) => world.remotes.hosts.length > 0;

export const episodes: readonly Episode[] = [
  {
    name: "a storm",
    weight: 18,
    play: (cluster) => {
      storm(cluster);
      cluster.heal();
    },
  },
  { name: "a fault that lasts", weight: 13, play: lastingFault },
  { name: "a remote host is lost", weight: 4, applies: hasRemote, play: lastingRemoteFault },
  otherDisk("a new disk", () => []),
  otherDisk("a disk from a backup", (_cluster, backup) => backup),
  otherDisk("the disk of an empty cluster", (cluster) => foreignDisk(cluster, false)),
  { name: "the disk of another cluster", weight: 1, play: foreignNode },
  {
    name: "a node is not guarded",
    weight: 2,
    applies: ({ features }) => features.fencing === "watchdog" || features.fencing === "sbd",
    play: unguardedNode,
  },
  { name: "a typing mistake in cib.xml", weight: 1, play: typingMistake },
  { name: "a node is renamed", weight: 1, applies: hasNodelist, play: rename },
  {
    name: "node ids change",
    weight: 1,
    // The simulated quorum device knows its nodes by their ids.
    applies: (cluster) => hasNodelist(cluster) && cluster.world.device === undefined,
    play: renumber,
  },
  { name: "the CIB is replaced", weight: 1, play: replaceAll },
  { name: "disks are slow or full", weight: 1, play: sickDisks },
  { name: "restarts in maintenance mode", weight: 1, play: maintenance },
  { name: "a node is stopped", weight: 2, play: cleanStop },
  { name: "all nodes are stopped", weight: 1, play: stopAll },
  ...hostEvents,
  ...disturbances,
];
