/**
 * The controller of a membership: decides when to make a plan, from what, and when to give it up. It exists on every member, but only
 * the one that the membership selects is active. Placing resources is the scheduler's task, carrying out a plan the transition's.
 * The rules are in BEHAVIOUR.md "Triggers" and "Carrying out a plan", and in lib/SAFETY.md "Safety rules" 6, 9, 11 and 28.
 */

import { listText } from "../../../../base/list-text.ts";
import type { Hold } from "../../../status/holds.ts";
import { INFINITE_PRIORITY } from "../../../transition/engine.ts";
import type { Context } from "../../members/context.ts";
import type { Membership } from "../../members/membership.ts";
import { type AgentOperation, foundActive } from "../../members/operations/history.ts";
import type { Standings } from "../../members/standings/standings.ts";
import type { Timekeeper } from "../../members/timekeeper.ts";
import type { Fencer } from "../../node/fencer/fencer.ts";
import { isAnyWatchdog } from "../../node/fencer/known-watchdogs.ts";
import type { Backlog } from "../../replication/backlog.ts";
import type { EarlierCibs } from "../../replication/earlier-cibs.ts";
import type { Isolation } from "../../replication/isolation.ts";
import { isRemote } from "../../replication/remote/state.ts";
import type { LookAhead, PlanLoop, PlanResult } from "../../values/api.ts";
import type { Result } from "../../values/messages.ts";
import type { NodeName } from "../../values/status-section.ts";
import { withDoubts } from "../doubts/doubt.ts";
import { type DoubtParts, Doubts, SLOW_PROBE } from "../doubts/doubts.ts";
import { Bootstrap } from "./bootstrap.ts";
import { Computation } from "./computation.ts";
import { Demand } from "./demand.ts";
import { Fencing } from "./fencing.ts";
import { HeldBack } from "./held-back.ts";
import { type ActiveHold, type HoldParts, holdsOf } from "./holds.ts";
import { InFlight } from "./in-flight.ts";
import type { InputFacts } from "./independent-part.ts";
import { type SchedulerInput, schedulerInput } from "./input.ts";
import { joined, Overlap } from "./overlap.ts";
import { Pacing, recheckDelay } from "./pacing.ts";
import { Permit, withoutHidden, withSafeSequence } from "./permitted.ts";
import { PlanHistory } from "./plan-history.ts";
import { PlanLog } from "./plan-log.ts";
import { takeResult } from "./results.ts";
import { RunningPlans } from "./running-plans.ts";
import { type ChangedAttribute, Scores } from "./scores.ts";
import { SecondCopies } from "./second-copies.ts";
import { Starvation } from "./starvation.ts";
import { Stopping } from "./stopping.ts";
import { Throttle } from "./throttle.ts";

export const ATTRIBUTE_CHANGE = "Transient attribute change";

/** Returns whether a plan stops something that must not start again before the next event. */
const stopsOnly = ({ findings }: PlanResult): boolean =>
  findings.some((one) => one.kind === "too-active" && one.reaction === "stop_only");

/** The parts of the manager that the controller asks. */
export interface ControllerParts extends HoldParts, DoubtParts {
  readonly backlog: Backlog;
  readonly earlier: EarlierCibs;
  readonly fencer: Fencer;
  readonly timekeeper: Timekeeper;
  readonly isolation: Isolation;
}

/** The input of a plan, and the cluster at that moment. */
interface PlanRequest extends SchedulerInput, Pick<InputFacts, "doc" | "unfinished"> {
  /** Operations in progress allowed only fencing. */
  readonly onlyFences: boolean;
}

type ControllerState =
  "S_PENDING" | "S_NOT_DC" | "S_TRANSITION_ENGINE" | "S_POLICY_ENGINE" | "S_IDLE";

