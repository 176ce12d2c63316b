/**
 * Configured nodes that have not been seen since this cluster started could be running anything, so with fencing enabled they are
 * fenced before any resource starts. Machines that are switched on together do not boot equally fast, so each gets the time
 * `dc-deadtime` to join.
 */
import type { Millis } from "../../../base/core.ts";
import { attr, idOf } from "../../../base/xml/node.ts";
import { type CibDoc, sectionOf } from "../../cib/document.ts";
import { nodeState } from "../cib/status.ts";
import type { Context, Timer } from "../context.ts";
import type { Membership } from "../membership.ts";

/** Returns how long a node may take to join. The ring needs its time for that, however short `dc-deadtime` is. */
export function deadtime({ ringTimers, options }: Context): Millis {
  return Math.max(options.deadtimeMs, ringTimers.tokenMs + ringTimers.consensusMs);
}

/** Returns the names of the configured nodes of which nothing is known. */
export function unseenNodes(doc: CibDoc, membership: Membership): readonly string[] {
  return (sectionOf(doc.root, "nodes")?.children ?? []).flatMap((node) => {
    const uname = attr(node, "uname") ?? idOf(node);
    const isHere = membership.isMember(uname);
    const isRemote = attr(node, "type") === "remote";
    return isHere || isRemote || nodeState(doc, idOf(node)) !== undefined ? [] : [uname];
  });
}

export class UnseenNodes {
  private readonly context: Context;
  private readonly membership: Membership;
  /** Until when each missing node may still join, by name. */
  private deadlines = new Map<string, Millis>();
  /** Nodes that the log has named. */
  private reported: ReadonlySet<string> = new Set();
  private readonly deadline: Timer;

  constructor(context: Context, membership: Membership, trigger: (reason: string) => void) {
    this.context = context;
    this.membership = membership;
    this.deadline = context.timer("unseen", () => {
      this.timedOut();
      trigger("Configured nodes missing");
    });
  }

  /** Some nodes still have time to join; until then, nothing but probes is carried out. */
  get isWaiting(): boolean {
    return [...this.deadlines.values()].some((at) => at > this.context.now);
  }

  /** Those nodes, and until when. */
  get awaited(): ReadonlyMap<string, Millis> {
    return new Map([...this.deadlines].filter(([, at]) => at > this.context.now));
  }

  /** Checks which nodes are missing, in a new membership and before each plan. */
  watch(doc: CibDoc): void {
    const before = this.deadlines;
    this.deadlines = new Map();
    const { fencingEnabled, startupFencing } = this.context.options;
    if (fencingEnabled && startupFencing) {
      const wanted = deadtime(this.context);
      for (const uname of unseenNodes(doc, this.membership)) {
        this.deadlines.set(uname, before.get(uname) ?? this.context.now + wanted);
      }
    }
    if (before.size + this.deadlines.size > 0) this.arm();
  }

  private arm(): void {
    const next = [...this.deadlines.values()].filter((at) => at > this.context.now);
    if (next.length === 0) this.deadline.cancel();
    else this.deadline.set(Math.min(...next) - this.context.now);
  }

  /** Nodes that have not joined by now will be fenced. */
  private timedOut(): void {
    const late = [...this.deadlines].filter(([, at]) => at <= this.context.now);
    const names = late.flatMap(([uname]) => (this.reported.has(uname) ? [] : [uname])).join(" ");
    this.reported = new Set(late.map(([uname]) => uname));
    this.context.log(
      "warning",
      `No sign of ${names} since the cluster started: resources may be running there`,
    );
    this.arm();
  }
}
