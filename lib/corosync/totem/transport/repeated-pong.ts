/**
 * Keeps the last link of an original corosync up (PROTOCOL.md "Knet"). It takes even that link down for a lost ping or two. If it then
 * hears nobody for some seconds, it reports healthy nodes as failed, and other originals believe it. So while our end of the link is up,
 * we repeat our last pong. Its timestamp is advanced, so that the original measures the true round trip.
 * Differs: the originals answer each ping once.
 */
import type { Millis } from "../../../base/core.ts";
import { type KnetPing, laterStamp } from "../../../wire/knet.ts";

/** So many pongs are sent in each interval between pings. */
const PONGS = 3;

export class RepeatedPong {
  /** When `tick` has to be called next. */
  due: Millis = Number.POSITIVE_INFINITY;
  private pong: KnetPing | undefined;
  private answeredAt: Millis = 0;
  private sentAt: Millis = 0;

  /** Notes the answer to a ping that has just arrived. */
  onSent(now: Millis, pong: KnetPing): void {
    this.pong = pong;
    this.answeredAt = now;
    this.sentAt = now;
  }

  /** @param intervalMs the time between pings; undefined while there is another link, which the peer should take without delay */
  tick(now: Millis, intervalMs: Millis | undefined, send: (pong: KnetPing) => void): void {
    const { pong } = this;
    this.due = Number.POSITIVE_INFINITY;
    if (pong === undefined || intervalMs === undefined) return;
    // Quorate's own timestamps are of another kind, and its nodes need no help.
    const stamp = laterStamp(pong.stamp, now - this.answeredAt);
    if (stamp === undefined) return;
    if (now >= this.sentAt + intervalMs / PONGS) {
      this.sentAt = now;
      send({ ...pong, stamp });
    }
    this.due = this.sentAt + intervalMs / PONGS;
  }
}
