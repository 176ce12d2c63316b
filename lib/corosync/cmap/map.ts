/**
 * The configuration map: typed values by key, watched by clients through tracks. Keys are listed in byte order. Whoever
 * changes the map gets the list of notices for its watchers.
 */
import { type CmapValue, sameCmapValue } from "../../wire/cmap.ts";
import { CmapTrack, type CmapTrackEvent } from "../../wire/ipc/services-cmap.ts";

export interface Track {
  readonly client: number;
  readonly key: string;
  readonly bits: number;
  readonly cookie: bigint;
}

/** Notifies one watcher of a change. */
export interface TrackNotice {
  readonly client: number;
  readonly change: CmapTrackEvent;
}

function isPrefix(track: Track): boolean {
  return (track.bits & CmapTrack.prefix) !== 0;
}

/** Sorts tracks that match one key, oldest first, into the order of their events: those of the key itself, newest first, then the longest prefixes. */
function inOrderOfEvents(tracks: readonly Track[]): readonly Track[] {
  const prefixes = tracks.filter(isPrefix).sort((a, b) => b.key.length - a.key.length);
  return [...tracks.filter((track) => !isPrefix(track)).reverse(), ...prefixes];
}

export class ConfigurationMap {
  private readonly values = new Map<string, CmapValue>();
  private readonly tracks = new Map<bigint, Track>();
  private sorted: readonly string[] | undefined;
  private nextHandle = 1n;

  get(key: string): CmapValue | undefined {
    return this.values.get(key);
  }

  get size(): number {
    return this.values.size;
  }

  /** Returns the keys that begin with `prefix`, in byte order. */
  keys(prefix: string): readonly string[] {
    this.sorted ??= [...this.values.keys()].sort();
    return prefix === "" ? this.sorted : this.sorted.filter((key) => key.startsWith(prefix));
  }

  /** Sets a key; there are no notices if the value stays the same. */
  set(key: string, value: CmapValue): readonly TrackNotice[] {
    const before = this.values.get(key);
    if (before !== undefined && sameCmapValue(before, value)) return [];
    this.values.set(key, value);
    if (before === undefined) this.sorted = undefined;
    return this.notices(
      key,
      before === undefined ? CmapTrack.add : CmapTrack.modify,
      value,
      before,
    );
  }

  /** Removes a key; undefined if it does not exist. */
  delete(key: string): readonly TrackNotice[] | undefined {
    const before = this.values.get(key);
    if (before === undefined) return undefined;
    this.values.delete(key);
    this.sorted = undefined;
    return this.notices(key, CmapTrack.delete, undefined, before);
  }

  private notices(
    key: string,
    event: number,
    newValue: CmapValue | undefined,
    oldValue: CmapValue | undefined,
  ): readonly TrackNotice[] {
    const matching = [...this.tracks.values()].filter(
      (track) =>
        (track.bits & event) !== 0 &&
        (isPrefix(track) ? key.startsWith(track.key) : key === track.key),
    );
    return inOrderOfEvents(matching).map(({ client, cookie }) => ({
      client,
      change: { cookie, key, event, newValue, oldValue },
    }));
  }

  /** Watches a key or a prefix; returns the handle that stops it. */
  addTrack(track: Track): bigint {
    const handle = this.nextHandle++;
    this.tracks.set(handle, track);
    return handle;
  }

  /** Stops a track and returns its cookie; undefined if it does not belong to this client. */
  removeTrack(client: number, handle: bigint): bigint | undefined {
    const track = this.tracks.get(handle);
    if (track === undefined || track.client !== client) return undefined;
    this.tracks.delete(handle);
    return track.cookie;
  }

  /** Removes all tracks of a client that has disconnected. */
  dropClient(client: number): void {
    for (const [handle, track] of this.tracks) {
      if (track.client === client) this.tracks.delete(handle);
    }
  }

  get isTracked(): boolean {
    return this.tracks.size > 0;
  }

  tracksOf(client: number): number {
    return [...this.tracks.values()].filter((track) => track.client === client).length;
  }
}
