/**
 * What each delivered message does to the CIB, and what this node does in response (lib/SAFETY.md "Safety rules" 1, 3 and 6).
 * Messages get here only while this node is synchronised; those delivered during a round are applied when it ends.
 */

import { Exit } from "../../../base/exit.ts";
import { attr, child, type XmlElement } from "../../../base/xml/node.ts";
import { writeXml } from "../../../base/xml/write.ts";
import { type CibDoc, versionText } from "../../cib/document.ts";
import { OUR_FEATURE_SET } from "../../cib/schema.ts";
import { ticketChanges, ticketText } from "../../history/tickets.ts";
import { versionName } from "../../history/versions.ts";
import { INFINITE_PRIORITY } from "../../transition/engine.ts";
import type { Controller } from "../decisions/controller/controller.ts";
import { takeAck, takeDeletion } from "../decisions/controller/results.ts";
import type { Parts } from "../decisions/parts.ts";
import type { Context } from "../members/context.ts";
import type { Membership } from "../members/membership.ts";
import { bodyOf, shareBody, tryParse } from "../members/parse.ts";
import { applyRequestMessage } from "../replication/cib/apply.ts";
import {
  applyCleanLeave,
  applyOff,
  applyPublish,
  applyResult,
  withRootAttrs,
} from "../replication/cib/deliver.ts";
import { isTextOf } from "../replication/cib/digests.ts";
import { isReplacing, withKnownNodes } from "../replication/cib/pushed.ts";
import { connectionNames } from "../replication/remote/scheduling.ts";
import {
  applyConnected,
  applyDisconnected,
  applyGuestStarted,
  applyMaintenance,
  applyRemoteOff,
  hasBusyGuest,
  isRemote,
  remoteName,
} from "../replication/remote/state.ts";
import type { ReplicatedState } from "../replication/replicated-state.ts";
import type { GroupMember } from "../values/api.ts";
import { isOnlyAttributes } from "../values/identity/authors.ts";
import type { ClockMessage, Message, MessageOf, Request } from "../values/messages.ts";
import {
  hasFailures,
  hasSwitched,
  type NodeName,
  nodeState,
  withLrm,
  withoutHistory,
  withTransient,
} from "../values/status-section.ts";
import { shiftedTimes, withShiftedTimes } from "../values/times.ts";
import { AttributeHandler } from "./attribute-handler.ts";
import type { Remotes } from "./connections/remotes.ts";
import { InstructionHandler } from "./instruction-handler.ts";
import type { FrontDoor } from "./ipc/front-door.ts";
import type { Withdrawal } from "./withdrawal.ts";

export interface HandlerParts extends Parts {
  readonly remotes: Remotes;
  readonly door: FrontDoor;
  readonly withdrawal: Withdrawal;
}

/** Returns the node whose history a member writes: its own, or that of a remote node. */
function ownerOf(member: NodeName, { node }: { readonly node?: string }): NodeName {
  return node === undefined ? member : remoteName(node);
}

export class MessageHandler {
  private readonly context: Context;
  private readonly membership: Membership;
  private readonly state: ReplicatedState;
  private readonly controller: Controller;
  private readonly instructions: InstructionHandler;
  private readonly attributes: AttributeHandler;

  constructor(private readonly parts: HandlerParts) {
    this.context = parts.context;
    this.membership = parts.membership;
    this.state = parts.state;
    this.controller = parts.controller;
    this.instructions = new InstructionHandler(parts);
    this.attributes = new AttributeHandler(parts, this.instructions);
  }

  /** Applies a message. Members that apply the same messages have the same CIB. */
  apply(from: GroupMember, message: Message): void {
    this.parts.recorder.messageBegins(from);
    const node = this.state.nameOf(from.nodeId);
    if (node === undefined) return;
    const own =
      from.nodeId === this.context.config.nodeId &&
      from.processId === this.context.config.processId;
    if ("label" in message && message.label !== this.membership.label) return;
    if (message.kind === "request" || message.kind === "attribute")
      this.parts.backlog.changeApplied();
    switch (message.kind) {
      case "request":
        this.applyRequest(message, node, own);
        return;
      case "publish":
        this.applyPublish(from.nodeId, node, message);
        return;
      case "remote-state":
        this.applyRemoteState(node.uname, message, own);
        return;
      case "remote-maintenance":
        this.state.set("cib_modify", applyMaintenance(this.state.doc, message));
        return;
      case "quorum-mark":
        this.applyMark(message, node);
        return;
      case "clock":
        this.applyClock(message);
        return;
      case "order":
        this.instructions.apply(message);
        return;
      case "result":
        this.applyResult(from.nodeId, ownerOf(node, message), message);
        return;
      case "attribute":
      case "attribute-delay":
      case "attributes-due":
      case "clear-failure":
        this.attributes.apply(message);
        return;
      case "executor-request":
        this.instructions.request(message);
        return;
      case "history-deleted":
        this.applyDeleted(from.nodeId, ownerOf(node, message), message);
        return;
      case "leave-granted":
        if (message.to === this.context.config.nodeId) this.leave();
        return;
      case "goodbye":
        this.state.change(message, [node.id, node.uname], (doc) => applyCleanLeave(doc, node));
        this.parts.recorder.leaves(node.uname);
        if (own) {
          this.parts.recorder.node("stopped");
          if (!this.parts.withdrawal.keepWord()) this.parts.watchdog.release();
          this.controller.doubts.claims.close();
          this.parts.durable.writer.copyNow();
          this.context.effect({ kind: "exit", code: 0 });
        }
        return;
      case "node-off":
        this.applyOff(message);
        return;
      default:
        this.applyReport(from, message, node, own);
    }
  }

