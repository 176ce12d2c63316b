/** Tracks of the `stats` map. Its values are calculated on request, so changes are found by comparing it with a copy at intervals. */
import type { Millis } from "../../base/core.ts";
import type { CmapValue } from "../../wire/cmap.ts";
import { CmapTrack } from "../../wire/ipc/services-cmap.ts";
import { ConfigurationMap, type Track, type TrackNotice } from "./map.ts";

const INTERVAL_MS = 1500;
const KEYS_COME_AND_GO = CmapTrack.add | CmapTrack.delete;

export class StatisticsTracks {
  /** The statistics as of the last comparison, with the tracks. */
  readonly copy = new ConfigurationMap();
  private comparedAt: Millis = 0;

  constructor(private readonly current: () => ReadonlyMap<string, CmapValue>) {}

  /**
   * Returns the handle of a new track; undefined if its flags are not supported. Below a prefix, only keys that come and go are reported.
   * A track of a single key reports changes of its value.
   */
  add(track: Track): bigint | undefined {
    const isPrefix = (track.bits & CmapTrack.prefix) !== 0;
    if (isPrefix && (track.bits & KEYS_COME_AND_GO) !== KEYS_COME_AND_GO) return undefined;
    if (!this.copy.isTracked) this.compare();
    const bits = isPrefix ? KEYS_COME_AND_GO | CmapTrack.prefix : CmapTrack.modify;
    return this.copy.addTrack({ ...track, bits });
  }

  /** Returns what has changed, if a comparison is due. */
  notices(now: Millis): readonly TrackNotice[] {
    if (!this.copy.isTracked || now < this.comparedAt + INTERVAL_MS) return [];
    this.comparedAt = now;
    // Clients expect the same value as new and as old.
    return this.compare().map(({ client, change }) => {
      const value = change.newValue ?? change.oldValue;
      return { client, change: { ...change, newValue: value, oldValue: value } };
    });
  }

  private compare(): readonly TrackNotice[] {
    const current = this.current();
    const gone = this.copy.keys("").filter((key) => !current.has(key));
    return [
      ...gone.flatMap((key) => this.copy.delete(key) ?? []),
      ...[...current].flatMap(([key, value]) => this.copy.set(key, value)),
    ];
  }
}
