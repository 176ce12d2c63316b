/** The messages with which a round begins and ends (round.ts); the others are in messages.ts. */

/** Identifies one membership by its ring id and processes (made by `labelOf` in membership.ts). */
export type Label = string;
/** Ring node ids and the round in which each joined the history. */
export type Joined = readonly (readonly [nodeId: number, seq: number])[];

/** Rule 2: the state of a member at the start of a round. Body: its own `transient_attributes`, or nothing. */
export interface Statement {
  readonly kind: "statement";
  readonly label: Label;
  readonly uname: string;
  /** Just started: has not run anything and does not know the status. */
  readonly fresh: boolean;
  /** Comes directly from a quorate membership, so it has every acknowledged change. */
  readonly established: boolean;
  /** Its CIB is not empty. Release 0.1.0 counts the controller's own entries as content. */
  readonly hasHistory: boolean;
  readonly quorateSeq: number;
  readonly quoratePosition: number;
  readonly promised: number;
  readonly adminEpoch: number;
  readonly epoch: number;
  readonly numUpdates: number;
  readonly digest: string;
  readonly joined: Joined;
  /** Ids and names of all nodes that this member has ever seen. */
  readonly names: readonly (readonly [nodeId: number, uname: string])[];
  /** Recently lost nodes that may still be running resources. */
  readonly missed: readonly number[];
  /** Epoch milliseconds by the clock on which its times in the CIB are based, and by its own; not sent by older versions. */
  readonly clock?: number;
  readonly ownClock?: number;
  /** What the former clock showed at the sender's steady time 0. */
  readonly clockZero?: number;
  /** Applies access rules for groups, too; not sent by older versions. */
  readonly knowsGroups?: boolean;
  /** The lowest and highest protocol level that it speaks (protocol/gates.ts); missing = 1, and only the lowest. */
  readonly protocol?: number;
  readonly highestLevel?: number;
  readonly version?: string;
  readonly commit?: string;
  /** The level at which it has worked last, the limit in its CIB, and the nodes that a higher level has to wait for. */
  readonly level?: number;
  readonly levelLimit?: number;
  readonly needed?: readonly string[];
  /** Rule 22: the identity of its CIB as a word (identity/identity.ts), and the CIB's name and nodes; not sent by release 0.1.0. */
  readonly identity?: string;
  readonly clusterName?: string;
  readonly nodes?: readonly string[];
  /** Its CIB has the name in corosync.conf; it runs resources; how long its manager has been running. */
  readonly hasRingName?: boolean;
  readonly isServing?: boolean;
  readonly ageMs?: number;
  /** Why its own copy cannot be used. */
  readonly problem?: string;
  /** This round was asked for because members had different CIBs (rule 18). */
  readonly diverged?: boolean;
  /** Boot id of its machine: whatever ran before a reboot has ended. */
  readonly life?: string;
  /** Watchdog timings (`WatchdogPromise` in api.ts): when it resets the node, and how late the keep-alive may stop. */
  readonly watchdogMs?: number;
  readonly watchdogLateMs?: number;
  /** sbd reads its mailbox on shared disks; not sent by older versions. */
  readonly hasSbdDisks?: boolean;
  /** Nodes that it has not seen, and for how many milliseconds (fencer/absence.ts). */
  readonly absent: readonly (readonly [nodeId: number, ms: number])[];
  /** What it knows of remote nodes, as a `status` element (remote/memory.ts). */
  readonly remotes?: string;
  /** Its private attributes, as a second `transient_attributes` element. */
  readonly privateAttributes?: string;
  /** The delays of attributes, and its values that wait to be written (dampening.ts). */
  readonly dampened?: string;
  readonly body: string;
}

/** Rule 2: the donor's state. Body: the whole CIB. */
export interface State {
  readonly kind: "state";
  readonly label: Label;
  readonly quorateSeq: number;
  readonly quoratePosition: number;
  readonly joined: Joined;
  readonly body: string;
}