  /** Members tell each other of their disks, their load and their work. All other messages are the fencer's. */
  private applyReport(from: GroupMember, message: Message, node: NodeName, own: boolean): void {
    switch (message.kind) {
      case "seen":
        if (!own) this.parts.earlier.onSeen(from.nodeId, message);
        else if (message.switches === undefined) this.parts.durable.onOwnMessage(message.upTo);
        return;
      case "audit":
        this.parts.divergence.onAudit(from.nodeId, message);
        return;
      case "persisted":
        this.parts.durable.onPersisted(from.nodeId, message);
        if (this.parts.durable.isStored) this.controller.pacing.configurationStored();
        this.parts.recorder.disk(node.uname, "");
        return;
      case "disk-trouble":
        this.parts.durable.onDiskTrouble(from.nodeId, message.reason);
        this.parts.recorder.disk(node.uname, message.reason);
        return;
      case "progress":
        this.parts.backlog.onReport(from.nodeId, message);
        return;
      case "load":
        this.controller.throttle.loads.set(from.nodeId, message);
        this.controller.running.requestPass();
        return;
      case "ack":
        if ("threshold" in message) this.parts.recorder.miss(message);
        takeAck(this.controller, from.nodeId, message);
        this.parts.door.controller.onExecutorDone(message.key, message.rc !== 0);
        return;
      case "state-question":
        if (message.to === this.context.config.nodeId) {
          const state = this.controller.shownState;
          this.context.multicast({ kind: "state-answer", key: message.key, state });
        }
        return;
      case "state-answer":
        this.parts.door.clients.onStateAnswer(message.key, message.state);
        return;
      case "plan":
        this.parts.recorder.plan(node.uname, message);
        return;
      case "service-alert":
        if (message.node === this.context.config.nodeName) this.parts.alerts.service(message);
        return;
      case "plan-end":
        this.parts.recorder.planEnd(node.uname, message);
        return;
      default:
        this.parts.fencer.apply(from, message);
    }
  }

  /** The controller has proof that a node is off: records it in the CIB. */
  private applyOff(message: MessageOf<"node-off">): void {
    const { node: uname, now } = message;
    const isNew = connectionNames(this.state.doc).includes(uname);
    const known = this.state.nodeByUname(uname);
    const node = known ?? (isNew ? remoteName(uname) : undefined);
    const hadFailures = node !== undefined && hasFailures(this.state.doc, node.id);
    if (node !== undefined) {
      this.state.change(message, [node.id], (doc) =>
        known === undefined || isRemote(doc, node.id)
          ? applyRemoteOff(doc, uname, now)
          : applyOff(doc, node),
      );
      this.context.log("notice", `${uname} is off: its resources may be started elsewhere`);
    }
    this.parts.remotes.onNodeOff(uname);
    this.parts.fencer.deaths.forget(uname);
    this.controller.onNodeOff(node ?? { id: uname, uname });
    // The current plan may leave alone what was unknown there (replication/remote/scheduling.ts), or keep stopped what a failure there forbade everywhere.
    if (hadFailures || isRemote(this.state.doc, uname)) this.controller.trigger("Node fenced", 0);
  }

