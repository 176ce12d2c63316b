/**
 * This node as a member of the replicated cluster. Connects all its parts, and passes on what happens: events from the runtime, messages
 * from the ring, and the beginning and end of each membership. What delivered messages do is in message-handler.ts, how members adopt the
 * same CIB in replication/round.ts, who is the controller in members/membership.ts.
 */

import { aclsEnabled } from "../../cib/acl.ts";
import { type CibDoc, versionText } from "../../cib/document.ts";
import { emptyCib } from "../../cib/empty.ts";
import { historiesIn } from "../../status/unreached.ts";
import { INFINITE_PRIORITY } from "../../transition/engine.ts";
import { Controller } from "../decisions/controller/controller.ts";
import { Departure } from "../decisions/departure.ts";
import { type Agent, devicesOn, runsNothing } from "../members/activity.ts";
import { Context } from "../members/context.ts";
import { Membership } from "../members/membership.ts";
import { Standings } from "../members/standings/standings.ts";
import { Timekeeper } from "../members/timekeeper.ts";
import { Alerts } from "../node/alerts.ts";
import { Executor } from "../node/executor/executor.ts";
import { Fencer } from "../node/fencer/fencer.ts";
import { OperationState } from "../node/fencer/operations.ts";
import { Recorder } from "../node/recorder.ts";
import { Watchdog } from "../node/watchdog.ts";
import { Backlog } from "../replication/backlog.ts";
import { modifyCib } from "../replication/cib/apply.ts";
import { Durable } from "../replication/cib/durable.ts";
import { FirstMeeting } from "../replication/cib/first-meeting.ts";
import { EarlierCibs } from "../replication/earlier-cibs.ts";
import { Isolation } from "../replication/isolation.ts";
import { Divergence } from "../replication/protocol/divergence.ts";
import { Lineage } from "../replication/protocol/lineage.ts";
import { Negotiation } from "../replication/protocol/negotiation.ts";
import { Quorum } from "../replication/quorum.ts";
import { withStoredRemotes } from "../replication/remote/store.ts";
import { ReplicatedState } from "../replication/replicated-state.ts";
import { Round, type RoundResult } from "../replication/round.ts";
import { Silence } from "../replication/silence.ts";
import { Staleness } from "../replication/staleness.ts";
import type {
  GroupConfigurationEvent,
  GroupMember,
  PacemakerdConfig,
  PacemakerdEvent,
} from "../values/api.ts";
import type { RepeatRound } from "../values/messages.ts";
import { startStateChange } from "../values/start-state.ts";
import { AbandonedStops } from "./abandoned-stops.ts";
import { CarrierEdits } from "./carrier-edits.ts";
import { Remotes } from "./connections/remotes.ts";
import { ReturningHosts } from "./connections/returning.ts";
import { executorPort } from "./executor-port.ts";
import { Inbox } from "./inbox.ts";
import { FrontDoor } from "./ipc/front-door.ts";
import { MessageHandler } from "./message-handler.ts";
import { PairServices } from "./pair-services.ts";
import { Withdrawal } from "./withdrawal.ts";

export class Replica {
  readonly context: Context;
  readonly membership: Membership;
  readonly backlog: Backlog;
  readonly standings: Standings;
  readonly controller: Controller;
  readonly executor: Executor;
  readonly remotes: Remotes;
  private readonly returning: ReturningHosts;
  readonly fencer: Fencer;
  /** The cluster believes that this node is off, and may start its resources elsewhere. */
  isBelievedOff = false;
  readonly alerts: Alerts;
  readonly durable: Durable;
  readonly timekeeper: Timekeeper;
  readonly watchdog: Watchdog;
  readonly withdrawal: Withdrawal;
  readonly recorder: Recorder;
  readonly meeting: FirstMeeting;
  readonly negotiation: Negotiation;
  readonly divergence: Divergence;
  readonly lineage: Lineage;
  readonly door: FrontDoor;
  private readonly abandonedStops: AbandonedStops;
  private readonly pairServices: PairServices;
  private readonly carrierEdits: CarrierEdits;
  private readonly quorum: Quorum;
  readonly isolation: Isolation;
  readonly departure: Departure;
  readonly state: ReplicatedState;
  readonly earlier: EarlierCibs;
  private readonly messageHandler: MessageHandler;
  private readonly round: Round;
  readonly inbox: Inbox;
  /** Nodes whose managers are in the group, but not in the membership, as they hang or do not speak its protocol level. */
  private leftOut: readonly number[] = [];
  isAway = false;
  private readonly silence: Silence;
  readonly staleness: Staleness;
  private ringIsOpen: boolean | undefined;
  private isUnfenced: boolean | undefined;
  /** The last direct change from one synchronised membership to the next, and the CIB at that point; for audits. */
  membershipChange:
    | { readonly from: string; readonly to: string; readonly doc: CibDoc }
    | undefined;

