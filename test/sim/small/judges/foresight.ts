/** The answer at rest to "would the service run again?" is what a power cut of its node then does. */
import { voteKnowledge } from "../../../../lib/diagnosis/command/ring-knowledge.ts";
import type { LossFacts } from "../../../../lib/diagnosis/forecast/node-loss.ts";
import {
  type Survival,
  survivalOf,
  survivalText,
} from "../../../../lib/diagnosis/forecast/survival.ts";
import type { ClusterStatus } from "../../../../lib/pacemaker/status/state.ts";
import type { SimNode } from "../../../../lib/simulator/sim-node.ts";
import { decodeVotequorumInfo } from "../../../../lib/wire/ipc/services-votequorum.ts";
import { Violation } from "../../audits/violation.ts";
import type { Thing } from "../clusters.ts";
import type { SmallEvent } from "../events.ts";
import { isWhole, works } from "../hosts.ts";
import type { Trial } from "../trial.ts";
import type { Judge } from "./judge.ts";
import { isDisabled } from "./status.ts";

const DEVICE = { votes: 1, algorithm: "ffsplit", tieBreaker: "lowest" } as const;

export class Foresight implements Judge {
  private restedAt: number | undefined;
  private foreseen: Survival | undefined;

  constructor(private readonly trial: Trial) {
    this.restedAt = trial.world.now;
  }

  /** The service, without the resources that only come after it. */
  private get things(): readonly Thing[] {
    const { things, others = [] } = this.trial.cluster;
    return things.filter(({ ids }) => !others.includes(ids[0]));
  }

  /** The search cuts the power at each rest, so the question can wait until then. */
  striking({ kind, hosts }: SmallEvent): void {
    const { world } = this.trial;
    const isAsked = kind === "off" && world.now === this.restedAt;
    const victim = world.nodes.find((sim) => isAsked && sim.id === hosts[0] && works(sim));
    this.restedAt = undefined;
    this.foreseen = victim && this.answerOn(victim);
  }

  /** No forecast knows that an agent will fail. */
  failing(): void {
    this.foreseen = undefined;
  }

  atRest(): void {
    const { trial, foreseen } = this;
    this.restedAt = trial.world.now;
    if (foreseen === undefined) return;
    const isPromised = foreseen.answer === "yes";
    // Fencing boots the lost host, which may then get the service back.
    const runs = this.things.every((thing) =>
      trial.holdersOf(thing).some(({ name }) => isPromised || name !== foreseen.node),
    );
    if (runs !== isPromised) throw new Violation(`a wrong forecast: ${survivalText([foreseen])}`);
  }

  private answerOn(victim: SimNode): Survival | undefined {
    const { trial } = this;
    const { world, cluster } = trial;
    if (!this.things.every((thing) => trial.holdersOf(thing).includes(victim))) return undefined;
    if (this.things.some((thing) => trial.isMovedUnseen(thing, victim))) return undefined;
    const status = trial.statusOn(victim);
    const facts = this.factsOn(victim, status);
    const names = [cluster.service, ...cluster.things[0].ids];
    const found = survivalOf(status, facts).find(({ service }) => names.includes(service));
    // A service that is meant to be stopped has no forecast, even if it still runs because it is left alone.
    if (found === undefined && trial.has("disable") && isDisabled(trial, status)) return undefined;
    if (found === undefined || found.answer === "unknown") {
      // Nobody knows what has become of something that has failed to stop, or that has failed and is left alone.
      const isLeftFailed = status.failures.some(
        ({ resource }) => resource.failed && !resource.managed && names.includes(resource.name),
      );
      if (isWhole(world) && !trial.failures.isAnyStuck && !isLeftFailed)
        throw new Violation("no forecast in a cluster that is whole and at rest");
      return undefined;
    }
    // A host that this ring cannot reach may do better than the ring can know.
    const hasOutsider = world.nodes.some((sim) => works(sim) && !facts.members.includes(sim.name));
    return found.answer === "no" && hasOutsider ? undefined : found;
  }

  /** Reads the answers of the host's corosync without a request, which would change the run. */
  private factsOn({ node }: SimNode, { nodes }: ClusterStatus): LossFacts {
    const { world } = this.trial;
    const service = node.corosync["voteServices"]["clients"];
    const infos = world.nodes.flatMap(({ id }) => decodeVotequorumInfo(service["info"](id)) ?? []);
    const settings = { device: world.device && DEVICE, tieBreaker: undefined };
    const known = voteKnowledge(nodes, new Map(infos.map((one) => [one.nodeId, one])), settings);
    return { ...known, timers: world.timers };
  }
}
