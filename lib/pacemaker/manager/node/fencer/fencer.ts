/**
 * Coordinates fencing among the members. All members list the same operations; the owner of each decides which member uses which
 * device next, and all learn of its end at the same point of the sequence (FENCING.md "An operation"). The fencer never decides
 * that a node must be fenced.
 */
import type { Millis } from "../../../../base/core.ts";
import { Exit } from "../../../../base/exit.ts";
import { parseIntervalMs } from "../../../../base/time/interval.ts";
import { attr } from "../../../../base/xml/node.ts";
import { writeXml } from "../../../../base/xml/write.ts";
import { defaultMs } from "../../../cib/option-defaults.ts";
import type { Context } from "../../members/context.ts";
import type { Membership } from "../../members/membership.ts";
import { tryParse } from "../../members/parse.ts";
import type { Absence } from "../../members/standings/absence.ts";
import { hostOf } from "../../replication/remote/state.ts";
import type { GroupMember, JobDoneEvent } from "../../values/api.ts";
import type { FenceAsk, FenceDone, FenceRan, Message } from "../../values/messages.ts";
import { nodeState } from "../../values/status-section.ts";
import { type CallResult, FenceCalls } from "./calls.ts";
import { Deaths } from "./deaths.ts";
import { Delays } from "./delays.ts";
import type { Device } from "./device.ts";
import { Devices } from "./devices.ts";
import { logEnd } from "./end-log.ts";
import { Guards } from "./guards.ts";
import { offerOf, offersText } from "./offers.ts";
import {
  BY_HAND,
  type FencingOperation,
  fenceAsk,
  isFencingAction,
  isPending,
  OperationState,
  Operations,
  readHistory,
  type StepEnd,
  stepEnd,
} from "./operations.ts";
import { OwnFencing, type OwnFencingPort } from "./own-fencing.ts";
import { Owner } from "./owner.ts";
import { Reach } from "./reach.ts";
import { Runs } from "./runs.ts";
import { SelfFencing } from "./self-fencing.ts";
import { type Offer, WATCHDOG } from "./strategy.ts";
import { levelsOf, type TopologyLevel } from "./topology.ts";

/** Changes within this time share one look at the devices. */
const PREPARATION_MS = 100;

export type FenceRequest = Pick<FenceAsk, "target" | "action"> & Partial<FenceAsk>;

export interface FencerPort extends OwnFencingPort {
  readonly absence: Absence;
  /** An operation has ended. Called on every member. */
  ended(operation: FencingOperation): void;
  historyChanged(): void;
}

export class Fencer {
  readonly operations = new Operations();
  readonly calls: FenceCalls;
  readonly devices: Devices;
  readonly reach: Reach;
  private readonly runs: Runs;
  private readonly owner: Owner;
  readonly delays: Delays;
  readonly deaths: Deaths;
  readonly selfFencing: SelfFencing;
  readonly guards: Guards;
  readonly ownFencing: OwnFencing;
  readonly absence: Absence;
  private companions: readonly number[] = [];
  /** Ids of operations that this membership has given up. */
  private abandoned: string[] = [];

  constructor(
    private readonly context: Context,
    private readonly membership: Membership,
    private readonly port: FencerPort,
  ) {
    this.calls = new FenceCalls(context, (node) => membership.nodeIdOf(node));
    this.guards = new Guards(context, membership);
    this.absence = port.absence;
    this.ownFencing = new OwnFencing(context, membership, port);
    this.reach = new Reach(context, this.calls, (target) => this.levelsOf(target), this.guards);
    this.devices = new Devices(context, (id) => this.reach.forget(id));
    this.delays = new Delays(context, membership, this.devices, this);
    this.deaths = new Deaths(context, membership);
    this.selfFencing = new SelfFencing(context, membership, this.deaths, port.absence);
    this.runs = new Runs(context, membership, this);
    this.owner = new Owner(context, membership, (target) => this.levelsOf(target));
  }

  isOnline(node: string): boolean {
    return this.membership.isMember(node) || hostOf(this.context.doc, node) !== undefined;
  }

  /** Returns whether this is a remote node that was proven to be off, and has not been connected since. */
  isStillOff(node: string): boolean {
    const state = nodeState(this.context.doc, node);
    return state !== undefined && Number(attr(state, "node_fenced")) > 0 && !this.isOnline(node);
  }

  // --- requests ---

  /** How long the cluster's own requests may take. */
  get timeoutMs(): Millis {
    return parseIntervalMs(this.context.options.fencingTimeoutText) || defaultMs("fencing-timeout");
  }

