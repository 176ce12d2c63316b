/**
 * Tracks the doubts (doubt.ts) that arise from delivered messages. Every member does so, because
 * any of them may be the next controller.
 */
import { attr, idOf, type XmlElement } from "../../../base/xml/node.ts";
import type { TransitionGraph } from "../../scheduler/graph/model.ts";
import { isKnownDown } from "../../status/activity.ts";
import { historiesOf, isUnprobed } from "../../status/unreached.ts";
import type { Context } from "../context.ts";
import type { Membership } from "../membership.ts";
import { type AgentOperation, isProbe, isRecorded } from "../operations/history.ts";
import { CONTAINER, hostOf, isRemote } from "../remote/state.ts";
import type { Standings } from "../standings/standings.ts";
import { type NodeName, nameIn, nodeState, nodeStates, pendingEntries } from "../status-section.ts";
import { DeletedResources, isDeleted } from "./deleted-resources.ts";
import type { Doubt } from "./doubt.ts";
import { Migrations } from "./migrations.ts";
import { hasFailedProbe } from "./out-of-reach.ts";

/**
 * An agent that cannot work on a node fails in its probe, and then in its stop.
 * `resource-discovery=never` and a clean-up are the fix, which must not lead to the same probe.
 */
function hasOnlyFailed(history: XmlElement): boolean {
  const { children } = history;
  const isStop = (entry: XmlElement): boolean => attr(entry, "operation") === "stop";
  return hasFailedProbe(history) || (children.length > 0 && children.every(isStop));
}

export class Doubts {
  readonly migrations: Migrations;
  readonly deleted: DeletedResources;
  /** By CIB id of the node: what was active there at a clean-up and has had no operation since, with whether it is probed. */
  private readonly cleanedUp = new Map<string, Map<string, boolean>>();
  /** The probes of a side that must stop: they hold up the stops that depend on them. */
  private urgentProbes: "none" | "running" | "slow" = "none";

  constructor(
    private readonly context: Context,
    membership: Membership,
    private readonly standings: Standings,
    private readonly trigger: (reason: string) => void,
  ) {
    this.migrations = new Migrations(context, standings);
    this.deleted = new DeletedResources(
      context,
      membership,
      (resource, nodeId) => this.cleanedUp.get(nodeId)?.has(resource) === true,
    );
  }

  /** A node carries out an instruction. */
  instructed(operation: AgentOperation, node: NodeName): void {
    const { resource, intervalMs } = operation;
    this.migrations.began(operation, node.uname);
    this.deleted.instructed(operation, node);
    if (operation.operation === "start") this.standings.started(resource);
    if (intervalMs > 0 || !isRecorded(operation.operation)) return;
    this.cleanedUp.get(node.id)?.delete(resource);
  }

  /** A tool has a node forget a resource, or all if the id is "". One that is deleted by then is meant to be forgotten. */
  cleanUp(resource: string, node: NodeName): void {
    const { doc } = this.context;
    const isMeant = (id: string): boolean => resource === "" || id === resource;
    const own = this.cleanedUp.get(node.id) ?? new Map<string, boolean>();
    this.cleanedUp.set(node.id, own);
    for (const history of historiesOf(nodeState(doc, node.id))) {
      const id = idOf(history);
      if (isMeant(id) && !isKnownDown(history)) own.set(id, !hasOnlyFailed(history));
    }
    for (const id of own.keys()) if (isMeant(id) && isDeleted(doc, id)) own.delete(id);
  }

  /** All members know that a node is off. */
  nodeIsOff(node: NodeName): void {
    this.cleanedUp.delete(node.id);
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
        this.trigger("Slow probe");
      });
      this.urgentProbes = this.urgentProbes === "slow" ? "slow" : "running";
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
    const pending = isSlow || overdue.size > 0 ? pendingEntries(this.context.doc) : [];
    const unanswered = pending.flatMap(({ node, resource, entry }): readonly Doubt[] => {
      const isProbing = attr(entry, "operation") === "monitor" && attr(entry, "interval") === "0";
      const where = { node, resource, entry: idOf(entry) };
      if (isSlow && isProbing) return [{ cause: "slow-probe", ...where }];
      return overdue.has(attr(entry, "transition-key") ?? "")
        ? [{ cause: "overdue", ...where }]
        : [];
    });
    return [...this.lostHistories(), ...this.migrations.doubts(mustStop), ...unanswered];
  }

  /** Differs: the originals take such a resource for stopped if it is not to be probed, and start a second copy. */
  private lostHistories(): readonly Doubt[] {
    const { doc } = this.context;
    return nodeStates(doc).flatMap((state) => {
      const node = nameIn(state);
      // What may run on a host without a connection is out of reach, and nothing else shall wait for that host.
      const isHost = isRemote(doc, node.id) && attr(state, CONTAINER) === undefined;
      if (isHost && hostOf(doc, node.id) === undefined) return [];
      const cleanedUp = [...(this.cleanedUp.get(node.id) ?? [])];
      return [
        ...historiesOf(state).filter(isUnprobed).map(idOf),
        ...cleanedUp.flatMap(([id, isProbed]) => (isProbed ? id : [])),
      ].map((resource) => ({ cause: "history-lost" as const, node, resource }));
    });
  }
}
