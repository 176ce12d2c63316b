/** What can happen to a small cluster. A name ends in the ids of its hosts: `off7`, `cut7and8`. */

import { child, type XmlElement } from "../../../lib/base/xml/node.ts";
import { locationsOfResource, withWholeServices } from "../../../lib/control/verbs/named.ts";
import { survivedPauseMs } from "../../../lib/corosync/failover.ts";
import { withMeta } from "../../../lib/crm/edit.ts";
import { findObject } from "../../../lib/crm/objects.ts";
import { deleteObjects, renameObject } from "../../../lib/crm/references.ts";
import { mentions } from "../../../lib/pacemaker/cib/meta.ts";
import type { ResourceState } from "../../../lib/pacemaker/status/state.ts";
import { leavesOf } from "../../../lib/pacemaker/status/tree.ts";
import { nodesOf } from "../../../lib/simulator/configuration.ts";
import { DEVICE_HOST } from "../../../lib/simulator/quorum-device.ts";
import type { SimNode } from "../../../lib/simulator/sim-node.ts";
import { type Cluster, MIGRATING, type Thing } from "./clusters.ts";
import { failureEvents } from "./failures.ts";
import { areLinked, controllersOf, isWhole, works } from "./hosts.ts";
import type { Trial } from "./trial.ts";

export interface SmallEvent {
  readonly name: string;
  readonly kind: string;
  /** The ids of the hosts that it hits. */
  readonly hosts: readonly number[];
  /** It takes effect with a later action, so the search need not place it after each step. */
  readonly isDeferred?: boolean;
  readonly isPossible: (trial: Trial) => boolean;
  readonly happen: (trial: Trial) => void;
}

interface OnHost {
  readonly isPossible: (sim: SimNode) => boolean;
  readonly happen: (trial: Trial, sim: SimNode) => void;
}

/** Less than the time after which a manager that hangs is killed, and more than a migration takes. */
const HANG_MS = 30_000;
/** How long systemd needs to start a manager that stops what a dead one has left. */
const LEFTOVERS_MS = 300;

function pause(trial: Trial, sim: SimNode, ms: number): void {
  trial.world.freezeCorosync(sim, ms);
  trial.world.stall(sim, ms);
  trial.expect(ms);
}

const hasCorosync = (sim: SimNode) => sim.node.corosync !== undefined && !sim.node.isCorosyncHeld;

const ON_HOSTS: Readonly<Record<string, OnHost>> = {
  off: {
    isPossible: (sim) => sim.bootedAt !== undefined,
    happen: ({ world }, sim) => world.crash(sim),
  },
  /** Also starts the cluster on a host that has power. */
  boot: { isPossible: (sim) => !sim.isUp, happen: ({ world }, sim) => world.start(sim) },
  stop: { isPossible: hasCorosync, happen: ({ world }, sim) => world.terminate(sim) },
  /** It is started again at once. */
  manager: { isPossible: works, happen: ({ world }, sim) => world.killManager(sim) },
  corosync: {
    isPossible: hasCorosync,
    happen: ({ world }, sim) => {
      world.killCorosync(sim);
      world.after(LEFTOVERS_MS, () => world.stopLeftovers(sim));
    },
  },
  /** As long as the manual says that a member survives. */
  pause: {
    isPossible: works,
    happen: (trial, sim) => pause(trial, sim, survivedPauseMs(trial.world.startOptions.config)),
  },
  /** Until the others have taken over. */
  longpause: {
    isPossible: works,
    happen: (trial, sim) => pause(trial, sim, 2 * trial.givingUpMs),
  },
};

/** Only the manager stands still. */
const HANG: OnHost = {
  isPossible: works,
  happen: (trial, sim) => {
    trial.world.stall(sim, HANG_MS);
    trial.expect(HANG_MS);
  },
};

function onHost(kind: string, id: number, { isPossible, happen }: OnHost): SmallEvent {
  const hostOf = ({ stage }: Trial) => stage.node(`server${id}`);
  return {
    name: `${kind}${id}`,
    kind,
    hosts: [id],
    isPossible: (trial) => isPossible(hostOf(trial)),
    happen: (trial) => {
      happen(trial, hostOf(trial));
      trial.expect();
    },
  };
}

/** @param links each as the sender and the receiver */
function cut(name: string, hosts: readonly number[], links: readonly number[][]): SmallEvent {
  return {
    name: `cut${name}`,
    kind: "cut",
    hosts,
    isPossible: ({ world }) => links.some(([from, to]) => areLinked(world, from, to)),
    happen: (trial) => {
      for (const [from, to] of links) trial.world.network.cutOneWay(from, to);
      // The ring still delivers for a moment, but not to all.
      trial.step();
      trial.expect();
    },
  };
}