  /**
   * Requests the fencing of a node, by default for the controller. Returns the id of the
   * operation, whose end is reported to `ended`.
   */
  ask(request: FenceRequest): string {
    const { context, membership } = this;
    const id = context.uuid();
    const targetId = membership.nodeIdOf(request.target);
    const others = membership.members.filter((member) => member !== targetId);
    const targetProcess = membership.managerOn(request.target)?.processId;
    const own = context.config.nodeId;
    const owner = targetId === own ? (others[0] ?? own) : own;
    if (owner !== own) {
      context.log("notice", `Forwarding self-fencing request to ${membership.uname(owner)}`);
    }
    const maySpare = request.isRevocable && targetProcess !== undefined;
    const ask = fenceAsk({
      id,
      owner,
      client: `pacemaker-controld.${context.config.processId}`,
      timeoutMs: this.timeoutMs,
      mayUseTarget: others.length === 0,
      ...request,
      ...(maySpare && { delayMs: (request.delayMs ?? 0) + this.absence.expectedForMs }),
      ...(targetProcess !== undefined && { targetProcess }),
    });
    context.multicast(ask);
    return id;
  }

  /**
   * Returns whether the target can be spared because it was only unreachable. This requires that its manager is still the same
   * process and has published what runs there, that no one else has requested the fencing, and that no device has been used
   * against the node, not even one that failed.
   */
  isSparable({ ask, target, state, alike }: FencingOperation): boolean {
    const { membership } = this;
    const id = membership.nodeIdOf(target) ?? -1;
    const isBack = membership.isMember(target) && membership.published.has(id);
    const { targetProcess } = ask;
    const isSame =
      targetProcess !== undefined && targetProcess === membership.managerOn(target)?.processId;
    const isUntouched = state === OperationState.asked;
    return ask.isRevocable && isBack && isSame && isUntouched && alike.size === 0;
  }

  /** Cancels an operation, unless a device has been used by the time the message is delivered. */
  callOff({ id }: FencingOperation): void {
    this.context.multicast({ kind: "fence-recall", label: this.membership.label, id });
  }

  /** Reads the agents' meta-data, and in a pair their lists, soon after the configuration has changed: every second counts when a node is lost. */
  prepare(): void {
    if (this.context.isSet("fence-devices") || !this.devices.isOutdated) return;
    this.context.after("fence-devices", PREPARATION_MS, () => {
      for (const device of this.devices.all)
        this.calls.whenKnown(device, () => {
          if (this.delays.isPair) this.reach.prepare(device, this.timeoutMs);
        });
    });
  }

  /** Monitors a device for its resource: the exit code is 0, or 1 with a reason. */
  monitor(device: Device, timeoutMs: Millis, then: (event: JobDoneEvent) => void): void {
    this.run(device, "monitor", undefined, timeoutMs, ({ event, reason }) => {
      const failed = event.exit !== undefined && event.exit !== 0;
      then(failed ? { ...event, exit: Exit.error, reason } : event);
    });
  }

  /** Runs a query of a device's agent. */
  run(
    device: Device,
    action: "monitor" | "list" | "status",
    target: string | undefined,
    byDefaultMs: Millis,
    then: (result: CallResult) => void,
  ): void {
    const timeoutMs = device.timeoutMs(action, byDefaultMs);
    const call = { device, action, timeoutMs, ...(target === undefined ? {} : { target }) };
    this.calls.whenKnown(device, () =>
      this.calls.begin(call, (result) => {
        if (result.isDone) this.reach.verified.add(device.id);
        then(result);
      }),
    );
  }

  // --- delivered messages ---

  /** Handles a delivered message about fencing. */
  apply(from: GroupMember, message: Message): void {
    switch (message.kind) {
      case "fence-ask":
        this.onAsk(from, message);
        return;
      case "fence-offer":
        this.owner.onOffers(from.nodeId, message.id, message.body);
        return;
      case "fence-run": {
        const operation = this.operations.find(message.id);
        const isOurs = message.to === this.context.config.nodeId;
        if (operation === undefined) return;
        operation.device = message.device;
        operation.isRestoring = message.action === "on" && operation.action !== "on";
        operation.isSelfFencing = message.device === WATCHDOG;
        if (isOurs) this.runs.onInstruction(message, operation);
        return;
      }
      case "fence-begin":
        this.onBegin(from.nodeId, message.id, message.step);
        return;
      case "fence-ran":
        this.onRan(from.nodeId, message);
        return;
      case "fence-done": {
        const operation = this.operations.endedBy(message.id, from.nodeId);
        if (operation !== undefined && isPending(operation)) this.end(operation, message);
        return;
      }
      case "fence-recall":
        this.onRecall(message.id);
        return;
      case "fence-history": {
        const history = tryParse(message.body, "what was fenced");
        const ended = history === undefined ? [] : readHistory(history);
        if (this.operations.merge(ended)) this.port.historyChanged();
        for (const operation of ended) this.ownFencing.hearLate(operation);
        return;
      }
      case "fence-forget":
        this.operations.forget(message.target);
        this.port.historyChanged();
        return;
      default:
    }
  }

