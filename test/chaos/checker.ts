/**
 * Checks every 50 ms what runs where: a service that may run only once never runs on two hosts, and no service runs twice on
 * one host. Slow services keep their order and colocations (slow.ts). It also measures how long each service ran nowhere.
 */
import type { Mark, Marks } from "./marks.ts";
import { brokenConstraints } from "./slow.ts";

const LOOK_MS = 50;

/** Services, by the number of hosts that can run them. */
export interface Expected {
  readonly once: readonly string[];
  readonly everywhere: readonly string[];
}

export interface Absence {
  readonly service: string;
  readonly ms: number;
}

export class Checker {
  marks: readonly Mark[] = [];
  /** A host that fabric fencing may have cut off from its storage; what runs there does not count. */
  withoutStorage: string | undefined;
  looks = 0;
  /** The longest time between two checks. Anything shorter may have been missed. */
  longestGapMs = 0;
  longestAbsence: Absence = { service: "", ms: 0 };
  private lookedAt: number | undefined;
  private readonly seenAt = new Map<string, number>();
  private readonly reported = new Set<string>();
  private suspected: readonly string[] = [];
  private timer: ReturnType<typeof setInterval> | undefined;

  constructor(
    private readonly source: Pick<Marks, "look">,
    readonly expected: Expected,
    private readonly violated: (what: string) => void,
  ) {}

  start(): void {
    this.timer = setInterval(() => this.look(performance.now()), LOOK_MS);
  }

  stop(): void {
    clearInterval(this.timer);
  }

  look(now: number): void {
    this.marks = this.source.look();
    if (this.findDoubles().length > 0) this.dropEnded();
    this.looks++;
    this.longestGapMs = Math.max(this.longestGapMs, now - (this.lookedAt ?? now));
    this.lookedAt = now;
    this.measureAbsence(now);
    const found = new Set([...this.findDoubles(), ...this.findBroken()]);
    for (const what of found) if (!this.reported.has(what)) this.violated(what);
    for (const what of this.reported) if (!found.has(what)) this.reported.delete(what);
    for (const what of found) this.reported.add(what);
  }

  /** Returns the hosts that run a service; a host that runs it twice is listed twice. */
  hostsOf(service: string): readonly string[] {
    return this.marks
      .filter((mark) => mark.service === service && mark.host !== this.withoutStorage)
      .map((mark) => mark.host)
      .sort();
  }

  /** A clean move during a look shows both copies. Those that a second look still finds have run together between the two. */
  private dropEnded(): void {
    const again = this.source.look();
    this.marks = this.marks.filter((mark) => again.some((other) => Bun.deepEquals(mark, other)));
  }

  private findDoubles(): readonly string[] {
    const { once, everywhere } = this.expected;
    return [...once, ...everywhere].flatMap((service) => {
      const hosts = this.hostsOf(service);
      const allowed = once.includes(service) ? 1 : new Set(hosts).size;
      return hosts.length > allowed ? [`${service} runs at once on ${hosts.join(" and ")}`] : [];
    });
  }

  /** The locks are not read in one instant, so a mark and its successor can be in one look, but not in two. */
  private findBroken(): readonly string[] {
    const before = this.suspected;
    this.suspected = brokenConstraints(
      this.marks.filter(({ host }) => host !== this.withoutStorage),
    );
    return this.suspected.filter((what) => before.includes(what));
  }

  private measureAbsence(now: number): void {
    const running = new Set(this.marks.map((mark) => mark.service));
    for (const service of [...this.expected.once, ...this.expected.everywhere]) {
      const since = this.seenAt.get(service);
      if (since !== undefined && now - since > this.longestAbsence.ms) {
        this.longestAbsence = { service, ms: now - since };
      }
      if (running.has(service)) this.seenAt.set(service, now);
    }
  }

  /** Returns what is wrong about `solo` in the output of crm_mon; undefined if it is true. */
  lieIn(status: string): string | undefined {
    const [host] = this.hostsOf("solo");
    const isTrue = new RegExp(`solo\\s.*Started ${host}$`, "m").test(status);
    return isTrue ? undefined : `solo runs on ${host ?? "no host"}, but the status is:\n${status}`;
  }

  /** Names the services that do not run as often as they should; undefined if there are none. */
  missing(hosts: readonly string[]): string | undefined {
    const { once, everywhere } = this.expected;
    const lacks = [
      ...once.filter((service) => this.hostsOf(service).length !== 1),
      ...everywhere.filter((service) => this.hostsOf(service).length !== hosts.length),
    ];
    if (lacks.length === 0) return undefined;
    return lacks
      .map((service) => `${service} on ${this.hostsOf(service).join(" ") || "no host"}`)
      .join(", ");
  }
}
