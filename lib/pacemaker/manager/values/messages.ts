/**
 * The messages that members of our CPG group multicast; message-codec.ts encodes them. A receiver
 * drops the fields that its schemas lack. Rule numbers refer to lib/SAFETY.md "Safety rules".
 */
import * as v from "valibot";
import { type Checked, integer, texts } from "../../../base/json.ts";
import { planFacts } from "../../history/plan-facts.ts";
import { flag, integers, label, maybe, message, pairs, text } from "./message-fields.ts";
import { roundSchemas } from "./round-messages.ts";

/** Of two schemas for one kind, the first that fits counts. */
export const messageSchemas = [
  ...roundSchemas,

  /** Rule 3: the history of a member's own resources. Body: its `lrm` element. */
  message("publish", {
    label,
    /** Transition keys of operations in progress. */
    inFlight: texts,
    /**
     * Load level of its machine (decisions/controller/throttle.ts), number of processors, and its own limit
     * of operations.
     */
    load: integer,
    cores: integer,
    actionLimit: v.optional(integer),
    /** What today's tools show of it and compare; the legacy form's tools do not know it. */
    featureSet: maybe(text),
    body: text,
  }),

  /**
   * A member has connected to a remote node or lost the connection (replication/remote/state.ts). Body: the
   * `lrm` element with the history of what it has run there; nothing if the connection was lost.
   */
  message("remote-state", {
    label,
    node: text,
    /** The resource whose container or virtual machine is this node, if it is a guest. */
    container: maybe(text),
    isUp: flag,
    body: text,
  }),

  /** Remote nodes enter or leave maintenance mode. */
  message("remote-maintenance", { label, entering: texts, leaving: texts }),

  /** A member's load level has changed. */
  message("load", { label, load: integer, cores: integer, actionLimit: v.optional(integer) }),

  /** How many changes a member has applied since the round (replication/backlog.ts). */
  message("progress", { label, applied: integer, wantsPause: flag }),

  /** A CIB operation of a client. Body: the call data, or nothing. */
  message("request", {
    id: integer,
    op: text,
    section: text,
    callOptions: integer,
    user: text,
    /** The user's groups, for access rules. */
    groups: maybe(texts),
    client: text,
    /** Epoch seconds at the origin. */
    now: integer,
    /** Seconds east of UTC at the origin, for cib-last-written. */
    offset: integer,
    /** The tool was started by a resource agent. */
    isAgents: maybe(flag),
    body: text,
  }),

  /**
   * Sent to oneself: if it is delivered in the membership in which it was sent, the changes up to
   * `upTo` were delivered in that membership, too (replication/cib/durable.ts). It also tells the
   * others which changes the sender has. With `switches`, it does only that, for changes of the status (replication/earlier-cibs.ts).
   */
  message("seen", { label, upTo: integer, switches: maybe(integer) }),

  /** Rule 4: all configuration changes up to this one are on this member's disk. */
  message("persisted", {
    label,
    upTo: integer,
    /** Of its configuration after that change. */
    fingerprint: maybe(integer),
  }),

  /**
   * Rule 18: without a fingerprint, all members take one of their CIB at this point. The
   * controller's follows in a second message.
   */
  message("audit", { label, fingerprint: maybe(integer) }),

  /**
   * This member cannot write to its disk; its votes do not count until it reports `persisted`
   * again.
   */
  message("disk-trouble", {
    label,
    /** Name of the errno. */
    reason: text,
  }),

  /**
   * Quorum mark: the controller announces whether this membership has quorum. Sets `have-quorum`,
   * `dc-uuid` and the quorate sequence.
   */
  message("quorum-mark", {
    label,
    quorate: flag,
    /**
     * The members themselves hold a quorum of votes, so the round's number can be stored on their
     * disks.
     */
    backed: flag,
    /** Votes that must have a change on disk; 0 = every member must have it. */
    needed: integer,
    votes: pairs,
    /** The members have quorum only with the votes of a quorum device. */
    viaDevice: maybe(flag),
  }),

  /**
   * The controller's time; `shift`: seconds by which its clock was changed since the last such
   * message.
   */
  message("clock", { label, epochMs: integer, shift: integer }),

  /** Rule 6: an instruction to run an operation. Body: the action element of the graph. */
  message("order", {
    label,
    to: integer,
    /** The remote node on which to run it, if not on the member itself. */
    node: maybe(text),
    key: text,
    now: integer,
    body: text,
  }),

  /** An operation's result. Body: one `lrm_resource` with its entries. */
  message("result", {
    /** The remote node on which it ran, if not on the sender. */
    node: maybe(text),
    key: text,
    resource: text,
    operation: text,
    intervalMs: integer,
    rc: integer,
    status: integer,
    targetRc: integer,
    onFail: text,
    now: integer,
    /**
     * The clock on which its times are based: its identifier, and what it showed at the sender's
     * steady time 0 (members/timekeeper.ts).
     */
    era: maybe(text),
    clockZero: maybe(integer),
    /** Of an early monitor: in how many milliseconds the regular one would have run (node/executor/early-failures.ts). */
    aheadMs: maybe(integer),
    /** The real end of a stop that has outlasted its `stop-wait`. Its plan has gone on already. */
    isForeseen: maybe(flag),
    /** A probe after a maintenance has failed, and the history stays as it was (decisions/doubts/excused-probes.ts). */
    isExcused: maybe(flag),
    body: text,
  }),

  /**
   * A miss that was forgiven. It only concerns the history, so it travels as an `ack` without a
   * key.
   */
  message("ack", {
    key: text,
    rc: integer,
    status: integer,
    node: text,
    resource: text,
    intervalMs: integer,
    count: integer,
    threshold: integer,
    reason: text,
    exitReason: maybe(text),
  }),

  /** A result that leaves no history: refused, cancelled or deleted. */
  message("ack", { key: text, rc: integer, status: integer }),

  /**
   * Sets a transient attribute, or removes it if there is no value. `pattern`: the name is a
   * pattern for existing attributes.
   */
  message("attribute", {
    node: text,
    name: text,
    value: maybe(text),
    pattern: flag,
    /** If the attribute is new, keep it out of the CIB. */
    isPrivate: maybe(flag),
  }),

  /** Sets for how long changes of an attribute are held back (replication/dampening.ts). */
  message("attribute-delay", {
    name: text,
    delayMs: integer,
    /** A value follows, so the attribute need not exist. */
    creates: flag,
  }),

  /** Writes the values that are held back for this attribute, or for all. */
  message("attributes-due", { name: maybe(text) }),

  /**
   * Clears the fail counts of a resource (or of all, if empty) on a node, optionally of one
   * operation only.
   */
  message("clear-failure", {
    node: text,
    resource: text,
    operation: text,
    intervalMs: integer,
    /**
     * Also delete the entry `RSC_last_failure_0`, as the action `clear_failcount` of a graph does.
     */
    dropEntry: flag,
    /** A tool has asked for it. The cluster clears a failed start by itself too, after an early monitor. */
    isByTool: v.optional(flag),
  }),

  /**
   * A tool asks a node to forget a resource (`delete`) or all of them (`forget-all`), or to record
   * a failure (`fail`). Body: the tool's `rsc_op`.
   */
  message("executor-request", {
    to: integer,
    /** The remote node that it is about, if not the member itself. */
    node: maybe(text),
    task: v.picklist(["delete", "fail", "forget-all"]),
    resource: text,
    key: text,
    client: text,
    now: integer,
    body: text,
  }),

  /** Asks a member for the state of its controller, for a tool. */
  message("state-question", { to: integer, key: text }),

  message("state-answer", {
    key: text,
    /** As crmadmin shows it. */
    state: text,
  }),

  /**
   * A node has deleted history: of one resource, a single entry of it, or everything (resource "").
   */
  message("history-deleted", {
    /** The remote node that it is about, if not the sender. */
    node: maybe(text),
    resource: text,
    entry: text,
    key: text,
  }),

  /** The controller has made a plan with something to do; for the histories of all members. */
  message("plan", {
    label,
    number: integer,
    cause: text,
    steps: texts,
    facts: planFacts,
    /** Name of the file with the scheduler's input; "" = none. */
    input: text,
  }),

  /** A recorded plan has ended. */
  message("plan-end", {
    label,
    number: integer,
    isComplete: flag,
    reason: text,
    durationMs: integer,
  }),

  /** The plan has reached `do_shutdown`: the node may leave. */
  message("leave-granted", { label, to: integer }),

  /** Lets a member send the alert about a service that it has got. */
  message("service-alert", { task: text, rsc: text, node: text, desc: text }),

  /** Requests the fencing of a node (node/fencer/fencer.ts). */
  message("fence-ask", {
    id: text,
    target: text,
    action: text,
    /** The member in charge of the operation. */
    owner: integer,
    client: text,
    timeoutMs: integer,
    /** Requested delay; -1 = ignore the devices' own delays, too. */
    delayMs: integer,
    /** An administrator confirms that the node is off. */
    isConfirmed: flag,
    /** The target may fence itself if no other member can. */
    mayUseTarget: flag,
    /** Requested by a membership with quorum: one without quorum must not carry it out. */
    needsQuorum: flag,
    /**
     * The only reason is that the node was lost: if it returns before a device has acted, it is
     * spared.
     */
    isRevocable: flag,
    /**
     * The target's last known manager process: only if the same one returns, the target can be
     * spared.
     */
    targetProcess: maybe(integer),
    /**
     * For newcomers: boot ids of the target at the times when agents have run (node/fencer/deaths.ts).
     */
    usedAgainst: maybe(texts),
  }),

  /** What a member's devices can do for an operation. Body: `devices` (node/fencer/offers.ts). */
  message("fence-offer", { id: text, body: text }),

  /** The owner of an operation tells a member to use a device. */
  message("fence-run", {
    id: text,
    step: integer,
    to: integer,
    device: text,
    action: text,
    timeoutMs: integer,
    delayMs: integer,
  }),

  /**
   * That member runs the agent as soon as this is delivered; from then on it cannot be cancelled.
   */
  message("fence-begin", { label, id: text, step: integer }),

  /** The result of using a device. */
  message("fence-ran", {
    id: text,
    step: integer,
    isDone: flag,
    /** An `OpStatus` (members/operations/history.ts). */
    status: integer,
    reason: text,
  }),

  /** The end of an operation. */
  message("fence-done", {
    id: text,
    isDone: flag,
    status: integer,
    reason: text,
    /** The member that fenced the node; "" = none. */
    delegate: text,
    /** Epoch milliseconds by the controller's clock. */
    completedMs: integer,
    /** The devices leave the node running. */
    isFabric: maybe(flag),
  }),

  /** Cancels an operation whose target was only unreachable, unless a device has already acted. */
  message("fence-recall", { label, id: text }),

  /** The controller has proof that this node is off, so nothing runs there. */
  message("node-off", {
    label,
    node: text,
    /** Epoch seconds. */
    now: integer,
  }),

  /** The fencing history, for members that have just joined. Body: `st_history`. */
  message("fence-history", { body: text }),

  /** Deletes the fencing history of a node; "" = of all. */
  message("fence-forget", { target: text }),

  /**
   * Sent to oneself, to test whether the ring delivers messages; with the number 0, to show the
   * others that we are alive (replication/silence.ts).
   */
  message("echo", { number: integer }),

  /**
   * All members repeat the round: one was isolated while the others kept it in their membership, or
   * the protocol level is to change.
   */
  message("anew", {
    label,
    /**
     * Or these members are to be left out, as they do not speak the level, or are silent (rule 20).
     */
    without: maybe(integers),
    isSilent: maybe(flag),
    /** Or members have different CIBs (rule 18). */
    diverged: maybe(flag),
  }),

  /** A clean leave: the last message of a node that shuts down. */
  message("goodbye", {}),
] as const;

