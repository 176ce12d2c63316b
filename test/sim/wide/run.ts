/**
 * One wide history. The seed draws the cluster (features.ts), how it comes to be (openings.ts), and what happens to it then
 * (episodes.ts). After each episode it is healed, and has to come to rest.
 */
import { Cluster, type WideOptions } from "./cluster.ts";
import { snapshotOf } from "./disks.ts";
import { type Backups, type Episode, episodes } from "./episodes.ts";
import { describe } from "./features.ts";
import { openings } from "./openings.ts";

const EPISODES = 2;

export class WideRun {
  readonly cluster: Cluster;
  /** The names of the episodes so far. */
  readonly played: string[] = [];

  constructor(seed: number, options: WideOptions = {}) {
    this.cluster = new Cluster(seed, options);
  }

  /** Throws Violation or NotLive; any other error is a crash of our own code. */
  run(): void {
    const { cluster } = this;
    // A machine without a battery has booted, too, so its clock is past 0.
    cluster.pass(10_000);
    cluster.report(describe(cluster.features));
    this.playOne(openings, new Map());
    const backups = new Map(cluster.world.nodes.map((sim) => [sim, snapshotOf(sim)]));
    for (let count = 0; count < EPISODES; count++) {
      cluster.workload.mark(cluster.prng.pick(cluster.world.nodes));
      cluster.pass(500);
      this.playOne(episodes, backups);
    }
    cluster.twins.audit();
  }

  private playOne(all: readonly Episode[], backups: Backups): void {
    const { cluster } = this;
    const possible = all.filter(({ applies }) => applies?.(cluster) !== false);
    const text = this.played.length === 1 ? cluster.options.episode : undefined;
    const wanted = possible.filter(({ name }) => text !== undefined && name.includes(text));
    const choices = wanted.length > 0 ? wanted : possible;
    const episode = cluster.prng.pick(choices.flatMap((one) => Array(one.weight).fill(one)));
    this.played.push(episode.name);
    cluster.report(`--- ${episode.name}`);
    episode.play(cluster, backups);
  }
}
