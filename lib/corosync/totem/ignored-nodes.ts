/**
 * Tracks which nodes send messages, and which of them are ignored for a while when a new ring is formed.
 *
 * A node that does not receive the messages of all members, or whose messages not all members receive, never agrees,
 * and the others wait for it until the consensus timer expires: each of its messages would stop the ring for that long.
 * It is therefore ignored for a time that doubles, up to a limit. In the meantime, each member answers its messages
 * with a join for this node alone, which lists the nodes that the member receives from. If the node replies with a join
 * that lists all members, it receives from all of them and is admitted immediately. If such admissions have failed
 * repeatedly, it has to wait as well, but for less time: some member does not receive its messages, and will start to
 * gather as soon as it does.
 * A node with a bad link (suspects.ts) answers all of that, and then holds up the ring again. So it always waits for the whole time.
 * Differs: the originals start again at every message of such a node.
 */
import type { Millis } from "../../base/core.ts";
import { limits } from "../../base/limits.ts";

interface IgnoredNode {
  /** Number of consecutive rings that were formed without it although it had sent messages. */
  readonly exclusions: number;
  readonly ignoredUntil: Millis;
  /** How many of these rings were formed although it had been admitted early. */
  readonly failedAdmissions: number;
  /** Before this time it cannot be admitted early. */
  readonly admissibleFrom: Millis;
  isAdmitted: boolean;
  probedAt: Millis;
  /** When it last sent a join that lists us. */
  answeredAt: Millis;
}

/**
 * In multiples of the consensus timeout: the first wait, the longest wait, and the longest for a node that receives
 * from all members.
 */
const FIRST_WAIT = 4;
const LONGEST_WAIT = 64;
const LONGEST_EARLY_WAIT = 16;

const NEVER = Number.NEGATIVE_INFINITY;

function wait(doublings: number, longest: number): number {
  return doublings < 0 ? 0 : Math.min(longest, FIRST_WAIT * 2 ** doublings);
}

export class IgnoredNodes {
  /** When each node outside our ring last sent a message, in order of time. */
  private readonly lastMessageAt = new Map<number, Millis>();
  private readonly nodes = new Map<number, IgnoredNode>();
  /** Nodes that were left out for a bad link: how often in a row, and when last. Unlike `nodes`, this outlasts their return. */
  readonly badLinks = new Map<number, { readonly count: number; readonly at: Millis }>();

  /** Records a message from this node. */
  noteMessage(now: Millis, id: number): void {
    this.lastMessageAt.delete(id);
    this.lastMessageAt.set(id, now);
    dropOldest(this.lastMessageAt);
  }

  /** Returns whether the node itself has sent a message since then. What others report about it does not count. */
  hasSentSince(since: Millis, id: number): boolean {
    return this.lastHeard(id) >= since;
  }

  /** Returns when the node itself last sent a message. */
  lastHeard(id: number): Millis {
    return this.lastMessageAt.get(id) ?? NEVER;
  }

  /**
   * Admits a node that has shown that it receives from all members. With `immediately`, even if earlier admissions have
   * failed repeatedly.
   */
  admit(now: Millis, id: number, immediately: boolean): void {
    const found = this.nodes.get(id);
    if (found !== undefined && (immediately || now >= found.admissibleFrom))
      found.isAdmitted = true;
  }

  /** Returns whether nobody should wait for this node. */
  isIgnored(now: Millis, id: number): boolean {
    const found = this.nodes.get(id);
    return found !== undefined && now < found.ignoredUntil && !found.isAdmitted;
  }

  /**
   * Returns whether it is time to ask the node again whether it receives our messages. Not for every message, since the
   * node may be asking as well.
   */
  mayProbe(now: Millis, id: number, everyMs: Millis): boolean {
    const found = this.nodes.get(id);
    if (found === undefined || now - found.probedAt < everyMs) return false;
    found.probedAt = now;
    return true;
  }

  /** Records that the node lists us in a join, so it receives our messages. */
  noteAnswer(now: Millis, id: number): void {
    const found = this.nodes.get(id);
    if (found !== undefined) found.answeredAt = now;
  }

  /** Returns the ignored nodes that have listed us in a join since then. */
  answeredSince(since: Millis): readonly number[] {
    return [...this.nodes].flatMap(([id, { answeredAt }]) => (answeredAt >= since ? [id] : []));
  }

  /**
   * Updates the list after a ring was formed without `failed`. `before` is when the previous ring was formed.
   * @returns the nodes that were excluded at least twice in a row, for the log.
   */
  onRingFormed(
    now: Millis,
    before: Millis,
    members: readonly number[],
    failed: readonly number[],
    consensusMs: Millis,
  ): readonly number[] {
    for (const id of members) this.nodes.delete(id);
    const repeatedlyIgnored: number[] = [];
    for (const id of failed) {
      if (!this.hasSentSince(before, id)) continue;
      const found = this.nodes.get(id);
      const exclusions = (found?.exclusions ?? 0) + 1;
      const failedAdmissions =
        (found?.failedAdmissions ?? 0) + (found?.isAdmitted === true ? 1 : 0);
      this.nodes.delete(id);
      this.nodes.set(id, {
        exclusions,
        ignoredUntil: now + wait(exclusions - 1, LONGEST_WAIT) * consensusMs,
        failedAdmissions,
        admissibleFrom: now + wait(failedAdmissions - 2, LONGEST_EARLY_WAIT) * consensusMs,
        isAdmitted: false,
        probedAt: NEVER,
        answeredAt: NEVER,
      });
      if (exclusions >= 2) repeatedlyIgnored.push(id);
    }
    dropOldest(this.nodes);
    return repeatedlyIgnored;
  }

  /** Records that the ring was just formed without this node because of its link. */
  noteBadLink(now: Millis, id: number, consensusMs: Millis): void {
    const last = this.badLinks.get(id);
    const isRecent = last !== undefined && now - last.at < 2 * LONGEST_WAIT * consensusMs;
    const count = isRecent ? last.count + 1 : 1;
    this.badLinks.set(id, { count, at: now });
    dropOldest(this.badLinks);
  }

  private keptOutMs(id: number, consensusMs: Millis): Millis {
    return wait((this.badLinks.get(id)?.count ?? 1) - 1, LONGEST_WAIT) * consensusMs;
  }

  /** Returns whether a node was left out for its link so recently that it would still be kept out. */
  isBackEarly(now: Millis, id: number, consensusMs: Millis): boolean {
    return now < (this.badLinks.get(id)?.at ?? NEVER) + this.keptOutMs(id, consensusMs);
  }

  /** Ignores a node with a bad link, whatever it answers. Returns for how long. */
  keepOut(now: Millis, id: number, consensusMs: Millis): Millis {
    const waitMs = this.keptOutMs(id, consensusMs);
    const [found, until] = [this.nodes.get(id), now + waitMs];
    if (found) this.nodes.set(id, { ...found, ignoredUntil: until, admissibleFrom: until });
    return waitMs;
  }
}

/** Node ids can be forged, so no more are kept than a ring can have members. */
function dropOldest(map: Map<number, unknown>): void {
  for (const id of map.keys()) {
    if (map.size <= limits.ringMembers) return;
    map.delete(id);
  }
}
