/**
 * The interface of the pacemakerd core: events in, effects out. lib/daemon/pacemakerd/manager.ts connects it to corosync's
 * IPC, libqb clients and agents; lib/simulator/node.ts runs it in memory.
 */

import type { CutOffTimers } from "../../../base/address-times.ts";
import type { CommonEffect, Millis, TimerEvent } from "../../../base/core.ts";
import type { Instant } from "../../../base/time/instant.ts";
import type { XmlElement } from "../../../base/xml/node.ts";
import type { Boot } from "../../../wire/cmap.ts";
import type { FrontDoorEffect, FrontDoorEvent } from "../../../wire/ipc/front-door.ts";
import type { UnpackBz2 } from "../../../wire/ipc/pacemaker.ts";
import type { RingSeq } from "../../../wire/ring-seq.ts";
import type { TakeoverReport } from "../../../wire/takeover-report.ts";
import type { CibDoc } from "../../cib/document.ts";
import type { HistoryEntry } from "../../history/record.ts";
import type { ScheduleOptions, ScheduleResult } from "../../scheduler/api.ts";
import type { Program } from "../../status/programs.ts";
import type { TimerRecord } from "../../status/timers.ts";
import type { UnitProgress } from "../../systemd/action.ts";
import type { EarlierRuns } from "../../systemd/timer-schedule.ts";
import type { TimerReport } from "../../systemd/timer-steps.ts";
import type { AgentResult } from "./agent-result.ts";
import type { LeaveRingEffect, SbdEvent } from "./api/fencer.ts";
import type { RemoteEffect, RemoteEvent } from "./api/remote.ts";
import type { NoticedEvent, WatchEffect } from "./api/watching.ts";
import type { CopyStanding, Identity } from "./identity/identity.ts";
import type { StatedClaims } from "./round-messages.ts";
import type { SharedWork } from "./shared-work.ts";
import type { StartState } from "./start-state.ts";

/** A process in our CPG group. */
export interface GroupMember {
  readonly nodeId: number;
  readonly processId: number;
}

/** A new membership of our group, delivered in sequence with the messages, and the ring it belongs to. */
export interface GroupConfigurationEvent {
  readonly kind: "cpg-configuration";
  readonly members: readonly GroupMember[];
  /** `REP.SEQ`, the same text on every member. */
  readonly ringId: string;
  readonly ringSeq: RingSeq;
  readonly ringMembers: readonly number[];
}

export interface GroupDeliverEvent {
  readonly kind: "cpg-deliver";
  readonly from: GroupMember;
  readonly body: Uint8Array;
}

/** Votes by ring node id. */
export type Votes = readonly (readonly [nodeId: number, votes: number])[];

/** What votequorum reports; empty without votequorum. */
export interface VotesKnown {
  readonly expectedVotes?: number;
  /** Votes that make a quorum. */
  readonly neededVotes?: number;
  /** Votes of each member. */
  readonly votes?: Votes;
  /** There is a quorum device, which can give its votes to another part at any time. */
  readonly hasDevice?: boolean;
}

export interface QuorumEvent extends VotesKnown {
  readonly kind: "quorum";
  readonly quorate: boolean;
  readonly ringSeq: RingSeq;
  readonly nodes: readonly number[];
}

/** A member of the ring has lost the vote of the quorum device, or has it again. */
export interface DeviceVoteEvent {
  readonly kind: "device-vote";
  readonly nodeId: number;
  readonly hasVote: boolean;
}

/** Groups of another manager that have members in this ring (lib/SAFETY.md "Safety rules" 11); empty when they are gone. */
export interface ForeignGroupsEvent {
  readonly kind: "foreign-groups";
  readonly groups: readonly string[];
}

/** How long the ring takes to notice a silent node, and to agree on a ring without it. */
export interface RingTimers extends CutOffTimers {
  readonly consensusMs: Millis;
}

/** Corosync answered `ask-ring`. */
export interface RingAnswerEvent {
  readonly kind: "ring-answer";
  /** The current values: a reload can change them. */
  readonly timers: RingTimers;
}

