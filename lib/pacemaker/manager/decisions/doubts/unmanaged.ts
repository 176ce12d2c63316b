/**
 * While a resource is unmanaged, somebody may start, move or promote it by hand. So what the histories say from before then has to be
 * confirmed when it is managed again (BEHAVIOUR.md "After maintenance").
 *
 * Differs: the originals trust those histories, and start a second copy.
 */
import { Exit } from "../../../../base/exit.ts";
import { memoized } from "../../../../base/memoized.ts";
import { idOf, type XmlElement } from "../../../../base/xml/node.ts";
import { sectionOf } from "../../../cib/document.ts";
import { mentions } from "../../../cib/meta.ts";
import { isProbedOn, mayEverRunOn } from "../../../scheduler/constraints/possible-nodes.ts";
import { isKnownDown, lastEntry, mayBePromoted } from "../../../status/activity.ts";
import { withNeeded } from "../../../status/dependencies.ts";
import { parseOperation } from "../../../status/history.ts";
import { blockableIn, hasOnFail } from "../../../status/left-alone.ts";
import { hasOpenFailure } from "../../../status/open-failure.ts";
import { isProbe } from "../../../status/results.ts";
import type { ResourceState } from "../../../status/state.ts";
import { leavesOf, topOf, withoutInstance } from "../../../status/tree.ts";
import { allHistories } from "../../../status/unreached.ts";
import type { Context } from "../../members/context.ts";
import type { Membership } from "../../members/membership.ts";
import {
  type AgentOperation,
  isRecorded,
  probes,
  ranWith,
} from "../../members/operations/history.ts";
import type { Claims } from "../../replication/claims/claims.ts";
import { hostOf, isInReach } from "../../replication/remote/state.ts";
import type { Configured } from "../../values/settings.ts";
import {
  asksToShutDown,
  historyIn,
  type NodeName,
  nameIn,
  nodeState,
  nodeStates,
  switchesIn,
} from "../../values/status-section.ts";
import type { Doubt } from "./doubt.ts";
import { ExcusedProbes } from "./excused-probes.ts";
import { FoundCopies, type FoundCopy } from "./found-copies.ts";
import { allowedCopies, allowedPrimaries, isFailing, isRunning } from "./running-copies.ts";

const mayUnmanage = memoized((configuration: XmlElement) =>
  ["is-managed", "maintenance"].some((name) => mentions(configuration, name)),
);

/** The primitives by the ids of their histories. Fence devices and connections have no process that anybody could start. */
const servicesIn = memoized(({ status }: Configured): ReadonlyMap<string, ResourceState> => {
  const leaves = status.resources.flatMap(leavesOf);
  const services = leaves.filter((one) => !one.fenceDevice && !one.remoteConnection);
  return new Map(services.map((one) => [one.unique ? one.id : one.config.id, one]));
});

const blockable = memoized(({ status }: Configured) => blockableIn(status));

/** The values of `on-fail` that demand more than a restart, which a probe would bring about as well. */
const BEYOND_RESTART = ["stop", "fence", "standby", "restart-container"];

const AS_PRIMARY = "=Promoted";
/** Returns the mark for the role in a history. A node that cannot be asked may lose it before that for the history itself. */
const asPrimary = (id: string): string => `${id}${AS_PRIMARY}`;

/** The ids of the histories of a node that may be wrong. */
export interface Unproven {
  /** They show the resource as stopped. */
  readonly started: readonly string[];
  readonly promoted: readonly string[];
}

export class Unmanaged {
  /** By CIB id, the histories that are older than the end of a maintenance. */
  private readonly outdated = new Map<string, Set<string>>();
  private readonly copies = new FoundCopies(({ resource, nodeId }) =>
    historyIn(nodeState(this.context.doc, nodeId), resource),
  );
  private readonly excused = new ExcusedProbes();
  /** The nodes in maintenance. */
  private nodes: readonly NodeName[] = [];
  /** The settings from which those follow. */
  private read: readonly unknown[] = [];