  private applyRequest(request: MessageOf<"request">, node: NodeName, own: boolean): void {
    const { doc: before, shared } = this.context;
    const applied = shared.result([request, before, node.uname], () =>
      applyRequestMessage(before, request, node.uname),
    );
    const doc = withKnownNodes(before, applied.doc, request);
    const changed = this.state.set(request.op, doc);
    if (applied.configurationChanged) {
      if (!this.parts.durable.isCounted) {
        const by = `by ${request.user} via ${request.client} on ${node.uname}`;
        this.parts.durable.acceptedWithoutQuorum(versionText(applied.doc.version), by);
      }
      this.parts.durable.changed();
      this.parts.earlier.configured(before, this.parts.durable.changes);
      this.controller.pacing.configurationChanged();
      this.configurationChanged(request, [before, doc], node, own);
    }
    if (own && request.id === 0) this.controller.bootstrap.delivered(request);
    if (own) this.parts.door.cib.delivered(request, applied);
    if (!changed) return;
    this.controller.doubts.unmanaged.update();
    this.restoreOwnState(request.op);
    const tickets = ticketChanges(before, doc);
    const isSwitch = tickets.length > 0 || hasSwitched(before, doc);
    if (isSwitch && !applied.configurationChanged) this.parts.earlier.switched(before);
    const { user, client } = request;
    for (const one of tickets)
      this.parts.recorder.ticket({ ...one, user, client, node: node.uname });
    const [reason, cause] = applied.configurationChanged
      ? ["Configuration change", `configuration ${versionName(applied.doc)}`]
      : ["Status change", tickets.map(ticketText).join(", ") || "a change of the status"];
    this.controller.trigger(reason, INFINITE_PRIORITY, cause);
  }

  /** Says who has changed the configuration, and with which program. */
  private configurationChanged(
    request: Request,
    [before, doc]: readonly [before: CibDoc, after: CibDoc],
    { uname: node }: NodeName,
    own: boolean,
  ): void {
    const { user, client } = request;
    const isAgents = request.isAgents === true && isOnlyAttributes(before, doc);
    const what = `Configuration ${versionText(doc.version)}: changed by ${user} with ${client} on ${node}`;
    const isPerson = client !== "crmd";
    if (isPerson) this.parts.lineage.edited(before, isAgents);
    this.context.log(own && isPerson ? "notice" : "info", what);
    this.parts.recorder.changed(doc, { user, client, node }, isAgents);
  }

  /**
   * A client may have deleted or replaced the state of members. These count as unpublished until they have published again what
   * runs there, so that nothing is scheduled from incomplete data. This node does so at once if it is affected.
   */
  private restoreOwnState(op: string): void {
    const isReplaced = isReplacing(op);
    for (const nodeId of this.membership.members) {
      if (isReplaced || !this.isWhole(nodeId)) this.membership.published.delete(nodeId);
    }
    if (this.membership.published.has(this.context.config.nodeId)) return;
    this.publish();
    this.parts.departure.ask();
  }

  private isWhole(nodeId: number): boolean {
    const node = this.state.nameOf(nodeId);
    const state = node === undefined ? undefined : nodeState(this.state.doc, node.id);
    return (
      state !== undefined &&
      attr(state, "join") === "member" &&
      attr(state, "crmd") === "online" &&
      child(state, "lrm") !== undefined
    );
  }

  /** Multicasts our own history, those of our remote nodes, and what is in progress. */
  publish(): void {
    this.parts.remotes.publish();
    this.parts.negotiation.report();
    const { lrm } = this.parts.executor;
    const message: Message = {
      kind: "publish",
      label: this.membership.label,
      inFlight: [this.parts.executor, ...this.parts.remotes.executors].flatMap(
        ({ inFlight }) => inFlight,
      ),
      ...this.controller.throttle.own,
      ...(this.context.config.form === "legacy" ? {} : { featureSet: OUR_FEATURE_SET }),
      body: writeXml(lrm, { indent: false }),
    };
    shareBody(this.context, message, lrm);
    this.context.multicast(message);
  }

  /** Every member publishes its history in every round, and mostly the CIB has it already. */
  private publishedHistory(node: NodeName, message: MessageOf<"publish">): XmlElement | undefined {
    const state = nodeState(this.state.doc, node.id);
    const known = state && child(state, "lrm");
    const isKnown =
      known !== undefined &&
      this.context.shared.result([message, known], () => isTextOf(known, message.body));
    return isKnown ? known : bodyOf(this.context, message, "a member's history");
  }

  private applyPublish(nodeId: number, node: NodeName, message: MessageOf<"publish">): void {
    const lrm = this.publishedHistory(node, message);
    if (lrm === undefined) return;
    const { featureSet } = message;
    this.state.change(message, [node.id, node.uname], (before) => {
      const doc = applyPublish(before, node, lrm);
      return featureSet === undefined ? doc : withTransient(doc, node, "#feature-set", featureSet);
    });
    const state = nodeState(this.state.doc, node.id);
    const history = state && child(state, "lrm");
    if (nodeId === this.context.config.nodeId && history) this.parts.executor.published(history);
    this.membership.published.add(nodeId);
    this.controller.doubts.claims.published(node);
    this.parts.standings.losses.published(node.id);
    this.controller.inFlight.replace(nodeId, message.inFlight);
    if (this.membership.isSettled) this.controller.doubts.migrations.learn();
    const { load, cores, actionLimit } = message;
    this.controller.throttle.loads.set(nodeId, { load, cores, actionLimit });
    this.controller.trigger("Node state");
  }