/** A node has joined the ring anew or, with `boot`, its corosync has stated its boot. */
export interface RingNodeEvent {
  readonly kind: "ring-node";
  readonly nodeId: number;
  readonly boot?: Boot;
}

/** Corosync is gone (lib/SAFETY.md "Safety rules" 10). */
export interface RingLostEvent {
  readonly kind: "ring-lost";
}

/** The processes that `leave-group` has named are gone, and we are joining the group again. */
export interface GroupVacatedEvent {
  readonly kind: "group-vacated";
}

export type RingEvent =
  | GroupVacatedEvent
  | GroupConfigurationEvent
  | GroupDeliverEvent
  | QuorumEvent
  | DeviceVoteEvent
  | ForeignGroupsEvent
  | RingAnswerEvent
  | RingNodeEvent
  | RingLostEvent;

/** An agent has ended. `exit` is undefined if a signal killed it. */
export interface JobDoneEvent {
  readonly kind: "job-done";
  readonly job: number;
  readonly exit: number | undefined;
  /** Killed because it exceeded `timeoutMs`. */
  readonly timedOut: boolean;
  /** The agent could not be started: no such file, not executable, or a trouble of the host that can pass. */
  readonly missing?: "not-installed" | "not-permitted" | "for-now";
  /** The reason for a failure that the agent itself cannot report. */
  readonly reason?: string;
  readonly cause?: string;
  readonly stdout: string;
  readonly stderr: string;
  readonly execMs: Millis;
  /** For the log. */
  readonly pid?: number;
  /** The result, if whoever ran the agent has already interpreted its exit code. */
  readonly result?: AgentResult;
}

/** Whether to search for a loop of plans (decisions/controller/loops.ts). "unless-urgent": recovery and required stops do not wait for it. */
export type LookAhead = "always" | "unless-urgent" | "never";

export interface PlanLoop {
  /** The primitives and bundles that are left as they are; none while the best state is not reached. */
  readonly held: readonly string[];
}

export interface PlanResult extends ScheduleResult {
  readonly loop?: PlanLoop | undefined;
}

/** A schedule is ready; `id` is that of the `compute` effect. */
export interface ComputedEvent {
  readonly kind: "computed";
  readonly id: number;
  readonly result: PlanResult;
}

/** The scheduler has thrown, or has missed its deadline. */
export interface ComputeFailedEvent {
  readonly kind: "compute-failed";
  readonly id: number;
  readonly reason: string;
}

/** A `persist` that takes longer has failed. Storage that switches paths recovers sooner, and tools wait longer for their answer. */
export const PERSIST_MS = 25_000;

/**
 * A `persist` failed; delivered before any later event. Until the core has received it, all later persists are skipped and
 * reported as failed too, so no file gets ahead of one that had to be written before it.
 */
export interface PersistFailedEvent {
  readonly kind: "persist-failed";
  readonly path: string;
  /** Name of the errno, for example ENOSPC. */
  readonly reason: string;
}

export type PacemakerdEvent =
  /** The first event; `epochMs` is the wall clock time at this `now`. */
  | { readonly kind: "start"; readonly epochMs: number }
  /** Sent periodically: the wall clock and its offset from UTC, which may have changed, and the machine's load average of the last minute. */
  | {
      readonly kind: "wall-clock";
      readonly epochMs: number;
      readonly utcOffsetSeconds?: number;
      readonly loadAverage?: number;
    }
  /** SIGTERM: stop resources, then leave. */
  | { readonly kind: "terminate" }
  | RingEvent
  | SbdEvent
  | JobDoneEvent
  /** systemd has got the job of a `run` with `isHurried`. */
  | { readonly kind: "job-queued"; readonly job: number }
  /** A `run` on a timer has news before its end. */
  | { readonly kind: "timer-seen"; readonly job: number; readonly report: TimerReport }
  | NoticedEvent
  | RemoteEvent
  | ComputedEvent
  | ComputeFailedEvent
  | ForecastEvent
  | PersistFailedEvent
  | HistoryReadEvent
  | FrontDoorEvent
  | TimerEvent;

