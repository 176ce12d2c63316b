/**
 * Records when each host of a lab has an address. One netlink socket in the lab's outer container hears the network namespaces of all
 * hosts, also of those that boot later, because each has a cable there. The kernel queues an event before the call that causes it returns,
 * so the order is right however late it is read. Only that order decides what overlaps; the times say when an event was read.
 */
import { VIRTUAL_ADDRESS } from "../../lib/features/lab/spec.ts";
import { type Lab, OUTSIDE, until } from "./hosts.ts";

const LIMIT_MS = 60_000;
/** In a subshell, because nsenter would stay suspended for good if its own child were suspended for a moment. */
const RECORDER =
  "(echo $BASHPID; TZ=UTC exec ip -ts -o monitor link address nsid all-nsid 2>&1) & wait";
const MARK = "lo:mark";

interface Moment {
  /** The position in the kernel's queue. */
  readonly order: number;
  readonly time: string;
  readonly step: string;
}

interface Interval {
  readonly host: string;
  /** The id of the host's network namespace. Another host may get it after a power cut. */
  readonly namespace: string;
  /** Interface and prefix length: a host can have the address more than once. */
  readonly place: string;
  readonly from: Moment;
  to?: Moment;
}

function described({ host, from, to }: Interval): string {
  const at = ({ time, step }: Moment) => `${time} (${step})`;
  return `${host} from ${at(from)} to ${to === undefined ? "the end" : at(to)}`;
}

export class AddressWatch {
  /** The recorder's process id in the outer container. */
  pid: number | undefined;
  private intervals: Interval[] = [];
  private readonly hostOfNamespace = new Map<string, string>();
  /** For each mark that was put into the queue, the step that begins or goes on there. */
  private readonly marks: string[] = [];
  private lastMarkHeard = -1;
  private now: Moment = { order: 0, time: "", step: "start" };
  private lastChange = 0;
  private failure: string | undefined;

  private constructor(
    private readonly lab: Lab,
    private readonly address: string,
  ) {}

  /** Starts to record. A lab can have one recorder at a time, which ends with `stop`, or with the lab. */
  static async start(lab: Lab, address: string = VIRTUAL_ADDRESS): Promise<AddressWatch> {
    const watch = new AddressWatch(lab, address);
    const ended = (error?: unknown) => {
      watch.failure ??= `${error ?? "the recorder has ended"}`;
    };
    lab.follow(OUTSIDE, RECORDER, (line) => watch.take(line)).then(ended, ended);
    await until("the recorder listens", LIMIT_MS, async () => {
      await watch.mark(watch.now.step);
      return watch.hasHeard(0);
    });
    await until(`${address} rests while the hosts are asked`, LIMIT_MS, () => watch.readPresent());
    return watch;
  }

  /** Names what the test does from now on, for the findings. */
  async step(name: string): Promise<void> {
    const mark = await this.mark(name);
    await until("the recorder has read all events", LIMIT_MS, () => this.hasHeard(mark));
  }

  /** Returns the hosts that have had the address in this step, in order. A host that has lost it and got it back is there twice. */
  async holdersInStep(): Promise<readonly string[]> {
    await this.catchUp();
    return this.intervals
      .filter(({ to }) => to === undefined || to.step === this.now.step)
      .map(({ host }) => host);
  }

  /** Ends the recording, and returns a finding for each time that two hosts had the address. Throws if events are missing. */
  async stop(): Promise<readonly string[]> {
    await this.catchUp();
    await this.lab.must(OUTSIDE, `kill ${this.pid}`);
    return this.intervals.flatMap((later, at) =>
      this.intervals
        .slice(0, at)
        .filter(({ host, to }) => host !== later.host && (to?.order ?? Infinity) > later.from.order)
        .map(
          (earlier) => `${this.address} was on ${described(earlier)}, and on ${described(later)}`,
        ),
    );
  }

  private catchUp(): Promise<void> {
    return this.step(this.now.step);
  }

  /** Causes an event of our own. Once that is heard, so is everything before it. */
  private async mark(step: string): Promise<number> {
    const mark = this.marks.push(step) - 1;
    const words = `127.0.0.2/32 dev lo label ${MARK}${mark}`;
    await this.lab.must(OUTSIDE, `ip addr add ${words} && ip addr del ${words}`);
    return mark;
  }

  private hasHeard(mark: number): boolean {
    if (this.failure === undefined) return this.lastMarkHeard >= mark;
    throw new Error(`the record of ${this.address} has a gap (${this.now.step}): ${this.failure}`);
  }

  /** Asks the hosts what they have already. Their answers describe one moment only if nothing has changed meanwhile. */
  private async readPresent(): Promise<true | undefined> {
    await this.catchUp();
    const began = this.now.order;
    for (const line of (await this.lab.must(OUTSIDE, "ip -o link")).split("\n"))
      this.takeLink(line);
    const answers = await Promise.all(this.lab.hosts.map((host) => this.lab.addresses(host)));
    await this.catchUp();
    if (this.lastChange > began) return undefined;
    this.intervals = [];
    for (const [at, host] of this.lab.hosts.entries()) {
      if (answers[at].length === 0) continue;
      const namespace = [...this.hostOfNamespace].find(([, name]) => name === host)?.[0];
      if (namespace === undefined) return undefined;
      for (const line of answers[at]) this.takeAddress(namespace, line);
    }
    return true;
  }

  private take(line: string): void {
    if (this.pid === undefined) {
      this.pid = Number(line);
      return;
    }
    const [, time, namespace, text] = /^\[[\d-]+T(\S+)\] \[nsid (\w+)\](.*)/.exec(line) ?? [];
    if (text === undefined) {
      // This is how ip reports that the queue has overflowed.
      if (line !== "") this.failure ??= line;
      return;
    }
    this.now = { ...this.now, order: this.now.order + 1, time };
    if (namespace === "current") this.takeOutside(text);
    else this.takeAddress(namespace, text);
  }

  private takeOutside(text: string): void {
    this.takeLink(text);
    const [, mark] = text.split(MARK);
    if (mark !== undefined) {
      this.lastMarkHeard = Number.parseInt(mark, 10);
      this.now = { ...this.now, step: this.marks[this.lastMarkHeard] };
    }
    // A power cut removes the cable, and its addresses with it. All others end silently with the namespace.
    const [, gone] = /^Deleted nsid (\d+)/.exec(text) ?? [];
    if (gone === undefined) return;
    this.lastChange = this.now.order;
    this.hostOfNamespace.delete(gone);
    for (const one of this.intervals) if (one.namespace === gone) one.to ??= this.now;
  }

  /** The outer end of a cable has the name of its host. */
  private takeLink(text: string): void {
    const [, host, namespace] = /^\d+: (\w+)@.* link-netnsid (\d+)/.exec(text) ?? [];
    if (this.lab.hosts.includes(host)) this.hostOfNamespace.set(namespace, host);
  }

  private takeAddress(namespace: string, text: string): void {
    const [, deleted, link, address, bits] =
      /^(Deleted )?(\d+): \S+\s+inet6? ([^\s/]+)(\S*)/.exec(text) ?? [];
    if (address !== this.address) return;
    this.lastChange = this.now.order;
    const place = `${link}${bits}`;
    const open = this.intervals.find(
      (one) => one.namespace === namespace && one.place === place && one.to === undefined,
    );
    if (open !== undefined && deleted !== undefined) open.to = this.now;
    if (open !== undefined || deleted !== undefined) return;
    const host = this.hostOfNamespace.get(namespace) ?? `network namespace ${namespace}`;
    this.intervals.push({ host, namespace, place, from: this.now });
  }
}