  private onAsk(from: GroupMember, ask: FenceAsk): void {
    const { target, action } = ask;
    if (!isFencingAction(action)) return;
    const known = this.operations.find(ask.id);
    if (known !== undefined) {
      // Its owner was gone for a while, and we gave up the operation in the meantime.
      if (!isPending(known) && from.nodeId !== this.context.config.nodeId)
        this.multicastDone(known);
      // While we were isolated, we may have taken it over.
      known.owner = ask.owner;
      return;
    }
    const same = this.operations.underWay(target, action);
    if (same !== undefined && !ask.isConfirmed) {
      this.context.log(
        "info",
        `${ask.client} also wants to fence (${action}) ${target}: sharing the operation in progress`,
      );
      same.alike.add(ask.id);
      return;
    }
    const operation = this.operations.add(ask, action, this.membership.nameOf(from.nodeId));
    operation.askedMs = this.context.epochMs();
    for (const bootId of ask.usedAgainst ?? []) operation.targetBootIds.add(bootId);
    const isOwner = ask.owner === this.context.config.nodeId;
    if (ask.isConfirmed) {
      if (isOwner) this.confirm(operation);
      return;
    }
    if (isOwner) this.owner.start(operation);
    this.offer(operation);
    this.port.historyChanged();
  }

  private onRecall(id: string): void {
    const operation = this.operations.find(id);
    if (operation === undefined || !isPending(operation) || !this.isSparable(operation)) return;
    const { target, action } = operation;
    this.owner.drop(id);
    this.runs.drop(id);
    this.operations.remove(id);
    const text = `${target} was only unreachable and is back: cancelled its fencing (${action})`;
    this.context.log("notice", text);
    this.port.historyChanged();
  }

  private multicastDone(operation: FencingOperation): void {
    const { id, state, status, reason, delegate, completedMs, isFabric } = operation;
    const end = { isDone: state === OperationState.done, status, reason, delegate, completedMs };
    this.context.multicast({ kind: "fence-done", id, ...end, isFabric });
  }

  /** Returns why this node cannot be confirmed as off: what the cluster sees itself takes precedence. */
  objection(target: string): string | undefined {
    return this.isOnline(target) ? `${target} is online: there is nothing to confirm` : undefined;
  }

  /** Handles an administrator's confirmation that a node is off. */
  private confirm({ target, id }: FencingOperation): void {
    const reason = this.objection(target);
    if (reason === undefined) {
      this.context.log("notice", `Received manual confirmation that ${target} has been fenced`);
    }
    this.owner.finish(id, { ...stepEnd(reason), delegate: BY_HAND });
  }

  // --- our devices ---

  /** Sends the owner what our devices can do: first what is already known, the rest once their agents have answered. */
  private offer(operation: FencingOperation): void {
    const { id, target, action, ask } = operation;
    const byWaiting = this.selfFencing.offer(operation);
    const found: Offer[] = byWaiting === undefined ? [] : [byWaiting];
    const { timeoutMs, mayUseTarget: isSelfAllowed } = ask;
    const send = (isComplete: boolean) => {
      const body = offersText({ offers: found, isComplete });
      this.context.multicast({ kind: "fence-offer", id, body });
    };
    const devices = this.devices.all;
    let left = devices.length;
    let isAsking = true;
    for (const device of devices) {
      const isUrgent = ask.delayMs <= 0 && this.delays.actsFirst(device, target);
      const question = { target, action, timeoutMs, isSelfAllowed, isUrgent };
      this.reach.ask(device, question, (canFence) => {
        left--;
        if (canFence) {
          const isVerified = this.reach.verified.has(device.id);
          const abilities = this.calls.abilities(device.agent);
          const maxMs = this.delays.longest(device, target);
          found.push(offerOf(device, abilities, maxMs, isVerified, timeoutMs));
        }
        if (!isAsking && (canFence || left === 0)) send(left === 0);
      });
    }
    isAsking = false;
    if (left === 0 || found.length > 0) send(left === 0);
  }