function cuts(ids: readonly number[], hasDevice: boolean): readonly SmallEvent[] {
  const voters = [...ids, ...(hasDevice ? [DEVICE_HOST] : [])];
  const both = (a: number, b: number) => [
    [a, b],
    [b, a],
  ];
  const around = (id: number) => voters.flatMap((other) => (other === id ? [] : both(id, other)));
  const pairs = ids.flatMap((a) => ids.flatMap((b) => (a < b ? [[a, b]] : [])));
  const oneWay = pairs
    .filter((pair) => pair.includes(7))
    .flatMap(([a, b]) => both(a, b))
    .map(([a, b]) => cut(`${a}to${b}`, [a, b], [[a, b]]));
  if (voters.length === 2) return [cut("7", ids, around(7)), ...oneWay];
  return [
    ...voters.map((id) => cut(id === DEVICE_HOST ? "device" : `${id}`, [id], around(id))),
    ...pairs.map(([a, b]) => cut(`${a}and${b}`, [a, b], both(a, b))),
    ...oneWay,
  ];
}

/** Mends the network. */
export const REPAIR: SmallEvent = {
  name: "repair",
  kind: "repair",
  hosts: [],
  isPossible: ({ world }) => !world.network.isSound,
  happen: (trial) => {
    trial.world.network.heal();
    trial.expect();
  },
};

// --- commands ---

function command(
  kind: string,
  happen: (trial: Trial, desk: SimNode) => void,
  isPossible: (trial: Trial, desk: SimNode) => boolean = () => true,
  host?: number,
): SmallEvent {
  return {
    name: `${kind}${host ?? ""}`,
    kind,
    hosts: host === undefined ? [] : [host],
    isPossible: (trial) => trial.desk !== undefined && isPossible(trial, trial.desk),
    happen: (trial) => happen(trial, trial.desk),
  };
}

function edit({ stage, world }: Trial, desk: SimNode, change: (root: XmlElement) => XmlElement) {
  const configuration = child(change(world.view(desk).doc.root), "configuration");
  stage.workload.request(desk, "cib_replace", "configuration", configuration, "");
}

function switchMeta(
  trial: Trial,
  desk: SimNode,
  ids: readonly string[],
  name: string,
  value: string,
) {
  const now = trial.world.view(desk).context.epoch();
  edit(trial, desk, (root) =>
    withMeta(root, withWholeServices(root, now, ids, name), name, () => value),
  );
}

const isInMaintenance = ({ world }: Trial, desk: SimNode) =>
  world.view(desk).context.options.maintenanceMode;

const MAINTENANCE = command(
  "maintenance",
  ({ stage }, desk) => stage.workload.option(desk, "maintenance-mode", "true"),
  (trial, desk) => !isInMaintenance(trial, desk),
);

const isHomeInMaintenance = ({ world }: Trial, desk: SimNode) =>
  world.view(desk).context.settings.isInMaintenance("server7");

const HOME_IN_MAINTENANCE = command(
  "maintenance",
  ({ stage }, desk) => stage.workload.switchNode(desk, stage.node("server7"), "maintenance", true),
  (trial, desk) => !isHomeInMaintenance(trial, desk),
  7,
);

/** Returns the resources that are unmanaged by their own attribute. */
function unmanagedIn({ world }: Trial, desk: SimNode): readonly string[] {
  const { resources } = world.view(desk).context.settings;
  const isOwn = ({ config }: ResourceState) => mentions(config.xml, "is-managed");
  return resources.filter((one) => isOwn(one) && !one.managed).map(({ name }) => name);
}

/** `crm resource unmanage`, of the service or of another resource */
const unmanage = (id: string, isService: boolean): SmallEvent => ({
  ...command(
    "unmanage",
    (trial, desk) => switchMeta(trial, desk, [id], "is-managed", "false"),
    (trial, desk) => isConfigured(trial, desk) && !unmanagedIn(trial, desk).includes(id),
  ),
  name: isService ? "unmanage" : `unmanage-${id}`,
});

/** Ends every kind of maintenance. */
export const MANAGE = command(
  "manage",
  (trial, desk) => {
    const { workload } = trial.stage;
    const unmanaged = unmanagedIn(trial, desk);
    if (unmanaged.length > 0) switchMeta(trial, desk, unmanaged, "is-managed", "true");
    if (isHomeInMaintenance(trial, desk))
      workload.switchNode(desk, trial.stage.node("server7"), "maintenance", false);
    if (isInMaintenance(trial, desk)) workload.option(desk, "maintenance-mode", "false");
  },
  (trial, desk) =>
    isInMaintenance(trial, desk) ||
    isHomeInMaintenance(trial, desk) ||
    (trial.has("unmanage") && unmanagedIn(trial, desk).length > 0),
);