/** A message for our CPG group. */
interface MulticastEffect {
  readonly kind: "multicast";
  readonly body: Uint8Array;
}

/** Ask corosync for its timers. `ring-answer` follows if corosync is alive. One question at a time. */
interface AskRingEffect {
  readonly kind: "ask-ring";
}

/** Leave our CPG group until none of these processes is in it any more; `group-vacated` follows. Multicasts are dropped meanwhile. */
interface LeaveGroupEffect {
  readonly kind: "leave-group";
  readonly until: readonly GroupMember[];
  /** And for at least this long. */
  readonly pauseMs?: Millis;
  /** Return as soon as they are gone, and not only at the next regular look at the group. */
  readonly isUrgent?: true;
}

/** Tell corosync whether others take over without fencing, which makes a loss of quorum urgent. */
interface TakeoverKindEffect {
  readonly kind: "takeover-kind";
  readonly isUnfenced: boolean;
}

/** What the manager asks of corosync. */
export type RingEffect = MulticastEffect | AskRingEffect | LeaveGroupEffect | TakeoverKindEffect;

/** Run one agent action in its own process group; exactly one `job-done` follows. */
export interface RunEffect {
  readonly kind: "run";
  readonly job: number;
  readonly standard: string;
  readonly provider: string | undefined;
  readonly agent: string;
  readonly action: string;
  /** Variables on top of the daemon's own (BEHAVIOUR.md "Environment of agents"). */
  readonly environment: Readonly<Record<string, string>>;
  /** Standard input; this is how fence agents get their parameters. */
  readonly input?: string;
  readonly timeoutMs: Millis;
  /** The resource instance, for the simulator and the log. */
  readonly resource: string;
  /** Known only for the monitor of a systemd unit. */
  readonly isUnmanaged?: true;
  /** The stop of a unit with `stop-wait`. `job-queued` may come before its end. */
  readonly isHurried?: true;
  /** For the start of a timer. */
  readonly earlierRuns?: EarlierRuns;
}

/** Returns the event for what the action of a job has said. */
export function progressEvent(job: number, news: UnitProgress): PacemakerdEvent {
  return news.kind === "queued" ? { kind: "job-queued", job } : { ...news, job };
}

/** Let the stop of a timer end the timer's job, instead of waiting for it. */
export interface HurryEffect {
  readonly kind: "hurry";
  readonly job: number;
}

/** Send SIGKILL to a job's process group; its `job-done` follows. */
export interface KillEffect {
  readonly kind: "kill";
  readonly job: number;
}

/**
 * Kill the processes of a resource that its agent could not stop, but only those that can be identified as belonging to it.
 * One `job-done` follows; its stdout says what was done.
 */
export interface EndProcessesEffect {
  readonly kind: "end-processes";
  readonly job: number;
  readonly resource: string;
  readonly standard: string;
  readonly agent: string;
  /** PID files of the agent. */
  readonly pidFiles: readonly string[];
}

/** Find out which services could be taken over. `forecast-done` follows, unless that fails. */
export interface ForecastEffect {
  readonly kind: "forecast";
  /** It changes with the members, and with all in the CIB that a forecast reads. */
  readonly state: string;
  /** The members whose votes corosync counts. */
  readonly voters: readonly number[];
}

export interface ForecastEvent extends Pick<TakeoverReport, "services"> {
  readonly kind: "forecast-done";
}

/** Run an alert's program; nothing waits for it. */
export interface AlertEffect {
  readonly kind: "alert";
  readonly id: string;
  /** "" if the alert has no recipient. */
  readonly recipientId: string;
  readonly path: string;
  readonly environment: Readonly<Record<string, string>>;
  readonly timeoutMs: Millis;
}

/** Tells corosync and the init script, which wait for the end of a shutdown, what is holding it up. */
export interface ShutdownWaitsEffect {
  readonly kind: "shutdown-waits";
  readonly reason: string;
}

/**
 * Record something in this node's history. `version`: the configuration that a `configuration` entry is about, which is recorded as
 * a difference from the one before it.
 */
export interface RecordEffect {
  readonly kind: "record";
  readonly entry: HistoryEntry;
  readonly version?: CibDoc;
}