  constructor(
    private readonly context: Context,
    private readonly membership: Membership,
    private readonly claims: Claims,
    private readonly trigger: (reason: string) => void,
  ) {}

  /** Notes what is unmanaged now. The CIB and the time can change that. */
  update(): void {
    const { doc, settings, options } = this.context;
    const configuration = sectionOf(doc.root, "configuration") ?? doc.root;
    const switches = switchesIn(nodeStates(doc));
    const isPossible = options.maintenanceMode || switches.length > 0 || mayUnmanage(configuration);
    if (!isPossible) {
      this.setNodes([]);
      this.read = [];
      return;
    }
    const configured = this.configured;
    const read = [configured, switches.join()];
    if (configured === undefined || read.every((one, at) => one === this.read[at])) return;
    this.read = read;
    const all = configured.status.nodes.map(({ id, name }) => ({ id, uname: name }));
    const services = servicesIn(configured);
    this.setNodes(all.filter(({ uname }) => settings.isInMaintenance(uname)));
    for (const ids of this.outdated.values())
      for (const id of ids) if (!services.has(id.replace(AS_PRIMARY, ""))) ids.delete(id);
    // What runs on a node in maintenance is unmanaged on all nodes.
    const isHeld = (id: string): boolean =>
      this.nodes.some((one) => this.claims.on(one.id).has(id));
    const everywhere = [...services].flatMap(([id, { managed }]) =>
      !managed || isHeld(id) ? id : [],
    );
    for (const node of all)
      this.mark(node.id, this.nodes.includes(node) ? [...services.keys()] : everywhere);
  }

  private setNodes(nodes: readonly NodeName[]): void {
    // What was found during the maintenance of a node may have been moved there since.
    if (this.nodes.some((one) => !nodes.some(({ id }) => id === one.id))) this.copies.forget();
    this.nodes = nodes;
  }

  private get configured(): Configured | undefined {
    try {
      return this.context.settings.configured;
    } catch {
      // No plan can be made either, which the log says.
      return undefined;
    }
  }

  private add(nodeId: string, ids: Iterable<string>): void {
    const own = this.outdated.get(nodeId) ?? new Set();
    this.outdated.set(nodeId, own);
    for (const id of ids) {
      own.add(id);
      this.copies.forget(id);
      this.excused.forget(nodeId, id);
    }
  }

  private mark(nodeId: string, ids: readonly string[]): void {
    const { configured } = this;
    const isPromotable = (id: string): boolean => {
      const primitive = configured && servicesIn(configured).get(id);
      return primitive !== undefined && topOf(primitive).promotable;
    };
    this.add(nodeId, [...ids, ...ids.filter(isPromotable).map(asPrimary)]);
  }

  /** A resource has been out of the cluster's hands for another reason than a setting. */
  outdate(resource: string): void {
    for (const state of nodeStates(this.context.doc)) this.mark(idOf(state), [resource]);
  }

  /** A probe has found a resource. */
  found(resource: string, node: NodeName): void {
    if (this.nodes.some(({ id }) => id === node.id)) this.outdate(resource);
  }

  /** @param isOfInstance only the instance on that node matters, which another node's maintenance does not hold */
  private isManagedOn(resource: string, node: NodeName, isOfInstance = false): boolean {
    const { configured } = this;
    const primitive = configured && servicesIn(configured).get(resource);
    // The scheduler knows nothing of claims, and may start what no member's history shows.
    const holds = (one: NodeName): boolean =>
      one.id === node.id ||
      (!isOfInstance &&
        this.isInReach(one) &&
        isRunning(historyIn(nodeState(this.context.doc, one.id), resource)));
    return primitive?.managed === true && !this.nodes.some(holds);
  }

  private isInReach({ uname }: NodeName): boolean {
    return isInReach(this.context.doc, this.membership, uname);
  }

  /** A node that leaves in maintenance cannot be asked later, and its history decides whether it has to be fenced. */
  private isDue(resource: string, node: NodeName): boolean {
    return this.isManagedOn(resource, node) || asksToShutDown(this.context.doc, node.id);
  }

