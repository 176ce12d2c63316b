/**
 * One slow history. The seed draws related and unrelated resources (layout.ts), whose operations take from milliseconds to minutes, and
 * what happens meanwhile (events.ts). Every operation is audited. Then the cluster has to come to rest, and show that it does not wait
 * without need (progress.ts).
 */
import { auditSettled, unrestOfMembers } from "../audits/settled.ts";
import { Violation } from "../audits/violation.ts";
import { until } from "../until.ts";
import { SlowCluster, type SlowOptions } from "./cluster.ts";
import { bootHosts, strike } from "./events.ts";
import { LONERS, MONITOR_MS, TIMEOUT_MS } from "./layout.ts";
import { auditProgress } from "./progress.ts";

const EVENTS = 14;
/** An operation can run into its timeout, and a lost result is awaited for longer. */
const REST_LIMIT_MS = 2 * TIMEOUT_MS;

export class SlowRun {
  readonly cluster: SlowCluster;

  constructor(seed: number, options: SlowOptions = {}) {
    this.cluster = new SlowCluster(seed, options);
  }

  /** Throws Violation or NotLive; any other error is a crash of our own code. */
  run(): void {
    const { cluster } = this;
    const { world, prng, layout, options } = cluster;
    for (const sim of world.nodes) world.start(sim);
    until(world, "a cluster", () => unrestOfMembers(world), 0, REST_LIMIT_MS);
    cluster.setPace(prng.pick([0, 0, 0.1]), 0);
    cluster.setTicket(cluster.console!, true);
    cluster.load([
      ...layout.lines,
      ...(options.serial ? ["property concurrent-transitions=false"] : []),
    ]);
    cluster.pass(5000);
    cluster.setPace(prng.pick([0.2, 0.4, 0.7]), prng.pick([0, 0, 0.1]));
    for (let count = 0; count < EVENTS; count++) {
      strike(cluster);
      cluster.pass(prng.between(1, prng.pick([50, 2000, 8000, 20_000])));
    }
    this.rest();
    auditProgress(cluster);
    this.rest();
    cluster.twins.audit();
  }

  private rest(): void {
    const { cluster } = this;
    const { world } = cluster;
    cluster.report("--- rest");
    cluster.setPace(0, 0);
    const complaint = () => {
      bootHosts(cluster);
      return unrestOfMembers(world);
    };
    until(world, "rest", complaint, MONITOR_MS + 1000, REST_LIMIT_MS);
    cluster.lostHosts.auditCauses();
    auditSettled(world, [], LONERS);
    const { rules } = cluster.interference;
    for (const [resource, nodes] of world.agents.running) {
      const isKnown = rules.some((rule) => rule.kind === "limit" && rule.resource === resource);
      if (nodes.size > 0 && !isKnown) throw new Violation(`${resource} is deleted, and still runs`);
    }
  }
}