/** An administrator waits until the cluster has let go of the service, and makes sure that it is down before starting it elsewhere. */
const BY_HAND: SmallEvent = {
  name: "byhand",
  kind: "byhand",
  hosts: [],
  isPossible: (trial) => {
    const { world, stage, cluster } = trial;
    const home = stage.node("server7");
    const isLeftAtHome = (thing: Thing) =>
      trial.holdersOf(thing).length === 1 &&
      trial.holdersOf(thing).includes(home) &&
      world.nodes.every((viewer) => trial.isLeftAlone(thing, home, viewer));
    const isIdle = () => controllersOf(world).every((sim) => world.view(sim).controller.isIdle);
    return isWhole(world) && cluster.things.every(isLeftAtHome) && isIdle();
  },
  happen: ({ world: { agents, now }, cluster }) => {
    for (const { ids } of cluster.things) {
      const id = ids.find((one) => agents.isRunning(7, one));
      agents.die(now, 7, id);
      agents.startByHand(8, id);
    }
  },
};

const standby = (id: number) =>
  command(
    "standby",
    ({ stage }, desk) => stage.workload.standby(desk, stage.node(`server${id}`), true),
    (trial) => !trial.has("standby", trial.stage.node(`server${id}`)),
    id,
  );

const move = (id: number) =>
  command(
    "move",
    ({ stage, world, cluster }, desk) =>
      stage.configure(
        `location moved ${cluster.service} 500: server${id}`,
        world.view(desk).doc.root,
        desk.name,
      ),
    (trial) => trial.events.findLast(({ kind }) => kind === "move")?.hosts[0] !== id,
    id,
  );

export const REFRESH = command("refresh", (trial, desk) => {
  const { nodes, resources } = trial.statusOn(desk);
  const leaves = resources.flatMap(leavesOf).filter(({ fenceDevice }) => !fenceDevice);
  for (const node of nodes.filter(({ online }) => online)) {
    trial.failures.cleanedUp(node.name);
    for (const id of new Set(leaves.map(({ name }) => name)))
      trial.stage.workload.cleanUp(desk, node, id);
  }
});

const isConfigured = ({ world, cluster }: Trial, desk: SimNode) =>
  findObject(world.view(desk).doc.root, cluster.service) !== undefined;

/** `crm resource stop` */
const DISABLE = command(
  "disable",
  (trial, desk) => switchMeta(trial, desk, [trial.cluster.service], "target-role", "Stopped"),
  (trial, desk) => isConfigured(trial, desk) && !trial.has("disable"),
);

/** It is typed on the host that the service prefers, so that a fault there hits the command too. */
const RESTART: SmallEvent = {
  name: "restart",
  kind: "restart",
  hosts: [],
  isPossible: (trial) => {
    const sim = trial.stage.node("server7");
    return works(sim) && !trial.isTyping && isConfigured(trial, sim);
  },
  happen: (trial) =>
    trial.type(trial.stage.node("server7"), `resource restart ${trial.cluster.service}`),
};

/** crm neither renames nor deletes a resource that the status shows as active. */
function seemsStopped(trial: Trial, desk: SimNode): boolean {
  const { doc, context } = trial.world.view(desk);
  const places = locationsOfResource(doc, context.epoch(), trial.cluster.service);
  return isConfigured(trial, desk) && places.length === 0;
}

function namings({ service, things }: Cluster): readonly SmallEvent[] {
  const newId = things.find(({ ids }) => ids[0] === service)?.ids[1];
  if (newId === undefined) return [];
  const renamed = (root: XmlElement) => renameObject(root, findObject(root, service), newId).root;
  const deleted = (root: XmlElement) => deleteObjects(root, [service]).root;
  return [
    command("rename", (trial, desk) => edit(trial, desk, renamed), seemsStopped),
    command("delete", (trial, desk) => edit(trial, desk, deleted), seemsStopped),
  ];
}

/** Returns all events that a cluster can have at some time. */
export function eventsOf(cluster: Cluster): readonly SmallEvent[] {
  const ids = nodesOf({ nodes: 3, form: "nodelist", ...cluster.world }).map(({ id }) => id);
  return [
    ...Object.entries(ON_HOSTS).flatMap(([kind, how]) => ids.map((id) => onHost(kind, id, how))),
    ...cuts(ids, cluster.world.hasDevice === true),
    REPAIR,
    standby(6),
    standby(7),
    MAINTENANCE,
    HOME_IN_MAINTENANCE,
    unmanage(cluster.service, true),
    ...(cluster.others ?? []).map((id) => unmanage(id, false)),
    ...(cluster.isMovedByHand ? [BY_HAND] : []),
    MANAGE,
    REFRESH,
    DISABLE,
    RESTART,
    ...namings(cluster),
    ...failureEvents(cluster),
    ...(cluster === MIGRATING ? [move(6), move(8), onHost("hang", 7, HANG)] : []),
  ];
}
