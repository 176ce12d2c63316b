/**
 * Tracks the doubts (doubt.ts) that arise from delivered messages. Every member does so, because
 * any of them may be the next controller.
 */

import { Exit } from "../../../../base/exit.ts";
import { attr, idOf, type XmlElement } from "../../../../base/xml/node.ts";
import type { TransitionGraph } from "../../../scheduler/graph/model.ts";
import { lastEntry } from "../../../status/activity.ts";
import { OpStatus } from "../../../status/history.ts";
import type { ResourceState } from "../../../status/state.ts";
import { topOf } from "../../../status/tree.ts";
import { historiesOf, isUnprobed } from "../../../status/unreached.ts";
import type { Agent } from "../../members/activity.ts";
import type { Context } from "../../members/context.ts";
import type { Membership } from "../../members/membership.ts";
import {
  type AgentOperation,
  effectiveRc,
  foundActive,
  isProbe,
  probes,
} from "../../members/operations/history.ts";
import type { NodeStanding, Standings } from "../../members/standings/standings.ts";
import { Claims } from "../../replication/claims/claims.ts";
import { isDeleted } from "../../replication/claims/configured.ts";
import { isLeftAlone, keptOn } from "../../replication/claims/kept.ts";
import { CONTAINER, hostOf, isInReach, isRemote } from "../../replication/remote/state.ts";
import type { Result } from "../../values/messages.ts";
import {
  type NodeName,
  nameIn,
  nodeState,
  nodeStates,
  pendingEntries,
  stateNamed,
} from "../../values/status-section.ts";
import { DeletedResources } from "./deleted-resources.ts";
import type { Doubt } from "./doubt.ts";
import { Migrations } from "./migrations.ts";
import { type ClaimedOn, hasFailedProbe } from "./out-of-reach.ts";
import { Replacements, type Waiting } from "./replacements.ts";
import { Unmanaged } from "./unmanaged.ts";

export const SLOW_PROBE = "Slow probe";

/**
 * An agent that cannot work on a node fails in its probe, and then in its stop.
 * `resource-discovery=never` and a clean-up are the fix, which must not lead to the same probe.
 */
function hasOnlyFailed(history: XmlElement): boolean {
  const { children } = history;
  const isStop = (entry: XmlElement): boolean => attr(entry, "operation") === "stop";
  return hasFailedProbe(history) || (hasFailedStop(history) && children.every(isStop));
}

function hasFailedStop(history: XmlElement): boolean {
  const last = lastEntry(history);
  const isOver = last !== undefined && attr(last, "op-status") !== String(OpStatus.pending);
  return isOver && attr(last, "operation") === "stop";
}

/** Returns on how many nodes a history may be claimed before that is suspect. Claims do not tell which instances are promoted. */
function mostCopies(primitive: ResourceState): number {
  const { clone, promotable, unique } = topOf(primitive);
  if (promotable) return 0;
  return clone === undefined || unique ? 1 : clone.max;
}

export interface DoubtParts {
  readonly context: Context;
  readonly membership: Membership;
  readonly standings: Standings;
  /** Returns the unique parameters of an agent, as far as this node has read its meta-data. */
  uniqueOf(agent: Agent): readonly string[];
}

export class Doubts {
  readonly claims: Claims;
  readonly replacements: Replacements;
  readonly migrations: Migrations;
  readonly deleted: DeletedResources;
  readonly unmanaged: Unmanaged;
  private readonly context: Context;
  private readonly membership: Membership;
  private readonly standings: Standings;
  /** The probes of a side that must stop: they hold up the stops that depend on them. */
  private urgentProbes: "none" | "running" | "slow" = "none";

  constructor(
    parts: DoubtParts,
    private readonly trigger: (reason: string) => void,
  ) {
    const { context, membership, standings } = parts;
    this.context = context;
    this.membership = membership;
    this.standings = standings;
    this.claims = new Claims(context, membership, (node, resource) => {
      if (this.replacements.awaits(node, resource)) trigger("Former resource stopped");
    });
    this.replacements = new Replacements(context, standings, this.claims, (agent) =>
      parts.uniqueOf(agent),
    );
    this.migrations = new Migrations(context, standings, this.claims, trigger);
    this.deleted = new DeletedResources(context, membership, this.claims);
    this.unmanaged = new Unmanaged(context, membership, this.claims, trigger);
  }

