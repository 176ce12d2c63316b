/**
 * The controller of a membership: decides when to make a plan, from what, and when to give it up. It exists on every member, but only
 * the one that the membership selects is active. Placing resources is the scheduler's task, carrying out a plan the transition's.
 * The rules are in BEHAVIOUR.md "Triggers" and "Carrying out a plan", and in ARCHITECTURE.md "Safety rules" 6, 9, 11 and 28.
 */

import { listText } from "../../../base/list-text.ts";
import type { CibDoc } from "../../cib/document.ts";
import type { ScheduleResult } from "../../scheduler/api.ts";
import type { TransitionGraph } from "../../scheduler/graph/model.ts";
import type { Hold } from "../../status/holds.ts";
import { INFINITE_PRIORITY } from "../../transition/engine.ts";
import type { NodeName } from "../cib/status.ts";
import type { Context, Timer } from "../context.ts";
import type { Fencer } from "../fencer/fencer.ts";
import type { Membership } from "../membership.ts";
import type { Result } from "../messages.ts";
import { isRemote } from "../remote/state.ts";
import { Computation } from "./computation.ts";
import { Fencing } from "./fencing.ts";
import { FirstFencing } from "./first-fencing.ts";
import { FirstProbes } from "./first-probes.ts";
import { HeldBack } from "./held-back.ts";
import { withHeldStops } from "./held-stops.ts";
import { type AgentOperation, foundActive } from "./history.ts";
import type { InFlight } from "./in-flight.ts";
import { schedulingInput } from "./input.ts";
import { withProbesBeforeShutdowns } from "./last-probes.ts";
import { OpenMigrations } from "./open-migrations.ts";
import { OrphanProbes } from "./orphan-probes.ts";
import { joined, Overlap } from "./overlap.ts";
import { OwedProbes } from "./owed-probes.ts";
import { OwnLoad } from "./own-load.ts";
import { Pacing, recheckDelay } from "./pacing.ts";
import { PlanHistory } from "./plan-history.ts";
import { PlanLog } from "./plan-log.ts";
import type { ControllerPort } from "./port.ts";
import { type ResultsPort, takeAck, takeDeletion, takeResult } from "./results.ts";
import { RunningPlans } from "./running-plans.ts";
import { SlowProbes } from "./slow-probes.ts";
import { type ControllerInput, type ControllerState, nextState } from "./states.ts";
import { otherSideStops, type Takeover } from "./takeover.ts";
import { type NodeLoad, Throttle } from "./throttle.ts";
import { Waits } from "./waits.ts";

/**
 * Stopping everything takes a few plans: probes, stops, and a check of the rest. What still fails after this many will not stop.
 */
const PLANS_DOWN = 8;

export class Controller {
  readonly inFlight: InFlight;
  /** Groups of another cluster manager on this ring; while there are any, nothing is started. */
  foreign: readonly string[] = [];
  /** This node stops everything without the help of the cluster; failures do not hold up the rest. */
  private stopsAll = false;
  private plansDown = 0;
  /** A probe has found an active resource, and no plan since then was empty. */
  private mayRunTwice = false;
  /** Whether this membership has quorum; undefined until its quorum mark is delivered. */
  quorate: boolean | undefined;
  /** This manager has had quorum since it started. */
  private hadQuorum = false;
  private readonly context: Context;
  private readonly membership: Membership;
  private readonly port: ControllerPort;
  readonly fencing: Fencing;
  private current: ControllerState = "S_PENDING";
  readonly throttle = new Throttle();
  readonly load: OwnLoad;
  private readonly waits: Waits;
  readonly takeover: Takeover;
  readonly migrations = new OpenMigrations(
    () => !this.context.options.fencingEnabled && this.takeover.holding.size === 0,
  );
  private readonly planLog: PlanLog;
  private readonly plans: PlanHistory;
  /** The input of the last plan. */
  private input: CibDoc | undefined;
  /** Operations were in progress when that input was made, so its plan may only fence. */
  private onlyFences = false;
  readonly computation: Computation;
  readonly pacing: Pacing;
  private readonly running: RunningPlans;
  private readonly overlap: Overlap;
  private readonly heldBack: HeldBack;
  private readonly firstProbes = new FirstProbes();
  private readonly firstFencing: FirstFencing;
  private readonly slowProbes: SlowProbes;
  readonly orphans: OrphanProbes;
  readonly owedProbes = new OwedProbes();
  private readonly recheck: Timer;

