/** For the scenes and the benchmark of the ring: whole clusters of any size over knet, their faults, and what these cost. */
import { Prng } from "../../../lib/base/prng.ts";
import { takes } from "./holding.ts";
import { DEVICE, Stage } from "./stage.ts";

export const VIP = "primitive vip ocf:pacemaker:Dummy meta stateless=true";
export const FENCED = `${DEVICE}\nprimitive web ocf:pacemaker:Dummy`;

export const idsOf = ({ world }: Stage) => world.nodes.map(({ id }) => id);
export const running = ({ world }: Stage) => world.nodes.filter((sim) => sim.isUp);

/** Returns whether all hosts that have power are members of one cluster. */
export function isWhole(stage: Stage): boolean {
  const hosts = running(stage);
  return hosts.every((sim) => {
    const membership = stage.world.view(sim)?.membership;
    const hasRing = sim.node.corosync.ring.state === "operational";
    return hasRing && membership?.isSynchronised && membership.members.length === hosts.length;
  });
}

/** Boots all hosts within two seconds. The event is the last boot. */
export function boot(options, seed: number, lossRate = 0): Stage {
  const stage = new Stage({ transport: "knet", sharesWork: true, ...options }, seed);
  const { world } = stage;
  world.network.lossRate = lossRate;
  for (const sim of world.nodes) world.after(2000 * world.prng.fraction(), () => world.start(sim));
  stage.until("all have booted", () => world.nodes.every((sim) => sim.isUp));
  stage.event(() => {});
  return stage;
}

/** Returns a cluster at rest, at any point between two tokens. */
export function open(configuration: string, options, seed: number): Stage {
  const stage = boot(options, seed);
  stage.until("the cluster has formed", () => isWhole(stage));
  takes(stage, { "vip stop": 250, "vip start": 1 });
  stage.configure(configuration);
  stage.pass(8 + 2 * stage.world.prng.fraction());
  stage.event(() => {});
  return stage;
}

/** Suspends all programs of a host. */
export function pause({ world }: Stage, id: number, ms: number): void {
  const sim = world.nodes.find((one) => one.id === id);
  world.freezeCorosync(sim, ms);
  world.stall(sim, ms);
  world.device?.freeze(id, ms);
}

/** Gives these hosts a bad link to all others. */
export function impair(stage: Stage, hosts: number[], { out, in: inwards, link = 0 }): void {
  const others = idsOf(stage).filter((id) => !hosts.includes(id));
  if (out) stage.world.network.impair({ from: hosts, to: others, link }, out);
  if (inwards) stage.world.network.impair({ from: others, to: hosts, link }, inwards);
}

/** Sends so many attributes of 100 kB through the ring, which cannot be compressed. */
export function burst(stage: Stage, host: string, count: number): void {
  const prng = new Prng(count);
  for (let at = 0; at < count; at++) {
    const value = Buffer.from(Array.from({ length: 75_000 }, () => prng.below(256)));
    stage.attribute(host, host, `blob${at}`, value.toString("base64"));
  }
}

/** Returns what both daemons of all hosts have logged since a time, in order. */
export function logged({ world }: Stage, since: number, pattern: RegExp): string[] {
  return world.nodes
    .flatMap((sim) => sim.log)
    .filter((line) => parseFloat(line) * 1000 >= since && pattern.test(line))
    .sort((a, b) => parseFloat(a) - parseFloat(b));
}

/** Returns the hosts that have been without quorum since a time. */
export function withoutQuorum(stage: Stage, since: number): string[] {
  const lines = logged(stage, since, /non-primary|unable to form|now isolated/);
  return [...new Set(lines.map((line) => line.trim().split(" ")[1]))].sort();
}

export const losing =
  (lossRate: number) =>
  ({ world }: Stage): void => {
    world.network.lossRate = lossRate;
  };

/** Cuts the power of the host of a service, a while after `spoil` has made the network worse. */
export function powerCut(options, seed: number, spoil = losing(0)) {
  const victim = `server${6 + ((5 * seed) % options.nodes)}`;
  const stage = open(`${FENCED}\nlocation home web 100: ${victim}`, options, seed);
  const { world } = stage;
  const since = world.now;
  spoil(stage);
  stage.pass(5 * world.prng.fraction());
  stage.event(() => world.crash(stage.node(victim)));
  const fencingS = stage.untilLogged("Requesting fencing", 200);
  stage.until("web runs again", () => stage.hostsOf("web") !== "");
  stage.pass(3);
  const harmed = [
    ...withoutQuorum(stage, since),
    ...world.nodes.flatMap((sim) => (sim.isUp ? [] : sim.name)),
  ];
  return { stage, victim, fencingS, harmed: harmed.filter((name) => name !== victim) };
}

/** Boots a host, and returns the seconds until it is a member. */
export function rejoinS(stage: Stage, name: string): number {
  stage.event(() => stage.world.start(stage.node(name)));
  return stage.until(`${name} is a member`, () => isWhole(stage));
}

/** Returns the seconds from the power cut of a stateless address's host until the address is elsewhere. */
export function addressS(options, seed: number): number {
  const victim = `server${6 + ((5 * seed) % options.nodes)}`;
  const stage = open(`${VIP}\nlocation home vip 100: ${victim}`, options, seed);
  stage.event(() => stage.world.crash(stage.node(victim)));
  return stage.until("the address is elsewhere", () => stage.hostsOf("vip") !== "");
}

/** Returns the seconds from the last boot until the cluster has formed. */
export function formingS(options, seed: number, lossRate: number): number {
  const stage = boot(options, seed, lossRate);
  return stage.until("the cluster has formed", () => isWhole(stage));
}

/**
 * Watches the stateless address. Returns a function that tells the least time in seconds from the end of its stop to its start
 * elsewhere: negative with two holders, and infinite if it has not moved.
 */
export function watchMargin({ world }: Stage): () => number {
  let [least, stoppedAt, doubledAt] = [Infinity, -Infinity, undefined];
  world.agents.watch.started = () => {
    if (world.agents.nodesOf("vip").length > 1) doubledAt ??= world.now;
    else least = Math.min(least, world.now - stoppedAt);
  };
  world.agents.watch.stopped = () => {
    stoppedAt = world.now;
    if (doubledAt !== undefined) least = Math.min(least, doubledAt - world.now);
    doubledAt = undefined;
  };
  return () => Math.round(doubledAt === undefined ? least : doubledAt - world.now) / 1000;
}
