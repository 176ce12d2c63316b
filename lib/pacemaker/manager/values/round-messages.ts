/** The messages with which a round begins and ends (replication/round.ts); the others are in messages.ts. */
import * as v from "valibot";
import { type Checked, integer, texts } from "../../../base/json.ts";
import { flag, integers, label, maybe, message, pairs, text } from "./message-fields.ts";

const names = v.array(v.strictTuple([integer, text]));
/** A ring's number has 64 bits. */
const ringSeq = v.pipe(text, v.regex(/^\d{1,20}$/));
const loss = v.object({ id: text, ringSeq, stops: flag });

const claim = v.object({
  resource: text,
  /** "left": its manager has left it running. "needed": by a service that waits for fencing. */
  kept: maybe(v.picklist(["unmanaged", "blocked", "needed", "left"])),
  launch: maybe(
    v.object({
      standard: text,
      provider: maybe(text),
      agent: text,
      attributes: v.array(v.strictTuple([text, text])),
    }),
  ),
});

/** What may be running on each node (replication/claims/node-claims.ts). */
export const statedClaims = v.object({
  nodes: v.array(
    v.object({
      id: text,
      uname: text,
      state: v.picklist(["here", "away", "off"]),
      ringSeq,
      round: integer,
      life: maybe(text),
      /** The claims about which the configuration says the rest. */
      plain: texts,
      claims: v.array(claim),
      /** What has been started elsewhere since it was lost. */
      takenOver: maybe(texts),
      /** The open migrations to it (decisions/doubts/migrations.ts). Only its own next manager reads them. */
      arrivals: maybe(v.array(v.object({ resource: text, source: text, key: text }))),
    }),
  ),
  added: texts,
});

export type StatedClaims = Checked<typeof statedClaims>;

export const roundSchemas = [
  /**
   * Rule 2: the state of a member at the start of a round. Body: its own `transient_attributes`, or
   * nothing. The statements of all releases must fit, so every later field is optional.
   */
  message("statement", {
    label,
    uname: text,
    /** Just started: has not run anything and does not know the status. */
    fresh: flag,
    /** Comes directly from a quorate membership, so it has every acknowledged change. */
    established: flag,
    /** Its CIB is not empty. */
    hasHistory: flag,
    quorateSeq: integer,
    quoratePosition: integer,
    promised: integer,
    adminEpoch: integer,
    epoch: integer,
    numUpdates: integer,
    digest: text,
    joined: pairs,
    /** Ids and names of all nodes that this member has ever seen. */
    names: maybe(names, []),
    /** Recently lost nodes that may still be running resources. */
    missed: maybe(integers, []),
    /** Epoch milliseconds by the clock on which its times in the CIB are based, and by its own. */
    clock: maybe(integer),
    ownClock: maybe(integer),
    /** What the former clock showed at the sender's steady time 0. */
    clockZero: maybe(integer),
    /**
     * The lowest and highest protocol level that it speaks (gates.ts); missing = 1, and
     * only the lowest.
     */
    protocol: maybe(integer),
    highestLevel: maybe(integer),
    version: maybe(text),
    commit: maybe(text),
    /**
     * The level at which it has worked last, the limit in its CIB, and the nodes that a higher
     * level has to wait for.
     */
    level: maybe(integer),
    levelLimit: maybe(integer),
    needed: maybe(texts),
    /**
     * Rule 22: the identity of its CIB as a word (identity/identity.ts), and the CIB's name and
     * nodes.
     */
    identity: maybe(text),
    clusterName: maybe(text),
    nodes: maybe(texts),
    /**
     * Its CIB has the name in corosync.conf; it runs resources; how long its manager has been
     * running.
     */
    hasRingName: maybe(flag),
    isServing: maybe(flag),
    ageMs: maybe(integer),
    /** Why its own copy cannot be used. */
    problem: maybe(text),
    /** This round was asked for because members had different CIBs (rule 18). */
    diverged: maybe(flag),
    /** Boot id of its machine: whatever ran before a reboot has ended. */
    life: maybe(text),
    /**
     * Watchdog timings (`WatchdogPromise` in api.ts): when it resets the node, and how late the
     * keep-alive may stop.
     */
    watchdogMs: maybe(integer),
    watchdogLateMs: maybe(integer),
    /** sbd reads its mailbox on shared disks. */
    hasSbdDisks: maybe(flag),
    /** Nodes that it has not seen, and for how many milliseconds (members/standings/absence.ts). */
    absent: maybe(pairs, []),
    /** What nodes that are away do by themselves (members/standings/losses.ts). */
    losses: maybe(v.array(loss)),
    /** Its record of what may be running. */
    claims: maybe(statedClaims),
    /** By the CIB id of their node, the histories that no probe has confirmed since a maintenance (decisions/doubts/unmanaged.ts). */
    unconfirmed: maybe(v.array(v.strictTuple([text, texts]))),
    /** What it knows of remote nodes, as a `status` element (replication/remote/memory.ts). */
    remotes: maybe(text),
    /** Its private attributes, as a second `transient_attributes` element. */
    privateAttributes: maybe(text),
    /** The delays of attributes, and its values that wait to be written (replication/dampening.ts). */
    dampened: maybe(text),
    body: text,
  }),

  /** Rule 2: the donor's state. Body: the whole CIB. */
  message("state", {
    label,
    quorateSeq: integer,
    quoratePosition: integer,
    joined: pairs,
    body: text,
  }),
] as const;