  constructor(readonly config: PacemakerdConfig) {
    const context = new Context(config);
    const self: GroupMember = { nodeId: config.nodeId, processId: config.processId };
    const membership = new Membership(self, config.nodeName);
    this.context = context;
    this.membership = membership;
    this.backlog = new Backlog(context, membership);
    this.timekeeper = new Timekeeper(context, membership);
    this.recorder = new Recorder(context, membership);
    this.quorum = new Quorum(context, membership);
    const { cib = emptyCib({ epoch: 0 }), remotes } = config.stored;
    context.doc = withStoredRemotes(cib, remotes);
    this.state = new ReplicatedState(context, membership, (...change) => {
      this.controller.doubts.claims.changed(change[1], change[2]);
      this.door.cibChanged(...change);
      this.alerts.cibChanged();
    });
    this.divergence = new Divergence(context, membership, this.state);
    this.durable = new Durable(context, membership, {
      identity: () => this.lineage.identity,
      diverged: (nodeId) => this.divergence.noticed(nodeId, "configuration"),
    });
    this.lineage = new Lineage(context, membership, this.durable);
    this.negotiation = new Negotiation(context, membership, this.lineage, (leavesGroup) => {
      if (leavesGroup) this.leaveGroup(membership.processesInGroup);
      this.inbox.drop();
      this.stopAlone();
    });
    this.meeting = new FirstMeeting(context, membership, this.durable);
    this.standings = new Standings(
      context,
      membership,
      (reason, cause) => this.controller.trigger(reason, INFINITE_PRIORITY, cause),
      () => this.controller.doubts.claims.managers,
      (id) => this.controller.doubts.unmanaged.unprovenOn(id).started,
    );
    this.fencer = this.newFencer();
    this.silence = new Silence(context, membership);
    this.earlier = new EarlierCibs(context, membership);
    this.staleness = new Staleness(context, membership, this.silence);
    this.isolation = new Isolation(context, {
      needsRing: () => context.reported?.quorate === false || this.departure.isLeaving,
      isStopping: () =>
        context.reported?.quorate === false &&
        context.options.takesOverUnfenced &&
        this.controller.running.all.length > 0,
      givenUp: () => this.rejoin(),
      begin: (event, request) => this.begin(event, request),
    });
    this.controller = new Controller(this);
    this.departure = new Departure(context, membership, this.controller);
    this.alerts = new Alerts(context, membership, () => this.controller.isIdle);
    this.remotes = new Remotes(this, (node) => executorPort(this, node));
    this.returning = new ReturningHosts(this);
    this.executor = new Executor(executorPort(this), config.interrupted);
    this.door = new FrontDoor(this);
    this.abandonedStops = new AbandonedStops(context, membership, this.door.clients);
    this.pairServices = new PairServices(context, membership);
    this.carrierEdits = new CarrierEdits(context, membership);
    this.watchdog = new Watchdog(context, {
      ringTrustedUntil: () => this.isolation.trustedUntil,
      isIdle: () => this.isIdle,
    });
    this.withdrawal = new Withdrawal(this);
    this.messageHandler = new MessageHandler(this);
    this.round = new Round(context, membership, this);
    const { round, silence, isolation, messageHandler: handler } = this;
    this.inbox = new Inbox(context, membership, { round, silence, isolation, handler });
  }

