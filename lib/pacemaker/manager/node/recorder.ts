/**
 * Records what happens in the cluster (lib/pacemaker/history/HISTORY.md). Called for what the ring delivers, at the same points of
 * the sequence on every member, so that the same event gets the same id everywhere. What only one node knows gets an id of its own.
 */

import type { Millis } from "../../../base/core.ts";
import { attr, type XmlElement } from "../../../base/xml/node.ts";
import { CAUSE } from "../../cib/causes.ts";
import { docWithoutComments } from "../../cib/comments.ts";
import type { CibDoc } from "../../cib/document.ts";
import type {
  ConfigurationEntry,
  HistoryEntry,
  NodeEntry,
  TicketEntry,
} from "../../history/record.ts";
import { versionName } from "../../history/versions.ts";
import { reasonWithCause } from "../../status/history.ts";
import { stoppingUntil } from "../../status/overdue-stops.ts";
import type { Context } from "../members/context.ts";
import type { Membership } from "../members/membership.ts";
import { isFailure } from "../members/operations/history.ts";
import type { DeviceVoteEvent, GroupMember } from "../values/api.ts";
import type {
  AttributeUpdate,
  ClearFailure,
  MissAck,
  PlanEnded,
  PlanMade,
  Result,
} from "../values/messages.ts";
import { AgentEdits } from "./agent-edits.ts";
import { type FencingOperation, OperationState } from "./fencer/operations.ts";

/** The fields of an entry that its kind defines. */
type Facts<Entry> = Entry extends HistoryEntry ? Omit<Entry, "id" | "at"> : never;

/** A node that was reset asks the others for what follows its own last entry, whose time can be this much later than theirs. */
const CLOCKS_APART_MS = 200;
const USUAL_ROUND_MS = 2000;

export class Recorder {
  private lastRound = "";
  private roundTime = "";
  /** Number of messages applied in this round, by sender: while a member is being cut off, it can miss those of others. */
  private readonly messages = new Map<number, number>();
  private common = "";
  private ownCount = 0;
  private lastAt = 0;
  /** The boot and the process of each manager of the last membership, by the name of its node. */
  private managers: ReadonlyMap<string, string> | undefined;
  /** Since when there has been no common CIB. A manager that hangs can put off the end of a round, but not the loss of a node. */
  private roundsSince: Millis | undefined;
  private leaving = new Set<string>();
  /** Members that cannot write to their disks. */
  private readonly fullDisks = new Set<string>();
  /** For each node, how often the vote of the quorum device has changed in the last such round. */
  private readonly voteChanges = new Map<number, { round: string; count: number }>();
  private isQuorate: boolean | undefined;
  private readonly agents: AgentEdits;

  constructor(
    private readonly context: Context,
    private readonly membership: Membership,
  ) {
    this.agents = new AgentEdits(context);
  }

  /** A message is being applied. Who sent it, and how many messages before it, is the id of what it causes. */
  messageBegins({ nodeId }: GroupMember): void {
    const { round } = this;
    if (round !== this.lastRound) {
      this.lastRound = round;
      this.messages.clear();
    }
    const number = (this.messages.get(nodeId) ?? 0) + 1;
    this.messages.set(nodeId, number);
    this.common = `${round}#${nodeId}.${number}`;
  }

  /** The same members can meet again, and without quorum their round can even have the same number. */
  private get round(): string {
    return `${this.membership.roundSeq}/${this.membership.label}${this.roundTime}`;
  }

  /** Returns an id for an event that only this node records. */
  private nextOwn(): string {
    const { bootId, nodeId, processId } = this.context.config;
    return `${nodeId}/${bootId.slice(0, 8)}/${processId}#${++this.ownCount}`;
  }

  private add(
    id: string,
    facts: Facts<HistoryEntry>,
    version?: CibDoc,
    at = this.context.epochMs(),
  ): void {
    const entry = { ...facts, id, at };
    this.lastAt = at;
    // The positions in the patches of the history count no comments, as in the files of earlier releases.
    const bare = version && { version: docWithoutComments(version) };
    this.context.effect({ kind: "record", entry, ...bare });
  }