  constructor(context: Context, membership: Membership, fencer: Fencer, port: ControllerPort) {
    this.context = context;
    this.membership = membership;
    this.port = port;
    const trigger = (reason: string, cause?: string) =>
      this.trigger(reason, INFINITE_PRIORITY, cause);
    this.fencing = new Fencing(context, membership, fencer, {
      quorate: () => this.quorate,
      confirm: (action, failed, follows) => this.running.fenced(action, failed, follows),
      trigger,
    });
    this.waits = new Waits(context, membership, trigger, () => port.doc());
    this.inFlight = this.waits.inFlight;
    this.takeover = this.waits.takeover;
    this.heldBack = new HeldBack(context);
    this.firstFencing = new FirstFencing(membership);
    this.slowProbes = new SlowProbes(context, trigger);
    this.orphans = new OrphanProbes(context, membership);
    this.load = new OwnLoad(context, membership);
    this.planLog = new PlanLog((level, text) => context.log(level, text));
    this.plans = new PlanHistory(context, membership);
    this.recheck = context.timer("recheck", () => {
      port.announceTime();
      this.trigger("Recheck");
    });
    this.pacing = new Pacing(context);
    this.computation = new Computation(context, this.pacing, {
      request: (id) => this.compute(id),
      take: (result) => this.computed(withProbesBeforeShutdowns(result)),
      undo: () => this.running.discard(this.running.last, "Internal error"),
    });
    this.overlap = new Overlap(context, membership);
    this.running = new RunningPlans(context, membership, {
      ...{ inFlight: this.inFlight, fencing: this.fencing, overlap: this.overlap },
      ...{ pacing: this.pacing, history: this.plans, log: this.planLog },
      doc: () => port.doc(),
      jobs: (nodeId, others) =>
        this.mustStop
          ? Number.POSITIVE_INFINITY
          : this.throttle.jobs(nodeId, context.options.text("node-action-limit"), others),
      trigger,
      mustStop: () => this.mustStop,
      enter: (input) => this.enter(input),
    });
  }

  /** The state that crmadmin shows. */
  get state(): ControllerState {
    return this.current;
  }

  get isIdle(): boolean {
    return this.current === "S_IDLE";
  }

  private enter(input: ControllerInput): void {
    this.current = nextState(this.current, input);
  }

  /** Begins or ends the time in which this node stops everything. */
  stopAll(isWanted: boolean): void {
    this.stopsAll = isWanted;
    this.plansDown = 0;
  }

  /** A new membership is being formed: discards the plan of the old one. Operations in progress remain in `inFlight`. */
  suspend(): void {
    this.enter("round begins");
    this.running.suspend();
    this.computation.discard();
    this.quorate = undefined;
    this.fencing.suspend();
    this.firstProbes.reset();
    this.orphans.reset();
    this.recheck.cancel();
  }

  /** The new membership is synchronised. */
  resume(): void {
    const { members, isController } = this.membership;
    this.throttle.keep(members);
    this.waits.watch(this.port.doc());
    this.enter(isController ? "round ends, we decide" : "round ends, another decides");
    if (isController) this.running.uuid ||= this.context.uuid();
    const gone = this.membership.lost.map((id) => this.membership.nameOf(id));
    this.plans.needed(gone.length > 0 ? `${listText(gone)} gone` : "a new membership");
  }

  /** Takes the quorum mark of this membership. */
  onQuorumMark(quorate: boolean): void {
    // Until now, a quorum device may have had its vote elsewhere, and that part needs time to stop its resources.
    const isTakenOver = quorate && this.quorate === false && this.port.votes().hasDevice === true;
    if (isTakenOver) this.takeover.watch(this.port.doc());
    this.quorate = quorate;
    this.hadQuorum ||= quorate;
    this.pacing.endPause();
  }