  /** A member has connected to a remote node, or has lost it. */
  private applyRemoteState(host: string, message: MessageOf<"remote-state">, own: boolean): void {
    const { node, isUp, body } = message;
    const { doc } = this.state;
    const lrm = isUp ? tryParse(body, "a remote node's history") : undefined;
    const next =
      lrm === undefined
        ? applyDisconnected(doc, node, host)
        : applyConnected(doc, message, host, lrm);
    if (!this.state.set("cib_modify", next)) return;
    if (!own) this.parts.remotes.hostChanged(node);
    this.controller.trigger("Node state", INFINITE_PRIORITY, `remote node ${node}`);
  }

  private applyMark(message: MessageOf<"quorum-mark">, node: NodeName): void {
    if (message.quorate) {
      this.parts.watchdog.begin();
      this.parts.earlier.forgetShared();
    }
    this.state.change(message, [node.id], (doc) =>
      withRootAttrs(doc, { "have-quorum": message.quorate ? "1" : "0", "dc-uuid": node.id }),
    );
    const { roundSeq } = this.membership;
    const word = message.quorate
      ? message.backed
        ? "has quorum"
        : "keeps quorum"
      : "has no quorum";
    this.context.log("info", `Membership round ${roundSeq} ${word}`);
    this.parts.recorder.quorum(message.quorate);
    this.membership.onQuorumMark(message.quorate);
    this.parts.standings.quorumKnown(message.quorate);
    this.controller.pacing.endPause();
    this.parts.fencer.quorumKnown();
    this.parts.lineage.onQuorumMark(message);
    this.parts.durable.mark(message, this.membership.roundSeq);
    this.controller.trigger(message.quorate ? "Quorum gained" : "Quorum lost");
  }

  /**
   * Takes the controller's time. If its clock was set, all times in the status section are shifted, so that their age stays the
   * same.
   */
  private applyClock(message: ClockMessage): void {
    this.parts.timekeeper.onClockMessage(message);
    if (message.shift === 0) return;
    this.context.log(
      "warning",
      `The controller's clock was changed by ${message.shift} s: shifting the times in the status section`,
    );
    for (const one of [this.parts.executor, ...this.parts.remotes.executors])
      one.shiftTimes(message.shift);
    this.state.change(message, [], (doc) => withShiftedTimes(doc, message.shift));
    this.controller.trigger("Clock set");
  }

  /** Nobody else would finish or kill the units that are still stopping. */
  private leave(): void {
    const { executor, withdrawal } = this.parts;
    const goodbye = () => this.context.multicast({ kind: "goodbye" });
    executor.slowStops.afterAll(() => withdrawal.beforeExit(goodbye));
  }

  private applyResult(nodeId: number, node: NodeName, message: MessageOf<"result">): void {
    const update = bodyOf(this.context, message, "a result");
    if (update === undefined) return;
    const shift = this.parts.timekeeper.resultShift(nodeId, message);
    const before = this.state.doc;
    const isStarted = message.operation === "start" && message.rc === Exit.ok;
    this.state.change(message, [node.id, node.uname, shift], (doc) => {
      const timed = { ...message, now: message.now + shift };
      const next = applyResult(doc, node, timed, shiftedTimes(update, shift));
      return isStarted ? applyGuestStarted(next, message.resource) : next;
    });
    this.attributes.report(node, before);
    this.parts.executor.early.failures.delivered(message, node.id, before);
    this.parts.recorder.result(node.uname, message, update);
    this.controller.onResult(nodeId, node, message);
    const isGuestGone =
      message.operation === "stop" && hasBusyGuest(this.state.doc, message.resource);
    if (isGuestGone) this.controller.trigger("Node state", 0);
  }

  private applyDeleted(
    nodeId: number,
    node: NodeName,
    message: MessageOf<"history-deleted">,
  ): void {
    if (nodeState(this.state.doc, node.id) !== undefined) {
      const { resource, entry } = message;
      const edit = (doc: CibDoc) =>
        withLrm(doc, node, (lrm) => withoutHistory(lrm, resource, entry));
      this.state.change(message, [node.id, node.uname], edit, "cib_delete");
    }
    if (message.entry === "") this.controller.doubts.claims.historyDeleted(node, message.resource);
    takeDeletion(this.controller, nodeId, message.key);
    this.parts.door.controller.onExecutorDone(message.key);
  }
}