  /**
   * A node carries out an instruction. Its result will replace what the history says.
   * @param isInMigration the resource may be arriving there
   */
  instructed(operation: AgentOperation, node: NodeName, isInMigration: boolean): void {
    const { resource } = operation;
    const own = this.outdated.get(node.id);
    const marks = [resource, asPrimary(resource)];
    if (!isRecorded(operation.operation) || !marks.some((one) => own?.has(one))) return;
    this.update();
    // A monitor for the role Stopped does not hold up a start.
    const isAnswer = operation.intervalMs === 0 || this.claims.on(node.id).has(resource);
    if (!isAnswer || !this.isDue(resource, node)) return;
    for (const one of marks) own!.delete(one);
    const stage = this.excused.stageOf(node.id, resource);
    const isIdle = !isInMigration && !this.claims.on(node.id).has(resource);
    if (!probes(operation) || !isIdle || stage === "excused")
      this.excused.forget(node.id, resource);
    else this.excused.set(node.id, resource, stage ?? "asked");
  }

  /**
   * Returns the outdated histories of this node, and of nodes that have no manager to state their own. The next controller may have
   * missed the maintenance, or its beginning.
   */
  stated(others: readonly NodeName[]): { readonly unconfirmed?: [string, string[]][] } {
    const all = [this.context.self, ...others]
      .map(({ id }): [string, string[]] => [id, [...(this.outdated.get(id) ?? [])]])
      .filter(([, resources]) => resources.length > 0);
    return all.length > 0 ? { unconfirmed: all } : {};
  }

  /** All members have adopted the same CIB. */
  roundEnded(): void {
    const { membership } = this;
    for (const nodeId of membership.members)
      for (const [id, resources] of membership.statementOf(nodeId)!.unconfirmed ?? [])
        this.add(id, resources);
    this.read = [];
    this.copies.forget();
    this.update();
  }

  /**
   * @param mustStop what is known to run stops anyway, and must not wait for a probe
   * @param unasked the nodes on the ring that have no manager
   */
  doubts(mustStop: boolean, unasked: readonly NodeName[]): readonly Doubt[] {
    this.update();
    const { doc } = this.context;
    let needed: ReadonlySet<string> | undefined;
    const isNeeded = (id: string): boolean => {
      needed ??= this.neededByStopped();
      return needed.has(withoutInstance(id));
    };
    const ofHistories = nodeStates(doc).flatMap((state) => {
      const node = nameIn(state);
      return [...(this.outdated.get(node.id) ?? [])].flatMap((resource): readonly Doubt[] => {
        const history = historyIn(state, resource);
        if (history === undefined || !this.isDue(resource, node)) return [];
        const isManaged = this.isManagedOn(resource, node);
        const doubt: Doubt = { cause: "was-unmanaged", node, resource };
        const others =
          this.excused.stageOf(node.id, resource) === "excused" ? this.toFind(resource) : [];
        // A node that leaves cannot be asked afterwards, and a remote node may stop before it has answered.
        const isLastChance =
          asksToShutDown(doc, node.id) &&
          others.some((one) => hostOf(doc, one.node.uname) !== undefined);
        if (others.length > 0 && !isLastChance) return mustStop ? [] : others;
        if (isKnownDown(history)) return [doubt];
        if (mustStop || !this.isInReach(node) || !isRunning(history)) return [];
        // The probe would replace the entry of a failure that the cluster has yet to act on, or that blocks the resource.
        if (this.mayBeBlocked(history)) return [];
        if (isManaged && this.mayHaveMoved(history, node))
          return [{ ...doubt, cause: "may-have-moved" }];
        // Its monitor would find out too, but a plan would act sooner.
        const isReliedOn =
          (isManaged && this.mayHaveOtherRole(resource, history)) ||
          (!hasOpenFailure(history) && (!isManaged || isNeeded(resource)));
        return isReliedOn ? [doubt] : [];
      });
    });
    const unproven = (mustStop ? [] : unasked).flatMap(({ id }) =>
      Object.values(this.unprovenOn(id)).flat(),
    );
    return [...ofHistories, ...[...new Set(unproven)].flatMap((id) => this.toFind(id))];
  }

