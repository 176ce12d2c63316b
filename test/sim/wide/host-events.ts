/** What hosts, their agents and their administrators do on an ordinary day. */

import { findById } from "../../../lib/base/xml/index.ts";
import { attr, element, withAppended, withAttr } from "../../../lib/base/xml/node.ts";
import { makePatchset } from "../../../lib/base/xml/patch.ts";
import { raiseVersion, withSection } from "../../../lib/pacemaker/cib/document.ts";
import type { SimNode } from "../../../lib/simulator/sim-node.ts";
import { encodeVotequorumRequest } from "../../../lib/wire/ipc/services-votequorum.ts";
import { auditRecovery } from "../audits/recovery.ts";
import { Violation } from "../audits/violation.ts";
import type { Cluster } from "./cluster.ts";
import type { Episode } from "./episodes.ts";
import { NEEDS_GATEWAY } from "./features.ts";
import { drawVictim } from "./lasting.ts";
import { hangDisk } from "./storm.ts";

/** Longer than the cluster waits for a manager, and for the proof that a node was off. */
const PATIENCE_MS = 70_000;

const holderOf = ({ world }: Cluster, resource: string): SimNode | undefined =>
  world.nodes.find(({ id }) => world.agents.isRunning(id, resource));

const othersThan = ({ world }: Cluster, sim: SimNode) => world.nodes.filter((one) => one !== sim);

/** The host is back on the ring before the fence device answers. Its manager comes later, or never. */
function quickBoot(cluster: Cluster): void {
  const { world, prng } = cluster;
  cluster.awaitDevice();
  const sim = drawVictim(cluster);
  const isEnabled = prng.chance(0.6);
  cluster.report(`${sim.name} loses power; its manager ${isEnabled ? "is late" : "is disabled"}`);
  world.power.mode = "answers late";
  world.power.bootMs = [500, 3000];
  cluster.managerDelayMs = isEnabled ? [5000, 90_000] : undefined;
  sim.hasForeignManager = !isEnabled;
  if (!isEnabled) cluster.wrecked.add(sim);
  const since = world.power.calls.length;
  world.crash(sim);
  cluster.pass(2 * PATIENCE_MS);
  const resets = world.power.calls
    .slice(since)
    .filter(
      ({ device, action, target }) => device === "power" && action !== "on" && target === sim.name,
    );
  if (resets.length > 1) throw new Violation(`${sim.name} is fenced ${resets.length} times`);
  auditRecovery(cluster, [sim], new Map());
}

/** An upgrade in maintenance mode: corosync and the services go on, and one manager stays away. */
function partlyRestarted(cluster: Cluster): void {
  const { world, prng, workload } = cluster;
  const left = drawVictim(cluster);
  const others = othersThan(cluster, left);
  workload.option(left, "maintenance-mode", "true");
  cluster.pass(1000);
  cluster.untouchable = "the cluster is in maintenance mode";
  const stopped = prng.chance(0.7) ? world.nodes : [left];
  for (const sim of prng.chance(0.5) ? stopped : stopped.toReversed()) {
    cluster.report(`the manager of ${sim.name} is stopped`);
    sim.hasForeignManager = true;
    world.toManager(sim, { kind: "terminate" });
    cluster.until("a clean stop", () => sim.node.manager && `${sim.name} has a manager`);
  }
  cluster.pass(prng.between(0, 5000));
  for (const sim of others) cluster.startManager(sim);
  cluster.pass(prng.between(5000, 30_000));
  cluster.untouchable = undefined;
  cluster.report(`maintenance ends without ${left.name}`);
  cluster.isEverythingKnown = true;
  workload.option(prng.pick(others), "maintenance-mode", "false");
  cluster.pass(PATIENCE_MS);
  cluster.isEverythingKnown = false;
  cluster.startManager(left);
  cluster.awaitMembers();
  workload.option(left, "maintenance-mode", "false");
  cluster.heal();
  // Simulated hosts have no init system, and corosync restarts only a manager that it has started.
  cluster.shutDown(stopped);
  cluster.heal();
}

function managerRestart(cluster: Cluster): void {
  const { world, prng } = cluster;
  const sim = holderOf(cluster, NEEDS_GATEWAY) ?? prng.pick(world.nodes);
  cluster.harmless(`only the manager of ${sim.name} has been restarted`, () => {
    world.killManager(sim);
    cluster.pass(25_000);
  });
  cluster.heal();
}

function sickStandby(cluster: Cluster): void {
  const { prng, agentTools } = cluster;
  const healthy = drawVictim(cluster);
  const sick = prng.pick(othersThan(cluster, healthy));
  const isFull = prng.chance(0.4);
  cluster.harmless(`only the disk of ${sick.name} ${isFull ? "is full" : "hangs"}`, () => {
    if (isFull) sick.disk.fullness = 1;
    else hangDisk(cluster, sick);
    agentTools.writers.add(healthy);
    cluster.pass(45_000);
  });
  cluster.heal();
}

