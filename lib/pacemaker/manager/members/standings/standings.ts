/**
 * Who is there: every member keeps one standing for each cluster node that is on the ring, has
 * been seen, is configured or has a state. Whoever waits for a node, fences it or takes over
 * from it asks here.
 */

import { assert } from "../../../../base/assert.ts";
import type { Millis } from "../../../../base/core.ts";
import { durationText } from "../../../../base/duration-text.ts";
import { listText } from "../../../../base/list-text.ts";
import { attr, idOf } from "../../../../base/xml/node.ts";
import type { RingSeq } from "../../../../wire/ring-seq.ts";
import type { CibDoc } from "../../../cib/document.ts";
import { rootOf } from "../../../status/tree.ts";
import { historiesOf } from "../../../status/unreached.ts";
import {
  entriesIn,
  type NodeName,
  nameIn,
  nodeState,
  nodeStates,
} from "../../values/status-section.ts";
import { otherSideStops, votesOf } from "../../values/votes.ts";
import { mayRun, runsNothing } from "../activity.ts";
import type { Context } from "../context.ts";
import type { Membership } from "../membership.ts";
import { Absence } from "./absence.ts";
import { FormerManagers } from "./former-managers.ts";
import { Losses } from "./losses.ts";
import {
  type ClusterConditions,
  type NodeEvidence,
  nextStanding,
  recordedIn,
  type Standing,
  type StandingName,
} from "./standing.ts";

interface KnownNode extends NodeName {
  /** Its id on the ring, if that is known. */
  readonly nodeId: number | undefined;
  readonly isConfigured: boolean;
}

export interface NodeStanding extends KnownNode, Standing {
  /** Its CIB id. With the plugin stack, a ring member without a name may be one of several nodes. */
  readonly cibIds: readonly string[];
}

/** Why a plan is needed when the deadline of a state has passed, unless that is a takeover. */
const EXPIRIES: Readonly<Partial<Record<StandingName, string>>> = {
  "no-manager": "Manager lost",
  "reported-off": "Manager lost",
  pending: "A pending node has not joined",
  "left-running": "A pending node has not joined",
  unseen: "Configured nodes missing",
};

export class Standings {
  all: readonly NodeStanding[] = [];
  readonly absence: Absence;
  readonly losses: Losses;
  /** The ring that `all` describes. */
  private ringSeq: RingSeq = 0;
  private readonly former: FormerManagers;
  /** When nodes were reported off, by name. */
  private readonly offAt = new Map<string, Millis>();

  constructor(
    private readonly context: Context,
    private readonly membership: Membership,
    /** Requests a plan, with the reason for the log and the cause for the history. */
    private readonly trigger: (reason: string, cause?: string) => void,
    /** Returns `Claims.managers`. */
    private readonly managers: () => readonly string[],
    /** Returns what `Unmanaged.unprovenOn` lists as started. */
    private readonly unprovenOn: (id: string) => readonly string[],
  ) {
    this.absence = new Absence(context, membership);
    this.losses = new Losses(context, membership);
    this.former = new FormerManagers(context, managers);
  }

  in(...states: readonly StandingName[]): readonly NodeStanding[] {
    return this.all.filter(({ is }) => states.includes(is));
  }

  /** Lost nodes for which a takeover waits; our statement passes them on to the next membership. */
  get missed(): readonly NodeStanding[] {
    const timed = this.in("unclean", "presumed-down").filter(({ until }) => until !== undefined);
    return [...this.in("lost"), ...timed];
  }

  /** Nodes that run nothing, and are not fenced while quorum needs their votes: that would stop all services, and free none. */
  get deferred(): readonly NodeStanding[] {
    const unclean = this.all.filter(({ mayRun }) => mayRun === true);
    if (unclean.length === 0) return [];
    const { votes, neededVotes = 0, hasDevice } = this.context.votes;
    const { fencingEnabled, noQuorumPolicy } = this.context.options;
    const others = this.membership.ringMembers.filter(
      (id) => !unclean.some((n) => n.nodeId === id),
    );
    const isNeeded = votesOf(others, votes) < neededVotes && hasDevice !== true;
    const isDeferred = isNeeded && fencingEnabled && noQuorumPolicy !== "ignore";
    // A manager that returns in time can still find what was moved there by hand.
    const isAwaited = ({ id, is }: NodeStanding): boolean =>
      is === "no-manager" && this.unprovenOn(id).length > 0;
    return unclean.filter((node) => isDeferred && node.isIdle && !isAwaited(node));
  }

  /** A node whose services were taken over without fencing is back with its manager. */
  get mayBringCopies(): boolean {
    const unfenced = this.context.options.hasStateless ? this.in("unclean") : [];
    return [...this.in("presumed-down"), ...unfenced].some(
      ({ nodeId = -1, recorded }) => recorded === "up" && this.membership.members.includes(nodeId),
    );
  }