export class Controller {
  readonly inFlight = new InFlight();
  readonly doubts: Doubts;
  /** Groups of another cluster manager on this ring; while there are any, nothing is started. */
  foreign: readonly string[] = [];
  private readonly stopping: Stopping;
  private readonly copies: SecondCopies;
  /** The awaited schedule was asked for in spite of the holds, so only what ends second copies is carried out. */
  private isOnlyAsking = false;
  readonly bootstrap: Bootstrap;
  private readonly context: Context;
  private readonly membership: Membership;
  readonly fencing: Fencing;
  /** A round is in progress: it is not decided yet whose state is adopted. */
  private isPending = true;
  private meetsBy = 0;
  readonly throttle: Throttle;
  private readonly standings: Standings;
  private readonly planLog: PlanLog;
  private readonly plans: PlanHistory;
  private request: PlanRequest | undefined;
  private readonly permit: Permit;
  readonly computation: Computation;
  readonly pacing: Pacing;
  readonly running: RunningPlans;
  private readonly scores: Scores;
  private readonly starvation: Starvation;
  private readonly demand: Demand;
  private readonly overlap: Overlap;
  /** The loop that the last plan has found. */
  private loop: PlanLoop | undefined;
  private readonly heldBack: HeldBack;

  constructor(private readonly parts: ControllerParts) {
    const { context, membership, standings, fencer } = parts;
    this.context = context;
    this.membership = membership;
    this.standings = standings;
    this.bootstrap = new Bootstrap(context, membership, fencer, parts.durable);
    const trigger = (reason: string, cause?: string) =>
      this.trigger(reason, INFINITE_PRIORITY, cause);
    this.fencing = new Fencing(context, membership, fencer, {
      confirm: (action, failed, follows) => this.running.fenced(action, failed, follows),
      trigger,
    });
    this.stopping = new Stopping(context, membership, standings, parts.earlier);
    this.permit = new Permit(context, membership);
    this.doubts = new Doubts(parts, trigger);
    this.copies = new SecondCopies(context, membership, this.doubts);
    this.heldBack = new HeldBack(context);
    this.throttle = new Throttle(context, membership);
    this.planLog = new PlanLog((level, text) => context.log(level, text));
    this.plans = new PlanHistory(context, membership);
    this.pacing = new Pacing(context);
    this.computation = new Computation(context, this.pacing, {
      request: (id) => this.compute(id),
      take: (result) => {
        const { hidden, doc } = this.request!;
        const meant = withoutHidden(result.graph, hidden, doc);
        const graph = withSafeSequence(meant, this.context.options.takesOverUnfenced);
        this.computed({ ...result, graph });
        const { objection } = this.scores;
        if (objection !== undefined) trigger(ATTRIBUTE_CHANGE, objection.cause);
      },
      undo: () => this.running.discard(this.running.last, "Internal error"),
      patience: (hasFailed) => this.stopping.patience(hasFailed),
      stopWithoutPlan: () => this.stopWithoutPlan(),
    });
    this.starvation = new Starvation(context, parts.backlog, () => this.computation.isRunning);
    this.demand = new Demand(context);
    this.overlap = new Overlap(context, membership);
    this.running = new RunningPlans(context, membership, {
      inFlight: this.inFlight,
      fencing: this.fencing,
      demand: this.demand,
      overlap: this.overlap,
      pacing: this.pacing,
      history: this.plans,
      log: this.planLog,
      throttle: this.throttle,
      trigger,
      mustStop: () => this.mustStop,
    });
    this.scores = new Scores(context, this.running);
  }

  /** The state that crmadmin shows. A tool that waits for rest must not take a wait that the status lacks for the end. */
  get shownState(): ControllerState {
    const { state } = this;
    return state === "S_IDLE" && this.heldBack.hidesWait ? "S_POLICY_ENGINE" : state;
  }

  get state(): ControllerState {
    if (this.isPending) return "S_PENDING";
    if (!this.membership.isController) return "S_NOT_DC";
    if (this.running.all.length > 0) return "S_TRANSITION_ENGINE";
    return this.demand.isNeeded || this.scores.areWaiting ? "S_POLICY_ENGINE" : "S_IDLE";
  }

  get isIdle(): boolean {
    return this.state === "S_IDLE";
  }

  /** Begins or ends the time in which this node stops everything. */
  stopAll(isWanted: boolean): void {
    this.stopping.setAlone(isWanted);
  }

  /** A new membership is being formed: discards the plan of the old one. Operations in progress remain in `inFlight`. */
  suspend(): void {
    this.isPending = true;
    this.running.suspend();
    this.scores.take();
    this.computation.discard();
    this.computation.reset();
    this.bootstrap.roundBegins();
    this.fencing.suspend();
    this.request = undefined;
    this.permit.reset();
    this.starvation.reset();
    this.doubts.deleted.reset();
    this.context.cancel("recheck");
  }

