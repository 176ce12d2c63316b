/**
 * The state of one cluster node, and the only function that changes it. ARCHITECTURE.md
 * "Node states" has the table.
 */
import { assert } from "../../../../base/assert.ts";
import type { Millis } from "../../../../base/core.ts";
import { attr, type XmlElement } from "../../../../base/xml/node.ts";
import type { Options } from "../../values/settings.ts";
import { leftRunning } from "../activity.ts";
import type { Loss } from "./losses.ts";

/** How long the cluster waits for the manager of a node that is on the ring. */
const MANAGER_MS = 20_000;
/** Some power switches report success a few seconds before the power is off. */
const EARLY_REPORT_MS = 5000;

export type StandingName =
  | "member"
  | "no-manager"
  | "reported-off"
  | "pending"
  | "voter"
  | "left-running"
  | "unseen"
  | "lost"
  | "unclean"
  | "presumed-down"
  | "down";

/** What the status section says about a node that is not a member. */
export type Recorded = "nothing" | "up" | "left-running" | "down";

export function recordedIn(state: XmlElement | undefined): Recorded {
  if (state === undefined) return "nothing";
  if (attr(state, "expected") !== "down") return "up";
  return leftRunning(state).length > 0 ? "left-running" : "down";
}

/** What is known about a node at this moment. */
export interface NodeEvidence {
  /** "group": its manager is a member. "ring": only its corosync is. */
  readonly place: "group" | "ring" | "away";
  readonly recorded: Recorded;
  readonly isConfigured: boolean;
  /** A manager has run there, and is not known to have stopped everything. */
  readonly hadManager: boolean;
  /** A member was together with it before this membership. */
  readonly isJustLost: boolean;
  /** Since when it has been without quorum for certain. */
  readonly inquorateSince: Millis | undefined;
  /** What it does by itself while it is away. */
  readonly loss: Loss;
  /** When it was last reported off. */
  readonly offAt: Millis | undefined;
  /** Returns whether its history proves that no service runs there. */
  runsNothing(): boolean;
}

/** What is the same for all nodes. */
export interface ClusterConditions {
  readonly now: Millis;
  readonly options: Options;
  readonly deadtimeMs: Millis;
  readonly takeoverDelayMs: Millis;
  /** Undefined until this membership knows. */
  readonly quorate: boolean | undefined;
  /** Two partitions cannot have quorum at once. */
  readonly isQuorumUnique: boolean;
  /** The CIB has more nodes than quorum expects, as with `expected_votes: 1`: those may have a quorum of their own. */
  readonly hasUncountedNodes: boolean;
  readonly hasQuorumDevice: boolean;
  /** Plans wait for a manager, so nothing is taken over yet. */
  readonly awaitsManager: boolean;
}

export interface Standing {
  readonly is: StandingName;
  readonly place: NodeEvidence["place"];
  readonly recorded: Recorded;
  /** When it came to this place. */
  readonly since: Millis;
  /** When this state ends by itself. */
  readonly until?: Millis | undefined;
  /** On the ring without a manager: services may be running there. */
  readonly mayRun?: boolean;
  /** It ran nothing when its manager was lost. Resources that were added later change nothing. */
  readonly isIdle?: boolean;
  /** Away: it may have had quorum lately, and may still be stopping its services. */
  readonly mayBeStopping?: boolean;
  /** Away, and nothing makes it stop: it may have quorum too, or the policy lets it go on. */
  readonly mayGoOn?: boolean;
}

type Next = Omit<Standing, "place" | "recorded" | "since">;