/** Read the newest entries of the history, without their secrets. `history-read` follows. One reading at a time. */
interface ReadHistoryEffect {
  readonly kind: "read-history";
}

export interface HistoryReadEvent {
  readonly kind: "history-read";
  readonly isRead: boolean;
  /** Lines of JSON, or why there are none. */
  readonly text: string;
}

/** Keep an input of the scheduler, so that `crm_simulate` can replay the plan. */
export interface KeepInputEffect {
  readonly kind: "keep-input";
  readonly series: InputSeries;
  readonly name: string;
  /** Number of the file after this one. */
  readonly next: number;
  readonly cib: CibDoc;
}

/** Run the scheduler, possibly in another thread; `computed` or `compute-failed` follows. */
export interface ComputeEffect {
  readonly kind: "compute";
  readonly id: number;
  readonly cib: CibDoc;
  readonly now: Instant;
  readonly options: ScheduleOptions;
  /** By default, never. */
  readonly lookAhead?: LookAhead;
}

/** Allow or deny corosync's services to members of the group haclient from now on. */
export interface RingAccessEffect {
  readonly kind: "ring-access";
  readonly isOpen: boolean;
}

/** Keep this text for the next manager on this host, unless this one ends with an `exit` effect. */
export interface HandoverEffect {
  readonly kind: "handover";
  readonly text: string;
}

export type PacemakerdEffect =
  | CommonEffect
  | FrontDoorEffect
  | RingEffect
  | LeaveRingEffect
  | RunEffect
  | KillEffect
  | HurryEffect
  | WatchEffect
  | EndProcessesEffect
  | RemoteEffect
  | AlertEffect
  | ForecastEffect
  | ShutdownWaitsEffect
  | RecordEffect
  | ReadHistoryEffect
  | KeepInputEffect
  | RingAccessEffect
  | HandoverEffect
  | FeedWatchdogEffect
  | ReleaseWatchdogEffect
  | ReleaseSbdEffect
  | ResetMachineEffect
  | ComputeEffect;

/** Restart the timer of this machine's watchdog; the first time starts it. */
export interface FeedWatchdogEffect {
  readonly kind: "feed-watchdog";
  /** A lease: the timer is restarted up to this time, and not later. */
  readonly until?: Millis;
}

/** Switch the watchdog off: nothing runs here that needs it. */
export interface ReleaseWatchdogEffect {
  readonly kind: "release-watchdog";
}

/** Allow sbd to end after this manager. Otherwise, it goes on reading the disks. */
interface ReleaseSbdEffect {
  readonly kind: "release-sbd";
}

/** Reboot or power off the machine at once, without a clean shutdown. */
export interface ResetMachineEffect {
  readonly kind: "reset-machine";
  readonly action: "reboot" | "off";
}

/** A version of the configuration as it is stored: the text, and its digest. */
export interface StoredVersion {
  readonly text: Uint8Array;
  readonly digest: string;
  /** All versions of Pacemaker calculate this digest. */
  readonly isAgreed: boolean;
}

/** Inputs that gave errors or warnings are kept apart, so that ordinary ones do not replace them. */
export type InputSeries = "pe-input" | "pe-warn" | "pe-error";

/** The numbered files with inputs of the scheduler. */
export interface InputFiles {
  readonly folder: string;
  /** Number of the next file of each series. */
  readonly next: Readonly<Record<InputSeries, number>>;
}

