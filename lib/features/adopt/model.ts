/**
 * The words of `quorate adopt`. One process on every node, an *instance*, takes part in the change from one stack to the other. The
 * one on the lowest node id leads: it compares what all report, and instructs them. A *stand-in* is an instance in the background, which
 * goes on with a change after the command has ended, or the node has booted.
 */

/** Whose corosync and Pacemaker run on a node. */
export type Stack = "original" | "quorate";

/** Returns the stack that is replaced by this one. */
export function otherStack(stack: Stack): Stack {
  return stack === "original" ? "quorate" : "original";
}

/**
 * What a node does for the change. Each job can be repeated, and finds out by itself what is already done.
 * - start-ring: start the installed corosync, because without it nobody can be asked
 * - await-pause: wait until the pause is in the node's own copy of the CIB on disk
 * - stop-manager: stop whichever Pacemaker runs; the resources keep running, because the cluster is paused
 * - swap-ring: install the programs of the new stack, and restart corosync with them
 * - start-manager: start the new Pacemaker
 */
export type NodeJob = "start-ring" | "await-pause" | "stop-manager" | "swap-ring" | "start-manager";

/** What runs on a node. */
export interface HostFacts {
  /** Whose corosync runs; undefined if none does. */
  readonly ring: Stack | undefined;
  readonly manager: Stack | undefined;
  /** The node's own copy of the CIB has the record of a change that has begun (pause.ts). */
  readonly hasBegun: boolean;
  /** According to this copy, the cluster leaves all services alone. Somebody may have ended that since the change has begun. */
  readonly isPaused: boolean;
  /** Why this node cannot run the new stack, with what to do about it. */
  readonly obstacles: readonly string[];
  /** Changes with every boot. */
  readonly bootId?: string | undefined;
  /** The tickets that were revoked while its manager stopped. */
  readonly revoked?: readonly string[] | undefined;
}

export interface NodeBoot {
  readonly node: string;
  readonly bootId: string;
}

/** What the command line of an instance asks for. */
export interface AdoptionIntent {
  /** The stack that should run in the end. */
  readonly goal: Stack;
  /** The change can end even if services have stopped meanwhile; the cluster then starts them again. */
  readonly isRecovery: boolean;
  /** The change can be made even if the cluster would then stop or move services. */
  readonly isForced?: boolean | undefined;
  /** When the command was given, in milliseconds since the epoch. */
  readonly givenAt?: number | undefined;
}

/** What an instance reports to the others. */
export interface NodeReport extends HostFacts, AdoptionIntent {
  readonly name: string;
  readonly isStandIn?: boolean | undefined;
  /** What somebody has answered here to the question whether to go on. */
  readonly answer: "yes" | "no" | undefined;
  /** Somebody can be asked here. */
  readonly canAnswer: boolean;
  readonly job: NodeJob | undefined;
  /** Why the last job failed. */
  readonly error: string | undefined;
}

export type AdoptionMessage =
  | { readonly kind: "report"; readonly report: NodeReport }
  /** The leader has these nodes do a job. */
  | { readonly kind: "instruct"; readonly job: NodeJob; readonly to: readonly number[] }
  /** What is about to happen, to be confirmed on one of the nodes. */
  | { readonly kind: "propose"; readonly text: string }
  | { readonly kind: "print"; readonly text: string }
  /** Never sent: stands for a message of a newer version, and `text` says why it cannot be read. */
  | { readonly kind: "newer"; readonly text: string }
  /** Ends all instances. */
  | { readonly kind: "end"; readonly isDone: boolean; readonly text: string };

/** A node of the configuration. */
export interface ConfiguredNode {
  readonly id: number;
  readonly name: string;
}