  private newFencer(): Fencer {
    return new Fencer(this.context, this.membership, {
      absence: this.standings.absence,
      resetSelf: (action) => {
        this.watchdog.reset(action);
        // If the kernel cannot do it, sbd will, once this manager is gone. Without sbd, our own watchdog is no longer kept alive.
        this.isBelievedOff = this.config.watchdog?.keeper === "sbd";
      },
      ended: (operation) => {
        this.controller.fencing.ended(operation);
        this.alerts.fencing(operation);
        this.recorder.fencing(operation);
        this.door.fencer.ended(operation);
        if (operation.state === OperationState.done)
          this.remotes.fenced(operation.target, operation.isFabric);
      },
      survived: () => {
        this.isBelievedOff = true;
      },
      isIdle: () => this.isIdle,
      historyChanged: () => this.door.fencer.historyChanged(),
    });
  }

  private get isIdle(): boolean {
    const { inFlight } = this.executor;
    return (
      inFlight.length === 0 && runsNothing(historiesIn(this.executor.lrm), this.context.settings)
    );
  }

  uniqueOf(agent: Agent): readonly string[] {
    return this.executor.metadata.of(agent)?.unique ?? [];
  }

  get doc(): CibDoc {
    return this.state.doc;
  }

  /** Starts this node with the configuration from its disk. */
  start(): void {
    this.meeting.start();
    this.lineage.start();
    this.silence.scheduleBeat();
    this.recorder.node("started");
    this.context.log(
      "info",
      `Configuration ${versionText(this.state.doc.version)} read from ${this.config.cibFolder}`,
    );
  }

  /** Handles all events except start, jobs, timers and shutdown. */
  event(event: PacemakerdEvent): void {
    switch (event.kind) {
      case "cpg-configuration":
        if (this.isAway) return;
        this.controller.stopAll(false);
        this.leftOut = [];
        if (this.isolation.onConfiguration(event)) this.configuration(event);
        return;
      case "group-vacated":
        this.isAway = false;
        this.negotiation.comeBack();
        return;
      case "cpg-deliver":
        if (this.isAway || this.leftOut.includes(event.from.nodeId)) return;
        if (this.negotiation.isOutside && this.context.isIsolated) return;
        if (this.context.isIsolated) this.isolation.onRingMessage(event);
        else this.inbox.received(event.from, event.body);
        return;
      case "quorum":
        this.quorum.onReport(event);
        this.isolation.onQuorum(event);
        this.silence.onQuorum(event.quorate);
        return;
      case "ring-answer":
        this.context.ringTimers = event.timers;
        this.isolation.onAnswer();
        return;
      case "device-vote":
        this.recorder.deviceVote(event);
        this.door.cib.assessments.forget();
        return;
      case "foreign-groups":
        this.controller.foreign = event.groups;
        this.controller.trigger("Other managers");
        return;
      case "computed":
        if (this.departure.computed(event.id, event.result)) return;
        this.controller.computation.finished(event.id, event.result);
        return;
      case "persist-failed":
        if (this.remotes.store.persistFailed(event.path, event.reason)) return;
        if (this.controller.doubts.claims.file.persistFailed(event.path, event.reason)) return;
        if (this.executor.timers.persistFailed(event.path, event.reason)) return;
        this.durable.writer.persistFailed(event.path, event.reason);
        return;
      case "remote-opened":
      case "remote-message":
      case "remote-closed":
        if (!this.returning.event(event)) this.remotes.event(event);
        return;
      case "client-connected":
      case "client-request":
      case "client-gone":
        this.door.event(event);
        return;
      default:
    }
  }

  /** Ends a step: does whatever is possible now, and delivers what an isolated node has sent to itself. */
  finishStep(): void {
    this.decide();
    const next = () => this.context.nextOwnMessage();
    for (let body = next(); body !== undefined; body = next()) {
      this.inbox.received(this.membership.self, body);
      this.decide();
    }
  }