/** The state found on disk at start (replication/cib/load.ts reads it). */
export interface StoredState {
  readonly cib: CibDoc | undefined;
  /** Number of the quorate round that the stored CIB belongs to; 0 = none. */
  readonly quorateSeq: number;
  /** How many changes of that round the CIB is known to contain. */
  readonly quoratePosition: number;
  /** Version of the last change that was accepted without quorum since; "" = none. */
  readonly withoutQuorum: string;
  /** Highest round number known to be in use. */
  readonly promised: number;
  readonly backupSequence: number;
  /** The protocol level at which this node has worked last; missing if it has never stored one. */
  readonly level?: number;
  /** What may be running on remote nodes (replication/remote/store.ts). */
  readonly remotes?: XmlElement;
  /** CIB ids of the nodes on which a manager has run, as earlier releases store them (members/standings/former-managers.ts). */
  readonly managers?: readonly string[] | undefined;
  readonly claims?: StatedClaims;
  readonly timers?: readonly TimerRecord[];
  /** What cib.xml contains, if it is readable. */
  readonly copy?: StoredVersion;
  /** Missing if the CIB has come without one. */
  readonly identity?: Identity | undefined;
  /** If the CIB is not the one that was stored: what it is worth, and for an unusable one, why. */
  readonly standing?: CopyStanding;
  readonly problem?: string;
  /** Files that were not used, and must be kept before they are overwritten. */
  readonly rejected?: readonly KeptCopy[];
}

/** A file beside the CIB that is never overwritten or removed. */
export interface KeptCopy {
  readonly name: string;
  readonly text: Uint8Array;
}

/** How soon the watchdog resets a node that has lost quorum. */
export interface WatchdogPromise {
  /** The node is reset this long after its watchdog was last kept alive. */
  readonly timeoutMs: Millis;
  /** How long the watchdog may still be kept alive after the node has noticed the loss of quorum. */
  readonly lateMs: Millis;
}

/** The watchdog of this machine. */
export interface WatchdogConfig {
  readonly timeoutMs: Millis;
  /** Who keeps it alive: this manager, or the program sbd. */
  readonly keeper: "manager" | "sbd";
}

export interface PacemakerdConfig {
  readonly program: Program;
  readonly nodeId: number;
  readonly nodeName: string;
  readonly processId: number;
  /** Unguessable text, new at each start; all UUIDs derive from it. */
  readonly seed: string;
  /** Identifies this boot of the machine: nothing started before a reboot is still running. */
  readonly bootId: string;
  /** When that boot began, by this manager's steady time; undefined if that is not known. */
  readonly bootAt?: Millis | undefined;
  /** "legacy": CIB and log as with the plugin of corosync 1 (ARCHITECTURE.md "Decisions": text form, node ids). */
  readonly form: "legacy" | "nodelist";
  /** corosync.conf has a quorum section, so it was not written for corosync 1, even without a nodelist. */
  readonly hasVotequorum?: boolean;
  readonly clusterName?: string;
  /** The nodes of corosync.conf whose names are known. */
  readonly listedNodes?: readonly (readonly [nodeId: number, uname: string])[];
  readonly watchdog?: WatchdogConfig;
  /** Instead of `watchdog`: one that is left alone until the cluster relies on watchdogs (wiring/spare-watchdog.ts). */
  readonly spareWatchdog?: WatchdogConfig;
  readonly startState?: StartState;
  readonly cibFolder: string;
  /** Where inputs of the scheduler are kept; none are if this is undefined. */
  readonly inputs?: InputFiles;
  readonly stored: StoredState;
  /** By resource, the action during which the previous manager died. Its agent has been ended. */
  readonly interrupted?: ReadonlyMap<string, string>;
  /** Another manager has run since the host booted, and may have left resources running. */
  readonly hasPredecessor?: boolean;
  /** The text of its last `handover` effect, if it has died. */
  readonly handover?: string | undefined;
  readonly ringTimers: RingTimers;
  readonly cores: number;
  /** How many operations may run here at once, whatever `node-action-limit` says. */
  readonly actionLimit?: number | undefined;
  /** The port of remote nodes whose connections name none. */
  readonly remotePort?: number | undefined;
  /** Returns the name of a user, for access rules and for `update-user`. */
  readonly userOf: (uid: number) => string;
  /** Returns the names of a user's groups, for access rules. */
  readonly groupsOf: (uid: number) => readonly string[];
  /** Pacemaker's tools compress large requests. */
  readonly unpackBz2: UnpackBz2;
  /** Offset of local time in seconds east of UTC, for times that tools show. */
  readonly utcOffsetSeconds: number;
  /** For several managers in one process, which is only so in a simulation. */
  readonly sharedWork?: SharedWork;
}
