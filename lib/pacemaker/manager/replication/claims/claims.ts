/**
 * The record of what may be running on each node (BEHAVIOUR.md "Claims"). A claim begins when the status shows a resource as possibly
 * active, and ends only with a proof. So it outlasts the history, which a clean-up or a restart deletes. Every member keeps the record,
 * states it in each round, and stores it.
 */
import { Exit } from "../../../../base/exit.ts";
import { memoized } from "../../../../base/memoized.ts";
import { attr, idOf, type XmlElement } from "../../../../base/xml/node.ts";
import { type CibDoc, sectionOf } from "../../../cib/document.ts";
import { isKnownDown } from "../../../status/activity.ts";
import { historiesOf, isBeingProbed, isUnprobed } from "../../../status/unreached.ts";
import { agentOf, canOutlastManager } from "../../members/activity.ts";
import type { Context } from "../../members/context.ts";
import type { Membership } from "../../members/membership.ts";
import {
  type AgentOperation,
  foundActive,
  isFailure,
  probes,
  ranWith,
} from "../../members/operations/history.ts";
import { recordedIn } from "../../members/standings/standing.ts";
import type { Result } from "../../values/messages.ts";
import type { StatedClaims } from "../../values/round-messages.ts";
import {
  entriesIn,
  historyIn,
  type NodeName,
  nameIn,
  nodeState,
  nodeStates,
} from "../../values/status-section.ts";
import { hostOf, isRemote } from "../remote/state.ts";
import { ClaimsFile } from "./claims-file.ts";
import { isDeleted, primitivesIn } from "./configured.ts";
import { configuredLaunch } from "./configured-launch.ts";
import { isLeftAlone, markBlocked, settleKept } from "./kept.ts";
import {
  type Arrival,
  type Claim,
  inheritMarks,
  type NodeClaims,
  newer,
  nodeClaims,
  type Stamp,
  statedNode,
} from "./node-claims.ts";
import type { Launch } from "./things.ts";

const BLOCKED_MS = 500;

/** The operations after which a resource runs with their parameters, if it runs. */
const launches = (one: AgentOperation): boolean =>
  probes(one) || one.operation === "start" || one.operation === "migrate_from";

/** Each round reads all histories again, and most of them only say that a resource is stopped. */
const isDown = memoized(isKnownDown);

/** Returns the histories that have changed or moved since an earlier state. It runs for every result, and an iterator is too slow for that. */
function changedHistories(before: XmlElement | undefined, state: XmlElement): XmlElement[] {
  const [old, all] = [historiesOf(before), historiesOf(state)];
  const changed: XmlElement[] = [];
  for (let at = 0; at < all.length; at++) if (all[at] !== old[at]) changed.push(all[at]!);
  return changed;
}

export class Claims {
  readonly file: ClaimsFile;
  /** The primitives that were added since a resource was deleted that still has a claim. One of them may be its new name. */
  readonly added: Set<string>;
  /** By CIB id. */
  private nodes: Map<string, NodeClaims>;
  /** By resource, its last launch on any node: the best guess for a claim without its own. */
  private readonly last = new Map<string, Launch>();
  /** The states that the record has followed, by CIB id. */
  private readonly followed = new Map<string, XmlElement>();
  /** That of the last round; undefined during one. */
  private stamp: Stamp | undefined;
  private round: number;
  /** The migrations that may still bring a resource to this node. Without quorum, nobody could tell its next manager. */
  arrivals: readonly Arrival[];

  /** @param ended called when a claim has ended, or has other parameters */
  constructor(
    private readonly context: Context,
    private readonly membership: Membership,
    private readonly ended: (node: NodeName, resource: string) => void,
  ) {
    const { claims, managers = [], quorateSeq } = context.config.stored;
    this.nodes = new Map(claims?.nodes.map((one) => [one.id, nodeClaims(one)]));
    // A lost node may have been back while this one was down, and started its resources again.
    for (const { takenOver } of this.nodes.values()) takenOver.clear();
    // Earlier releases have stored no record, or none before the first claim.
    const stamp = { ringSeq: 0n, round: quorateSeq };
    for (const id of managers)
      if (!this.nodes.has(id)) Object.assign(this.of({ id, uname: id }), { stamp, life: "" });
    this.added = new Set(claims?.added);
    this.round = quorateSeq;
    const own = claims?.nodes.find(({ id }) => id === context.self.id);
    this.arrivals = own?.life === context.config.bootId ? (own.arrivals ?? []) : [];
    this.file = new ClaimsFile(context, () => ({ round: this.round, record: this.stated }));
  }