  private decide(): void {
    this.quorum.announce();
    this.negotiation.consider();
    this.controller.bootstrap.consider();
    this.withdrawal.consider();
    this.controller.consider();
    this.staleness.consider(this.isAway);
    this.fencer.prepare();
    this.meeting.consider();
    if (this.meeting.isOver) {
      this.door.cib.release();
      this.abandonedStops.consider();
      this.carrierEdits.consider();
    }
    this.door.waiting.consider();
    this.pairServices.consider();
    this.remotes.consider();
    this.round.handover.consider();
    this.guardRing();
    this.tellTakeoverKind();
  }

  /** After a long pause, corosync gives up its quorum early only if that ends a second copy (lib/corosync/ring-watch.ts). */
  private tellTakeoverKind(): void {
    const isUnfenced = this.context.options.takesOverUnfenced;
    // The first report shows that the manager is connected.
    if (isUnfenced === this.isUnfenced || this.context.reported === undefined) return;
    this.isUnfenced = isUnfenced;
    this.context.effect({ kind: "takeover-kind", isUnfenced });
  }

  /**
   * Restricts corosync's services to root while access rules are enabled: corosync does not know such rules, and whoever can use
   * its services can also stop it.
   */
  private guardRing(): void {
    const isOpen = !aclsEnabled(this.state.doc.root);
    if (isOpen === this.ringIsOpen) return;
    this.ringIsOpen = isOpen;
    this.context.effect({ kind: "ring-access", isOpen });
  }

  /** Begins a round whose configuration does not come from the ring. */
  private begin(event: GroupConfigurationEvent, request?: RepeatRound): void {
    const { without = [], diverged = false } = request ?? {};
    if (this.context.isIsolated) this.door.cib.abandonSent();
    this.leftOut = [...this.leftOut, ...without];
    this.inbox.drop(without);
    if (diverged) this.durable.keepAgreedRank();
    this.configuration(event, diverged);
  }

  private leaveGroup(until: readonly GroupMember[], pauseMs = 0, isUrgent = false): void {
    this.isAway = true;
    this.inbox.drop();
    this.context.effect({ kind: "leave-group", until, pauseMs, ...(isUrgent && { isUrgent }) });
  }

  /** The others have gone on without this manager. Only a new join makes them listen to it again. */
  private rejoin(): void {
    this.context.log("error", "The other nodes have given up waiting for us: joining them again");
    const pauseMs = this.silence.pauseAfterBeingLeftOut();
    // With quorum, they may have taken over what still runs here, and only a common plan ends a second copy.
    // Without quorum, they need the time for their stops.
    const isUrgent = pauseMs === 0 && this.context.reported?.quorate === true;
    this.leaveGroup([this.membership.self], pauseMs, isUrgent);
    // An isolated node goes on stopping its resources: the ring may never let it back in.
    if (this.context.isIsolated) return;
    this.membership.onQuorumMark(undefined);
    this.controller.suspend();
    this.door.cib.abandonSent();
  }

  /** An administrator has decided. A new join makes all members begin a round, also those that stay out. */
  giveUpConfiguration(): readonly string[] | undefined {
    if (!this.negotiation.isForeign && !this.lineage.isUnusable) return undefined;
    const kept = this.lineage.giveUp();
    this.state.set("cib_replace", emptyCib({ epoch: 0 }));
    this.controller.doubts.claims.clear();
    this.leaveGroup([this.membership.self]);
    this.isolation.isolate();
    return kept;
  }

  // --- memberships and rounds ---