function onRing(
  was: Standing | undefined,
  seen: NodeEvidence,
  at: ClusterConditions,
  since: Millis,
): Next {
  const { now, options } = at;
  const { recorded } = seen;
  const offBy = (seen.offAt ?? Number.NEGATIVE_INFINITY) + EARLY_REPORT_MS;
  if (now < offBy && (was?.place !== "ring" || was.is === "reported-off")) {
    return { is: "reported-off", until: offBy };
  }
  const waitUntil = (ms: Millis): Millis | undefined => (now < since + ms ? since + ms : undefined);
  if (recorded === "left-running") return { is: "left-running", until: waitUntil(MANAGER_MS) };
  if (recorded === "down") {
    const until = waitUntil(MANAGER_MS);
    return { is: until === undefined ? "voter" : "pending", until };
  }
  // What ran there has been taken over. That stays so if only its corosync returns.
  const wasTakenOver =
    was?.recorded === "up" && (was.is === "presumed-down" || was.mayRun === false);
  const mayRun = recorded === "up" ? options.fencingEnabled || !wasTakenOver : seen.hadManager;
  const isIdle = mayRun && (was?.isIdle === true || seen.runsNothing());
  const isBooting = mayRun && recorded === "nothing";
  const until = waitUntil(isBooting ? Math.max(MANAGER_MS, at.deadtimeMs) : MANAGER_MS);
  if (until !== undefined) return { is: "no-manager", until, mayRun, isIdle };
  return { is: mayRun ? "unclean" : "voter", mayRun, isIdle };
}

/** Returns whether a node that is away may have had quorum, as far as a delay has not ended that. */
function mayHaveHadQuorum(
  was: Standing | undefined,
  seen: NodeEvidence,
  at: ClusterConditions,
): boolean {
  if (seen.isJustLost || was?.mayBeStopping === true) return true;
  if (was !== undefined && was.place !== "away") return was.is === "member" || was.mayRun === true;
  // A quorum device can give its vote to a node that none of us has ever met.
  const isNew = was === undefined || at.quorate === false;
  return at.hasQuorumDevice ? isNew : at.quorate === false && seen.recorded === "up";
}

function away(
  was: Standing | undefined,
  seen: NodeEvidence,
  at: ClusterConditions,
  since: Millis,
): Next {
  const { now, options, quorate } = at;
  const { recorded } = seen;
  if (recorded === "down" || recorded === "left-running") return { is: recorded };
  const stopsBy = quorate ? (seen.inquorateSince ?? now) + at.takeoverDelayMs : undefined;
  // Nobody waits for a side that may have quorum as well, nor where quorum does not count.
  const hasStopped =
    stopsBy === undefined
      ? quorate === false && options.noQuorumPolicy === "ignore"
      : stopsBy <= now || !at.isQuorumUnique;
  const mayBeStopping = !hasStopped && mayHaveHadQuorum(was, seen, at);
  const isFenced = options.fencingEnabled && (recorded === "up" || options.startupFencing);
  const isProvenStopped = quorate === true && seen.loss.stops && !at.hasUncountedNodes;
  const joinsBy = since + at.deadtimeMs;
  const isUnseen = recorded === "nothing" && seen.isConfigured && now < joinsBy;
  const isLost = mayBeStopping ? quorate || !isUnseen : was?.is === "lost" && at.awaitsManager;
  if (isLost && !options.fencingEnabled) {
    return { is: "lost", until: mayBeStopping ? stopsBy : undefined, mayBeStopping };
  }
  if (isUnseen && (isFenced || !isProvenStopped)) {
    return { is: "unseen", until: joinsBy, mayBeStopping };
  }
  const until = mayBeStopping && options.hasStateless ? stopsBy : undefined;
  return { is: isFenced ? "unclean" : "presumed-down", until, mayBeStopping };
}

/** Returns the standing of a node. @param was undefined if it has had none */
export function nextStanding(
  was: Standing | undefined,
  seen: NodeEvidence,
  at: ClusterConditions,
): Standing {
  const { place, recorded } = seen;
  // A node is removed in two steps, and must not be fenced between them.
  const isForgotten = place === "away" && recorded === "nothing" && was?.recorded !== "nothing";
  const since = was?.place === place && !isForgotten ? was.since : at.now;
  const next: Next =
    place === "group" ? { is: "member" } : (place === "ring" ? onRing : away)(was, seen, at, since);
  assert(next.is !== "down" || recorded === "down", "a node is down only with a proof");
  assert((next.until ?? Infinity) > at.now, "a deadline has passed without an effect");
  const mayBeUp = recorded === "up" || (recorded === "nothing" && seen.isConfigured);
  const mayGoOn = place === "away" && mayBeUp && !seen.loss.stops;
  return { ...next, place, recorded, since, mayGoOn };
}