  /** Returns the claims on a node, by resource. */
  on(id: string): ReadonlyMap<string, Readonly<Claim>> {
    return this.nodes.get(id)?.claims ?? new Map();
  }

  /** The CIB ids of the nodes on which a manager has run, and is not known to have stopped everything. */
  get managers(): readonly string[] {
    const all = [...this.nodes.values()];
    return all.flatMap(({ node, state, life }) =>
      life === undefined || state === "off" ? [] : node.id,
    );
  }

  isTakenOver(id: string, resource: string): boolean {
    return this.nodes.get(id)?.takenOver.has(resource) === true;
  }

  /** Returns the claims on a node that its state has no history for. */
  unlisted(state: XmlElement): readonly (readonly [resource: string, claim: Readonly<Claim>])[] {
    const listed = new Set(historiesOf(state).map(idOf));
    return [...this.on(idOf(state))].filter(([id]) => !listed.has(id));
  }

  launchOf(node: NodeName, resource: string): Launch | undefined {
    return this.on(node.id).get(resource)?.launch ?? this.last.get(resource);
  }

  get stated(): StatedClaims {
    const { doc, self } = this.context;
    const { arrivals } = this;
    const nodes = [...this.nodes.values()].map((own) => {
      for (const [id, claim] of own.claims) if (claim.kept) claim.launch ??= this.last.get(id);
      const stated = statedNode(own, (id) => isDeleted(doc, id));
      return own.node.id === self.id && arrivals.length > 0 ? { ...stated, arrivals } : stated;
    });
    return { nodes, added: [...this.added] };
  }

  private of(node: NodeName): NodeClaims {
    const stamp = { ringSeq: 0n, round: 0 };
    const own = this.nodes.get(node.id) ?? {
      node,
      state: "away",
      stamp,
      life: undefined,
      claims: new Map(),
      takenOver: new Set(),
    };
    this.nodes.set(node.id, own);
    return own;
  }

  /** Makes a claim, unless there is one. */
  private claim(node: NodeName, resource: string, endsWithManager: boolean): Claim {
    const { claims } = this.of(node);
    const known = claims.get(resource);
    if (known !== undefined) return known;
    const made = { endsWithManager };
    claims.set(resource, made);
    if (!endsWithManager) this.file.changed();
    return made;
  }

  end(node: NodeName, resource: string): void {
    if (this.nodes.get(node.id)?.claims.delete(resource) !== true) return;
    this.file.changed();
    this.ended(node, resource);
  }

  /** A clean-up is to end a claim. A node that is cut off never hears of it, so that waits until the node has deleted the history. */
  endWithHistory(node: NodeName, resource: string, ends: boolean): void {
    const claim = this.nodes.get(node.id)?.claims.get(resource);
    if (claim !== undefined) claim.endsWithHistory = ends;
  }

  /** A node has deleted the history of a resource, or of all if the id is "". */
  historyDeleted(node: NodeName, resource: string): void {
    for (const [id, { endsWithHistory }] of [...this.on(node.id)])
      if (endsWithHistory && [id, ""].includes(resource)) this.end(node, id);
  }

  /** A node carries out an instruction. A probe makes no claim: its result does. */
  instructed(operation: AgentOperation, node: NodeName): void {
    const { resource } = operation;
    if (!canOutlastManager(operation)) return;
    if (launches(operation) || operation.operation.startsWith("reload"))
      this.last.set(resource, operation);
    if (!launches(operation) || (probes(operation) && !this.on(node.id).has(resource))) return;
    const claim = this.claim(node, resource, false);
    // The executor also looks for what the former parameters name, so only the result tells with which it runs.
    if (!probes(operation) || claim.launch === undefined) claim.launch = operation;
  }

  /** Takes a result of a node. */
  answered(node: NodeName, result: Result): void {
    const { context } = this;
    const { resource, operation, status, rc, targetRc } = result;
    const claim = this.nodes.get(node.id)?.claims.get(resource);
    if (claim === undefined) return;
    if (operation.startsWith("reload") && rc === Exit.ok) {
      claim.launch = this.last.get(resource);
      this.ended(node, resource);
    }
    if (probes(result)) this.probed(node, resource, claim);
    const isFailed = isFailure(status, rc, targetRc) && !foundActive(result);
    const mayChange = claim.kept === "blocked" || (isFailed && context.options.takesOverUnfenced);
    if (!mayChange || context.isSet("blocked")) return;
    // Reading the status takes time, so failures share that, and their recovery comes first.
    context.after("blocked", BLOCKED_MS, () => this.markBlocked());
  }