  /** Returns what somebody may have started or promoted on a node by hand, and what would have to be probed there first. */
  unprovenOn(nodeId: string): Unproven {
    this.update();
    const state = nodeState(this.context.doc, nodeId);
    const own = this.outdated.get(nodeId) ?? new Set<string>();
    const configured = own.size > 0 && this.configured;
    if (state === undefined || !configured) return { started: [], promoted: [] };
    const node = nameIn(state);
    const asked = [...servicesIn(configured)].flatMap(([id, primitive]) => {
      const isAsked =
        (own.has(id) || own.has(asPrimary(id))) &&
        historyIn(state, id) !== undefined &&
        this.isManagedOn(id, node, !primitive.unique && topOf(primitive).clone !== undefined) &&
        isProbedOn(configured.status, primitive, node.uname);
      return isAsked ? id : [];
    });
    return {
      started: asked.filter((id) => own.has(id) && isKnownDown(historyIn(state, id)!)),
      promoted: asked.filter((id) => own.has(asPrimary(id))),
    };
  }

  /** Returns the probes of the running copies that have not been found since the maintenance. */
  private toFind(resource: string): readonly Doubt[] {
    const { configured } = this;
    const primitive = configured && servicesIn(configured).get(resource);
    if (configured === undefined || primitive === undefined) return [];
    // A probe can replace the entry of a failed monitor, but only it finds a copy that was restarted by hand.
    const countsMonitors = hasOnFail(configured.status, primitive, BEYOND_RESTART);
    return nodeStates(this.context.doc).flatMap((state): readonly Doubt[] => {
      const [node, history] = [nameIn(state), historyIn(state, resource)];
      const isDue =
        isRunning(history) &&
        !isFailing(history, countsMonitors) &&
        !this.mayBeBlocked(history) &&
        this.isInReach(node) &&
        this.isManagedOn(resource, node) &&
        isProbedOn(configured.status, primitive, node.uname) &&
        !this.copies.has(resource, node.id);
      return isDue ? [{ cause: "was-unmanaged", node, resource }] : [];
    });
  }

  /**
   * A probe or a monitor has found a copy, and its result is in the history.
   * @param unasked as for `doubts`
   */
  monitored(copy: FoundCopy, unasked: readonly NodeName[]): void {
    const { resource, nodeId } = copy;
    const excused = this.excused.nodesOf(resource);
    const configured = unasked.length + excused.length > 0 && this.configured;
    const primitive = configured && servicesIn(configured).get(resource);
    // A monitor that has begun in the maintenance proves nothing.
    if (!configured || !primitive || this.outdated.get(nodeId)?.has(resource)) return;
    this.copies.add(copy);
    const hasCopies = this.copies.hasAllCopies(resource, primitive);
    const hasPrimaries = this.copies.hasAllPrimaries(resource, primitive);
    const isInPlace =
      (hasCopies || this.missesNone(resource, primitive, configured)) &&
      (hasPrimaries || !topOf(primitive).promotable);
    for (const id of isInPlace ? excused : []) {
      this.excused.set(id, resource, "found");
      this.trigger(`${resource} has not been moved`);
    }
    const isOfClone = (id: string): boolean => withoutInstance(id) === withoutInstance(resource);
    for (const { id } of unasked) {
      const { started, promoted } = this.unprovenOn(id);
      const ended = [
        ...started.filter((one) => one === resource && hasCopies),
        ...promoted.filter((one) => isOfClone(one) && hasPrimaries).map(asPrimary),
      ];
      for (const one of ended) this.outdated.get(id)!.delete(one);
      if (ended.length > 0) this.trigger(`${resource} has not been moved`);
    }
  }