  /**
   * A membership begins; called before our statement is made, and before any CIB of another member is adopted. Returns the CIB ids of the lost nodes.
   * @param earlierOf returns the CIBs that a node may have instead of ours
   */
  roundBegins(earlierOf: (nodeId: number) => readonly CibDoc[]): readonly string[] {
    this.absence.begin();
    const lost = this.all.filter(
      ({ nodeId = -1, is, mayRun }) =>
        !this.membership.ringMembers.includes(nodeId) && (is === "member" || mayRun),
    );
    for (const { id, nodeId = -1 } of lost) this.losses.lost(id, this.ringSeq, earlierOf(nodeId));
    return lost.map(({ id }) => id);
  }

  /** A membership is synchronised. */
  roundEnded(): void {
    this.absence.resume();
    this.losses.resume();
    this.former.update();
    this.update();
  }

  /** It is now known whether this membership has quorum. */
  quorumKnown(isQuorate: boolean): void {
    this.absence.quorumKnown(isQuorate);
    this.update();
  }

  /** All members know that a node is off. */
  nodeIsOff(uname: string): void {
    this.offAt.set(uname, this.context.now);
    this.update();
  }

  /** Returns the nodes that are away, and from which a start takes a resource over. Nothing is taken over from a clone. */
  givingUp(resource: string): readonly NodeStanding[] {
    const { doc, settings } = this.context;
    return this.all.filter(({ id, place, mayGoOn }) => {
      if (place !== "away") return false;
      const state = nodeState(doc, id);
      if (!(state === undefined ? mayGoOn : mayRun(state, resource))) return false;
      const primitive = settings.primitive(resource);
      return primitive && rootOf(primitive).clone === undefined && !rootOf(primitive).bundle;
    });
  }

  /** Looks at all nodes again. During a round, nothing is known about them. */
  update(): void {
    if (!this.membership.isSynchronised) return;
    const { context } = this;
    const { now, options, ringTimers } = context;
    const known = this.known();
    const { votes, expectedVotes = Infinity } = context.votes;
    const configured = known.filter((node) => node.isConfigured);
    const configuredVotes = votesOf(
      configured.map(({ id, nodeId }) => nodeId ?? Number(id)),
      votes,
    );
    const cluster: ClusterConditions = {
      now,
      options,
      // The ring needs its time to take in a node, however short dc-deadtime is.
      deadtimeMs: Math.max(this.fearsNoCopy() ? 0 : options.deadtimeMs, context.lossMs),
      // Only a node that is away needs it.
      get takeoverDelayMs() {
        return options.takeoverDelayMs(ringTimers);
      },
      quorate: this.membership.quorate,
      isQuorumUnique: otherSideStops(context.votes),
      hasUncountedNodes: configuredVotes > expectedVotes,
      hasQuorumDevice: context.votes.hasDevice === true,
      awaitsManager: this.in("no-manager").some(({ until = 0 }) => until > now),
    };
    const before = new Map(this.all.map((node) => [node.id, node]));
    this.all = known.map((node) => {
      const cibIds = this.cibIdsOf(node);
      const standing = nextStanding(before.get(node.id), this.factsOf(node, cibIds), cluster);
      return { ...node, ...standing, cibIds };
    });
    this.settleLosses();
    assert(new Set(this.all.map(({ id }) => id)).size === this.all.length, "a node has two states");
    const next = Math.min(...this.all.map(({ until }) => until ?? Infinity));
    context.at("standings", next, () => this.update());
    this.announce(before, cluster);
  }

  /** Returns whether a node that nobody has seen can run nothing that must not run twice. */
  private fearsNoCopy(): boolean {
    const { options, settings } = this.context;
    if (!options.hasStateless || options.fencingEnabled) return false;
    return settings.configured.primitives
      .values()
      .every(({ stateless, requires }) => stateless && requires === "nothing");
  }

  private settleLosses(): void {
    const { losses, membership } = this;
    this.ringSeq = membership.ringSeq;
    const open = this.all.filter(({ recorded }) => recorded !== "down");
    losses.keep(open.map(({ id }) => id));
    if (!membership.quorate) return;
    for (const { id, place } of open) if (place === "away") losses.unseen(id);
  }

  private known(): readonly KnownNode[] {
    const { context, membership } = this;
    const isLocal = (type: string | undefined): boolean => type !== "remote" && type !== "true";
    const entries = entriesIn(context.doc, "nodes", "node").filter((entry) =>
      isLocal(attr(entry, "type")),
    );
    const states = nodeStates(context.doc).filter((state) => isLocal(attr(state, "remote_node")));
    const inCib = [...entries, ...states].map((one) => ({ ...nameIn(one), nodeId: undefined }));
    const ringIds = [...membership.ringMembers, ...membership.names.map(([id]) => id)];
    const seen = ringIds.map((nodeId) => {
      const { id, uname } = context.cibName(nodeId, membership.nameOf(nodeId));
      const named = membership.uname(nodeId) ?? inCib.find((one) => one.id === id)?.uname;
      return { id, uname: named ?? uname, nodeId };
    });
    const configured = new Set(entries.map(idOf));
    const nodes = new Map<string, KnownNode>();
    for (const node of [...seen, ...inCib]) {
      if (nodes.has(node.id)) continue;
      // The entry of a node that has another id now is about to be renumbered.
      if (node.nodeId === undefined && membership.isMember(node.uname)) continue;
      nodes.set(node.id, { ...node, isConfigured: configured.has(node.id) });
    }
    return [...nodes.values()];
  }

