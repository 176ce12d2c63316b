/** The network between nodes: delay, loss, duplicates, reordering through varying delays, bad links, and cuts in one or both directions. */
import type { Millis } from "../base/core.ts";
import type { Prng } from "../base/prng.ts";
import { BadLink, type LinkFlaws } from "./bad-link.ts";

/** The packets that take a bad link. */
export interface LinkRoute {
  readonly from: readonly number[];
  readonly to: readonly number[];
  /** The number of knet's link; by default 0, which also carries all other traffic. */
  readonly link?: number;
}

export class Network {
  lossRate = 0;
  doublingRate = 0;
  /** Largest additional delay of a datagram; varying delays cause reordering. */
  jitterMs = 0.3;
  /** Guests, and the hosts whose network they use. */
  readonly carriers = new Map<number, number>();
  private readonly cut = new Set<string>();
  private badLinks: readonly (LinkRoute & { readonly way: BadLink })[] = [];

  constructor(
    private readonly prng: Prng,
    private readonly clock: { readonly now: Millis },
  ) {}

  /** Returns the machine that a host runs on: itself, unless it is a guest. */
  machineOf(host: number): number {
    const carrier = this.carriers.get(host);
    return carrier === undefined ? host : this.machineOf(carrier);
  }

  /** Returns the delay of each copy that arrives; empty if the datagram is lost. */
  deliveries(from: number, to: number, bytes = 0, link = 0): readonly number[] {
    if (from === to) return [0.05];
    if (this.cut.has(`${this.machineOf(from)}>${this.machineOf(to)}`)) return [];
    if (this.lossRate > 0 && this.prng.chance(this.lossRate)) return [];
    const leastMs = this.leastDelayMs(from, to, bytes, link);
    if (leastMs === undefined) return [];
    const delays = [leastMs + this.prng.fraction() * this.jitterMs];
    if (this.doublingRate > 0 && this.prng.chance(this.doublingRate)) {
      delays.push(leastMs + this.prng.fraction() * this.jitterMs * 5);
    }
    return delays;
  }

  private leastDelayMs(from: number, to: number, bytes: number, link: number): Millis | undefined {
    let sumMs = 0.1;
    for (const bad of this.badLinks) {
      if ((bad.link ?? 0) !== link || !bad.from.includes(from) || !bad.to.includes(to)) continue;
      const delayMs = bad.way.delayMs(this.clock.now, bytes);
      if (delayMs === undefined) return undefined;
      sumMs += delayMs;
    }
    return sumMs;
  }

  /** Leads these packets over one bad link; the other direction needs its own. */
  impair(route: LinkRoute, flaws: LinkFlaws): void {
    this.badLinks = [...this.badLinks, { ...route, way: new BadLink(flaws, this.prng) }];
  }

  /** Cuts all connections between two sides. */
  partition(side: ReadonlySet<number>, others: ReadonlySet<number>): void {
    for (const a of side) {
      for (const b of others) {
        this.cut.add(`${a}>${b}`);
        this.cut.add(`${b}>${a}`);
      }
    }
  }

  /** Cuts the connection from `a` to `b`; the other direction still works. */
  cutOneWay(a: number, b: number): void {
    this.cut.add(`${a}>${b}`);
  }

  /** True if nothing is cut or impaired and losses are low, so that rings form and last. */
  get isSound(): boolean {
    return this.cut.size === 0 && this.badLinks.length === 0 && this.lossRate <= 0.05;
  }

  heal(): void {
    this.cut.clear();
    this.badLinks = [];
    this.lossRate = 0;
    this.doublingRate = 0;
    this.jitterMs = 0.3;
  }
}
