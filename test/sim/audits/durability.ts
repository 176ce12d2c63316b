/**
 * Checks lib/SAFETY.md "Safety rules" 4 and 5 during faults. A membership that acknowledges with quorum has every change
 * that was ever acknowledged with quorum. Where the manager works, clients get their answer within a time limit, whatever the
 * disks do.
 */
import { findById } from "../../../lib/base/xml/index.ts";
import type { SimNode } from "../../../lib/simulator/sim-node.ts";
import type { World } from "../../../lib/simulator/world.ts";
import type { Workload } from "../workload.ts";
import { Violation } from "./violation.ts";

/** A ring needs only milliseconds, unless it loses its token. An error about a full disk is an answer, too. */
const ANSWER_TOKENS = 5;

interface Calm {
  readonly label: string;
  readonly quorate: boolean;
  readonly since: number;
}

export class Durability {
  /** Since when nothing has changed in a node's surroundings. */
  private readonly calm = new Map<number, Calm>();
  private readonly confirmed = new Map<number, string>();

  check(world: World, sim: SimNode, workload: Workload): void {
    const view = world.view(sim);
    const { membership, durable } = view ?? {};
    if (view === undefined || durable === undefined || membership?.isSynchronised !== true) {
      this.calm.delete(sim.id);
      return;
    }
    const { label } = membership;
    // Without a usable configuration, a membership accepts no change and acts on nothing (rule 22).
    const isInert = view.lineage?.problem !== undefined;
    if (durable.isConfirmed && !isInert && this.confirmed.get(sim.id) !== label) {
      this.confirmed.set(sim.id, label);
      // A member that receives messages late may confirm a round that the others have already left, or in which they are
      // ahead.
      const before = workload.acknowledged.filter(
        (one) => one.round <= membership.roundSeq && one.label !== label,
      );
      for (const { mark, quorate } of before) {
        if (quorate && findById(view.doc.root, mark) === undefined) {
          throw new Violation(`${sim.name} has quorum without ${mark}, which was acknowledged`);
        }
      }
    }
    this.checkAnswers(world, sim, workload, label, durable.isCounted);
  }

  private checkAnswers(
    world: World,
    sim: SimNode,
    workload: Workload,
    label: string,
    quorate: boolean,
  ): void {
    let calm = this.calm.get(sim.id);
    const hasMet = world.view(sim)?.meeting.isOver === true;
    const isStill = hasMet && world.network.isSound && this.isServed(world, sim, quorate);
    if (calm?.label !== label || calm.quorate !== quorate || !isStill) {
      calm = { label, quorate, since: world.now };
      this.calm.set(sim.id, calm);
      return;
    }
    const answerMs = ANSWER_TOKENS * (world.options.tokenMs ?? 1000);
    if (world.now - calm.since < answerMs) return;
    for (const { mark, sentAt } of workload.unanswered(sim)) {
      if (world.now - sentAt < answerMs) continue;
      throw new Violation(`${mark} on ${sim.name} is not answered after ${answerMs} ms of calm`);
    }
  }

  /**
   * Whether clients can expect an answer: the node's manager works, and so do those of enough other members whose disks are
   * not full; or all managers work, even with full disks.
   */
  private isServed(world: World, sim: SimNode, quorate: boolean): boolean {
    const works = ({ node, disk, writes }: SimNode) =>
      !node.isManagerHeld && disk.slowMs === 0 && writes?.isBusy !== true;
    const ids = world.view(sim)?.membership.members ?? [];
    const members = world.nodes.filter((n) => ids.includes(n.id));
    // Somebody is missing, so the membership is about to end.
    const ring = world.view(sim)?.membership.ringMembers ?? [];
    const isWhole =
      members.every(({ node }) => node.manager !== undefined) &&
      world.nodes.every(
        ({ id, node }) =>
          !ring.includes(id) || (node.corosync !== undefined && !node.isCorosyncHeld),
      );
    if (!isWhole) return false;
    if (members.every(works)) return true;
    const working = members.filter((n) => works(n) && n.disk.fullness === 0).length;
    // The device has a vote but no disk, so more than half of the nodes may be needed.
    const votes = world.nodes.length + (world.options.hasDevice === true ? 1 : 0);
    return quorate && works(sim) && 2 * working > votes;
  }
}