  /**
   * Returns whether all copies that the histories show were found, and none has failed, for a clone that has fewer than it may. A restart
   * or a refresh erases the history of a copy that was moved, so the clone must have room for one wherever it may be.
   */
  private missesNone(resource: string, primitive: ResourceState, { status }: Configured): boolean {
    const excused = this.excused.nodesOf(resource);
    const places = status.nodes.filter(
      ({ id, name, connection }) =>
        excused.includes(id) ||
        (connection?.parent?.variant !== "bundle" && mayEverRunOn(status, primitive, name)),
    );
    if (allowedCopies(primitive) < places.length) return false;
    return nodeStates(this.context.doc).every((state) => {
      const history = historyIn(state, resource);
      if (history === undefined) return true;
      return (
        !isFailing(history) && (isKnownDown(history) || this.copies.has(resource, idOf(state)))
      );
    });
  }

  /** Returns whether the failure of the probe that runs on a node can wait until the other nodes have been asked. */
  mayExcuse(resource: string, nodeId: string): boolean {
    const mayRun = (state: XmlElement): boolean => {
      const history = idOf(state) === nodeId ? undefined : historyIn(state, resource);
      return (
        history !== undefined && !isKnownDown(history) && this.claims.on(idOf(state)).has(resource)
      );
    };
    const stage = this.excused.stageOf(nodeId, resource);
    return stage === "found" || (stage === "asked" && nodeStates(this.context.doc).some(mayRun));
  }

  /** A probe has ended. One whose failure was excused has proved nothing. */
  probed(resource: string, nodeId: string, isExcused: boolean): void {
    const isLast = this.excused.stageOf(nodeId, resource) === "found";
    this.excused.forget(nodeId, resource);
    if (!isExcused || isLast) return;
    this.mark(nodeId, [resource]);
    this.excused.set(nodeId, resource, "excused");
    this.trigger(`Failed probe of ${resource}`);
  }

  /** Returns whether the cluster may have left a resource alone since its failure. */
  mayBeBlocked(history: XmlElement): boolean {
    const configured = isRunning(history) && hasOpenFailure(history) && this.configured;
    if (!configured) return false;
    const last = parseOperation(lastEntry(history)!);
    const isOfMonitor = isProbe(last) || last.rc === Exit.ok;
    return !isOfMonitor || blockable(configured).has(withoutInstance(idOf(history)));
  }

  private copiesOf(id: string): readonly XmlElement[] {
    return nodeStates(this.context.doc)
      .map((state) => historyIn(state, id))
      .filter(isRunning);
  }

  /** Returns the primitives that are needed by one which runs nowhere, and so may be about to start. */
  private neededByStopped(): ReadonlySet<string> {
    const { configured } = this;
    if (configured === undefined) return new Set();
    const running = new Set(allHistories(this.context.doc).filter(isRunning).map(idOf));
    const stopped = [...servicesIn(configured).keys()].filter((id) => !running.has(id));
    return withNeeded(configured.status, stopped.map(withoutInstance));
  }

  private hasTooManyPrimaries(id: string): boolean {
    const allowed = allowedPrimaries(this.context.settings.primitive(id)!);
    return this.copiesOf(id).filter(mayBePromoted).length > allowed;
  }

  /** Returns whether an instance may have another role than the plan assumes for its promotions. */
  private mayHaveOtherRole(id: string, history: XmlElement): boolean {
    const { promotable } = topOf(this.context.settings.primitive(id)!);
    return promotable && (!mayBePromoted(history) || this.hasTooManyPrimaries(id));
  }

  /** Returns whether a resource is known on too many nodes, so that this copy may be the one that somebody has moved away. */
  private mayHaveMoved(history: XmlElement, node: NodeName): boolean {
    const { settings } = this.context;
    const id = idOf(history);
    const primitive = settings.primitive(id)!;
    const { promotable } = topOf(primitive);
    const isOneTooMany =
      this.copiesOf(id).length > allowedCopies(primitive) ||
      (promotable && mayBePromoted(history) && this.hasTooManyPrimaries(id));
    const { config } = primitive;
    if (!isOneTooMany || config.kind !== "primitive") return false;
    // A probe from scratch would record new parameters, and so undo the restart that they need.
    const host = settings.configured.status.nodes.find((one) => one.id === node.id);
    return ranWith(history, { ...config, attributes: settings.parameters(id, host) });
  }
}