  /** A request has changed the configuration. @param isAgents an agent has written attributes */
  changed(
    doc: CibDoc,
    who: Pick<ConfigurationEntry, "user" | "client" | "node">,
    isAgents = false,
  ): void {
    // While a member is being cut off, the same change can lead to another version there.
    const version = versionName(doc);
    const id = `${this.common}@${version}`;
    const record = (): void => this.add(id, { kind: "configuration", version, ...who }, doc);
    if (isAgents) this.agents.add(record);
    else {
      this.agents.flush();
      record();
    }
  }

  /**
   * This node has taken over another configuration, or its own from its disk. The author of its last change is kept with it: after a
   * power failure of all nodes, that change may be in no history yet.
   */
  adopted(doc: CibDoc, from: string): void {
    this.agents.flush();
    const author = (name: string) => attr(doc.root, name) ?? "";
    const [user, client, node] = ["update-user", "update-client", "update-origin"].map(author);
    const who = { user: user!, client: client!, node: node! };
    const facts = { version: versionName(doc), ...who, takenFrom: from };
    this.add(this.nextOwn(), { kind: "configuration", ...facts }, doc);
  }

  /** Records a result, unless it only confirms that nothing has changed. */
  result(node: string, message: Result, update: XmlElement): void {
    const { resource, operation, intervalMs, rc, status, targetRc } = message;
    if (operation === "monitor" && !isFailure(status, rc, targetRc)) return;
    if (stoppingUntil(update) !== undefined) return;
    const [entry] = update.children;
    const exitReason = entry && attr(entry, "exit-reason");
    const reason = entry && reasonWithCause(exitReason, attr(entry, CAUSE));
    const execMs = Number(entry && attr(entry, "exec-time"));
    this.add(this.common, {
      kind: "operation",
      node,
      resource,
      operation,
      intervalMs,
      rc,
      status,
      expectedRc: targetRc,
      ...(reason ? { reason } : {}),
      ...(exitReason ? { exitReason } : {}),
      ...(Number.isFinite(execMs) ? { execMs } : {}),
    });
  }

  ticket(facts: Omit<TicketEntry, "kind" | "id" | "at">): void {
    this.add(`${this.common}/${facts.ticket}`, { kind: "ticket", ...facts });
  }

  /**
   * Records a tool's cleanup, if it includes failed starts. The cluster's own clearings name an operation, or also drop the
   * failure's entry.
   */
  cleanup({ node, resource, operation, dropEntry, isByTool }: ClearFailure): void {
    if (!dropEntry && (operation === "" || (operation === "start" && isByTool)))
      this.add(this.common, { kind: "cleanup", node, resource });
  }

