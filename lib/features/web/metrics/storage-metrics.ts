/**
 * The metrics of ha_cluster_exporter about the disks of sbd and DRBD. What they say comes as raw output from the supervisor, because only
 * root can read it.
 */
import * as v from "valibot";
import { isRejection } from "../../../base/error.ts";
import { anyObject, parseJson } from "../../../base/json.ts";
import { decodeHeader } from "../../../sbd/disk.ts";
import type { StorageReading, StorageReadings } from "../messages.ts";
import { exporterGauge, type Gathering } from "./exporter-metrics.ts";
import type { Metric, MetricSample } from "./exposition.ts";

/** The header fills one sector, and more may have been read. */
const SECTOR_BYTES = [512, 4096];
/** The timeouts of sbd's devices that the exporter shows. */
const SHOWN_TIMEOUTS = ["watchdog", "msgwait"] as const;

type Fields = Readonly<Record<string, unknown>>;

const bytesOf = ({ output = "" }: StorageReading) => Uint8Array.fromBase64(output);
const isFields = (value: unknown): value is Fields => v.is(anyObject, value);
const listIn = (fields: Fields, name: string) => {
  const list = fields[name];
  return Array.isArray(list) ? list.filter(isFields) : [];
};
const wordIn = (fields: Fields, name: string) => String(fields[name] ?? "");

function sbdMetrics(devices: NonNullable<StorageReadings["sbd"]>): readonly Metric[] {
  const headers = devices.map((reading) => {
    const bytes = bytesOf(reading);
    const header = SECTOR_BYTES.flatMap((size) => {
      const found = decodeHeader(bytes.subarray(0, size));
      return isRejection(found) ? [] : [found];
    })[0];
    return { device: reading.device, header: reading.isDone ? header : undefined };
  });
  return [
    exporterGauge(
      "sbd_devices",
      "Whether a device of sbd can be read; always 1",
      headers.map(({ device, header }) => ({
        labels: { device, status: header === undefined ? "unhealthy" : "healthy" },
        value: 1,
      })),
    ),
    exporterGauge(
      "sbd_timeouts",
      "The timeouts that are written on a device of sbd, in seconds",
      headers.flatMap(({ device, header }) =>
        header === undefined
          ? []
          : SHOWN_TIMEOUTS.map((type) => ({
              labels: { device, type },
              value: header.timeouts[type],
            })),
      ),
    ),
  ];
}

/** Metrics with the number or flag of this name in DRBD's status. */
const deviceMeasures = {
  written: ["written", "KiB written to a volume"],
  read: ["read", "KiB read from a volume"],
  al_writes: ["al-writes", "Updates of the activity log of a volume"],
  bm_writes: ["bm-writes", "Updates of the bitmap of a volume"],
  upper_pending: ["upper-pending", "Requests to a volume that DRBD has not answered yet"],
  lower_pending: ["lower-pending", "Requests of DRBD that the disk has not answered yet"],
  quorum: ["quorum", "Whether a volume has quorum"],
} as const;
const peerMeasures = {
  connections_sync: ["percent-in-sync", "How much of a volume is the same on a peer, in percent"],
  connections_received: ["received", "KiB received from a peer"],
  connections_sent: ["sent", "KiB sent to a peer"],
  connections_pending: ["pending", "Requests to a peer that it has not answered yet"],
  connections_unacked: ["unacked", "Requests of a peer that are not answered yet"],
} as const;

/** A volume, or a volume of a peer, with the labels that name it. */
interface Volume {
  readonly fields: Fields;
  readonly labels: Readonly<Record<string, string>>;
  /** Labels that tell its state. */
  readonly state: Readonly<Record<string, string>>;
}

function measured(
  measures: Readonly<Record<string, readonly [field: string, help: string]>>,
  volumes: readonly Volume[],
): readonly Metric[] {
  return Object.entries(measures).map(([name, [field, help]]) => {
    const samples = volumes.flatMap(({ fields, labels }): readonly MetricSample[] => {
      const value = Number(fields[field]);
      return Number.isNaN(value) ? [] : [{ labels, value }];
    });
    return exporterGauge(`drbd_${name}`, help, samples);
  });
}

const stateSamples = (volumes: readonly Volume[]) =>
  volumes.map(({ labels, state }) => ({ labels: { ...labels, ...state }, value: 1 }));

function localVolumes(resource: Fields): readonly Volume[] {
  const name = wordIn(resource, "name");
  return listIn(resource, "devices").map((fields) => ({
    fields,
    labels: { resource: name, volume: wordIn(fields, "volume") },
    state: {
      disk_state: wordIn(fields, "disk-state").toLowerCase(),
      role: wordIn(resource, "role"),
    },
  }));
}

function peerVolumes(resource: Fields): readonly Volume[] {
  const name = wordIn(resource, "name");
  return listIn(resource, "connections").flatMap((peer) =>
    listIn(peer, "peer_devices").map((fields) => ({
      fields,
      labels: {
        peer_node_id: wordIn(peer, "peer-node-id"),
        resource: name,
        volume: wordIn(fields, "volume"),
      },
      state: {
        peer_disk_state: wordIn(fields, "peer-disk-state").toLowerCase(),
        peer_role: wordIn(peer, "peer-role"),
      },
    })),
  );
}

/** Returns the resources in the output of `drbdsetup status --json`; undefined if it is not valid. */
function drbdResources(status: StorageReading): readonly Fields[] | undefined {
  const resources = parseJson(bytesOf(status));
  return Array.isArray(resources) ? resources.filter(isFields) : undefined;
}

function drbdMetrics(
  resources: readonly Fields[],
  splitBrains: readonly string[],
): readonly Metric[] {
  const volumes = resources.flatMap(localVolumes);
  const peers = resources.flatMap(peerVolumes);
  return [
    exporterGauge(
      "drbd_resources",
      "The role and state of each volume on this node; always 1",
      stateSamples(volumes),
    ),
    ...measured(deviceMeasures, volumes),
    exporterGauge(
      "drbd_connections",
      "The role and state of each volume on each peer, as this node knows them; always 1",
      stateSamples(peers),
    ),
    ...measured(peerMeasures, peers),
    exporterGauge(
      "drbd_split_brain",
      "1 for each volume whose split brain was reported by DRBD's handler",
      splitBrains.flatMap((file) => {
        const [, resource, volume] = /^drbd-split-brain-detected-(.+)-(.+)$/.exec(file) ?? [];
        return resource === undefined || volume === undefined
          ? []
          : [{ labels: { resource, volume }, value: 1 }];
      }),
    ),
  ];
}

/** What is known about the disks, and how each part was gathered, by its name. */
export interface StorageMetrics {
  readonly metrics: readonly Metric[];
  readonly parts: Readonly<Record<string, Gathering>>;
}

/** Returns the metrics of sbd and DRBD; none for what this host does not have. */
export function storageMetrics({ sbd, drbd }: StorageReadings): StorageMetrics {
  const resources = drbd && drbdResources(drbd.status);
  const seconds = Math.max(0, ...(sbd ?? []).map((reading) => reading.seconds));
  return {
    metrics: [
      ...(sbd === undefined ? [] : sbdMetrics(sbd)),
      ...(drbd === undefined ? [] : drbdMetrics(resources ?? [], drbd.splitBrains)),
    ],
    parts: {
      ...(sbd === undefined ? {} : { sbd: { isDone: true, seconds } }),
      ...(drbd === undefined
        ? {}
        : {
            drbd: {
              isDone: drbd.status.isDone && resources !== undefined,
              seconds: drbd.status.seconds,
            },
          }),
    },
  };
}