  /** The new membership is synchronised. */
  resume(): void {
    const { members, isController } = this.membership;
    this.inFlight.keep(members);
    this.meetsBy ||= this.context.now + this.context.lossMs;
    this.isPending = false;
    this.copies.suspect();
    if (isController) this.running.uuid ||= this.context.uuid();
    const gone = this.membership.lost.map((id) => this.membership.nameOf(id));
    this.plans.needed(gone.length > 0 ? `${listText(gone)} gone` : "a new membership");
  }

  /**
   * Requests a new plan. Plans that are being carried out are aborted: each only finishes what it has started, and what has at least this
   * priority. With 0, it is carried out completely.
   * @param cause what happened, for the history
   */
  trigger(reason: string, priority = INFINITE_PRIORITY, cause = reason): void {
    if (!this.membership.isController) return;
    this.plans.needed(cause);
    this.pacing.triggered(reason, cause);
    if (reason === SLOW_PROBE && this.running.all.some((plan) => plan.awaitsProbe))
      this.replaceStops(reason);
    for (const transition of this.running.all) transition.abort(priority, reason);
    this.demand.triggered();
    // Agents may set attributes all the time, and these only affect which copy stays.
    if (!this.isOnlyAsking || reason !== ATTRIBUTE_CHANGE) this.computation.discard();
  }

  attributeChanged(change: ChangedAttribute): void {
    if (!this.scores.keep(change)) this.trigger(ATTRIBUTE_CHANGE, undefined, change.cause);
  }

  /** A plan that is being made is not given up for scores, or a stream of them would prevent all plans. */
  private planForScores(): void {
    if (this.computation.isRunning) return;
    for (const { cause } of this.scores.take()) this.trigger(ATTRIBUTE_CHANGE, 0, cause);
  }

  /**
   * A resource now counts as active, so it has to stop, before what it depends on. A plan that
   * stops everything lacks that stop, and no abort ends it. This is progress, so it does not count.
   */
  private replaceStops(reason: string): void {
    for (const transition of this.stopsAll ? this.running.all : []) {
      this.stopping.spend(-1);
      this.running.discard(transition, reason);
    }
  }

  /** Does whatever is possible now; called at the end of every step. */
  consider(): void {
    const { isController, isSynchronised, label } = this.membership;
    this.doubts.unmanaged.update();
    if (isController) this.plan();
    if (!isSynchronised || this.isPending) return;
    this.heldBack.report(label, isController ? this.shownHolds() : []);
  }

  private holds(): readonly ActiveHold[] {
    const { running } = this;
    return holdsOf({
      ...this.parts,
      inFlight: this.inFlight,
      mustStop: this.mustStop,
      mayRunTwice: this.stopping.mayRunTwice,
      isNeeded:
        this.state === "S_POLICY_ENGINE" ||
        running.all.some(({ engine }) => engine.completion === "restart"),
      isFencingUrgent: this.isFencingUrgent,
      rest: this.mayOverlap
        ? joined([this.overlap.rest, ...running.all.map(({ rest }) => rest)])
        : "all",
      computation: this.computation,
      delayedUntil: this.pacing.delayedUntil,
      meetsBy: this.meetsBy,
      foreignGroups: this.foreign,
    });
  }

  private shownHolds(): readonly Hold[] {
    const active = this.holds().filter(
      ({ blocks }) => blocks !== "starts" || this.permit.lacksStarts,
    );
    const { leftAlone = [] } = this.request ?? {};
    const own = [...active.map(({ shown }) => shown), ...leftAlone];
    const resources = this.loop?.held ?? [];
    const looping = resources.length > 0 ? [{ reason: "loop", nodes: [], resources }] : [];
    return [
      ...own,
      ...looping,
      ...this.doubts.replacements.holds,
      ...this.fencing.holds,
      ...this.pacing.holds,
    ];
  }

