/** Keeps the times in which knet's links were down, so that `quorate check` can name one that comes and goes. */
import type { CmapValue } from "../../wire/cmap.ts";
import { type LinkOutage, OUTAGES_KEY } from "../../wire/ring-observations.ts";

const MOST_OUTAGES = 100;

interface Outage {
  readonly nodeId: number;
  readonly link: number;
  readonly at: number;
  readonly ms: number;
}

export class LinkOutages {
  /** By node id, and then by link. */
  private readonly downAt = new Map<number, Map<number, number>>();
  private ended: readonly Outage[] = [];

  /** @param now returns monotonic milliseconds */
  constructor(private readonly now: () => number) {}

  changed(nodeId: number, link: number, isUp: boolean): void {
    const links = this.downAt.get(nodeId) ?? new Map<number, number>();
    this.downAt.set(nodeId, links);
    if (!isUp) {
      links.set(link, this.now());
      return;
    }
    const at = links.get(link);
    links.delete(link);
    if (at !== undefined)
      this.ended = [{ nodeId, link, at, ms: this.now() - at }, ...this.ended].slice(
        0,
        MOST_OUTAGES,
      );
  }

  /** Notes that a node's corosync has started anew, so its links were not to blame. Its pauses, which can explain earlier outages, are forgotten too. */
  restarted(nodeId: number): void {
    this.downAt.delete(nodeId);
    this.ended = this.ended.filter((one) => one.nodeId !== nodeId);
  }

  /** Returns the outages that have ended, by name below `stats.`. */
  values(): readonly (readonly [string, CmapValue])[] {
    const now = this.now();
    const all = this.ended.map(
      ({ nodeId, link, at, ms }): LinkOutage => ({
        nodeId,
        link,
        agoMs: Math.round(now - at),
        ms: Math.round(ms),
      }),
    );
    return all.length === 0 ? [] : [[OUTAGES_KEY, { type: "string", value: JSON.stringify(all) }]];
  }
}
