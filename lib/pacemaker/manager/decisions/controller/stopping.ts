/** Whether this side has to stop its resources, how urgently, and what it does if no plan comes. */
import type { Millis } from "../../../../base/core.ts";
import { listText } from "../../../../base/list-text.ts";
import { idOf, type XmlElement } from "../../../../base/xml/node.ts";
import type { CibDoc } from "../../../cib/document.ts";
import type { Synapse } from "../../../scheduler/graph/model.ts";
import { isKnownDown, lastEntry } from "../../../status/activity.ts";
import { withNeeded } from "../../../status/dependencies.ts";
import { OpStatus, parseOperation } from "../../../status/history.ts";
import { withoutInstance } from "../../../status/tree.ts";
import { historiesOf } from "../../../status/unreached.ts";
import type { Context } from "../../members/context.ts";
import type { Membership } from "../../members/membership.ts";
import type { Standings } from "../../members/standings/standings.ts";
import type { EarlierCibs } from "../../replication/earlier-cibs.ts";
import { asksToShutDown, type NodeName, nodeState } from "../../values/status-section.ts";
import type { Doubt } from "../doubts/doubt.ts";
import { hasFailedProbe } from "../doubts/out-of-reach.ts";
import type { Mode } from "./input.ts";
import { StopPlan } from "./stop-plan.ts";
import { asShared, wronglyKept } from "./unshared-changes.ts";

/** Stopping everything takes probes, stops and a check. What still fails then will not stop. */
const MOST_PLANS = 8;
/** How long stops wait for the scheduler if nobody takes over without fencing. */
const FENCED_PATIENCE_MS = 10_000;
const SHUTDOWN_PATIENCE_MS = 30_000;

/** Returns whether a resource is known to be up or starting, and has not been told to stop. */
function isCopy(history: XmlElement): boolean {
  const entry = lastEntry(history);
  if (entry === undefined || isKnownDown(history) || hasFailedProbe(history)) return false;
  const { task, status } = parseOperation(entry);
  return task !== "stop" && (task !== "monitor" || status !== OpStatus.pending);
}

interface PlannedCib {
  readonly doc: CibDoc;
  /** What stops although our own configuration leaves it running. */
  readonly due: readonly string[];
}

export class Stopping {
  /** How many more plans this node makes to stop everything by itself; undefined if it does not. */
  private plansLeft: number | undefined;
  /** A resource was found where it was not expected, and no plan since then was empty. */
  mayRunTwice = false;

  constructor(
    private readonly context: Context,
    private readonly membership: Membership,
    private readonly standings: Standings,
    private readonly earlier: EarlierCibs,
  ) {}

  get mode(): Mode {
    if (this.plansLeft !== undefined) return "alone";
    if (this.membership.quorate !== false || !this.context.options.stopsWithoutQuorum)
      return "normal";
    // While the ring has quorum, nobody else takes over, so the managers that are missing get their time.
    const awaitsManagers = this.context.ringHasQuorum && this.standings.in("no-manager").length > 0;
    return awaitsManagers ? "normal" : "must-stop";
  }

  /** The others may be taking over what runs here. */
  private get isOutvoted(): boolean {
    return this.mode !== "normal" && !this.context.ringHasQuorum;
  }

  /** Returns the CIB from which to plan. Until it has stopped what the others take over, this side goes by their configuration. */
  plannedCib(): PlannedCib {
    const { context, nodes } = this;
    const { shared } = this.earlier;
    if (shared === undefined || !this.isOutvoted) return { doc: context.doc, due: [] };
    const due = wronglyKept(shared, context.doc, nodes, context.settings);
    return { doc: due.length > 0 ? asShared(shared, context.doc, nodes) : context.doc, due };
  }

  /** The controller makes a plan from this CIB. */
  planBegins({ due }: PlannedCib): void {
    const reason = "the other nodes may not know that it is unmanaged, and take it over";
    for (const id of due) this.context.log("warning", `Stopping ${id}: ${reason}`);
    this.earlier.planBegins(due.length > 0);
    // What is started by hand from now on is left alone.
    if (due.length === 0 && this.isOutvoted) this.earlier.forgetShared();
  }

  setAlone(isAlone: boolean): void {
    this.plansLeft = isAlone ? MOST_PLANS : undefined;
  }

  /** Counts plans of a node that is alone. Returns whether it gives up. */
  spend(plans: number): boolean {
    if (this.plansLeft !== undefined) this.plansLeft -= plans;
    return (this.plansLeft ?? 0) < 0;
  }

  /** The others take over after a fixed time, or nobody would fence this node. */
  private get isUrgent(): boolean {
    const { mode } = this;
    return mode === "alone" || (mode === "must-stop" && this.context.options.takesOverUnfenced);
  }

  /** A host that has just booted without quorum runs nothing, so its probes may take their time. */
  get isProbingUrgent(): boolean {
    const mayRun =
      this.membership.hadQuorum || this.mayRunTwice || this.context.config.hasPredecessor;
    return mayRun === true && this.isUrgent;
  }

  /**
   * Returns whether it would do harm to take a slow probe for a find. Nobody waits for the stop of
   * what needs no quorum, and the copy that does run would be restarted as one of two.
   */
  canAwait({ cause, resource }: Doubt): boolean {
    if (cause !== "slow-probe" || this.mode !== "must-stop") return false;
    const { doc, settings } = this.context;
    const isFree = (id: string): boolean => settings.primitive(id)?.requires === "nothing";
    const runs = ({ id }: NodeName): boolean =>
      historiesOf(nodeState(doc, id)).some((one) => idOf(one) === resource && isCopy(one));
    if (!isFree(resource) || !this.standings.in("member").some(runs)) return false;
    return [...withNeeded(settings.configured.status, [withoutInstance(resource)])].every(isFree);
  }

  /** The members on which nothing may stay. */
  private get nodes(): readonly NodeName[] {
    const mustStop = ({ id }: NodeName): boolean =>
      this.mode !== "normal" || asksToShutDown(this.context.doc, id);
    return this.standings.in("member").filter(mustStop);
  }

  /** Returns how long stops can wait for a plan. @param hasFailed the scheduler has just failed */
  patience(hasFailed: boolean): Millis {
    if (this.mode === "normal") return this.nodes.length > 0 ? SHUTDOWN_PATIENCE_MS : Infinity;
    if (hasFailed) return 0;
    return this.isUrgent ? this.context.ringTimers.tokenMs / 2 : FENCED_PATIENCE_MS;
  }

  /** Returns the stops without asking the scheduler. */
  stops(doubts: readonly Doubt[]): readonly Synapse[] {
    const { context, nodes } = this;
    const { synapses } = new StopPlan(context, doubts, nodes, this.mode);
    if (synapses.length === 0 || this.spend(1)) return [];
    const names = listText(nodes.map(({ uname }) => uname));
    context.log("error", `There is no plan in time: stopping on ${names} without the scheduler`);
    return synapses;
  }
}