  /** Takes a member's load level. */
  onLoad(nodeId: number, load: NodeLoad): void {
    this.throttle.report(nodeId, load);
    this.running.requestPass();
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
    for (const transition of this.running.all) transition.abort(priority, reason);
    this.overlap.needed();
    this.enter("something changed");
    this.computation.discard();
  }

  /** Does whatever is possible now; called at the end of every step. */
  consider(): void {
    const { isController, isSynchronised, label } = this.membership;
    if (isController) this.plan();
    if (!isSynchronised || this.current === "S_PENDING") return;
    this.heldBack.report(this.port.doc(), label, isController ? this.holds() : []);
  }

  private holds(): readonly Hold[] {
    const waits = this.waits.holds({
      mustStop: this.mustStop,
      isNeeded:
        this.current === "S_POLICY_ENGINE" ||
        this.running.all.some(({ completion }) => completion === "restart"),
      rest: this.mayOverlap
        ? joined([this.overlap.rest, ...this.running.all.map(({ rest }) => rest)])
        : "all",
      isComputing: this.computation.isRunning,
      hasFailed: this.computation.hasFailed,
      failedDisks: this.port.failedDisks(),
      delayedUntil: this.pacing.delayedUntil,
      hasOtherManager: this.foreign.length > 0,
      hasFewManagers: this.quorate === false && this.port.votes().quorate === true,
    });
    return [...waits, ...this.fencing.holds, ...this.pacing.holds];
  }

  private plan(): void {
    this.fencing.announceDeaths();
    const isActive = this.current === "S_POLICY_ENGINE" || this.running.all.length > 0;
    const hasLost = isActive && this.waits.expireResults(this.port.doc());
    if (hasLost && this.mayOverlap) this.trigger("Action lost");
    this.running.drive();
    const isWanted =
      this.current === "S_POLICY_ENGINE" || (this.running.all.length > 0 && this.mayOverlap);
    if (!isWanted || this.computation.isRunning) return;
    const isUrgent = this.mustStop || this.firstFencing.isDue(this.port.votes());
    if (!this.maySchedule(isUrgent)) return;
    if (this.orphans.send(this.migrations.doubted(this.port.doc(), false))) return;
    if (this.pacing.begin(isUrgent)) this.computation.begin();
  }

  private get mayOverlap(): boolean {
    return this.context.options.concurrentTransitions && !this.mustStop;
  }

  private compute(id: number): void {
    const { context } = this;
    this.waits.unseen.watch(this.port.doc());
    this.running.lastNumber++;
    this.onlyFences = this.awaitsResults && !this.mayOverlap;
    this.overlap.planBegins(this.port.doc(), this.mayOverlap ? this.running.unfinished : []);
    const mayTakeOver = this.takeover.isAllowed(this.quorate === true, this.port.votes());
    if (mayTakeOver && this.quorate === true && !this.isWaiting) this.waits.absent.tookOver();
    const abandoned = this.waits.absent.abandoned(this.port.doc());
    const known = this.migrations.doubted(this.owedProbes.demanded(this.port.doc()), this.mustStop);
    const doc = this.isProbingUrgent ? this.slowProbes.assumed(known) : known;
    const input = schedulingInput(doc, {
      options: context.options,
      controllerId: context.self.id,
      members: this.port.members(),
      quorate: this.quorate === true,
      mayFenceItself:
        this.hadQuorum && !this.quorate && this.fencing.mayFenceItself(this.port.doc()),
      mayTakeOver: mayTakeOver && !this.mustSpareOthers,
      abandoned,
      spared: this.waits.absent.spare(this.port.doc(), this.port.votes()),
      passedOver: this.waits.pending.overdue(this.port.doc()),
      lost: [...this.inFlight.lost.keys()],
      beingFenced: this.beingFenced(),
      hasWatchdog: this.hasWatchdog,
      mustStop: this.mustStop,
      stopsAll: this.stopsAll,
    });
    this.waits.planned(known, input, abandoned);
    this.input = withHeldStops(input, this.port.members(), this.mustStop);
    context.effect({
      kind: "compute",
      id,
      cib: this.input,
      now: context.instant(),
      options: { transitionId: this.running.lastNumber },
    });
  }