  private configuration(event: GroupConfigurationEvent, diverged = false): void {
    const { label, isSynchronised } = this.membership;
    // The changes of others would make an empty copy an edited one, of another cluster.
    if (this.lineage.isEmpty)
      this.inbox.drop(this.membership.members.filter((id) => id !== this.config.nodeId));
    this.inbox.drain();
    this.earlier.membershipEnds();
    this.membership.configuration(event);
    this.door.clients.membersChanged(this.membership.members);
    const { claims, unmanaged } = this.controller.doubts;
    const earlierOf = (nodeId: number): readonly CibDoc[] => this.earlier.of(nodeId);
    claims.roundBegins(this.standings.roundBegins(earlierOf), earlierOf);
    const to = this.membership.label;
    this.membershipChange = isSynchronised ? { from: label, to, doc: this.state.doc } : undefined;
    this.controller.suspend();
    this.recorder.roundBegins();
    this.quorum.roundBegins();
    this.silence.roundBegins(this.standings.mayBringCopies);
    for (const body of this.context.port.configuration()) this.context.multicastPart(body);
    const isServing = this.executor.runningResources.length > 0;
    const withoutManager = this.standings.all.filter(({ mayRun }) => mayRun);
    const doubts = { claims: claims.stated, ...unmanaged.stated(withoutManager) };
    this.round.begin(diverged, { isServing, ...doubts, ...this.fencer.guards.stated });
  }

  /** The new membership has a common CIB, and starts to work with it. */
  roundEnded({ doc, kept, hasOurEdits, rank, isFirst }: RoundResult): void {
    const { membership, timekeeper } = this;
    const shift = timekeeper.shiftOf(this.config.nodeId);
    for (const one of [this.executor, ...this.remotes.executors]) one.shiftTimes(shift);
    this.state.set("cib_replace", doc);
    this.earlier.roundEnded();
    this.controller.doubts.claims.roundEnded();
    this.controller.doubts.unmanaged.roundEnded();
    this.controller.doubts.migrations.roundEnded(membership);
    this.divergence.roundEnded();
    this.backlog.roundEnded();
    this.durable.adopted(kept, hasOurEdits, rank);
    this.recorder.membersKnown(this.silence.heardAsMember);
    if (isFirst || !kept)
      this.recorder.adopted(doc, membership.nameOf(membership.verdict?.heir ?? 0));
    this.alerts.nodes(membership.ringMembers, (id) => membership.nameOf(id));
    timekeeper.roundEnded();
    this.standings.roundEnded();
    this.executor.timers.publish();
    this.executor.early.hooks.roundEnded(membership, this.standings);
    this.controller.resume();
    this.fencer.resume();
    this.returning.resume();
    this.logController();
    this.quorum.roundEnded();
    this.inbox.drain();
    this.executor.early.membershipChanged();
    if (isFirst) {
      this.setStartState();
      this.executor.continueDevices(devicesOn(doc, this.context.self.id, this.context.settings));
    }
    this.publish();
    this.departure.ask();
    if (this.departure.isLeaving) this.isolation.check();
  }

  publish(): void {
    this.messageHandler.publish();
  }

  /** Plans are made only after all members have published their state, so this change comes before the first one. */
  private setStartState(): void {
    const { startState = "default" } = this.config;
    const change = startStateChange(this.state.doc, this.context.self, startState);
    if (change !== undefined) modifyCib(this.context, "nodes", change);
  }

  private logController(): void {
    const name = this.membership.nameOf(this.membership.controller!);
    const names = this.membership.members.map((id) => this.membership.nameOf(id));
    this.context.log("notice", `Members: ${names.join(" ")}; controller: ${name}`);
  }

  // --- leaving ---

  /** The cluster is able to stop our resources for us. */
  get canLeaveCleanly(): boolean {
    if (this.negotiation.isOutside) return false;
    // A round has a deadline, and the request is repeated at its end.
    return this.membership.joined.length > 0 && this.controller.foreign.length === 0;
  }

  /**
   * Stops everything without the help of the cluster. This is done with an ordinary plan, made and carried out by a membership of
   * one, so that roles, ordering, timeouts and tools work as usual.
   */
  stopAlone(): void {
    this.executor.abortOperations();
    this.controller.stopAll(true);
    for (const executor of this.remotes.executors) executor.abortOperations();
    this.isolation.isolate();
  }
}