  private probed(node: NodeName, resource: string, claim: Claim): void {
    const history = historyIn(nodeState(this.context.doc, node.id), resource);
    const probe = this.last.get(resource);
    if (history && probe && ranWith(history, probe)) claim.launch = probe;
  }

  private markBlocked(): void {
    const members = [...this.nodes.values()].filter(({ state }) => state === "here");
    if (markBlocked(members, this.context.doc, this.context.instant())) this.file.write();
  }

  /** Stores all that is known, since this manager ends. */
  close(): void {
    if (this.context.isSet("blocked")) this.markBlocked();
    this.file.flush();
  }

  expect(arrivals: readonly Arrival[]): void {
    if (arrivals.length + this.arrivals.length === 0) return;
    this.arrivals = arrivals;
    this.file.write();
  }

  /** The cluster no longer waits for a resource on a node that is away, since it has started it elsewhere. */
  takeOver(node: NodeName, resource: string): void {
    const { claims, takenOver } = this.of(node);
    takenOver.add(resource);
    const claim = claims.get(resource);
    if (claim?.kept === undefined) return;
    claim.kept = undefined;
    this.file.changed();
  }

  /** Forgets the parameters of a deleted resource, unless a node may still run it. */
  release(resource: string): void {
    if (!this.nodes.values().some(({ claims }) => claims.has(resource))) this.last.delete(resource);
  }

  /** Nothing runs on a node. Only the first news of that counts as news: an outdated status must not outdo a later claim. */
  nodeIsOff(node: NodeName): void {
    const own = this.of(node);
    if (own.state === "off") return;
    for (const resource of [...own.claims.keys()]) this.end(node, resource);
    own.takenOver.clear();
    own.state = "off";
    own.stamp = this.stamp ?? own.stamp;
    this.file.changed();
  }

  /** The CIB has changed. */
  changed(before: CibDoc, after: CibDoc): void {
    if (sectionOf(before.root, "resources") !== sectionOf(after.root, "resources"))
      this.resourcesChanged(before, after);
    this.follow();
    // The change may be what keeps a node from stopping its resources.
    if (before.version.epoch !== after.version.epoch) this.file.flush();
  }

  private resourcesChanged(before: CibDoc, after: CibDoc): void {
    const orphans = [...this.nodes.values()].flatMap(({ node, claims }) =>
      [...claims].flatMap(([id, claim]) => (isDeleted(after, id) ? { node, id, claim } : [])),
    );
    if (orphans.length === 0) {
      this.added.clear();
      return;
    }
    const former = this.context.settings.of(before);
    for (const { node, id, claim } of orphans) {
      // A new manager has seen no operation yet, or only those of other nodes, whose parameters may differ.
      claim.launch ??= configuredLaunch(former, id, node) ?? this.last.get(id);
      if (claim.launch !== undefined && !this.last.has(id)) this.last.set(id, claim.launch);
    }
    for (const id of primitivesIn(after).difference(primitivesIn(before))) this.added.add(id);
    this.file.changed();
  }

  /** Takes from the status what has changed. The history of a member counts once it has published it. */
  private follow(): void {
    const { stamp, followed } = this;
    if (stamp === undefined) return;
    const { doc } = this.context;
    for (const state of nodeStates(doc)) {
      const node = nameIn(state);
      const before = followed.get(node.id);
      const isOnline = attr(state, "crmd") === "online";
      if (state === before || (isOnline && attr(state, "join") === "pending")) continue;
      followed.set(node.id, state);
      const recorded = recordedIn(state);
      if (recorded === "down") {
        this.nodeIsOff(node);
        continue;
      }
      const own = this.of(node);
      if (isOnline || hostOf(doc, node.id) !== undefined)
        Object.assign(own, { state: "here", stamp });
      for (const history of changedHistories(before, state)) this.read(node, history);
      if (recorded !== "left-running") continue;
      for (const claim of own.claims.values()) claim.kept = "left";
      own.state = "away";
      this.file.changed();
    }
  }

