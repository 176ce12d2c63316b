/**
 * Instructions of the controller and requests of tools to the executors of this member: its own, and those of remote nodes that are
 * connected through it (lib/SAFETY.md "Safety rules" 6).
 */
import { element, type XmlElement } from "../../../base/xml/node.ts";
import { OpStatus } from "../../status/history.ts";
import { isConnection } from "../../status/nodes.ts";
import type { Parts } from "../decisions/parts.ts";
import { leftRunning } from "../members/activity.ts";
import type { Context } from "../members/context.ts";
import { type AgentOperation, isRecorded, pendingUpdate } from "../members/operations/history.ts";
import { type ParsedInstruction, parseInstruction } from "../members/operations/instructions.ts";
import { bodyOf, tryParse } from "../members/parse.ts";
import type { Executor } from "../node/executor/executor.ts";
import { modifyCib } from "../replication/cib/apply.ts";
import { isDeleted } from "../replication/claims/configured.ts";
import type { Launch } from "../replication/claims/things.ts";
import { hostsShutDown } from "../replication/remote/scheduling.ts";
import { hostOf, isStoppedOnAbsent, remoteName } from "../replication/remote/state.ts";
import type { ReplicatedState } from "../replication/replicated-state.ts";
import type { ExecutorRequest, Instruction } from "../values/messages.ts";
import { cleanlyDown, unlocking } from "../values/shutdown-locks.ts";
import {
  asksToShutDown,
  historyIn,
  type NodeName,
  nodeState,
  withHistory,
  withLrm,
} from "../values/status-section.ts";
import type { Remotes } from "./connections/remotes.ts";

export class InstructionHandler {
  private readonly context: Context;
  private readonly state: ReplicatedState;

  constructor(private readonly parts: Parts & { readonly remotes: Remotes }) {
    this.context = parts.context;
    this.state = parts.state;
  }

  /** Applies a delivered instruction: every member records the operation as pending, and one carries it out. */
  apply(message: Instruction): void {
    const { to, key, node } = message;
    const member = this.state.nameOf(to);
    const root = bodyOf(this.context, message, "an instruction");
    if (member === undefined || root === undefined) return;
    const instruction = this.context.shared.result([root, key, member.uname], () =>
      parseInstruction(root, key, member.uname),
    );
    if (instruction === undefined) return;
    const { operation } = instruction;
    this.parts.controller.onInstruction(to, operation);
    const target = node === undefined ? member : remoteName(node);
    const mine = to === this.context.config.nodeId;
    if (this.isRefused(operation, target, member)) {
      if (mine) this.context.ack(key, 1, OpStatus.invalid);
      return;
    }
    const { doubts } = this.parts.controller;
    const former = doubts.claims.on(target.id).get(operation.resource)?.launch;
    const shared = mine
      ? historyIn(nodeState(this.state.doc, target.id), operation.resource)
      : undefined;
    doubts.instructed(operation, target);
    if (isRecorded(operation.operation)) {
      this.state.change(message, [target.id, target.uname], (doc) => {
        const update = pendingUpdate(operation, message.now);
        return withLrm(doc, target, (lrm) => withHistory(lrm, update));
      });
    }
    if (mine) this.carryOut(instruction, node, former, shared);
  }

  /**
   * Nothing starts on a node that is leaving, nothing runs on a remote node that is not connected through this member, and nobody
   * connects to a host that is off.
   */
  private isRefused(
    { operation, resource, ...agent }: AgentOperation,
    target: NodeName,
    member: NodeName,
  ): boolean {
    const { doc } = this.state;
    if (target !== member && hostOf(doc, target.uname) !== member.uname) return true;
    if (operation !== "start") return false;
    if (isConnection(agent) && hostsShutDown(doc).includes(resource)) return true;
    return asksToShutDown(doc, target.id);
  }

  private carryOut(
    { operation, cancels, timeoutMs, onFail }: ParsedInstruction,
    node: string | undefined,
    former: Launch | undefined,
    shared: XmlElement | undefined,
  ): void {
    const { key, resource } = operation;
    const executor = this.executorOf(node);
    if (executor === undefined) {
      // The connection has been lost since, which the others will learn in a moment.
      this.context.ack(key, 1, OpStatus.error);
    } else if (operation.operation === "cancel") {
      executor.cancel(resource, cancels.operation, cancels.intervalMs, key);
    } else if (operation.operation === "delete") executor.forget(resource, key);
    else executor.accept(operation, timeoutMs, onFail, former, shared);
  }

  /** Returns the executor of this node, or of a remote node that is connected through it. */
  executorOf(node: string | undefined): Executor | undefined {
    return node === undefined ? this.parts.executor : this.parts.remotes.executorOf(node);
  }

  /** The controller answers for a node without a manager. What that may be running must not be forgotten, even if it has left cleanly. */
  private requestToAbsent({ to, task, resource, key }: ExecutorRequest): void {
    const { membership } = this.parts;
    if (!membership.isController) return;
    const { doc } = this.state;
    const owner = cleanlyDown(doc, membership.nameOf(to));
    const isLeftRunning = leftRunning(nodeState(doc, owner ?? "")).some(
      (id) => [id, ""].includes(resource) && !isDeleted(doc, id),
    );
    if (task === "delete" && owner !== undefined && !isLeftRunning) {
      this.context.multicast(unlocking(owner, resource, key));
    } else this.context.ack(key, 1, OpStatus.error);
  }

  /** Carries out a tool's request. */
  request(message: ExecutorRequest): void {
    const { node, key, resource } = message;
    if (message.task === "delete" || message.task === "forget-all") {
      const uname = node ?? this.parts.membership.nameOf(message.to);
      const id = message.task === "delete" ? resource : "";
      const owner = this.state.nodeByUname(uname);
      if (owner) this.parts.controller.doubts.cleanUp(id, owner);
    }
    if (!this.parts.membership.members.includes(message.to)) this.requestToAbsent(message);
    if (message.to !== this.context.config.nodeId) return;
    const executor = this.executorOf(node);
    if (executor === undefined) {
      // What may be running on a remote node that is not connected must not be forgotten.
      const isStopped = node !== undefined && isStoppedOnAbsent(this.state.doc, node, resource);
      if (isStopped && message.task === "delete") {
        this.context.multicast(unlocking(node, resource, key));
      } else this.context.ack(key, 1, OpStatus.error);
      return;
    }
    if (message.task === "forget-all") executor.forget("", key);
    else if (message.task === "delete") {
      executor.forget(resource, key);
      const pair = element("nvpair", {
        id: "cib-bootstrap-options-last-lrm-refresh",
        name: "last-lrm-refresh",
        value: String(message.now),
      });
      const set = element("cluster_property_set", { id: "cib-bootstrap-options" }, [pair]);
      modifyCib(this.context, "crm_config", element("crm_config", {}, [set]));
    } else {
      const root = tryParse(message.body, "a tool's request");
      const instruction = root && parseInstruction(root, "", this.context.config.nodeName);
      if (instruction !== undefined) executor.fail(instruction.operation, "Simulated failure");
      this.context.ack(key, 0, OpStatus.done);
    }
  }
}