  private onBegin(member: number, id: string, step: number): void {
    const operation = this.operations.find(id);
    // Its end may have been delivered since that member was instructed: then no agent is called. What only we gave up goes on.
    if (operation === undefined || !(isPending(operation) || this.abandoned.includes(id))) return;
    operation.runner = { member, step };
    operation.runnerName = this.membership.nameOf(member);
    operation.answer = undefined;
    operation.state = OperationState.running;
    const bootId = this.membership.bootIdOf(operation.target);
    if (!operation.isRestoring) operation.targetBootIds.add(bootId);
    const wasOnRing = this.membership.isInRing(operation.target);
    operation.began ??= { at: this.context.now, wasOnRing };
    const { nodeId, nodeName } = this.context.config;
    if (operation.isSelfFencing && operation.target === nodeName && operation.action !== "on") {
      this.port.resetSelf(operation.action);
    }
    if (member === nodeId) this.runs.onBegin(id, step);
    this.port.historyChanged();
  }

  private onRan(member: number, { id, step, isDone, status, reason }: FenceRan): void {
    const operation = this.operations.find(id);
    if (operation === undefined || !isPending(operation)) return;
    if (!isDone && !operation.isRestoring) operation.targetBootIds.clear();
    const delegate = this.membership.nameOf(member);
    operation.runner = undefined;
    operation.answer = { isDone, status, reason, delegate };
    if (this.owner.owns(id)) this.owner.onStepEnd(id, step, operation.answer);
    else if (operation.owner === this.context.config.nodeId) {
      this.owner.finish(id, this.finalResult(operation, operation.answer));
    }
  }

  /** Returns the final result if the owner cannot continue after a step: with a topology, a single device proves nothing. */
  private finalResult({ target }: FencingOperation, end: StepEnd): StepEnd {
    return { ...end, isDone: end.isDone && this.levelsOf(target).length === 0 };
  }

  levelsOf(target: string): readonly TopologyLevel[] {
    return levelsOf(this.context.doc, target, this.devices.levelsByHand);
  }

  // --- the end ---

  private end(operation: FencingOperation, end: Omit<FenceDone, "kind" | "id">): void {
    const { id, action } = operation;
    this.owner.drop(id);
    this.runs.drop(id);
    this.operations.end(operation, end);
    logEnd(this.context, operation);
    this.ownFencing.hear(operation);
    if (action !== "on") this.deaths.report(operation);
    this.port.ended(operation);
    this.port.historyChanged();
  }

  // --- memberships ---

  /** A membership is synchronised: informs newcomers, and takes over or gives up operations whose owner is gone. */
  resume(): void {
    const { members, stayed } = this.membership;
    this.abandoned = [];
    this.deaths.resume();
    this.delays.resume();
    this.informNewcomers(members);
    for (const operation of this.operations.pending) {
      const { runner, owner } = operation;
      if (this.membership.isMember(operation.target)) this.deaths.ruleOutPresentBoot(operation);
      if (stayed.includes(owner)) continue;
      if (runner !== undefined && stayed.includes(runner.member)) operation.owner = runner.member;
      else this.abandon(operation);
    }
    this.owner.resume();
    this.runs.resume();
    this.selfFencing.resume();
  }

  /** It is now known whether this membership has quorum; some fencing waits for that. */
  quorumKnown(): void {
    // The other partition may still continue these operations, so we must not report them as failed when we are back.
    if (!this.membership.quorate) for (const id of this.abandoned) this.operations.remove(id);
    this.runs.resume();
  }

  /** Ends an operation whose owner is gone while no device is in use; the result of the last step counts. */
  private abandon(operation: FencingOperation): void {
    const none = stepEnd(
      `${this.membership.nameOf(operation.owner)} was handling this and is gone`,
    );
    const completedMs = this.context.epochMs();
    this.abandoned.push(operation.id);
    this.end(operation, { ...this.finalResult(operation, operation.answer ?? none), completedMs });
  }

  private informNewcomers(members: readonly number[]): void {
    const { companions } = this;
    this.companions = members;
    const old = members.filter((id) => companions.includes(id));
    const isNewcomerHere = old.length < members.length;
    if (!isNewcomerHere || old[0] !== this.context.config.nodeId) return;
    const history = this.operations.forMembers();
    if (history.children.length === 0) return;
    this.context.multicast({ kind: "fence-history", body: writeXml(history, { indent: false }) });
  }
}