/** The result of a notification does not count, so the promoted instance can still be replaced. */
function failingNotifications(cluster: Cluster): void {
  const { world, prng, workload, agentFaults } = cluster;
  const { agents } = world;
  const leaving = world.nodes.find(({ id }) => agents.promotedOn("p1").includes(id));
  const sim = leaving ?? prng.pick(world.nodes);
  const hangs = prng.chance(0.4);
  const sick = hangs || prng.chance(0.5) ? [prng.pick(world.nodes)] : world.nodes;
  cluster.report(`notify ${hangs ? "hangs" : "fails"} on ${sick.map(({ name }) => name)}`);
  agentFaults.breakAction("notify", sick, hangs);
  workload.standby(sim, sim, true);
  const complaint = () => {
    const left = ["c1", "p1"].find((resource) => agents.isRunning(sim.id, resource));
    if (left !== undefined) return `${left} is still on ${sim.name}`;
    return agents.promotedOn("p1").length === 1 ? undefined : "p1 is not promoted";
  };
  cluster.until("a standby despite failing notifications", complaint);
  cluster.heal();
}

/** `corosync-quorumtool -e 1` */
function expectOneVote({ world }: Cluster, sim: SimNode): void {
  const client = sim.node.toolClient();
  const message = encodeVotequorumRequest({ op: "set-expected", votes: 1 });
  const service = "votequorum";
  world.toCorosync(sim, { kind: "client-connected", service, client, uid: 0, gid: 0, pid: 1 });
  world.toCorosync(sim, { kind: "client-request", client, message });
  world.toCorosync(sim, { kind: "client-gone", client });
}

/** A node that has missed a change carries on alone, as docs/recovery.md describes, and changes nothing. */
function staleNode(cluster: Cluster): void {
  const { world, prng, workload } = cluster;
  const stale = prng.pick(world.nodes);
  const others = othersThan(cluster, stale);
  cluster.bootsAfterFencing(false);
  world.crash(stale);
  cluster.pass(PATIENCE_MS / 2);
  // No mark: whoever forces quorum gives up the promise that a side with quorum has every change.
  const name = `missed-at-${Math.round(world.now)}`;
  workload.option(others[0]!, name, "1");
  cluster.pass(2000);
  for (const sim of others) world.crash(sim);
  for (let boots = prng.between(1, 3); boots > 0; boots--) {
    cluster.report(`${stale.name} starts alone`);
    world.crash(stale);
    world.start(stale);
    cluster.pass(1000);
    expectOneVote(cluster, stale);
    cluster.pass(prng.between(5000, 30_000));
  }
  cluster.heal();
  if (findById(cluster.cibOf(stale), `sim-${name}`) !== undefined) return;
  throw new Violation(`the older copy of ${stale.name} has won, although nobody has changed it`);
}

/** A client reads the CIB without quorum or under another controller, and writes it back later. */
function oldCommit(cluster: Cluster): void {
  const { world, prng, workload } = cluster;
  const controller = world.nodes.find((sim) => world.view(sim)!.membership.isController)!;
  const sim = prng.pick(othersThan(cluster, controller));
  const isAlone = prng.chance(0.5);
  if (isAlone) {
    cluster.shutDown(world.nodes);
    world.start(sim);
    cluster.pass(3000);
  }
  const read = world.view(sim)?.doc.root;
  if (!isAlone) cluster.shutDown([controller]);
  cluster.awaitMembers();
  if (read !== undefined) {
    const set = element("cluster_property_set", { id: `edited-at-${Math.round(world.now)}` });
    const edited = raiseVersion(
      withSection(read, "crm_config", (section) => withAppended(section!, set)),
      true,
    );
    const how = prng.pick(["cib_apply_diff", "cib_apply_diff", "cib_replace", "cib_modify"]);
    cluster.report(`${how} from a copy that was read ${isAlone ? "alone" : "earlier"}`);
    const state = { "have-quorum": attr(read, "have-quorum"), "dc-uuid": attr(read, "dc-uuid") };
    const adminEpoch = String(Number(attr(read, "admin_epoch")) + 1);
    const data = {
      cib_apply_diff: makePatchset(read, edited, { versions: "configuration" })!,
      cib_replace: withAttr(edited, "admin_epoch", adminEpoch),
      cib_modify: element("cib", state),
    }[how]!;
    workload.request(sim, how, "", data, "");
  }
  cluster.heal();
}

export const hostEvents: readonly Episode[] = [
  {
    name: "a host boots before the fence device answers",
    weight: 5,
    applies: ({ features: { fencing, properties } }) =>
      /power|sbd/.test(fencing) && !properties.has("stonith-action"),
    play: quickBoot,
  },
  { name: "not all managers return from maintenance", weight: 3, play: partlyRestarted },
  {
    name: "a manager restarts under a dampened attribute",
    weight: 8,
    // The connection to a remote host ends with its manager, which is a failure.
    applies: ({ features, world }) => features.hasGateway && world.remotes.hosts.length === 0,
    play: managerRestart,
  },
  { name: "agents write while another disk is sick", weight: 1, play: sickStandby },
  {
    name: "agents write while the only other disk is sick",
    weight: 5,
    applies: ({ world }) => world.nodes.length === 2,
    play: sickStandby,
  },
  {
    name: "notifications fail",
    weight: 10,
    applies: ({ features }) => features.notifies,
    play: failingNotifications,
  },
  {
    name: "a stale node carries on alone",
    weight: 3,
    applies: ({ features, world }) =>
      features.world.form === "nodelist" && world.device === undefined,
    play: staleNode,
  },
  { name: "a client commits an old copy", weight: 2, play: oldCommit },
];