  private read(node: NodeName, history: XmlElement): void {
    // A history without a result may be left from before a reboot. A probe hides the stop that has ended a claim.
    if (isDown(history)) this.end(node, idOf(history));
    else if (!isUnprobed(history) && !isBeingProbed(history))
      this.claimHistory(node, history).isGuess = false;
  }

  /** Keeps the demand for a probe that a history without entries stands for. */
  guess(node: NodeName, history: XmlElement): void {
    if (!this.on(node.id).has(idOf(history))) this.claimHistory(node, history).isGuess = true;
  }

  private claimHistory(node: NodeName, history: XmlElement): Claim {
    return this.claim(node, idOf(history), !canOutlastManager(agentOf(history)));
  }

  /**
   * A membership begins; called before our statement is made. What a node keeps follows from the CIB that it had when it was with us.
   * @param gone the CIB ids of the nodes that have just left the ring
   * @param earlierOf returns the CIBs that a node may have instead of ours
   */
  roundBegins(gone: readonly string[], earlierOf: (nodeId: number) => readonly CibDoc[]): void {
    const { context, membership } = this;
    this.stamp = undefined;
    const present = membership.members.map((id) => context.cibName(id, membership.nameOf(id)).id);
    const lost = [...this.nodes.values()].filter(({ node: { id }, state }) => {
      if (present.includes(id) || isRemote(context.doc, id)) return false;
      return state === "here" || (state === "away" && gone.includes(id));
    });
    const all = [...this.nodes.values()];
    settleKept(lost, all, context.doc, context.settings);
    const earlier = lost.map(({ node }) => earlierOf(membership.nodeIdOf(node.uname) ?? -1));
    for (const doc of new Set(earlier.flat())) {
      const behind = lost.filter((_, at) => earlier[at]!.includes(doc));
      settleKept(behind, all, doc, context.settings.of(doc));
    }
    for (const own of lost) own.state = "away";
  }

  /** All members have adopted the same CIB. */
  roundEnded(): void {
    const { context, membership } = this;
    const { doc } = context;
    const statements = membership.members.map((id) => [id, membership.statementOf(id)!] as const);
    const records = statements.flatMap(([, { claims }]) => claims ?? []);
    for (const { nodes, added } of records) {
      for (const one of nodes) {
        const stated = nodeClaims(one);
        // A node that has not heard of a rename has the newer claims, but states no parameters. A new manager has no others.
        for (const [id, { launch }] of stated.claims)
          if (launch && isDeleted(doc, id) && !this.last.has(id)) this.last.set(id, launch);
        this.nodes.set(one.id, newer(this.nodes.get(one.id), stated));
      }
      for (const id of added) this.added.add(id);
    }
    this.round = Math.max(this.round, membership.roundSeq);
    const stamp = { ringSeq: BigInt(membership.ringSeq), round: membership.roundSeq };
    for (const [id, { uname, life }] of statements) {
      const node = context.cibName(id, uname);
      const own = this.of(node);
      if (own.life !== life) own.claims.clear();
      own.takenOver.clear();
      inheritMarks(own, records);
      for (const [resource, claim] of own.claims) {
        // Like a clean-up, a restart of the cluster takes out of it what was deleted in maintenance mode.
        const isTakenOut = claim.kept === "left" && isDeleted(doc, resource);
        if (isTakenOut && isLeftAlone(context.settings, resource, uname))
          own.claims.delete(resource);
      }
      Object.assign(own, { node, state: "here", stamp, life });
    }
    const known = new Set([...entriesIn(doc, "nodes", "node"), ...nodeStates(doc)].map(idOf));
    const { managers } = this;
    for (const [id, own] of this.nodes) {
      if (known.has(id)) continue;
      own.claims.clear();
      // The corosync of a node can be on the ring although the CIB has lost its entry.
      if (!managers.includes(id)) this.nodes.delete(id);
    }
    this.stamp = stamp;
    this.followed.clear();
    this.follow();
    this.file.write();
  }

  /** A member has published its history. Only that shows that it has adopted the CIB, and no longer keeps what it kept while it was away. */
  published(node: NodeName): void {
    for (const claim of this.of(node).claims.values()) {
      if (claim.kept === undefined || claim.kept === "blocked") continue;
      claim.kept = undefined;
      this.file.changed(0);
    }
  }

  /** This node has given up its cluster. */
  clear(): void {
    this.nodes = new Map();
    this.file.write();
  }
}