export type Message = Checked<(typeof messageSchemas)[number]>;
export type MessageOf<Kind extends Message["kind"]> = Extract<Message, { readonly kind: Kind }>;

export type Label = Checked<typeof label>;
/** Ring node ids and the round in which each joined the history. */
export type Joined = Checked<typeof pairs>;
export type Statement = MessageOf<"statement">;
export type State = MessageOf<"state">;
export type RemoteState = MessageOf<"remote-state">;
export type RemoteMaintenance = MessageOf<"remote-maintenance">;
export type Request = MessageOf<"request">;
export type Persisted = MessageOf<"persisted">;
export type Audit = MessageOf<"audit">;
export type QuorumMark = MessageOf<"quorum-mark">;
export type ClockMessage = MessageOf<"clock">;
export type Instruction = MessageOf<"order">;
export type Result = MessageOf<"result">;
export type AttributeUpdate = MessageOf<"attribute">;
export type AttributeDelay = MessageOf<"attribute-delay">;
export type AttributesDue = MessageOf<"attributes-due">;
export type ClearFailure = MessageOf<"clear-failure">;
export type ExecutorRequest = MessageOf<"executor-request">;
export type PlanMade = MessageOf<"plan">;
export type PlanEnded = MessageOf<"plan-end">;
export type FenceAsk = MessageOf<"fence-ask">;
export type FenceRun = MessageOf<"fence-run">;
export type FenceRan = MessageOf<"fence-ran">;
export type FenceDone = MessageOf<"fence-done">;
export type RepeatRound = MessageOf<"anew">;
export type MissAck = Extract<Message, { readonly threshold: number }>;