  private plan(): void {
    const { inFlight, running } = this;
    this.fencing.announceDeaths();
    const isActive = this.state === "S_POLICY_ENGINE" || running.all.length > 0;
    const hasLost = isActive && inFlight.expire(this.context);
    if (hasLost && this.mayOverlap) this.trigger("Action lost");
    else if (hasLost) running.requestPass();
    if (this.scores.areDue) this.planForScores();
    running.drive();
    if (this.copies.isDue) this.askAboutCopies();
    const hold = this.isPlanDue() ? this.beginPlan() : undefined;
    const dueAt = isActive ? inFlight.operations.map((one) => one.dueAt) : [];
    const next = dueAt.reduce((a, b) => Math.min(a, b), hold?.until ?? Infinity);
    this.context.at("holds", next);
  }

  private askAboutCopies(): void {
    const { computation, membership } = this;
    if (this.isPending || !membership.isSettled || this.mustStop || this.foreign.length > 0) return;
    if (computation.isRunning || computation.failure !== undefined) return;
    this.isOnlyAsking = true;
    computation.begin();
  }

  private isPlanDue(): boolean {
    const isBusy = this.running.all.length > 0;
    if (this.state !== "S_POLICY_ENGINE" && !(isBusy && this.mayOverlap)) return false;
    if (!isBusy && !this.demand.isNeeded) return false;
    if (!this.membership.isSettled || this.membership.quorate === undefined) return false;
    const overlaps = this.mayOverlap && (isBusy || !this.inFlight.isEmpty);
    return !overlaps || this.overlap.mayPlan(this.demand.since, this.isFencingUrgent);
  }

  /** Asks the scheduler, or returns the hold that forbids it. */
  private beginPlan(): ActiveHold | undefined {
    this.planForScores();
    this.standings.update();
    const hold = this.holds().find(({ blocks }) => blocks === "planning");
    if (hold?.error !== undefined) this.heldBack.logOnce([hold.error]);
    if (hold !== undefined || this.prepare() || !this.pacing.begin()) return hold;
    this.isOnlyAsking = false;
    this.computation.begin();
    return undefined;
  }

  /** Sends what has to be in the CIB before a plan. Returns true until that is delivered. */
  private prepare(): boolean {
    const { doubts, fencing, membership } = this;
    if (!this.stopsAll) {
      if (fencing.isAnnouncing || this.bootstrap.run()) return true;
      // So that they are neither fenced nor shown as unclean.
      const voters = this.standings
        .in("voter")
        .filter((node) => membership.quorate && node.isConfigured && node.recorded !== "down")
        .filter((node) => doubts.claimedOn(node).kept.length === 0);
      fencing.announceDeaths(
        voters.flatMap(({ uname }) => (membership.isMember(uname) ? [] : uname)),
      );
      if (fencing.isAnnouncing) return true;
      this.heldBack.byFencing(this.hasWatchdog);
    }
    return doubts.deleted.send(withDoubts(this.context.doc, doubts.migrations.doubts(false)));
  }

  /** Two nodes have lost each other, and have not had a plan since (node/fencer/FENCING.md "Two nodes"). */
  private get isFencingUrgent(): boolean {
    const { ringMembers } = this.membership;
    const isSplitPair = this.context.votes.expectedVotes === 2 && ringMembers.length === 1;
    return isSplitPair && !this.permit.hasPlanned;
  }

  private get mayOverlap(): boolean {
    return this.context.options.concurrentTransitions && !this.mustStop;
  }

  /** Returns what the scheduler would get now. Every member can make it. */
  input(holds = this.holds(), { doc } = this.stopping.plannedCib()): SchedulerInput {
    const { context, membership, standings } = this;
    const { quorate = false } = membership;
    const controller = membership.controller ?? context.config.nodeId;
    const { beingFenced } = this.fencing;
    const awaitsTakeover = holds.some(({ blocks }) => blocks === "takeover");
    const doubts = this.doubts
      .all(this.inFlight.lost, this.stopping.isProbingUrgent, this.mustStop)
      .filter((doubt) => !this.stopping.canAwait(doubt));
    return schedulerInput(doc, {
      settings: doc === context.doc ? context.settings : context.settings.of(doc),
      controllerId: context.cibName(controller, membership.nameOf(controller)).id,
      quorate,
      hasWatchdog: this.hasWatchdog,
      mode: this.stopping.mode,
      mayFenceItself:
        membership.hadQuorum && !quorate && this.fencing.mayFenceItself(context.doc, doubts),
      isFrozen: context.options.fencingEnabled ? this.mustSpareOthers : awaitsTakeover,
      awaitsTakeover,
      standings: standings.all,
      deferred: standings.deferred,
      beingFenced: standings.in("member").filter(({ uname }) => beingFenced.includes(uname)),
      doubts,
      record: this.doubts,
    });
  }