  /** With `no-quorum-policy=ignore`, a node whose corosync hangs would fence the healthy ones. It is for them to fence this one. */
  private get mustSpareOthers(): boolean {
    const { noQuorumPolicy, fencingEnabled } = this.context.options;
    return this.port.isCorosyncSilent() && noQuorumPolicy === "ignore" && fencingEnabled;
  }

  private beingFenced(): readonly NodeName[] {
    const names = this.fencing.beingFenced;
    return this.membership.members.flatMap((id) => {
      const uname = this.membership.uname(id) ?? "";
      return names.includes(uname) ? [this.context.cibName(id, uname)] : [];
    });
  }

  /** Nodes without a fence device can fence themselves with their watchdog. */
  get hasWatchdog(): boolean {
    const isWanted = this.context.options.watchdogTimeout !== undefined;
    return isWanted && this.context.watchdog !== undefined;
  }

  /** Resources must stop here, because other nodes may soon start them and we cannot prevent that. */
  get mustStop(): boolean {
    return this.stopsAll || (this.quorate === false && this.stopsWithoutQuorum);
  }

  /** A host that has just booted without quorum runs nothing, so its probes may take their time. */
  private get isProbingUrgent(): boolean {
    const mayRun = this.hadQuorum || this.mayRunTwice || this.context.config.hasPredecessor;
    return (
      this.mustStop && mayRun === true && (this.stopsAll || !this.context.options.fencingEnabled)
    );
  }

  private get othersStop(): boolean {
    return this.quorate === true && this.stopsWithoutQuorum && otherSideStops(this.port.votes());
  }

  get stopsWithoutQuorum(): boolean {
    return !["ignore", "freeze"].includes(this.context.options.noQuorumPolicy);
  }

  /** Without quorum, the others take over after a fixed time, however long an operation here takes. */
  private get awaitsResults(): boolean {
    return !this.inFlight.isEmpty && !this.mustStop;
  }

  private maySchedule(isUrgent: boolean): boolean {
    const { membership } = this;
    if (!membership.isSettled || this.quorate === undefined) return false;
    if (this.stopsAll) return true;
    const isBusy = this.running.all.length > 0 || this.awaitsResults;
    if (isBusy && !(this.mayOverlap ? this.overlap.isDue(isUrgent) : isUrgent)) return false;
    if (this.fencing.isAnnouncing) return false;
    // Without quorum, resources must stop here in any case, and a plan without quorum starts nothing.
    if (this.foreign.length > 0 && !this.mustStop) {
      this.heldBack.byOtherManagers(this.foreign);
      return false;
    }
    const incompatible = this.port.incompatible();
    if (incompatible.length > 0 && !this.mustStop) {
      this.heldBack.byOtherVersions(incompatible);
      return false;
    }
    if (this.port.bootstrap()) return false;
    if (this.quorate && this.waits.absent.recordVoters(this.port.doc())) return false;
    this.heldBack.byFencing(this.port.doc(), this.hasWatchdog);
    return true;
  }

  /**
   * A missing node or manager may return shortly, so that nothing has to be moved or fenced. Only stopping resources does not
   * wait: without quorum, or if a second copy was found.
   */
  private get isWaiting(): boolean {
    if (this.mustStop) return false;
    const mayWait = !this.mayRunTwice || this.context.options.fencingEnabled;
    return mayWait && (this.waits.absent.deadlines.size > 0 || this.waits.unseen.isWaiting);
  }

