/** Keeps the last datagram of each address, so that `quorate check` can say why a node is missing (wire/ring-observations.ts). */
import { withoutZone } from "../../base/ip-address.ts";
import type { NodeConfig } from "../../corosync/conf/nodes.ts";
import type { CmapValue } from "../../wire/cmap.ts";
import {
  FORBIDDEN_PREFIX,
  LISTENED_KEY,
  SENDER_PREFIX,
  type Sender,
} from "../../wire/ring-observations.ts";

/** Addresses can be forged, so only this many are kept besides those of the nodelist. */
const MOST_UNLISTED = 32;
/** After this time, an unlisted address gives its place to a new one. */
const UNLISTED_MS = 30_000;

interface Heard {
  kind: Sender["kind"];
  nodeId: number | undefined;
  port: number | undefined;
  count: number;
  at: number;
  answeredAt: number | undefined;
}

const u64 = (value: number): CmapValue => ({ type: "u64", value: BigInt(Math.trunc(value)) });

export class Senders {
  private readonly heard = new Map<string, Heard>();
  /** Only this host chooses these addresses. */
  private readonly forbiddenAt = new Map<string, number>();
  private listed: ReadonlySet<string> = new Set();
  private unlisted = 0;
  private readonly startedAt: number;
  private sweptAt: number;

  /** @param now returns monotonic milliseconds */
  constructor(
    nodes: readonly NodeConfig[],
    private readonly now: () => number,
  ) {
    this.startedAt = now();
    this.sweptAt = this.startedAt;
    this.list(nodes);
  }

  list(nodes: readonly NodeConfig[]): void {
    this.listed = new Set(
      nodes.flatMap(({ links }) => links.flatMap((one) => one ?? [])).map(withoutZone),
    );
    this.sweep(this.now());
  }

  /** Notes a datagram that the ring cannot read. Beside a nodelist, nothing could tell whose an unlisted address is. */
  refused(address: string, kind: Exclude<Sender["kind"], "call">): void {
    if (this.listed.size === 0 || this.listed.has(address)) this.note(address, kind);
  }

  /** Notes a datagram by which a node looks for others. */
  called(address: string, nodeId: number, port?: number, isAnswer = false): void {
    const heard = this.note(address, "call", nodeId, port);
    if (heard !== undefined && isAnswer) heard.answeredAt = heard.at;
  }

  /** Takes an error of a socket. The kernel reports a rule of this host's firewall as EPERM. */
  failed(error: Error, address: string | undefined): void {
    if (address === undefined || !("code" in error) || error.code !== "EPERM") return;
    if (
      this.listed.has(address) ||
      this.forbiddenAt.size < MOST_UNLISTED ||
      this.forbiddenAt.has(address)
    )
      this.forbiddenAt.set(address, this.now());
  }

  /** Returns what is kept, by name below `stats.`. */
  values(): readonly (readonly [string, CmapValue])[] {
    const now = this.now();
    const ago = (at: number | undefined): number | undefined =>
      at === undefined ? undefined : Math.round(now - at);
    const senders = [...this.heard].map(([address, { at, answeredAt, ...rest }]) => {
      const value = JSON.stringify({ ...rest, agoMs: ago(at), answeredAgoMs: ago(answeredAt) });
      return [SENDER_PREFIX + address, { type: "string", value }] as const;
    });
    const forbidden = [...this.forbiddenAt].map(
      ([address, at]) => [FORBIDDEN_PREFIX + address, u64(now - at)] as const,
    );
    return [[LISTENED_KEY, u64(now - this.startedAt)], ...senders, ...forbidden];
  }

  private note(
    address: string,
    kind: Sender["kind"],
    nodeId?: number,
    port?: number,
  ): Heard | undefined {
    const at = this.now();
    const known = this.heard.get(address);
    if (known !== undefined) {
      known.kind = kind;
      known.nodeId = nodeId;
      known.port = port;
      known.count++;
      known.at = at;
      return known;
    }
    if (!this.listed.has(address)) {
      if (at - this.sweptAt >= UNLISTED_MS) this.sweep(at);
      if (this.unlisted >= MOST_UNLISTED) return undefined;
      this.unlisted++;
    }
    const heard = { kind, nodeId, port, count: 1, at, answeredAt: undefined };
    this.heard.set(address, heard);
    return heard;
  }

  private sweep(now: number): void {
    this.sweptAt = now;
    this.unlisted = 0;
    for (const [address, { at }] of this.heard) {
      if (this.listed.has(address)) continue;
      if (now - at >= UNLISTED_MS) this.heard.delete(address);
      else this.unlisted++;
    }
  }
}