  private compute(id: number): void {
    const { context } = this;
    const holds = this.holds();
    this.running.lastNumber++;
    const { unfinished } = this.running;
    this.overlap.planBegins(context.doc, this.mayOverlap ? unfinished : []);
    if (!this.isOnlyAsking) this.demand.asked(this.mayOverlap && unfinished.length > 0);
    this.starvation.asked();
    const onlyFences = holds.some(({ blocks }) => blocks === "all-but-fencing");
    const planned = this.stopping.plannedCib();
    this.stopping.planBegins(planned);
    this.request = { ...this.input(holds, planned), doc: context.doc, unfinished, onlyFences };
    context.effect({
      kind: "compute",
      id,
      cib: this.request.cib,
      now: context.instant(),
      options: { transitionId: this.running.lastNumber },
      lookAhead: this.lookAhead,
    });
  }

  /** A loop shows in the plan that follows a complete one, at the latest. */
  private get lookAhead(): LookAhead {
    // If no plan could be made, looking ahead may be what fails.
    if (this.mustStop || this.computation.failure !== undefined) return "never";
    if (this.isOnlyAsking) return "never";
    return this.demand.isFollowUp || this.loop !== undefined ? "always" : "unless-urgent";
  }

  /** Returns whether stops without the scheduler replace the plan. */
  private stopWithoutPlan(): boolean {
    const { stopsAll } = this;
    if (this.state !== "S_POLICY_ENGINE") return false;
    const synapses = this.stopping.stops(this.doubts.all(this.inFlight.lost, false, this.mustStop));
    if (synapses.length === 0 && !stopsAll) return false;
    this.demand.met();
    if (synapses.length === 0) return true;
    this.running.lastNumber++;
    this.overlap.reset();
    this.demand.replaced();
    const graph = { attributes: new Map(), synapses };
    this.running.begin({ graph, stopsAll, isUrgent: true }, false);
    return true;
  }

  /** Begins the part of a schedule that ends second copies, beside whatever else goes on. Returns whether there is one. */
  private endCopies(scheduled: PlanResult): boolean {
    const { running } = this;
    const { cib, doc, unfinished } = this.request!;
    const part = this.copies.partOf(scheduled, { doc, unfinished });
    if (part === undefined || this.mustStop) return false;
    // The plan that follows a part would start such a resource again.
    if (stopsOnly(part) && !this.isOnlyAsking && unfinished.length === 0) return false;
    this.planLog.logPlan(part);
    this.logCalculated(this.plans.made(running.lastNumber, part, cib));
    this.trigger("Second copy", INFINITE_PRIORITY, "a resource on several nodes");
    running.begin({ graph: part.graph, stopsAll: false, isUrgent: true, endsCopies: true }, true);
    this.copies.progressed();
    return true;
  }

  /** @param path where the scheduler's input is kept */
  private logCalculated(path: string | undefined): void {
    const kept = path === undefined ? "" : `, saving inputs in ${path}`;
    this.context.log("notice", `Calculated transition ${this.running.lastNumber}${kept}`);
  }

  /** With `no-quorum-policy=ignore`, a node whose corosync hangs would fence the healthy ones. It is for them to fence this one. */
  private get mustSpareOthers(): boolean {
    return (
      this.parts.isolation.isCorosyncSilent && this.context.options.noQuorumPolicy === "ignore"
    );
  }

  /** Nodes without a fence device can fence themselves with their watchdog. */
  get hasWatchdog(): boolean {
    const isWanted = this.context.options.watchdogTimeout !== undefined;
    return isWanted && isAnyWatchdog(this.context.doc, this.context.watchdog);
  }

  get stopsAll(): boolean {
    return this.stopping.mode === "alone";
  }

  /** Resources must stop here, because other nodes may soon start them and we cannot prevent that. */
  get mustStop(): boolean {
    return this.stopping.mode !== "normal";
  }