  /** Takes a schedule and starts to carry it out. */
  private computed(scheduled: ScheduleResult): void {
    const number = this.running.lastNumber;
    const result = this.overlap.partOf(scheduled, number);
    const isPart = result !== scheduled;
    // The scheduler takes a resource in the middle of an operation for one with a problem.
    if (!isPart) this.planLog.logMessages(result.messages);
    this.plans.planned(this.overlap.rest !== undefined);
    const recheckMs = recheckDelay(result.recheckBy, this.context);
    this.recheck.set(recheckMs);
    this.fencing.spare(scheduled.graph);
    const allowed = this.waits.starts.allowed(result.graph, this.port.doc(), this.othersStop);
    const whole = this.pacing.worthwhile(allowed, this.overlap.isFollowUp, recheckMs);
    const isDown = this.stopsAll && ++this.plansDown > PLANS_DOWN;
    if (isDown || (whole.synapses.length === 0 && !isPart)) this.mayRunTwice = false;
    // A slow probe must not hold up the stops of other resources.
    const graph = this.mustStop ? whole : this.firstPart(whole, isPart);
    this.firstFencing.planned();
    this.slowProbes.planned(whole, this.isProbingUrgent);
    if (this.onlyFences && graph.synapses.length === 0) return;
    // Apart from its probes, this plan is a guess until they have results.
    if (graph === result.graph) this.planLog.logPlan(result);
    const isEmpty = isDown || graph.synapses.length === 0;
    // A plan that only probes is followed by the real one.
    const isReal = !isEmpty && graph === result.graph && this.input !== undefined;
    const path = isReal ? this.plans.made(number, result, this.input!) : undefined;
    const kept = path === undefined ? "" : `, saving inputs in ${path}`;
    this.context.log("notice", `Calculated transition ${number}${kept}`);
    if (!isEmpty || !isPart) this.enter(isEmpty ? "plan is empty" : "plan is made");
    if (isEmpty) {
      this.plans.nothingToDo();
      this.pacing.nothingToDo(isPart, this.overlap.isFollowUp);
      return;
    }
    const { stopsAll, mustStop: isUrgent, mayOverlap } = this;
    this.running.begin({ graph, stopsAll, isUrgent, mayOverlap }, graph !== whole);
  }

  private firstPart(whole: TransitionGraph, isPart: boolean): TransitionGraph {
    if (!this.onlyFences) return this.firstProbes.choose(whole, this.isWaiting, isPart);
    return this.isWaiting ? { ...whole, synapses: [] } : this.firstFencing.choose(whole);
  }

  /** All members know that a node is off: nothing has to wait for it any more. */
  onNodeOff(uname: string): void {
    const nodeId = this.membership.nodeIdOf(uname);
    // Remote nodes are never on the ring, so nobody waits for their manager.
    if (!isRemote(this.port.doc(), uname)) this.waits.absent.confirmedOff(nodeId);
    if (nodeId !== undefined) this.takeover.confirmedOff(nodeId);
    if (this.migrations.isAnyUnasked) this.trigger("Node fenced");
    this.fencing.onNodeOff(uname);
    this.orphans.nodeIsOff(uname);
  }

  /** An instruction was delivered: its operation is now in progress. */
  onInstruction(nodeId: number, operation: AgentOperation): void {
    this.migrations.began(this.port.doc(), operation);
    this.running.operationBegan(nodeId, operation);
  }

  /** Takes a result with history. */
  onResult(nodeId: number, result: Result): void {
    const wasAwaited = this.running.operationEnded(nodeId, result.key);
    const where = result.node ?? this.membership.nameOf(nodeId);
    if (this.migrations.ended(this.port.doc(), where, result)) this.trigger("Migration abandoned");
    if (!this.membership.isController) return;
    if (foundActive(result)) {
      this.mayRunTwice = true;
      this.context.log("notice", `Probe found ${result.resource} active on ${where}`);
      // It has to stop before what it depends on, which this plan does not know. That is progress, so the plan does not count.
      for (const transition of this.stopsAll ? this.running.all : []) {
        this.plansDown--;
        this.running.discard(transition, "Event failed");
      }
    }
    takeResult(this.results, result, where, wasAwaited && this.mayOverlap);
  }

  /** Takes a result without history. */
  onAck(nodeId: number, key: string, rc: number, status: number): void {
    this.running.operationEnded(nodeId, key);
    if (this.membership.isController) takeAck(this.results, key, rc, status);
  }

  /** History was deleted; if the key is from our plan, this confirms a cancel or delete. */
  onHistoryDeleted(nodeId: number, key: string): void {
    this.running.operationEnded(nodeId, key);
    if (this.membership.isController) takeDeletion(this.results, key);
  }

  private get results(): ResultsPort {
    const { running, stopsAll } = this;
    return { running, stopsAll, trigger: this.trigger.bind(this) };
  }

  /** Returns whether the last plan is taking this node down, so that the loss of its attributes is expected. */
  isDownExpected(nodeId: string): boolean {
    return this.running.last?.isDownExpected(nodeId) === true;
  }
}