  /** The nodes on the ring that may run something, and cannot be asked. */
  private get withoutManager(): readonly NodeStanding[] {
    const { ringMembers } = this.membership;
    return this.standings.all.filter(
      ({ mayRun, nodeId = -1 }) => mayRun && ringMembers.includes(nodeId),
    );
  }

  /** A node carries out an instruction. */
  instructed(operation: AgentOperation, node: NodeName): void {
    const { resource } = operation;
    const { claims, standings } = this;
    this.migrations.began(operation, node.uname);
    this.unmanaged.instructed(operation, node, this.migrations.concerns(resource));
    claims.instructed(operation, node);
    if (operation.operation === "start")
      for (const lost of standings.givingUp(resource)) claims.takeOver(lost, resource);
    const isGone = operation.operation === "delete" && isDeleted(this.context.doc, resource);
    if (isGone && !this.migrations.isAnyUnasked) claims.release(resource);
  }

  /** Takes a result of a node. */
  answered(result: Result, node: NodeName): void {
    this.claims.answered(node, result);
    if (foundActive(result)) this.unmanaged.found(result.resource, node);
    const { resource, operation, status } = result;
    if (probes(result)) this.unmanaged.probed(resource, node.id, result.isExcused === true);
    const rc = operation === "monitor" && status === OpStatus.done && effectiveRc(result.rc);
    if (rc === Exit.ok || rc === Exit.promoted) {
      const copy = { resource, nodeId: node.id, isPromoted: rc === Exit.promoted };
      this.unmanaged.monitored(copy, this.withoutManager);
    }
    if (this.migrations.ended(node.uname, result)) this.trigger("Migration abandoned");
  }

  /**
   * A tool has a node forget a resource, or all if the id is "". That ends no claim, unless nothing else could. So a deleted resource
   * that the cluster leaves alone is forgotten: that is how a running service is taken out of it.
   */
  cleanUp(resource: string, node: NodeName): void {
    const { doc, settings } = this.context;
    const histories = new Map(historiesOf(nodeState(doc, node.id)).map((one) => [idOf(one), one]));
    const mayAnswer = isInReach(doc, this.membership, node.uname);
    // Nothing else would demand their probes once they are deleted.
    for (const [id, history] of histories)
      if ([id, ""].includes(resource) && history.children.length === 0)
        this.claims.guess(node, history);
    for (const id of resource === "" ? [...this.claims.on(node.id).keys()] : [resource]) {
      const history = histories.get(id);
      const isGivenUp =
        isDeleted(doc, id) &&
        (isLeftAlone(settings, id, node.uname) ||
          this.claims.launchOf(node, id) === undefined ||
          (history !== undefined && hasFailedStop(history)));
      // Somebody may have started a blocked resource on another node.
      if (history !== undefined && this.unmanaged.mayBeBlocked(history)) this.unmanaged.outdate(id);
      const ends = isGivenUp || (history !== undefined && hasOnlyFailed(history));
      if (mayAnswer) this.claims.endWithHistory(node, id, ends);
      else if (isGivenUp) this.claims.end(node, id);
    }
  }

  /** Takes each plan, and returns the resources that must not start yet although the scheduler sees no reason. */
  waitingIn(graph: TransitionGraph): Waiting {
    const { starts, probes } = this.replacements.waitingIn(graph);
    return { starts: new Set([...starts, ...this.migrations.onLostTargets]), probes };
  }

  /** Returns what a node without a manager may be running although its history lacks it, and what it does not stop. */
  claimedOn(node: NodeStanding): ClaimedOn {
    const { doc, settings } = this.context;
    const state = nodeState(doc, node.id);
    const unlisted = state === undefined ? [] : this.claims.unlisted(state);
    return {
      unlisted: unlisted.flatMap(([id, { endsWithManager }]) => (endsWithManager ? [] : id)),
      ...(node.mayRun && { unproven: this.unmanaged.unprovenOn(node.id) }),
      kept: keptOn(node, this.claims.on(node.id), settings),
    };
  }

  /**
   * Takes each plan. If others will soon take over without fencing this node, its probes get half
   * a token timeout. Then their resources count as active, and the stop ends the probe.
   */
  planned({ synapses }: TransitionGraph, isUrgent: boolean): void {
    const hasProbes = isUrgent && synapses.some(({ actions }) => actions.some(isProbe));
    if (!isUrgent || synapses.length === 0) {
      this.context.cancel("slow-probes");
      this.urgentProbes = "none";
    } else if (hasProbes && this.urgentProbes !== "running") {
      this.context.after("slow-probes", this.context.ringTimers.tokenMs / 2, () => {
        this.urgentProbes = "slow";
        this.trigger(SLOW_PROBE);
      });
      this.urgentProbes = this.urgentProbes === "slow" ? "slow" : "running";
    }
  }