  /** Takes a schedule and starts to carry it out. */
  private computed(scheduled: PlanResult): void {
    if (this.endCopies(scheduled) || this.isOnlyAsking) {
      this.starvation.answered(false);
      return;
    }
    this.pacing.delayedUntil = 0;
    const number = this.running.lastNumber;
    const result = this.overlap.partOf(scheduled, number);
    const isPart = result !== scheduled;
    this.demand.answered();
    this.starvation.answered(result.graph.synapses.length === 0);
    this.loop = scheduled.loop;
    // The scheduler takes a resource in the middle of an operation for one with a problem.
    if (!isPart) this.planLog.logMessages(result.messages);
    this.plans.planned(this.overlap.rest !== undefined);
    const recheckMs = recheckDelay(result.recheckBy, this.context);
    this.context.after("recheck", recheckMs, () => {
      // The steady clocks of two machines drift apart, too.
      this.parts.timekeeper.announce();
      this.trigger("Recheck");
    });
    this.fencing.spare(scheduled.graph);
    const { cib, onlyFences } = this.request!;
    const { stopping, permit } = this;
    stopping.mayRunTwice ||= !isPart && result.findings.some(({ kind }) => kind === "too-active");
    const holds = this.holds();
    const mayPutOff = this.demand.isFollowUp && !this.mustStop;
    const allowed = permit.starts(result.graph, holds, this.doubts.waitingIn(result.graph));
    const whole = this.pacing.worthwhile(allowed, mayPutOff, recheckMs);
    const isDown = stopping.spend(1);
    if (isDown || (whole.synapses.length === 0 && !isPart)) stopping.mayRunTwice = false;
    // A slow probe must not hold up the stops of other resources.
    const graph = this.mustStop ? whole : permit.firstPart(whole, holds, isPart, onlyFences);
    this.doubts.planned(whole, stopping.isProbingUrgent);
    if (onlyFences && graph.synapses.length === 0) return;
    // Apart from its probes, this plan is a guess until they have results.
    if (graph === result.graph) this.planLog.logPlan(result);
    const isEmpty = isDown || graph.synapses.length === 0;
    // A plan that only probes is followed by the real one.
    const isReal = !isEmpty && graph === result.graph;
    this.logCalculated(isReal ? this.plans.made(number, result, cib) : undefined);
    if (!isPart) this.demand.met();
    if (isEmpty) {
      this.plans.nothingToDo();
      this.pacing.nothingToDo(isPart, this.demand.isFollowUp);
      return;
    }
    const { stopsAll, mustStop: isUrgent, mayOverlap } = this;
    const plan = { graph, stopsAll, isUrgent, mayOverlap, stopsOnly: stopsOnly(result) };
    this.running.begin(plan, graph !== whole);
  }

  /** All members know that a node is off: nothing has to wait for it any more. */
  onNodeOff(node: NodeName): void {
    const { uname } = node;
    // Remote nodes are never on the ring, so nobody waits for their manager.
    if (!isRemote(this.context.doc, uname)) this.standings.nodeIsOff(uname);
    const isAwaited = this.doubts.migrations.isAnyUnasked || this.context.options.hasStateless;
    if (isAwaited) this.trigger("Node fenced");
    this.fencing.onNodeOff(uname);
    this.doubts.claims.nodeIsOff(node);
    this.doubts.claims.file.flush();
  }

  /** An instruction was delivered: its operation is now in progress. */
  onInstruction(nodeId: number, operation: AgentOperation): void {
    this.doubts.deleted.delivered(operation.key);
    this.running.operationBegan(nodeId, operation);
  }

  /** Takes a result with history. */
  onResult(nodeId: number, node: NodeName, result: Result): void {
    const wasAwaited = this.running.operationEnded(nodeId, result.key);
    const where = node.uname;
    this.doubts.answered(result, node);
    if (!this.membership.isController) return;
    this.copies.progressed();
    if (foundActive(result)) {
      this.stopping.mayRunTwice = true;
      this.copies.suspect();
      this.context.log("notice", `Probe found ${result.resource} active on ${where}`);
      this.replaceStops("Event failed");
    }
    takeResult(this, result, where, wasAwaited && this.mayOverlap);
  }
}
