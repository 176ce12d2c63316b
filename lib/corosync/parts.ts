/** Makes those parts of the process that follow from its options. corosync.ts connects them. */
import { services } from "../wire/service.ts";
import type { ActiveConfiguration } from "./active-configuration.ts";
import type { CorosyncOptions } from "./api.ts";
import { Cfg } from "./cfg.ts";
import type { ProcessClients } from "./clients.ts";
import type { CmapService } from "./cmap/service.ts";
import { SHUTDOWN_WAITS_KEY } from "./conf/keys.ts";
import type { Outbox } from "./outbox.ts";
import type { Votequorum } from "./quorum/votequorum.ts";
import type { RingWatch } from "./ring-watch.ts";
import { ringIdPath, timersOf } from "./settings.ts";
import { ProcessStatistics } from "./statistics.ts";
import { Supervisor, supervisedEnvironment } from "./supervisor.ts";
import { SyncCore } from "./sync.ts";
import { TotemRing } from "./totem/ring.ts";

/** Bytes of an MTU that the ring's two headers take. */
const FRAME_OVERHEAD = 90;

export function ringOf(options: CorosyncOptions, votes: () => Votequorum): TotemRing {
  const { config, nodeId, storedRingSeq } = options;
  return new TotemRing({
    nodeId,
    timers: timersOf(config),
    ringIdPath: ringIdPath(config, nodeId),
    storedRingSeq,
    logForm: config.form,
    hasQuorum: (ids) => votes().wouldHaveQuorum(ids),
    keepsQuorum: (ids) => votes().wouldKeepQuorum(ids),
    addressOf: options.addressOf,
    ...(options.decode && { decode: options.decode }),
  });
}

/** @param isDeviceAwaited whether the quorum device has yet to decide about a new ring */
export function syncOf(isDeviceAwaited: () => boolean): SyncCore {
  const synchronising = Object.values(services).filter(({ synchronises }) => synchronises);
  return new SyncCore(
    synchronising.map(({ id }) => id),
    (id) => id === services.votequorum.id && isDeviceAwaited(),
  );
}

export function cfgOf(configuration: ActiveConfiguration, ring: TotemRing): Cfg {
  const { options } = configuration;
  const { config, nodeId } = options;
  return new Cfg({
    nodeId,
    address: options.address,
    mtu: timersOf(config).netMtu - FRAME_OVERHEAD,
    members: () => ring.members,
    listed: () => configuration.options.config.nodes.flatMap((node) => node.nodeId ?? []),
    addressOf: options.addressOf,
    linksOf: (id) => options.linksOf?.(id),
  });
}

export function supervisorOf(options: CorosyncOptions, cmap: CmapService): Supervisor {
  return new Supervisor(supervisedEnvironment(options), {
    needsStop: () => options.managerNeedsStop?.() === true,
    waitsFor: () => cmap.map.get(SHUTDOWN_WAITS_KEY)?.value.toString(),
  });
}

export function statisticsOf(
  options: CorosyncOptions,
  ring: TotemRing,
  clients: ProcessClients,
  outbox: Outbox,
  ringWatch: RingWatch,
): ProcessStatistics {
  return new ProcessStatistics({
    clients,
    ring: () => ring.statistics,
    badLinks: (now) => ring.badLinks(now),
    queueRoom: () => ring.queueRoom(1024),
    waiting: () => outbox.size,
    withoutRing: () => ringWatch.isWithoutRing,
    transport: () => options.transportStatistics?.() ?? new Map(),
  });
}