  /** Returns whether nobody knows which node of the CIB a ring member is: with the plugin stack, that has no ring ids. */
  private isAnonymous({ nodeId }: KnownNode): boolean {
    const isNameless = nodeId !== undefined && this.membership.uname(nodeId) === undefined;
    return isNameless && this.context.config.form === "legacy";
  }

  private cibIdsOf(node: KnownNode): readonly string[] {
    if (!this.isAnonymous(node)) return [node.id];
    const isDown = (id: string): boolean => recordedIn(nodeState(this.context.doc, id)) === "down";
    return this.managers().filter(
      (id) => this.membership.nodeIdOf(id) === undefined && !isDown(id),
    );
  }

  private factsOf(node: KnownNode, cibIds: readonly string[]): NodeEvidence {
    const { context, membership } = this;
    const { nodeId = -1 } = node;
    const isOnRing = membership.ringMembers.includes(nodeId);
    const place = membership.members.includes(nodeId) ? "group" : isOnRing ? "ring" : "away";
    const state = place === "group" ? undefined : nodeState(context.doc, node.id);
    const mayBe = (uname: string): boolean =>
      this.isAnonymous(node) ? membership.nodeIdOf(uname) === undefined : uname === node.uname;
    return {
      place,
      recorded: place === "group" ? "up" : recordedIn(state),
      isConfigured: node.isConfigured,
      hadManager: place === "ring" && cibIds.some((id) => this.managers().includes(id)),
      isJustLost: membership.lost.includes(nodeId),
      inquorateSince: this.absence.inquorateSince(node.nodeId),
      loss: this.losses.of(node.id) ?? this.losses.present,
      offAt: Math.max(...[...this.offAt].flatMap(([uname, at]) => (mayBe(uname) ? at : []))),
      runsNothing: () => runsNothing(historiesOf(state), context.settings),
    };
  }

  /** Logs the changes that an administrator has to know, and has the controller act on deadlines. */
  private announce(before: ReadonlyMap<string, NodeStanding>, at: ClusterConditions): void {
    const { context } = this;
    const log = (
      level: "notice" | "warning",
      has: (node: NodeStanding, was: NodeStanding | undefined) => boolean,
      text: (names: string) => string,
    ): void => {
      const nodes = this.all.filter((node) => has(node, before.get(node.id)));
      if (nodes.length > 0) context.log(level, text(nodes.map(({ uname }) => uname).join(" ")));
    };
    const { deferred } = this;
    const gaveUp = (node: NodeStanding, was: NodeStanding | undefined): boolean =>
      was?.is === "no-manager" && node.is === "unclean" && node.place === "ring";
    const fate = at.options.fencingEnabled
      ? "the node must be fenced"
      : "its resources are left where they are";
    log(
      "warning",
      (node, was) => gaveUp(node, was) && !deferred.includes(node),
      (names) => `pacemakerd on ${names} did not come back: ${fate}`,
    );
    log(
      "warning",
      (node, was) => gaveUp(node, was) && deferred.includes(node),
      (names) =>
        `pacemakerd on ${names} did not come back: the node is fenced when quorum does not need its vote`,
    );
    log(
      "notice",
      ({ is }, was) => was?.is === "no-manager" && is === "voter",
      (names) => `pacemakerd does not run on ${names}: only its vote counts`,
    );
    log(
      "warning",
      ({ is }, was) => was?.is === "unseen" && is === "unclean",
      (names) => `No sign of ${names} since the cluster started: resources may be running there`,
    );
    log(
      "notice",
      (node, was) =>
        node.until !== undefined &&
        this.missed.includes(node) &&
        (was?.is !== node.is || was.until === undefined),
      (names) =>
        `Lost contact with ${names}: waiting ${durationText(at.takeoverDelayMs, "exact")} (takeover-delay) before starting resources that ran there, ` +
        "so that they can stop first",
    );
    const expired = [...before.values()].filter(({ until = Infinity }) => until <= at.now);
    for (const [state, nodes] of Map.groupBy(expired, ({ is }) => is)) {
      const gone = `${listText(nodes.map(({ uname }) => uname))} gone`;
      this.trigger(EXPIRIES[state] ?? "Takeover delay expired", EXPIRIES[state] ? undefined : gone);
    }
  }
}