  /** Returns whether a resource was seen on a node, and nothing has proved that it is stopped there. */
  isClaimed(resource: string, uname: string): boolean {
    const state = stateNamed(this.context.doc, uname);
    const claim = state && this.claims.on(idOf(state)).get(resource);
    return claim !== undefined && claim.isGuess !== true;
  }

  /** Returns the nodes in reach on which a resource is claimed, if it is taken over without fencing. */
  private copiesOf(resource: string): readonly string[] {
    const { doc, settings } = this.context;
    return (settings.isTakenOverUnfenced(resource) ? nodeStates(doc) : [])
      .map((state) => nameIn(state).uname)
      .filter((uname) => isInReach(doc, this.membership, uname))
      .filter((uname) => this.isClaimed(resource, uname));
  }

  /** Returns whether a resource that may run only once is claimed on this node and on another, apart from the ends of a migration. */
  mayBeSecond(resource: string, uname: string): boolean {
    if (!this.isClaimed(resource, uname) || this.migrations.isOpenAt(resource, uname)) return false;
    const primitive = this.context.settings.primitive(resource);
    const isSingle = primitive?.unique === true && !primitive.fenceDevice;
    return isSingle && this.copiesOf(resource).length > 1;
  }

  /** The claims leave it open whether a resource is active too often, so that it is worth asking the scheduler. */
  get mayBeTooActive(): boolean {
    const { doc, settings } = this.context;
    const claimed = new Set(
      nodeStates(doc).flatMap((one) => [...this.claims.on(idOf(one)).keys()]),
    );
    try {
      return claimed.values().some((id) => {
        const primitive = settings.primitive(id);
        return primitive !== undefined && this.copiesOf(id).length > mostCopies(primitive);
      });
    } catch {
      // No plan can be made either, which the log says.
      return false;
    }
  }

  /**
   * Returns all present doubts.
   * @param overdue transition keys of the operations whose results were given up
   * @param isUrgent as for `planned`
   */
  all(
    overdue: ReadonlyMap<string, unknown>,
    isUrgent: boolean,
    mustStop: boolean,
  ): readonly Doubt[] {
    const isSlow = isUrgent && this.urgentProbes === "slow";
    const { doc, options } = this.context;
    const pending =
      isSlow || overdue.size > 0 || options.takesOverUnfenced ? pendingEntries(doc) : [];
    const unanswered = pending.flatMap(({ node, resource, entry }): readonly Doubt[] => {
      const isProbing = attr(entry, "operation") === "monitor" && attr(entry, "interval") === "0";
      const where = { node, resource, entry: idOf(entry) };
      if (isProbing && (isSlow || (!mustStop && this.mayBeSecond(resource, node.uname))))
        return [{ cause: "slow-probe", ...where }];
      return overdue.has(attr(entry, "transition-key") ?? "")
        ? [{ cause: "overdue", ...where }]
        : [];
    });
    // The rest of a migration tells where its resource is, and a probe would break it off.
    const unconfirmed = this.unmanaged
      .doubts(mustStop, this.withoutManager)
      .filter(({ resource, node }) => !this.migrations.isOpenAt(resource, node.uname));
    return [
      ...this.lostHistories(),
      ...unconfirmed,
      ...this.migrations.doubts(mustStop),
      ...unanswered,
    ];
  }

  /** Differs: the originals take such a resource for stopped if it is not to be probed, and start a second copy. */
  private lostHistories(): readonly Doubt[] {
    const { doc } = this.context;
    return nodeStates(doc).flatMap((state) => {
      const node = nameIn(state);
      // What may run on a host without a connection is out of reach, and nothing else shall wait for that host.
      const isHost = isRemote(doc, node.id) && attr(state, CONTAINER) === undefined;
      if (isHost && hostOf(doc, node.id) === undefined) return [];
      return [
        ...historiesOf(state).filter(isUnprobed).map(idOf),
        ...this.claims.unlisted(state).map(([id]) => id),
      ].map((resource) => ({ cause: "history-lost" as const, node, resource }));
    });
  }
}