  /** Records it as a cleanup if a tool deletes the fail count of a resource or of its start, or sets it to 0. */
  attribute({ node, name, value = "0", pattern }: AttributeUpdate): void {
    const resource = /^fail-count-([^#]+)(#start_0)?$/.exec(name)?.[1];
    if (resource !== undefined && !pattern && ["", "0"].includes(value))
      this.add(this.common, { kind: "cleanup", node, resource });
  }

  miss({ kind: _kind, key: _key, exitReason, ...miss }: MissAck): void {
    this.add(this.common, { kind: "miss", ...miss, ...(exitReason ? { exitReason } : {}) });
  }

  /** A member says goodbye. */
  leaves(name: string): void {
    this.leaving.add(name);
  }

  /** A new membership is complete. @param heardAt when each node was last heard before its round */
  membersKnown(heardAt: ReadonlyMap<number, Millis>): void {
    const { membership, managers: before, leaving } = this;
    const time = membership.statementOf(membership.controller ?? 0)?.ownClock ?? 0;
    this.roundTime = `/${time.toString(36)}`;
    const now = membership.members.map((id) => membership.nameOf(id));
    const managerOn = (name: string): string =>
      `${membership.bootIdOf(name)}/${membership.managerOn(name)?.processId}`;
    this.managers = new Map(now.map((name) => [name, managerOn(name)]));
    this.leaving = new Set();
    const lateMs = Math.round(this.context.now - (this.roundsSince ?? this.context.now));
    const late = lateMs > USUAL_ROUND_MS && { lateMs };
    this.roundsSince = undefined;
    // A manager that has just started does not know who was here before.
    if (before === undefined) return;
    const change = (
      members: readonly string[],
      gone: readonly string[],
      joined: readonly string[],
    ) =>
      ({
        kind: "members",
        members,
        joined,
        left: gone.filter((name) => leaving.has(name)),
        lost: gone.filter((name) => !leaving.has(name)),
        controller: membership.nameOf(membership.controller ?? 0),
      }) as const;
    const joined = now.filter((name) => before.get(name) !== managerOn(name));
    // These were back before the ring had dropped them. The id sorts their loss before their return.
    const reset = joined.filter((name) => before.has(name));
    if (reset.length > 0) {
      const stayed = now.filter((name) => !joined.includes(name));
      // A host that has only a new manager was never off, and its services have run on.
      const booted = reset.filter(
        (name) => !before.get(name)?.startsWith(`${membership.bootIdOf(name)}/`),
      );
      const heard = booted.map((name) => heardAt.get(membership.nodeIdOf(name) ?? 0));
      this.add(`${this.round}#-`, change(stayed, reset, []), undefined, this.timeOfReset(heard));
    }
    const gone = [...before.keys()].filter((name) => !now.includes(name));
    if (gone.length > 0 || joined.length > 0)
      this.add(`${this.round}#0`, { ...change(now, gone, joined), ...late });
  }

  /** Returns from when on nodes may have been off that the ring has not missed. Entries stay in the order of their times. */
  private timeOfReset(heard: readonly (Millis | undefined)[]): number {
    const { now, ringTimers } = this.context;
    const unheardMs = now - Math.min(now, ...heard.map((at) => at ?? now));
    const unnoticedMs = Math.min(unheardMs, ringTimers.tokenMs + ringTimers.consensusMs);
    const epoch = this.context.epochMs();
    return Math.min(
      epoch,
      Math.max(Math.round(epoch - unnoticedMs), this.lastAt + CLOCKS_APART_MS),
    );
  }

  roundBegins(): void {
    this.roundsSince ??= this.context.now;
  }

  quorum(isQuorate: boolean): void {
    if (this.isQuorate === isQuorate) return;
    this.isQuorate = isQuorate;
    this.add(this.common, { kind: "quorum", isQuorate });
  }

  /** Each member learns this from its own corosync, so the id counts the changes in the round. */
  deviceVote({ nodeId, hasVote }: DeviceVoteEvent): void {
    const { round } = this;
    const last = this.voteChanges.get(nodeId);
    const count = last?.round === round ? last.count + 1 : 1;
    this.voteChanges.set(nodeId, { round, count });
    const node = this.membership.nameOf(nodeId);
    this.add(`${round}/vote-${hasVote}#${nodeId}.${count}`, {
      kind: "quorum-device",
      node,
      hasVote,
    });
  }

  /** A fencing operation has ended. Each side of a split can see a different end. */
  fencing({ id, target, action, state, delegate, client, reason }: FencingOperation): void {
    this.add(`${this.round}/${id}`, {
      kind: "fencing",
      target,
      action,
      delegate,
      client,
      isDone: state === OperationState.done,
      ...(reason === "" ? {} : { reason }),
    });
  }

  plan(node: string, { number, cause, steps, facts, input }: PlanMade): void {
    const known = { ...(facts !== undefined && { facts }), ...(input !== "" && { input }) };
    this.add(this.common, { kind: "plan", node, number, cause, steps, ...known });
  }

  planEnd(node: string, { number, isComplete, reason, durationMs }: PlanEnded): void {
    const why = reason === "" ? {} : { reason };
    this.add(this.common, {
      kind: "plan-end",
      node,
      number,
      isComplete,
      durationMs,
      ...why,
    });
  }

  /** A member cannot write to its disk (`reason`), or has written to it (""). */
  disk(node: string, reason: string): void {
    const isNews = reason === "" ? this.fullDisks.delete(node) : !this.fullDisks.has(node);
    if (!isNews) return;
    if (reason === "") this.add(this.common, { kind: "node", node, event: "disk-repaired" });
    else {
      this.fullDisks.add(node);
      this.add(this.common, { kind: "node", node, event: "disk-trouble", reason });
    }
  }

  /** Something about this node alone. */
  node(event: NodeEntry["event"]): void {
    this.add(this.nextOwn(), { kind: "node", node: this.context.config.nodeName, event });
  }
}
